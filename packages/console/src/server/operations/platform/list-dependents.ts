/** Everything that gets its data from a topic or a connector, also through other nodes of the data flow. */
import { Type } from "typebox";
import { flowNodeId } from "../../data-flow/flow-graph.ts";
import { readClusterDataFlow } from "../../data-flow/read-flow.ts";
import { defineApiOperation } from "../../operation.ts";

/** The others are only counted. */
const dependentsMax = 1000;

export const listDependents = defineApiOperation({
  access: "read",
  input: Type.Object({ kind: Type.Enum(["connector", "topic"]), name: Type.String() }),
  async handle(context, { kind, name }) {
    const { nodes, edges, topicNodeIds, missing } = await readClusterDataFlow(context);
    const start = kind === "topic" ? topicNodeIds.get(name) : flowNodeId(kind, name);
    const edgesFrom = Map.groupBy(edges, ({ from }) => from);
    const reached = new Set(start === undefined ? [] : [start]);
    // The loop also visits the ids that it adds.
    for (const id of reached) for (const { to } of edgesFrom.get(id) ?? []) reached.add(to);
    // A view or a queue depends on its own topic. The dialog of a topic has its groups already.
    const isShown = ({ id, kind: other }: (typeof nodes)[number]): boolean =>
      reached.has(id) && id !== flowNodeId(kind, name) && (kind !== "topic" || other !== "group");
    // The topics between the others say the least.
    const all = nodes.filter(isShown).toSorted((a, b) => Number(a.kind === "topic") - Number(b.kind === "topic"));
    return { nodes: all.slice(0, dependentsMax), total: all.length, missing };
  },
});
