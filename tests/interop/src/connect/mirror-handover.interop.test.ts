/** MirrorMaker 2 copies a cluster, Samsa's worker continues with its topics, and then MirrorMaker 2 again. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import { type Daemon, startDaemon } from "../processes.ts";
import {
  brokerUnderTest,
  freePorts,
  kafkaMirrorMaker,
  type NodeSetup,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";

/** A JVM on a machine that has much else to do. */
const startMsMax = 240_000;
const arriveMsMax = 120_000;

const fileOf = (settings: Readonly<Record<string, string | number | boolean>>): string =>
  Object.entries(settings)
    .map(([key, value]) => `${key} = ${value}\n`)
    .join("");

interface Clusters {
  readonly old: Kafka;
  readonly next: Kafka;
  startMirrorMaker(): Promise<Daemon>;
  startSamsa(): Promise<Daemon>;
}

async function openClusters(context: TestContext): Promise<Clusters> {
  const setups = [await setUpNode(), await setUpNode()] as const;
  const brokers = await Promise.all(setups.map((setup) => startBroker(brokerUnderTest, setup)));
  const clients = setups.map(({ bootstrap }) => new Kafka({ brokers: bootstrap, logger: silentLogger }));
  const daemons: Daemon[] = [];
  context.after(async () => {
    for (const daemon of daemons) await daemon.end("SIGKILL");
    for (const client of clients) await client.close();
    for (const broker of brokers) await broker.stop();
    for (const setup of setups) removeSetup(setup);
  });
  const [first, second] = setups;
  const [old, next] = clients as [Kafka, Kafka];
  const start = async ([command, args]: [string, string[]], ready: RegExp): Promise<Daemon> => {
    const daemon = startDaemon(command, args);
    daemons.push(daemon);
    await daemon.printed(ready, startMsMax);
    return daemon;
  };
  const mirrorFile = mirrorMakerFile(first, second);
  return {
    old,
    next,
    startMirrorMaker: () => start(kafkaMirrorMaker(mirrorFile), /Kafka MirrorMaker started/),
    async startSamsa() {
      const [port = 0] = await freePorts(1);
      const where = ["--bootstrap-server", second.bootstrap, "--port", String(port)];
      const options = [...where, "--command-config", workerFile(second)];
      return start(samsaCommand(["connect", "worker", ...options]), /Connect worker is ready/);
    },
  };
}

function mirrorMakerFile(old: NodeSetup, next: NodeSetup): string {
  const file = join(next.directory, "mm2.properties");
  const replicas = ["offset", "config", "status"].map((kind) => [`${kind}.storage.replication.factor`, 1]);
  const ownReplicas = ["checkpoints", "heartbeats", "offset-syncs"].map((kind) => [
    `${kind}.topic.replication.factor`,
    1,
  ]);
  const intervals = [
    ...["refresh.topics", "refresh.groups", "sync.topic.configs", "sync.group.offsets", "emit.checkpoints"],
  ].map((what) => [`${what}.interval.seconds`, 1]);
  const settings = {
    clusters: "old, next",
    "old.bootstrap.servers": old.bootstrap,
    "next.bootstrap.servers": next.bootstrap,
    "old->next.enabled": true,
    "sync.group.offsets.enabled": true,
    "replication.factor": 1,
    "offset.flush.interval.ms": 500,
    "next.offset.flush.interval.ms": 500,
    ...Object.fromEntries([...replicas, ...ownReplicas, ...intervals]),
  };
  writeFileSync(file, fileOf(settings));
  return file;
}

/** The topics of MirrorMaker 2's own worker. */
function workerFile(next: NodeSetup): string {
  const file = join(next.directory, "worker.properties");
  const topics = { config: "configs", offset: "offsets", status: "status" };
  const names = Object.entries(topics).map(([kind, name]) => [`${kind}.storage.topic`, `mm2-${name}.old.internal`]);
  writeFileSync(file, fileOf({ "group.id": "old-mm2", ...Object.fromEntries(names) }));
  return file;
}

test("Samsa's mirror connectors and MirrorMaker 2 resume from each other's offsets", async (context) => {
  const { old, next, startMirrorMaker, startSamsa } = await openClusters(context);
  const create = (name: string) => old.admin().topics.create([{ name, partitions: 2 }]);
  await create("orders");
  const producer = old.producer();
  const written: string[] = [];
  const write = async (count: number, topic = "orders"): Promise<void> => {
    for (let left = count; left > 0; left--) {
      const value = String(written.length);
      written.push(value);
      await producer.send(topic, { key: value, value, partition: written.length % 2, headers: { number: value } });
    }
  };
  const copied: string[] = [];
  const consumer = next.consumer({ topics: /old\.(?:orders|later)/, from: "earliest" });
  const reading = (async () => {
    for await (const { key, value, headers, partition } of consumer) {
      assert.deepEqual([String(key), String(headers.number)], [String(value), String(value)]);
      assert.equal(partition, (Number(value) + 1) % 2);
      copied.push(String(value));
    }
  })();
  const arrived = async (): Promise<void> => {
    const endMs = Date.now() + arriveMsMax;
    const sorted = () => copied.map(Number).toSorted((a, b) => a - b);
    while (copied.length < written.length && Date.now() < endMs) await sleep(50);
    assert.deepEqual(sorted(), written.map(Number));
  };
  const billing = old.consumer({ group: "billing", topics: "orders", from: "earliest" });
  const processed = (async () => {
    for await (const record of billing) void record;
  })();
  const isTranslated = async (): Promise<boolean> => {
    const offsets = (await next.admin().groups.offsets("billing")).filter(({ error }) => error === undefined);
    return offsets.length === 2 && offsets.every((each) => each.error === undefined && each.lag <= 1);
  };

  await write(250);
  const first = await startMirrorMaker();
  await arrived();
  while (!(await isTranslated())) await sleep(100);
  // It stores its offsets then.
  await first.end("SIGTERM");

  await write(250);
  const second = await startSamsa();
  await arrived();
  // MirrorMaker 2 must find the offsets of this topic, too.
  await create("later");
  await write(250, "later");
  await arrived();
  while (!(await isTranslated())) await sleep(100);
  assert.equal(await second.end("SIGTERM"), 0);

  await write(250);
  const third = await startMirrorMaker();
  await arrived();
  await write(1);
  await arrived();
  await third.end("SIGTERM");
  await Promise.all([consumer.close(), billing.close(), producer.close()]);
  await Promise.all([reading, processed]);
});
