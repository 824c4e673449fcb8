/** The Redis sink with a node of a Redis Cluster that has all keys of its rows. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { Redis } from "ioredis";
import { startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { openConnectFixture } from "./workers.ts";

async function startClusterNode(context: TestContext) {
  const [port = "", busPort = ""] = (await freePorts(2)).map(String);
  const directory = mkdtempSync(join(tmpdir(), "samsa-redis-"));
  const cluster = ["--cluster-enabled", "yes", "--cluster-port", busPort, "--dir", directory];
  const daemon = startDaemon("redis-server", ["--port", port, "--bind", "127.0.0.1", ...cluster]);
  await daemon.printed(/Ready to accept connections/);
  const url = `redis://127.0.0.1:${port}`;
  const redis = new Redis(url);
  context.after(async () => {
    redis.disconnect();
    await daemon.end("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });
  return { redis, url, port, busPort };
}

test("redis writes to a node of a cluster", { timeout: 300_000, concurrency: true }, async (context) => {
  const [own, other] = [await startClusterNode(context), await startClusterNode(context)];
  const slotOf = async (key: string) => Number(await own.redis.call("CLUSTER", "KEYSLOT", key));
  const foreignSlots = await Promise.all(["samsa:topics", "samsa:batches", "foreign"].map(slotOf));
  await own.redis.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
  await own.redis.call("CLUSTER", "DELSLOTS", ...foreignSlots);
  await other.redis.call("CLUSTER", "ADDSLOTS", ...foreignSlots);
  await own.redis.call("CLUSTER", "MEET", "127.0.0.1", other.port, other.busPort);
  const fixture = await openConnectFixture(context);
  const worker = await fixture.startSamsa();
  await eventuallyEquals(async () => String(await own.redis.call("CLUSTER", "INFO")).includes("state:ok"), true);
  await using kafka = new Kafka({ brokers: fixture.bootstrap });
  await using producer = kafka.producer();

  const add = async (name: string, rows: readonly (readonly [key: object, fields?: object])[], settings = {}) => {
    await kafka.admin().topics.create([{ name, partitions: 1 }]);
    for (const [key, fields] of rows)
      await producer.send(name, { key: JSON.stringify(key), value: JSON.stringify({ ...key, ...fields }) });
    const config = { "connector.class": "redis", url: own.url, topics: name, ...settings };
    await worker.call("PUT", `/connectors/${name}/config`, config);
  };
  const hasNoLag = (name: string) =>
    eventuallyEquals(async () => (await kafka.admin().groups.offsets(`connect-${name}`))[0]?.lag, 0);

  await Promise.all([
    context.test("rows with a hash tag arrive if the sink's own keys belong to another node", async () => {
      await add("tagged", [[{ id: 1 }]], { "key.format": `{tagged}:\${key}` });
      await hasNoLag("tagged");
      assert.equal(await own.redis.get("{tagged}:1"), '{"id":1}');
      assert.equal(await statusOf(worker, "tagged"), "RUNNING");
    }),
    context.test("hashes in different slots are replaced in order", async () => {
      await add("hashed", [[{ id: 1 }, { a: 1 }], [{ id: 2 }], [{ id: 1 }, { b: 2 }]], { "value.type": "hash" });
      await hasNoLag("hashed");
      const hashes = await Promise.all(["hashed:1", "hashed:2"].map((key) => own.redis.hgetall(key)));
      assert.deepEqual(hashes, [{ id: "1", b: "2" }, { id: "2" }]);
      assert.equal(await statusOf(worker, "hashed"), "RUNNING");
    }),
    context.test("keys with colons in different slots arrive, and the status says they are not watched", async () => {
      await add("pairs", [[{ a: "x:y", b: "z" }], [{ a: "x", b: "y:z" }], [{ a: "x", b: "10:00" }]]);
      await hasNoLag("pairs");
      assert.deepEqual((await own.redis.keys("pairs:*")).sort(), ["pairs:x,y%3Az", "pairs:x:10:00", "pairs:x:y:z"]);
      await statusMatches(worker, "pairs", /^RUNNING Redis Cluster cannot watch/);
    }),
    context.test("a row that belongs to another node fails the task", async () => {
      await add("foreign", [[{ id: 1 }]], { "key.format": `{foreign}:\${key}` });
      await statusMatches(worker, "foreign", /^RESTARTING .*SET .*MOVED/);
    }),
  ]);
});
