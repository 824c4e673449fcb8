/** The part of the data flow for a picture: that of one node, that of a search, or everything that is connected. */
import { Type } from "typebox";
import { compareFlowNodesBySeverity, selectLineageSubgraph } from "../../data-flow/flow-graph.ts";
import { readClusterDataFlow } from "../../data-flow/read-flow.ts";
import { defineApiOperation } from "../../operation.ts";

/** A larger picture is neither legible nor laid out quickly. */
const nodesMax = 80;

export const readDataFlow = defineApiOperation({
  access: "read",
  input: Type.Object({
    /** The id of a node. */
    focus: Type.Optional(Type.String()),
    /** Words that the kind and the name of a node contain. */
    find: Type.Optional(Type.String({ maxLength: 1000 })),
  }),
  async handle(context, { focus, find = "" }) {
    const flow = await readClusterDataFlow(context);
    const words = find.toLowerCase().split(/\s+/).filter(Boolean);
    const connected = new Set(flow.edges.flatMap(({ from, to }) => [from, to]));
    const seeds = flow.nodes
      .filter(({ id, kind, name, problem, plugin = "" }) => {
        if (focus !== undefined) return id === focus;
        if (words.length === 0) return connected.has(id) || kind !== "topic" || problem !== null;
        return words.every((word) => `${kind} ${name} ${plugin}`.toLowerCase().includes(word));
      })
      .toSorted(compareFlowNodesBySeverity)
      .map(({ id }) => id);
    const part = selectLineageSubgraph(flow, seeds, nodesMax);
    const isAll = focus === undefined && words.length === 0;
    return {
      ...part,
      nodes: part.nodes.toSorted(compareFlowNodesBySeverity),
      matches: isAll ? [] : seeds.slice(0, nodesMax),
      /** The number of topics without a known reader or writer, which only a search shows. */
      unconnectedTopics: isAll ? flow.nodes.length - part.total : 0,
      missing: flow.missing,
    };
  },
});
