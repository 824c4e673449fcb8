/** Sinks whose broker continues from an older copy of its data directory, so that known offsets get other records. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { startNode } from "samsa";
import { freePorts, samsaCommand } from "../targets.ts";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { PostgresServer } from "./postgres-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";
import { type ConnectWorker, startWorkerAt } from "./workers.ts";

test("sinks that are ahead of a restored data directory write the new records", {
  timeout: 600_000,
}, async (context) => {
  const server = await PostgresServer.start();
  const sql = server.connect("postgres");
  const root = mkdtempSync(join(tmpdir(), "samsa-restored-"));
  const [data = "", copy = "", files = ""] = ["data", "copy", "files"].map((name) => join(root, name));
  mkdirSync(files);
  const timestamp = Date.now();
  const copies = await RedisAndSearchSinks.start();
  // The service ignores a request whose key it knows.
  const requests = new Map<string, string>();
  const service = createServer(async (request, response) => {
    const [key, body] = [`${request.url} ${request.headers["idempotency-key"]}`, await text(request)];
    if (!requests.has(key)) requests.set(key, `${request.url} ${JSON.parse(body).id}`);
    response.end();
  });
  await once(service.listen(0, "127.0.0.1"), "listening");
  context.after(async () => {
    service.close();
    await copies.close();
    await sql.end({ timeout: 0 }).then(() => server.close());
    rmSync(root, { recursive: true });
  });

  /** Starts the node, appends the ids to their topics (`-` is a truncate record), and then starts a worker. */
  async function run(ids: Record<string, string>, check: (worker: ConnectWorker) => Promise<void>) {
    await using node = await startNode({ directory: data });
    await using kafka = new Kafka({ brokers: node.bootstrapServers });
    for (const [topic, letters] of Object.entries(ids)) {
      await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
      await using producer = kafka.producer();
      const truncation = { op: "t", before: null, after: null, source: {} };
      // Only their values distinguish the records.
      for (const id of letters)
        await producer.send(topic, { value: JSON.stringify(id === "-" ? truncation : { id }), timestamp });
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
      const content = names.map((name) => readFileSync(join(files, name), "utf8")).join("");
      return content
        .match(/(?<=:")\w/g)
        ?.toSorted()
        .join("");
    }, ids);
  const indexEquals = (index: string, ids: string) =>
    eventuallyEquals(async () => {
      const documents = await copies.documentsInSearch<{ id: string }>(index, "id.keyword");
      return documents.map(({ id }) => id).join("");
    }, ids);
  const idsInIndex = async (index: string) => {
    const { hits } = (await (await fetch(`${copies.searchUrl}/${index}/_search`)).json()) as {
      hits: { hits: { _id: string }[] };
    };
    return hits.hits.map(({ _id }) => _id.replace(/~\w+$/, "~SUM")).sort();
  };
  const requestsEqual = (path: string, ids: string) =>
    eventuallyEquals(async () => [...requests.values()].map((each) => each.split(`/${path} `)[1]).join(""), ids);
  // The sinks' user does not own this table.
  await sql.unsafe(`CREATE TABLE samsa_connect_offsets (connector text, topic text, partition int,
    topic_id text NOT NULL, next_offset bigint NOT NULL, PRIMARY KEY (connector, topic, partition));
    CREATE ROLE writer LOGIN PASSWORD 'secret'; GRANT CREATE ON SCHEMA public TO writer;
    GRANT SELECT, INSERT, UPDATE ON samsa_connect_offsets TO writer`);
  const databaseUrl = Object.assign(new URL(server.url("postgres")), { username: "writer", password: "secret" }).href;
  const topics = ["shorter", "longer", "same"];

  await run({ shorter: "a", longer: "a", same: "abc", emptied: "a" }, async (worker) => {
    const search = { "connector.class": "opensearch", url: copies.searchUrl, topics: "longer,same,emptied" };
    await worker.call("PUT", "/connectors/search/config", search);
    const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
    await worker.call("PUT", "/connectors/calls/config", {
      "connector.class": "http",
      url: `${url}/calls`,
      topics: "longer",
    });
    await requestsEqual("calls", "a");
    await worker.call("PUT", "/connectors/calls/stop");
    await statusMatches(worker, "calls", /^STOPPED/);
    for (const name of topics) {
      const config = { "connector.class": "postgresql-sink", url: databaseUrl, topics: name };
      await worker.call("PUT", `/connectors/${name}/config`, config);
    }
    const archive = {
      "connector.class": "s3",
      url: "archive",
      topics: "longer",
      "flush.size": "1",
      "format.output.fields": "value",
    };
    await worker.call("PUT", "/connectors/archive/config", archive);
    await Promise.all([tableEquals("shorter", "a"), tableEquals("longer", "a"), tableEquals("same", "abc")]);
    await Promise.all([archiveEquals("a"), indexEquals("same", "abc")]);
  });
  cpSync(data, copy, { recursive: true });
  await run({ shorter: "bc", longer: "bc", emptied: "bcde" }, async (worker) => {
    await Promise.all([indexEquals("longer", "abc"), indexEquals("emptied", "abcde")]);
    await worker.call("PUT", "/connectors/calls/resume");
    await requestsEqual("calls", "abc");
    for (const key of requests.keys()) assert.match(key, /^\/calls longer\/0\/\d\/[\w-]+$/);
    assert.deepEqual(await idsInIndex("longer"), ["longer-0-0", "longer-0-1", "longer-0-2"]);
    assert.equal(await statusOf(worker, "search"), "RUNNING");
    await Promise.all([tableEquals("shorter", "abc"), tableEquals("longer", "abc"), archiveEquals("abc")]);
  });
  rmSync(data, { recursive: true });
  cpSync(copy, data, { recursive: true });
  // As after a crash, the group's offset is behind that of the database.
  await using node = await startNode({ directory: data });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  await kafka.admin().groups.alterOffsets("connect-same", [{ topic: "same", partition: 0, offset: 1 }]);
  await kafka.admin().groups.alterOffsets("connect-search", [{ topic: "same", partition: 0, offset: 0 }]);
  await node.stop();
  await run({ shorter: "x", longer: "xyz", same: "d", emptied: "-xy" }, async (worker) => {
    await context.test("documents of lost records are kept, and repeated records are stored once", async () => {
      await Promise.all([indexEquals("longer", "abcxyz"), indexEquals("same", "abcd")]);
      const ids = ["0", "1", "1~SUM", "2", "2~SUM", "3"].map((end) => `longer-0-${end}`);
      assert.deepEqual(await idsInIndex("longer"), ids);
      await statusMatches(worker, "search", /^RUNNING .*end with ~ and a checksum/);
    });
    await context.test("a truncate record deletes the documents of lost records at later offsets", async () => {
      await indexEquals("emptied", "xy");
    });
    await context.test("with idempotency.fingerprint, new records get new idempotency keys", async () => {
      await worker.call("PATCH", "/connectors/calls/config", { "idempotency.fingerprint": "true" });
      await worker.call("PUT", "/connectors/calls/resume");
      await requestsEqual("calls", "abcxyz");
    });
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
