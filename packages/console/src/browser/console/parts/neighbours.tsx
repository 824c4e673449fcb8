/** One line about the position of a thing in the data flow: where its data comes from, and where it goes. */

import { Link } from "wouter";
import { formatCount } from "../../look/format.ts";
import type { ApiInput, ApiResult } from "../api.ts";
import { useApi } from "../reading.ts";
import { flowNodeKinds, flowNodePath, ProblemBadge } from "./flow-nodes.tsx";

const refreshMs = 5000;

/** The marks of the neighbours must be current, and the line is too small for a notice. */
function useNeighbours({ kind, name }: ApiInput<"readNeighbours">): ApiResult<"readNeighbours"> | undefined {
  const { state, data } = useApi("readNeighbours", { kind, name }, { refreshMs });
  return state === "current" ? data : undefined;
}

/** The items of a list. */
export function TopicReaders({ topic }: { readonly topic: string }) {
  const data = useNeighbours({ kind: "topic", name: topic });
  if (data?.id == null) return null;
  const { nodes, total } = data.downstream;
  return (
    <>
      {nodes.map((node) => (
        <li key={node.id}>
          <Neighbour node={node} />
        </li>
      ))}
      {total > nodes.length && (
        <li>
          <Link href={`/flow?focus=${encodeURIComponent(data.id)}`}>{formatCount(total - nodes.length)} more</Link>
        </li>
      )}
    </>
  );
}

export function DataFlowNeighbours(of: ApiInput<"readNeighbours">) {
  const data = useNeighbours(of);
  // The line keeps its height, so that nothing below it moves when the response arrives.
  if (data?.id == null) return <div className="neighbours" />;
  const { id, upstream, downstream } = data;
  return (
    <nav className="neighbours" aria-label="Neighbours in the data flow">
      <Side title="From" side={upstream} />
      <Side title="To" side={downstream} />
      {upstream.total + downstream.total === 0 ? (
        <span className="quiet">No reader or writer is known.</span>
      ) : (
        <Link href={`/flow?focus=${encodeURIComponent(id)}`}>Show the flow</Link>
      )}
    </nav>
  );
}

interface SideProps {
  readonly title: string;
  readonly side: ApiResult<"readNeighbours">["upstream"];
}

function Neighbour({ node }: { readonly node: SideProps["side"]["nodes"][number] }) {
  return (
    <span>
      <Link href={flowNodePath(node)}>
        <span className="quiet">{flowNodeKinds[node.kind].title.toLowerCase()}</span> {node.name}
      </Link>{" "}
      <ProblemBadge node={node} />
    </span>
  );
}

function Side({ title, side: { nodes, total } }: SideProps) {
  if (total === 0) return null;
  return (
    <span>
      <b>{title}</b>
      {nodes.map((node) => (
        <Neighbour key={node.id} node={node} />
      ))}
      {total > nodes.length && <span className="quiet">{formatCount(total - nodes.length)} more</span>}
    </span>
  );
}
