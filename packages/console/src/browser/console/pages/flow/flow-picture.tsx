/** The data flow as a picture: a link for each node, above arrows with their rates and lags. */
import { type RefObject, useEffect, useMemo, useRef, useState } from "react";
import { Link } from "wouter";
import type { DataFlowEdge, DataFlowGraph, DataFlowNode } from "../../../../server/data-flow/flow-graph.ts";
import { formatCount, formatDuration } from "../../../look/format.ts";
import { BreakableName } from "../../parts/breakable-name.tsx";
import { flowNodePath, flowNodeTitle, ProblemBadge } from "../../parts/flow-nodes.tsx";
import { type DataFlowLayout, flowEdgeKey, flowNodeSize } from "./flow-layout.ts";
import { createPartLayout, legibleZoom, splitIntoParts } from "./flow-parts.ts";

/** A part that is both long and wide is zoomed out to this, and then scrolls. On a phone it scrolls earlier. */
const zoomMin = 0.5;
/** A quiet database confirms that it is quiet every few seconds. */
export const currentMs = 15_000;
const phoneWidthMax = 800;

interface FlowPictureProps extends DataFlowGraph {
  /** The ids of the nodes that were searched. */
  readonly matches: readonly string[];
}

export function DataFlowDiagram({ nodes, edges, matches }: FlowPictureProps) {
  // Nothing moves when only the numbers or the states change.
  const shape = JSON.stringify([nodes.map(({ id }) => id).sort(), edges.map(({ from, to }) => [from, to]).sort()]);
  const parts = useMemo(
    () => splitIntoParts(JSON.parse(shape)).map((part) => ({ key: part[0][0], layoutFor: createPartLayout(part) })),
    [shape],
  );
  const [frame, frameWidth] = useFrameWidth();
  const [firstMatch] = matches;
  useEffect(() => {
    const box = firstMatch === undefined ? undefined : frame.current?.querySelector(".match")?.getBoundingClientRect();
    if (box !== undefined) frame.current?.scrollBy({ left: box.left + box.width / 2 - frameWidth / 2 });
  }, [firstMatch, frame, frameWidth]);
  return (
    <section ref={frame} className="flow panel" aria-label="The data flow">
      <FlowArrows />
      {parts.map(({ key, layoutFor }) => {
        const layout = layoutFor(frameWidth);
        const zoom = Math.max(frameWidth < phoneWidthMax ? legibleZoom : zoomMin, frameWidth / layout.width);
        return (
          <FlowPart
            key={key}
            nodes={nodes.filter(({ id }) => layout.nodes.has(id))}
            edges={edges.filter(({ from }) => layout.nodes.has(from))}
            matches={matches}
            layout={layout}
            zoom={Math.min(1, zoom)}
          />
        );
      })}
    </section>
  );
}

export function useFrameWidth(): [RefObject<HTMLElement | null>, number] {
  const frame = useRef<HTMLElement>(null);
  const [frameWidth, setFrameWidth] = useState(window.innerWidth);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setFrameWidth(Math.floor(entry?.contentRect.width ?? 0)));
    if (frame.current !== null) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  return [frame, frameWidth];
}

/** The arrowheads, to which the style sheet refers. */
export function FlowArrows() {
  return (
    <svg className="flow-arrows" aria-hidden="true">
      {["flow-arrow", "flow-arrow-failed"].map((id) => (
        <marker key={id} id={id} markerWidth="6" markerHeight="6" refX="5.5" refY="3" orient="auto">
          <path d="M0,0L6,3L0,6z" />
        </marker>
      ))}
    </svg>
  );
}

interface FlowPartProps extends FlowPictureProps {
  readonly layout: DataFlowLayout;
  readonly zoom: number;
}

function FlowPart({ nodes, edges, matches, layout, zoom }: FlowPartProps) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const isFailed = ({ from, to }: DataFlowEdge) =>
    [from, to].some((id) => byId.get(id)?.problem?.severity === "failure");
  const [along, across] = layout.isVertical ? (["y", "x"] as const) : (["x", "y"] as const);
  // The Tab key follows the flow.
  const positioned = nodes
    .map((node) => ({ node, x: 0, y: 0, ...layout.nodes.get(node.id) }))
    .toSorted((a, b) => a[along] - b[along] || a[across] - b[across]);
  const { width, height } = layout;
  return (
    <div style={{ width, height, zoom }}>
      <svg width={width} height={height} aria-hidden="true">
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
            {edge.recordsPerSecond !== null && (
              <span>
                {edge.mayIncludeMarkers && "≤ "}
                {formatRate(edge.recordsPerSecond)}/s
              </span>
            )}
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
            <span className="flow-title">{flowNodeTitle(node)}</span> <NodeState node={node} />
          </span>{" "}
          <span className="flow-name">
            <BreakableName name={node.name} />
          </span>
        </Link>
      ))}
    </div>
  );
}

/** A box has room for a problem or for an age. If being old is the problem, the age says more. */
function NodeState({ node }: { readonly node: DataFlowNode }) {
  const { problem, completeAgoMs } = node;
  if (completeAgoMs === undefined) return <ProblemBadge node={node} />;
  const isOld = completeAgoMs >= currentMs;
  if (problem === null) return <span aria-hidden="true">{isOld ? readableAge(completeAgoMs) : "current"}</span>;
  if (isOld && problem.label === "Not current") return <span className="mark warn">{readableAge(completeAgoMs)}</span>;
  return <ProblemBadge node={node} />;
}

const shortNumbers = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const formatShort = (count: number): string => (count < 10_000 ? formatCount(count) : shortNumbers.format(count));

const readableAge = (ms: number): string => `${formatDuration(ms).replace(/(?<=sec|min)\w+/, "")} ago`;

function formatRate(perSecond: number): string {
  if (perSecond > 0 && perSecond < 0.1) return "< 0.1";
  return formatShort(perSecond < 10 ? Math.round(perSecond * 10) / 10 : Math.round(perSecond));
}

/** The whole name, the problem and the arrows in words, also for screen readers. */
function describe(node: DataFlowNode, edges: readonly DataFlowEdge[], byId: ReadonlyMap<string, DataFlowNode>): string {
  const arrows = edges
    .filter(({ from }) => from === node.id)
    .map(({ to, recordsPerSecond, mayIncludeMarkers, lag }) => {
      const { kind, name } = byId.get(to) ?? node;
      const rate =
        recordsPerSecond === null
          ? ""
          : `, ${mayIncludeMarkers ? "up to " : ""}${formatRate(recordsPerSecond)} records a second`;
      return `To ${kind === "stored" ? "stored table" : kind} ${name}${rate}${lag === null ? "" : `, lag ${formatCount(lag)}`}`;
    });
  const complete = node.completeAgoMs === undefined ? [] : [`Complete up to ${formatDuration(node.completeAgoMs)} ago`];
  return [node.name, ...(node.problem === null ? [] : [node.problem.reason]), ...arrows, ...complete].join("\n");
}
