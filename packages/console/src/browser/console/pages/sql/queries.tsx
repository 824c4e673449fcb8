/** The persistent queries: their list, that of the views among them, and the page of one with the rows that it could not process. */

import { Link, Redirect } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { MetricList } from "../../parts/figures.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { nameToPathSegment, resourceNameFromUrl } from "../../parts/name-path.ts";
import { DataFlowNeighbours } from "../../parts/neighbours.tsx";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { StatusBadge, StatusReasons, StatusWithReason } from "../../parts/status.tsx";
import { type ApiReading, useApi } from "../../reading.ts";
import { StoredTables } from "./stored-tables.tsx";
import { RequireSqlServer } from "./with-sql-server.tsx";

type Query = ApiResult<"listQueries">[number];

const refreshMs = 3000;

export function useQueries(): ApiReading<"listQueries"> {
  return useApi("listQueries", {}, { refreshMs });
}

const pathOf = ({ id, view }: Query): string =>
  view === undefined ? `/queries/${nameToPathSegment(id)}` : `/views/${nameToPathSegment(view)}`;

export const formatLag = ({ lag }: Query): string => (lag === null ? "unknown" : formatCount(lag));

const columns: readonly TableColumn<Query>[] = [
  {
    title: "View or query",
    width: "minmax(0, 2fr)",
    cell: (query) => <Link href={pathOf(query)}>{query.view ?? query.id}</Link>,
  },
  {
    title: "State",
    width: "minmax(0, 4fr)",
    cell: ({ status }) => <StatusWithReason status={status} />,
  },
  { title: "Reads", width: "minmax(0, 2fr)", cell: ({ inputTopics }) => inputTopics.join(", ") },
  { title: "Writes", width: "minmax(0, 2fr)", cell: ({ outputTopics }) => outputTopics.join(", ") },
  { title: "Lag", width: "6rem", isAmount: true, cell: formatLag },
];

export function PersistentQueries() {
  const reading = useQueries();
  const { data } = reading;
  return (
    <section aria-label="Persistent queries">
      <h2 className="section">Persistent queries</h2>
      <ReadingNotice of={reading} what="the queries" />
      {data?.length === 0 && (
        <p className="quiet">
          There is none. <code>CREATE MATERIALIZED VIEW … AS SELECT</code> and <code>CREATE STREAM … AS SELECT</code>{" "}
          start one.
        </p>
      )}
      {data !== undefined && data.length > 0 && (
        <VirtualizedTable label="Persistent queries" rows={data} columns={columns} keyOf={({ id }) => id} />
      )}
    </section>
  );
}

const viewColumns: readonly TableColumn<Query>[] = columns.flatMap((column, index) =>
  column.title === "Writes" ? [] : { ...column, title: index === 0 ? "View" : column.title },
);

export function ViewsPage() {
  return (
    <>
      <PageHeading title="Views" about="The results of SQL queries, which change with their sources.">
        <Link className="button" href="/sql">
          Open the editor
        </Link>
      </PageHeading>
      <RequireSqlServer>
        <ViewList />
        <StoredTables />
      </RequireSqlServer>
    </>
  );
}

function ViewList() {
  const reading = useQueries();
  return (
    <section aria-label="List of views">
      <ReadingNotice of={reading} what="the views" />
      {reading.data !== undefined && <ViewTable queries={reading.data} />}
    </section>
  );
}

function ViewTable({ queries }: { readonly queries: readonly Query[] }) {
  // While a view is replaced, it has a second query.
  const views = Array.from(Map.groupBy(queries, ({ view }) => view))
    .flatMap(([view, versions]) => (view === undefined ? [] : versions.slice(0, 1)))
    .sort((one, other) => String(one.view).localeCompare(String(other.view)));
  if (views.length > 0) return <VirtualizedTable label="Views" rows={views} columns={viewColumns} keyOf={pathOf} />;
  return (
    <EmptyState title="No views yet">
      <p>Create one in the editor. For example:</p>
      <code>CREATE MATERIALIZED VIEW totals AS SELECT city, count(*) FROM orders GROUP BY city;</code>
    </EmptyState>
  );
}

export function QueryPage() {
  const id = resourceNameFromUrl();
  return (
    <>
      <PageHeading title={id} about="A persistent query.">
        <Link className="button" href="/sql">
          Open the editor
        </Link>
      </PageHeading>
      <DataFlowNeighbours kind="query" name={id} />
      <RequireSqlServer>
        <QueryDetails id={id} />
      </RequireSqlServer>
    </>
  );
}

function QueryDetails({ id }: { readonly id: string }) {
  const reading = useQueries();
  const { data } = reading;
  const query = data?.find((each) => each.id === id);
  const notice = <ReadingNotice of={reading} what="the query" />;
  if (data === undefined) return notice;
  if (query === undefined) return <EmptyState title="There is no such query" />;
  if (query.view !== undefined) return <Redirect to={pathOf(query)} replace />;
  const { statement, status } = query;
  return (
    <div className="stack">
      {notice}
      <StatusReasons status={status} />
      <MetricList values={{ State: <StatusBadge status={status} />, Lag: formatLag(query) }} />
      <pre className="code-block">{statement}</pre>
      <RowErrors query={query} />
    </div>
  );
}

export function RowErrors({ query: { rowErrors } }: { readonly query: Query }) {
  return (
    <>
      <h2>Rows that it could not process</h2>
      {rowErrors.length === 0 ? (
        <p className="quiet">This SQL server has had none since it started the query.</p>
      ) : (
        <ul className="entries panel" aria-label="The most recent row errors">
          {rowErrors.map(({ timestamp, message }, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: errors may have the same time and text
            <li key={index}>
              <span className="quiet">{new Date(timestamp).toLocaleString("sv")}</span> {message}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
