/** The data flow as a picture: a link for each node, above arrows with their rates and lags. */
import { useEffect, useMemo, useRef, useState, useSyncExternalStore } from "react";
import { Link } from "wouter";
import type { DataFlowEdge, DataFlowGraph, DataFlowNode } from "../../../../server/data-flow/flow-graph.ts";
import { formatCount } from "../../../look/format.ts";
import { flowNodePath, flowNodeTitle, ProblemBadge } from "../../parts/flow-nodes.tsx";
import { flowEdgeKey, flowNodeSize, layOutDataFlow } from "./flow-layout.ts";

/** A picture that is wider than this allows scrolls, because smaller texts are not legible. */
const zoomMin = 0.75;
const narrow = matchMedia("(max-width: 52rem)");

function onResize(listener: () => void): () => void {
  narrow.addEventListener("change", listener);
  return () => narrow.removeEventListener("change", listener);
}

interface FlowPictureProps extends DataFlowGraph {
  /** The ids of the nodes that were searched. */
  readonly matches: readonly string[];
}

export function DataFlowDiagram({ nodes, edges, matches }: FlowPictureProps) {
  const isNarrow = useSyncExternalStore(onResize, () => narrow.matches);
  // Nothing moves when only the numbers or the states change.
  const shape = JSON.stringify([nodes.map(({ id }) => id).sort(), edges.map(({ from, to }) => [from, to]).sort()]);
  const layout = useMemo(() => {
    const graph = JSON.parse(shape) as [string[], [string, string][]];
    const horizontal = layOutDataFlow(...graph, false);
    // On a phone a chain runs downwards. Many short ones side by side would be wider that way.
    const vertical = isNarrow ? layOutDataFlow(...graph, true) : horizontal;
    return vertical.width < horizontal.width ? vertical : horizontal;
  }, [shape, isNarrow]);
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const isFailed = ({ from, to }: DataFlowEdge) =>
    [from, to].some((id) => byId.get(id)?.problem?.severity === "failure");
  const [along, across] = layout.isVertical ? (["y", "x"] as const) : (["x", "y"] as const);
  // The Tab key follows the flow.
  const positioned = nodes
    .map((node) => ({ node, x: 0, y: 0, ...layout.nodes.get(node.id) }))
    .toSorted((a, b) => a[along] - b[along] || a[across] - b[across]);
  const { width, height } = layout;
  const frame = useRef<HTMLElement>(null);
  const [frameWidth, setFrameWidth] = useState(width);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setFrameWidth(Math.floor(entry?.contentRect.width ?? 0)));
    if (frame.current !== null) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  const zoom = Math.min(1, Math.max(zoomMin, frameWidth / width));
  const matchX = layout.nodes.get(matches[0] ?? "")?.x;
  useEffect(() => {
    if (matchX !== undefined) frame.current?.scrollTo({ left: matchX * zoom - frameWidth / 2 });
  }, [matchX, zoom, frameWidth]);
  return (
    <section ref={frame} className="flow panel" aria-label="The data flow">
      <div style={{ width, height, zoom }}>
        <svg width={width} height={height} aria-hidden="true">
          {["flow-arrow", "flow-arrow-failed"].map((id) => (
            <marker key={id} id={id} markerWidth="6" markerHeight="6" refX="5.5" refY="3" orient="auto">
              <path d="M0,0L6,3L0,6z" />
            </marker>
          ))}
          {edges.map((edge) => {
            const key = flowEdgeKey(edge.from, edge.to);
            return <path key={key} d={layout.edges.get(key)?.path} className={isFailed(edge) ? "failed" : undefined} />;
          })}
        </svg>
        {edges.map((edge) => {
          const key = flowEdgeKey(edge.from, edge.to);
          const { x: left, y: top } = layout.edges.get(key) ?? {};
          return (
            <p key={key} className="flow-label" style={{ left, top }} aria-hidden="true">
              {edge.recordsPerSecond !== null && <span>{formatRate(edge.recordsPerSecond)}/s</span>}
              {edge.lag !== null && (
                <span className={edge.lag > 0 ? "lagging" : undefined}>lag {formatShort(edge.lag)}</span>
              )}
            </p>
          );
        })}
        {positioned.map(({ node, x, y }) => (
          <Link
            key={node.id}
            href={flowNodePath(node)}
            className={`flow-node ${node.kind} ${node.problem?.severity ?? ""} ${matches.includes(node.id) ? "match" : ""}`}
            style={{ left: x, top: y, ...flowNodeSize }}
            title={describe(node, edges, byId)}
          >
            <span className="flow-kind">
              {flowNodeTitle(node)} <ProblemBadge node={node} />
            </span>{" "}
            <span className="flow-name">{node.name}</span>
          </Link>
        ))}
      </div>
    </section>
  );
}

const shortNumbers = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const formatShort = (count: number): string => (count < 10_000 ? formatCount(count) : shortNumbers.format(count));

function formatRate(perSecond: number): string {
  if (perSecond > 0 && perSecond < 0.1) return "< 0.1";
  return formatShort(perSecond < 10 ? Math.round(perSecond * 10) / 10 : Math.round(perSecond));
}

/** The whole name, the problem and the arrows in words, also for screen readers. */
function describe(node: DataFlowNode, edges: readonly DataFlowEdge[], byId: ReadonlyMap<string, DataFlowNode>): string {
  const arrows = edges
    .filter(({ from }) => from === node.id)
    .map(({ to, recordsPerSecond, lag }) => {
      const { kind, name } = byId.get(to) ?? node;
      const rate = recordsPerSecond === null ? "" : `, ${formatRate(recordsPerSecond)} records a second`;
      return `To ${kind} ${name}${rate}${lag === null ? "" : `, lag ${formatCount(lag)}`}`;
    });
  return [node.name, ...(node.problem === null ? [] : [node.problem.reason]), ...arrows].join("\n");
}
