/** The status of row sinks whose target is emptied or restored, and whose topic gets more partitions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { Redis } from "ioredis";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";
import { type ConnectWorker, openConnectFixture } from "./workers.ts";

let copies: RedisAndSearchSinks;
let mongodb: MongodbServer;
let worker: ConnectWorker;
let kafka: Kafka;

/** A connector with a topic and a table of the same name. */
class Sink {
  readonly name: string;
  readonly #config: object;

  constructor(name: string, kind: string, url: string) {
    this.name = name;
    this.#config = { "connector.class": kind, url, topics: name };
  }

  async add(settings: object = {}): Promise<void> {
    await kafka.admin().topics.create([{ name: this.name, partitions: 1 }]);
    await this.call("PUT", "/config", { ...this.#config, ...settings });
  }

  call(method: string, path: string, body?: object): Promise<unknown> {
    return worker.call(method, `/connectors/${this.name}${path}`, body);
  }

  /** Resolves when the sink has committed a new record. */
  async write(key: string | null = "a", partition = 0): Promise<void> {
    await using producer = kafka.producer();
    const { offset } = await producer.send(this.name, { key, value: '{"id":"a"}', partition });
    const offsets = () => kafka.admin().groups.offsets(`connect-${this.name}`);
    await eventuallyEquals(
      async () => (await offsets()).find((each) => each.partition === partition)?.offset,
      offset + 1,
    );
  }

  async whileStopped(change: () => Promise<unknown>, isRemoved = false): Promise<void> {
    await (isRemoved ? this.call("DELETE", "") : this.call("PUT", "/stop"));
    const groups = () => kafka.admin().groups.describe([`connect-${this.name}`]);
    await eventuallyEquals(async () => (await groups())[0]?.members?.length, 0);
    await change();
    await (isRemoved ? this.add() : this.call("PUT", "/resume"));
  }

  async reportsNothing(key?: string | null, partition?: number): Promise<void> {
    await this.write(key, partition);
    assert.equal(await statusOf(worker, this.name), "RUNNING");
  }

  /** Also checks that a restart clears the report for good. */
  async reportsLoss(): Promise<void> {
    await statusMatches(worker, this.name, /^RUNNING .* changes that the sink has written/);
    await this.call("POST", "/restart?includeTasks=true");
    await statusMatches(worker, this.name, /^RUNNING$/);
    await this.reportsNothing();
  }
}

async function search(method: string, path: string, body?: object): Promise<void> {
  const sent = body && { headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`${copies.searchUrl}/${path}`, { method, ...sent });
  assert.ok(response.ok, await response.text());
}

function redis(database: number, command: string, ...parameters: string[]): Promise<unknown> {
  const client = new Redis(`${copies.redisUrl}/${database}`);
  return client.call(command, ...parameters).finally(() => client.disconnect());
}

/** `backUp` returns the function that restores the backup. */
async function checkLosses(
  sink: Sink,
  empty: () => Promise<unknown>,
  backUp: () => Promise<() => Promise<unknown>>,
): Promise<void> {
  await sink.add();
  await sink.reportsNothing();
  const offsets = [{ partition: { kafka_topic: sink.name, kafka_partition: 0 }, offset: { kafka_offset: 1 } }];
  for (const lose of [
    empty,
    () => empty().then(() => sink.write()),
    () => sink.whileStopped(() => empty().then(() => sink.call("PATCH", "/offsets", { offsets }))),
    () => sink.whileStopped(empty, true),
  ]) {
    await lose();
    await sink.reportsLoss();
  }
  const restore = await backUp();
  await sink.write();
  await sink.whileStopped(restore);
  await sink.reportsLoss();
  const { groups, topics } = kafka.admin();
  for (const reset of [
    () => sink.call("DELETE", "/offsets"),
    () => groups.alterOffsets(`connect-${sink.name}`, [{ topic: sink.name, partition: 0, offset: 0 }]),
    () => topics.delete([sink.name]).then(() => topics.create([{ name: sink.name, partitions: 1 }])),
  ]) {
    await sink.whileStopped(async () => {
      await empty();
      await reset();
    });
    await sink.reportsNothing();
  }
  await empty();
  await sink.reportsLoss();
}

const cases: Readonly<Record<string, () => Promise<void>>> = {
  "redis reports an emptied or older database unless it writes all records again": () =>
    checkLosses(
      new Sink("cache", "redis", `${copies.redisUrl}/1`),
      () => redis(1, "FLUSHDB"),
      async () => {
        for (const key of (await redis(1, "KEYS", "*")) as string[]) await redis(1, "COPY", key, key, "DB", "2");
        return () => redis(1, "SWAPDB", "1", "2");
      },
    ),

  "opensearch reports a deleted or restored index unless it writes all records again": () =>
    checkLosses(
      new Sink("found", "opensearch", copies.searchUrl),
      () => search("DELETE", "found"),
      async () => {
        await search("PUT", "_snapshot/backups", { type: "fs", settings: { location: "backups" } });
        await search("PUT", "_snapshot/backups/older?wait_for_completion=true", { indices: "found" });
        return async () => {
          await search("POST", "found/_close");
          await search("POST", "_snapshot/backups/older/_restore?wait_for_completion=true");
        };
      },
    ),

  "mongodb-sink reports a dropped collection or older files unless it writes all records again": () =>
    checkLosses(
      new Sink("documents", "mongodb-sink", mongodb.url("copy")),
      () => mongodb.client.db("copy").dropCollection("documents"),
      async () => {
        const restore = await mongodb.backUp();
        return () => restore().then(() => mongodb.client.db("copy").listCollections().toArray());
      },
    ),

  async "redis reports an emptied database at its next write if its user may not read, but not expired keys"() {
    const sink = new Sink("blind", "redis", `${await copies.addRedisUser("blind", "~*", "+@write", "+select")}/3`);
    await sink.add();
    await sink.write();
    await redis(3, "EXPIRE", "blind:a", "0");
    await sink.reportsNothing();
    await redis(3, "FLUSHDB");
    await sink.write();
    await sink.reportsLoss();
  },

  async "opensearch does not report a rollover or the expiry of earlier indexes, but a deleted write index"() {
    await search("PUT", "logs-000001", { aliases: { logs: { is_write_index: true } } });
    const sink = new Sink("logs", "opensearch", copies.searchUrl);
    await sink.add();
    await sink.write(null);
    for (const change of [() => search("POST", "logs/_rollover"), () => search("DELETE", "logs-000001")]) {
      await sink.whileStopped(change);
      await sink.reportsNothing(null);
    }
    await search("DELETE", "logs-000002");
    await sink.write(null);
    await sink.reportsLoss();
  },

  async "opensearch does not report the deletion of the index of an earlier index.format"() {
    const sink = new Sink("moved", "opensearch", copies.searchUrl);
    await sink.add();
    await sink.write();
    await sink.whileStopped(() => search("DELETE", "moved").then(() => sink.add({ "index.format": "other" })));
    await sink.reportsNothing();
  },

  async "a row sink reports an added partition only if it has not written the older records of the others"() {
    const sink = new Sink("grown", "redis", copies.redisUrl);
    const grow = (partitions: number) => kafka.admin().topics.addPartitions([{ name: "grown", partitions }]);
    await sink.add({ "consumer.override.max.poll.records": "1" });
    await sink.write();
    await sink.whileStopped(() => grow(2));
    await sink.reportsNothing("a", 1);
    await sink.whileStopped(async () => {
      await grow(3);
      await using producer = kafka.producer();
      // The lag exceeds one fetch.
      const value = JSON.stringify({ id: "a".repeat(500_000) });
      for (let count = 0; count < 20; count++) await producer.send("grown", { key: "a", value, partition: 1 });
      await producer.send("grown", { key: "a", value, partition: 2 });
    });
    await statusMatches(worker, "grown", /^RUNNING Partitions were added to grown/);
  },
};

test("row sinks report what their target has lost", { timeout: 600_000, concurrency: true }, async (context) => {
  const opening = openConnectFixture(context);
  [copies, mongodb] = await Promise.all([RedisAndSearchSinks.start(), MongodbServer.start()]);
  context.after(() => Promise.all([copies.close(), mongodb.close()]));
  const fixture = await opening;
  worker = await fixture.startSamsa();
  kafka = new Kafka({ brokers: fixture.bootstrap });
  await Promise.all(Object.entries(cases).map(([title, check]) => context.test(title, check)));
  await kafka.close();
});
