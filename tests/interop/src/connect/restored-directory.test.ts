/** Sinks whose broker continues from an older copy of its data directory, so that known offsets get other records. */
import assert from "node:assert/strict";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { startNode } from "samsa";
import { freePorts, samsaCommand } from "../targets.ts";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { PostgresServer } from "./postgres-server.ts";
import { type ConnectWorker, startWorkerAt } from "./workers.ts";

test("sinks that are ahead of a restored data directory write the new records and report it", {
  timeout: 600_000,
}, async (context) => {
  const server = await PostgresServer.start();
  const sql = server.connect("postgres");
  const root = mkdtempSync(join(tmpdir(), "samsa-restored-"));
  const [data = "", copy = "", files = ""] = ["data", "copy", "files"].map((name) => join(root, name));
  mkdirSync(files);
  context.after(async () => {
    await sql.end({ timeout: 0 }).then(() => server.close());
    rmSync(root, { recursive: true });
  });

  /** Starts the node, appends the ids to their topics, and then starts a worker. */
  async function run(ids: Record<string, string>, check: (worker: ConnectWorker) => Promise<void>) {
    await using node = await startNode({ directory: data });
    await using kafka = new Kafka({ brokers: node.bootstrapServers });
    for (const [topic, letters] of Object.entries(ids)) {
      await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
      await using producer = kafka.producer();
      for (const id of letters) await producer.send(topic, { value: JSON.stringify({ id }) });
    }
    const [port = 0] = await freePorts(1);
    const options = ["--bootstrap-server", node.bootstrapServers, "--port", String(port), "--files", files];
    const worker = await startWorkerAt(port, samsaCommand(["connect", "worker", ...options]));
    await check(worker).finally(() => worker.daemon.end("SIGTERM"));
  }
  const tableEquals = (table: string, ids: string) =>
    eventuallyEquals(async () => {
      const rows = await sql.unsafe(`SELECT id FROM ${table} ORDER BY id`).catch(() => []);
      return rows.map(({ id }) => id).join("");
    }, ids);
  const archiveEquals = (ids: string) =>
    eventuallyEquals(async () => {
      const names = readdirSync(files, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".json"));
      const text = names.map((name) => readFileSync(join(files, name), "utf8")).join("");
      return text
        .match(/(?<=:")\w/g)
        ?.toSorted()
        .join("");
    }, ids);
  // The table of the first release.
  await sql.unsafe(`CREATE TABLE samsa_connect_offsets (connector text, topic text, partition int,
    topic_id text NOT NULL, next_offset bigint NOT NULL, PRIMARY KEY (connector, topic, partition))`);
  const topics = ["shorter", "longer", "same"];

  await run({ shorter: "a", longer: "a", same: "abc" }, async (worker) => {
    for (const name of topics) {
      const config = { "connector.class": "postgresql-sink", url: server.url("postgres"), topics: name };
      await worker.call("PUT", `/connectors/${name}/config`, config);
    }
    const archive = { "connector.class": "s3", url: "archive", topics: "longer", "flush.size": "1" };
    await worker.call("PUT", "/connectors/archive/config", archive);
    await Promise.all([tableEquals("shorter", "a"), tableEquals("longer", "a"), tableEquals("same", "abc")]);
    await archiveEquals("a");
  });
  cpSync(data, copy, { recursive: true });
  await run({ shorter: "bc", longer: "bc" }, async () => {
    await Promise.all([tableEquals("shorter", "abc"), tableEquals("longer", "abc"), archiveEquals("abc")]);
  });
  rmSync(data, { recursive: true });
  cpSync(copy, data, { recursive: true });
  // As after a crash, the group's offset is behind that of the database.
  await using node = await startNode({ directory: data });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  await kafka.admin().groups.alterOffsets("connect-same", [{ topic: "same", partition: 0, offset: 1 }]);
  await node.stop();
  await run({ shorter: "x", longer: "xyz", same: "d" }, async (worker) => {
    await context.test("a topic that ends before the stored offset", async () => {
      await tableEquals("shorter", "abcx");
      await statusMatches(worker, "shorter", /^RUNNING .*shorter-0 no longer has/);
    });
    await context.test("a topic that has another record at the stored offset", async () => {
      await tableEquals("longer", "abcxyz");
      await statusMatches(worker, "longer", /^RUNNING .*longer-0 no longer has/);
    });
    await context.test("a topic that has lost nothing is written exactly once", async () => {
      await tableEquals("same", "abcd");
      assert.equal(await statusOf(worker, "same"), "RUNNING");
    });
    await context.test("objects with lost records are kept", async () => {
      await archiveEquals("abcxyz");
      await statusMatches(worker, "archive", /^RUNNING .*_replaced/);
    });
  });
});
