/** Real nodes with and without `sendfile` return the same bytes, and the metric shows the path. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { decodeMessage } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { buildRecordBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { type RunningNode, startNode } from "samsa";
import { openRawConnection } from "./raw-connection.ts";

const partitions = [0, 1, 2];
const properties = { "log.segment.bytes": String(1024 * 1024) };

async function sentBytes(node: RunningNode): Promise<Record<string, number>> {
  const text = await (await fetch(`${node.metricsAddress}`)).text();
  const samples = text.matchAll(/^samsa_fetch_sent_bytes_total\{path="(\w+)"\} (\d+)/gm);
  return Object.fromEntries(Array.from(samples, ([, path, bytes]) => [path, Number(bytes)]));
}

test("fetches with random offsets and limits return the same bytes with and without sendfile", async (context) => {
  const options = { topics: { t: partitions.length }, metricsPort: 0 };
  await using direct = await startNode({ ...options, properties });
  await using copying = await startNode({
    ...options,
    properties: { ...properties, "samsa.sendfile.min.bytes": "-1" },
  });
  const connections = await Promise.all([direct, copying].map((node) => openRawConnection(node.bootstrapServers)));
  context.after(() => {
    for (const connection of connections) connection.close();
  });
  const batches = 120;
  for (let index = 0; index < batches; index++) {
    const partitionData = partitions.map((partition) => {
      const value = randomBytes(((index + partition) % 5) ** 8 + 100);
      return {
        index: partition,
        records: buildRecordBatch({ records: [{ timestamp: Date.now(), key: null, value }] }),
      };
    });
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: "t", partitionData }] };
    await Promise.all(connections.map((connection) => connection.request(produceRequest, 9, request)));
  }

  let recordBytes = 0;
  const target = fc.record({ fetchOffset: fc.nat(batches - 1), partitionMaxBytes: fc.nat(2_000_000) });
  const limits = fc.record({ maxBytes: fc.nat(4_000_000), isolationLevel: fc.nat(1) });
  const version = fc.constantFrom(4, 11, 12);
  const property = fc.property(fc.tuple(target, target, target), limits, version, async (targets, limits, version) => {
    const topics = [{ topic: "t", partitions: targets.map((each, partition) => ({ ...each, partition })) }];
    const request = { ...limits, minBytes: 1, maxWaitMs: 0, topics };
    const [sent, copied] = await Promise.all(connections.map((each) => each.request(fetchRequest, version, request)));
    assert(sent !== undefined && copied !== undefined && sent.equals(copied));
    for (const { records } of decodeMessage(fetchResponse, version, sent).responses[0]?.partitions ?? [])
      recordBytes += records?.length ?? 0;
  });
  // Records are copied until the finished segments are synced.
  await context.waitFor(
    async () => {
      const topics = [{ topic: "t", partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }] }];
      await connections[0]?.request(fetchRequest, 12, { maxBytes: 1_000_000, topics });
      assert((await sentBytes(direct)).sendfile);
    },
    { timeout: 60_000 },
  );
  const before = await sentBytes(direct);
  await fc.assert(property, { numRuns: 60 });

  assert.deepEqual(await sentBytes(copying), { sendfile: 0, copy: recordBytes });
  const after = await sentBytes(direct);
  const [sendfile = 0, copy = 0] = ["sendfile", "copy"].map((path) => (after[path] ?? 0) - (before[path] ?? 0));
  assert.equal(sendfile + copy, recordBytes);
  assert(sendfile > recordBytes / 2, `${sendfile} of ${recordBytes} bytes by sendfile`);
});

test("a consumer over TLS gets its records without sendfile", async () => {
  await using node = await startNode({ topics: { t: 1 }, metricsPort: 0, tls: true });
  await using kafka = new Kafka(node.clientOptions);
  const value = randomBytes(500_000);
  await kafka.producer().send("t", { value });
  for await (const record of kafka.consumer({ topics: "t", from: "earliest" })) {
    assert.deepEqual(Buffer.from(record.value ?? []), value);
    break;
  }
  const { sendfile, copy = 0 } = await sentBytes(node);
  assert.deepEqual([sendfile, copy > value.length], [0, true]);
});
