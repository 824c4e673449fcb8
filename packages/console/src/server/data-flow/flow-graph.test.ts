/** The selection of a part of the data flow, and the rates of its edges. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DataFlowRateTracker } from "./edge-rates.ts";
import { type DataFlowGraph, selectLineageSubgraph } from "./flow-graph.ts";
import { buildDataFlowProcessors } from "./processors.ts";

/** Each pair of letters is an edge. */
function graphOf(pairs: string): DataFlowGraph {
  return {
    nodes: Array.from(new Set(pairs.replaceAll(" ", "")), (id) => ({ id, kind: "topic", name: id, problem: null })),
    edges: pairs.split(" ").map(([from = "", to = ""]) => ({ from, to, lag: null, recordsPerSecond: null })),
  };
}

test("in the data flow graph, a node's lineage has everything upstream and downstream, also in cycles, but no siblings", () => {
  const graph = graphOf("ab bc cd de ed bx yd");
  const idsOf = (seeds: readonly string[], nodesMax: number) => {
    const { nodes, edges, total } = selectLineageSubgraph(graph, seeds, nodesMax);
    return [nodes.map(({ id }) => id).join(""), edges.length, total];
  };
  assert.deepEqual(idsOf(["c"], 10), ["abcde", 5, 5]);
  assert.deepEqual(idsOf(["c"], 3), ["bcd", 2, 5]);
  assert.deepEqual(idsOf(["c", "b"], 10), ["abcdex", 6, 6]);
  const hub = graphOf(`${Array.from("abcdefghijklmnopqrst", (id) => `${id}H`).join(" ")} yZ`);
  assert(
    selectLineageSubgraph(hub, ["H", "Z"], 16).nodes.some(({ id }) => id === "Z"),
    "a large lineage leaves room for the next seed",
  );
});

test("a data flow graph that exceeds its node limit still shows every failed node", () => {
  const { nodes, edges } = graphOf(`${Array.from("abcdefghijklmnopqrst", (id) => `${id}W`).join(" ")} uX vY wZ`);
  const failed = ["W", "X", "Y", "Z"];
  const problem = { severity: "failure", label: "Failed", reason: "" } as const;
  const graph = { edges, nodes: nodes.map((node) => (failed.includes(node.id) ? { ...node, problem } : node)) };
  const shown = selectLineageSubgraph(graph, failed, 16).nodes.filter((node) => node.problem !== null);
  assert.equal(shown.length, failed.length);
});

test("in the data flow graph, an edge's rate covers the last minute, and is unknown for a new or reset counter", () => {
  const rates = new DataFlowRateTracker();
  const rateAt = (seconds: number, count: number) => rates.add(seconds * 1000, new Map([["edge", count]])).get("edge");
  assert.deepEqual(
    [rateAt(0, 100), rateAt(10, 200), rateAt(20, 200), rateAt(70, 200), rateAt(75, 0), rateAt(80, 10), rateAt(500, 20)],
    [undefined, 10, 5, 0, undefined, 2, undefined],
  );
});

test("the group of a set of stored tables is no application in the data flow", () => {
  const group = { isShared: false, isStreamsGroup: true, hasMembers: true, topics: new Map() };
  const groups = ["shop", "_samsa-sql-default_query_TABLES_DEFAULT_0"].map((groupId) => ({ ...group, groupId }));
  const others = { connectors: [], queries: [], storedTables: [], tables: [] };
  const processors = buildDataFlowProcessors({ ...others, groups, queues: [], applicationIds: new Set() });
  assert.deepEqual(
    processors.map(({ id }) => id),
    ["application:shop"],
  );
});
