/**
 * The process of one queue of `scheduled-jobs.ts`. It adds jobs while its worker runs them.
 *   scheduled-jobs-work.ts LIBRARY ADDRESS KIND
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { serveCalls, startMeter } from "./client-process.ts";
import { type Payload, type QueueLibraryName, queueLibraries } from "./queue-libraries.ts";
import type { Cost } from "./turns.ts";

export type ScheduledJobsCalls = typeof calls;
/** `ordered`: the jobs are in 100 groups, which keep their order. `tenants`: they are in the group of a large tenant. */
export type JobKind = "ids" | "ordered" | "tenants";

const [library, address = "", kind] = process.argv.slice(2) as [QueueLibraryName, string, JobKind];
const concurrency = 100;
const groups = 100;
const bulk = 1000;
const text = "x".repeat(100);
const smallTenant = "small";
const samples = 9;
const samplePauseMs = 50;

/** The number of the last job that has run, by its group. */
const lastNumbers = new Map<string | undefined, number>();
let added = 0;
let handled = 0;
let mayRun = Promise.resolve();
let onJob = (_job: Payload): void => {};

const queue = await queueLibraries[library](address, kind, concurrency, handle, {
  isOrdered: kind === "ordered",
});

async function handle(job: Payload): Promise<void> {
  await mayRun;
  if (kind === "ordered") assert(job.number > (lastNumbers.get(job.group) ?? -1), "each group keeps its order");
  lastNumbers.set(job.group, job.number);
  handled++;
  onJob(job);
}

function createJob(): Payload {
  const number = added++;
  const own = {
    ids: { id: `job-${number}` },
    ordered: { group: `group-${number % groups}` },
    tenants: { group: "large" },
  };
  return { number, text, ...own[kind] };
}

async function addJobs(jobs: number): Promise<void> {
  for (let left = jobs; left > 0; left -= bulk)
    await queue.addAll(Array.from({ length: Math.min(bulk, left) }, createJob));
}

function whenHandled(isAwaited: (job: Payload) => boolean): Promise<void> {
  return new Promise((resolve) => {
    onJob = (job) => void (isAwaited(job) && resolve());
  });
}

const calls = {
  /** The time is from the first `add` until the last handler has run. */
  async run(jobs: number): Promise<Cost> {
    const [costOf, total] = [startMeter(), added + jobs];
    await Promise.all([whenHandled(() => handled === total), addJobs(jobs)]);
    return costOf(jobs);
  },

  /** Waits until the server knows that all jobs have succeeded. */
  async check(_: undefined): Promise<void> {
    while ((await queue.countUnfinished()) > 0) await sleep(50);
    assert.equal(handled, added, "each job has run once");
  },

  /** Returns the seconds from `add` to the start, for single jobs of a small tenant. The backlog is not worked off. */
  async waitBehind(jobs: number): Promise<number[]> {
    const importing = Promise.withResolvers<void>();
    mayRun = importing.promise;
    await addJobs(jobs);
    importing.resolve();
    const waits: number[] = [];
    while (waits.length < samples) {
      const costOf = startMeter();
      const started = whenHandled(({ group }) => group === smallTenant).then(() => costOf(1).seconds);
      await queue.add({ ...createJob(), group: smallTenant });
      waits.push(await started);
      await sleep(samplePauseMs);
    }
    return waits;
  },
};

await serveCalls(calls);
