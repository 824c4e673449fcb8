/** Sinks whose target loses writes that it has acknowledged, as after a crash or a failover. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { Redis } from "ioredis";
import { startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { PostgresServer } from "./postgres-server.ts";
import { openConnectFixture } from "./workers.ts";

test("running sinks repeat or report the writes that their target has lost", { timeout: 600_000 }, async (context) => {
  const [server, fixture] = await Promise.all([PostgresServer.start(), openConnectFixture(context)]);
  const sql = server.connect("postgres");
  context.after(() => sql.end({ timeout: 0 }).then(() => server.close()));
  const worker = await fixture.startSamsa();
  await using kafka = new Kafka({ brokers: fixture.bootstrap });
  await using producer = kafka.producer();
  await kafka.admin().topics.create(["quiet", "busy", "renewed", "cached"].map((name) => ({ name, partitions: 1 })));
  const append = (topic: string, id: string) => producer.send(topic, { key: id, value: JSON.stringify({ id }) });
  const tableEquals = (table: string, ids: string) =>
    eventuallyEquals(async () => {
      const rows = await sql.unsafe(`SELECT string_agg(id, '' ORDER BY id) AS ids FROM ${table}`).catch(() => []);
      return rows[0]?.ids;
    }, ids);

  await context.test("postgresql-sink continues at the database's earlier offsets in all partitions", async () => {
    const config = { "connector.class": "postgresql-sink", url: server.url("postgres"), topics: "quiet,busy" };
    await worker.call("PUT", "/connectors/copy/config", config);
    for (const id of "ab") await append("quiet", id);
    await tableEquals("quiet", "ab");
    await sql.unsafe(`DELETE FROM quiet WHERE id = 'b';
      UPDATE samsa_connect_offsets SET next_offset = 1 WHERE partition = 0`);
    await append("busy", "a");
    await Promise.all([tableEquals("quiet", "ab"), tableEquals("busy", "a")]);
    await statusMatches(worker, "copy", /^RUNNING$/);
  });

  await context.test("postgresql-sink reports a partition whose offset the database has lost", async () => {
    await sql.unsafe("DELETE FROM samsa_connect_offsets WHERE topic = 'quiet'");
    await append("busy", "b");
    await tableEquals("busy", "ab");
    await statusMatches(worker, "copy", /^RUNNING .* lost the offset of quiet-0/);
  });

  await context.test("postgresql-sink reports a lost offset when its task starts again after an error", async () => {
    await sql.unsafe("DROP TABLE samsa_connect_offsets");
    await append("busy", "c");
    await tableEquals("busy", "abc");
    await statusMatches(worker, "copy", /^RUNNING .* lost the offset of busy-0,/);
  });

  await context.test(
    "postgresql-sink reports an offset that is lost while it is stopped, but not one that is reset",
    async () => {
      const whileStopped = async (change: () => Promise<unknown>): Promise<void> => {
        await worker.call("PUT", "/connectors/copy/stop");
        await eventuallyEquals(async () => (await worker.call("GET", "/connectors/copy/tasks")) as unknown, []);
        await change();
        await worker.call("PUT", "/connectors/copy/resume");
      };
      await whileStopped(() =>
        worker.call("DELETE", "/connectors/copy/offsets").then(() => sql.unsafe("DROP TABLE quiet, busy")),
      );
      await Promise.all([tableEquals("quiet", "ab"), tableEquals("busy", "abc")]);
      await statusMatches(worker, "copy", /^RUNNING$/);
      await whileStopped(() => sql.unsafe("DELETE FROM samsa_connect_offsets WHERE topic = 'quiet'"));
      await statusMatches(worker, "copy", /^RUNNING .* lost the offset of quiet-0,/);
    },
  );

  await context.test("postgresql-sink reports a lost offset when it is removed and added again", async () => {
    const config = (await worker.call("GET", "/connectors/copy/config")) as object;
    await worker.call("DELETE", "/connectors/copy");
    await eventuallyEquals(async () => {
      const [group] = await kafka.admin().groups.describe(["connect-copy"]);
      return group?.error ?? group?.members.length;
    }, 0);
    await sql.unsafe("DELETE FROM samsa_connect_offsets");
    await worker.call("PUT", "/connectors/copy/config", config);
    await statusMatches(worker, "copy", /^RUNNING .* lost the offset of busy-0, quiet-0,/);
  });

  await context.test(
    "postgresql-sink reports an offset that belongs to an earlier topic of the same name",
    async () => {
      const config = { "connector.class": "postgresql-sink", url: server.url("postgres"), topics: "renewed" };
      await append("renewed", "a");
      await worker.call("PUT", "/connectors/renewed/config", config);
      await tableEquals("renewed", "a");
      await sql.unsafe(
        "UPDATE samsa_connect_offsets SET topic_id = 'earlier' WHERE topic = 'renewed' AND partition = 0",
      );
      await append("renewed", "b");
      await statusMatches(worker, "renewed", /^RUNNING .* lost the offset of renewed-0,/);
    },
  );

  await context.test("redis reports a restart without an append-only file, but not a new connection", async (own) => {
    const [port = 0] = await freePorts(1);
    const start = () => startDaemon("redis-server", ["--port", String(port), "--save", "", "--bind", "127.0.0.1"]);
    let daemon = start();
    own.after(() => daemon.end("SIGKILL"));
    await daemon.printed(/Ready to accept connections/);
    const url = `redis://127.0.0.1:${port}`;
    const redis = new Redis(url, { retryStrategy: () => null });
    await worker.call("PUT", "/connectors/cache/config", { "connector.class": "redis", url, topics: "cached" });
    for (const id of "ab") {
      await redis.call("CLIENT", "KILL", "TYPE", "normal");
      await append("cached", id);
      await eventuallyEquals(() => redis.exists(`cached:${id}`), 1);
    }
    redis.disconnect();
    assert.doesNotMatch(await statusOf(worker, "cache"), /lack changes/);
    await daemon.end("SIGKILL");
    await append("cached", "c");
    await statusMatches(worker, "cache", /^RESTARTING/);
    daemon = start();
    await statusMatches(worker, "cache", /^RUNNING Redis was emptied, or has restarted/);

    const admin = new Redis(url, { retryStrategy: () => null }).on("error", () => {});
    own.after(() => admin.disconnect());
    await own.test("redis is RESTARTING while the server does not respond to a write", async () => {
      await admin.call("CLIENT", "PAUSE", "600000", "WRITE");
      await append("cached", "d");
      await statusMatches(worker, "cache", /^RESTARTING Redis does not respond/);
      await admin.call("CLIENT", "UNPAUSE");
      await statusMatches(worker, "cache", /^RUNNING/);
      assert.equal(await admin.exists("cached:d"), 1);
    });
  });
});
