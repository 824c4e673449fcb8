/** The page of a materialized view or a stored table. Its address has the name, which outlives the query of each version. */

import type { ReactNode } from "react";
import { Link } from "wouter";
import { formatCount, formatDuration } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useFeed } from "../../live.ts";
import { BreakableName } from "../../parts/breakable-name.tsx";
import { MetricList } from "../../parts/figures.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { DataFlowNeighbours, TopicReaders } from "../../parts/neighbours.tsx";
import { EmptyState, ErrorNotice, LoadingNotice, ReadingNotice } from "../../parts/notices.tsx";
import { StatusBadge, StatusReasons } from "../../parts/status.tsx";
import { useApi } from "../../reading.ts";
import { currentMs } from "../flow/flow-picture.tsx";
import { GraphPicture } from "../flow/graph-picture.tsx";
import { formatLag, RowErrors, useQueries } from "./queries.tsx";
import { RequireSqlServer } from "./with-sql-server.tsx";
import "./sql.css";

interface ViewProps {
  readonly view: NonNullable<ApiResult<"describeView">>;
}

const refreshMs = 2000;
const rowsMax = 50;

export function ViewPage() {
  const name = resourceNameFromUrl();
  return (
    <RequireSqlServer>
      <NamedView key={name} name={name} />
    </RequireSqlServer>
  );
}

function NamedView({ name }: { readonly name: string }) {
  const reading = useApi("describeView", { name }, { refreshMs: (last) => last !== null && refreshMs });
  const { data: view } = reading;
  return (
    <>
      <PageHeading title={name} about={view?.guarantee}>
        {view && (
          <Link className="button" href={`/sql?topic=${encodeURIComponent(view.topic)}`}>
            Query this {view.kind}
          </Link>
        )}
      </PageHeading>
      <ReadingNotice of={reading} what="the view" />
      {view === null && (
        <EmptyState title="There is no such view or stored table">
          <p>It was dropped, or you may not see its sources.</p>
          <button type="button" className="button" onClick={() => void reading.refetch()}>
            Look again
          </button>
        </EmptyState>
      )}
      {view && (view.kind === "table" ? <TableDetails view={view} /> : <ViewDetails view={view} />)}
    </>
  );
}

function ViewDetails({ view }: ViewProps) {
  const query = useQueries().data?.find(({ id }) => id === view.queryId);
  const isLoading = view.status.severity === "pending";
  return (
    <>
      <DataFlowNeighbours kind="query" name={view.queryId} />
      <div className="stack view">
        <Notices view={view} />
        <MetricList
          values={{
            State: <StatusBadge status={view.status} />,
            "Complete up to": formatAge(view.completeAgoMs),
            Lag: query && formatLag(query),
          }}
        />
        {isLoading && <Progress view={view} />}
        <h2>Rows</h2>
        <Rows view={view} />
        <Structure view={view} />
        <h2>Plan</h2>
        <Plan view={view} />
        {!isLoading && <p className="quiet small">{view.progress.join(" · ")}</p>}
        {query !== undefined && (
          <>
            <pre className="code-block">{query.statement}</pre>
            <RowErrors query={query} />
          </>
        )}
      </div>
    </>
  );
}

/** It has no query of its own, and its plan is always the same. */
function TableDetails({ view }: ViewProps) {
  return (
    <>
      <DataFlowNeighbours kind="stored" name={view.name} />
      <div className="stack view">
        <Notices view={view} />
        <MetricList
          values={{
            State: <StatusBadge status={view.status} />,
            "Complete up to": formatAge(view.completeAgoMs),
            Size: view.operators.at(-1)?.state?.size,
          }}
        />
        <Progress view={view} />
        <h2>Rows</h2>
        <Rows view={view} />
        <Structure view={view} />
      </div>
    </>
  );
}

function Progress({ view }: ViewProps) {
  return (
    <Part title="Progress">
      <ul className="entries">
        {view.progress.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </Part>
  );
}

function Notices({ view: { status, replacement } }: ViewProps) {
  return (
    <>
      <StatusReasons status={status} />
      {replacement !== undefined && <p className="notice warning sql-message">{replacement}</p>}
    </>
  );
}

function formatAge(ms: number | null): string {
  if (ms === null) return "Not known yet";
  return ms < currentMs ? "Now" : `${formatDuration(ms)} ago`;
}

function Rows({ view }: ViewProps) {
  const columns = view.columns.map(({ name }) => name);
  const isLive = view.hasLiveQueries;
  const reading = useFeed("viewRows", { view: view.name, columns, limit: rowsMax + 1, isLive });
  if (reading.error !== null) return <ErrorNotice error={reading.error} />;
  const { data: state } = reading;
  if (state === undefined) return <LoadingNotice what="the rows" />;
  if ("error" in state) return <ErrorNotice error={{ message: state.error }} />;
  const { length } = state.rows;
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by the keyboard */}
      <section className="sql-rows panel" aria-label="Rows" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {columns.map((name) => (
                <th key={name}>{name}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {state.rows.slice(0, rowsMax).map((row, position) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: rows may be equal
              <tr key={position}>
                {columns.map((name, index) => (
                  <td key={name} title={row[index] ?? undefined}>
                    {row[index] ?? <span className="quiet sql-null">NULL</span>}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      <p className="quiet small">
        {length > rowsMax ? `${rowsMax} of its rows` : `${length} ${length === 1 ? "row" : "rows"}`}
        {describeFreshness(view)}
      </p>
    </>
  );
}

/** A live query also follows a view that gets no more changes. */
function describeFreshness({ hasLiveQueries, status, completeAgoMs }: ViewProps["view"]): string {
  if (!hasLiveQueries) return ", read once: a view in stages has no live queries.";
  const isCurrent = status.severity === "ok" || (completeAgoMs !== null && completeAgoMs < currentMs);
  return isCurrent ? ", live." : ", not known to be current.";
}

function Structure({ view: { name: source, columns, indexes, topic, liveQueryCount } }: ViewProps) {
  return (
    <div className="view-structure">
      <Part title="Columns">
        <table>
          <tbody>
            {columns.map(({ name, type, details }) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                <td>
                  {type} <span className="quiet small">{details}</span>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </Part>
      <Part title="Indexes">
        <ul className="entries">
          {indexes.map((index) => (
            <li key={index}>{index}</li>
          ))}
          {indexes.length === 0 && <li className="quiet">There is none. CREATE INDEX adds one.</li>}
        </ul>
      </Part>
      <Part title="Readers">
        <ul className="entries">
          <TopicReaders topic={topic} />
          <li>
            <Link href={`/live-queries?find=${encodeURIComponent(source)}`}>
              {formatCount(liveQueryCount)} live {liveQueryCount === 1 ? "query" : "queries"}
            </Link>{" "}
            <span className="quiet">including the console's previews</span>
          </li>
        </ul>
      </Part>
    </div>
  );
}

function Part({ title, children }: { readonly title: string; readonly children: ReactNode }) {
  return (
    <section className="stack" aria-label={title}>
      <h2>{title}</h2>
      <div className="panel">{children}</div>
    </section>
  );
}

function Plan({ view }: ViewProps) {
  return (
    <GraphPicture label="Plan" className="plan" nodes={view.operators} inputsOf={({ inputs }) => inputs}>
      {({ text, state }, style) => (
        <div
          className={`flow-node ${state ? "query" : "plain"}`}
          style={style}
          title={state ? `${text}\nIt keeps ${state.keeps}: ${state.size}` : text}
        >
          <span className="flow-name">
            <BreakableName name={text} />
          </span>{" "}
          <span className="flow-kind">{state?.size ?? "no state"}</span>
        </div>
      )}
    </GraphPicture>
  );
}
