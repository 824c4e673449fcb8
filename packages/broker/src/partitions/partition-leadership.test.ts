/**
 * The leader's view of its followers, without logs or network: each scenario is a list of events with the resulting
 * high watermark.
 */
import assert from "node:assert";
import { test } from "node:test";
import type { PartitionImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { type IsrChange, type PartitionLeaderContext, PartitionLeadership } from "./partition-leadership.ts";

const image: PartitionImage = {
  replicas: [1, 2, 3],
  directories: [],
  isr: [1, 2, 3],
  removingReplicas: [],
  addingReplicas: [],
  elr: [],
  lastKnownElr: [],
  leader: 1,
  leaderRecoveryState: 0,
  leaderEpoch: 5,
  partitionEpoch: 10,
};

const lagTimeMaxMs = 30_000;

class Scenario {
  ms = 1_000_000;
  logEndOffset = 100;
  readonly brokers = new Map(
    [1, 2, 3].map((id) => [id, { epoch: id, fenced: false, inControlledShutdown: false, logDirs: ["d"] }]),
  );
  readonly leadership: PartitionLeadership;

  constructor(about: Partial<PartitionImage> = {}) {
    const context: PartitionLeaderContext = {
      nodeId: 1,
      brokerEpoch: 1,
      lagTimeMaxMs,
      nowMs: () => this.ms,
      broker: (id) => this.brokers.get(id),
    };
    this.leadership = new PartitionLeadership(context);
    this.leadership.update({ ...image, ...about }, this.logEndOffset);
  }

  fetch(replicaId: number, endOffset: number, brokerEpoch = replicaId): number {
    const { logEndOffset: leaderEndOffset } = this;
    return this.leadership.fetched({ replicaId, brokerEpoch, endOffset, startOffset: 0, leaderEndOffset });
  }

  get highWatermark(): number {
    return this.leadership.highWatermark(this.logEndOffset);
  }
}

function idsOf(change: IsrChange | undefined): number[] | undefined {
  return change?.inSync.map(({ brokerId }) => brokerId);
}

function accepted(change: IsrChange) {
  const isr = change.inSync.map(({ brokerId }) => brokerId);
  const { leaderEpoch, partitionEpoch } = change;
  return { errorCode: errorCode.NONE, leaderEpoch, partitionEpoch: partitionEpoch + 1, isr };
}

test("the high watermark is the end offset of the slowest in-sync replica", () => {
  const scenario = new Scenario();
  assert.strictEqual(scenario.highWatermark, -1, "nobody has fetched yet");
  scenario.fetch(2, 100);
  assert.strictEqual(scenario.highWatermark, -1);
  scenario.fetch(3, 90);
  assert.strictEqual(scenario.highWatermark, 90);
  scenario.logEndOffset = 120;
  scenario.fetch(3, 110);
  assert.strictEqual(scenario.highWatermark, 100);
});

test("the leader asks the controller to remove a lagging replica from the ISR, and the high watermark waits until the removal", () => {
  const scenario = new Scenario();
  scenario.fetch(2, 100);
  scenario.fetch(3, 100);
  scenario.logEndOffset = 200;
  scenario.ms += lagTimeMaxMs;
  scenario.fetch(2, 200);
  assert.strictEqual(scenario.leadership.shrinkInSyncSet(200), undefined);
  scenario.ms += 1;
  const change = scenario.leadership.shrinkInSyncSet(200);
  assert(change !== undefined);
  assert.deepStrictEqual(idsOf(change), [1, 2]);
  assert.strictEqual(scenario.highWatermark, 100);
  assert.strictEqual(scenario.leadership.shrinkInSyncSet(200), undefined, "one change at a time");
  assert.strictEqual(scenario.leadership.onResponse(change, accepted(change)), false);
  assert.strictEqual(scenario.highWatermark, 200);
});

test("a follower that is always one fetch behind a growing log stays in the ISR", () => {
  const scenario = new Scenario();
  scenario.fetch(2, 100);
  for (let round = 0; round < 10; round++) {
    scenario.ms += lagTimeMaxMs / 2;
    scenario.logEndOffset += 10;
    scenario.fetch(3, scenario.logEndOffset - 10);
    scenario.fetch(2, scenario.logEndOffset);
    assert.strictEqual(scenario.leadership.shrinkInSyncSet(scenario.logEndOffset), undefined);
  }
});

test("a caught-up replica stays in the ISR as long as it keeps sending incremental fetches", () => {
  const scenario = new Scenario({ isr: [1, 2] });
  const session = { lastUsedMs: 0 };
  const behind = (msSinceFetch: number) => {
    scenario.fetch(2, scenario.logEndOffset);
    scenario.leadership.becomeIdle(2, session);
    scenario.ms += 10 * lagTimeMaxMs;
    session.lastUsedMs = scenario.ms - msSinceFetch;
    assert.strictEqual(
      scenario.leadership.shrinkInSyncSet(scenario.logEndOffset),
      undefined,
      "there is nothing to be behind of",
    );
    scenario.logEndOffset++;
    scenario.leadership.becomeActive(2, session);
    return idsOf(scenario.leadership.shrinkInSyncSet(scenario.logEndOffset));
  };
  assert.strictEqual(behind(500), undefined);
  assert.deepStrictEqual(behind(lagTimeMaxMs + 1), [1]);
});

test("the high watermark waits for a caught-up replica as soon as the leader proposes it for the ISR", () => {
  const scenario = new Scenario({ isr: [1, 2] });
  scenario.fetch(2, 100);
  assert.strictEqual(scenario.highWatermark, 100);
  scenario.fetch(3, 99);
  assert.strictEqual(scenario.leadership.expandInSyncSet(100, 100), undefined, "below the high watermark");
  scenario.fetch(3, 100);
  const change = scenario.leadership.expandInSyncSet(100, 100);
  assert(change !== undefined);
  assert.deepStrictEqual(idsOf(change), [1, 2, 3]);
  assert.strictEqual(scenario.leadership.inSyncCount, 2);
  assert.strictEqual(scenario.leadership.inSyncCountMax, 3);
  scenario.logEndOffset = 150;
  scenario.fetch(2, 150);
  assert.strictEqual(scenario.highWatermark, 100);
  scenario.leadership.onResponse(change, accepted(change));
  assert.strictEqual(scenario.leadership.inSyncCount, 3);
});

test("a replica does not join the ISR before it reaches the start offset of the leader's epoch", () => {
  const scenario = new Scenario({ isr: [1] });
  scenario.fetch(2, 60);
  assert.strictEqual(scenario.leadership.expandInSyncSet(50, 100), undefined);
  scenario.fetch(2, 100);
  assert.deepStrictEqual(idsOf(scenario.leadership.expandInSyncSet(50, 100)), [1, 2]);
});

test("a broker does not join the ISR while it is fenced or stopping, or with a fetch from before its restart", () => {
  const scenario = new Scenario({ isr: [1] });
  const more = () => idsOf(scenario.leadership.expandInSyncSet(0, 100));
  scenario.fetch(2, 100);
  const alive = { epoch: 2, fenced: false, inControlledShutdown: false, logDirs: ["d"] };
  scenario.brokers.set(2, { ...alive, fenced: true });
  assert.strictEqual(more(), undefined);
  scenario.brokers.set(2, { ...alive, inControlledShutdown: true });
  assert.strictEqual(more(), undefined);
  scenario.brokers.set(2, { ...alive, epoch: 7 });
  assert.strictEqual(more(), undefined);
  assert.strictEqual(scenario.fetch(2, 100), errorCode.NOT_LEADER_OR_FOLLOWER);
  assert.strictEqual(more(), undefined);
  assert.strictEqual(scenario.fetch(2, 100, 7), errorCode.NONE);
  assert.deepStrictEqual(more(), [1, 2]);
});

test("a replica with an offline or full log directory neither holds back the high watermark nor joins the ISR", () => {
  const scenario = new Scenario({ directories: ["d", "d", "d"] });
  scenario.fetch(2, 100);
  scenario.fetch(3, 90);
  assert.strictEqual(scenario.highWatermark, 90);
  const changed = { isr: [1, 2], partitionEpoch: 11 };
  scenario.leadership.update({ ...image, ...changed, directories: ["d", "d", "lost"] }, 100);
  assert.strictEqual(scenario.highWatermark, 100);
  scenario.fetch(3, 100);
  assert.strictEqual(scenario.leadership.expandInSyncSet(100, 100), undefined);
});

test("a leader retries an ISR change after NOT_CONTROLLER, but not after INELIGIBLE_REPLICA or a stale epoch", () => {
  const scenario = new Scenario({ isr: [1] });
  scenario.fetch(2, 100);
  const response = (change: IsrChange, error: number) =>
    scenario.leadership.onResponse(change, { errorCode: error, leaderEpoch: 0, partitionEpoch: 0, isr: [] });
  const first = scenario.leadership.expandInSyncSet(0, 100);
  assert(first !== undefined);
  assert.strictEqual(response(first, errorCode.NOT_CONTROLLER), true);
  assert.strictEqual(response(first, errorCode.INELIGIBLE_REPLICA), false);
  const second = scenario.leadership.expandInSyncSet(0, 100);
  assert(second !== undefined);
  assert.strictEqual(response(second, errorCode.INVALID_UPDATE_VERSION), false);
  assert.strictEqual(scenario.leadership.expandInSyncSet(0, 100), undefined);
  scenario.leadership.update({ ...image, isr: [1], partitionEpoch: 11 }, 100);
  assert.deepStrictEqual(idsOf(scenario.leadership.expandInSyncSet(0, 100)), [1, 2]);
});

test("metadata older than the AlterPartition response does not revert the ISR", () => {
  const scenario = new Scenario({ isr: [1] });
  scenario.fetch(2, 100);
  const change = scenario.leadership.expandInSyncSet(0, 100);
  assert(change !== undefined);
  scenario.leadership.onResponse(change, accepted(change));
  scenario.leadership.update({ ...image, isr: [1], partitionEpoch: 10 }, 100);
  assert.strictEqual(scenario.leadership.isInSync(2), true);
  scenario.leadership.update({ ...image, isr: [1, 2], partitionEpoch: 11 }, 100);
  assert.strictEqual(scenario.leadership.isInSync(2), true);
});

test("a follower's offset from another leader epoch does not count for the high watermark", () => {
  const scenario = new Scenario();
  scenario.fetch(2, 100);
  scenario.fetch(3, 90);
  assert.strictEqual(scenario.highWatermark, 90);
  // A node that learns of several epochs at once does not know who led in between.
  scenario.leadership.update({ ...image, leaderEpoch: 7, partitionEpoch: 12 }, scenario.logEndOffset);
  scenario.fetch(3, 100);
  assert.strictEqual(scenario.highWatermark, -1);
  assert.strictEqual(scenario.leadership.shrinkInSyncSet(100), undefined, "it has its time to come again");
  scenario.fetch(2, 80);
  assert.strictEqual(scenario.highWatermark, 80);
});

test("a replica does not join the ISR with an offset from another leader epoch", () => {
  const scenario = new Scenario({ isr: [1] });
  scenario.fetch(2, 100);
  scenario.leadership.update({ ...image, isr: [1], leaderEpoch: 7, partitionEpoch: 12 }, scenario.logEndOffset);
  assert.strictEqual(scenario.leadership.expandInSyncSet(100, 100), undefined);
  scenario.fetch(2, 100);
  assert.deepStrictEqual(idsOf(scenario.leadership.expandInSyncSet(100, 100)), [1, 2]);
});

test("a replica that has stopped fetching does not join the ISR, whatever its offset", () => {
  const scenario = new Scenario({ isr: [1] });
  scenario.fetch(2, 100);
  scenario.ms += lagTimeMaxMs + 1;
  assert.strictEqual(scenario.leadership.expandInSyncSet(100, 100), undefined);
  const session = { lastUsedMs: scenario.ms };
  scenario.leadership.becomeIdle(2, session);
  assert.deepStrictEqual(idsOf(scenario.leadership.expandInSyncSet(100, 100)), [1, 2]);
});

test("a removed replica that keeps its broker epoch neither joins the ISR nor holds back the high watermark until it fetches", () => {
  const session = { lastUsedMs: 0 };
  const fullFetch = (scenario: Scenario) => scenario.fetch(3, 100);
  const incrementalFetch = (scenario: Scenario) => (session.lastUsedMs = scenario.ms);
  for (const fetchAgain of [fullFetch, incrementalFetch]) {
    const scenario = new Scenario();
    scenario.fetch(3, 100);
    scenario.leadership.becomeIdle(3, session);
    scenario.ms += 100;
    scenario.leadership.update({ ...image, isr: [1, 2], partitionEpoch: 11 }, 100);
    scenario.ms += 5000;
    assert.strictEqual(scenario.leadership.expandInSyncSet(100, 100), undefined);
    scenario.logEndOffset++;
    scenario.fetch(2, 101);
    assert.strictEqual(scenario.highWatermark, 101);
    fetchAgain(scenario);
    assert.deepStrictEqual(idsOf(scenario.leadership.expandInSyncSet(100, 101)), [1, 2, 3]);
  }
});

test("a reassignment's new replica does not join the ISR while it is ahead of an in-sync follower", () => {
  const scenario = new Scenario({ replicas: [2, 3, 1], isr: [1, 2], addingReplicas: [3], removingReplicas: [1] });
  scenario.logEndOffset = 200;
  scenario.fetch(2, 150);
  scenario.fetch(3, 200);
  assert.strictEqual(scenario.leadership.expandInSyncSet(100, 200), undefined);
  scenario.fetch(2, 200);
  assert.deepStrictEqual(idsOf(scenario.leadership.expandInSyncSet(100, 200)), [1, 2, 3]);
});
