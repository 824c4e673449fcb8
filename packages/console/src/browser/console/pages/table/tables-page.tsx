/** All Iceberg tables with their rows, lag and problems, and the page of one, where it is rebuilt or ended. */

import { type ReactNode, useMemo, useState } from "react";
import { Link, useLocation } from "wouter";
import { formatBytes, formatCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { FilterInput } from "../../parts/find.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { createWordFilter, sortRows, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { nameToPathSegment, resourceNameFromUrl } from "../../parts/name-path.ts";
import { DataFlowNeighbours } from "../../parts/neighbours.tsx";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { StatusWithReason, severityOf } from "../../parts/status.tsx";
import { type ApiReading, useApi } from "../../reading.ts";
import { NewestRows } from "./newest-rows.tsx";
import { TableStateBadge } from "./table-dialog.tsx";

type Table = NonNullable<ApiResult<"listTables">["tables"]>[number];

const refreshMs = 3000;
const byState = { by: "state", isDown: true };
const nameOf = ({ name }: Table): string => name;

function useTables(): ApiReading<"listTables"> {
  return useApi("listTables", {}, { refreshMs });
}

/** Shows the children if the catalog runs, and otherwise how to start it. */
function WithTables({ children }: { readonly children: (tables: readonly Table[]) => ReactNode }) {
  const reading = useTables();
  const { data } = reading;
  const { data: shown } = useConsoleInfo();
  if (data?.tables !== null)
    return (
      <>
        <ReadingNotice of={reading} what="the tables" />
        {data !== undefined && children(data.tables)}
      </>
    );
  return (
    <EmptyState title="No catalog of tables is running">
      <p>A node with a location for tables starts its catalog with the first table:</p>
      <code>samsa start --tables ./tables</code>
      <code>samsa topics alter orders --table</code>
      {shown?.tablesAddress === null && (
        <>
          <p>For the catalog of another node, pass its URL to the console:</p>
          <code>samsa console --tables http://localhost:8181</code>
        </>
      )}
    </EmptyState>
  );
}

export function TablesPage() {
  return (
    <>
      <PageHeading title="Tables" about="Topics that DuckDB, pandas, Spark and other engines read as Iceberg tables." />
      <WithTables>{(tables) => <TableList tables={tables} />}</WithTables>
    </>
  );
}

const columns: readonly TableColumn<Table>[] = [
  {
    title: "Table",
    width: "minmax(0, 2fr)",
    sortName: "name",
    cell: ({ name, topic }) => <Link href={`/tables/${nameToPathSegment(topic)}`}>{name}</Link>,
  },
  {
    title: "State",
    width: "minmax(0, 3fr)",
    sortName: "state",
    cell: ({ status }) => <StatusWithReason status={status} />,
  },
  { title: "Topic", width: "minmax(0, 2fr)", cell: ({ topic }) => <Link href={`/topics/${topic}`}>{topic}</Link> },
  { title: "A row for each", width: "7rem", cell: ({ isLatest }) => (isLatest ? "key" : "record") },
  { title: "Rows", width: "7rem", isAmount: true, sortName: "rows", cell: ({ rows }) => formatCount(rows) },
  {
    title: "Lag",
    width: "6rem",
    isAmount: true,
    sortName: "lag",
    cell: ({ lag }) => (lag === null ? "unknown" : formatCount(lag)),
  },
  { title: "Size", width: "6rem", isAmount: true, sortName: "bytes", cell: ({ bytes }) => formatBytes(bytes) },
];

function TableList({ tables }: { readonly tables: readonly Table[] }) {
  const hasLogin = useConsoleInfo().data?.userName != null;
  const view = useListFilterAndSort(byState, ["rows", "lag", "bytes"]);
  const { by, isDown } = view.sort;
  const rows = useMemo(() => {
    const matches = createWordFilter(view.find);
    const found = tables.filter(({ name, topic }) => matches(`${name} ${topic}`));
    const valueIn = (table: Table) =>
      by === "state" ? severityOf(table) : by === "rows" || by === "lag" || by === "bytes" ? table[by] : table.name;
    return sortRows(sortRows(found, nameOf, false), valueIn, isDown);
  }, [tables, view.find, by, isDown]);
  if (tables.length === 0)
    return (
      <EmptyState title={hasLogin ? "There is no table that you may read" : "There is no table yet"}>
        <p>Make a topic a table on its page, or by a command:</p>
        <code>samsa topics alter orders --table</code>
      </EmptyState>
    );
  return (
    <>
      <FilterInput what="tables" view={view} found={rows.length} all={tables.length} />
      <VirtualizedTable
        label="Tables"
        rows={rows}
        columns={columns}
        keyOf={({ topic }) => topic}
        sort={view.sort}
        sortBy={view.sortBy}
      />
    </>
  );
}

export function TablePage() {
  const topic = resourceNameFromUrl();
  const { data, refetch } = useTables();
  const table = data?.tables?.find((each) => each.topic === topic);
  const address = useConsoleInfo().data?.tablesAddress ?? "";
  const mayChange = useCanModifyCluster();
  const [open, setOpen] = useState<"rebuild" | "end">();
  const [, go] = useLocation();
  const close = (): void => setOpen(undefined);
  return (
    <>
      <PageHeading
        title={table?.name ?? topic}
        about={table && `An Iceberg table with a row for each ${table.isLatest ? "key" : "record"} of its topic.`}
      >
        {mayChange && table !== undefined && (
          <>
            <button type="button" className="button" onClick={() => setOpen("rebuild")}>
              Rebuild …
            </button>
            <button type="button" className="button danger" onClick={() => setOpen("end")}>
              End …
            </button>
          </>
        )}
      </PageHeading>
      <DataFlowNeighbours kind="table" name={topic} />
      {table !== undefined && <NewestRows topic={topic} isLatest={table.isLatest} />}
      <WithTables>
        {() =>
          table === undefined ? (
            <EmptyState title="There is no such table" />
          ) : (
            <div className="stack table-page">
              <TableStateBadge table={table} address={address} level={2} />
            </div>
          )
        }
      </WithTables>
      {open === "rebuild" && table !== undefined && (
        <ConfirmChangeDialog
          title={`Rebuild the table ${table.name}?`}
          command={["tables", "rebuild", table.name]}
          action="Rebuild the table"
          losses={
            <p>
              This empties the table,{" "}
              {table.isRefused && table.columns.length === 0
                ? "which may have the rows of another topic"
                : `which has ${formatCount(table.rows)} row${table.rows === 1 ? "" : "s"}`}
              , and fills it again from the topic {topic}. Rows whose records the topic no longer has are lost.
            </p>
          }
          change={() => callApi("rebuildTable", { topic })}
          done={() => {
            close();
            void refetch();
          }}
          close={close}
        />
      )}
      {open === "end" && table !== undefined && (
        <ConfirmChangeDialog
          title={`End the table ${table.name}?`}
          command={["topics", "alter", topic, "--no-table"]}
          action="End the table"
          losses={
            <p>
              New records of the topic {topic} are no longer written to the table. The topic and the table's files
              remain.
            </p>
          }
          change={() => callApi("endTable", { topic })}
          done={() => go("/tables", { replace: true })}
          close={close}
        />
      )}
    </>
  );
}
