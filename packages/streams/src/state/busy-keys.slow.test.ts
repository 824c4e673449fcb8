/** The work for a record does not grow with the history of its key, in memory or on disk. Expired rows cost no write. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { json, text } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { assertGrowth } from "@samsa/env/simulated";
import { type FixtureInput, TaskFixture } from "../../tools/task-fixture.ts";
import { Builder, type BuilderOptions, type Stream, session, tumbling, type WindowStore } from "../index.ts";
import { openDiskStorage } from "./disk-storage.ts";
import { LmdbStoreTable } from "./disk-table.ts";
import { RowHashTable } from "./row-table.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-busy-"));
const storage = await openDiskStorage({ ...createRealWorld({ logger: silentLogger }), directory, changedBytesMax: 0 });
after(async () => {
  await storage.close();
  rmSync(directory, { recursive: true, force: true });
});

type Numbers = Stream<string, number>;
const numbers = json<number>();
const work = { lookups: 0, decodings: 0 };
let taskCount = 0;

// Each row that a scan passes is looked up in memory. A mock would keep all calls.
const { get } = RowHashTable.prototype;
RowHashTable.prototype.get = function (key) {
  work.lookups++;
  return get.call(this, key);
};
after(() => Object.assign(RowHashTable.prototype, { get }));

async function start(build: (a: Numbers, b: Numbers) => unknown, options: BuilderOptions<string, number> = {}) {
  const decode = (bytes: Buffer): number => {
    work.decodings++;
    return numbers.decode(bytes);
  };
  const builder = new Builder({ key: text, value: { ...numbers, decode }, ...options });
  build(builder.stream("a"), builder.stream("b"));
  const state = await storage.openTask(`0_${taskCount++}`);
  const fixture = new TaskFixture(builder.topology, { openRows: (name, store) => state.openRows(name, store) });
  const merge = async (): Promise<void> => {
    fixture.commit();
    state.commit(new Map());
    await state.room();
  };
  return { fixture, state, merge };
}

interface Workload {
  readonly build: (a: Numbers, b: Numbers, size: number) => unknown;
  readonly inputs: (index: number, size: number) => FixtureInput[];
  readonly options?: BuilderOptions<string, number>;
}

const sessions = (a: Numbers) =>
  a
    .groupByKey()
    .window(session({ gapMs: 5, graceMs: 1e6 }))
    .count();
const longSession: Workload = { build: sessions, inputs: (index) => [["a", "k", 1, index]] };
const earlierSessions: Workload = { build: sessions, inputs: (index, size) => [["a", "k", 1, 10 * (size - index)]] };
const workloads: Record<string, Workload> = {
  "one long session": longSession,
  "one long cached session": { ...longSession, options: { cacheBytes: 1e7 } },
  "sessions that arrive backwards": earlierSessions,
  "cached sessions that arrive backwards": { ...earlierSessions, options: { cacheBytes: 1e7 } },
  "a join of streams with one key": {
    build: (a, b) => a.join(b, (one) => one, { withinMs: 2, graceMs: 1e6 }),
    inputs: (index) => [[index % 2 === 0 ? "a" : "b", "k", 1, index]],
  },
  "unmatched records that expire by a watermark": {
    build: (a, b, size) => a.leftJoin(b, (one) => one, { withinMs: size / 2, graceMs: 0 }),
    inputs: (index) => [
      ["a", "k", 1, index],
      ["b", "other", 1, index],
    ],
    options: { watermarks: true },
  },
  "unmatched records with one timestamp": {
    build: (a, b) => a.leftJoin(b, (one) => one, { withinMs: 2, graceMs: 0 }),
    inputs: () => [["a", "k", 1, 0]],
  },
  "a foreign key whose rows come and go": {
    build: (a, b) => a.toTable().join(b.toTable(), (one) => one, { on: () => "k" }),
    inputs: (index) => [
      ["a", `${index}`, 1],
      ["b", "k", index],
      ["a", `${index}`, null],
    ],
  },
};

for (const [name, { build, inputs, options }] of Object.entries(workloads))
  test(`the work is linear in the number of records for ${name}`, async () => {
    const count = async (size: number): Promise<typeof work> => {
      const { fixture, state, merge } = await start((a, b) => build(a, b, size), options);
      Object.assign(work, { lookups: 0, decodings: 0 });
      for (let index = 0; index < size; index++) {
        for (const input of inputs(index, size)) fixture.send(...input);
        if (index === size / 2) await merge();
      }
      await state.close();
      return { ...work };
    };
    await assertGrowth(80, count, { lookups: "linear", decodings: "linear" });
  });

const windows = (a: Numbers) =>
  a
    .groupByKey()
    .window(tumbling({ sizeMs: 10, graceMs: 0 }))
    .count({ store: "counts" })
    .toStream()
    .to("out", { value: numbers });

for (const [options, written] of [
  [{}, 9],
  [{ watermarks: false }, 3],
] as const)
  test(`new windows are not looked up on disk, and those that have expired in memory are not written: ${JSON.stringify(options)}`, async (t) => {
    const reads = t.mock.method(LmdbStoreTable.prototype, "get");
    const writes = t.mock.method(LmdbStoreTable.prototype, "set");
    const { fixture, state, merge } = await start(windows, options);
    for (let index = 0; index < 100; index++) {
      fixture.send("a", "k", 1, 10 * index);
      if (index % 50 === 49) await merge();
    }
    await state.close();
    assert.deepEqual([reads.mock.callCount(), writes.mock.callCount()], [0, written]);
  });

test("a window stays on disk if only an aborted record has expired it", async () => {
  const { fixture, state, merge } = await start(windows);
  fixture.send("a", "k", 1, 100);
  await merge();
  fixture.send("a", "other", 1, 100);
  const merging = merge();
  fixture.send("a", "k", 1, 101);
  fixture.send("a", "k", 1, 500);
  await merging;
  state.abort();
  fixture.crash();
  assert.deepEqual(
    fixture.lines("out").map((line) => line.at(-1)),
    ["1", "1", "2", "1"],
  );
  await state.close();
});

test("all open windows are found on disk after a scan has removed the expired ones, also with long keys", async () => {
  const keys = Array.from({ length: 600 }, (_, index) => String(index).padStart(index % 100 === 0 ? 2000 : 0));
  const { fixture, state, merge } = await start(windows);
  for (const timeMs of [100, 200, 201]) {
    for (const key of keys) fixture.send("a", key, 1, timeMs);
    await merge();
  }
  assert.equal(fixture.lines("out").filter((line) => line.endsWith("=2")).length, keys.length);
  assert.equal([...(fixture.task.store("counts") as WindowStore<string, number>).windows()].length, keys.length);
  await state.close();
});

test("scans pass deleted rows on disk only once, and find those that are set again or reverted", async () => {
  const state = await storage.openTask(`0_${taskCount++}`);
  const definition = { key: text, value: text, changelog: { cleanup: "compact" }, open: () => ({}) } as const;
  const rows = state.openRows("rows", { ...definition, groupBytes: () => 0 });
  const row = { value: Buffer.of(1), timestamp: 0 };
  const between = (first: number, last: number): unknown[] =>
    rows.between(Buffer.of(first), Buffer.of(last)).map(([key]) => key[0]);
  const ends = (): unknown[] => [between(1, 200)[0], rows.lastBetween(Buffer.of(0), Buffer.of(199))?.[0][0]];
  const merge = async (): Promise<void> => {
    state.commit(new Map());
    await state.room();
  };
  const deleteAndScan = (): void => {
    for (let key = 1; key < 200; key++) rows.set(Buffer.of(key), null);
    assert.deepEqual(ends(), [200, 0]);
  };
  for (let key = 0; key <= 200; key++) rows.set(Buffer.of(key), row);
  await merge();
  deleteAndScan();
  work.lookups = 0;
  assert.deepEqual([ends(), between(1, 50)], [[200, 0], []]);
  assert.ok(work.lookups < 30, `${work.lookups} lookups`);
  state.abort();
  rows.set(Buffer.of(1), null);
  assert.deepEqual(ends(), [2, 199]);
  deleteAndScan();
  rows.set(Buffer.of(100), row);
  assert.deepEqual(ends(), [100, 100]);
  rows.set(Buffer.of(1), row);
  await merge();
  rows.set(Buffer.of(1), null);
  assert.deepEqual(ends(), [100, 100]);
  await state.close();
});
