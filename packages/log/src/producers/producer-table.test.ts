/** Packed entries, and their eviction near the node's limit. */
import assert from "node:assert";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { SeededPrng } from "@samsa/env/simulated";
import { packProducer, unpackProducer } from "./packed-producer.ts";
import { ProducerBudget } from "./producer-budget.ts";
import { ProducerEntry, type ProducerStateUpdate } from "./producer-entry.ts";
import { ProducerState } from "./producer-state.ts";

const minuteMs = 60_000;
const startMs = 1_800_000_000_000;

function write(
  producerId: number,
  fields: { timestamp?: number; isTransactional?: boolean } = {},
): ProducerStateUpdate {
  const batch = { epoch: 0, lastSequence: 0, firstOffset: producerId, lastOffset: producerId };
  return { kind: "data", producerId, ...batch, timestamp: startMs, isTransactional: false, ...fields };
}

/** Two partitions of a node with room for 1,000 entries. */
function createNode() {
  let nowMs = startMs;
  const budget = new ProducerBudget({ nowMs: () => nowMs, monotonicMs: () => 0 } as Clock, 100_000);
  const [first, second] = [new ProducerState(budget), new ProducerState(budget)];
  const pass = async (minutes: number): Promise<void> => {
    for (const endMs = nowMs + minutes * minuteMs; nowMs < endMs; nowMs += 1000)
      await budget.sweep([first.committed, second.committed]);
  };
  return { budget, first, second, pass };
}

test("an unpacked entry equals the packed one, with any epochs, sequence numbers, offsets and timestamps", () => {
  const random = new SeededPrng(1);
  const below = (bits: number): number => Math.floor(random.fraction() * 2 ** random.integer(bits + 1));
  for (let round = 0; round < 2000; round++) {
    const entry = new ProducerEntry(below(52));
    Object.assign(entry, { epoch: below(15) - 1, coordinatorEpoch: below(31) - 1, lastTimestamp: below(52) - 1 });
    for (let left = random.integer(7); left > 0; left--)
      entry.keep({ lastSequence: below(31), lastOffset: below(52), offsetDelta: below(31), timestamp: below(52) - 1 });
    const unpacked = unpackProducer(entry.producerId, packProducer(entry, startMs));
    assert.deepStrictEqual([unpacked, unpacked.batches], [entry, entry.batches]);
  }
});

test("a packed producer's retry is a duplicate, and the producer expires like any other", async () => {
  const { budget, first, pass } = createNode();
  first.commit(write(1));
  first.commit(write(2));
  first.commit(write(3, { timestamp: startMs + minuteMs }));
  await pass(1);
  assert.notEqual(first.committed.get(1), first.committed.get(1), "the entry is packed");
  assert.equal(first.committed.use(1)?.findDuplicate(0, 0, 0)?.lastOffset, 1);
  first.removeExpired(startMs + minuteMs, minuteMs);
  assert.deepEqual([[...first.committed.ids()], budget.entries], [[3], 1]);
});

test("below the limit no producer is evicted, however long it is idle", async () => {
  const { budget, first, pass } = createNode();
  budget.loaded();
  for (let id = 0; id < 950; id++) first.commit(write(id));
  await pass(10);
  assert.deepEqual([budget.entries, budget.evicted], [950, 0]);
});

test("near the limit the longest idle producers of all partitions are evicted first", async () => {
  const { budget, first, second, pass } = createNode();
  budget.loaded();
  for (let id = 0; id < 200; id++) second.commit(write(id));
  await pass(20);
  for (let id = 0; id < 700; id++) first.commit(write(id));
  await pass(6);
  for (let id = 700; id < 800; id++) first.commit(write(id));
  await pass(1);
  assert.deepEqual([first.committed.size, second.committed.size, budget.evicted], [800, 100, 100]);
  assert.deepEqual([second.has(99), second.has(100)], [false, true]);
});

test("an open transaction or a write within five minutes prevents the eviction, whatever the timestamps", async () => {
  const { budget, first, pass } = createNode();
  budget.loaded();
  first.commit(write(0, { timestamp: 0, isTransactional: true }));
  for (let id = 1; id < 2000; id++) first.commit(write(id, { timestamp: 0 }));
  await pass(4.9);
  assert.equal(budget.evicted, 0);
  first.commit(write(1, { timestamp: 0 }));
  await pass(1);
  assert.deepEqual([budget.entries, first.has(0), first.has(1), first.has(2)], [900, true, true, false]);
});

test("a load of ten times the limit keeps the limit, and the producers of the last minutes", () => {
  const { budget, first } = createNode();
  for (let id = 0; id < 10_000; id++) {
    first.commit(write(id, { timestamp: startMs - (10_000 - id) * 1000 }));
    assert(budget.entries < 1100);
  }
  for (let id = 9700; id < 10_000; id++) assert(first.has(id));
});
