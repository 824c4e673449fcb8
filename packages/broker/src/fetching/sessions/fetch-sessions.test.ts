/**
 * Fetch sessions alone: what an incremental response includes, which requests are refused, and which sessions are
 * evicted.
 */
import assert from "node:assert";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import type { FetchRequest } from "@samsa/protocol/messages/fetch-request";
import { type FetchContext, FetchSessions } from "./fetch-sessions.ts";
import { buildTestFetchRequest, type TestFetchRequestOptions } from "./test-fetch-request.ts";

const version = 12;

interface State {
  readonly highWatermark?: number;
  readonly sizeInBytes?: number;
  readonly errorCode?: number;
  readonly sendsElsewhere?: boolean;
}

/** Serves every target; returns what the response has for each partition, `{}` if nothing is new. */
function finish(context: FetchContext, states: Readonly<Record<number, State>> = {}) {
  const results = context.targets().map((target) => ({
    target,
    errorCode: 0,
    partition: undefined,
    upTo: -1,
    highWatermark: 0,
    lastStableOffset: 0,
    logStartOffset: 0,
    logEndOffset: 0,
    appendedBytes: 0,
    sizeInBytes: 0,
    bytesThere: 0,
    leaderEpoch: 0,
    sendsElsewhere: false,
    ...states[target.partition],
  }));
  const outcome = context.finish(results);
  return { ...outcome, named: outcome.named.map(({ target }) => target.partition) };
}

function sessions(slots: number, clock?: Clock): FetchSessions {
  const world = createSimulation({ seed: 1 }).world("node");
  return new FetchSessions({ clock: clock ?? world.clock, random: world.random, slots });
}

function resolve(all: FetchSessions, requested: TestFetchRequestOptions): FetchContext {
  return all.resolve(buildTestFetchRequest(requested), version, () => undefined);
}

test("an incremental fetch response has only changed partitions, and partitions with records move to the session's end", () => {
  const all = sessions(10);
  const { sessionId, named } = finish(resolve(all, { epoch: 0, partitions: { 0: 0, 1: 0, 2: 0 } }));
  assert.notStrictEqual(sessionId, 0);
  assert.deepStrictEqual(named, [0, 1, 2]);
  const quiet = finish(resolve(all, { sessionId, epoch: 1 }));
  assert.deepStrictEqual(quiet.named, []);
  const one = finish(resolve(all, { sessionId, epoch: 2 }), { 0: { sizeInBytes: 10, highWatermark: 5 } });
  assert.deepStrictEqual(one.named, [0]);
  const order = resolve(all, { sessionId, epoch: 3 })
    .targets()
    .map(({ partition }) => partition);
  assert.deepStrictEqual(order, [1, 2, 0]);
});

test("at the partition limit of the fetch session cache, no new session is created and a growing session is closed", () => {
  const world = createSimulation({ seed: 1 }).world("node");
  const all = new FetchSessions({ clock: world.clock, random: world.random, slots: 10, partitionsMax: 5 });
  const begin = (partitions: Record<number, number>) => finish(resolve(all, { epoch: 0, partitions })).sessionId;
  const first = begin({ 0: 0, 1: 0, 2: 0 });
  assert.notStrictEqual(first, 0);
  assert.strictEqual(begin({ 0: 0, 1: 0, 2: 0 }), 0);
  const second = begin({ 0: 0, 1: 0 });
  assert.notStrictEqual(second, 0);
  finish(resolve(all, { sessionId: first, epoch: 1, forget: [2] }));
  finish(resolve(all, { sessionId: second, epoch: 1, partitions: { 2: 0 } }));
  assert.strictEqual(
    resolve(all, { sessionId: second, epoch: 2, partitions: { 3: 0 } }).error,
    errorCode.FETCH_SESSION_ID_NOT_FOUND,
  );
  assert.notStrictEqual(begin({ 0: 0, 1: 0, 2: 0 }), 0);
});

test("a partition listed twice in a Fetch request is fetched once, at the offset of its last entry", () => {
  const twice = buildTestFetchRequest({ epoch: -1, partitions: { 3: 30, 1: 10 } });
  const again = buildTestFetchRequest({ epoch: -1, partitions: { 1: 11, 2: 20 } });
  const offsets = (topics: FetchRequest["topics"]) => {
    const { targets } = sessions(10).resolve({ ...twice, topics }, version, () => undefined);
    return targets().map(({ topic, partition, fetchOffset }) => [topic, partition, fetchOffset]);
  };
  const expected = [
    ["t", 1, 11],
    ["t", 3, 30],
    ["t", 2, 20],
  ];
  assert.deepStrictEqual(offsets([...twice.topics, ...again.topics]), expected, "under the same topic again");
  const [first, second] = [...twice.topics, ...again.topics];
  const partitions = [...(first?.partitions ?? []), ...(second?.partitions ?? [])];
  const together = twice.topics.map((topic) => ({ ...topic, partitions }));
  assert.deepStrictEqual(offsets(together), expected, "within a topic");
  const others = again.topics.map((topic) => ({ ...topic, topic: "u" }));
  const ofTwo = [
    ["t", 1, 10],
    ["t", 3, 30],
    ["u", 1, 11],
    ["u", 2, 20],
  ];
  assert.deepStrictEqual(offsets([...twice.topics, ...others]), ofTwo, "of another topic it is another one");
});

test("incremental fetches add partitions, change their offsets and remove them from the fetch session", () => {
  const all = sessions(10);
  const { sessionId } = finish(resolve(all, { epoch: 0, partitions: { 0: 0, 1: 0 } }));
  const changed = resolve(all, { sessionId, epoch: 1, partitions: { 1: 7, 5: 3 }, forget: [0] });
  assert.deepStrictEqual(
    changed.targets().map(({ partition, fetchOffset }) => [partition, fetchOffset]),
    [
      [1, 7],
      [5, 3],
    ],
  );
});

test("a partition's error is repeated in every incremental fetch response until the error clears", () => {
  const all = sessions(10);
  const failing = { 0: { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, highWatermark: -1 } };
  const { sessionId } = finish(resolve(all, { epoch: 0, partitions: { 0: 0 } }), failing);
  assert.deepStrictEqual(finish(resolve(all, { sessionId, epoch: 1 }), failing).named, [0]);
  assert.deepStrictEqual(finish(resolve(all, { sessionId, epoch: 2 }), { 0: { highWatermark: 0 } }).named, [0]);
  assert.deepStrictEqual(finish(resolve(all, { sessionId, epoch: 3 })).named, []);
});

test("a fetch is rejected for a wrong session epoch, an unknown session id, or topic ids in a session that uses names", () => {
  const all = sessions(10);
  const { sessionId } = finish(resolve(all, { epoch: 0, partitions: { 0: 0 } }));
  assert.strictEqual(resolve(all, { sessionId, epoch: 5 }).error, errorCode.INVALID_FETCH_SESSION_EPOCH);
  assert.strictEqual(resolve(all, { sessionId: sessionId + 1, epoch: 1 }).error, errorCode.FETCH_SESSION_ID_NOT_FOUND);
  const withIds = all.resolve(buildTestFetchRequest({ sessionId, epoch: 1 }), 13, () => undefined);
  assert.strictEqual(withIds.error, errorCode.FETCH_SESSION_TOPIC_ID_ERROR);
});

test("a fetch gets a top-level error if a newer fetch of the same session arrives before it completes", () => {
  const all = sessions(10);
  const { sessionId } = finish(resolve(all, { epoch: 0, partitions: { 0: 0 } }));
  const older = resolve(all, { sessionId, epoch: 1 });
  const newer = resolve(all, { sessionId, epoch: 2 });
  assert.strictEqual(finish(older, { 0: { sizeInBytes: 5 } }).error, errorCode.INVALID_FETCH_SESSION_EPOCH);
  assert.deepStrictEqual(finish(newer, { 0: { sizeInBytes: 5 } }).named, [0]);
});

test("a fetch session is closed when its last partition is forgotten, or by the final epoch", () => {
  const all = sessions(10);
  const first = finish(resolve(all, { epoch: 0, partitions: { 0: 0 } })).sessionId;
  const emptied = resolve(all, { sessionId: first, epoch: 1, forget: [0] });
  assert.strictEqual(finish(emptied).sessionId, 0);
  const second = finish(resolve(all, { epoch: 0, partitions: { 0: 0 } })).sessionId;
  resolve(all, { sessionId: second, epoch: -1, partitions: { 0: 0 } });
  assert.strictEqual(all.size, 0);
});

test("a full fetch session cache evicts a session only for a follower, or if the session is two minutes old", () => {
  let nowMs = 0;
  const real = createSimulation({ seed: 1 }).world("node").clock;
  const clock: Clock = { ...real, monotonicMs: () => nowMs };
  const all = sessions(1, clock);
  const consumer = finish(resolve(all, { epoch: 0, partitions: { 0: 0 } })).sessionId;
  assert.notStrictEqual(consumer, 0);
  assert.strictEqual(finish(resolve(all, { epoch: 0, partitions: { 0: 0, 1: 0 } })).sessionId, 0);
  const follower = finish(resolve(all, { epoch: 0, partitions: { 0: 0 }, replicaId: 2 })).sessionId;
  assert.notStrictEqual(follower, 0);
  assert.strictEqual(resolve(all, { sessionId: consumer, epoch: 1 }).error, errorCode.FETCH_SESSION_ID_NOT_FOUND);
  nowMs = 120_001;
  assert.notStrictEqual(finish(resolve(all, { epoch: 0, partitions: { 0: 0 } })).sessionId, 0);
  assert.strictEqual(all.evictions, 2);
});

test("a fetch session repeats the high watermark once after a response with a diverging epoch", () => {
  const all = sessions(10);
  const { sessionId } = finish(resolve(all, { epoch: 0, partitions: { 0: 0 } }), { 0: { sendsElsewhere: true } });
  assert.deepStrictEqual(finish(resolve(all, { sessionId, epoch: 1 })).named, [0]);
  assert.deepStrictEqual(finish(resolve(all, { sessionId, epoch: 2 })).named, []);
});
