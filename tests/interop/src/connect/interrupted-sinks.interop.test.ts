/** Sinks without offsets in their targets, whose workers are killed or frozen during a write. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { eventuallyEquals } from "./conditions.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";
import { type ConnectWorker, startWorkerAt } from "./workers.ts";

async function openCluster(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "samsa-interrupted-"));
  const properties = { "group.min.session.timeout.ms": "100", "group.initial.rebalance.delay.ms": "0" };
  const cluster = await RunningCluster.start({ nodes: 1, properties });
  const kafka = new Kafka({ brokers: cluster.bootstrap });
  const workers: ConnectWorker[] = [];
  context.after(async () => {
    for (const { daemon } of workers) await daemon.end("SIGKILL");
    await kafka.close();
    await cluster.close();
    rmSync(folder, { recursive: true, force: true });
  });
  writeFileSync(join(folder, "worker.properties"), "session.timeout.ms=3000\n");
  async function startWorker(): Promise<ConnectWorker> {
    const [port = 0] = await freePorts(1);
    const where = ["--bootstrap-server", cluster.bootstrap, "--port", String(port)];
    const own = ["--command-config", join(folder, "worker.properties"), "--files", folder];
    const worker = await startWorkerAt(port, samsaCommand(["connect", "worker", ...where, ...own]));
    workers.push(worker);
    return worker;
  }
  return { folder, kafka, startWorker };
}

test("file-sink writes each line once, although its worker is killed", async (context) => {
  const { folder, kafka, startWorker } = await openCluster(context);
  const count = 30_000;
  await kafka.admin().topics.create([{ name: "lines", partitions: 3 }]);
  const ids = Array.from({ length: count }, (_, id) => id);
  await kafka.producer().send(
    "lines",
    ids.map((id) => ({ partition: id % 3, value: JSON.stringify({ id }) })),
  );
  let worker = await startWorker();
  const files = ["out.jsonl", "out.csv"].map((name) => join(folder, name));
  for (const [at, file] of files.entries()) {
    const config = { "connector.class": "file-sink", topics: "lines", "consumer.override.max.poll.records": "20" };
    await worker.call("PUT", `/connectors/out-${at}/config`, { ...config, file });
  }
  const sizes = (): number[] => files.map((file) => (existsSync(file) ? statSync(file).size : 0));
  for (let kill = 0; kill < 3; kill++) {
    const before = sizes();
    await eventuallyEquals(() => sizes().some((size, at) => size > (before[at] ?? 0) + 500), true);
    await worker.daemon.end("SIGKILL");
    worker = await startWorker();
  }
  for (const file of files) {
    const written = (): number[] => (readFileSync(file, "utf8").match(/\d+/g) ?? []).map(Number);
    await eventuallyEquals(() => new Set(written()).size, count);
    assert.equal(written().length, count);
  }
});

/** Returns the URL of a proxy that holds back the first request with the text, as a frozen machine does. */
async function holdRequest(context: TestContext, url: string, text: string) {
  const [target, held] = [new URL(url), Promise.withResolvers<() => Promise<unknown>>()];
  const port = Number(target.port);
  let isHeld = false;
  const proxy = createServer((client) => {
    const server = connect(port, "127.0.0.1");
    for (const socket of [client, server]) {
      socket.on("error", () => {});
      context.after(() => socket.destroy());
    }
    server.pipe(client);
    client.on("data", (bytes) => {
      if (isHeld || !bytes.includes(text)) return void server.write(bytes);
      isHeld = true;
      client.pause();
      held.resolve(() => {
        server.write(bytes);
        client.resume();
        return once(server, "data");
      });
    });
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  context.after(() => proxy.close());
  target.port = String((proxy.address() as AddressInfo).port);
  return { url: target.href, held: held.promise };
}

test("Redis, OpenSearch and MongoDB get their newest rows again after the late write of a frozen worker", async (context) => {
  const [{ kafka, startWorker }, sinks, mongodb] = await Promise.all([
    openCluster(context),
    RedisAndSearchSinks.start(),
    MongodbServer.start(),
  ]);
  context.after(() => Promise.all([sinks.close(), mongodb.close()]));
  const urls = {
    redis: sinks.redisUrl,
    opensearch: sinks.searchUrl,
    "mongodb-sink": `${mongodb.url("copy")}&directConnection=true`,
  };
  const send = (...rows: readonly (readonly [id: number, state: string | null])[]) =>
    kafka.producer().send(
      "rows",
      rows.map(([id, state]) => ({ key: JSON.stringify({ id }), value: state && JSON.stringify({ id, state }) })),
    );
  type Row = { readonly state: string };
  const states = async (): Promise<string[]> =>
    [
      await sinks.documentsInRedis<Row>("rows"),
      await sinks.documentsInSearch<Row>("rows"),
      await mongodb.client.db("copy").collection<Row>("rows").find().toArray(),
    ].map((rows) => String(rows.map(({ state }) => state).sort()));
  await send([1, "first"]);
  const frozen = await startWorker();
  const requests: Promise<() => Promise<unknown>>[] = [];
  for (const [name, direct] of Object.entries(urls)) {
    const { url, held } = await holdRequest(context, direct, "outdated");
    await frozen.call("PUT", `/connectors/${name}/config`, { "connector.class": name, topics: "rows", url });
    requests.push(held);
  }
  await eventuallyEquals(states, ["first", "first", "first"]);
  // OpenSearch refuses an older version until it forgets the deletion, by default after a minute.
  const forgetting = { method: "PUT", headers: { "content-type": "application/json" }, body: '{"gc_deletes":"0s"}' };
  assert((await fetch(`${sinks.searchUrl}/rows/_settings`, forgetting)).ok);
  await send([1, "outdated"], [2, "outdated"]);
  const releases = await Promise.all(requests);
  frozen.daemon.process.kill("SIGSTOP");
  await send([1, "newest"], [2, null]);
  await startWorker();
  await eventuallyEquals(states, ["newest", "newest", "newest"]);
  for (const release of releases) await release();
  await eventuallyEquals(states, ["outdated,outdated", "newest,outdated", "outdated,outdated"]);
  frozen.daemon.process.kill("SIGCONT");
  await eventuallyEquals(states, ["newest", "newest", "newest"]);
});
