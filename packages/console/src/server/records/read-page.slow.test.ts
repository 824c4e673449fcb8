/**
 * Pages back and forth through random logs with random page sizes, and compares each page with what a consumer reads.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compression } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { type FakeLogEvent, FakePartition, FakeReader, type FakeRecord } from "../testing/fake-log.ts";
import { arbitraryLogEvent } from "../testing/log-steps.ts";
import { openRecordSources } from "./open-record-sources.ts";
import { type PagingDirection, readRecordPage } from "./read-page.ts";

const plainRecords = {
  records: [0, 1].map((timestamp) => ({ timestamp, isCompacted: false })),
  producerId: 0,
  compression: compression.NONE,
  leavesHeader: false,
};

type Move =
  | { readonly direction: PagingDirection; readonly limit: number }
  | { readonly partition: number; readonly grows: number }
  | { readonly partition: number; readonly deletes: number };

const partition = fc.nat(3);
const page = fc.record({
  direction: fc.constantFrom<PagingDirection>("newer", "older"),
  limit: fc.integer({ min: 1, max: 9 }),
});
const move: fc.Arbitrary<Move> = fc.oneof(
  { weight: 5, arbitrary: page },
  { weight: 2, arbitrary: fc.record({ partition, grows: fc.integer({ min: 1, max: 5 }) }) },
  { weight: 1, arbitrary: fc.record({ partition, deletes: fc.integer({ min: 1, max: 10 }) }) },
);

/** The specification of the merge: the next record or its successor has the lowest timestamp, then the lowest partition. */
function merged(logs: readonly (readonly FakeRecord[])[], direction: PagingDirection): FakeRecord[] {
  const sign = direction === "newer" ? 1 : -1;
  const left = logs.map((log) => (direction === "newer" ? [...log] : log.toReversed()));
  const all: FakeRecord[] = [];
  for (;;) {
    const heads = left.flatMap(([head, following = head]) =>
      head && following ? [{ head, time: Math.min(sign * head.timestamp, sign * following.timestamp) }] : [],
    );
    const next = heads.toSorted((a, b) => a.time - b.time || sign * (a.head.partition - b.head.partition))[0]?.head;
    if (next === undefined) return all;
    all.push(next);
    left[next.partition]?.shift();
  }
}

test("paging through records in both directions matches what a consumer reads, despite concurrent writes and deletions", async () => {
  const logs = fc.array(fc.array(arbitraryLogEvent, { maxLength: 15, size: "max" }), { minLength: 1, maxLength: 4 });
  const moves = fc.array(move, { minLength: 1, maxLength: 30, size: "max" });
  const walk = async (
    steps: readonly FakeLogEvent[][],
    done: readonly Move[],
    bytesMax: number,
    isGrowing: boolean,
  ) => {
    const partitions = steps.map((each, index) => new FakePartition(index, each));
    for (const each of partitions) each.grow(5);
    const reader = new FakeReader(partitions, bytesMax, isGrowing);
    let from = partitions.map((each) => ({ partition: each.partition, offset: 0 }));
    for (const each of done) {
      if ("grows" in each) partitions[each.partition]?.grow(each.grows);
      else if ("deletes" in each) {
        const log = partitions[each.partition];
        if (log !== undefined) log.start = Math.min(log.end, log.start + each.deletes);
      } else {
        const { direction, limit } = each;
        const isAhead = ({ partition: of, offset }: FakeRecord) =>
          offset >= (from[of]?.offset ?? 0) === (direction === "newer");
        const ahead = partitions.map(({ readable }) => readable.filter(isAhead));
        const expected = merged(ahead, direction);
        const sources = await openRecordSources(reader, { from, direction, count: limit });
        const { records: taken, next, isAtEnd } = await readRecordPage(sources, direction, limit);
        const inOrder = direction === "newer" ? taken : taken.toReversed();
        assert.deepEqual(
          inOrder.map(({ partition: of, record }) => [of, record.offset, record.timestamp]),
          expected.slice(0, limit).map((record) => [record.partition, record.offset, record.timestamp]),
        );
        assert.equal(isAtEnd, expected.length <= limit);
        from = [...next];
        // Records ahead that were not returned are still ahead.
        assert.deepEqual(ahead.flat().filter(isAhead).length, Math.max(0, expected.length - limit));
      }
    }
  };
  await fc.assert(fc.property(logs, moves, fc.integer({ min: 1, max: 600 }), fc.boolean(), walk), {
    numRuns: 500,
  });
});

test("a page of records returns the records before a corrupt batch, and then the error", async () => {
  const partition = new FakePartition(0, [plainRecords, plainRecords]);
  partition.grow(2);
  const reader = new FakeReader([partition], 1, false);
  const damaged = {
    bounds: (partitions: readonly number[]) => reader.bounds(partitions),
    read: async (of: number, offset: number) => {
      const reading = await reader.read(of, offset);
      if (offset >= 2) reading?.bytes.fill(0, 61);
      return reading;
    },
  };
  const read = async (offset: number) => {
    const from = [{ partition: 0, offset }];
    return readRecordPage(await openRecordSources(damaged, { from, direction: "newer", count: 9 }), "newer", 9);
  };
  const { records, isAtEnd } = await read(0);
  assert.deepEqual([records.length, isAtEnd], [2, false]);
  await assert.rejects(read(2), { code: "CORRUPT_MESSAGE" });
});
