/** The memory and the fetches that reading a page backwards takes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { FetchedRecords } from "@samsa/client/internals";
import { buildRecordBatch } from "@samsa/protocol/records";
import { BackwardRecordSource } from "./backward-record-source.ts";

const bytesMax = 20_000;

/** Reads all records, each of which is a batch. Returns the most that were held at once, and the number of fetches. */
async function readAll(log: readonly (readonly [offset: number, valueBytes: number])[]) {
  const batches = log.map(([baseOffset, valueBytes]) => {
    const records = [{ timestamp: 1, key: null, value: Buffer.alloc(valueBytes) }];
    return { baseOffset, bytes: buildRecordBatch({ records, baseOffset }) };
  });
  let fetches = 0;
  const read = async (_: number, from: number, requestedBytes: number) => {
    fetches++;
    const later = batches.filter(({ baseOffset }) => baseOffset >= from).map(({ bytes }) => bytes);
    const bytes = Buffer.concat(later, Math.max(requestedBytes, later[0]?.length ?? 0));
    const sent = bytes.subarray(
      0,
      later.reduce((sum, { length }) => sum + length, 0),
    );
    return { from, bytes: sent, aborted: [], records: new FetchedRecords("log", sent, from) };
  };
  const reader = { read, bounds: () => assert.fail() };
  const before = (log.at(-1)?.[0] ?? 0) + 1;
  const source = new BackwardRecordSource({ reader, partition: 0, before, start: 0, count: 50, bytes: 1000, bytesMax });
  const offsets: number[] = [];
  let heldBytesMax = 0;
  for (await source.fill(); !source.isOver; await source.fill()) {
    let heldBytes = 0;
    for (; source.head !== undefined; source.take()) {
      offsets.unshift(source.head.offset);
      heldBytes += source.head.value?.length ?? 0;
    }
    heldBytesMax = Math.max(heldBytesMax, heldBytes);
  }
  assert.deepEqual(
    offsets,
    log.map(([offset]) => offset),
  );
  return { heldBytesMax, fetches };
}

const run = (first: number, length: number, valueBytes: number) =>
  Array.from({ length }, (_, index) => [first + index, valueBytes] as const);

test("reading backwards holds one fetch at most, also where the records become larger", async () => {
  const { heldBytesMax } = await readAll([...run(0, 40, 6000), ...run(40, 300, 1)]);
  assert(heldBytesMax <= bytesMax, `${heldBytesMax} bytes`);
});

test("reading backwards takes few fetches for small records before large ones, and for a wide gap", async () => {
  for (const log of [
    [...run(0, 1000, 1), ...run(1000, 3, 15_000)],
    [...run(0, 10, 1), ...run(1_000_000, 10, 6000)],
  ]) {
    const { fetches } = await readAll(log);
    assert(fetches < 30, `${fetches} fetches`);
  }
});
