/**
 * A position must not outlive its target: the topic or the file of each connector that needs no database is recreated,
 * while it runs and while it is stopped. SAMSA_SEED repeats the steps, and SAMSA_ROUNDS sets their number.
 */

import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after, before, describe, test } from "node:test";
import { Kafka, silentLogger } from "@samsa/client";
import { type ObjectStore, ObjectStoreError } from "@samsa/env";
import { testSeed as seed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { type RunningNode, startNode } from "samsa";
import { type SinkRecord, sink } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import { openTestWorker, type TestWorker, waitUntil } from "../testing/open-worker.ts";
import { fastMirrorSettings } from "../testing/two-clusters.ts";

const rounds = Number(process.env.SAMSA_ROUNDS ?? 1);
const folder = mkdtempSync(join(tmpdir(), "samsa-recreated-"));
const objects = new Map<string, string>();
const store: Pick<ObjectStore, "put" | "get" | "list"> = {
  async put(key, content) {
    const bytes = Buffer.alloc(content.sizeInBytes);
    await content.read(bytes, 0);
    objects.set(key, bytes.toString());
  },
  get: (key) => Promise.reject(new ObjectStoreError("missing", key)),
  async *list(prefix) {
    for (const key of objects.keys()) if (key.startsWith(prefix)) yield { key, sizeInBytes: 0 };
  },
};
const held: SinkRecord[] = [];
let workersClient: Kafka | undefined;
const released = Promise.withResolvers<void>();
const holding = sink({
  config: {},
  write(records, { kafka }) {
    workersClient = kafka;
    held.push(...records);
    return released.promise;
  },
});
const cleanups: (() => unknown)[] = [() => rmSync(folder, { recursive: true })];
let opened: TestWorker;
let other: RunningNode;
let source: Kafka;

before(async () => {
  const [node, second] = await Promise.all([startNode(), startNode()]);
  other = second;
  const access = { openObjectStore: async () => store as ObjectStore };
  opened = await openTestWorker(node.bootstrapServers, { access, connectors: { holding } });
  source = new Kafka({ brokers: other.bootstrapServers, logger: silentLogger });
  cleanups.push(() => Promise.all([node.stop(), other.stop(), source.close()]));
  cleanups.push(() => opened[Symbol.asyncDispose]());
});
after(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
});

interface Subject {
  readonly config: StringMap;
  write(values: readonly string[]): Promise<void> | void;
  recreate(): Promise<void> | void;
  delivered(): readonly string[];
}

const linesOf = (content: string): string[] => content.split("\n").slice(0, -1);

async function topicIn(kafka: Kafka, name: string): Promise<Pick<Subject, "write" | "recreate">> {
  const { topics } = kafka.admin();
  await topics.create([{ name, partitions: 1 }]);
  return {
    async write(values) {
      await using producer = kafka.producer();
      for (const value of values) await producer.send(name, { value });
    },
    async recreate() {
      await topics.delete([name]);
      await topics.create([{ name, partitions: 1 }]);
    },
  };
}

function collected(topic: string): Subject["delivered"] {
  const values: string[] = [];
  const consumer = opened.kafka.consumer({ topics: topic, from: "earliest", isolation: "read_committed" });
  const running = consumer.run(({ value }) => values.push(String(value)), { concurrency: 1 });
  cleanups.push(() => Promise.all([consumer.close(), running]));
  return () => values;
}

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return String((server.address() as AddressInfo).port);
}

async function fileSource(name: string): Promise<Subject> {
  const file = join(folder, `${name}.log`);
  let rotations = 0;
  await topicIn(opened.kafka, name);
  return {
    config: { file, topic: name },
    write: (values) => appendFileSync(file, values.map((value) => `${value}\n`).join("")),
    recreate: () => renameSync(file, `${file}.${++rotations}`),
    delivered: collected(name),
  };
}

async function fileSink(name: string): Promise<Subject> {
  const file = join(folder, `${name}.log`);
  const topic = await topicIn(opened.kafka, name);
  const earlier: string[] = [];
  const current = (): string[] => (existsSync(file) ? linesOf(readFileSync(file, "utf8")) : []);
  return {
    config: { file, topics: name },
    write: topic.write,
    async recreate() {
      earlier.push(...current());
      rmSync(file);
      await topic.recreate();
    },
    delivered: () => [...earlier, ...current()],
  };
}

const subjects: Readonly<Record<string, (name: string) => Promise<Subject>>> = {
  "file-source": fileSource,
  FileStreamSourceConnector: fileSource,
  "file-sink": fileSink,
  FileStreamSinkConnector: fileSink,
  async mirror(name) {
    await topicIn(opened.kafka, name);
    const config = { ...fastMirrorSettings, "source.cluster.bootstrap.servers": other.bootstrapServers, topics: name };
    return { config, ...(await topicIn(source, name)), delivered: collected(name) };
  },
  async http(name) {
    // The service ignores a request whose key it knows.
    const bodies = new Map<unknown, string>();
    const service = createServer(async (request, response) => {
      const [key, body] = [request.headers["idempotency-key"], await text(request)];
      if (!bodies.has(key)) bodies.set(key, body);
      response.end();
    });
    cleanups.push(() => service.close());
    const config = { topics: name, url: `http://127.0.0.1:${await listen(service)}` };
    return { config, ...(await topicIn(opened.kafka, name)), delivered: () => [...bodies.values()] };
  },
  async s3(name) {
    const config = { topics: name, url: "archive", "flush.size": "2", "rotate.schedule.interval.ms": "1" };
    return {
      config: { ...config, "format.output.fields": "value" },
      ...(await topicIn(opened.kafka, name)),
      delivered: () => archived(name),
    };
  },
  async webhook(name) {
    const spare = createServer();
    const port = await listen(spare);
    await once(spare.close(), "close");
    const headers = { authorization: `Basic ${btoa("sender:secret")}`, connection: "close" };
    const post = async (body: string): Promise<boolean> => {
      const response = await fetch(`http://127.0.0.1:${port}`, { method: "POST", headers, body }).catch(() => {});
      await response?.text();
      return response?.ok === true;
    };
    let sent = Promise.resolve();
    return {
      config: { port, topic: name, secret: "secret" },
      // The sender retries until the connector runs.
      write(values) {
        for (const value of values) sent = sent.then(() => waitUntil(opened.kafka, () => post(value)));
      },
      recreate: (await topicIn(opened.kafka, name)).recreate,
      delivered: collected(name),
    };
  },
};

function archived(topic: string): string[] {
  return [...objects].flatMap(([key, content]) => (key.includes(`/${topic}/partition=`) ? linesOf(content) : []));
}

async function stop(name: string): Promise<void> {
  await opened.worker.setTarget(name, "STOPPED");
  await opened.reaches(name, "STOPPED");
}

describe(`with a recreated topic or file (SAMSA_SEED=${seed})`, { concurrency: true }, () => {
  for (const [index, [name, subjectOf]] of Object.entries(subjects).entries())
    test(`the connector ${name} delivers every record once although its topic or file is recreated`, {
      timeout: 60_000 * (rounds + 1),
    }, async () => {
      const { random } = createSimulation({ seed: seed + index }).world(name);
      const subject = await subjectOf(name);
      const written: string[] = [];
      const write = async (): Promise<void> => {
        const values = Array.from({ length: 1 + random.integer(5) }, (_, at) => `{"id":${written.length + at}}`);
        written.push(...values);
        await subject.write(values);
      };
      const compare = async (): Promise<void> => {
        await waitUntil(opened.kafka, () => subject.delivered().includes(written.at(-1) ?? ""));
        assert.deepEqual(subject.delivered(), written);
      };
      await write();
      await opened.worker.configure(name, { "connector.class": name, ...subject.config });
      await compare();
      for (let round = 0; round < rounds; round++) {
        for (const isStopped of random.integer(2) === 0 ? [true, false] : [false, true]) {
          if (isStopped) await stop(name);
          // Unlike a deleted topic, a rotated file still has what was not read.
          if (subjectOf === fileSource) await write();
          await subject.recreate();
          await write();
          if (isStopped) await opened.worker.setTarget(name, "STARTED");
          await compare();
        }
      }
    });

  test("records that a sink prefetched before their topic was recreated carry the old topic id", async () => {
    const { kafka, worker } = opened;
    const topic = await topicIn(kafka, "held");
    const idOf = async () => (await kafka.admin().topics.describe(["held"]))[0]?.id;
    const oldId = await idOf();
    await topic.write(["1", "2"]);
    const config = { "connector.class": "holding", topics: "held", "consumer.override.max.poll.records": "1" };
    await worker.configure("held", config);
    await waitUntil(kafka, () => held.length === 1);
    await topic.recreate();
    await topic.write(["3"]);
    const newId = await idOf();
    await waitUntil(kafka, () => workersClient?.cluster.metadata.topics.get("held")?.id === newId);
    released.resolve();
    await waitUntil(kafka, () => held.length === 3);
    assert.deepEqual(
      held.map(({ topicId }) => topicId),
      [oldId, oldId, newId],
    );
  });
});
