/**
 * The process of one library of `queues.ts`, with one queue for each concurrency. The workers keep running, so that
 * their start does not count. While jobs are added, the handlers wait, and so a backlog grows.
 *   queues-work.ts LIBRARY ADDRESS
 */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { serveCalls, startMeter } from "./client-process.ts";
import { type Payload, type QueueLibraryName, queueLibraries, type WorkedQueue } from "./queue-libraries.ts";
import type { Cost } from "./turns.ts";

export type QueueCalls = typeof calls;

interface Adding {
  readonly concurrency: number;
  readonly textBytes: number;
  readonly jobsPerCall: number;
  /** Adding ends at the first of these limits. */
  readonly durationMs: number;
  readonly jobsMax: number;
}

const [library, address = ""] = process.argv.slice(2);
const queues = new Map<number, WorkedQueue>();
/** The numbers of the jobs that were added and have not run. */
const backlog = new Set<number>();
let added = 0;
let handled = 0;
let working = Promise.withResolvers<void>();
let emptied = Promise.withResolvers<void>();

async function handle({ number }: Payload): Promise<void> {
  await working.promise;
  handled++;
  backlog.delete(number);
  if (backlog.size === 0) emptied.resolve();
}

function createJob(text: string): Payload {
  backlog.add(added);
  return { number: added++, text };
}

const calls = {
  /** The first job shows that the worker has started. */
  async open(concurrency: number): Promise<void> {
    const queue = await queueLibraries[library as QueueLibraryName](address, `jobs${concurrency}`, concurrency, handle);
    queues.set(concurrency, queue);
    await queue.add(createJob(""));
    await calls.work(undefined);
    await calls.check(concurrency);
  },

  async add({ concurrency, textBytes, jobsPerCall, durationMs, jobsMax }: Adding): Promise<Cost> {
    const queue = queues.get(concurrency)!;
    const text = randomBytes(textBytes / 2).toString("hex");
    const [costOf, endMs] = [startMeter(), performance.now() + durationMs];
    do {
      if (jobsPerCall === 1) await queue.add(createJob(text));
      else await queue.addAll(Array.from({ length: jobsPerCall }, () => createJob(text)));
    } while (performance.now() < endMs && backlog.size < jobsMax);
    return costOf(backlog.size);
  },

  /** Ends when the last handler has run. */
  async work(_: undefined): Promise<Cost> {
    const [costOf, jobs] = [startMeter(), backlog.size];
    working.resolve();
    await emptied.promise;
    return costOf(jobs);
  },

  /** Waits until the server knows that all jobs have succeeded, and makes the handlers wait again. */
  async check(concurrency: number): Promise<void> {
    while ((await queues.get(concurrency)!.countUnfinished()) > 0) await sleep(10);
    assert.equal(handled, added, "each job has run once");
    working = Promise.withResolvers();
    emptied = Promise.withResolvers();
  },
};

await serveCalls(calls);
