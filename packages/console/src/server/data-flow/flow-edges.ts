/** The edges between topics and what reads or writes them, with their lags and their rates in records. */
import type { Admin, TopicPartition } from "@samsa/client";
import type { ConsoleContext } from "../context.ts";
import { estimateRecordShares, type OffsetRange } from "../records/record-shares.ts";
import { DataFlowRateTracker } from "./edge-rates.ts";
import type { DataFlowEdge } from "./flow-graph.ts";
import type { DataFlowProcessor } from "./processors.ts";

export type ListedTopic = Awaited<ReturnType<Admin["topics"]["list"]>>[number];

/** A topic with the id of the node that shows it. The topics of a queue share one, and that of a view has the view's. */
export interface DataFlowTopic extends ListedTopic {
  readonly nodeId: string;
}

interface CountedEdge {
  readonly from: string;
  readonly to: string;
  readonly topic: string;
  readonly lag: number | null;
  /** Grows with each offset that passes. */
  readonly counter: number | null;
}

const ratesOfLogins = new WeakMap<ConsoleContext, DataFlowRateTracker>();

export async function readDataFlowEdges(
  context: ConsoleContext,
  topics: readonly DataFlowTopic[],
  processors: readonly DataFlowProcessor[],
): Promise<DataFlowEdge[]> {
  // The offsets of a topic stand still while it is offline, which is neither a rate of 0 nor the end of a lag.
  const offline = new Set(topics.filter((topic) => !isOnline(topic)).map(({ name }) => name));
  const edges = (await countEdges(context.admin, topics, processors)).map((edge) =>
    offline.has(edge.topic) ? { ...edge, counter: null, lag: edge.lag || null } : edge,
  );
  const rates = ratesOfLogins.getOrInsertComputed(context, () => new DataFlowRateTracker());
  const keyOf = ({ from, to, topic }: CountedEdge): string => `${from} ${to} ${topic}`;
  const counters = edges.flatMap((edge) => (edge.counter === null ? [] : [[keyOf(edge), edge.counter] as const]));
  const offsetRates = rates.add(context.clock.monotonicMs(), new Map(counters));
  const active = new Set(edges.filter((edge) => offsetRates.get(keyOf(edge))).map(({ topic }) => topic));
  const logs = await readLogs(
    context.admin,
    topics.filter(({ name }) => active.has(name)),
  );
  const shares = await estimateRecordShares(context, logs);
  const merged = new Map<string, DataFlowEdge>();
  for (const edge of edges) {
    const { from, to, topic, lag } = edge;
    const [rate, share] = [offsetRates.get(keyOf(edge)), shares.get(topic)];
    // A group may read several topics of one queue.
    const other = merged.get(`${from} ${to}`);
    merged.set(`${from} ${to}`, {
      from,
      to,
      lag: add(lag, other?.lag),
      recordsPerSecond: add(rate === undefined ? null : rate * (share ?? 1), other?.recordsPerSecond),
      ...(((rate && share === undefined) || other?.mayIncludeMarkers) && { mayIncludeMarkers: true }),
    });
  }
  return [...merged.values()];
}

const add = (one: number | null, other: number | null | undefined): number | null =>
  other == null ? one : (one ?? 0) + other;

async function countEdges(
  admin: Admin,
  topics: readonly DataFlowTopic[],
  processors: readonly DataFlowProcessor[],
): Promise<CountedEdge[]> {
  const nodeIds = new Map(topics.map(({ name, nodeId }) => [name, nodeId]));
  const writers = Map.groupBy(
    processors.flatMap(({ outputs }) => outputs),
    (topic) => topic,
  );
  const ofTables = new Set(processors.flatMap(({ kind, inputs }) => (kind === "table" ? [...inputs.keys()] : [])));
  const logs = await readLogs(
    admin,
    topics.filter(({ name }) => writers.has(name) || ofTables.has(name)),
  );
  const ends = new Map<string, number>();
  for (const { topic, to } of logs) ends.set(topic, (ends.get(topic) ?? 0) + to);
  return processors.flatMap(({ id, kind, inputs, outputs, outputLag = null }) => [
    ...[...inputs].flatMap(([topic, { position, lag }]) => {
      const from = nodeIds.get(topic);
      // A table has no group.
      const end = kind === "table" ? (ends.get(topic) ?? null) : null;
      const counter = end === null || lag === null ? position : end - lag;
      return from === undefined ? [] : { from, to: id, topic, lag, counter };
    }),
    ...outputs.flatMap((topic) => {
      const to = nodeIds.get(topic);
      const counter = writers.get(topic)?.length === 1 ? (ends.get(topic) ?? null) : null;
      return to === undefined || to === id
        ? []
        : { from: id, to, topic, lag: outputs.length === 1 ? outputLag : null, counter };
    }),
  ]);
}

const isOnline = ({ partitions }: ListedTopic): boolean => partitions.every(({ leader }) => leader >= 0);

export function ledPartitions(topics: readonly ListedTopic[]): TopicPartition[] {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition })),
  );
}

/** All offsets so far. A topic has none if the end of one of its partitions is unknown. */
async function readLogs(admin: Admin, topics: readonly ListedTopic[]): Promise<OffsetRange[]> {
  const partitions = ledPartitions(topics.filter(isOnline));
  const ends = partitions.length === 0 ? [] : await admin.records.offsets(partitions, "latest");
  const unknown = new Set(ends.filter(({ offset }) => offset === undefined).map(({ topic }) => topic));
  return ends
    .filter(({ topic }) => !unknown.has(topic))
    .map(({ topic, partition, offset: to = 0 }) => ({ topic, partition, from: 0, to }));
}
