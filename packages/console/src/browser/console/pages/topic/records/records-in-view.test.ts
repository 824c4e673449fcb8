/** Each record keeps its row while the list grows, jumps and follows the end. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PartitionPosition, RecordDto } from "../../../../../server/records/to-record-dto.ts";
import { type RecordListApi, RecordListModel } from "./records-in-view.ts";
import { countRowsBeforePositions, recordListRowsMax } from "./rows.ts";

/** A partition whose length the test sets. */
class Log implements RecordListApi {
  end: number;
  readonly start: number;

  constructor(start: number, end: number) {
    this.start = start;
    this.end = end;
  }

  get bounds() {
    return new Map([[0, { start: this.start, end: this.end }]]);
  }

  async read([from]: readonly PartitionPosition[], direction: "newer" | "older", limit: number) {
    const at = from?.offset ?? 0;
    const low = direction === "newer" ? at : Math.max(this.start, at - limit);
    const high = direction === "newer" ? Math.min(this.end, at + limit) : at;
    const records = Array.from({ length: high - low }, (_, index) => recordAt(low + index));
    const next = direction === "newer" ? high : low;
    return {
      records,
      next: [{ partition: 0, offset: next }],
      isAtEnd: next === (direction === "newer" ? this.end : this.start),
    };
  }

  async find(_: readonly number[], at: "start" | "end" | { time: number } | { offset: number }) {
    const offset = at === "start" ? this.start : at === "end" ? this.end : "time" in at ? at.time : at.offset;
    return [{ partition: 0, offset }];
  }
}

function recordAt(offset: number): RecordDto {
  return {
    partition: 0,
    offset,
    timestamp: offset,
    timestampType: "create",
    key: null,
    value: null,
    headers: [],
    headerCount: 0,
  };
}

async function viewOf(log: Log): Promise<RecordListModel> {
  const view = new RecordListModel(log);
  view.grow(log.bounds);
  await view.jump("end");
  return view;
}

function rowOf(view: RecordListModel, offset: number): number {
  const { records, first } = view.rows();
  const at = records.findIndex((record) => record.offset === offset);
  assert.notEqual(at, -1, `${offset} is loaded`);
  return first + at;
}

test("scrolling the record list from the end to the start shows each record in the row for its offset", async () => {
  const log = new Log(1000, 6000);
  const view = await viewOf(log);
  assert.deepEqual([view.rows().total, view.rows().target.row, rowOf(view, 5999)], [5000, 5000, 4999]);
  while (!view.rows().isAtStart) await view.load("older");
  assert.deepEqual([rowOf(view, 1000), rowOf(view, 1500), view.rows().total, view.rows().moved], [0, 500, 5000, 0]);
});

test("the record list loads distant records by their row number", async () => {
  const log = new Log(0, 5000);
  const view = await viewOf(log);
  await view.jumpToRow(1200, async (count) => [{ partition: 0, offset: count }]);
  assert.equal(rowOf(view, 1200), 1200);
});

test("the record list reaches the first record of a topic that exceeds the list's row limit", async () => {
  const log = new Log(0, 10_000_000);
  const view = await viewOf(log);
  assert.equal(view.rows().total, recordListRowsMax);
  await view.jumpToRow(100, async () => [{ partition: 0, offset: 2500 }]);
  assert.equal(rowOf(view, 2500), 100 + view.rows().moved);
  while (!view.rows().isAtStart) await view.load("older");
  assert.equal(rowOf(view, 0), 0);
});

test("the record list counts new records until the user chooses to show them, and skips a large backlog", async () => {
  const log = new Log(0, 100);
  const view = await viewOf(log);
  log.end = 130;
  view.grow(log.bounds);
  assert.deepEqual([view.rows().waiting, view.rows().total], [30, 100]);
  await view.follow();
  assert.deepEqual([view.rows().waiting, rowOf(view, 129)], [0, 129]);
  log.end = 90_000;
  view.grow(log.bounds);
  await view.follow();
  assert.deepEqual([view.rows().waiting, rowOf(view, 89_999)], [0, 89_999]);
});

test("new records that arrive together with the result of a jump do not take the list back to the end", async () => {
  const log = new Log(0, 20_000);
  const view = await viewOf(log);
  await view.jump("start");
  await view.follow();
  assert.equal(rowOf(view, 0), 0);
  view.setAtBottom(true);
  await view.follow();
  assert.equal(rowOf(view, 19_999), 19_999);
});

test("the record list keeps up with a topic that grows during each request", async () => {
  const log = new Log(0, 100);
  const view = await viewOf(log);
  const { read } = log;
  log.read = async (...args) => {
    const page = await read.apply(log, args);
    log.end += 300;
    return args[1] === "newer" ? { ...page, isAtEnd: false } : page;
  };
  await view.jump("end");
  assert.deepEqual([view.rows().records.at(-1)?.offset, view.rows().target.row], [299, 300]);
  for (let second = 0; second < 20; second++) {
    log.end += 300;
    view.grow(log.bounds);
    await view.follow();
    const { isNearEnd, total, first, records } = view.rows();
    assert.deepEqual([isNearEnd, total], [true, first + records.length]);
  }
  assert.equal(view.rows().moved, 0);
});

test("the record list reports a failed request, and continues with the next request", async () => {
  const log = new Log(0, 1000);
  const view = await viewOf(log);
  const { read } = log;
  log.read = () => Promise.reject(new Error("no answer"));
  await view.load("older");
  assert.equal(view.rows().error?.message, "no answer");
  log.read = read;
  await view.load("older");
  assert.equal(view.rows().error, undefined);
  assert.equal(rowOf(view, 600), 600);
});

test("the record list of an empty topic has no rows", async () => {
  const view = await viewOf(new Log(7, 7));
  assert.deepEqual([view.rows().total, view.rows().isAtStart, view.rows().isAtEnd], [0, true, true]);
  assert.equal(countRowsBeforePositions(new Map()), 0);
});
