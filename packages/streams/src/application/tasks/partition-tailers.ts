/**
 * Reads partitions of changelogs and global tables continuously and passes each record on. All followers of an instance
 * share one reader.
 *
 * Records are passed on in short slices, so that the processing of other records is not blocked.
 */
import type { Kafka } from "@samsa/client";
import {
  type ConsumedPartitionState,
  Deadline,
  DeleteRetentions,
  DeletionWatch,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  type PartitionReader,
  type RawRecord,
  type ReaderPhase,
} from "@samsa/client/internals";
import type { Clock, Logger } from "@samsa/env";

export interface TailedPartition {
  readonly topic: string;
  readonly partition: number;
  /** Undefined: start at the first record. */
  readonly offset: number | undefined;
  readonly apply: (record: RawRecord) => void;
  /** If it returns a promise, this record and those after it are applied when that resolves. */
  readonly prepare?: (record: RawRecord) => Promise<unknown> | undefined;
  /** Called between records, and after the last one. If it returns a promise, nothing is applied until that resolves. */
  readonly room?: () => Promise<void> | undefined;
  /**
   * Called when the records at the current position no longer exist. Everything applied so far is then invalid, and the
   * copy starts again.
   */
  readonly truncated: (startOffset: number) => void;
  /** Replaces the warning about a changelog that precedes `truncated`. */
  readonly restartWarning?: string;
  /** With it, the copy also starts again if compaction may have removed a deletion that it lacks. */
  readonly deletions?: {
    readonly phase: ReaderPhase;
    /** Whether this is such a new start. */
    readonly isRepeated?: boolean;
    /** Replaces the new start. Nothing more is applied. */
    readonly missed?: () => Promise<void>;
  };
}

export interface PartitionTailer {
  /** The offset of the next record to apply. */
  readonly position: number;
  /** The number of records that are not applied yet, according to the broker's last response. */
  readonly lag: number;
  /** When it fetched its first record, if it began without rows and has not fetched the last one yet. */
  readonly loadingSinceMs?: number | undefined;
  /** Resolves when everything before the offset was applied, or when the follower is closed. */
  reached(end: number): Promise<void>;
  close(): void;
}

const sliceMs = 10;
const recordsBetweenLooks = 100;
/**
 * How long brokers may be unavailable while a task is being opened. Kafka Streams has the same default
 * (`task.timeout.ms`).
 */
export const taskOpenTimeoutMs = 300_000;
const bufferBytes = 8 * 1024 * 1024;

type RestartCause = "out of range" | "compacted";

const restartWarnings: Readonly<Record<RestartCause, string>> = {
  "out of range": "A store's position is out of range in its changelog: restoring the store from the start",
  compacted: "Compaction may have removed deletions that a store lacks: restoring the store from the start",
};

export class PartitionTailers {
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly clock: Clock;
  readonly #failed: (error: unknown) => void;
  readonly #reader: PartitionReader;
  readonly #followers = new Map<ConsumedPartitionState, OneFollower>();
  readonly #retentions: DeleteRetentions;
  #isScheduled = false;

  constructor(kafka: Kafka, logger: Logger, failed: (error: unknown) => void) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.clock = kafka.cluster.world.clock;
    this.#failed = failed;
    this.#retentions = new DeleteRetentions(kafka);
    const restart = (state: ConsumedPartitionState): void => this.#followers.get(state)?.restart();
    this.#reader = kafka.partitionReader(
      { isolation: "read_committed", bufferBytes },
      // The copy may have records that were truncated from the changelog.
      { arrived: () => this.#schedule(), outOfRange: restart, truncated: restart, failed },
    );
  }

  /** Rejects when the signal aborts. */
  async follow(followed: TailedPartition, signal?: AbortSignal): Promise<PartitionTailer> {
    const { topic, partition } = followed;
    const offset = followed.offset ?? (await this.#listOffset(followed, "earliest", signal));
    const state = this.#reader.add({ topic, partition, offset });
    const watching = { topic, retentions: this.#retentions, logger: this.#logger, losesAt: "any gap" } as const;
    const follower = new OneFollower(followed, state, {
      watch: (phase, isRepeated) => new DeletionWatch({ ...watching, isRepeated }, phase),
      restart: (cause) => void this.#restart(follower, state, cause),
      resume: () => this.#schedule(),
      failed: this.#failed,
      remove: () => {
        if (this.#followers.delete(state)) this.#reader.remove(state);
      },
    });
    this.#followers.set(state, follower);
    return follower;
  }

  close(): void {
    for (const follower of [...this.#followers.values()]) follower.close();
    this.#reader.close();
  }

  async #listOffset(
    { topic, partition }: TailedPartition,
    at: "earliest" | "latest",
    signal?: AbortSignal,
  ): Promise<number> {
    const deadline = new Deadline(this.clock, taskOpenTimeoutMs, signal);
    const { cluster } = this.#kafka;
    const how = { isReadCommitted: false, deadline };
    const [found] = await listOffsetsForTimestamp(cluster, [{ topic, partition }], listOffsetsTimestamps[at], how);
    return found?.offset ?? 0;
  }

  async #restart(follower: OneFollower, state: ConsumedPartitionState, cause: RestartCause): Promise<void> {
    const warning = follower.followed.restartWarning ?? restartWarnings[cause];
    this.#logger.warn(warning, { partition: state.name });
    try {
      // A recreated topic may lack the partition.
      const count = this.#kafka.cluster.metadata.topics.get(state.topic)?.partitions.length;
      const isMissing = count !== undefined && state.partition >= count;
      const start = isMissing ? 0 : await this.#listOffset(follower.followed, "earliest");
      const end = isMissing ? 0 : await this.#listOffset(follower.followed, "latest");
      if (!state.isUnassigned) follower.beginAt(start, end, cause);
      this.#reader.wake();
    } catch (error) {
      if (!state.isUnassigned) this.#failed(error);
    }
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.clock.defer(() => {
      this.#isScheduled = false;
      try {
        if (this.#applySome()) this.#schedule();
      } catch (error) {
        this.#failed(error);
      }
    });
  }

  /** Returns true if there is more. */
  #applySome(): boolean {
    const endMs = this.clock.monotonicMs() + sliceMs;
    for (const follower of this.#followers.values())
      for (let hasMore = true; this.#hasRoom(follower) && hasMore;) {
        hasMore = follower.applySome(recordsBetweenLooks);
        if (hasMore && this.clock.monotonicMs() > endMs) {
          this.#reader.wake();
          return true;
        }
      }
    this.#reader.wake();
    return false;
  }

  #hasRoom({ followed }: OneFollower): boolean {
    const room = followed.room?.();
    room?.then(() => this.#schedule(), this.#failed);
    return room === undefined;
  }
}

/** Lets a follower ask `PartitionTailers` to restart or remove it. */
interface FollowerHooks {
  readonly watch: (phase: ReaderPhase, isRepeated: boolean) => DeletionWatch;
  readonly restart: (cause: RestartCause) => void;
  readonly remove: () => void;
  /** There is more to apply. */
  readonly resume: () => void;
  readonly failed: (error: unknown) => void;
}

class OneFollower implements PartitionTailer {
  readonly followed: TailedPartition;
  readonly #state: ConsumedPartitionState;
  readonly #hooks: FollowerHooks;
  #position: number;
  /** True while the applied records are invalid and the first offset is being looked up. */
  #isRestarting = false;
  /** The next record, if it waits for something that its types need. */
  #preparing: RawRecord | undefined;
  /** No record is applied until it has found that no deletion is missing. */
  #check: Promise<boolean> | undefined;
  #waiting: { readonly offset: number; readonly resolve: () => void }[] = [];

  constructor(followed: TailedPartition, state: ConsumedPartitionState, hooks: FollowerHooks) {
    this.followed = followed;
    this.#state = state;
    this.#hooks = hooks;
    this.#position = state.fetchOffset ?? 0;
    const { deletions } = followed;
    state.deletionWatch = deletions && hooks.watch(deletions.phase, deletions.isRepeated === true);
  }

  get loadingSinceMs(): number | undefined {
    const phase = this.#state.deletionWatch?.phase;
    return phase?.name === "loading" ? phase.sinceMs : undefined;
  }

  get position(): number {
    return this.#position;
  }

  get lag(): number {
    return Math.max(0, this.#state.lastStableOffset - this.#position);
  }

  async reached(end: number): Promise<void> {
    // The topic was deleted and created again.
    if (this.#position > end) this.restart();
    if (this.#isBehind(end)) await new Promise<void>((resolve) => this.#waiting.push({ offset: end, resolve }));
  }

  close(): void {
    this.#preparing = undefined;
    this.#check = undefined;
    this.#hooks.remove();
    for (const { resolve } of this.#waiting.splice(0)) resolve();
  }

  restart(cause: RestartCause = "out of range"): void {
    if (this.#isRestarting) return;
    this.#isRestarting = true;
    this.#state.clearPosition();
    this.#hooks.restart(cause);
  }

  /** Clears everything and continues at the offset. `end` replaces the awaited ends, which the log may never reach. */
  beginAt(offset: number, end: number, cause: RestartCause): void {
    this.#waiting = this.#waiting.map(({ resolve }) => ({ offset: end, resolve }));
    this.followed.truncated(offset);
    this.#isRestarting = false;
    this.#preparing = undefined;
    this.#check = undefined;
    this.#state.deletionWatch &&= this.#hooks.watch({ name: "empty" }, cause === "compacted");
    this.#state.seek(offset);
    this.#position = offset;
    this.#resolveReached();
  }

  /** Returns false if no record is available. */
  applySome(recordsMax: number): boolean {
    if (this.#isChecking()) return false;
    for (let count = 0; count < recordsMax && this.#state.hasReady && this.#preparing === undefined; count++) {
      const record = this.#state.take();
      const preparing = record === undefined ? undefined : this.followed.prepare?.(record);
      if (record !== undefined && preparing !== undefined) {
        this.#applyWhenPrepared(record, preparing);
        break;
      }
      if (record !== undefined) this.#apply(record);
      // At the end of a response the position is after hidden records, such as transaction markers.
      this.#position = record === undefined ? this.#state.progress.doneOffset : record.offset + 1;
    }
    if (this.#waiting.length > 0) this.#resolveReached();
    return this.#state.hasReady && this.#preparing === undefined;
  }

  /** Starts the check that the fetched records need. */
  #isChecking(): boolean {
    if (this.#check !== undefined) return true;
    const check = this.#state.deletionWatch?.check();
    if (check === undefined) return false;
    this.#check = check;
    check
      .then((isMissed) => {
        if (this.#check !== check) return;
        if (isMissed) return this.followed.deletions?.missed?.() ?? this.restart("compacted");
        this.#check = undefined;
        return this.#hooks.resume();
      })
      .catch(this.#hooks.failed);
    return true;
  }

  /** After an error nothing more is applied, because the copy would lack this record. */
  #apply(record: RawRecord): void {
    try {
      this.followed.apply(record);
    } catch (error) {
      this.#hooks.remove();
      throw error;
    }
  }

  #applyWhenPrepared(record: RawRecord, preparing: Promise<unknown>): void {
    this.#preparing = record;
    preparing
      .then(() => {
        // The copy may have been restarted from the beginning in the meantime.
        if (this.#preparing !== record) return;
        this.#preparing = undefined;
        this.#apply(record);
        this.#position = record.offset + 1;
        this.#resolveReached();
        this.#hooks.resume();
      })
      .catch(this.#hooks.failed);
  }

  #isBehind(offset: number): boolean {
    return this.#isRestarting || this.#position < offset;
  }

  #resolveReached(): void {
    const reached = this.#waiting.filter(({ offset }) => !this.#isBehind(offset));
    this.#waiting = this.#waiting.filter(({ offset }) => this.#isBehind(offset));
    for (const { resolve } of reached) resolve();
  }
}
