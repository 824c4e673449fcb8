/**
 * Copies the stores of a task from their changelogs: either once, before the task starts, or continuously as a standby.
 */
import type { Kafka } from "@samsa/client";
import { Deadline, listOffsetsForTimestamp, listOffsetsTimestamps, type ReaderPhase } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import { deletedEventsError, type EventReplay } from "../../event-sourcing/event-replay.ts";
import type { DeciderDescription } from "../../graph/topology.ts";
import type { StoreDefinition } from "../../stores/store-definition.ts";
import { restoreRowFromChangelog } from "../../stores/store-definition.ts";
import type { TaskState } from "../../stores/task-state.ts";
import {
  type PartitionTailer,
  type PartitionTailers,
  type TailedPartition,
  taskOpenTimeoutMs,
} from "./partition-tailers.ts";
import { SortedRestore } from "./sorted-restore.ts";

export interface StoreToRestore {
  readonly name: string;
  readonly definition: StoreDefinition;
  readonly changelog: string;
  /** Set for the states of a decider with a version, whose events are the changelog. */
  readonly decider?: DeciderDescription;
}

/**
 * The maximum number of copied records in memory before they are committed to the store, and their approximate size in
 * bytes.
 */
const recordsPerCommit = 10_000;
const bytesPerCommit = 8 * 1024 * 1024;

export class StoreRestorer {
  readonly #state: TaskState;
  readonly #followers = new Map<StoreToRestore, PartitionTailer>();
  readonly #replays = new Map<string, EventReplay>();
  readonly #sorted = new Map<string, SortedRestore>();
  #isClosed = false;
  #recordsToCommit = 0;
  #bytesToCommit = 0;
  /** The number of copied records. */
  applied = 0;

  private constructor(state: TaskState) {
    this.#state = state;
  }

  static async begin(
    followers: PartitionTailers,
    state: TaskState,
    stores: readonly StoreToRestore[],
    partition: number,
    signal: AbortSignal,
  ): Promise<StoreRestorer> {
    const copy = new StoreRestorer(state);
    try {
      for (const store of stores) copy.#followers.set(store, await copy.#follow(followers, store, partition, signal));
      signal.throwIfAborted();
    } catch (error) {
      copy.close();
      throw error;
    }
    return copy;
  }

  /** The number of records that still have to be copied. */
  get lag(): number {
    let lag = 0;
    for (const follower of this.#followers.values()) lag += follower.lag;
    return lag;
  }

  /**
   * Resolves when the stores have everything that is in their changelogs now, and stops copying. Waits for open
   * transactions in the changelogs, because they may still be committed. Rejects when the signal aborts.
   */
  async finish(kafka: Kafka, partition: number, signal: AbortSignal): Promise<void> {
    const giveUp = (): void => {
      this.#stop();
      for (const sorted of this.#sorted.values()) sorted.close();
    };
    signal.addEventListener("abort", giveUp, { once: true });
    try {
      await this.#reachEnds(kafka, partition, signal);
      this.#stop();
      for (const sorted of this.#sorted.values()) await sorted.write();
      signal.throwIfAborted();
      for (const replay of this.#replays.values()) replay.checkComplete();
    } finally {
      signal.removeEventListener("abort", giveUp);
      this.close();
    }
  }

  /**
   * Keeps the copied records, unless they are still being sorted. It can be called several times; later changes are
   * committed by others.
   */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stop();
    for (const sorted of this.#sorted.values()) sorted.close();
    this.#commit();
  }

  #stop(): void {
    for (const follower of this.#followers.values()) follower.close();
  }

  async #reachEnds({ cluster }: Kafka, partition: number, signal: AbortSignal): Promise<void> {
    if (this.#followers.size === 0) return;
    const topics = Array.from(this.#followers.keys(), ({ changelog }) => ({ topic: changelog, partition }));
    const deadline = new Deadline(cluster.world.clock, taskOpenTimeoutMs, signal);
    const ends = await listOffsetsForTimestamp(cluster, topics, listOffsetsTimestamps.latest, {
      isReadCommitted: false,
      deadline,
    });
    const endOf = new Map(ends.map(({ topic, offset }) => [topic, offset]));
    await Promise.all(
      Array.from(this.#followers, ([{ changelog }, follower]) => follower.reached(endOf.get(changelog) ?? 0)),
    );
  }

  #follow(
    followers: PartitionTailers,
    store: StoreToRestore,
    partition: number,
    signal: AbortSignal,
  ): Promise<PartitionTailer> {
    const { name, definition, changelog, decider } = store;
    const sorted = this.#sortedRestoreOf(store, followers.clock);
    const rows = this.#state.openRows(name, definition);
    const restore = definition.restore ?? restoreRowFromChangelog;
    if (decider !== undefined) this.#replays.set(name, decider.replay(rows, partition));
    const followed: TailedPartition = {
      topic: changelog,
      partition,
      offset: this.#state.positionOf(name) ?? (decider === undefined ? undefined : 0),
      ...(decider === undefined && { deletions: { phase: this.#phaseOf(name) } }),
      ...(decider !== undefined && { prepare: (record) => this.#replays.get(name)?.prepare(record) }),
      apply: (record) => {
        const { key, value, timestamp, headers } = record;
        // Only other programs write records without a key to a changelog.
        if (key === null) return;
        // The position is still before this record, and an event must not be applied twice after a crash.
        if (this.#recordsToCommit >= recordsPerCommit || this.#bytesToCommit >= bytesPerCommit) this.#commit();
        if (sorted !== undefined) sorted.set(key, value === null ? null : { value, timestamp });
        else if (decider === undefined) restore(rows, { key, value, timestamp, headers: headers?.headers ?? [] });
        else this.#replays.get(name)?.apply(record);
        this.applied++;
        this.#recordsToCommit++;
        this.#bytesToCommit += key.length + (value?.length ?? 0);
      },
      room: () => sorted?.room() ?? this.#state.room(),
      truncated: (startOffset) => {
        if (decider !== undefined) {
          if (startOffset > 0) throw deletedEventsError(changelog, partition, startOffset);
          this.#replays.set(name, decider.replay(rows, partition));
        }
        sorted?.clear();
        this.#state.clear(name);
      },
    };
    return followers.follow(followed, signal);
  }

  /** Nothing tells how long stored rows have been behind, unless their first restore was interrupted. */
  #phaseOf(store: string): ReaderPhase {
    if (this.#state.positionOf(store) === undefined) return { name: "empty" };
    const sinceMs = this.#state.restoreStartOf?.(store);
    return sinceMs === undefined
      ? { name: "following", sinceMs: Number.NEGATIVE_INFINITY }
      : { name: "loading", sinceMs };
  }

  /** Returns undefined for stores in memory, and for those that read their rows during a restore. */
  #sortedRestoreOf(store: StoreToRestore, clock: Clock): SortedRestore | undefined {
    const { name, definition, decider } = store;
    const openSorter = this.#state.openSorter?.bind(this.#state, name);
    const isPlain = decider === undefined && definition.restore === undefined && definition.kind !== "memory";
    if (openSorter === undefined || !isPlain) return undefined;
    const sorted = new SortedRestore({
      clock,
      rows: this.#state.openRows(name, definition),
      openSorter,
      progress: () => this.#followers.get(store) ?? { position: 0, lag: 0 },
      commit: () => {
        this.#commit();
        return this.#state.room();
      },
    });
    this.#sorted.set(name, sorted);
    return sorted;
  }

  #commit(): void {
    this.#recordsToCommit = 0;
    this.#bytesToCommit = 0;
    const positions = new Map<string, number>();
    for (const [{ name }, { position, loadingSinceMs }] of this.#followers) {
      positions.set(
        name,
        this.#replays.get(name)?.unstoredOffset ?? this.#sorted.get(name)?.unwrittenPosition ?? position,
      );
      this.#state.noteRestoreStart?.(name, loadingSinceMs);
    }
    this.#state.commit(positions, true);
  }
}
