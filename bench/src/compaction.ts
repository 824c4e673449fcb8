/**
 * `npm run bench -- compaction`: Samsa and Apache Kafka compact the same keyed records, each from a copy of one
 * directory with its active segments rolled. Measures the time from the change of the topics' dirty ratio to the last
 * checkpoint, the CPU, and the peak of anonymous memory above idle; the remaining batches must be identical.
 * bench/README.md explains each result.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { alterTopics, createTopics } from "@samsa/interop-tests/admin";
import { type ComparedLogs, cleanedOffsets, compareCompactedLogs } from "@samsa/interop-tests/cleaned-logs";
import { install } from "@samsa/interop-tests/install";
import { fillingProperties, KeyedLoad, type KeyedLoadSize, keyedTopics } from "@samsa/interop-tests/keyed-load";
import { type BrokerKind, type NodeSetup, removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import type { Measurements } from "./broker-turn.ts";
import { Broker } from "./brokers.ts";
import { Orders } from "./production/orders.ts";
import { compareWithLimits, formatMarkdownReport } from "./report.ts";
import { compactionRows } from "./rows.ts";

const root = join(import.meta.dirname, "..", "..");
const page = join(root, "bench", "results", "compaction.md");

const kinds: readonly BrokerKind[] = ["samsa", "apache-kafka"];

interface Size extends KeyedLoadSize {
  readonly rounds: number;
  readonly segmentBytes: number;
}

const full: Size = {
  rounds: 3,
  keys: { keyed: 100_000, transactional: 100_000, codecs: 100_000 },
  bytes: { keyed: 800_000_000, transactional: 170_000_000, codecs: 30_000_000 },
  valueBytesMax: 1000,
  segmentBytes: 64 * 1024 * 1024,
};

const quick: Size = {
  rounds: 1,
  keys: { keyed: 10_000, transactional: 10_000, codecs: 10_000 },
  bytes: { keyed: 80_000_000, transactional: 17_000_000, codecs: 3_000_000 },
  valueBytesMax: 1000,
  segmentBytes: 8 * 1024 * 1024,
};

/** Topic settings with which a log needs no compaction, and with which it does. */
const atRest = { "min.cleanable.dirty.ratio": "1" };
const due = { "min.cleanable.dirty.ratio": "0.01" };
const cleanerProperties = { ...fillingProperties, "log.cleaner.backoff.ms": "100" };
/** Of the second set of topics, which a broker compacts when it is warm. */
const timedPrefix = "timed-";
const settleMs = 3000;
const sampleMs = 10;
const cleaningMsMax = 600_000;

export async function runCompactionBench(name: "quick" | "full"): Promise<void> {
  const size = name === "quick" ? quick : full;
  install(["kafka"]);
  execFileSync(process.execPath, [join(root, "packages/samsa/tools/bundle.ts")], { stdio: "inherit" });
  const source = await fill(size);
  const rounds: Map<BrokerKind, Measurements>[] = [];
  let compared: ComparedLogs | undefined;
  try {
    for (let round = 1; round <= size.rounds; round++) {
      const result = await cleanByBoth(source, round);
      rounds.push(result.figures);
      compared = result.compared;
    }
  } finally {
    removeSetup(source);
  }
  assert(compared !== undefined);
  report(name, rounds, compared);
}

/** Creates a directory with Apache Kafka and stops the node. */
async function fill(size: Size): Promise<NodeSetup> {
  const setup = await setUpNode({ formatBy: "apache-kafka", quorum: "static" });
  const broker = await startBroker("apache-kafka", setup, fillingProperties);
  console.log("Apache Kafka is given the records");
  for (const prefix of ["", timedPrefix]) await fillTopics(setup, size, prefix);
  await broker.stop();
  return setup;
}

const topicsOf = (prefix: string): string[] => keyedTopics.map((topic) => prefix + topic);

async function fillTopics({ bootstrap }: NodeSetup, size: Size, prefix: string): Promise<void> {
  const configs = {
    "cleanup.policy": "compact",
    "segment.bytes": String(size.segmentBytes),
    "file.delete.delay.ms": "1000",
    ...atRest,
  };
  await createTopics(
    bootstrap,
    topicsOf(prefix).map((name) => ({ name, configs })),
  );
  const orders = new Orders();
  await new KeyedLoad({ ...size, nextValue: () => orders.json() }, prefix).fill(bootstrap);
}

async function cleanByBoth(source: NodeSetup, round: number) {
  const figures = new Map<BrokerKind, Measurements>();
  const setups = new Map<BrokerKind, NodeSetup>();
  const order = round % 2 === 1 ? kinds : kinds.toReversed();
  try {
    for (const kind of order) {
      const setup = await copyOf(source);
      setups.set(kind, setup);
      const measured = await clean(kind, setup);
      figures.set(kind, measured);
      console.log(
        `round ${round}: ${kind}: ${[...measured].map(([key, value]) => `${key} ${value.toFixed(2)}`).join(", ")}`,
      );
    }
    const [samsa, kafka] = [setups.get("samsa"), setups.get("apache-kafka")];
    assert(samsa !== undefined && kafka !== undefined);
    return { figures, compared: compareAll(kafka, samsa) };
  } finally {
    for (const setup of setups.values()) removeSetup(setup);
  }
}

/** Copies the content to a new directory, with other ports. */
async function copyOf(source: NodeSetup): Promise<NodeSetup> {
  const setup = await setUpNode({ formatBy: "apache-kafka", quorum: "static", properties: cleanerProperties });
  rmSync(setup.logDirectory, { recursive: true });
  cpSync(source.logDirectory, setup.logDirectory, { recursive: true, preserveTimestamps: true });
  return setup;
}

async function clean(kind: BrokerKind, setup: NodeSetup): Promise<Measurements> {
  const broker = new Broker(kind, setup);
  try {
    await broker.ready();
    await sleep(settleMs);
    const idleMb = broker.memoryMb("RssAnon");
    // Only the first compaction shows the memory, because a process keeps what it has allocated.
    const { peakMb } = await compact(broker, "");
    await broker.warmUp(async (step) => {
      const prefix = `warm-up-${step}-`;
      await fillTopics(setup, quick, prefix);
      await compact(broker, prefix);
    });
    const { seconds, cpuSeconds } = await compact(broker, timedPrefix);
    return new Map([
      ["compactionSeconds", seconds],
      ["compactionCpu", cpuSeconds],
      ["compactionMemory", peakMb - idleMb],
      ["compactionIdle", idleMb],
    ]);
  } finally {
    await broker.stop();
  }
}

async function compact(broker: Broker, prefix: string): Promise<Record<"seconds" | "cpuSeconds" | "peakMb", number>> {
  const topics = topicsOf(prefix);
  const [startedMs, cpuBefore] = [performance.now(), broker.cpuSeconds()];
  let peakMb = broker.memoryMb("RssAnon");
  await alterTopics(broker.setup.bootstrap, topics, due);
  while (checkpointsOf(broker.setup, topics).includes(0)) {
    assert(performance.now() - startedMs < cleaningMsMax, `${broker.kind} has not cleaned everything`);
    peakMb = Math.max(peakMb, broker.memoryMb("RssAnon"));
    await sleep(sampleMs);
  }
  return { seconds: (performance.now() - startedMs) / 1000, cpuSeconds: broker.cpuSeconds() - cpuBefore, peakMb };
}

/** The cleaner's checkpoint of each topic, or 0 before its first compaction. */
function checkpointsOf(setup: NodeSetup, topics: readonly string[]): number[] {
  const cleaned = cleanedOffsets(setup.logDirectory);
  return topics.map((topic) => cleaned.get(topic) ?? 0);
}

function compareAll(kafka: NodeSetup, samsa: NodeSetup): ComparedLogs {
  const topics = topicsOf(timedPrefix);
  assert.deepEqual(checkpointsOf(samsa, topics), checkpointsOf(kafka, topics));
  const sum: ComparedLogs = { batches: 0, exact: 0, empty: 0, horizons: 0, sizeInBytes: 0 };
  for (const topic of topics) {
    const compared = compareCompactedLogs(kafka.logDirectory, samsa.logDirectory, topic);
    for (const key of Object.keys(sum) as (keyof ComparedLogs)[]) sum[key] += compared[key];
  }
  return sum;
}

function report(
  name: "quick" | "full",
  rounds: readonly Map<BrokerKind, Measurements>[],
  compared: ComparedLogs,
): void {
  const results = compareWithLimits(rounds, {}, compactionRows);
  const table = formatMarkdownReport(results);
  const { batches, exact, horizons, empty, sizeInBytes } = compared;
  const same =
    `Both leave the same ${batches.toLocaleString("en")} batches (${(sizeInBytes / 1e6).toFixed(0)} MB, ${empty} of them empty): ${exact.toLocaleString("en")} byte for byte, ` +
    `the others but for their delete horizon, which is a time (${horizons.toLocaleString("en")}), or for what another library's compression came to.`;
  const caption = `${name} run, ${rounds.length} rounds, ${cpus().length} cores (${cpus()[0]?.model ?? "?"}), Node ${process.version}`;
  console.log(`\n${table}\n\n${same}\n${caption}`);
  if (name === "full") {
    mkdirSync(join(page, ".."), { recursive: true });
    const head = "Written by `npm run bench -- compaction`. How each figure is taken: [benchmarks](../README.md).";
    writeFileSync(
      page,
      ["# Compaction beside Apache Kafka 4.3.1", "", head, "", caption, "", table, "", same, ""].join("\n"),
    );
  }
  const missed = results.filter(({ verdict }) => verdict === "missed");
  for (const { work, row } of missed) console.log(`missed: ${work} (${row.unit})`);
  if (missed.length > 0) process.exitCode = 1;
}
