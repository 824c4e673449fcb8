/** The OpenSearch sink at version conflicts, against a fake server. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SinkRecord } from "../../connector/index.ts";
import { opensearchSink } from "./opensearch-sink.ts";

function recordAt(offset: number, op: string, id?: number): SinkRecord {
  const key = { value: id === undefined ? null : { id } };
  const value = { value: { op, before: null, after: id === undefined ? null : { id }, source: {} } };
  const position = { topic: "users", originalTopic: "users", topicId: "id", partition: 0, offset };
  return { ...position, key, value, headers: [], timestampMs: 0 };
}

/** Writes the first record of the log. At each bulk request the document has the next of these versions. */
async function acceptedVersions(log: readonly SinkRecord[], versions: number[]): Promise<number[]> {
  const accepted: number[] = [];
  const respond = (path: string, body: string) => {
    if (path !== "/_bulk") return { users: {} };
    const { version } = JSON.parse(body.split("\n")[0] ?? "").index;
    const stored = versions.shift() ?? 0;
    const error = { type: "version_conflict_engine_exception", reason: `current version [${stored}]` };
    if (version >= stored) accepted.push(version);
    return { items: [{ index: version >= stored ? { status: 200 } : { status: 409, error } }] };
  };
  const request = async ({ url, body }: { url: URL; body: string }) => {
    return { status: 200, headers: {}, body: Buffer.from(JSON.stringify(respond(url.pathname, body))) };
  };
  const admin = () => ({
    topics: { describe: async () => [{ partitions: [0] }] },
    records: { offsets: async () => [{ offset: log.length }] },
  });
  const sink = await opensearchSink.open?.({
    config: {
      url: "http://127.0.0.1",
      "index.format": "users",
      "ssl.truststore.certificates": "",
      "unavailable.value.placeholder": "unavailable",
    },
    kafka: { admin, cluster: { world: { http: { request } } } },
    clock: { monotonicMs: () => 0 },
    readAhead: async (_: SinkRecord, offsets: number[]) => log.filter(({ offset }) => offsets.includes(offset)),
    confirmOwnership: async () => {},
  } as never);
  await sink?.write(log.slice(0, 1));
  return accepted;
}

test("a delayed overwrite keeps the document that the partition's next owner has written meanwhile", async () => {
  const log = [recordAt(0, "c", 1), recordAt(1, "c", 2), recordAt(2, "u", 1)];
  assert.deepEqual(await acceptedVersions(log, [2, 2]), [2]);
  assert.deepEqual(await acceptedVersions(log, [2, 3, 3]), []);
});

test("a repeated record does not restore a document that a truncate record has deleted", async () => {
  assert.deepEqual(await acceptedVersions([recordAt(0, "c", 1), recordAt(1, "t")], [2, 2]), []);
});
