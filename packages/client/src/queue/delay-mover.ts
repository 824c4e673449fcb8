/**
 * Moves delayed jobs to a lower level, or to the queue when they are due. The workers of a queue share its levels as a
 * consumer group. All jobs of a level wait equally long, so only the first ones are in memory, and the level is paused.
 * Jobs that are due are moved in a pipeline: the next batches are read while the earlier ones are written.
 *
 * Invariant: no offset is committed or deleted before the copies of all jobs below it are acknowledged.
 */

import type { Logger, Timer, World } from "@samsa/env";
import { ProcessedRecords } from "../admin/processed-records.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { Consumer } from "../consumer/consumer.ts";
import { Sleepers } from "../consumer/running/backoff.ts";
import type { Kafka } from "../kafka.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import {
  copyJob,
  delayedTopicOf,
  delayLevels,
  holdMsOf,
  levelOf,
  readJobFields,
  type StoredJob,
} from "./job-record.ts";
import type { JobWriter } from "./job-writer.ts";

/** Jobs that are due within this time are moved together. */
const sleepMsMin = 25;
/** A timer does not follow the wall clock, as after a suspend. */
const sleepMsMax = 10_000;
const cleanUpIntervalMs = 2000;
const cleanUpOptions = { timeoutMs: 5000 };
const batchLimits = { recordsMax: 1000, bytesMax: 262_144 };
/** The batches of a level that are being written or committed. */
const movingBatchesMax = 4;
/** A resumed level is read only after the fetch in flight, and ending a long one costs a new connection. */
const busyIntervals = { heartbeatIntervalMs: 1000, fetchWaitMsMax: 100 };
const idleIntervals = { heartbeatIntervalMs: 3000, fetchWaitMsMax: 10_000 };
const idleAfterMs = 5000;

export interface DelayMoverContext {
  readonly queue: string;
  readonly kafka: Kafka;
  readonly world: World;
  readonly logger: Logger;
  readonly writer: JobWriter;
}

/** The progress in a level since it was assigned. */
interface Level {
  /** The batches that are not moved completely. */
  batches: number;
  /** Whether the last batch has jobs that are not due. */
  isWaiting: boolean;
  /** Resolves with whether the last batch and all before it are moved. */
  moving: Promise<boolean>;
  /** The last lookup of the log start offset. They resolve in order, so a rebalance leaves no gap in the copies. */
  start: Promise<number>;
  moved: number;
  committed: number;
  deleted: number;
  /** The least by which the broker's clock is ahead of the monotonic one, as the timestamps of the jobs show. */
  brokerAheadMs: number;
}

function newLevel(): Level {
  const [moving, start] = [Promise.resolve(true), Promise.resolve(0)];
  return {
    batches: 0,
    isWaiting: false,
    moving,
    start,
    moved: 0,
    committed: 0,
    deleted: 0,
    brokerAheadMs: Number.NEGATIVE_INFINITY,
  };
}

/**
 * How long the job stays in its level. Its timestamp is from the broker's clock, which is at `brokerMs` or later. If
 * this clock is ahead, the level's time seems over too early, so the job stays until it belongs in another level. Only
 * the last level takes a job again.
 */
function stayMsOf(record: StoredJob, nowMs: number, brokerMs: number): number {
  const { partition: level, timestamp } = record;
  const leftMs = readJobFields(record).at - nowMs;
  const holdMs = holdMsOf(level);
  const stayMs = Math.min(leftMs, timestamp + holdMs - Math.max(nowMs, brokerMs));
  if (levelOf(leftMs) !== level || level === delayLevels - 1) return stayMs;
  return level === 0 ? leftMs : Math.max(stayMs, leftMs - holdMs + 1);
}

export class DelayMover {
  readonly #context: DelayMoverContext;
  readonly #topic: string;
  readonly #consumer: Consumer<Buffer | null, Buffer | null>;
  readonly #sleepers: Sleepers;
  readonly #processed: ProcessedRecords;
  /** Replaced at each rebalance, which ends the moves of the former assignment. */
  #levels = new Map<number, Level>();
  #timer: Timer | undefined;
  #busyAtMs = 0;
  #topicId: string | undefined;
  #isClosed = false;
  #hasLoggedDeletion = false;

  constructor(context: DelayMoverContext) {
    this.#context = context;
    this.#topic = delayedTopicOf(context.queue);
    this.#sleepers = new Sleepers(context.world.clock);
    this.#processed = new ProcessedRecords(context.kafka, { ignoredGroupId: this.#topic });
    this.#consumer = context.kafka.consumer({
      group: this.#topic,
      topics: this.#topic,
      from: "earliest",
      autoCommit: false,
      // Each rebalance then revokes all levels.
      assignors: ["range"],
      sessionTimeoutMs: 10_000,
      ...busyIntervals,
      fetchPartitionBytesMax: batchLimits.bytesMax,
      // The queue was emptied.
      onDeleted() {},
      onAssigned: (partitions) => {
        this.#markBusy();
        for (const { partition } of partitions) this.#levels.set(partition, newLevel());
        this.#consumer.resume(partitions);
      },
      onRevoked: () => this.#stopMoving(),
      onLost: () => void this.#stopMoving(),
    });
    // A queue may have more workers than levels.
    this.#consumer.allowIdling();
  }

  /** Resolves after `close`, or when the topic was created again. */
  async run(): Promise<void> {
    this.#scheduleCleanUp();
    for await (const records of this.#consumer.batches(batchLimits)) {
      const { partition } = records[0] as StoredJob;
      const level = this.#levels.get(partition);
      if (level === undefined || this.#closeIfRecreated()) continue;
      this.#markBusy();
      const before = level.moving;
      level.batches++;
      level.moving = this.#move(partition, level, records, before).then(async (isMoved) => (await before) && isMoved);
      this.#pauseOrResume(partition, level);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#consumer.close();
    void this.#stopMoving();
  }

  /** Jobs that are being written are still committed, so that the next owner does not write them again. */
  async #stopMoving(): Promise<void> {
    const levels = this.#levels;
    this.#levels = new Map();
    this.#sleepers.wakeAll();
    await Promise.all(Array.from(levels.values(), ({ moving }) => moving));
    await this.#cleanUp(levels);
  }

  /** Resolves with whether all jobs are moved, and never rejects. `before` is that result for the earlier batches. */
  async #move(
    partition: number,
    level: Level,
    records: readonly StoredJob[],
    before: Promise<boolean>,
  ): Promise<boolean> {
    const { world, writer } = this.#context;
    const isOwned = (): boolean => this.#levels.get(partition) === level;
    const readMs = world.clock.monotonicMs();
    for (const { timestamp } of records) level.brokerAheadMs = Math.max(level.brokerAheadMs, timestamp - readMs);
    for (let left = records; left[0] !== undefined;) {
      if (!isOwned()) return false;
      const nowMs = world.clock.nowMs();
      const brokerMs = world.clock.monotonicMs() + level.brokerAheadMs;
      const count = left.findIndex((record) => stayMsOf(record, nowMs, brokerMs) > 0);
      level.isWaiting = count >= 0;
      if (count === 0) {
        await this.#sleepers.sleep(Math.min(sleepMsMax, Math.max(sleepMsMin, stayMsOf(left[0], nowMs, brokerMs))));
        continue;
      }
      const due = count < 0 ? left : left.slice(0, count);
      left = left.slice(due.length);
      this.#markBusy();
      level.start = Promise.all([this.#startOf(partition), level.start]).then(([start]) => start);
      this.#pauseOrResume(partition, level);
      const start = await level.start;
      if (this.#closeIfRecreated()) return false;
      const kept = due.filter(({ offset }) => offset >= start);
      const written = await Promise.all(kept.map((record) => writer.writeCopy(copyJob(record), isOwned)));
      if (written.includes(false) || !(await before)) return false;
      level.moved = (due.at(-1) as StoredJob).offset + 1;
      await this.#commit(partition, level);
    }
    level.batches--;
    this.#pauseOrResume(partition, level);
    return true;
  }

  #pauseOrResume(partition: number, level: Level): void {
    if (this.#levels.get(partition) !== level) return;
    const partitions = [{ topic: this.#topic, partition }];
    if (level.isWaiting || level.batches >= movingBatchesMax) this.#consumer.pause(partitions);
    else this.#consumer.resume(partitions);
  }

  /** The jobs in memory may have been deleted by `empty`. In doubt they are moved, so this never rejects. */
  async #startOf(partition: number): Promise<number> {
    const { cluster } = this.#context.kafka;
    const options = { isReadCommitted: false, deadline: new Deadline(cluster.world.clock, cleanUpOptions.timeoutMs) };
    const finding = listOffsetsForTimestamp(
      cluster,
      [{ topic: this.#topic, partition }],
      listOffsetsTimestamps.earliest,
      options,
    );
    return (await finding.catch(() => []))[0]?.offset ?? 0;
  }

  /** The offsets of a deleted topic would delete the jobs of its successor. */
  #closeIfRecreated(): boolean {
    const id = this.#context.kafka.cluster.metadata.topics.get(this.#topic)?.id;
    this.#topicId ??= id;
    if (id === undefined || id === this.#topicId) return false;
    this.#levels.clear();
    this.close().catch(() => {});
    return true;
  }

  #markBusy(): void {
    this.#busyAtMs = this.#context.world.clock.monotonicMs();
    this.#consumer.intervals = busyIntervals;
  }

  /** Never rejects, because the next clean-up retries it. */
  async #commit(partition: number, level: Level): Promise<void> {
    const offset = level.moved;
    if (offset <= level.committed) return;
    try {
      await this.#consumer.commitOffsets([{ topic: this.#topic, partition, offset }], cleanUpOptions);
      level.committed = Math.max(level.committed, offset);
    } catch (error) {
      this.#context.logger.debug("The offset of delayed jobs could not be committed", { topic: this.#topic, error });
    }
  }

  #scheduleCleanUp(): void {
    const cleanUp = (): void => {
      if (this.#closeIfRecreated()) return;
      if (this.#context.world.clock.monotonicMs() - this.#busyAtMs > idleAfterMs)
        this.#consumer.intervals = idleIntervals;
      // Transaction markers after the last job would otherwise count as delayed jobs.
      for (const { partition, offset } of this.#consumer.finishedOffsets) {
        const level = this.#levels.get(partition);
        if (level?.batches === 0) level.moved = Math.max(level.moved, offset);
      }
      void this.#cleanUp(this.#levels).then(() => this.#scheduleCleanUp());
    };
    if (!this.#isClosed) this.#timer = this.#context.world.clock.setTimer(cleanUpIntervalMs, cleanUp);
  }

  /** The topic has no retention, and in Apache Kafka the group's offsets expire, so moved jobs are deleted. Never rejects. */
  async #cleanUp(levels: ReadonlyMap<number, Level>): Promise<void> {
    const { logger } = this.#context;
    const topic = this.#topic;
    const changed = [...levels].filter(([, { moved, deleted }]) => moved > deleted);
    if (changed.length === 0 || this.#closeIfRecreated()) return;
    await Promise.all(changed.map(([partition, level]) => this.#commit(partition, level)));
    const offsets = changed.flatMap(([partition, { committed, deleted }]) =>
      committed > deleted ? { topic, partition, offset: committed } : [],
    );
    const deleting = this.#processed.delete(offsets, cleanUpOptions);
    for (const { partition, lowWatermark = 0, error } of await deleting.catch(() => [])) {
      const level = levels.get(partition);
      if (level === undefined || error?.retriable === true) continue;
      level.deleted = error === undefined ? lowWatermark : level.committed;
      if (error === undefined || this.#hasLoggedDeletion) continue;
      this.#hasLoggedDeletion = true;
      logger.warn("Moved jobs cannot be deleted, so the topic grows", { topic, error });
    }
  }
}
