/** Which runs wait for which, and for how long. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { type PacedRun, RunQueues, type RunReason } from "./run-queues.ts";

/** Each query is touched every 100 ms for a minute. Returns the number of its runs. */
async function countRuns(
  queries: readonly { readonly rows: number; readonly durationMs: number }[],
): Promise<number[]> {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("sql");
  const ending = new AbortController();
  const queues = new RunQueues({ readPoint: 0, isLocal: true }, clock, ending.signal);
  const runs = queries.map(({ rows, durationMs }) => {
    const own = {
      count: 0,
      isRunning: false,
      costMs: 0,
      noteCost: () => {},
      async run(_, meter) {
        own.isRunning = true;
        meter.begin();
        meter.add("read", rows);
        await sleep(clock, durationMs);
        Object.assign(own, { count: own.count + 1, isRunning: false, costMs: meter.costMs });
      },
    } as PacedRun<number> & { readonly count: number; isRunning: boolean };
    return own;
  });
  const touch = async (): Promise<void> => {
    for (let step = 0; step < 600; step++) {
      for (const run of runs) if (!run.isRunning) queues.add(run, "touched");
      await sleep(clock, 100);
    }
    ending.abort();
  };
  await simulation.settle(touch(), { eventsMax: 100_000 });
  return runs.map(({ count }) => count);
}

test("costly queries get at most a quarter of the time for each class, and a cheap one runs after each step", async () => {
  const costly = { rows: 10_000, durationMs: 100 };
  const [worst = 0, first = 0, second = 0, cheap] = await countRuns([
    { rows: 90_000, durationMs: 2000 },
    costly,
    costly,
    { rows: 100, durationMs: 1 },
  ]);
  assert(worst >= 5 && worst <= 8, `${worst} runs of two seconds`);
  assert(first >= 55 && second >= 55 && first + second <= 150, `${first} and ${second} runs of 100 ms`);
  assert.equal(cheap, 600);
});

test("a cheap query is not paced on a machine that is forty times slower", async () => {
  assert.deepEqual(await countRuns([{ rows: 200, durationMs: 80 }]), [600]);
});

test("a query that reads little but computes for seconds is paced, and delays the others once", async () => {
  const [slow = 0, cheap = 0] = await countRuns([
    { rows: 1, durationMs: 3000 },
    { rows: 100, durationMs: 1 },
  ]);
  assert(slow <= 6 && cheap >= 594, `${slow} and ${cheap} runs`);
});

/** Thirty costly queries run once. Returns when a further one of their class has run after them. */
async function waitAfterFirstRuns(first: Pick<PacedRun<number>, "costMs">): Promise<number> {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("sql");
  const queues = new RunQueues({ readPoint: 0, isLocal: true }, clock, new AbortController().signal);
  const runOnce = (given: typeof first, reason: RunReason): Promise<void> =>
    new Promise((resolve) => {
      const run: PacedRun<number>["run"] = async (_, meter) => {
        meter.begin();
        meter.add("read", 100_000);
        await sleep(clock, 60);
        resolve();
      };
      queues.add({ ...given, noteCost: () => {}, run }, reason);
    });
  const startMs = clock.monotonicMs();
  const all = Promise.all(Array.from({ length: 30 }, () => runOnce(first, "first")));
  const last = all.then(() => sleep(clock, 1)).then(() => runOnce({ costMs: 1000 }, "touched"));
  await simulation.settle(last, { eventsMax: 1000 });
  return clock.monotonicMs() - startMs;
}

test("runs that were taken for cheap delay their class by one pause, and not by the sum", async () => {
  const waitMs = await waitAfterFirstRuns({ costMs: 0 });
  assert(waitMs >= 60 + 4 * 60 && waitMs < 1000, `${waitMs} ms`);
});

test("costly runs pause their class by their measured time, however high their estimate is", async () => {
  const waitMs = await waitAfterFirstRuns({ costMs: 1000 });
  assert(waitMs >= 30 * 4 * 60 && waitMs < 10_000, `${waitMs} ms`);
});
