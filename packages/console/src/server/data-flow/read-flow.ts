/**
 * Reads the data flow from the brokers and the servers beside them.
 *
 * Invariant: the graph only names topics that the brokers list for the user, whatever the servers return.
 */
import type { Admin } from "@samsa/client";
import type { ConsoleContext } from "../context.ts";
import { errorMessageOf, httpStatusForError } from "../failure.ts";
import { cacheRecentResult } from "../platform/shared-reading.ts";
import { visibleTables } from "../platform/visible-tables.ts";
import { isInternalTopic } from "../topics/internal-topics.ts";
import { DataFlowRateTracker } from "./edge-rates.ts";
import { type DataFlowGraph, type DataFlowNode, flowNodeId } from "./flow-graph.ts";
import { buildDataFlowProcessors, type DataFlowProcessor, isStreamsInternalTopic } from "./processors.ts";
import { readApplicationOutputs, readGroups } from "./read-groups.ts";

type Topic = Awaited<ReturnType<Admin["topics"]["list"]>>[number];

export interface ClusterDataFlow extends DataFlowGraph {
  /** Why parts may be missing. */
  readonly missing: readonly string[];
}

interface CountedEdge {
  readonly from: string;
  readonly to: string;
  readonly lag: number | null;
  /** Grows with each record that passes. */
  readonly counter: number | null;
}

const ratesOfLogins = new WeakMap<ConsoleContext, DataFlowRateTracker>();

export const readClusterDataFlow = cacheRecentResult(async (context): Promise<ClusterDataFlow> => {
  const missing = new Set<string>();
  const { topics, processors } = await readProcessors(context, (reason) => missing.add(reason));
  const edges = await edgesOf(context.admin, topics, processors);
  const rates = ratesOfLogins.get(context) ?? new DataFlowRateTracker();
  ratesOfLogins.set(context, rates);
  const keyOf = ({ from, to }: CountedEdge) => `${from} ${to}`;
  const counters = edges.flatMap((edge) => (edge.counter === null ? [] : [[keyOf(edge), edge.counter] as const]));
  const perSecond = rates.add(context.clock.monotonicMs(), new Map(counters));
  const connected = new Set(edges.flatMap(({ from, to }) => [from, to]));
  // Groups that only read internal or hidden topics are left out.
  const shown = processors.filter(({ id, kind }) => connected.has(id) || kind === "connector" || kind === "query");
  return {
    nodes: [
      ...topics.map(topicNode),
      ...shown.map(({ id, kind, name, problem, plugin }) => ({ id, kind, name, problem, ...(plugin && { plugin }) })),
    ],
    edges: edges.map((edge) => {
      return { from: edge.from, to: edge.to, lag: edge.lag, recordsPerSecond: perSecond.get(keyOf(edge)) ?? null };
    }),
    missing: [...missing],
  };
});

async function readProcessors(context: ConsoleContext, notify: (reason: string) => void) {
  const { admin, connect, sql } = context;
  const optional = async <Item>(what: string, request: Promise<readonly Item[] | null> | undefined) =>
    (await request?.catch((error: unknown) => {
      // What users may not see is not missing for them.
      if (httpStatusForError(error) !== 403) notify(`The ${what} are missing: ${errorMessageOf(error)}`);
    })) ?? [];
  const [all, groups, connectors, queries, tables] = await Promise.all([
    admin.topics.list(),
    optional(
      "groups",
      readGroups(admin, (reason) => notify(`Some groups are missing: ${reason}`)),
    ),
    optional("connectors", connect?.list()),
    optional("queries", sql?.queries()),
    optional("tables", visibleTables(context)),
  ]);
  const processors = buildDataFlowProcessors({
    groups,
    connectors,
    queries,
    tables,
    topics: all.map(({ name }) => name),
  });
  const applications = processors.filter(({ kind }) => kind === "application").map(({ name }) => name);
  const topics = all.filter(
    (topic) => !isInternalTopic(topic) && !applications.some((id) => isStreamsInternalTopic(id, topic.name)),
  );
  const written = await readApplicationOutputs(admin, new Set(applications), ledPartitions(topics));
  return {
    topics,
    processors: processors.map((each) =>
      each.kind === "application" ? { ...each, outputs: [...(written.get(each.name) ?? [])] } : each,
    ),
  };
}

async function edgesOf(
  admin: Admin,
  topics: readonly Topic[],
  processors: readonly DataFlowProcessor[],
): Promise<CountedEdge[]> {
  const visible = new Set(topics.map(({ name }) => name));
  const writers = Map.groupBy(
    processors.flatMap(({ outputs }) => outputs),
    (topic) => topic,
  );
  const ofTables = new Set(processors.flatMap(({ kind, inputs }) => (kind === "table" ? [...inputs.keys()] : [])));
  const ends = await endOffsetSums(
    admin,
    topics.filter(({ name }) => writers.has(name) || ofTables.has(name)),
  );
  return processors.flatMap(({ id, kind, inputs, outputs, outputLag = null }) => [
    ...[...inputs]
      .filter(([topic]) => visible.has(topic))
      .map(([topic, { position, lag }]) => {
        // A table has no group.
        const end = kind === "table" ? (ends.get(topic) ?? null) : null;
        const counter = end === null || lag === null ? position : end - lag;
        return { from: flowNodeId("topic", topic), to: id, lag, counter };
      }),
    ...outputs
      .filter((topic) => visible.has(topic))
      .map((topic) => ({
        from: id,
        to: flowNodeId("topic", topic),
        lag: outputs.length === 1 ? outputLag : null,
        counter: writers.get(topic)?.length === 1 ? (ends.get(topic) ?? null) : null,
      })),
  ]);
}

function ledPartitions(topics: readonly Topic[]) {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition })),
  );
}

/** A topic has no sum if the end of one of its partitions is unknown. */
async function endOffsetSums(admin: Admin, topics: readonly Topic[]): Promise<ReadonlyMap<string, number | null>> {
  const partitions = ledPartitions(topics.filter((topic) => topic.partitions.every(({ leader }) => leader >= 0)));
  const sums = new Map<string, number | null>();
  for (const { topic, offset } of partitions.length === 0 ? [] : await admin.records.offsets(partitions, "latest")) {
    const before = sums.get(topic);
    sums.set(topic, before === null || offset === undefined ? null : (before ?? 0) + offset);
  }
  return sums;
}

function topicNode({ name, partitions }: Topic): DataFlowNode {
  const offline = partitions.filter(({ leader }) => leader < 0).length;
  const reason = `Partitions without a leader: ${offline} of ${partitions.length}.`;
  const problem = offline === 0 ? null : ({ severity: "failure", label: "Offline", reason } as const);
  return { id: flowNodeId("topic", name), kind: "topic", name, problem };
}
