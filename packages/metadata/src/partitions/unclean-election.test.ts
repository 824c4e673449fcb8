/** The choice of a leader without a clean candidate. */
import assert from "node:assert";
import test from "node:test";
import * as fc from "fast-check";
import { decideUncleanElection, type ReplicaStatus, type UncleanElection } from "./unclean-election.ts";

type Replica = readonly [lastEpoch: number, endOffset: number] | Exclude<ReplicaStatus["state"], "reported">;

/** The replicas have the ids 1, 2 …, and 1 is the last known leader. Returns the leader, or the awaited replicas. */
function decide(given: readonly Replica[], options: Partial<UncleanElection> = {}) {
  const replicas = given.map((each, index): ReplicaStatus => {
    const id = index + 1;
    if (typeof each === "string") return { id, state: each };
    return { id, state: "reported", log: { lastEpoch: each[0], endOffset: each[1] } };
  });
  const result = decideUncleanElection({ replicas, lastKnownLeader: 1, isAllowed: false, wait: "missing", ...options });
  if (result.kind === "impossible") return undefined;
  return result.kind === "elected" ? result.leader : result.awaited;
}

const short: Replica = [3, 50];
const whole: Replica = [3, 100];
const empty: Replica = [-1, 0];

test("the log with the highest last epoch is elected, then the longest, then the last known leader's", () => {
  assert.strictEqual(decide([short, whole, short]), 2);
  assert.strictEqual(decide([whole, whole, [4, 60]]), 3);
  assert.strictEqual(decide([whole, whole, whole], { lastKnownLeader: 3 }), 3);
});

test("a log whose records retention has deleted is elected if it ends after the others", () => {
  assert.strictEqual(decide([short, [-1, 100]]), 2);
  assert.strictEqual(decide([[-1, 100], whole]), 2);
  assert.strictEqual(decide([empty, short]), 2);
});

test("an election awaits the replicas that its wait names, and never an unregistered one", () => {
  const replicas: Replica[] = [short, whole, "reporting", "starting", "missing", "unregistered"];
  assert.deepStrictEqual(decide(replicas, { wait: "all" }), [3, 4, 5]);
  assert.deepStrictEqual(decide(replicas, { wait: "missing" }), [3, 4, 5]);
  assert.deepStrictEqual(decide(replicas, { wait: "running" }), [3, 4]);
  assert.strictEqual(decide(replicas, { wait: "none" }), 2);
});

test("the only possible leader is elected without its report", () => {
  assert.strictEqual(decide(["reporting"], { wait: "all" }), 1);
  assert.strictEqual(decide(["missing", "reporting"], { isAllowed: true, wait: "running" }), 2);
});

test("without the last known leader, nobody is elected until all replicas are back, unless that is allowed", () => {
  assert.strictEqual(decide(["missing", short, whole], { wait: "none" }), undefined);
  assert.strictEqual(decide(["replaced", short, "missing"], { wait: "none" }), undefined);
  assert.strictEqual(decide(["replaced", short, "unknown"], { wait: "none" }), undefined);
  assert.strictEqual(decide(["replaced", "replaced"]), undefined);
  assert.strictEqual(decide(["replaced", short, whole]), 3);
  assert.strictEqual(decide(["missing", short, whole], { isAllowed: true, wait: "running" }), 3);
});

test("beside brokers that report no logs, the default leader is replaced only by a log that is no worse", () => {
  assert.strictEqual(decide(["unknown", whole, "missing"]), 1);
  assert.deepStrictEqual(decide(["unknown", whole, "missing"], { wait: "all" }), [3]);
  assert.strictEqual(decide(["reporting", whole], { wait: "none" }), 1);
  assert.strictEqual(decide([short, "unknown", whole]), 3);
  assert.strictEqual(decide([short, "unknown"]), 1);
  assert.strictEqual(decide([empty, "unknown"]), 2);
});

test("among any reported logs with epochs, no other one is more complete than the elected one", async () => {
  const logs = fc.array(fc.tuple(fc.nat(3), fc.nat(5)), { minLength: 1, maxLength: 5 });
  await fc.assert(
    fc.property(logs, (all) => {
      const best = all.toSorted((a, b) => b[0] - a[0] || b[1] - a[1])[0];
      assert.deepStrictEqual(all[Number(decide(all)) - 1], best);
    }),
  );
});
