/** All groups of the cluster, with their members and their lag. */

import { useEffect, useMemo } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult, ReadApi } from "../../api.ts";
import { CountText, countOfKnownParts, Unknown } from "../../parts/count.tsx";
import { useRowDetails } from "../../parts/details.ts";
import { FilterInput } from "../../parts/find.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { createWordFilter, sortRows, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { EmptyState, ErrorNotice, MissingDetailsNotice, ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { GroupStateBadge, groupPagePath } from "./format-group.tsx";
import "./groups.css";

type Listed = ApiResult<"listGroups">["groups"][number];
type Measured = ApiResult<"measureGroups">[number];

const refreshMs = 15_000;
const byName = { by: "name", isDown: false };
const measure = (groups: string[], read: ReadApi) => read("measureGroups", { groups });
const readLags = (groups: string[], read: ReadApi) => read("readGroupLags", { groups });

export function GroupsPage() {
  const reading = useApi("listGroups", {}, { refreshMs });
  const { data } = reading;
  const view = useListFilterAndSort(byName, ["lag"]);
  const { details: measured, error, onShown } = useRowDetails(measure);
  const groups = data?.groups ?? noGroups;
  // Sorting by lag needs that of every group. Those whose lag is unknown stay at the end.
  const { details: lags, error: lagsError, onShown: setSorted } = useRowDetails(readLags, refreshMs);
  const sorted = view.sort.by === "lag" ? groups : noGroups;
  useEffect(() => setSorted(sorted), [setSorted, sorted]);
  const knownLags = sorted.filter(({ name }) => lags.has(name)).length;
  const found = useMemo(() => {
    const matches = createWordFilter(view.find);
    return groups.filter(({ name, state, type }) => matches(`${name} ${state} ${type}`));
  }, [groups, view.find]);
  const rows = useMemo(() => {
    const values = { name: nameOf, state: stateOf, type: typeOf, lag: ({ name }: Listed) => lags.get(name)?.lag };
    return sortRows(found, values[view.sort.by as keyof typeof values] ?? nameOf, view.sort.isDown);
  }, [found, lags, view.sort.by, view.sort.isDown]);
  const columns = useMemo(() => columnsWith(measured), [measured]);
  return (
    <>
      <PageHeading
        title="Groups"
        about="The groups of this cluster and their lag. A lag counts offsets, which include transaction markers."
      />
      <ReadingNotice of={reading} what="the groups" />
      <MissingDetailsNotice error={error} />
      {data?.missing.map((message) => (
        <ErrorNotice key={message} error={{ message: `Some groups may be missing: ${message}` }} />
      ))}
      {data?.groups.length === 0 && data.missing.length === 0 && <NoGroups />}
      {groups.length > 0 && (
        <>
          <FilterInput what="groups" view={view} found={found.length} all={groups.length} />
          {knownLags < sorted.length && (
            <p className="quiet" role="status">
              Loading the lag of {formatCount(knownLags)} of {formatCount(groups.length)} groups … {lagsError?.message}
            </p>
          )}
          <VirtualizedTable
            label="Groups"
            rows={rows}
            columns={columns}
            keyOf={nameOf}
            sort={view.sort}
            sortBy={view.sortBy}
            onShown={onShown}
          />
        </>
      )}
    </>
  );
}

const noGroups: readonly Listed[] = [];
const nameOf = ({ name }: Listed): string => name;
const stateOf = ({ state }: Listed): string => state;
const typeOf = ({ type }: Listed): string => type;

function columnsWith(measured: ReadonlyMap<string, Measured>): TableColumn<Listed>[] {
  return [
    {
      title: "Group",
      width: "minmax(0, 3fr)",
      sortName: "name",
      cell: ({ name }) => <Link href={groupPagePath(name)}>{name}</Link>,
    },
    { title: "State", width: "8rem", sortName: "state", cell: ({ state }) => <GroupStateBadge state={state} /> },
    { title: "Type", width: "5.5rem", sortName: "type", cell: typeOf },
    {
      title: "Members",
      width: "5rem",
      isAmount: true,
      cell: ({ name }) => {
        const members = measured.get(name)?.members;
        if (members === null) return <Unknown reason="The group's coordinator does not respond." />;
        return members !== undefined && formatCount(members);
      },
    },
    {
      title: "Lag",
      width: "7rem",
      isAmount: true,
      sortName: "lag",
      cell: ({ name }) => {
        const group = measured.get(name);
        if (group === undefined) return null;
        const count = countOfKnownParts(group.lag ?? 0, group.trouble ?? undefined);
        return group.lag === 0 && group.gaps.length > 0 ? "no offset" : <CountText count={count} />;
      },
    },
    {
      title: "Furthest behind",
      width: "minmax(0, 2fr)",
      cell: ({ name }) => <Worst measured={measured.get(name)} />,
    },
  ];
}

function Worst({ measured }: { readonly measured: Measured | undefined }) {
  if (measured?.trouble) return <span className="quiet">{measured.trouble}</span>;
  const gaps = measured?.gaps.join(". ");
  if (gaps) return <span title={gaps}>{gaps}</span>;
  if (!measured?.worst) return null;
  const { topic, partition, lag } = measured.worst;
  return (
    <>
      {topic} {partition} <span className="quiet">({formatCount(lag)})</span>
    </>
  );
}

function NoGroups() {
  return (
    <EmptyState title="There are no consumer groups yet">
      <p>Consumers that share a topic's records form a group. This one reads all records of a topic:</p>
      <code>samsa consume TOPIC --group NAME --from-beginning</code>
    </EmptyState>
  );
}
