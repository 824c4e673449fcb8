/** Scrolling back and forth neither repeats nor skips a record, however many were dropped meanwhile. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RecordPage } from "../../../../../server/operations/records/read-records.ts";
import type { PartitionPosition, RecordDto } from "../../../../../server/records/to-record-dto.ts";
import {
  addNewerRecords,
  addOlderRecords,
  emptyRecordWindow,
  type LoadedRecordWindow,
  windowRecordsMax,
} from "./record-window.ts";

/** Partition 0 has every third record. */
const log = Array.from({ length: 9000 }, (_, at): RecordDto => {
  const partition = at % 3 === 0 ? 0 : 1;
  const offset = partition === 0 ? at / 3 : at - Math.floor(at / 3) - 1;
  return {
    partition,
    offset,
    timestamp: at,
    timestampType: "create",
    key: null,
    value: null,
    headers: [],
    headerCount: 0,
  };
});

function read(from: readonly PartitionPosition[], direction: "newer" | "older", limit: number): RecordPage {
  const offsets = new Map(from.map(({ partition, offset }) => [partition, offset]));
  const isNewer = ({ partition, offset }: RecordDto) => offset >= (offsets.get(partition) ?? 0);
  const left = log.filter((record) => isNewer(record) === (direction === "newer"));
  const records = direction === "newer" ? left.slice(0, limit) : left.slice(-limit);
  const next = from.map(({ partition, offset }) => {
    const own = records.filter((record) => record.partition === partition);
    const edge = direction === "newer" ? own.at(-1) : own[0];
    if (edge === undefined) return { partition, offset };
    return { partition, offset: direction === "newer" ? edge.offset + 1 : edge.offset };
  });
  return { records, next, isAtEnd: records.length === left.length };
}

const older = (window: LoadedRecordWindow) => addOlderRecords(window, read(window.older, "older", 300));
const newer = (window: LoadedRecordWindow) => addNewerRecords(window, read(window.newer, "newer", 300));
const timesOf = ({ records }: LoadedRecordWindow) => records.map(({ timestamp }) => timestamp);

function assertWhole(window: LoadedRecordWindow): void {
  const [first = 0] = timesOf(window);
  assert.deepEqual(
    timesOf(window),
    Array.from(window.records, (_, at) => first + at),
  );
  assert.ok(window.records.length <= windowRecordsMax);
}

test("the record list can page to the start and the end of a log while it keeps only a limited number of records loaded", () => {
  let window = emptyRecordWindow([
    { partition: 0, offset: 1000 },
    { partition: 1, offset: 2000 },
  ]);
  for (let step = 0; step < 12; step++) window = older(window);
  assertWhole(window);
  assert.deepEqual([window.isAtStart, timesOf(window)[0], window.serial], [true, 0, -3000]);
  for (let step = 0; step < 40; step++) {
    window = newer(window);
    assertWhole(window);
    assert.equal(timesOf(window)[0], window.serial + 3000);
  }
  assert.deepEqual([window.isAtEnd, window.isAtStart, timesOf(window).at(-1)], [true, false, 8999]);
  for (let step = 0; step < 40; step++) window = older(window);
  assertWhole(window);
  assert.deepEqual([window.isAtEnd, window.isAtStart, window.serial], [false, true, -3000]);
});
