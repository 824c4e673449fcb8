/** Copies of stores end with their tasks, and take little memory. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int64, text } from "@samsa/client";
import { Builder } from "../../dsl/builder.ts";
import { keyValueStore } from "../../stores/key-value-store.ts";
import { InMemoryTaskState } from "../../stores/memory/memory-storage.ts";
import type { TaskState } from "../../stores/task-state.ts";
import type { PartitionTailer, PartitionTailers, TailedPartition } from "./partition-tailers.ts";
import { StoreRestorer } from "./store-restorer.ts";

const definition = keyValueStore({ key: text, value: text });
const follower: PartitionTailer = { position: 0, lag: 0, reached: async () => {}, close() {} };

function begin(follow: PartitionTailers["follow"], state: TaskState, signal: AbortSignal): Promise<StoreRestorer> {
  const stores = ["one", "other"].map((name) => ({ name, definition, changelog: `${name}-changelog` }));
  return StoreRestorer.begin(
    { follow } as Pick<PartitionTailers, "follow"> as PartitionTailers,
    state,
    stores,
    0,
    signal,
  );
}

test("restoring large rows from a changelog commits the state store before the restore ends", async () => {
  const state = new InMemoryTaskState();
  const followed: TailedPartition[] = [];
  const follow = async (each: TailedPartition): Promise<PartitionTailer> => {
    followed.push(each);
    return follower;
  };
  const copy = await begin(follow, state, new AbortController().signal);
  const value = Buffer.alloc(1024 * 1024);
  for (let offset = 0; offset < 10; offset++)
    followed[0]?.apply({
      offset,
      key: Buffer.of(offset),
      value,
      timestamp: 0,
      timestampType: "create",
      leaderEpoch: 0,
      headers: undefined,
    });
  state.abort();
  assert(state.openRows("one", definition).approximateCount > 0);
  copy.close();
});

test("an interrupted restore continues with the time of its start, and a finished one with none", async () => {
  const starts = new Map<string, number | undefined>();
  const state: TaskState = Object.assign(new InMemoryTaskState(), {
    noteRestoreStart: (store: string, timeMs: number | undefined) => void starts.set(store, timeMs),
    restoreStartOf: (store: string) => starts.get(store),
  });
  const phases: unknown[] = [];
  for (const loadingSinceMs of [7, undefined, undefined]) {
    const follow = async ({ topic, deletions }: TailedPartition): Promise<PartitionTailer> => {
      if (topic === "one-changelog") phases.push(deletions?.phase);
      return { ...follower, loadingSinceMs };
    };
    (await begin(follow, state, new AbortController().signal)).close();
  }
  assert.deepEqual(phases, [
    { name: "empty" },
    { name: "loading", sinceMs: 7 },
    { name: "following", sinceMs: Number.NEGATIVE_INFINITY },
  ]);
});

test("a snapshot that is committed during a replay has exactly the events before its position", async () => {
  // Commands have three events each, so some commits fall between them.
  const complete = { ...int64, encode: (count: number) => (count % 3 === 0 ? int64.encode(count) : assert.fail()) };
  for (const type of [int64, complete]) {
    const builder = new Builder();
    const counter = { initial: () => 0, decide: () => [], evolve: (count: number) => count + 1 };
    builder.decider("counts", counter, { id: text, command: text, event: text, state: type }, { version: 1 });
    const stores = builder.topology.deciders.map((decider) => ({
      name: "one",
      definition,
      changelog: "events",
      decider,
    }));
    const state = new InMemoryTaskState();
    const tailer = { ...follower };
    const followed: TailedPartition[] = [];
    const follow = async (each: TailedPartition): Promise<PartitionTailer> => {
      followed.push(each);
      return tailer;
    };
    await StoreRestorer.begin({ follow } as PartitionTailers, state, stores, 0, new AbortController().signal);
    const key = Buffer.from("a");
    const event = { key, value: Buffer.alloc(1024 * 1024), timestamp: 0, leaderEpoch: 0, headers: undefined };
    for (; tailer.position < 10; tailer.position++)
      followed[0]?.apply({ ...event, timestampType: "create", offset: tailer.position });
    state.abort();
    const row = state.openRows("one", definition).get(key) ?? assert.fail();
    assert.equal(int64.decode(row.value), state.positionOf("one"));
  }
});

test("a streams task that is revoked while its restore starts leaves no changelog reader running", async () => {
  const taken = new AbortController();
  let open = 0;
  const follow = async (_followed: TailedPartition): Promise<PartitionTailer> => {
    open++;
    taken.abort();
    return { ...follower, close: () => void open-- };
  };
  await assert.rejects(begin(follow, new InMemoryTaskState(), taken.signal), { name: "AbortError" });
  assert.equal(open, 0);
});
