/** Of whole batches a member gets what was acquired for it, and nothing acquired is left without a response. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildRecordBatch } from "@samsa/protocol/records";
import { KafkaError } from "../kafka-error.ts";
import { Acknowledgements } from "./acknowledgements.ts";
import { type AcquiredRange, AcquiredRecords } from "./acquired-records.ts";

/** A batch with a record at each of these offsets. */
function batch(...offsets: readonly number[]): Buffer {
  const [baseOffset = 0] = offsets;
  const records = offsets.map((offset) => ({
    offsetDelta: offset - baseOffset,
    timestamp: 0,
    key: null,
    value: Buffer.from(`record ${offset}`),
  }));
  return buildRecordBatch({ baseOffset, records });
}

/** The records that the member gets, and the acknowledgements for the others, in order. */
function transcript(records: readonly Buffer[], ranges: readonly AcquiredRange[]): string[] {
  const lines: string[] = [];
  const acquired = new AcquiredRecords({
    partition: "orders-0",
    records: Buffer.concat(records),
    ranges,
    acknowledge: ({ first, last, type }) => lines.push(`${first} to ${last}: ${["gap", "", "", "reject"][type]}`),
  });
  while (!acquired.isOver) {
    try {
      const taken = acquired.take();
      if (taken !== undefined) lines.push(`${taken.raw.value}, delivery ${taken.deliveryCount}`);
    } catch (error) {
      assert(KafkaError.is(error));
      lines.push(error.message);
    }
  }
  assert.equal(acquired.take(), undefined);
  assert.deepEqual(acquired.left, []);
  return lines;
}

test("a share consumer skips records that it has not acquired, and reports offsets without a record as gaps", () => {
  const ranges = [
    { first: 1, last: 2, deliveryCount: 1 },
    { first: 4, last: 9, deliveryCount: 3 },
  ];
  assert.deepEqual(transcript([batch(0, 1, 2, 3), batch(5, 6)], ranges), [
    "record 1, delivery 1",
    "record 2, delivery 1",
    "4 to 4: gap",
    "record 5, delivery 3",
    "record 6, delivery 3",
    "7 to 9: gap",
  ]);
});

test("a share consumer rejects the acquired records of a corrupt batch, and reads the next batch", () => {
  const damaged = batch(2, 3, 4);
  damaged.write("R", damaged.indexOf("record 3"));
  const lines = transcript([batch(0, 1), damaged, batch(5, 6)], [{ first: 1, last: 5, deliveryCount: 1 }]);
  const [first, rejected, reason, last, ...others] = lines;
  assert.deepEqual(
    [first, rejected, last, others],
    ["record 1, delivery 1", "2 to 4: reject", "record 5, delivery 1", []],
  );
  assert.match(reason ?? "", /^records of orders-0 are corrupt from offset 2 on/);
});

test("a share consumer merges its acknowledgements into as few ranges as possible, sorted by offset", () => {
  const acks = new Acknowledgements();
  for (const offset of [4, 5, 2, 3, 0]) acks.add({ first: offset, last: offset, type: 1 });
  acks.add({ first: 1, last: 1, type: 2 });
  assert.deepEqual(acks.ranges, [
    { first: 0, last: 0, type: 1 },
    { first: 1, last: 1, type: 2 },
    { first: 2, last: 5, type: 1 },
  ]);
});
