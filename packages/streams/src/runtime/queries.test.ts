/** Queries of tables from outside the topology. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError, text } from "@samsa/client";
import { Builder, test as drive, session, tumbling, type View, versionedStore } from "../index.ts";

const texts = { key: text, value: text };

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = [];
  for await (const item of items) list.push(item);
  return list;
}

function isRefused(what: RegExp): (error: unknown) => boolean {
  return (error) => KafkaError.is(error) && error.code === "BAD_OPTION" && what.test(error.message);
}

test("interactive queries read a table's rows by key and by range", async () => {
  const builder = new Builder();
  const { view } = builder.table("in", texts);
  const driver = drive(builder);
  for (const key of ["b", "a", "d", "c"]) driver.topic("in").send({ key, value: key + key });
  driver.topic("in").send({ key: "c", value: null });
  const rows = driver.view(view);
  assert.equal(await rows.get("a"), "aa");
  assert.equal(await rows.get("c"), null);
  assert.deepEqual(await all(rows.range({ from: "b" })), [
    ["b", "bb"],
    ["d", "dd"],
  ]);
  assert.deepEqual(await all(rows.range({ to: "b", isReversed: true })), [
    ["b", "bb"],
    ["a", "aa"],
  ]);
  assert.equal(await rows.approximateCount(), 3);
  driver.topic("in").send({ key: "e", value: "ee", timestamp: 5 });
  assert.deepEqual(await rows.withTimes().get("e"), { value: "ee", timestamp: 5 });
  assert.deepEqual(await all(rows.withTimes().range({ from: "e" })), [["e", { value: "ee", timestamp: 5 }]]);
  await assert.rejects(rows.versions({ asOfMs: 0 }).get("a"), isRefused(/keeps no versions/));
});

test("interactive queries read a key's windows and sessions by time", async () => {
  const builder = new Builder();
  const byKey = builder.stream("in", texts).groupByKey();
  const windows = byKey.window(tumbling({ sizeMs: 10, graceMs: 100 })).count().view;
  const sessions = byKey.window(session({ gapMs: 5, graceMs: 100 })).count().view;
  const driver = drive(builder);
  for (const timestamp of [1, 4, 12, 25]) driver.topic("in").send({ key: "a", value: "x", timestamp });
  driver.topic("in").send({ key: "b", value: "x", timestamp: 12 });
  const window = (startMs: number, endMs: number) => ({ key: "a", startMs, endMs });
  assert.deepEqual(await all(driver.view(windows).windows("a", { fromMs: 10 })), [
    [window(10, 20), 1],
    [window(20, 30), 1],
  ]);
  assert.deepEqual(await all(driver.view(windows).windows("a", { toMs: 9 })), [[window(0, 10), 2]]);
  assert.equal(await driver.view(windows).get(window(0, 10)), 2);
  assert.equal((await all(driver.view(windows).range())).length, 4);
  assert.deepEqual(await all(driver.view(sessions).windows("a", { toMs: 12 })), [
    [window(1, 4), 2],
    [window(12, 12), 1],
  ]);
});

test("a versioned store can be queried as of a timestamp", async () => {
  const builder = new Builder();
  const versions = builder.store("versions", versionedStore(texts, 100));
  builder.stream("in", texts).process(
    () => ({
      process({ key, value, timestamp }, { store }) {
        store(versions).put(key, value, timestamp);
      },
    }),
    { stores: [versions] },
  );
  const driver = drive(builder);
  for (const timestamp of [10, 30, 20]) driver.topic("in").send({ key: "a", value: String(timestamp), timestamp });
  const view: View<string, string> = { store: "versions" };
  const rows = driver.view(view);
  assert.equal(await rows.get("a"), "30");
  assert.equal(await rows.versions({ asOfMs: 29 }).get("a"), "20");
  assert.equal(await rows.versions({ asOfMs: 9 }).get("a"), null);
  assert.deepEqual(await all(rows.range()), [["a", "30"]]);
});

test("a subscriber to a state store gets each change, and a slow subscriber gets an error", async () => {
  const builder = new Builder();
  const { view } = builder.table("in", texts);
  const driver = drive(builder);
  const input = driver.topic("in");
  input.send({ key: "a", value: "1" });
  const changes = driver.view(view).changes();
  for (const value of ["2", null, "3"]) input.send({ key: "a", value });
  for (const [old, value] of [
    ["1", "2"],
    ["2", null],
    [null, "3"],
  ])
    assert.deepEqual((await changes.next()).value, { key: "a", old, value });
  const next = changes.next();
  driver.topic("in").send({ key: "b", value: "4" });
  assert.deepEqual((await next).value, { key: "b", old: null, value: "4" });
  for (let count = 0; count <= 10_000; count++) input.send({ key: "a", value: String(count) });
  await assert.rejects(all(changes), (error) => KafkaError.is(error) && /read too slowly: 10000/.test(error.message));
  const last = driver.view(view).changes().next();
  await driver.close();
  assert.deepEqual(await last, { value: undefined, done: true });
  assert.deepEqual(await driver.view(view).changes().next(), { value: undefined, done: true }, "who comes too late");
});

test("a table without a store cannot be queried", () => {
  const mapped = new Builder().table("in", texts).mapValues((value) => value.length);
  assert.throws(() => mapped.view, isRefused(/cannot be queried, because it is not materialized/));
});

test("a misspelt option is refused in a read, in the watermarks and in a cogroup with windows", async () => {
  const builder = new Builder(texts);
  const byKey = builder.stream("in").groupByKey();
  const windows = tumbling({ sizeMs: 10, graceMs: 0 });
  const { view } = byKey.window(windows).count();
  const rows = drive(builder).view(view);
  assert.throws(() => rows.range({ reversed: true } as never), isRefused(/no field reversed/));
  await assert.rejects(rows.windows("a", { fromMS: 1 } as never).next(), isRefused(/did you mean fromMs/));
  assert.throws(() => rows.versions({ asOf: 1 } as never), isRefused(/no field asOf/));
  assert.throws(() => new Builder({ watermarks: { idleMS: 1 } as never }), isRefused(/did you mean idleMs/));
  const cogrouped = byKey.cogroup((sum: number) => sum + 1).window(windows);
  assert.throws(() => cogrouped.aggregate(() => 0, { stor: "sums" } as never), isRefused(/did you mean store/));
});
