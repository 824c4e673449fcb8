/** The OpenSearch sink at version conflicts, against a fake server. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import type { SinkRecord } from "../../connector/index.ts";
import { withProblemDetails } from "../../testing/problem-details.ts";
import { opensearchSink } from "./opensearch-sink.ts";

function recordAt(offset: number, op: string, id?: number): SinkRecord {
  const key = { value: id === undefined ? null : { id } };
  const value = { value: { op, before: null, after: id === undefined ? null : { id }, source: {} } };
  const position = { topic: "users", originalTopic: "users", topicId: "id", partition: 0, offset };
  return { ...position, key, value, headers: [], timestampMs: 0 };
}

/** A document with the server's rules for versions and sequence numbers. */
class StoredDocument {
  version: number;
  /** Who has written it last; undefined if it is deleted. */
  writer: string | undefined;
  #sequence = 0;

  constructor(version: number, writer: string | undefined) {
    this.version = version;
    this.writer = writer;
  }

  get metadata() {
    return {
      _id: "1",
      found: this.writer !== undefined,
      _version: this.version,
      _seq_no: this.#sequence,
      _primary_term: 1,
    };
  }

  write(version: number, writer: string | undefined): void {
    this.version = version;
    this.writer = writer;
    this.#sequence++;
  }

  respondToBulk(body: string) {
    const { index, delete: deletion } = JSON.parse(body.split("\n")[0] ?? "");
    const { version = this.version + 1, version_type: type, if_seq_no: sequence } = index ?? deletion;
    const isAccepted =
      sequence === undefined
        ? version >= this.version + (type === "external" ? 1 : 0)
        : sequence === this.#sequence && this.writer !== undefined;
    const reason = sequence === undefined ? `current version [${this.version}]` : "required seqNo";
    if (isAccepted) this.write(version, index && "sink");
    const item = isAccepted
      ? { status: 200 }
      : { status: 409, error: { type: "version_conflict_engine_exception", reason } };
    return { items: [{ [index ? "index" : "delete"]: item }] };
  }
}

/** Writes the first record of the log. `whileFrozen` runs after the sink's ownership is confirmed for the last time. */
async function writeFirst(log: readonly SinkRecord[], stored: StoredDocument, whileFrozen?: () => void): Promise<void> {
  let isOwner = true;
  const respond = (path: string, body: string) => {
    if (path === "/_bulk") return stored.respondToBulk(body);
    if (path === "/_mget") return { docs: [stored.metadata] };
    if (path.endsWith("_mapping")) return { users: {} };
    return { _shards: { failed: 0 }, hits: { hits: path === "/users/_search" ? [stored.metadata] : [] } };
  };
  const sink = await openSink(log, respond, {
    async confirmOwnership() {
      assert.ok(isOwner, "The task is stopped.");
      isOwner = whileFrozen === undefined;
      whileFrozen?.();
    },
  });
  await sink?.write(log.slice(0, 1));
}

function openSink(log: readonly SinkRecord[], respond: (path: string, body: string) => object, context: object) {
  const request = async ({ url, body }: { url: URL; body: string }) => {
    return { status: 200, headers: {}, body: Buffer.from(JSON.stringify(respond(url.pathname, body))) };
  };
  const admin = () => ({
    topics: { describe: async () => [{ partitions: [0] }] },
    records: { offsets: async () => [{ offset: log.length }] },
  });
  return opensearchSink.open?.({
    config: {
      url: "http://127.0.0.1",
      "index.format": "users",
      "ssl.truststore.certificates": "",
      "unavailable.value.placeholder": "unavailable",
    },
    kafka: {
      admin,
      cluster: { metadata: { topics: new Map([["users", { partitions: [0] }]]) }, world: { http: { request } } },
    },
    clock: { monotonicMs: () => 0 },
    readAhead: async (_: SinkRecord, offsets: number[]) => log.filter(({ offset }) => offsets.includes(offset)),
    ...context,
  } as never);
}

test("the OpenSearch sink overwrites a document that another program has written or deleted", async () => {
  for (const writer of ["program", undefined]) {
    const stored = new StoredDocument(2, writer);
    await writeFirst([recordAt(0, "c", 1), recordAt(1, "c", 2)], stored);
    assert.equal(stored.writer, "sink");
  }
});

test("an OpenSearch sink that resumes after a freeze does not overwrite what the partition's new owner has written", async () => {
  for (const first of [recordAt(0, "c", 1), recordAt(0, "d", 1), recordAt(0, "t")]) {
    for (const version of [2, 3, 4]) {
      const stored = new StoredDocument(2, "program");
      const writing = writeFirst([first, recordAt(1, "c", 2)], stored, () => stored.write(version, "next owner"));
      await writing.catch((error) => assert.match(error.message, /is stopped/));
      assert.equal(stored.writer, "next owner");
    }
  }
});

test("an OpenSearch sink that resumes after a freeze does not overwrite a document that the partition's new owner has recreated", async () => {
  const stored = new StoredDocument(2, undefined);
  const writing = writeFirst([recordAt(0, "c", 1), recordAt(1, "c", 2)], stored, () => stored.write(3, "next owner"));
  await assert.rejects(writing, /is stopped/);
  assert.equal(stored.writer, "next owner");
});

test("the OpenSearch sink does not restore a truncated document when its record is redelivered", async () => {
  const stored = new StoredDocument(2, undefined);
  await writeFirst([recordAt(0, "c", 1), recordAt(1, "t")], stored);
  assert.equal(stored.writer, undefined);
});

/** Returns the problems after a write of the log. A pipeline changes each document's metadata, and `_mget` has `found`. */
async function problemsWithPipeline(log: readonly SinkRecord[], changed: object, found?: object): Promise<string> {
  const problems: string[] = [];
  const stored = { _index: "users", _id: "1", _version: 2 };
  const respond = (path: string) => {
    if (path === "/_bulk") return { ingest_took: 0, items: [{ index: { ...stored, status: 201, ...changed } }] };
    if (path === "/_mget") return found ? { docs: [{ ...stored, found: true, ...found }] } : {};
    if (path.endsWith("_mapping")) return { users: {} };
    return { _shards: { failed: 0 }, hits: { hits: [] } };
  };
  const reportProblem = (problem: string) => problems.push(problem);
  await (await openSink(log, respond, { logger: silentLogger, ...withProblemDetails(reportProblem) }))?.write(log);
  return problems.join();
}

test("the OpenSearch sink reports an ingest pipeline that changes the id, the index or the routing of a row", async () => {
  for (const [changed, found] of [
    [{ _id: "other" }, undefined],
    [{ _index: "users-2026" }, undefined],
    [{ _index: "users-2026" }, {}],
    [{}, { found: false }],
    [{}, { _version: 1 }],
  ] as const)
    assert.match(await problemsWithPipeline([recordAt(1, "c", 1)], changed, found), /ingest pipeline/);
});

test("the OpenSearch sink does not report an ingest pipeline that leaves a row in its place or drops it", async () => {
  for (const [changed, found] of [
    [{}, undefined],
    [{ _index: "aliased" }, { _index: "aliased" }],
    [{ status: 200, result: "noop" }, { found: false }],
  ] as const)
    assert.equal(await problemsWithPipeline([recordAt(1, "c", 1)], changed, found), "");
});

test("the OpenSearch sink reports an ingest pipeline that moves records without a key only if their table is truncated", async () => {
  const keyless = { ...recordAt(0, "c", 1), key: { value: null } };
  assert.equal(await problemsWithPipeline([keyless], { _index: "other" }), "");
  assert.match(await problemsWithPipeline([keyless, recordAt(1, "t")], { _index: "other" }), /ingest pipeline/);
});

test("the OpenSearch sink refuses a key or a value that is nested too deeply", async () => {
  const nested = { value: JSON.parse(`${'{"a":'.repeat(50_000)}1${"}".repeat(50_000)}`) };
  for (const part of [{ key: nested }, { value: nested }]) {
    const writing = writeFirst([{ ...recordAt(0, "c", 1), ...part }], new StoredDocument(0, undefined));
    await assert.rejects(writing, { name: "RecordRefused", message: /nested too deeply/ });
  }
});
