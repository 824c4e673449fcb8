/** All topics of the cluster: their size, growth, retention and health. */
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { Link } from "wouter";
import { formatBytes, formatCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { useRowDetails } from "../../parts/details.ts";
import { FilterInput } from "../../parts/find.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { createWordFilter, sortRows, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { EmptyState, ErrorNotice, LoadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { CreateTopicDialog } from "./create-topic.tsx";
import { formatRetention } from "./retention.ts";

type Listed = ApiResult<"listTopics">[number];
type Measured = ApiResult<"measureTopics">[number];

const refreshMs = 15_000;
const byName = { by: "name", isDown: false };
const noTopics: readonly Listed[] = [];
const measure = (topics: string[], signal: AbortSignal) => callApi("measureTopics", { topics }, signal);
const nameOf = ({ name }: Listed): string => name;

export function TopicsPage() {
  const { data, error, refetch } = useQuery({
    queryKey: ["topics"],
    queryFn: () => callApi("listTopics", {}),
    refetchInterval: refreshMs,
  });
  const { data: disks } = useQuery({
    queryKey: ["topic-sizes"],
    queryFn: () => callApi("readTopicSizes", {}),
    refetchInterval: refreshMs,
  });
  const [search, changeSearch] = useSearchParams();
  const view = useListFilterAndSort(byName, ["size", "partitions", "health"]);
  const { details, onShown } = useRowDetails(measure);
  const mayChange = useCanModifyCluster();
  const userName = useConsoleInfo().data?.userName ?? null;
  const hasInternal = search.has("internal");
  const partial = useMemo(() => new Set(disks?.partial), [disks]);
  const sizes = useMemo(() => new Map(disks?.topics.map(({ name, bytes }) => [name, bytes])), [disks]);
  const topics = useMemo(
    () => (hasInternal ? data : data?.filter(({ isInternal }) => !isInternal)) ?? noTopics,
    [data, hasInternal],
  );
  const found = useMemo(() => {
    const matches = createWordFilter(view.find);
    return topics.filter(({ name }) => matches(name));
  }, [topics, view.find]);
  const { by, isDown } = view.sort;
  const rows = useMemo(() => {
    const values = {
      name: nameOf,
      partitions: ({ partitions }: Listed) => partitions,
      size: ({ name }: Listed) => sizes.get(name),
      health: ({ withoutLeader, notInSync }: Listed) => withoutLeader * 1_000_000 + notInSync,
    };
    return sortRows(found, values[by as keyof typeof values] ?? nameOf, isDown);
  }, [found, sizes, by, isDown]);
  const columns = useMemo(() => columnsWith({ sizes, partial }, details), [sizes, partial, details]);
  const mark = (name: string, isSet: boolean): void =>
    changeSearch((next) => (isSet ? next.set(name, "") : next.delete(name)));
  return (
    <>
      <PageHeading title="Topics" about="Each topic is a log, in one or several partitions.">
        {mayChange && (
          <button type="button" className="button main" onClick={() => mark("create", true)}>
            Create a topic
          </button>
        )}
      </PageHeading>
      {search.has("create") && <CreateTopicDialog done={() => void refetch()} close={() => mark("create", false)} />}
      {error !== null && <ErrorNotice error={error} />}
      {data === undefined && error === null && <LoadingNotice what="the topics" />}
      {disks?.missing.map((message) => (
        <ErrorNotice key={message} error={{ message: `Some sizes are not known: ${message}` }} />
      ))}
      {disks !== undefined && disks.absent.length > 0 && (
        <p className="notice warning" role="status">
          {disks.absent.length === 1 ? "Broker" : "Brokers"} {disks.absent.join(", ")}{" "}
          {disks.absent.length === 1 ? "does" : "do"} not respond, so the replicas there are not counted in “On disk”.
        </p>
      )}
      {data !== undefined && topics.length === 0 && (
        <EmptyState title={userName === null ? "There is no topic yet" : `There is no topic that ${userName} may see`}>
          <p>A topic is a log. Create one here, or send a first record to a name of your choice:</p>
          <code>echo hello | samsa produce greetings</code>
        </EmptyState>
      )}
      {data !== undefined && data.length > 0 && (
        <div className="find-line">
          <FilterInput what="topics" view={view} found={found.length} all={topics.length} />
          <label className="quiet">
            <input type="checkbox" checked={hasInternal} onChange={({ target }) => mark("internal", target.checked)} />{" "}
            Show internal topics
          </label>
        </div>
      )}
      {topics.length > 0 && (
        <VirtualizedTable
          label="Topics"
          rows={rows}
          columns={columns}
          keyOf={nameOf}
          sort={view.sort}
          sortBy={view.sortBy}
          onShown={onShown}
        />
      )}
    </>
  );
}

interface Disks {
  readonly sizes: ReadonlyMap<string, number>;
  /** Topics with copies on brokers that do not respond. */
  readonly partial: ReadonlySet<string>;
}

function columnsWith(
  { sizes, partial }: Disks,
  details: ReadonlyMap<string, Measured>,
): readonly TableColumn<Listed>[] {
  return [
    {
      title: "Topic",
      width: "minmax(0, 3fr)",
      sortName: "name",
      cell: ({ name }) => <Link href={`/topics/${encodeURIComponent(name)}`}>{name}</Link>,
    },
    {
      title: "Partitions",
      width: "6rem",
      isAmount: true,
      sortName: "partitions",
      cell: ({ partitions }) => formatCount(partitions),
    },
    { title: "Replicas", width: "5rem", isAmount: true, cell: ({ replicationFactor }) => replicationFactor },
    {
      title: "On disk",
      width: "6.5rem",
      isAmount: true,
      sortName: "size",
      cell: ({ name }) => {
        const bytes = sizes.get(name);
        if (bytes === undefined) return "";
        return (
          <span title={`${formatCount(bytes)} bytes`}>
            {partial.has(name) && "≥ "}
            {formatBytes(bytes)}
          </span>
        );
      },
    },
    {
      title: "Last minute",
      width: "7rem",
      isAmount: true,
      cell: ({ name }) => {
        const count = details.get(name)?.recordsOfLastMinute;
        return count === undefined ? "" : count === null ? "?" : count === 0 ? "–" : `+${formatCount(count)}`;
      },
    },
    {
      title: "Keeps",
      width: "minmax(0, 2fr)",
      cell: ({ name }) => formatRetention(details.get(name)?.retention ?? {}),
    },
    { title: "Health", width: "10rem", sortName: "health", cell: (topic) => <Health topic={topic} /> },
  ];
}

function Health({ topic: { withoutLeader, notInSync } }: { readonly topic: Listed }) {
  if (withoutLeader > 0) return <span className="mark bad">{formatCount(withoutLeader)} without leader</span>;
  if (notInSync > 0) return <span className="mark warn">{formatCount(notInSync)} not in sync</span>;
  return <span className="mark good">All in sync</span>;
}
