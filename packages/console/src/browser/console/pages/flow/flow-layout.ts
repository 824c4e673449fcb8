/** Positions the nodes and edges of the data flow, in pixels. */
import { type EdgeLabel, Graph, type GraphLabel, layout, type NodeLabel } from "@dagrejs/dagre";

export const flowNodeSize = { width: 176, height: 64 } as const;
const labelSize = { width: 64, height: 34 } as const;

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface DataFlowLayout {
  readonly isVertical: boolean;
  readonly width: number;
  readonly height: number;
  /** The centres, by id. */
  readonly nodes: ReadonlyMap<string, Point>;
  /** By `flowEdgeKey`: the path in SVG's notation, and the centre of the label. */
  readonly edges: ReadonlyMap<string, Point & { readonly path: string }>;
}

export const flowEdgeKey = (from: string, to: string): string => JSON.stringify([from, to]);

export function layOutDataFlow(
  ids: readonly string[],
  edges: readonly (readonly [from: string, to: string])[],
  isVertical: boolean,
  arrows: "labelled" | "unlabelled" = "labelled",
): DataFlowLayout {
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>();
  graph.setGraph({
    rankdir: isVertical ? "TB" : "LR",
    nodesep: isVertical ? 8 : 20,
    ranksep: arrows === "labelled" ? 44 : 28,
    marginx: 8,
    marginy: 12,
  });
  // The library joins names with control characters, which those of groups may contain.
  const numbers = new Map(ids.map((id, index) => [id, `n${index}`]));
  const numberOf = (id: string): string => numbers.get(id) ?? "";
  for (const number of numbers.values()) graph.setNode(number, { ...flowNodeSize });
  for (const [from, to] of edges)
    graph.setEdge(numberOf(from), numberOf(to), arrows === "labelled" ? { ...labelSize, labelpos: "c" } : {});
  layout(graph);
  const centreOf = ({ x = 0, y = 0 }: { readonly x?: number; readonly y?: number }): Point => ({ x, y });
  const { width = 0, height = 0 } = graph.graph();
  return {
    isVertical,
    width,
    height,
    nodes: new Map(ids.map((id) => [id, centreOf(graph.node(numberOf(id)))])),
    edges: new Map(
      edges.map(([from, to]) => {
        const edge = graph.edge(numberOf(from), numberOf(to));
        const [start, end] = [from, to].map((id) => centreOf(graph.node(numberOf(id)))) as [Point, Point];
        const points = (edge.points ?? []).slice(1, -1);
        const path = pathThrough(start, arrows === "labelled" ? points : points.slice(1, -1), end, isVertical);
        return [flowEdgeKey(from, to), { ...centreOf(edge), path }];
      }),
    ),
  };
}

/** A curve from the middle of one node's side to that of the other, parallel to the flow at each point. */
function pathThrough(start: Point, between: readonly Point[], end: Point, isVertical: boolean): string {
  const [axis, half] = isVertical
    ? (["y", flowNodeSize.height / 2] as const)
    : (["x", flowNodeSize.width / 2] as const);
  const sign = Math.sign(end[axis] - start[axis]);
  let last = { ...start, [axis]: start[axis] + sign * half };
  let path = `M${last.x},${last.y}`;
  for (const next of [...between, { ...end, [axis]: end[axis] - sign * half }]) {
    const middle = (last[axis] + next[axis]) / 2;
    const points = [{ ...last, [axis]: middle }, { ...next, [axis]: middle }, next];
    path += `C${points.map(({ x, y }) => `${x},${y}`).join(" ")}`;
    last = next;
  }
  return path;
}
