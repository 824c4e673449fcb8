/**
 * The records of one ShareFetch: it reads each partition of the session that has available records and that no other
 * fetch of the group reads. If that is not enough, it waits and checks again.
 *
 * Invariants: records are acquired in the same turn of the event loop in which the response is sent, so a client that
 * has disconnected or is throttled acquires none; a waiting fetch holds neither records nor partitions; `done` is
 * called once.
 */
import type { ReadResult } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import { unreadablePartitionErrors } from "../fetching/fetch-operation.ts";
import type { ClientConnection } from "../handlers/client-connection.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import { fetchMinBytesPerPartitionMax, fetchWaitMsMax } from "../limits.ts";
import { needsSyncBeforeReading, syncOnlyCopy } from "../partitions/only-copy.ts";
import type { HostedPartition, PartitionWaiter } from "../partitions/partition.ts";
import { missingPartitionErrorCode } from "../topics/missing-partition.ts";
import type { LeaderSharePartition, SharePartitionWaiter } from "./leader-share-partition.ts";
import type { AcquiredRecords } from "./partition-state/acquired-records.ts";
import { abortedOffsetRanges, batchBytesInRange, type ShareFetchBatch } from "./read-batches.ts";
import type { ShareSession, TopicIdPartition } from "./share-sessions.ts";

export interface ShareFetchOptions {
  readonly session: ShareSession;
  readonly connection: ClientConnection;
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly maxRecords: number;
  readonly batchSize: number;
  /** Whether `maxRecords` is a strict limit. */
  readonly isExact: boolean;
  /** The number of bytes that the client may get now; 0 if it is throttled. */
  readonly bytesAllowed: () => number;
  /** Called when the fetch begins to wait for records. */
  readonly waits: () => void;
}

export interface ShareFetchPartitionResult extends TopicIdPartition {
  readonly error: number;
  readonly led: HostedPartition | undefined;
  readonly parts: readonly Buffer[];
  readonly acquired: readonly AcquiredRecords[];
  release(): void;
}

interface Reading {
  readonly share: LeaderSharePartition;
  readonly offset: number;
  readonly read: ReadResult;
  readonly batches: readonly ShareFetchBatch[];
}

const nothing = (): void => {};

export class ShareFetchOperation implements PartitionWaiter, SharePartitionWaiter {
  readonly #options: ShareFetchOptions;
  readonly #services: NodeServices;
  readonly #done: (results: readonly ShareFetchPartitionResult[]) => void;
  readonly #failed: ShareFetchPartitionResult[] = [];
  #shares: LeaderSharePartition[] = [];
  #stopWaiting: (() => void) | undefined;
  #isDue = false;
  #isOver = false;
  #isChecking = false;
  #hasChanged = false;

  constructor(
    options: ShareFetchOptions,
    services: NodeServices,
    done: (results: readonly ShareFetchPartitionResult[]) => void,
  ) {
    this.#options = options;
    this.#services = services;
    this.#done = done;
  }

  async begin(): Promise<void> {
    const { session, maxWaitMs, maxRecords, maxBytes } = this.#options;
    const targets = rotated([...session.partitions.values()], session.epoch);
    this.#shares = targets.map((target) => this.#shareOf(target)).filter((share) => share !== undefined);
    const loading = this.#shares.filter(({ isLoaded }) => !isLoaded);
    if (loading.length > 0) await this.#load(loading);
    if (this.#isOver) return;
    const hasChanges = this.#failed.some(({ error }) => !unreadablePartitionErrors.has(error));
    const isResponse = hasChanges || this.#shares.length === 0 || maxRecords <= 0 || maxBytes <= 0;
    this.#isDue = isResponse || maxWaitMs <= 0;
    if (!this.#isDue) {
      const timer = this.#services.world.clock.setTimer(Math.min(maxWaitMs, fetchWaitMsMax), () => {
        this.#isDue = true;
        this.#check();
      });
      const entries = this.#shares.map((share) => {
        const [inShare, inPartition] = [share.waiters.add(this), share.partition.addWaiter(this)];
        return () => {
          share.waiters.remove(inShare);
          share.partition.removeWaiter(inPartition);
        };
      });
      this.#stopWaiting = () => {
        timer.cancel();
        for (const leave of entries) leave();
      };
    }
    this.#check();
    if (!this.#isOver) this.#options.waits();
  }

  /** The client has disconnected. */
  cancel(): void {
    this.#isOver = true;
    this.#stopWaiting?.();
  }

  partitionChanged(): void {
    this.#checkSoon();
  }

  shareChanged(): void {
    this.#checkSoon();
  }

  async #load(shares: readonly LeaderSharePartition[]): Promise<void> {
    const errors = await Promise.all(shares.map((share) => share.load()));
    for (const [at, error] of errors.entries()) {
      const share = shares[at];
      if (error === errorCode.NONE || share === undefined) continue;
      this.#fail(share.key, error, share.partition);
      this.#shares = this.#shares.filter((each) => each !== share);
    }
  }

  #shareOf(target: TopicIdPartition): LeaderSharePartition | undefined {
    const services = this.#services;
    const options = this.#options;
    const { partitions, shareGroups } = services;
    const topic = partitions.visible.topics.topicById(target.topicId)?.name ?? "";
    const partition = partitions.getById(target.topicId, target.partition);
    let error: number;
    // Java's share consumer retries after a storage error, but not after REPLICA_NOT_AVAILABLE.
    if (topic !== "" && !options.connection.allows("READ", { type: "TOPIC", name: topic }))
      error = errorCode.TOPIC_AUTHORIZATION_FAILED;
    else if (partition === undefined)
      error = missingPartitionErrorCode(services, { topic, partition: target.partition, usesTopicIds: true });
    else
      error = partition.checkLeader(-1) || (partition.log.config.isBeingRestored ? errorCode.KAFKA_STORAGE_ERROR : 0);
    if (partition !== undefined && error === errorCode.NONE) return shareGroups.of(options.session.groupId, partition);
    this.#fail(target, error, partition);
    return undefined;
  }

  #fail({ topicId, partition }: TopicIdPartition, error: number, led: HostedPartition | undefined): void {
    this.#failed.push({ topicId, partition, error, led, parts: [], acquired: [], release: nothing });
  }

  /** Many appends in one turn of the event loop cause one check. */
  #checkSoon(): void {
    if (this.#hasChanged || this.#isOver) return;
    this.#hasChanged = true;
    this.#services.world.clock.defer(() => this.#check());
  }

  #check(): void {
    if (this.#isOver || this.#isChecking) return;
    this.#hasChanged = false;
    this.#isChecking = true;
    this.#read((readings, isEnough) => {
      this.#isChecking = false;
      const isMoved = this.#shares.some((share) => !share.isCurrent());
      if (!this.#isOver && (isEnough || this.#isDue || isMoved)) {
        this.#respond(readings);
        return;
      }
      for (const { share, read } of readings) {
        read.release();
        share.doneReading();
      }
      // Changes during the read were not checked.
      if (this.#hasChanged) this.#check();
    });
  }

  #read(done: (readings: readonly Reading[], isEnough: boolean) => void): void {
    const bytesMax = Math.min(
      this.#options.maxBytes,
      this.#services.config.fetch.bytesMax,
      this.#options.bytesAllowed(),
    );
    const readings: Reading[] = [];
    const begun: { share: LeaderSharePartition; offset: number }[] = [];
    if (bytesMax > 0 && this.#options.maxRecords > 0)
      for (const share of this.#shares) {
        const offset = share.beginReading(boundOf(share));
        if (offset !== undefined) begun.push({ share, offset });
      }
    if (begun.length === 0) {
      done([], bytesMax <= 0);
      return;
    }
    let left = begun.length;
    // Each partition gets an equal share, so that a large one does not prevent the others from being read.
    const each = Math.max(1, Math.floor(bytesMax / begun.length));
    const { unsentFetchBytes: unsent, partitions } = this.#services;
    const { maxRecords, minBytes } = this.#options;
    for (const { share, offset } of begun) {
      const request = {
        offset,
        bytesMax: Math.min(each, unsent.room),
        minOneBatch: true,
        upTo: boundOf(share),
        includeAborted: share.settings().isReadCommitted,
      };
      share.read(request, { recordsMax: maxRecords, bytesMin: minBytes }, (read, batches) => {
        readings.push({ share, offset, batches, read: read.error === errorCode.NONE ? unsent.hold(read) : read });
        const finish = (): void => {
          left--;
          if (left === 0) done(readings, this.#isEnough(readings));
        };
        if (needsSyncBeforeReading(share.partition, partitions.visible))
          syncOnlyCopy(share.partition, request.upTo, finish);
        else finish();
      });
    }
  }

  #isEnough(readings: readonly Reading[]): boolean {
    let bytes = 0;
    for (const { read } of readings) {
      if (read.cutShort === "loading") continue;
      if (read.error !== errorCode.NONE || read.cutShort !== undefined) return true;
      bytes += read.sizeInBytes;
    }
    return bytes >= Math.min(this.#options.minBytes, fetchMinBytesPerPartitionMax);
  }

  #respond(readings: readonly Reading[]): void {
    this.#isOver = true;
    this.#stopWaiting?.();
    let recordsMax = this.#options.maxRecords;
    const fetched = readings.map((reading) => {
      const result = this.#acquire(reading, recordsMax);
      for (const { first, last } of result.acquired) recordsMax -= last - first + 1;
      return result;
    });
    const read = new Set(readings.map(({ share }) => share));
    const others = this.#shares.filter((share) => !read.has(share)).map((share) => emptyResult(share));
    this.#done([...fetched, ...others, ...this.#failed]);
    for (const { share } of readings) share.doneReading();
  }

  #acquire({ share, offset, read, batches }: Reading, recordsMax: number): ShareFetchPartitionResult {
    const empty = emptyResult(share);
    if (read.error !== errorCode.NONE || recordsMax <= 0) {
      read.release();
      // The first records were deleted meanwhile: the next fetch starts after them.
      return { ...empty, error: read.error === errorCode.OFFSET_OUT_OF_RANGE ? errorCode.NONE : read.error };
    }
    const { session, batchSize, isExact } = this.#options;
    const acquired = share.acquire({
      member: session.memberId,
      nowMs: this.#services.world.clock.monotonicMs(),
      fetchOffset: offset,
      batches,
      aborted: abortedOffsetRanges(batches, read.abortedTransactions),
      recordsMax,
      batchSize,
      isExact,
    });
    const [first, last] = [acquired[0], acquired.at(-1)];
    if (first === undefined || last === undefined) {
      read.release();
      return empty;
    }
    const range = { first: first.first, last: last.last };
    const { slicer } = this.#services.shareGroups;
    const slice = (batch: Buffer) => slicer.slice(`${share.key.topicId}:${share.key.partition}`, batch, range);
    const parts = batchBytesInRange(batches, range, slice);
    share.partition.traffic.bytesOut += parts.reduce((sum, part) => sum + part.length, 0);
    return Object.assign(empty, { parts, acquired, release: () => read.release() });
  }
}

function emptyResult({ key, partition }: LeaderSharePartition): ShareFetchPartitionResult {
  const error = partition.checkLeader(-1);
  return {
    topicId: key.topicId,
    partition: key.partition,
    error,
    led: partition,
    parts: [],
    acquired: [],
    release: nothing,
  };
}

/** The offset up to which members may read. */
function boundOf({ partition: { log }, settings }: LeaderSharePartition): number {
  return settings().isReadCommitted ? log.lastStableOffset : log.highWatermark;
}

/** Starts with another partition each time. */
function rotated<T>(items: readonly T[], by: number): T[] {
  const first = items.length === 0 ? 0 : by % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}
