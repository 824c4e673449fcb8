/** The state of a share partition's records, in short scenarios. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import type { OffsetRange } from "./record-state-ranges.ts";
import {
  type AcquireRecordsRequest,
  type RecordStateChange,
  SharePartition,
  type SharePartitionSettings,
} from "./share-partition.ts";

const defaults: SharePartitionSettings = {
  deliveriesMax: 5,
  locksMax: 2000,
  lockMs: 30_000,
  mayRenew: true,
  hasDeadLetters: false,
};
const partition = (
  settings: Partial<SharePartitionSettings> = {},
  start = 0,
  stored: readonly RecordStateChange[] = [],
) => new SharePartition(() => ({ ...defaults, ...settings }), start, stored);

/** The batches of a log, with ten records each. */
const log = (first: number, last: number): OffsetRange[] => {
  const batches: OffsetRange[] = [];
  for (let at = first - (first % 10); at <= last; at += 10) batches.push({ first: at, last: at + 9 });
  return batches;
};

/** Acquires records from the next offset on, in a log with 100 records. */
function take(from: SharePartition, options: Partial<AcquireRecordsRequest> = {}): string[] {
  const fetchOffset = from.nextFetchOffset();
  if (fetchOffset === undefined) return ["full"];
  const request = { member: "mia", nowMs: 0, fetchOffset, batches: log(fetchOffset, 99), aborted: [] };
  return from
    .acquire({ ...request, recordsMax: 500, batchSize: 500, isExact: false, ...options })
    .map(({ first, last, deliveryCount }) => `${first}-${last} ×${deliveryCount}`);
}

function store(to: SharePartition, changed: RecordStateChange[] | number, isStored = true): RecordStateChange[] {
  assert(Array.isArray(changed), `error ${String(changed)}`);
  to.finish(changed, isStored);
  return changed;
}

const accept = 1;
const release = 2;
const reject = 3;
const renew = 4;

test("a share partition's records are acquired in whole batches, and accepting them advances the start offset", () => {
  const queue = partition();
  assert.deepEqual(take(queue, { recordsMax: 15 }), ["0-19 ×1"]);
  assert.deepEqual(take(queue, { member: "ben", recordsMax: 1 }), ["20-29 ×1"]);
  const accepted = queue.acknowledge("mia", [{ first: 0, last: 9, types: [accept] }], 0);
  assert.equal(queue.start, 0);
  assert.deepEqual(store(queue, accepted), [{ first: 0, last: 9, state: 2, deliveries: 1 }]);
  assert.deepEqual([queue.start, queue.end], [10, 30]);
  store(queue, queue.acknowledge("ben", [{ first: 20, last: 29, types: [reject] }], 0));
  assert.deepEqual([queue.start, queue.finishedCount], [10, 10]);
  store(queue, queue.acknowledge("mia", [{ first: 10, last: 19, types: [0] }], 0));
  assert.deepEqual([queue.start, queue.end, queue.finishedCount], [30, 30, 0]);
});

test("a share partition hands out whole batches, or in exact mode only the requested number of records", () => {
  assert.deepEqual(take(partition(), { recordsMax: 35, batchSize: 15 }), ["0-19 ×1", "20-39 ×1"]);
  const exact = partition();
  assert.deepEqual(take(exact, { recordsMax: 7, isExact: true }), ["0-6 ×1"]);
  assert.deepEqual(take(exact, { recordsMax: 7, isExact: true }), ["7-13 ×1"]);
});

test("a record that always fails in a share group is redelivered in ever smaller batches, and archived after five deliveries", () => {
  const queue = partition();
  const seen: string[] = [];
  // The member that gets offset 7 fails, with all of its records.
  for (let round = 0; round < 60 && queue.start < 10; round++) {
    const taken = take(queue, { recordsMax: 10 });
    if (taken.length === 0 || taken[0]?.startsWith("10-")) break;
    seen.push(...taken);
    for (const text of taken) {
      const [first = 0, last = 0] = text.split(/[- ]/).map(Number);
      const type = first <= 7 && last >= 7 ? release : accept;
      store(queue, queue.acknowledge("mia", [{ first, last, types: [type] }], 0));
    }
  }
  assert.deepEqual(seen.slice(0, 3), ["0-9 ×1", "0-9 ×2", "0-9 ×3"]);
  assert(seen.includes("7-7 ×5"), seen.join());
  assert.equal(queue.start, 10);
});

test("an expired acquisition lock of a share group frees its records, and the previous member can no longer acknowledge them", () => {
  const queue = partition();
  take(queue, { recordsMax: 10 });
  assert.equal(queue.nextLockEndMs(), 30_000);
  assert.deepEqual(queue.endLocks(29_999), []);
  queue.acknowledge("mia", [{ first: 0, last: 4, types: [renew] }], 20_000);
  assert.deepEqual(queue.endLocks(30_000), [{ first: 5, last: 9, state: 0, deliveries: 1 }]);
  assert.deepEqual(take(queue, { member: "ben", recordsMax: 1 }), ["5-9 ×2"]);
  const late = queue.acknowledge("mia", [{ first: 0, last: 9, types: [accept] }], 30_000);
  assert.equal(late, errorCode.INVALID_RECORD_STATE);
  store(queue, queue.acknowledge("mia", [{ first: 0, last: 4, types: [accept] }], 30_000));
  assert.equal(queue.start, 5);
});

test("a share group's records whose acknowledgement could not be stored stay acquired until their lock expires", () => {
  const queue = partition();
  take(queue, { recordsMax: 10 });
  const accepted = queue.acknowledge("mia", [{ first: 0, last: 9, types: [accept] }], 0);
  assert.equal(queue.acknowledge("mia", [{ first: 3, last: 3, types: [accept] }], 0), errorCode.INVALID_RECORD_STATE);
  assert.deepEqual([queue.nextLockEndMs(), queue.endLocks(40_000)], [undefined, []]);
  store(queue, accepted, false);
  assert.equal(queue.nextLockEndMs(), 30_000);
  assert.equal(queue.endLocks(40_000).length, 1);
  assert.deepEqual(take(queue, { recordsMax: 10 }), ["0-9 ×2"]);
});

test("the records of a share group member that leaves become available to the other members", () => {
  const queue = partition();
  take(queue, { recordsMax: 10 });
  take(queue, { recordsMax: 10, member: "ben" });
  assert.deepEqual(store(queue, queue.release("mia")), [{ first: 0, last: 9, state: 0, deliveries: 1 }]);
  assert.deepEqual(take(queue, { member: "ben", recordsMax: 12 }), ["0-9 ×2", "20-29 ×1"]);
});

test("a share partition applies all acknowledgements of a request or none of them", () => {
  const queue = partition({ mayRenew: false });
  assert.equal(queue.acknowledge("mia", [{ first: 0, last: 0, types: [accept] }], 0), errorCode.INVALID_RECORD_STATE);
  take(queue, { recordsMax: 20 });
  const good = { first: 0, last: 4, types: [accept, accept, release, accept, accept] };
  for (const [wrong, error] of [
    [{ first: 15, last: 25, types: [accept] }, errorCode.INVALID_REQUEST],
    [{ first: 15, last: 15, types: [5] }, errorCode.INVALID_REQUEST],
    [{ first: 15, last: 15, types: [renew] }, errorCode.INVALID_RECORD_STATE],
  ] as const)
    assert.equal(queue.acknowledge("mia", [good, wrong], 0), error);
  assert.equal(queue.acknowledge("ben", [good], 0), errorCode.INVALID_RECORD_STATE);
  const states = store(queue, queue.acknowledge("mia", [good], 0)).map(({ first, state }) => [first, state]);
  assert.deepEqual(states, [
    [0, 2],
    [2, 0],
    [3, 2],
  ]);
  assert.equal(queue.start, 2);
  // Records before the start are finished, and acknowledging them has no effect.
  assert.deepEqual(queue.acknowledge("ben", [{ first: 0, last: 1, types: [accept] }], 0), []);
});

test("a share partition limits its in-flight records, but released records can still be acquired", () => {
  const queue = partition({ locksMax: 20 });
  assert.deepEqual(take(queue), ["0-19 ×1"]);
  assert.deepEqual(take(queue), ["full"]);
  store(queue, queue.acknowledge("mia", [{ first: 5, last: 9, types: [release] }], 0));
  assert.deepEqual(take(queue), ["5-9 ×2"]);
  store(queue, queue.acknowledge("mia", [{ first: 19, last: 19, types: [accept] }], 0));
  assert.deepEqual(take(queue), ["full"]);
  store(queue, queue.acknowledge("mia", [{ first: 0, last: 18, types: [accept] }], 0));
  assert.deepEqual(take(queue), ["20-39 ×1"]);
});

test("finished records behind a slow one count as one lock, so the share partition continues", () => {
  const queue = partition({ locksMax: 20 });
  assert.deepEqual(take(queue), ["0-19 ×1"]);
  store(queue, queue.acknowledge("mia", [{ first: 1, last: 19, types: [accept] }], 0));
  assert.deepEqual(take(queue), ["20-39 ×1"]);
  assert.deepEqual([queue.start, queue.finishedCount], [0, 19]);
});

test("a new leader continues from the stored share state, and redelivers unfinished records", () => {
  const stored = [
    { first: 10, last: 19, state: 2, deliveries: 1 },
    { first: 25, last: 29, state: 0, deliveries: 2 },
  ] as const;
  const queue = partition({}, 5, stored);
  assert.deepEqual([queue.start, queue.end], [5, 30]);
  assert.deepEqual(take(queue, { recordsMax: 17 }), ["5-9 ×1", "20-24 ×1", "25-29 ×3", "30-39 ×1"]);
});

test("a share partition drops its in-flight records when they fall below the log start offset", () => {
  const queue = partition();
  take(queue, { recordsMax: 30 });
  store(queue, queue.release("mia"));
  // Compaction has removed the first two batches.
  assert.deepEqual(take(queue, { recordsMax: 10, batches: log(20, 99) }), ["20-29 ×2"]);
  assert.equal(queue.start, 20);
  queue.dropBefore(50);
  assert.deepEqual([queue.start, queue.end], [50, 50]);
  assert.deepEqual(queue.acknowledge("mia", [{ first: 20, last: 29, types: [accept] }], 0), []);
  assert.deepEqual(take(queue, { recordsMax: 1, batches: log(70, 99) }), ["70-79 ×1"]);
  assert.equal(queue.start, 70);
});

test("a share partition archives the records of aborted transactions without delivering them", () => {
  const queue = partition();
  const aborted = [{ first: 10, last: 19 }];
  assert.deepEqual(take(queue, { recordsMax: 25, aborted }), ["0-9 ×1", "20-29 ×1"]);
  store(queue, queue.acknowledge("mia", [{ first: 0, last: 9, types: [accept] }], 0));
  assert.equal(queue.start, 20);
});

test("a share partition's start offset passes undeliverable records only once they are in the dead letter topic", () => {
  const queue = partition({ hasDeadLetters: true, deliveriesMax: 2 });
  assert.deepEqual(take(queue, { recordsMax: 1 }), ["0-9 ×1"]);
  const acknowledged = queue.acknowledge(
    "mia",
    [
      { first: 0, last: 4, types: [reject] },
      { first: 5, last: 9, types: [release] },
    ],
    0,
  );
  assert.deepEqual(store(queue, acknowledged), [
    { first: 0, last: 4, state: 3, deliveries: 1, isRejected: true },
    { first: 5, last: 9, state: 0, deliveries: 1 },
  ]);
  assert.deepEqual(take(queue, { member: "ben", recordsMax: 5, isExact: true }), ["5-9 ×2"]);
  const tooOften = store(queue, queue.release("ben"));
  assert.deepEqual(tooOften, [{ first: 5, last: 9, state: 3, deliveries: 2 }]);
  assert.deepEqual([queue.start, queue.nextFetchOffset()], [0, 10]);
  // The next leader continues with it.
  const next = partition({ hasDeadLetters: true }, 0, [{ first: 0, last: 4, state: 3, deliveries: 1 }]);
  assert.deepEqual(next.archiving(), [{ first: 0, last: 4, state: 3, deliveries: 1 }]);
  assert.deepEqual(next.archived({ first: 0, last: 4 }), [{ first: 0, last: 4, state: 4, deliveries: 1 }]);
  assert.equal(next.start, 5);
  assert.equal(partition({}, 0, [{ first: 0, last: 4, state: 3, deliveries: 1 }]).start, 5);
});

test("near the delivery limit, the original batch is halved for each delivery, whatever remains of it", () => {
  const queue = partition({ deliveriesMax: 6 });
  const deliveries: string[] = [];
  while (queue.start < 40) {
    deliveries.push(...take(queue, { recordsMax: 40, batches: log(0, 39) }));
    store(queue, queue.release("mia"));
  }
  assert.equal(deliveries.filter((each) => /^(\d+)-\1 ×6$/.test(each)).length, 40);
  assert.equal(
    deliveries.filter((each) => !each.endsWith("×6")).join(", "),
    "0-39 ×1, 0-39 ×2, 0-39 ×3, 0-19 ×4, 0-9 ×5, 10-19 ×5, 20-39 ×4, 20-29 ×5, 30-39 ×5",
  );
});
