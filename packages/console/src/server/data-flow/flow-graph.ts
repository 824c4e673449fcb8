/** The data flow of a cluster as a directed graph, and the selection of a part that fits into a picture. */

export type DataFlowNodeKind =
  "connector" | "topic" | "query" | "view" | "stored" | "application" | "group" | "table" | "queue";

export interface DataFlowNodeProblem {
  readonly severity: "failure" | "warning";
  /** One or two words, such as "Failed". */
  readonly label: string;
  readonly reason: string;
}

export interface DataFlowNode {
  /** The kind and the name, such as `topic:orders`. A table has the name of its topic here. */
  readonly id: string;
  readonly kind: DataFlowNodeKind;
  readonly name: string;
  /** The `connector.class` of a connector. */
  readonly plugin?: string;
  /** A view, a table or a sink has everything that the original sources had committed this long ago. */
  readonly completeAgoMs?: number;
  readonly problem: DataFlowNodeProblem | null;
}

/** Records move from one node to the other. One of them is a topic, a view or a queue. */
export interface DataFlowEdge {
  readonly from: string;
  readonly to: string;
  /** Null until it is measured, and for a topic that is offline or has several writers. */
  readonly recordsPerSecond: number | null;
  /** Set if the topic was not read, so that its transaction markers could not be left out of the rate. */
  readonly mayIncludeMarkers?: true;
  /** In offsets; null if it is unknown. */
  readonly lag: number | null;
}

export interface DataFlowGraph {
  readonly nodes: readonly DataFlowNode[];
  readonly edges: readonly DataFlowEdge[];
}

export interface DataFlowSubgraph extends DataFlowGraph {
  /** The number of nodes that belong to the part, including those beyond the limit. */
  readonly total: number;
}

export const flowNodeId = (kind: DataFlowNodeKind, name: string): string => `${kind}:${name}`;

const severityOf = ({ problem }: DataFlowNode): number =>
  problem === null ? 0 : problem.severity === "failure" ? 2 : 1;

/** Failures first, then by name. */
export function compareFlowNodesBySeverity(a: DataFlowNode, b: DataFlowNode): number {
  return severityOf(b) - severityOf(a) || (a.name === b.name ? 0 : a.name < b.name ? -1 : 1);
}

/**
 * Returns the seeds with everything that their data comes from or goes to. Other readers of the same topics are left
 * out, because one group that reads all topics would connect everything. Earlier seeds and nearer nodes have priority.
 */
export function selectLineageSubgraph(
  { nodes, edges }: DataFlowGraph,
  seeds: readonly string[],
  nodesMax: number,
): DataFlowSubgraph {
  const directions = [
    { edgesOf: Map.groupBy(edges, ({ to }) => to), end: "from", visited: new Set<string>() },
    { edgesOf: Map.groupBy(edges, ({ from }) => from), end: "to", visited: new Set<string>() },
  ] as const;
  // One seed with thousands of neighbours must displace neither the next ones nor a failure.
  const failed = new Set(nodes.filter(({ problem }) => problem?.severity === "failure").map(({ id }) => id));
  const reached = new Set(seeds.filter((id, index) => index < nodesMax / 8 || failed.has(id)));
  for (const seed of seeds) {
    const queue = directions.map((direction) => ({ id: seed, direction }));
    for (const { id, direction } of queue) {
      if (direction.visited.has(id)) continue;
      direction.visited.add(id);
      reached.add(id);
      for (const edge of direction.edgesOf.get(id) ?? []) queue.push({ id: edge[direction.end], direction });
    }
  }
  const shown = new Set([...reached].slice(0, nodesMax));
  return {
    nodes: nodes.filter(({ id }) => shown.has(id)),
    edges: edges.filter(({ from, to }) => shown.has(from) && shown.has(to)),
    total: reached.size,
  };
}
