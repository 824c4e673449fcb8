/** All topics of the cluster: their size, growth, retention and health. */

import { useCallback, useMemo, useState } from "react";
import { Link } from "wouter";
import { formatBytes, formatCount } from "../../../look/format.ts";
import type { ApiResult, ReadApi } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { Unknown } from "../../parts/count.tsx";
import { useRowDetails } from "../../parts/details.ts";
import { FilterInput } from "../../parts/find.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { createWordFilter, sortRows, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { EmptyState, ErrorNotice, MissingDetailsNotice, ReadingNotice } from "../../parts/notices.tsx";
import { markersNote } from "../../parts/offsets-note.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { isPermissionError, useApi } from "../../reading.ts";
import { CreateTopicDialog } from "./create-topic.tsx";
import { formatRetention } from "./retention.ts";
import { foldOwnedTopics, type ListedTopic, type TopicRow } from "./topic-rows.ts";
import "./topics.css";

type Measured = ApiResult<"measureTopics">[number];

const refreshMs = 15_000;
const byName = { by: "name", isDown: false };
const noTopics: readonly ListedTopic[] = [];
const measure = (topics: string[], read: ReadApi) => read("measureTopics", { topics });
const nameOf = ({ name }: TopicRow): string => name;

export function TopicsPage() {
  const reading = useApi("listTopics", {}, { refreshMs });
  const { data, refetch } = reading;
  const ofDisks = useApi("readTopicSizes", {}, { refreshMs });
  const disks = ofDisks.state === "current" ? ofDisks.data : undefined;
  const [search, changeSearch] = useSearchParams();
  const view = useListFilterAndSort(byName, ["size", "partitions", "health"]);
  const { details, error, onShown } = useRowDetails(measure);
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
  /** The folds that the user has opened, or closed if all are open by default. */
  const [toggled, setToggled] = useState<readonly string[]>([]);
  const opensAll = hasInternal || view.find !== "";
  const folds = useMemo(
    (): Folds => ({
      isOpen: (name) => toggled.includes(name) !== opensAll,
      toggle: (name) =>
        setToggled(toggled.includes(name) ? toggled.filter((each) => each !== name) : [...toggled, name]),
    }),
    [toggled, opensAll],
  );
  const rows = useMemo(() => {
    const values = {
      name: nameOf,
      partitions: ({ partitions }: TopicRow) => partitions,
      size: (row: TopicRow) => sizeOf(row, sizes),
      health: ({ withoutLeader, notInSync }: TopicRow) => withoutLeader * 1_000_000 + notInSync,
    };
    const sorted = (all: readonly TopicRow[]) => sortRows(all, values[by as keyof typeof values] ?? nameOf, isDown);
    return sorted(foldOwnedTopics(found)).flatMap((row) =>
      row.folded !== undefined && folds.isOpen(row.name) ? [row, ...sorted(row.folded)] : row,
    );
  }, [found, sizes, by, isDown, folds]);
  const columns = useMemo(() => columnsWith({ sizes, partial }, details, folds), [sizes, partial, details, folds]);
  const onRowsShown = useCallback(
    (shown: readonly TopicRow[]) => onShown(shown.filter(({ folded }) => folded === undefined)),
    [onShown],
  );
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
      <ReadingNotice of={reading} what="the topics" />
      <MissingDetailsNotice error={error} />
      {ofDisks.error !== null && reading.error === null && !isPermissionError(ofDisks.error) && (
        <ErrorNotice error={{ message: `The sizes are not known: ${ofDisks.error.message}` }} />
      )}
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
          onShown={onRowsShown}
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

interface Folds {
  isOpen(name: string): boolean;
  toggle(name: string): void;
}

function sizeOf(row: TopicRow, sizes: Disks["sizes"]): number | undefined {
  const known = (row.folded ?? [row]).flatMap(({ name }) => sizes.get(name) ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, bytes) => sum + bytes);
}

function columnsWith(
  { sizes, partial }: Disks,
  details: ReadonlyMap<string, Measured>,
  folds: Folds,
): readonly TableColumn<TopicRow>[] {
  return [
    {
      title: "Topic",
      width: "minmax(0, 3fr)",
      sortName: "name",
      cell: (row) => <Name row={row} folds={folds} />,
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
      cell: (row) => {
        const bytes = sizeOf(row, sizes);
        const isPartial = (row.folded ?? [row]).some(({ name }) => partial.has(name));
        if (bytes === undefined) return isPartial && <Unknown reason="Its brokers do not respond." />;
        return (
          <span title={`${formatCount(bytes)} bytes`}>
            {isPartial && "≥ "}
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
        const { recordsOfLastMinute: count, mayIncludeMarkers } = details.get(name) ?? {};
        if (mayIncludeMarkers) return <span title={markersNote}>≤ {formatCount(count ?? 0)}</span>;
        if (count === null) return <Unknown reason="A partition cannot be read." />;
        return count === undefined ? "" : count === 0 ? "–" : `+${formatCount(count)}`;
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

function Name({ row: { name, owner, folded }, folds }: { readonly row: TopicRow; readonly folds: Folds }) {
  if (owner === null || folded === undefined)
    return (
      <Link href={`/topics/${encodeURIComponent(name)}`} className={owner === null ? undefined : "owned-topic"}>
        {name}
      </Link>
    );
  return (
    <>
      <button type="button" className="fold" aria-expanded={folds.isOpen(name)} onClick={() => folds.toggle(name)}>
        {folded.length} internal topic{folded.length === 1 ? "" : "s"}
      </button>{" "}
      <span className="quiet">of the {owner.kind}</span>{" "}
      <Link href={`/${owner.kind === "queue" ? "queues" : "groups"}/${nameToPathSegment(owner.name)}`}>
        {owner.name}
      </Link>
    </>
  );
}

function Health({ topic: { withoutLeader, notInSync } }: { readonly topic: TopicRow }) {
  if (withoutLeader > 0) return <span className="mark bad">{formatCount(withoutLeader)} without leader</span>;
  if (notInSync > 0) return <span className="mark warn">{formatCount(notInSync)} not in sync</span>;
  return <span className="mark good">All in sync</span>;
}
