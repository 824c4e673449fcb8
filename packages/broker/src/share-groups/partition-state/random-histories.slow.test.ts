/**
 * Whatever members do, and even if the state cannot be stored: no record of a share group is lost, delivered too often
 * or locked forever. Random runs are compared with a simple model that has one entry for each record.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { AcquiredRecords } from "./acquired-records.ts";
import type { OffsetRange } from "./record-state-ranges.ts";
import {
  type AcquireRecordsRequest,
  type RecordStateChange,
  SharePartition,
  type SharePartitionSettings,
} from "./share-partition.ts";

const settings: SharePartitionSettings = {
  deliveriesMax: 4,
  locksMax: 40,
  lockMs: 100,
  mayRenew: true,
  hasDeadLetters: false,
};
const records = 120;
const members = ["mia", "ben", "ada"];

interface Modelled {
  deliveries: number;
  holder: string;
  lockEndsMs: number;
  isFinished: boolean;
  isBeingStored: boolean;
}

type Make = () => SharePartition;

/** `chance` decides each step. Throws an AssertionError if the share partition violates the model. */
function run(chance: readonly number[], make: Make): void {
  let drawn = 0;
  const below = (end: number) => (chance[drawn++ % chance.length] as number) % end;
  const batches: OffsetRange[] = [];
  for (let first = 0; first < records; first = (batches.at(-1)?.last ?? 0) + 1)
    batches.push({ first, last: Math.min(records - 1, first + below(8)) });
  const model: Modelled[] = Array.from({ length: records }, () => ({
    deliveries: 0,
    holder: "",
    lockEndsMs: 0,
    isFinished: false,
    isBeingStored: false,
  }));
  const modelOf = (offset: number) => model[offset] as Modelled;
  const each = ({ first, last }: OffsetRange, notify: (record: Modelled, offset: number) => void) => {
    for (let offset = first; offset <= last; offset++) notify(modelOf(offset), offset);
  };
  const queue = make();
  let nowMs = 0;
  let pending: RecordStateChange[][] = [];

  const taken = (member: string, acquired: readonly AcquiredRecords[]) => {
    for (const range of acquired)
      each(range, (record, offset) => {
        assert(!record.isFinished && !record.isBeingStored, `${offset} is finished`);
        assert(record.holder === "" || record.lockEndsMs <= nowMs, `${offset} is still with ${record.holder}`);
        record.deliveries++;
        assert.equal(range.deliveryCount, record.deliveries, `deliveries of ${offset}`);
        assert(record.deliveries <= settings.deliveriesMax, `${offset} is delivered too often`);
        Object.assign(record, { holder: member, lockEndsMs: nowMs + settings.lockMs });
      });
  };
  const take = (member: string) => {
    const fetchOffset = queue.nextFetchOffset();
    if (fetchOffset === undefined || fetchOffset >= records) return;
    const read = batches.filter(({ last }) => last >= fetchOffset).slice(0, 1 + below(5));
    const isExact = below(2) === 0;
    const recordsMax = 1 + below(20);
    const requested: AcquireRecordsRequest = {
      member,
      nowMs,
      fetchOffset,
      batches: read,
      aborted: [],
      recordsMax,
      batchSize: 10,
      isExact,
    };
    const acquired = queue.acquire(requested);
    assert(acquired.length > 0, `nothing is to be had at ${fetchOffset}`);
    taken(member, acquired);
    if (isExact) assert(acquired.reduce((sum, { first, last }) => sum + last - first + 1, 0) <= recordsMax);
  };
  const acknowledge = (member: string, type: number) => {
    const offset = model.findIndex(({ holder, isBeingStored }) => holder === member && !isBeingStored);
    if (offset < 0) return;
    const changed = queue.acknowledge(member, [{ first: offset, last: offset, types: [type] }], nowMs);
    assert(typeof changed !== "number", `${member} may not finish ${offset}: ${changed}`);
    if (type === 4) modelOf(offset).lockEndsMs = nowMs + settings.lockMs;
    else begin(changed);
  };
  const begin = (changed: RecordStateChange[]) => {
    for (const range of changed) each(range, (record) => Object.assign(record, { isBeingStored: true }));
    pending.push(changed);
  };
  const apply = (changed: readonly RecordStateChange[]) => {
    for (const range of changed)
      each(range, (record) =>
        Object.assign(record, { holder: "", isBeingStored: false, isFinished: range.state !== 0 }),
      );
  };
  const store = (isStored: boolean) => {
    const [changed = []] = pending.splice(below(pending.length), 1);
    queue.finish(changed, isStored);
    if (isStored) apply(changed);
    else for (const range of changed) each(range, (record) => Object.assign(record, { isBeingStored: false }));
  };
  const wait = (ms: number) => {
    nowMs += ms;
    apply(queue.endLocks(nowMs));
    for (const [offset, { holder, lockEndsMs, isBeingStored }] of model.entries())
      assert(holder === "" || isBeingStored || lockEndsMs > nowMs, `${offset} is held for ever`);
  };

  for (let step = 0; step < 400; step++) {
    const member = members[below(members.length)] as string;
    const what = below(12);
    if (what < 4) take(member);
    else if (what < 7) acknowledge(member, 1 + below(4));
    else if (what < 9) store(below(3) > 0);
    else if (what < 11) wait(below(60));
    else begin(queue.release(member));
    each({ first: 0, last: queue.start - 1 }, ({ isFinished }, offset) =>
      assert(isFinished, `${offset} was passed by`),
    );
  }
  // From here on nothing fails, and each record is finished.
  while (pending.length > 0) store(true);
  for (let round = 0; queue.start < records; round++) {
    assert(round < 2000, "the group does not come to its end");
    wait(settings.lockMs);
    take("mia");
    acknowledge("mia", 1);
    while (pending.length > 0) store(true);
  }
  pending = [];
  assert(model.every(({ isFinished }) => isFinished));
}

const chance = fc.array(fc.nat({ max: 9999 }), { minLength: 7, maxLength: 1500, size: "max" });
const check = (make: Make) =>
  fc.assert(
    fc.property(chance, (drawn) => run(drawn, make)),
    { numRuns: 100 },
  );

test("in random operations on a share partition, no record is lost, delivered too often or locked forever", async () => {
  await check(() => new SharePartition(() => settings, 0));
});

test("the share partition's invariant check detects a lock that never expires, a lowered delivery count and a skipped record", async () => {
  const caught = (make: Make, message: RegExp) =>
    assert.rejects(check(make), ({ cause }: Error) => message.test(String(cause)));
  class EndlessLocks extends SharePartition {
    override endLocks(): RecordStateChange[] {
      return [];
    }
  }
  await caught(() => new EndlessLocks(() => settings, 0), /is held for ever/);
  class ForgettingRelease extends SharePartition {
    override acquire(request: AcquireRecordsRequest): AcquiredRecords[] {
      return super.acquire(request).map((range) => ({ ...range, deliveryCount: Math.max(1, range.deliveryCount - 1) }));
    }
  }
  await caught(() => new ForgettingRelease(() => settings, 0), /deliveries of/);
  class HastyStart extends SharePartition {
    override get start(): number {
      return Math.min(this.end, super.start + 1);
    }
  }
  await caught(() => new HastyStart(() => settings, 0), /was passed by/);
});
