/** What the record cache saves, its limit, and its errors. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json, text, type ValueType } from "@samsa/client";
import { TaskFixture } from "../../../tools/task-fixture.ts";
import { Builder, test as drive, type Stream, session } from "../../index.ts";
import type { StepError } from "../../runtime/step-error.ts";
import type { StreamTaskContext } from "../../runtime/task.ts";

type Numbers = Stream<string, number>;
const types = { key: text, value: json<number>() };

function start(
  build: (input: Numbers) => void,
  options: Partial<StreamTaskContext> = {},
  cacheBytes = 1_000_000,
): TaskFixture {
  const builder = new Builder({ ...types, cacheBytes });
  build(builder.stream("in"));
  return new TaskFixture(builder.topology, options);
}

const counts = (input: Numbers): Numbers => input.groupByKey().count().toStream();

function collect(input: Numbers, value: ValueType<number[]> = json()): void {
  const add = (list: number[], next: number): number[] => {
    list.push(next);
    if (next < 0) throw new Error("negative");
    return list;
  };
  input
    .groupByKey()
    .aggregate((): number[] => [], add, { store: "lists", value })
    .toStream()
    .to("out");
}

test("a commit emits one result for each key, in the order of the last updates", () => {
  const fixture = start((input) => counts(input).to("out", types));
  for (const key of "abcab") fixture.send("in", key, 1);
  assert.deepEqual(fixture.written, []);
  assert(fixture.task.hasUnsentResults);
  fixture.commit();
  assert.deepEqual(fixture.lines("out"), ["c=1", "a=2", "b=2"]);
  assert(!fixture.task.hasUnsentResults);
});

test("a thousand updates of a cached total need twelve encodings and one write", () => {
  let encodings = 0;
  const encode = (list: number[]): string => {
    encodings++;
    return JSON.stringify(list);
  };
  const fixture = start((input) => collect(input, { ...json<number[]>(), encode }), { stopsAtBadRecord: true });
  for (let count = 0; count < 1000; count++) fixture.send("in", "a", 1);
  fixture.commit();
  assert.equal(encodings, 12);
  assert.equal(fixture.lines("app-lists-changelog").length, 1);
});

test("a growing session gets a tombstone only for the key that was emitted", () => {
  const fixture = start((input) =>
    input
      .groupByKey()
      .window(session({ gapMs: 10, graceMs: 0 }))
      .count()
      .toStream()
      .rekey((_, { endMs }) => String(endMs))
      .to("out", types),
  );
  for (let timeMs = 1; timeMs <= 6; timeMs++) {
    fixture.send("in", "a", 1, timeMs);
    if (timeMs % 3 === 0) fixture.commit();
  }
  assert.deepEqual(fixture.lines("out"), ["3=3", "3=null", "6=6"]);
});

test("a task flushes its cache when many keys or one large total fill its part", () => {
  const options = { stopsAtBadRecord: true, cachingTaskCount: () => 10 };
  const [many, one] = [start(collect, options, 30_000), start(collect, options, 30_000)];
  for (let key = 0; key < 15; key++) many.send("in", String(key), 1);
  assert.equal(many.lines("out").length, 10);
  for (let count = 0; count < 256; count++) one.send("in", "a", 1e15);
  assert.equal(one.lines("out").length, 1);
});

test("keys with the same bytes share a cached total", () => {
  const key = { ...text, encode: (name: string) => name.toLowerCase() };
  const fixture = start((input) => input.groupByKey().count({ key }).toStream().to("out", types));
  for (const name of "aAa") fixture.send("in", name, 1);
  fixture.commit();
  assert.deepEqual(fixture.lines("out"), ["a=3"]);
});

test("a skipped record leaves a cached total unchanged, whether the aggregator or the changelog refuses it", () => {
  const fixture = start(collect, {
    limits: { refusalOf: (_, bytes) => (bytes > 12 ? new Error("large") : undefined) },
  });
  for (const value of [1, 2, 3]) fixture.send("in", "a", value);
  for (const value of [-1, 1e9]) {
    assert.throws(() => fixture.send("in", "a", value), /at offset .*(negative|large)/);
    fixture.task.skip();
  }
  fixture.commit();
  assert.deepEqual(fixture.lines("out"), ["a=[1,2,3]"]);
});

test("a task that stops at a failed aggregator does not commit its half-changed total", () => {
  const fixture = start(collect, { stopsAtBadRecord: true });
  for (const value of [1, 2, 3]) fixture.send("in", "a", value);
  assert.throws(() => fixture.send("in", "a", -1), /negative/);
  assert.throws(() => fixture.task.prepareCommit(), /negative/);
  assert.deepEqual(fixture.written, []);
});

const failForB = (input: Numbers): void =>
  counts(input)
    .peek((_, key) => assert(key !== "b", "no b"))
    .to("out", types);

test("an error after an eviction skips only its result, and blames no record", () => {
  const errors: StepError[] = [];
  const fixture = start(failForB, { handleFailure: (error) => errors.push(error) }, 800);
  for (const key of "abc") fixture.send("in", key, 1);
  assert.deepEqual(fixture.lines("out"), ["a=1", "c=1"]);
  assert.deepEqual(
    errors.map(({ record }) => record),
    [undefined],
  );
  assert.match(errors[0]?.message ?? "", /failed for a cached result: no b/);
});

test("no commit follows a flush that has ended the application", () => {
  const fixture = start(failForB);
  for (const key of "abc") fixture.send("in", key, 1);
  for (let count = 0; count < 2; count++) assert.throws(() => fixture.commit(), /cannot flush its cache.*no b/);
});

test("a commit waits for an evicted result that is in an asynchronous step", async () => {
  const fixture = start(
    (input) =>
      counts(input)
        .peek(async () => {})
        .to("out", types),
    { unfinishedMax: () => 2 },
  );
  for (const key of "ab") fixture.send("in", key, 1);
  assert(!fixture.task.isDrained);
  assert.equal(fixture.task.prepareCommit(), false);
  await fixture.task.drained();
  assert.equal(fixture.task.prepareCommit(), true);
  assert.deepEqual(fixture.lines("out"), ["a=1", "b=1"]);
});

test("no commit follows an evicted result whose asynchronous step has failed", async () => {
  const fixture = start((input) => counts(input).forEach(async () => assert.fail("down")), {}, 1);
  fixture.send("in", "a", 1);
  await assert.rejects(fixture.task.drained(), /down/);
  assert.throws(() => fixture.task.prepareCommit(), /down/);
});

test("the test driver flushes the cache after each record, with its headers", async () => {
  const builder = new Builder({ ...types, cacheBytes: 10_000 });
  const totals = builder
    .stream("in")
    .flatMapValues((value) => [value, value])
    .groupByKey()
    .count();
  totals.toStream().to("out");
  const driver = drive(builder);
  const headers = [{ key: "trace", value: "1" }];
  driver.topic("in").send({ key: "a", value: 1, timestamp: 7, headers });
  assert.deepEqual(driver.read("out"), [{ key: "a", value: 2, timestamp: 7, headers }]);
  assert.equal(await driver.view(totals.view).get("a"), 2);
  assert.throws(() => new Builder({ cacheBytes: -1 }), /cacheBytes/);
});
