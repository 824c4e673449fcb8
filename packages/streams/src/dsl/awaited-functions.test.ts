/** Functions whose results are not needed may be asynchronous. They are awaited, one after the other. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { int64, text } from "@samsa/client";
import { Builder, keyValueStore, test as testDriver } from "../index.ts";
import type { TestDriver } from "../testing/test-driver.ts";

const texts = { key: text, value: text };

function send(driver: TestDriver, ...values: string[]): void {
  for (const [timestamp, value] of values.entries()) driver.topic("in").send({ key: value[0], value, timestamp });
}

/** Longer values wait longer. */
async function work(value: string): Promise<void> {
  for (const _ of value) await setImmediate();
  if (value.endsWith("!")) throw new Error(`${value} is refused`);
}

const valuesOf = (driver: TestDriver): unknown[] => driver.read("out").map(({ value }) => value);

test("forEach and peek await their function, and keep the order of records", async () => {
  const builder = new Builder(texts);
  const events: string[] = [];
  const note = (step: string) => async (value: string) => {
    await work(value);
    events.push(`${step} ${value}`);
  };
  const words = builder.stream<string, string>("in").flatMapValues((value) => value.split(" "), texts);
  words.peek(note("peek")).forEach(note("forEach"));
  const driver = testDriver(builder);
  send(driver, "aaaa b", "cc");
  await driver.drained();
  assert.deepEqual(events, ["peek aaaa", "peek b", "forEach aaaa", "forEach b", "peek cc", "forEach cc"]);
});

test("a stream-table join after an asynchronous peek ignores table updates that arrived after the record", async () => {
  const builder = new Builder(texts);
  const rows = builder.table<string, string>("rows");
  const peeked = builder.stream<string, string>("in").peek(work);
  peeked.join(rows, (_value, row) => row, texts).to("out");
  const driver = testDriver(builder);
  driver.topic("rows").send({ key: "a", value: "old" });
  send(driver, "a");
  driver.topic("rows").send({ key: "a", value: "new", timestamp: 5 });
  await driver.drained();
  assert.deepEqual(valuesOf(driver), ["old"]);
});

test("a rejected promise in peek fails only its record, and the next records are processed", async () => {
  const builder = new Builder(texts);
  builder.stream<string, string>("in").peek(work).to("out");
  const driver = testDriver(builder);
  send(driver, "b!", "c");
  await assert.rejects(driver.drained(), /at offset 0 of in-0: b! is refused/);
  await driver.drained();
  assert.deepEqual(valuesOf(driver), ["c"]);
});

test("init, process and timers of a processor are awaited, and may forward and use stores after a wait", async () => {
  const builder = new Builder(texts);
  const counts = builder.store("counts", keyValueStore({ key: text, value: int64 }));
  const stream = builder.stream<string, string>("in").process<string, string>(
    () => {
      let prefix = "not started";
      return {
        async init({ every, forward }) {
          await work("init");
          prefix = "started";
          every(10, "clock", async () => {
            await work("timer");
            forward({ key: "t", value: "timer" });
          });
        },
        async process({ key, value, timestamp }, context) {
          const count = (context.store(counts).get(key)?.value ?? 0) + 1;
          await work(value);
          context.store(counts).put(key, count, timestamp);
          context.forward({ key, value: `${prefix} ${value} ${count} @${context.origin?.offset}` });
        },
      };
    },
    { ...texts, stores: [counts] },
  );
  stream.peek(work).to("out");
  const driver = testDriver(builder);
  send(driver, "aaa", "a");
  await driver.drained();
  // The second run waits for the first, and the third is the same as the second.
  for (let run = 0; run < 3; run++) driver.advance(10);
  await driver.drained();
  assert.deepEqual(
    driver.read("out").map(({ value, timestamp }) => `${value} at ${timestamp}`),
    ["started aaa 1 @0 at 0", "started a 2 @1 at 1", "timer at 10", "timer at 20"],
  );
});

test("an error in a processor's asynchronous init is a startup failure, not a skippable bad record", async () => {
  const builder = new Builder(texts);
  builder.stream("in").process(() => ({ init: () => work("no!"), process() {} }));
  await assert.rejects(
    testDriver(builder).drained(),
    ({ name, message }: Error) => name === "Error" && message.endsWith("cannot start: no! is refused"),
  );
});

test("an asynchronous call that continues after its task has closed cannot change a store", async () => {
  const builder = new Builder(texts);
  const rows = builder.store("rows", keyValueStore(texts));
  const calls: Promise<void>[] = [];
  builder.stream<string, string>("in").process(
    () => ({
      process({ key, value }, { store }) {
        calls.push(work(value).then(() => store(rows).put(key, value, 0)));
        return calls[0];
      },
    }),
    { stores: [rows] },
  );
  const driver = testDriver(builder);
  send(driver, "a");
  await driver.close();
  await assert.rejects(Promise.all(calls), { code: "CLOSED" });
  assert.equal(await testDriver(builder, { continues: driver }).view(rows.view).get("a"), null);
});

test("a processor can forward a record with an explicit key from a callback", async () => {
  const builder = new Builder(texts);
  const late: (() => void)[] = [];
  builder
    .stream<string, string>("in")
    .process(() => ({ process: ({ key, value }, { forward }) => late.push(() => forward({ key, value })) }), texts)
    .to("out");
  const driver = testDriver(builder);
  send(driver, "a", "b");
  for (const forward of late) forward();
  await driver.drained();
  assert.deepEqual(valuesOf(driver), ["a", "b"]);
});
