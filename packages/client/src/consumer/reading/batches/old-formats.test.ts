/**
 * Records of the formats from before Kafka 0.11, which old topics still have. Apache Kafka's own classes wrote these,
 * and they are read like all others.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { buildRecordBatch } from "@samsa/protocol/records";
import { FetchedRecords } from "../../fetched-records.ts";
import { nextFetchOffset } from "./batch-bounds.ts";
import type { RawRecord } from "./raw-record.ts";

interface Fixture {
  readonly name: string;
  readonly bytes: string;
  readonly batches: readonly {
    readonly magic: number;
    readonly records: readonly { readonly offset: number; readonly timestamp: string }[];
  }[];
}

const file = new URL("../../../../../protocol/src/records/fixtures/kafka-batches.json", import.meta.url);
const fixtures = (JSON.parse(readFileSync(file, "utf8")) as Fixture[]).filter(
  ({ batches }) => (batches[0]?.magic ?? 2) < 2,
);

function takeAll(records: Buffer, offset: number): RawRecord[] {
  const fetched = new FetchedRecords("old-0", records, offset);
  const all: RawRecord[] = [];
  for (let taken = fetched.take(); taken.length > 0; taken = fetched.take()) all.push(...taken);
  assert.equal(fetched.nextOffset, nextFetchOffset(records, offset), "the next fetch begins behind them");
  return all;
}

for (const { name, bytes, batches } of fixtures) {
  test(`the consumer reads records in an old message format: ${name}`, () => {
    const records = Buffer.from(bytes, "base64");
    const expected = batches.flatMap((batch) => batch.records);
    const found = takeAll(records, 0);
    assert.deepEqual(
      found.map(({ offset, timestamp }) => ({ offset, timestamp: String(timestamp) })),
      expected.map(({ offset, timestamp }) => ({ offset, timestamp })),
    );
    const last = expected.at(-1)?.offset ?? 0;
    assert.deepEqual(
      takeAll(records, last).map(({ offset }) => offset),
      [last],
      "nothing below the offset that was asked for",
    );
    const newer = buildRecordBatch({
      baseOffset: last + 1,
      records: [{ timestamp: 0, key: null, value: Buffer.from("new") }],
    });
    const mixed = takeAll(Buffer.concat([records, newer, records.subarray(0, 20)]), 0);
    assert.deepEqual([mixed.length, mixed.at(-1)?.value?.toString()], [expected.length + 1, "new"]);
  });
}
