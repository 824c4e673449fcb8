/**
 * A tiered topic under load, most of which is in remote storage alone, while the node, the store and the network between
 * them fail in turn. Readers get every record once, in order, and no object is left over.
 */

import assert from "node:assert/strict";
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import { type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";
import { S3Fixture } from "./s3-fixture.ts";

const partitions = [0, 1] as const;
const padding = "v".repeat(1000);
const timeoutMs = 120_000;
const configs = {
  "remote.storage.enable": "true",
  // What is not copied yet, the last segment of each partition, is a small part of the records.
  "internal.segment.bytes": "131072",
  "retention.ms": "-1",
  "local.retention.bytes": "1",
};
const properties = {
  "remote.log.storage.system.enable": "true",
  "rlmm.config.remote.log.metadata.topic.num.partitions": "5",
  "remote.log.manager.task.interval.ms": "300",
  "log.retention.check.interval.ms": "300",
};

export interface TieredKillTestOptions {
  readonly kills: number;
  /** A folder cannot fail, so only the node is killed. */
  readonly store: "folder" | "s3";
  readonly log: (line: string) => void;
}

export async function runTieredKillTest({ kills, store, log }: TieredKillTestOptions): Promise<void> {
  const open = new AsyncDisposableStack();
  await using _ = open;
  const s3 = store === "s3" ? await S3Fixture.start() : undefined;
  open.defer(() => s3?.close());
  const folder = s3?.folder ?? mkdtempSync(join(tmpdir(), "samsa-store-"));
  open.defer(() => rmSync(folder, { recursive: true, force: true }));
  const setup = await setUpNode({ properties: { ...properties, ...(s3?.properties ?? folderProperties(folder)) } });
  open.defer(() => removeSetup(setup));
  const node = new KilledNode(setup);
  await node.start();
  open.defer(() => node.kill());
  const kafka = open.use(new Kafka({ brokers: setup.bootstrap, timeoutMs }));
  await kafka.admin().topics.create([{ name: "orders", partitions: partitions.length, configs }]);
  const load = new Load(kafka);
  const readers = new Readers(kafka, load);
  // The first segments are in the store before anything fails.
  await until("segments are copied", async () => (await offsets(kafka, "latest-tiered")).every((each) => each > 0));
  for (let kill = 0; kill < kills; kill++) {
    const victim = s3 === undefined ? "node" : (["node", "store", "network"] as const)[kill % 3];
    await sleep(randomInt(500, 2500));
    if (victim === "node") await node.kill().then(() => node.start());
    if (victim === "store") await s3?.server.kill().then(() => s3.server.start());
    if (victim === "network") await s3?.failNetwork(kill);
  }
  await load.stop();
  await readers.stop();
  log(`${load.count} records, read ${readers.passes} times while ${kills} kills went on`);
  await checkTiers(kafka, load, log);
  await readFromStart(kafka, load.sent);
  await until(
    "no object is left over",
    async () => leftovers(folder, load.sent).length === 0,
    () => leftovers(folder, load.sent).join("\n"),
  );
}

function folderProperties(folder: string): Record<string, string> {
  return {
    "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
    "rsm.config.storage.root": folder,
  };
}

class KilledNode {
  readonly #setup: NodeSetup;
  #broker: RunningBroker | undefined;

  constructor(setup: NodeSetup) {
    this.#setup = setup;
  }

  async start(): Promise<void> {
    this.#broker = await startBroker("samsa", this.#setup);
  }

  async kill(): Promise<void> {
    await this.#broker?.kill();
  }
}

/** Writes numbered records until it is stopped. */
class Load {
  /** The number of records in each partition. */
  readonly sent: number[] = partitions.map(() => 0);
  readonly #running: Promise<void>;
  #isOver = false;

  constructor(kafka: Kafka) {
    this.#running = this.#run(kafka);
  }

  get count(): number {
    return this.sent.reduce((sum, each) => sum + each);
  }

  async #run(kafka: Kafka): Promise<void> {
    const producer = kafka.producer({ deliveryTimeoutMs: timeoutMs });
    while (!this.#isOver) {
      const batch = partitions.flatMap((partition) =>
        Array.from({ length: 50 }, (_, index) => {
          const value = `${(this.sent[partition] ?? 0) + index} ${padding}`;
          return producer.send("orders", { value, partition });
        }),
      );
      await Promise.all(batch);
      for (const partition of partitions) this.sent[partition] = (this.sent[partition] ?? 0) + 50;
      await sleep(40);
    }
    await producer.close();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }
}

/** Reads the topic from its start again and again. */
class Readers {
  passes = 0;
  readonly #running: Promise<void>;
  #isOver = false;

  constructor(kafka: Kafka, load: Load) {
    this.#running = this.#run(kafka, load);
    // The failure is reported by `stop`.
    this.#running.catch(() => {});
  }

  async #run(kafka: Kafka, load: Load): Promise<void> {
    while (load.count === 0) await sleep(10);
    while (!this.#isOver) {
      await readFromStart(kafka, [...load.sent]);
      this.passes++;
    }
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }
}

/** Reads at least `counts` records of each partition, and checks that none is missing, repeated or out of order. */
async function readFromStart(kafka: Kafka, counts: readonly number[]): Promise<void> {
  const next = partitions.map(() => 0);
  const consumer = kafka.consumer({ topics: "orders", from: "earliest", value: text });
  for await (const { partition, offset, value } of consumer) {
    const expected = next[partition] ?? 0;
    assert.equal(offset, expected, `partition ${partition}`);
    assert.equal(value?.split(" ")[0], String(expected), `partition ${partition}, offset ${offset}`);
    next[partition] = expected + 1;
    if (next.every((each, at) => each >= (counts[at] ?? 0))) break;
  }
}

async function offsets(kafka: Kafka, at: "earliest-local" | "latest-tiered"): Promise<number[]> {
  const requested = partitions.map((partition) => ({ topic: "orders", partition }));
  return (await kafka.admin().records.offsets(requested, at)).map(({ offset }) => offset ?? -1);
}

/** Nine tenths of the records are in remote storage alone. */
async function checkTiers(kafka: Kafka, { count }: Load, log: TieredKillTestOptions["log"]): Promise<void> {
  const remote = async () => (await offsets(kafka, "earliest-local")).reduce((sum, each) => sum + each);
  await until(
    "the records are in remote storage",
    async () => (await remote()) >= 0.9 * count,
    () => `of ${count}`,
  );
  log(`${await remote()} of them are in remote storage alone`);
}

/** Each segment has three objects, and each record is in one segment. */
function leftovers(folder: string, sent: readonly number[]): string[] {
  const names = globSync("orders-*/*/*", { cwd: folder });
  const segments = Map.groupBy(names, (name) => name.replace(/\.[^.]*$/, ""));
  const incomplete = [...segments.values()].flatMap((objects) => (objects.length === 3 ? [] : objects));
  if (incomplete.length > 0) return incomplete;
  return partitions.flatMap((partition) => {
    let end = 0;
    const inOrder = [...segments.keys()].filter((name) => name.split("/")[1] === String(partition)).sort();
    return inOrder.filter((name) => {
      const manifest = readFileSync(join(folder, `${name}.rsm-manifest`), "utf8");
      const { startOffset, endOffset } = JSON.parse(manifest).remoteLogSegmentMetadata;
      const isNext = startOffset === end && endOffset < (sent[partition] ?? 0);
      end = endOffset + 1;
      return !isNext;
    });
  });
}

async function until(what: string, holds: () => Promise<boolean>, state: () => string = () => ""): Promise<void> {
  const endMs = Date.now() + timeoutMs;
  while (!(await holds())) {
    if (Date.now() > endMs) throw new Error(`${what}: not within ${timeoutMs} ms\n${state()}`);
    await sleep(200);
  }
}
