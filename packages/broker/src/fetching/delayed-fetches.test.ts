/** A waiting fetch alone: what wakes it, and what does not. */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import type { HostedPartition, PartitionWaiter } from "../partitions/partition.ts";
import { WaiterList } from "../partitions/waiter-list.ts";
import { DelayedFetches } from "./delayed-fetches.ts";
import type { DelayedFetchPartition, FetchSession, FetchSessionWaiter } from "./sessions/fetch-session.ts";

/** A session with two earlier changes, and its waiters. */
class FakeSession {
  changes = 2;
  readonly waiters = new WaiterList<FetchSessionWaiter>();
  addWaiter = (waiter: FetchSessionWaiter) => this.waiters.add(waiter);
  removeWaiter = this.waiters.remove.bind(this.waiters);
  owesHighWatermark = () => false;

  /** Appends bytes to a partition that had no more to read. */
  append(partition: FakePartition, sizeInBytes: number): void {
    const { notified } = partition;
    partition.append(sizeInBytes);
    this.waiters.notifyEach((waiter) => waiter.sessionChanged(notified));
  }
}

/** A partition that was read to its end, and its waiters. */
class FakePartition {
  appendedBytes = 0;
  error: number = errorCode.NONE;
  readonly log = { highWatermark: 0 };
  readonly waiters = new WaiterList<PartitionWaiter>();
  addWaiter = (waiter: PartitionWaiter) => this.waiters.add(waiter);
  removeWaiter = this.waiters.remove.bind(this.waiters);
  checkReplica = () => this.error;

  get notified(): DelayedFetchPartition {
    const target = { maxBytes: 1000 };
    const { appendedBytes } = this;
    const upTo = this.log.highWatermark;
    const state = { partition: this, target, upTo, logEndOffset: upTo, appendedBytes, bytesThere: 0 };
    return state as unknown as DelayedFetchPartition;
  }

  append(sizeInBytes: number): void {
    this.log.highWatermark++;
    this.appendedBytes += sizeInBytes;
    this.waiters.notifyEach((waiter) => waiter.partitionChanged(this as unknown as HostedPartition));
  }
}

/** Whether a fetch with a minimum of a hundred bytes is woken before its deadline, if `happen` runs while it waits. */
async function isWoken(happen: (session: FakeSession) => void, changesSeen = 2): Promise<boolean> {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("node");
  const session = new FakeSession();
  const timeUp = new Promise<boolean>((resolve) => {
    new DelayedFetches(clock).park({
      waitedFor: [],
      failedCount: 0,
      session: session as unknown as FetchSession,
      changesSeen,
      isolation: "highWatermark",
      bytesMin: 100,
      dueMs: clock.monotonicMs() + 100,
      wake: resolve,
    });
    happen(session);
  });
  const isUp = await simulation.settle(timeUp, { eventsMax: 100 });
  assert.strictEqual(session.waiters.size, 0);
  return !isUp;
}

test("a fetch does not wait if records arrived during its log read", async () => {
  assert.strictEqual(await isWoken(() => {}, 1), true);
  assert.strictEqual(await isWoken(() => {}, 2), false);
});

test("a waiting fetch sums the new bytes of all partitions, and wakes at min.bytes", async () => {
  const [one, other] = [new FakePartition(), new FakePartition()];
  assert.strictEqual(await isWoken((session) => session.append(one, 60)), false);
  const together = (session: FakeSession) => {
    session.append(one, 60);
    session.append(other, 40);
  };
  assert.strictEqual(await isWoken(together), true);
  const again = (session: FakeSession) => {
    session.append(one, 60);
    one.append(40);
  };
  assert.strictEqual(await isWoken(again), true);
  assert.deepStrictEqual([one.waiters.size, other.waiters.size], [0, 0]);
});

test("a waiting fetch wakes at once when a partition's leadership is lost or its session ends", async () => {
  const partition = new FakePartition();
  partition.error = errorCode.NOT_LEADER_OR_FOLLOWER;
  assert.strictEqual(await isWoken((session) => session.append(partition, 0)), true);
  assert.strictEqual(await isWoken((session) => session.waiters.notifyEach((waiter) => waiter.sessionOver())), true);
});

test("a fetch does not wait if the waiting fetches would then exceed their total partition limit", () => {
  const { clock } = createSimulation({ seed: 1 }).world("node");
  const fetches = new DelayedFetches(clock, 10);
  const park = (failedCount: number) =>
    fetches.park({
      waitedFor: [],
      failedCount,
      session: undefined,
      changesSeen: 0,
      isolation: "highWatermark",
      bytesMin: 100,
      dueMs: clock.monotonicMs() + 1000,
      wake: () => {},
    });
  const first = park(6);
  assert.ok(first !== undefined);
  assert.strictEqual(park(5), undefined);
  assert.ok(park(4) !== undefined);
  first.cancel();
  first.cancel();
  assert.ok(park(6) !== undefined);
  assert.strictEqual(park(1), undefined);
});
