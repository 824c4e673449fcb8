/** The phases of the benchmark: the work that runs on other topics while the latency of a fixed load is measured. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { evictDirectory } from "../cold-files.ts";
import type { PageCacheBallast } from "../page-cache-ballast.ts";
import type { LoadedBroker } from "./loaded-broker.ts";

export interface PhaseContext {
  readonly node: LoadedBroker;
  readonly ballast: PageCacheBallast;
  readonly seconds: number;
  readonly bulkMegabytesPerSecond: number;
}

/** Resolves with its own figures. */
type Work = () => Promise<Record<string, number>>;

export interface Phase {
  readonly seconds: number;
  /** The load whose latency is measured, if not the usual one. */
  readonly load?: "tls" | "none";
  /** It writes gigabytes, so the page cache is filled first, as on a broker that has run for hours. */
  readonly isBulk?: true;
  /** Its `bulkMegabytesPerSecond` as a share of the capacity, which is the highest rate of the slowest broker. */
  readonly share?: number;
  readonly isSamsaOnly?: true;
  /** The phase that warms a broker up for this one, if not this one. It has a fixed load, and runs the same code. */
  readonly warmedBy?: string;
  readonly prepare: (context: PhaseContext) => Promise<Work>;
}

const valueBytes = 10_000;
/** As a rate of the load client. */
export const unlimited = 0;
const bulkShare = 0.5;
const manyPartitions = 3000;
const bulkRetention = { "retention.bytes": String(2 ** 30) };

const recordsPerSecond = (megabytes: number): number => Math.round((megabytes * 1e6) / valueBytes);
const idle = async (): Promise<Work> => async () => ({});

async function bulk(
  { node, seconds, bulkMegabytesPerSecond }: PhaseContext,
  partitions: number,
  factor = 1,
): Promise<Work> {
  const topic = await node.createTopic(partitions, bulkRetention);
  const offered = factor * bulkMegabytesPerSecond;
  return async () => ({
    ...(offered !== unlimited && { offeredMegabytesPerSecond: offered }),
    ...(await node.runClient("produce", { topic, seconds, valueBytes, rate: recordsPerSecond(offered) })),
  });
}

async function replay({ node, seconds, bulkMegabytesPerSecond }: PhaseContext): Promise<Work> {
  const rate = recordsPerSecond(1.6 * bulkMegabytesPerSecond);
  const flags = { topic: await node.createTopic(3), seconds, valueBytes, rate };
  await node.runClient("produce", flags);
  await evictDirectory(node.broker.setup.logDirectory);
  return () => node.runClient("replay", flags);
}

async function compaction({ node, seconds }: PhaseContext, rate = 150_000): Promise<Work> {
  const topic = await node.createTopic(3, { "cleanup.policy": "compact", "segment.bytes": String(2 ** 24) });
  return () => node.runClient("produce", { topic, seconds, valueBytes: 100, rate });
}

async function connect({ node, seconds }: PhaseContext): Promise<Work> {
  const topic = await node.createTopic(1);
  return () => node.runClient("connect", { topic, seconds, clients: 300 });
}

async function comeAndGo({ node, seconds }: PhaseContext): Promise<Work[]> {
  const flags = { topic: await node.createTopic(1), seconds };
  return [() => node.runClient("connect", { ...flags, clients: 30 }), () => node.runClient("join", flags)];
}

async function create({ node }: PhaseContext): Promise<Work> {
  return () => node.createTopic(manyPartitions).then(() => ({}));
}

async function metadata({ node, seconds }: PhaseContext): Promise<Work> {
  await node.createTopic(manyPartitions);
  return () => node.runClient("metadata", { seconds });
}

async function metrics({ node, seconds }: PhaseContext): Promise<Work> {
  await node.createTopic(manyPartitions);
  return async () => {
    for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs; await sleep(1000)) {
      const response = await fetch(node.metricsUrl);
      assert.equal(response.status, 200);
      await response.arrayBuffer();
    }
    return {};
  };
}

async function mixed(context: PhaseContext): Promise<Work> {
  const main = await bulk(context, 3);
  const others = [await compaction(context, 15_000), ...(await comeAndGo(context))];
  return async () => (await Promise.all([main(), ...others.map((work) => work())]))[0];
}

const bulkPhase = { seconds: 48, isBulk: true, share: bulkShare } as const;

/** Those with many files come last, because ext4 is slower for minutes after they were removed. */
export const phases: Readonly<Record<string, Phase>> = {
  quiet: { seconds: 15, prepare: idle },
  "bulk-3": { ...bulkPhase, prepare: (context) => bulk(context, 3) },
  "half-bulk-100": { ...bulkPhase, warmedBy: "bulk-100", prepare: (context) => bulk(context, 100, 0.5) },
  "bulk-100": { ...bulkPhase, prepare: (context) => bulk(context, 100) },
  "near-capacity": { ...bulkPhase, share: 0.9, warmedBy: "bulk-100", prepare: (context) => bulk(context, 100) },
  replay: { seconds: 12, share: bulkShare, prepare: replay },
  compaction: { seconds: 20, prepare: compaction },
  connect: { seconds: 10, prepare: connect },
  tls: { seconds: 15, load: "tls", prepare: idle },
  sustained: { seconds: 60, load: "none", warmedBy: "bulk-3", prepare: (context) => bulk(context, 3, unlimited) },
  create: { seconds: 10, prepare: create },
  metadata: { seconds: 10, prepare: metadata },
  metrics: { seconds: 10, isSamsaOnly: true, prepare: metrics },
  soak: { seconds: 3600, share: bulkShare, isSamsaOnly: true, prepare: mixed },
};
