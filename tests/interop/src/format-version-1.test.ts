/**
 * The data of the first release opens completely and unchanged. `fixtures/format-version-1` is a directory that it
 * wrote and closed cleanly; it must never be regenerated.
 */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { startNode } from "samsa";

const fixture = join(import.meta.dirname, "..", "fixtures", "format-version-1");
const directory = mkdtempSync(join(tmpdir(), "samsa-format-"));
after(() => rmSync(directory, { recursive: true, force: true }));

const codecs = ["none", "gzip", "snappy", "lz4", "zstd"];
const orders = codecs.flatMap((codec) =>
  Array.from({ length: 5 }, (_, number) => ({
    key: `${codec} ${number}`,
    value: `order ${number} by ${codec}`,
    codec,
  })),
);

test("a data directory of format version 1 opens with all its data, and accepts new records", async () => {
  cpSync(fixture, directory, { recursive: true });
  await using node = await startNode({ directory });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  for (const partition of [0, 1]) {
    const found = [];
    const partitions = [{ topic: "orders", partition, offset: 0 }];
    for await (const record of kafka.consumer({ partitions, key: text, value: text })) {
      const { key, value, offset, timestamp } = record;
      assert.equal(offset, found.length);
      assert.equal(timestamp, 1_750_000_000_000);
      found.push({ key, value, codec: String(record.headers.codec) });
      if (found.length === orders.length) break;
    }
    assert.deepEqual(found, orders);
  }
  const next = await kafka.producer().send("orders", { partition: 1, value: "one more" });
  assert.equal(next.offset, orders.length);
  const last = await kafka.producer().send("customers", { key: "c0", value: "customer 6" });
  assert.equal(last.offset, 6);
});

test("starting a node leaves the records of format version 1 unchanged, byte for byte", () => {
  for (const log of ["orders-0", "orders-1", "customers-0"]) {
    const file = join(log, "00000000000000000000.log");
    const before = readFileSync(join(fixture, file));
    assert.deepEqual(readFileSync(join(directory, file)).subarray(0, before.length), before);
  }
});
