/**
 * `npm run bench -- tiered`: the broker's CPU for segments that it copies to an object store and reads from there,
 * compared with Apache Kafka and Aiven's plug-in, and what a hundred readers of the store do to the latency of others.
 * The store is a folder for both.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { alterTopics } from "@samsa/interop-tests/admin";
import { install } from "@samsa/interop-tests/install";
import { type BrokerKind, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { tieredProperties } from "@samsa/interop-tests/tiered-properties";
import { compareWithKafka } from "./beside-kafka.ts";
import { createBenchTopic, type Measurements, runLoad, type TransferResult } from "./broker-turn.ts";
import { Broker } from "./brokers.ts";
import { tieredRows } from "./rows.ts";
import type { Latency } from "./workloads.ts";

const recordBytes = 1000;
const segmentBytes = 32 * 1024 * 1024;
const pollMs = 50;
const readers = { count: 100, megabytesPerSecond: 0.3 } as const;
/** They read for longer than the latency is measured. */
const readersAheadSeconds = 5;
const latencyRate = 200;
const sizes = { full: { rounds: 3, bytes: 2e9, seconds: 60 }, quick: { rounds: 1, bytes: 5e8, seconds: 15 } } as const;

export async function runTieredBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, ...size } = sizes[name];
  install(["kafka", "python", "tiered-plug-in"]);
  await compareWithKafka({ name, rounds, rows: tieredRows }, (kind) => measure(kind, size));
}

interface Size {
  readonly bytes: number;
  readonly seconds: number;
}

async function measure(kind: BrokerKind, { bytes, seconds }: Size): Promise<Measurements> {
  const folder = mkdtempSync(join(tmpdir(), "samsa-tiered-"));
  const setup = await setUpNode({ formatBy: kind, properties: tieredProperties(folder) });
  const broker = new Broker(kind, setup);
  await using kafka = new Kafka({ brokers: setup.bootstrap });
  try {
    await broker.ready();
    await broker.warmUp((step) => copyAndRead(broker, kafka, `warm${step}`, bytes / 3));
    const { copied, read, copyCpu, readCpu } = await copyAndRead(broker, kafka, "counted", bytes);
    const records = copied / recordBytes;
    await createBenchTopic(broker, "local", { "segment.bytes": String(segmentBytes) });
    await runLoad("produce", setup.bootstrap, "local", copied, recordBytes);
    const readersOfDisk = await latencyBesideReaders(broker, "local", records, seconds);
    const readersOfStore = await latencyBesideReaders(broker, "counted", records, seconds);
    return new Map([
      ["tieredCopyCpu", copyCpu / (copied / 1e9)],
      ["tieredReadCpu", readCpu / (read / 1e9)],
      ["readersOfDisk", readersOfDisk],
      ["readersOfStore", readersOfStore],
      ["readersRatio", readersOfStore / readersOfDisk],
    ]);
  } finally {
    await broker.stop();
    removeSetup(setup);
    rmSync(folder, { recursive: true });
  }
}

/** The records are produced before copying starts, and the copied ones are deleted from the broker before they are read. */
async function copyAndRead(broker: Broker, kafka: Kafka, name: string, bytes: number) {
  const { bootstrap } = broker.setup;
  const offset = async (at: "latest-tiered" | "earliest-local"): Promise<number> => {
    const [found] = await kafka.admin().records.offsets([{ topic: name, partition: 0 }], at);
    return found?.offset ?? -1;
  };
  await createBenchTopic(broker, name, {
    "remote.storage.enable": "true",
    "remote.log.copy.disable": "true",
    "segment.bytes": String(segmentBytes),
  });
  const produced = await runLoad<TransferResult>("produce", bootstrap, name, Math.floor(bytes), recordBytes);
  // The active segment is never copied, and a record may be up to a batch away from its end.
  const toCopy = produced.records - Math.ceil((2 * segmentBytes) / recordBytes);
  const [, copyCpu] = await broker.cpuOf(async () => {
    await alterTopics(bootstrap, [name], { "remote.log.copy.disable": "false" });
    while ((await offset("latest-tiered")) < toCopy) await sleep(pollMs);
  });
  const copied = (await offset("latest-tiered")) + 1;
  await alterTopics(bootstrap, [name], { "local.retention.bytes": "1" });
  while ((await offset("earliest-local")) < copied) await sleep(pollMs);
  const [read, readCpu] = await broker.cpuOf(() => runLoad<TransferResult>("consume", bootstrap, name, copied));
  return { copied: copied * recordBytes, read: read.bytes, copyCpu, readCpu };
}

async function latencyBesideReaders(broker: Broker, read: string, records: number, seconds: number): Promise<number> {
  const { bootstrap } = broker.setup;
  const newest = `newest-beside-${read}`;
  await createBenchTopic(broker, newest);
  const { count, megabytesPerSecond } = readers;
  const reading = runLoad<{ readonly least: number }>(
    "readers",
    ...[bootstrap, read, records, count, megabytesPerSecond, seconds + readersAheadSeconds],
  );
  const [{ p99Ms }, { least }] = await Promise.all([
    runLoad<Latency>("latency", bootstrap, newest, latencyRate, seconds),
    reading,
  ]);
  if (least === 0) throw new Error(`a reader of ${read} has read nothing`);
  return p99Ms;
}
