/** Where data comes from and where it goes: connectors, topics, views, queries, applications, groups, tables and queues. */

import { useRef } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { flowNodePath, flowNodeTitle, ProblemBadge } from "../../parts/flow-nodes.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { useSlashShortcut } from "../../parts/use-slash.ts";
import { useApi } from "../../reading.ts";
import { DataFlowDiagram } from "./flow-picture.tsx";
import "./flow.css";

type Flow = ApiResult<"readDataFlow">;

const refreshMs = 2000;
/** The picture marks the others. */
const problemsMax = 5;

export function DataFlowPage() {
  const [search, change] = useSearchParams();
  const [find, focus] = [search.get("find") ?? "", search.get("focus")];
  const reading = useApi("readDataFlow", focus === null ? { find } : { focus }, { refreshMs, keepsPrevious: true });
  const { data } = reading;
  const input = useRef<HTMLInputElement>(null);
  useSlashShortcut(input);
  const setFind = (text: string): void =>
    change((next) => {
      next.delete("focus");
      if (text === "") next.delete("find");
      else next.set("find", text);
    });
  const isAll = find === "" && focus === null;
  return (
    <>
      <PageHeading title="Data flow" about="Where the data comes from and where it goes, in records a second." />
      <search className="find">
        <input
          ref={input}
          type="search"
          className="field"
          aria-label="Find in the data flow"
          placeholder="Find a topic, connector, view …"
          aria-keyshortcuts="/"
          maxLength={200}
          value={find}
          onChange={({ target }) => setFind(target.value)}
          onKeyDown={(event) => {
            if (event.key !== "ArrowDown") return;
            event.preventDefault();
            (document.querySelector<HTMLElement>(".flow-node.match") ?? document.querySelector(".flow-node"))?.focus();
          }}
        />
        <span className="quiet" role="status">
          {data !== undefined && formatExtent(data, isAll)}
        </span>
        {focus !== null && <Link href="/flow">Show everything</Link>}
      </search>
      <div className="stack">
        <ReadingNotice of={reading} what="the data flow" />
        {data?.missing.map((message) => (
          <p key={message} className="notice warning" role="status">
            {message}
          </p>
        ))}
        {data?.total === 0 && (isAll ? <NoFlow /> : <EmptyState title="Nothing in the data flow has this name" />)}
        {data !== undefined && data.total > 0 && (
          <>
            <Problems flow={data} />
            <DataFlowDiagram nodes={data.nodes} edges={data.edges} matches={data.matches} />
            <p className="quiet small">
              Rates leave out transaction markers, estimated from a sample. Lags, and rates with ≤, may include them.
            </p>
          </>
        )}
      </div>
    </>
  );
}

function formatExtent({ nodes, total, unconnectedTopics }: Flow, isAll: boolean): string {
  const sentences = [
    nodes.length < total &&
      `${nodes.length} of ${formatCount(total)} are shown, problems first. Search for the others.`,
    !isAll && total > 0 && nodes.length === total && "With everything upstream and downstream.",
    unconnectedTopics > 0 &&
      `${formatCount(unconnectedTopics)} ${unconnectedTopics === 1 ? "topic has" : "topics have"} no known reader or writer.`,
  ];
  return sentences.filter(Boolean).join(" ");
}

function Problems({ flow }: { readonly flow: Flow }) {
  const nodes = flow.nodes.filter(({ problem }) => problem !== null);
  if (nodes.length === 0) return null;
  return (
    <ul className="entries panel" aria-label="Problems">
      {nodes.slice(0, problemsMax).map((node) => (
        <li key={node.id}>
          <ProblemBadge node={node} /> {flowNodeTitle(node)} <Link href={flowNodePath(node)}>{node.name}</Link>
          {node.problem?.reason && `: ${node.problem.reason}`}
        </li>
      ))}
      {nodes.length > problemsMax && <li className="quiet">{nodes.length - problemsMax} more are marked below.</li>}
    </ul>
  );
}

function NoFlow() {
  return (
    <EmptyState title="No data flows yet">
      <p>A topic appears here when a group, a connector, a query or a table reads or writes it. For example:</p>
      <code>samsa consume greetings --group readers</code>
    </EmptyState>
  );
}
