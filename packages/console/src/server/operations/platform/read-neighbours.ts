/** What a topic, a connector, a query, a group or a table gets its data from, and what it passes it to. */
import { Type } from "typebox";
import { compareFlowNodesBySeverity, flowNodeId } from "../../data-flow/flow-graph.ts";
import { readClusterDataFlow } from "../../data-flow/read-flow.ts";
import { defineApiOperation } from "../../operation.ts";

/** The others are only counted. */
const neighboursMax = 4;

export const readNeighbours = defineApiOperation({
  access: "read",
  input: Type.Object({
    kind: Type.Enum(["connector", "topic", "query", "stored", "group", "table"]),
    name: Type.String(),
  }),
  async handle(context, { kind, name }) {
    const { nodes, edges, topicNodeIds, queryNodeIds } = await readClusterDataFlow(context);
    // A streams application has the page of its group.
    const groupIds = [flowNodeId("group", name), flowNodeId("application", name)];
    const known = kind === "topic" ? topicNodeIds : kind === "query" ? queryNodeIds : undefined;
    const ids = kind === "group" ? groupIds : [known === undefined ? flowNodeId(kind, name) : known.get(name)];
    const found = nodes.find((node) => ids.includes(node.id));
    const id = found?.id ?? null;
    const neighbours = (own: "from" | "to", other: "from" | "to") => {
      const linked = new Set(edges.filter((edge) => edge[own] === id).map((edge) => edge[other]));
      const all = nodes.filter((node) => linked.has(node.id)).toSorted(compareFlowNodesBySeverity);
      return { nodes: all.slice(0, neighboursMax), total: all.length };
    };
    // The page of a view's topic leads to the view.
    const upstream =
      kind === "topic" && found?.kind === "view" ? { nodes: [found], total: 1 } : neighbours("to", "from");
    return { id, upstream, downstream: neighbours("from", "to") };
  },
});
