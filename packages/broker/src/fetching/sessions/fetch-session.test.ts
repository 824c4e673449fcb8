/**
 * A session that checks only changed partitions returns the same as one that checks all of them, and leaves no watchers
 * behind.
 */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import * as fc from "fast-check";
import type { HostedPartition, PartitionWaiter } from "../../partitions/partition.ts";
import { WaiterList, type WaiterListEntry } from "../../partitions/waiter-list.ts";
import type { CachedPartitionState, RequestedFetchPartition } from "./fetch-session.ts";
import { type FetchContext, FetchSessions } from "./fetch-sessions.ts";
import { buildTestFetchRequest, type TestFetchRequestOptions } from "./test-fetch-request.ts";

const readCommitted = 1;
const partitionCount = 4;

/** What a fetch sees of a partition, and the list of its watchers. */
class FakePartition {
  readonly watchers = new WaiterList<PartitionWaiter>();
  readonly log = { highWatermark: 0, lastStableOffset: 0, logStartOffset: 0, logEndOffset: 0 };
  readonly leaderEpoch = 0;
  error: number = errorCode.NONE;
  /** Followers that have everything. */
  readonly resting = new Set<number>();

  checkReplica(): number {
    return this.error;
  }

  onFollowerIdle(replicaId: number): void {
    this.resting.add(replicaId);
  }

  onFollowerActive(replicaId: number): void {
    this.resting.delete(replicaId);
  }

  addWaiter(waiter: PartitionWaiter): WaiterListEntry<PartitionWaiter> {
    return this.watchers.add(waiter);
  }

  removeWaiter(entry: WaiterListEntry<PartitionWaiter>): void {
    this.watchers.remove(entry);
  }

  append(count: number, options: { readonly decided: boolean }): void {
    this.log.logEndOffset += count;
    this.log.highWatermark = this.log.logEndOffset;
    if (options.decided) this.log.lastStableOffset = this.log.highWatermark;
    this.#changed();
  }

  raiseStart(): void {
    this.log.logStartOffset = this.log.highWatermark;
    this.log.lastStableOffset = this.log.highWatermark;
    this.#changed();
  }

  setError(error: number): void {
    this.error = error;
    this.#changed();
  }

  /** Reads at most `most` records. */
  read(target: RequestedFetchPartition, isolationLevel: number, most: number): CachedPartitionState {
    const { highWatermark, lastStableOffset, logStartOffset, logEndOffset } = this.log;
    const partition = this as unknown as HostedPartition;
    const upTo = isolationLevel === readCommitted ? lastStableOffset : highWatermark;
    const offset = Number(target.fetchOffset);
    const isOutside = offset < logStartOffset || offset > highWatermark;
    const error = this.error !== errorCode.NONE ? this.error : isOutside ? errorCode.OFFSET_OUT_OF_RANGE : 0;
    const state = { target, partition, leaderEpoch: 0, appendedBytes: 0, sendsElsewhere: false };
    if (error !== errorCode.NONE) {
      const nothing = {
        highWatermark: -1,
        lastStableOffset: -1,
        logStartOffset: -1,
        logEndOffset: -1,
        upTo: -1,
        sizeInBytes: 0,
        bytesThere: 0,
      };
      return { ...state, ...nothing, errorCode: error };
    }
    const sizeInBytes = Math.max(0, Math.min(most, upTo - offset));
    return {
      ...state,
      highWatermark,
      lastStableOffset,
      logStartOffset,
      logEndOffset,
      upTo,
      sizeInBytes,
      bytesThere: sizeInBytes,
      errorCode: error,
    };
  }

  #changed(): void {
    this.watchers.notifyEach((waiter) => waiter.partitionChanged(this as unknown as HostedPartition));
  }
}

/** A client with one session over the partitions, and all changes to them. */
class Client {
  readonly partitions = Array.from({ length: partitionCount }, () => new FakePartition());
  readonly sessions: FetchSessions;
  sessionId = 0;
  epoch = 0;

  constructor(slots = 10) {
    const world = createSimulation({ seed: 1 }).world("node");
    this.sessions = new FetchSessions({ clock: world.clock, random: world.random, slots });
  }

  get watched(): number {
    return this.partitions.reduce((sum, { watchers }) => sum + watchers.size, 0);
  }

  request({
    offsets,
    ...requested
  }: Omit<TestFetchRequestOptions, "sessionId" | "epoch"> & { offsets: ReadonlyMap<number, number> }) {
    const partitions = Object.fromEntries(offsets);
    const request = buildTestFetchRequest({ sessionId: this.sessionId, epoch: this.epoch++, partitions, ...requested });
    return this.sessions.resolve(request, 12, () => undefined);
  }

  read(context: FetchContext, isolationLevel = 0, most = 1000): CachedPartitionState[] {
    return context.targets().map((target) => this.partition(target.partition).read(target, isolationLevel, most));
  }

  /** Returns the size of each partition in the response. */
  finish(context: FetchContext, results: readonly CachedPartitionState[]): Map<number, number> {
    const { sessionId, named, error } = context.finish(results);
    assert.strictEqual(error, errorCode.NONE);
    this.sessionId = sessionId;
    return new Map(named.map(({ target, sizeInBytes }) => [target.partition, sizeInBytes]));
  }

  fetch(offsets: Readonly<Record<number, number>> = {}, isolationLevel = 0): Map<number, number> {
    const entries = Object.entries(offsets).map(([partition, offset]) => [Number(partition), offset] as const);
    const context = this.request({ offsets: new Map(entries), isolationLevel });
    return this.finish(context, this.read(context, isolationLevel));
  }

  partition(index: number): FakePartition {
    return this.partitions[index] as FakePartition;
  }
}

/** A session with all partitions, read from offset 0 to their end. */
function begun(): Client {
  const client = new Client();
  client.fetch({ 0: 0, 1: 0, 2: 0, 3: 0 });
  assert.strictEqual(client.watched, partitionCount);
  return client;
}

const due = (client: Client): number[] => {
  const context = client.request({ offsets: new Map() });
  const targets = context.targets().map(({ partition }) => partition);
  client.finish(context, client.read(context));
  return targets;
};

test("an incremental fetch skips the log read for a caught-up partition until that partition changes", () => {
  const client = begun();
  assert.deepStrictEqual(due(client), []);
  client.partition(2).append(5, { decided: true });
  assert.strictEqual(client.watched, partitionCount - 1);
  assert.deepStrictEqual(client.fetch(), new Map([[2, 5]]));
  assert.deepStrictEqual(client.fetch(), new Map([[2, 5]]), "nobody has said that it has them");
  assert.deepStrictEqual(client.fetch({ 2: 5 }), new Map());
  assert.deepStrictEqual(due(client), []);
});

test("a fetch session reports a new log start offset, a new leader and an error of a caught-up partition", () => {
  const client = begun();
  client.partition(0).append(3, { decided: true });
  client.fetch();
  client.fetch({ 0: 3 });
  client.partition(0).raiseStart();
  assert.deepStrictEqual(client.fetch(), new Map([[0, 0]]));
  client.partition(1).setError(errorCode.FENCED_LEADER_EPOCH);
  assert.deepStrictEqual(client.fetch(), new Map([[1, 0]]));
  assert.deepStrictEqual(client.fetch(), new Map([[1, 0]]), "as long as it lasts");
  client.partition(1).setError(errorCode.NONE);
  assert.deepStrictEqual(client.fetch(), new Map([[1, 0]]));
  assert.deepStrictEqual(due(client), []);
});

test("records that arrive between a session's log read and its response are returned by the next fetch", () => {
  const client = begun();
  const context = client.request({ offsets: new Map([[1, 0]]) });
  const results = client.read(context);
  client.partition(1).append(4, { decided: true });
  assert.deepStrictEqual(client.finish(context, results), new Map());
  assert.deepStrictEqual(client.fetch(), new Map([[1, 4]]));
});

test("a partition with records above the high watermark is read again by the next incremental fetch", () => {
  const client = begun();
  const context = client.request({ offsets: new Map([[1, 0]]) });
  const results = client.read(context);
  client.partition(1).log.logEndOffset++;
  client.finish(context, results);
  assert.deepStrictEqual(due(client), [1]);
});

test("a fetch session reports a diverging epoch until the client truncates", () => {
  const client = begun();
  const context = client.request({ offsets: new Map([[1, 0]]) });
  const parted = client.read(context).map((result) => ({ ...result, sendsElsewhere: true }));
  assert.deepStrictEqual(client.finish(context, parted), new Map([[1, 0]]));
  assert.deepStrictEqual(due(client), [1]);
});

test("a fetch session that changes from read_committed to read_uncommitted gets the existing uncommitted records", () => {
  const client = new Client();
  client.fetch({ 0: 0 }, readCommitted);
  client.partition(0).append(4, { decided: false });
  assert.deepStrictEqual(client.fetch({}, readCommitted), new Map([[0, 0]]));
  assert.strictEqual(client.watched, 1);
  assert.deepStrictEqual(client.fetch(), new Map([[0, 4]]));
});

test("a waiting incremental fetch is notified once for each changed partition of its session", () => {
  const client = begun();
  const { session } = client.request({ offsets: new Map() });
  let notified = 0;
  let over = 0;
  const entry = session?.addWaiter({ sessionChanged: () => notified++, sessionOver: () => over++ });
  client.partition(3).append(1, { decided: true });
  client.partition(3).append(1, { decided: true });
  client.partition(1).append(1, { decided: true });
  assert.deepStrictEqual([notified, session?.changes], [2, 2]);
  if (entry !== undefined) session?.removeWaiter(entry);
  client.partition(0).append(1, { decided: true });
  assert.deepStrictEqual([notified, session?.changes, over], [2, 3, 0]);
});

test("a closed fetch session and its forgotten partitions leave no listeners on the partitions", () => {
  const client = begun();
  const context = client.request({ offsets: new Map(), forget: [1, 2] });
  client.finish(context, client.read(context));
  assert.strictEqual(client.watched, 2);
  const late = client.request({ offsets: new Map([[0, 0]]) });
  const results = client.read(late);
  client.sessions.resolve(buildTestFetchRequest({ sessionId: client.sessionId, epoch: -1 }), 12, () => "t");
  assert.strictEqual(client.watched, 0);
  late.finish(results);
  assert.strictEqual(client.watched, 0, "an answer that comes after its session");
});

test("a fetch session skips a caught-up follower's partition until new records arrive", () => {
  const follower = new Client();
  const first = follower.request({ offsets: new Map([[0, 0]]), replicaId: 2 });
  follower.finish(first, follower.read(first));
  assert.strictEqual(follower.watched, 1);
  assert.deepStrictEqual([...follower.partition(0).resting], [2]);
  assert.deepStrictEqual(due(follower), []);
  follower.partition(0).append(1, { decided: true });
  assert.deepStrictEqual([...follower.partition(0).resting], []);
  assert.deepStrictEqual(due(follower), [0]);
});

test("an evicted fetch session leaves no listeners on its partitions", () => {
  const client = new Client(1);
  client.fetch({ 0: 0 });
  assert.strictEqual(client.watched, 1);
  client.sessionId = 0;
  client.epoch = 0;
  const follower = client.request({ offsets: new Map([[1, 0]]), replicaId: 2 });
  client.finish(follower, client.read(follower));
  assert.deepStrictEqual([client.sessions.evictions, client.partition(0).watchers.size], [1, 0]);
});

/** The model: a session that checks all of its partitions at each fetch. */
class Everything {
  readonly targets = new Map<number, { offset: number; highWatermark: unknown; logStartOffset: unknown }>();

  named(client: Client, isolationLevel: number, most: number): Map<number, number> {
    const named = new Map<number, number>();
    for (const [partition, notified] of this.targets) {
      const target = { partition, fetchOffset: notified.offset } as RequestedFetchPartition;
      const result = client.partition(partition).read(target, isolationLevel, most);
      const failing = result.errorCode !== errorCode.NONE;
      const moved =
        notified.highWatermark !== result.highWatermark || notified.logStartOffset !== result.logStartOffset;
      notified.highWatermark = result.highWatermark;
      notified.logStartOffset = result.logStartOffset;
      if (failing || moved || result.sizeInBytes > 0) named.set(partition, result.sizeInBytes);
    }
    return named;
  }

  request(offsets: ReadonlyMap<number, number>, forget: readonly number[]): void {
    for (const [partition, offset] of offsets) {
      const known = this.targets.get(partition);
      if (known !== undefined) known.offset = offset;
      else this.targets.set(partition, { offset, highWatermark: -1, logStartOffset: -1 });
    }
    for (const partition of forget) this.targets.delete(partition);
  }
}

const partition = fc.nat({ max: partitionCount - 1 });
const change = fc.oneof(
  fc.record({ kind: fc.constant("append" as const), partition, count: fc.nat({ max: 3 }), decided: fc.boolean() }),
  fc.record({ kind: fc.constant("start" as const), partition }),
  fc.record({
    kind: fc.constant("error" as const),
    partition,
    error: fc.constantFrom(errorCode.NONE, errorCode.KAFKA_STORAGE_ERROR),
  }),
);
const fetching = fc.record({
  kind: fc.constant("fetch" as const),
  /** Whether the fetch continues after the records that it got, as clients do. If not, it names only `others`. */
  follows: fc.boolean(),
  others: fc.dictionary(fc.constantFrom("0", "1", "2", "3"), fc.nat({ max: 8 }), { maxKeys: 2, size: "max" }),
  forget: fc.array(partition, { maxLength: 1, size: "max" }),
  isolationLevel: fc.constantFrom(0, 0, 0, readCommitted),
  /** 0 means that the request's limit is used up. */
  most: fc.integer({ min: 0, max: 4 }),
  during: fc.array(change, { maxLength: 2, size: "max" }),
});

function happen(client: Client, event: typeof change extends fc.Arbitrary<infer Event> ? Event : never): void {
  const changed = client.partition(event.partition);
  if (event.kind === "append") changed.append(event.count, event);
  else if (event.kind === "start") changed.raiseStart();
  else changed.setError(event.error);
}

test("a fetch session that reads only changed partitions returns the same responses as a session that reads all partitions", async () => {
  await fc.assert(
    fc.property(fc.array(fc.oneof(change, fetching), { minLength: 5, maxLength: 60, size: "max" }), (events) => {
      const client = new Client();
      const everything = new Everything();
      const all = new Map(client.partitions.map((_, index) => [index, 0] as const));
      everything.request(all, []);
      everything.named(client, 0, 1000);
      const first = client.request({ offsets: all });
      client.finish(first, client.read(first));
      let gave = new Map<number, number>();
      for (const event of events) {
        if (event.kind !== "fetch") {
          happen(client, event);
          continue;
        }
        const { isolationLevel, most } = event;
        const offsets = new Map(event.follows ? gave : []);
        for (const [index, offset] of Object.entries(event.others)) offsets.set(Number(index), offset);
        // A session without partitions ends.
        const forget = everything.targets.size > 1 ? event.forget : [];
        everything.request(offsets, forget);
        const context = client.request({ offsets, forget, isolationLevel });
        const results = client.read(context, isolationLevel, most);
        const expected = everything.named(client, isolationLevel, most);
        for (const each of event.during) happen(client, each);
        const named = client.finish(context, results);
        assert.deepStrictEqual(sorted(named), sorted(expected));
        gave = new Map();
        for (const [index, size] of named) {
          const offset = everything.targets.get(index)?.offset;
          if (offset !== undefined && size > 0) gave.set(index, offset + size);
        }
      }
    }),
    { numRuns: 500 },
  );
});

function sorted(named: ReadonlyMap<number, number>): [number, number][] {
  return [...named].sort(([a], [b]) => a - b);
}
