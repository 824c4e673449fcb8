/**
 * The process of one library of `keys.ts`. The records go to the keys in turn, so a history is spread over the whole log.
 *   keys-work.ts LIBRARY ADDRESS KEYS
 */
import assert from "node:assert/strict";
import { serveCalls, startMeter } from "./client-process.ts";
import { type KeyLibraryName, keyLibraries } from "./key-libraries.ts";
import type { Cost } from "./turns.ts";

export type KeyCalls = typeof calls;

const [library, address = "", keys] = process.argv.slice(2);
const keyCount = Number(keys);
const log = await keyLibraries[library as KeyLibraryName](address);
const recordsPerSend = 1000;
const concurrentSends = 4;
const concurrentAppends = 64;
let sent = 0;
let reads = 0;
let appendedKeys = 0;

const keyOf = (number: number): string => `document-${number % keyCount}`;
const textOf = (number: number): string =>
  `{"n":${number},"type":"edited","by":"user-${number % 977}","at":${1_790_000_000_000 + number * 37},"text":"line ${number % 1000} was changed"}`;
/** The step is a prime, so all keys are read before one is read again. */
const nextKeyNumber = (): number => (reads++ * 7919) % keyCount;

/** Each of `lanes` loops repeats its own step, which resolves with the number of items that it has handled. */
async function repeat(lanes: number, goesOn: () => boolean, createStep: () => () => Promise<number>): Promise<Cost> {
  const stop = startMeter();
  let amount = 0;
  const loop = async (): Promise<void> => {
    const step = createStep();
    while (goesOn()) {
      const done = await step();
      amount += done;
    }
  };
  await Promise.all(Array.from({ length: lanes }, loop));
  return stop(amount);
}

function during(durationMs: number): () => boolean {
  const endMs = performance.now() + durationMs;
  return () => performance.now() < endMs;
}

async function sendSome(): Promise<number> {
  await log.send(Array.from({ length: recordsPerSend }, () => ({ key: keyOf(sent), value: textOf(sent++) })));
  return recordsPerSend;
}

async function readHistory(): Promise<number> {
  const first = nextKeyNumber();
  const expected = Array.from({ length: sent / keyCount }, (_, index) => textOf(first + index * keyCount));
  assert.deepEqual(await log.history(keyOf(first)), expected);
  return 1;
}

async function readLast(): Promise<number> {
  const first = nextKeyNumber();
  assert.equal(await log.last(keyOf(first)), textOf(sent - keyCount + first));
  return 1;
}

function createAppender(): () => Promise<number> {
  const key = `new-${appendedKeys++}`;
  let after: number | null = null;
  return async () => {
    after = await log.append(key, textOf(after ?? 0), after);
    return 1;
  };
}

const calls = {
  /** `count` is a multiple of the keys. The read at the end includes any indexing that the server has put off. */
  async send(count: number): Promise<Cost> {
    const [stop, end] = [startMeter(), sent + count];
    const isUnfinished = (): boolean => sent < end;
    await repeat(concurrentSends, isUnfinished, () => sendSome);
    if (library !== "plain") await readLast();
    return stop(count);
  },
  history: (durationMs: number): Promise<Cost> => repeat(1, during(durationMs), () => readHistory),
  last: (durationMs: number): Promise<Cost> => repeat(1, during(durationMs), () => readLast),
  append: (durationMs: number): Promise<Cost> => repeat(concurrentAppends, during(durationMs), createAppender),
};

await serveCalls(calls);
