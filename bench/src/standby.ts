/**
 * `npm run bench -- standby`: the CPU time of `samsa standby follow` and of MirrorMaker 2 for a backlog of compressed
 * records, the follower's memory for two backlogs, and its lag with 1,000 partitions. Both clusters are one Samsa node.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { install } from "@samsa/interop-tests/install";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import {
  kafkaMirrorMaker,
  type NodeSetup,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "@samsa/interop-tests/targets";
import { cpuSecondsOf, memoryMbOf } from "./cpu.ts";
import { median } from "./report.ts";
import { warmUp } from "./warm-up.ts";

/** The numbers of records in the two backlogs. */
const backlogs = { full: [1e6, 5e6], quick: [4e5, 12e5] } as const;
const partitions = 8;
const recordsPerSend = 2000;
const lagPartitions = 1000;
const lagSeconds = 15;
const copyMsMax = 1_200_000;

interface Cluster {
  readonly setup: NodeSetup;
  readonly kafka: Kafka;
}

type Copier = (source: Cluster, target: Cluster) => Daemon;

export async function runStandbyBench(name: keyof typeof backlogs): Promise<void> {
  install(["kafka-connect"]);
  const [small, large] = backlogs[name];
  console.log("| copier | records | seconds | CPU seconds | peak memory |\n|---|--:|--:|--:|--:|");
  await withCluster(async (source) => {
    await source.kafka.admin().topics.create([{ name: "records", partitions }]);
    await fill(source.kafka, small);
    await measureCopy("`samsa standby`", follow, source, small);
    await fill(source.kafka, large - small);
    await measureCopy("`samsa standby`", follow, source, large);
    await measureCopy("MirrorMaker 2", mirrorMaker, source, large);
  });
  const own = await measureWarm("samsa standby", follow, small);
  const theirs = await measureWarm("MirrorMaker 2", mirrorMaker, small);
  console.log(`\nWhen both are warm, the follower needs ${(own / theirs).toFixed(2)} × the CPU time of MirrorMaker 2.`);
  await withCluster((source) => withCluster((target) => measureLag(source, target)));
}

async function withCluster<Result>(work: (cluster: Cluster) => Promise<Result>): Promise<Result> {
  const setup = await setUpNode({ formatBy: "samsa" });
  const broker = await startBroker("samsa", setup);
  try {
    await using kafka = new Kafka({ brokers: setup.bootstrap, allowAutoTopicCreation: false });
    return await work({ setup, kafka });
  } finally {
    await broker.kill();
    removeSetup(setup);
  }
}

const follow: Copier = (source, target) =>
  startDaemon(
    ...samsaCommand([
      "standby",
      "follow",
      "--from",
      source.setup.bootstrap,
      "--bootstrap-server",
      target.setup.bootstrap,
    ]),
  );

const mirrorMaker: Copier = (source, target) => {
  const replicated = [
    "",
    "offset.storage.",
    "config.storage.",
    "status.storage.",
    "checkpoints.topic.",
    "heartbeats.topic.",
    "offset-syncs.topic.",
  ];
  const lines = [
    "clusters=old,next",
    `old.bootstrap.servers=${source.setup.bootstrap}`,
    `next.bootstrap.servers=${target.setup.bootstrap}`,
    "old->next.enabled=true",
    "old->next.topics=records",
    "emit.heartbeats.enabled=false",
    "replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
    "next.producer.compression.type=lz4",
    "next.producer.batch.size=262144",
    ...replicated.map((prefix) => `${prefix}replication.factor=1`),
  ];
  const file = join(target.setup.directory, "mm2.properties");
  writeFileSync(file, lines.join("\n"));
  return startDaemon(...kafkaMirrorMaker(file, { isMeasured: true }));
};

/** JSON of about 1 kB, in batches with LZ4. */
async function fill(kafka: Kafka, count: number): Promise<void> {
  const producer = kafka.producer({ compression: "lz4" });
  const item = () => ({ article: Math.random().toString(36).slice(2), quantity: 1, currency: "EUR" });
  const records = Array.from({ length: recordsPerSend }, (_, index) => ({
    value: JSON.stringify(Array.from({ length: 18 }, item)),
    partition: index % partitions,
  }));
  for (let sent = 0; sent < count; sent += recordsPerSend) await producer.send("records", records);
}

async function untilCopied(
  { kafka }: Cluster,
  copier: Daemon,
  topic: string,
  length: number,
  count: number,
): Promise<void> {
  const all = Array.from({ length }, (_, partition) => ({ topic, partition }));
  for (
    const endMs = performance.now() + copyMsMax;
    performance.now() < endMs && copier.process.exitCode === null;
    await sleep(200)
  ) {
    const ends = await kafka.admin().records.offsets(all, "latest");
    if (ends.reduce((sum, { offset = 0 }) => sum + offset, 0) >= count) return;
  }
  throw new Error(`${topic} was not copied:\n${copier.output().slice(-4000)}`);
}

/** Resolves with the CPU seconds for copying `count` records while they are written, as the median of three rounds. */
function measureWarm(title: string, start: Copier, count: number): Promise<number> {
  const measure = async (source: Cluster, target: Cluster): Promise<number> => {
    await source.kafka.admin().topics.create([{ name: "records", partitions }]);
    const copier = start(source, target);
    const { pid = 0 } = copier.process;
    let sent = 0;
    const copy = async (): Promise<number> => {
      const before = cpuSecondsOf(pid);
      await fill(source.kafka, count);
      sent += count;
      await untilCopied(target, copier, "records", partitions, sent);
      return cpuSecondsOf(pid) - before;
    };
    try {
      await warmUp(title, copy);
      return median([await copy(), await copy(), await copy()]);
    } finally {
      await copier.end("SIGKILL");
    }
  };
  return withCluster((source) => withCluster((target) => measure(source, target)));
}

/** The figures include the start of the process. */
function measureCopy(title: string, start: Copier, source: Cluster, count: number): Promise<void> {
  return withCluster(async (target) => {
    const startMs = performance.now();
    const copier = start(source, target);
    try {
      await untilCopied(target, copier, "records", partitions, count);
      const { pid = 0 } = copier.process;
      const [seconds, cpu] = [(performance.now() - startMs) / 1000, cpuSecondsOf(pid)];
      console.log(
        `| ${title} | ${count} | ${seconds.toFixed(1)} | ${cpu.toFixed(1)} | ${memoryMbOf(pid, "VmHWM").toFixed(0)} MB |`,
      );
    } finally {
      await copier.end("SIGKILL");
    }
  });
}

/** Each partition gets a record each second. The lag is the time until a consumer of the standby has it. */
async function measureLag(source: Cluster, target: Cluster): Promise<void> {
  await source.kafka.admin().topics.create([{ name: "wide", partitions: lagPartitions }]);
  const producer = source.kafka.producer();
  const send = (first: number, length: number) =>
    producer.send(
      "wide",
      Array.from({ length }, (_, index) => ({
        value: String(performance.now()),
        partition: (first + index) % lagPartitions,
      })),
    );
  await send(0, lagPartitions);
  const follower = follow(source, target);
  try {
    await untilCopied(target, follower, "wide", lagPartitions, lagPartitions);
    const lagsMs: number[] = [];
    const ready = Promise.withResolvers<void>();
    const read = async (): Promise<void> => {
      for await (const { offset, value } of target.kafka.consumer({ topics: "wide", from: "earliest" })) {
        if (offset === 0) ready.resolve();
        else if (lagsMs.push(performance.now() - Number(String(value))) === lagSeconds * lagPartitions) return;
      }
    };
    const write = async (): Promise<void> => {
      await ready.promise;
      const length = lagPartitions / 10;
      for (let step = 0; step < lagSeconds * 10; step++) await Promise.all([send(step * length, length), sleep(100)]);
    };
    await Promise.all([read(), write()]);
    lagsMs.sort((a, b) => a - b);
    const at = (share: number) => ((lagsMs[Math.floor(share * (lagsMs.length - 1))] ?? 0) / 1000).toFixed(2);
    console.log(
      `The lag with ${lagPartitions} partitions: median ${at(0.5)} s, p99 ${at(0.99)} s, maximum ${at(1)} s.`,
    );
  } finally {
    await follower.end("SIGKILL");
  }
}
