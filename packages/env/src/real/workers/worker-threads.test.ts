/** Real worker threads: their start, their jobs, their death and their end. */
import assert from "node:assert/strict";
import { availableParallelism } from "node:os";
import { type TestContext, test } from "node:test";
import type { Clock } from "../../clock.ts";
import { silentLogger } from "../../logger.ts";
import { realClock } from "../clock.ts";
import { LoadMeter } from "./load-meter.ts";
import { testProgram } from "./test-program.ts";
import { RealWorkerThreads } from "./worker-threads.ts";

function open(context: TestContext, program = testProgram) {
  let nowMs = 0;
  const timers: (() => void)[] = [];
  const warnings: unknown[] = [];
  const clock: Clock = {
    ...realClock,
    monotonicMs: () => nowMs,
    setTimer(_, callback) {
      timers.push(callback);
      return { cancel() {} };
    },
  };
  const workers = new RealWorkerThreads(
    program,
    clock,
    {
      ...silentLogger,
      warn: (_, fields) => warnings.push(fields?.problem),
    },
    availableParallelism(),
  );
  context.after(() => workers.close());
  const run = (request: "echo" | "throw" | "exit", ...texts: string[]): Promise<string | undefined> =>
    new Promise((done) =>
      workers.run(
        texts.map((text) => Buffer.from(text)),
        request,
        done,
      ),
    );
  const passMinute = (): void => {
    nowMs += 60_000;
    for (const timer of timers.splice(0)) timer();
  };
  const pass = (ms: number): number => (nowMs += ms);
  return { pass, workers, run, warnings, passMinute };
}

test("threads start with the first jobs, stay within their limit, and end when they are idle", async (context) => {
  const { workers, run, warnings, passMinute } = open(context);
  workers.threadsMax = 2;
  assert.equal(workers.shouldOffload(1000, 2), false);
  assert.equal(workers.threadCount, 0);
  const texts = Array.from({ length: 100 }, (_, index) => `${index}`.repeat(index === 50 ? 1_500_000 : index));
  assert.deepEqual(
    await Promise.all(texts.map((text) => run("echo", text, "!"))),
    texts.map((text) => `${text}!`),
  );
  assert(workers.threadCount >= 1 && workers.threadCount <= Math.min(2, availableParallelism()));
  assert(workers.busyMs > 0);
  passMinute();
  assert(workers.threadCount > 0);
  passMinute();
  assert.equal(workers.threadCount, 0);
  assert.equal(await run("echo", "again"), "again");
  assert.deepEqual(warnings, []);
});

for (const [request, problem] of [
  ["throw", "broken"],
  ["exit", "exit code 3"],
] as const) {
  test(`all jobs of a thread that dies by ${request} are returned, and a new thread starts later`, async (context) => {
    const { run, warnings, passMinute } = open(context);
    const results = await Promise.all([run(request), ...Array.from({ length: 20 }, () => run("echo", "a"))]);
    assert.deepEqual(new Set(results), new Set([undefined]));
    assert.equal(warnings.length, 1);
    assert(String(warnings[0]).endsWith(problem));
    passMinute();
    assert.equal(await run("echo", "b"), "b");
  });
}

test("jobs are returned if the entry file is missing, and after the threads were closed", async (context) => {
  const missing = open(context, { ...testProgram, name: "missing" });
  assert.deepEqual([await missing.run("echo", "a"), await missing.run("echo", "b")], [undefined, undefined]);
  assert.equal(missing.warnings.length, 1);
  const { workers, run } = open(context);
  const unfinished = run("echo", "a");
  workers.close();
  assert.deepEqual([await unfinished, await run("echo", "b"), workers.threadCount], [undefined, undefined, 0]);
});

test("a busy process with several cores offloads work as soon as a thread has started", async (context) => {
  const { workers, run, pass } = open(context);
  const hasCores = availableParallelism() > 1;
  workers.shouldOffload(1e7, 2);
  for (const start = process.cpuUsage(); process.cpuUsage(start).user < 70_000;);
  pass(100);
  assert.deepEqual([workers.shouldOffload(1, 2), workers.threadCount], [false, hasCores ? 1 : 0]);
  await run("echo", "a");
  assert.equal(workers.shouldOffload(1, 2), hasCores);
  assert.equal(workers.shouldOffload(1, 3), availableParallelism() > 2);
  const jobs = Array.from({ length: 20 }, () => run("echo", "a"));
  assert(workers.hasBacklog);
  await Promise.all(jobs);
  assert(!workers.hasBacklog);
});

test("a process is busy only while it has both a high CPU usage and much work for threads", () => {
  let [nowMs, cpuMs] = [0, 0];
  const meter = new LoadMeter(() => cpuMs);
  const isBusyAfter = (bytes: number, usedMs: number, elapsedMs = 100): boolean => {
    meter.isBusy(bytes, nowMs);
    nowMs += elapsedMs;
    cpuMs += usedMs;
    return meter.isBusy(0, nowMs);
  };
  assert.deepEqual(
    [isBusyAfter(1e7, 20), isBusyAfter(1000, 100), isBusyAfter(1e7, 90), isBusyAfter(1e7, 90, 5000)],
    [false, false, true, false],
  );
});
