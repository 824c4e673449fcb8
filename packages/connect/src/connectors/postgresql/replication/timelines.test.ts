/** Where the log of an offset and that of a server part. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PostgresOffset } from "../position.ts";
import { findSharedLogEnd, parseTimelineHistory, timelineToSourceOffset } from "./timelines.ts";

const history = parseTimelineHistory(
  4,
  "1\t0/100\tno recovery target specified\n\n# a comment\n2\t0/200\tbefore 2026-07-01 12:00:00+00\n",
);
const refused = parseTimelineHistory(4, undefined);
const on = (id: number, startLsn?: bigint): PostgresOffset => timelineToSourceOffset({ id, startLsn });

test("an offset of the current timeline shares the whole log, also if one side lacks the history", () => {
  for (const stored of [history, refused])
    for (const server of [history, refused])
      assert.equal(findSharedLogEnd(timelineToSourceOffset(stored.current), server, 0x50n), undefined);
});

test("an offset of an ancestor shares the log up to its fork, also after two failovers", () => {
  assert.equal(findSharedLogEnd(on(1, 0n), history, 0x50n), 0x100n);
  assert.equal(findSharedLogEnd(on(2, 0x100n), history, 0x50n), 0x200n);
});

test("an offset of a timeline that is not in the history shares the log up to the slot's position", () => {
  for (const stored of [on(3, 0x180n), on(5, 0x300n), on(4, 0x210n), on(2, 0x110n)])
    assert.equal(findSharedLogEnd(stored, history, 0x50n), 0x50n);
  assert.equal(findSharedLogEnd(on(2, 0x100n), refused, 0x150n), 0x150n);
});

test("an offset without a timeline shares the log up to the first fork from the slot's position on", () => {
  const ends = [0x50n, 0x100n, 0x101n, 0x201n].map((confirmedLsn) => findSharedLogEnd({}, history, confirmedLsn));
  assert.deepEqual(ends, [0x100n, 0x100n, 0x200n, undefined]);
  assert.equal(findSharedLogEnd({}, refused, 0x50n), undefined);
});
