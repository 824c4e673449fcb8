/**
 * The connectors that need no database, with large records; and a worker with many tasks.
 *
 * SAMSA_SEED repeats the sizes, and SAMSA_MEGABYTES sets their sum.
 */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type ObjectStore, ObjectStoreError } from "@samsa/env";
import { testSeed as seed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { startNode } from "samsa";
import { sink, source } from "../connector/index.ts";
import { sinkBatchBytesMax } from "../tasks/sink-task.ts";
import { openTestWorker, type TestWorker, waitUntil } from "../testing/open-worker.ts";

const totalBytes = Number(process.env.SAMSA_MEGABYTES ?? 12) * 1_000_000;
const recordBytesMax = 900_000;
/** The queue of a source, its transaction, the fetches and the batch of a sink, and the node's small buffers. */
const heldBytesMax = 128_000_000;
const { random } = createSimulation({ seed }).world("sizes");
const digest = (line: string): string => createHash("sha1").update(line).digest("hex");

/** Rejects with the trace of a task that fails before. */
async function finished({ worker, kafka }: TestWorker, name: string, holds: () => boolean): Promise<void> {
  const trace = () => [...worker.storage.statuses.tasks(name).values()].find((each) => each.trace)?.trace;
  await waitUntil(kafka, () => holds() || trace() !== undefined);
  assert.equal(trace(), undefined, name);
}

test(`large records pass through the file, mirror, HTTP, webhook and S3 connectors in requests of limited size (SAMSA_SEED=${seed})`, async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-large-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const expected: string[] = [];
  for (let bytes = 0; bytes < totalBytes;) {
    const line = JSON.stringify({ id: expected.length, text: "x".repeat(random.integer(recordBytesMax - 100)) });
    appendFileSync(join(folder, "in.jsonl"), `${line}\n`);
    expected.push(digest(line));
    bytes += line.length;
  }
  const posted: string[] = [];
  const archived: string[] = [];
  let largest = 0;
  const service = createServer(async (request, response) => {
    const body = await text(request);
    largest = Math.max(largest, body.length);
    posted.push(...(JSON.parse(body) as unknown[]).map((each) => digest(JSON.stringify(each))));
    response.end();
  });
  const spare = createServer();
  for (const server of [service, spare]) await once(server.listen(0, "127.0.0.1"), "listening");
  const [port, hook] = [service, spare].map((server) => String((server.address() as AddressInfo).port));
  context.after(() => service.close());
  const store: Pick<ObjectStore, "put" | "get" | "list"> = {
    async put(_, content) {
      const bytes = Buffer.alloc(content.sizeInBytes);
      await content.read(bytes, 0);
      largest = Math.max(largest, bytes.length);
      archived.push(...bytes.toString().split("\n").slice(0, -1).map(digest));
    },
    get: (key) => Promise.reject(new ObjectStoreError("missing", key)),
    async *list() {},
  };
  await using node = await startNode();
  const access = { openObjectStore: async () => store as ObjectStore };
  await using opened = await openTestWorker(node.bootstrapServers, { access });
  const { worker } = opened;
  const run = async (name: string, config: Readonly<Record<string, string | undefined>>, holds?: () => boolean) => {
    await worker.configure(name, { "connector.class": name, ...(config as Readonly<Record<string, string>>) });
    await finished(opened, name, holds ?? (() => (worker.counts(name)[0]?.records ?? 0) >= expected.length));
  };
  // Compressed, one fetch has all records, so only the worker's own limit ends a batch.
  const compressed = { "topic.creation.default.compression.type": "zstd" };
  await run("file-source", { file: join(folder, "in.jsonl"), topic: "read", ...compressed });
  await run("http", { topics: "read", url: `http://127.0.0.1:${port}`, "batch.size": "10000" });
  const flush = { "flush.bytes": String(sinkBatchBytesMax), "rotate.schedule.interval.ms": "500" };
  await run(
    "s3",
    { topics: "read", url: "archive", "format.output.fields": "value", ...flush },
    () => archived.length >= expected.length,
  );
  await once(spare.close(), "close");
  await run("webhook", { port: hook, topic: "hooked", secret: "secret" }, () => true);
  await worker.delete("http");
  await run("http", { topics: "read", url: `http://a:secret@127.0.0.1:${hook}`, ...fromStart }, () => true);
  await waitUntil(opened.kafka, () => worker.counts("webhook")[0]?.records === expected.length);
  await using target = await startNode();
  await using other = await openTestWorker(target.bootstrapServers);
  await other.worker.configure("mirror", { ...mirrored, "source.cluster.bootstrap.servers": node.bootstrapServers });
  await finished(other, "mirror", () => (other.worker.counts("mirror")[0]?.records ?? 0) >= expected.length);
  const file = join(folder, "out.jsonl");
  await other.worker.configure("out", { "connector.class": "file-sink", "topics.regex": ".*hooked", file });
  await finished(other, "out", () => other.worker.counts("out")[0]?.records === expected.length);
  const copied = readFileSync(file, "utf8").split("\n").slice(0, -1).map(digest);
  assert.deepEqual({ posted, archived, copied }, { posted: expected, archived: expected, copied: expected });
  assert(largest <= sinkBatchBytesMax + recordBytesMax, `${largest} bytes at once`);
});

const fromStart = { "consumer.override.group.id": "again" };
const mirrored = {
  "connector.class": "mirror",
  topics: "hooked",
  "source.cluster.alias": "here",
  "replication.factor": "1",
};

test(`a source that is faster than Kafka, and a slow sink, hold a limited number of bytes (SAMSA_SEED=${seed})`, async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  const liveBytes = (): number => {
    collectGarbage();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  };
  const recordBytes = recordBytesMax - random.integer(400_000);
  const count = Math.ceil(Math.max(totalBytes, 2 * heldBytesMax) / recordBytes);
  let [written, peakBytes, measuredAt] = [0, 0, 0];
  const large = source({
    config: { topic: "string" },
    async *read() {
      for (let id = 0; id < count; id++)
        yield { records: [{ value: { value: Buffer.alloc(recordBytes, "x") } }], offset: { id } };
    },
  });
  const slow = sink({
    config: {},
    write(records) {
      if (written >= measuredAt) [peakBytes, measuredAt] = [Math.max(peakBytes, liveBytes()), written + count / 4];
      written += records.length;
    },
  });
  await using node = await startNode({ topics: { large: 1, first: 1 } });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { large, slow } });
  // The first large request allocates the node's buffer region, which counts in full although little of it is used.
  await opened.kafka.producer().send("first", { value: Buffer.alloc(recordBytes) });
  const startBytes = liveBytes();
  await opened.worker.configure("slow", { "connector.class": "slow", topics: "large" });
  await opened.worker.configure("large", { "connector.class": "large", topic: "large" });
  await finished(opened, "large", () => written === count);
  assert(peakBytes - startBytes < heldBytesMax, `${peakBytes - startBytes} bytes are held`);
});

test("the records of all 40 tasks of a source reach a sink, and no partition is starved", async () => {
  const count = 40;
  const parts = source({
    config: { topic: "string" },
    tasks: (_, tasksMax) => Array.from({ length: tasksMax }, (_, part) => ({ part: String(part) })),
    async *read({ task }) {
      const partition = Number(task.part);
      yield { partition: task, records: [{ partition, value: { value: task.part } }], offset: {} };
    },
  });
  const written = new Set<number>();
  const collector = sink({
    config: {},
    write(records) {
      for (const { partition } of records) written.add(partition);
    },
  });
  await using node = await startNode({ topics: { parts: count } });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { parts, collector } });
  await opened.worker.configure("parts", { "connector.class": "parts", topic: "parts", "tasks.max": String(count) });
  await opened.worker.configure("collector", { "connector.class": "collector", topics: "parts" });
  await finished(opened, "parts", () => written.size === count);
});
