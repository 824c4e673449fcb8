/** These tests show what a task reports to its runtime: how far it is, and what went wrong. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { int32, json, text } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { Builder } from "../index.ts";
import { TestClock } from "../testing/test-clock.ts";
import { StepError } from "./step-error.ts";
import { StreamTask, type StreamTaskContext } from "./task.ts";

const texts = { key: text, value: text };

interface Driven {
  readonly task: StreamTask;
  readonly sent: string[];
  /** How often the task has woken its runtime. */
  readonly wakes: { count: number };
  readonly add: (topic: string, offset: number, value: string, timestamp?: number) => void;
}

function drive(build: (builder: Builder) => void, options: Partial<StreamTaskContext> = {}): Driven {
  const builder = new Builder();
  build(builder);
  const sent: string[] = [];
  const wakes = { count: 0 };
  const task = new StreamTask(builder.topology, builder.topology.steps, {
    applicationId: "app",
    partition: 3,
    logger: silentLogger,
    clock: new TestClock(),
    send: ({ value }) => sent.push(String(value)),
    openRows: () => assert.fail("there are no stores"),
    wake: () => wakes.count++,
    requestCommit: () => {},
    ...options,
  });
  const add: Driven["add"] = (topic, offset, value, timestamp = offset) =>
    task.add({ topic, partition: 3, offset, timestamp, key: null, value: Buffer.from(value), headers: [] });
  return { task, sent, wakes, add };
}

test("a streams task logs a record timestamp far in the future once", () => {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (line) => void warnings.push(line) };
  const { task, add } = drive((builder) => builder.stream("in", texts).to("out"), { logger, aheadMsMax: 1000 });
  for (const [offset, timestamp] of [5, 1000, 5000, 7000, 6].entries()) add("in", offset, "x", timestamp);
  while (task.processNext());
  assert.equal(warnings.length, 1);
  assert.match(warnings[0] ?? "", /offset 2 of in-3 is 5000 ms ahead of the clock/);
});

test("a streams task does not advance past a failed record until the record is skipped", () => {
  const { task, sent, add } = drive((builder) => {
    const checked = builder.stream("in", texts).peek((value) => {
      if (value === "bad") throw new Error("it is bad");
    });
    checked.to("out");
  });
  for (const [offset, value] of ["one", "bad", "two"].entries()) add("in", offset, value);
  assert.equal(task.processNext(), true);
  for (let time = 0; time < 2; time++)
    assert.throws(
      () => task.processNext(),
      (error) => {
        assert(error instanceof StepError);
        assert.equal(error.step, "KSTREAM-PEEK-0000000001");
        assert.match(error.message, /^peek \(\S+\) failed at offset 1 of in-3: it is bad$/);
        assert.equal(error.record?.offset, 1);
        return true;
      },
    );
  assert.deepEqual(task.done.get("in"), { offset: 1, timeMs: 0 });
  assert.equal(task.waiting, 2);
  task.skip();
  assert.deepEqual(task.done.get("in"), { offset: 2, timeMs: 1 });
  assert.deepEqual([task.processNext(), task.processNext()], [true, false]);
  assert.deepEqual(sent, ["one", "two"]);
  assert.deepEqual([task.done.get("in"), task.waiting], [{ offset: 3, timeMs: 2 }, 0]);
});

test("a streams record that cannot be deserialized or serialized fails like any other bad record", () => {
  const { task, add } = drive((builder) => {
    builder.stream("in", { key: text, value: int32 }).to("out", { value: int32 });
    builder
      .stream("other", texts)
      .mapValues(() => Number.NaN)
      .to("out2", { value: json() });
  });
  add("in", 7, "much too long");
  assert.throws(
    () => task.processNext(),
    /^StepError: stream \(\S+\) failed at offset 7 of in-3: a value .* cannot be deserialized/,
  );
  task.skip();
  add("other", 8, "x");
  assert.throws(
    () => task.processNext(),
    /^StepError: to \(\S+\) failed at offset 8 of other-3: .* cannot be serialized/,
  );
});

test("a streams task's committable offset and stream time never pass an unfinished record", async () => {
  const ends = new Map<string, PromiseWithResolvers<string>>();
  const { task, sent, wakes, add } = drive((builder) => {
    const wait = (value: string): Promise<string> => {
      const end = Promise.withResolvers<string>();
      ends.set(value, end);
      return end.promise;
    };
    builder.stream("in", texts).mapAsync(wait, { concurrency: 2, value: text }).to("out");
  });
  task.startAt("in", 5);
  for (let offset = 0; offset < 6; offset++) add("in", offset, `v${offset}`, 10 * offset);
  while (task.processNext());
  assert.equal(task.waiting, 6);
  assert.deepEqual([...ends.keys()], ["v0", "v1"]);
  assert.deepEqual(task.done.get("in"), { offset: 0, timeMs: 5 });
  ends.get("v1")?.resolve("second");
  await until(() => wakes.count === 1);
  assert.deepEqual(sent, [], "nothing follows before it is the task's turn");
  while (task.processNext());
  assert.deepEqual(sent, ["second"]);
  assert.deepEqual(task.done.get("in"), { offset: 0, timeMs: 5 });
  ends.get("v0")?.resolve("first");
  await until(() => wakes.count === 2);
  while (task.processNext());
  assert.deepEqual(task.done.get("in"), { offset: 2, timeMs: 10 });
  const drained = task.drained();
  for (const value of ["v2", "v3", "v4", "v5"]) {
    await until(() => ends.has(value));
    ends.get(value)?.resolve(value);
  }
  await drained;
  assert.deepEqual(sent, ["second", "first", "v2", "v3", "v4", "v5"]);
  assert.deepEqual(task.done.get("in"), { offset: 6, timeMs: 50 });
});

test("a streams task's failed asynchronous call is reported as the error of its record, and other calls continue", async () => {
  const { task, sent, wakes, add } = drive((builder) => {
    const check = async (value: string): Promise<string> => {
      if (value === "bad") throw new Error("no service");
      return value;
    };
    builder.stream("in", texts).mapAsync(check, { concurrency: 9, value: text }).to("out");
  });
  for (const [offset, value] of ["one", "bad", "two"].entries()) add("in", offset, value);
  while (task.processNext());
  await until(() => wakes.count === 3);
  assert.equal(task.processNext(), true);
  const isFailure = (error: unknown): boolean => error instanceof StepError && error.record?.offset === 1;
  assert.throws(() => task.processNext(), isFailure);
  await assert.rejects(() => task.drained(), isFailure);
  assert.equal(task.done.get("in")?.offset, 1);
  task.skip();
  await task.drained();
  assert.deepEqual(sent, ["one", "two"]);
  assert.equal(task.done.get("in")?.offset, 3);
});

test("a closed streams task aborts its asynchronous calls and processes nothing more", async () => {
  const aborted: string[] = [];
  const { task, wakes, add } = drive((builder) => {
    const wait = (value: string, _key: string, { signal }: { signal: AbortSignal }): Promise<string> =>
      new Promise((resolve) => {
        signal.addEventListener("abort", () => {
          aborted.push(value);
          resolve("");
        });
      });
    builder.stream("in", texts).mapAsync(wait, { concurrency: 1, value: text }).to("out");
  });
  for (const [offset, value] of ["one", "two"].entries()) add("in", offset, value);
  while (task.processNext());
  const drained = task.drained();
  await task.close();
  await drained;
  assert.deepEqual([aborted, wakes.count, task.processNext(), task.runTimers()], [["one"], 0, false, undefined]);
  assert.equal(task.done.get("in")?.offset, 0);
});

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await setImmediate();
}
