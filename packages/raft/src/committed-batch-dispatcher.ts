/**
 * Delivers committed batches to one listener: first the newest snapshot, then the log up to the high watermark, then
 * batches directly from memory as they are committed.
 *
 * Invariants: a listener gets every offset after its start once and in order; it is notified of this node's leadership
 * only after everything that was committed before it (so a new leader has replayed the whole log), and at once of
 * another leader or of none; at most one read is in progress.
 */
import { recordBatch } from "@samsa/protocol/records";
import type { DecodedBatch } from "./batches.ts";
import { decodeBatch, iterateBatchBytePositions } from "./batches.ts";
import { withErrorLocation } from "./metadata-file-error.ts";
import type { CommittedBatch, LeaderAndEpoch, LoadedSnapshot, RaftListener } from "./raft-client.ts";
import type { ReplicatedLog } from "./replicated-log.ts";
import type { RecordSerde } from "./serde.ts";
import { snapshotFileName } from "./snapshot-name.ts";

/** Bytes of the log per read. */
export const logReadChunkBytes = 1024 * 1024;

export type LeaderWithEpochStart = LeaderAndEpoch & { readonly epochStartOffset: number };

export interface CommittedBatchSource<T> {
  readonly log: ReplicatedLog;
  readonly serde: RecordSerde<T>;
  /** The directory of the log and its snapshots, for error messages. */
  readonly directory: string;
  highWatermark(): number;
  latestSnapshot(): Promise<LoadedSnapshot<T> | undefined>;
  /** Called when a read fails or the listener throws. */
  failed(error: unknown): void;
}

export class CommittedBatchDispatcher<T> {
  readonly #listener: RaftListener<T>;
  readonly #source: CommittedBatchSource<T>;
  /** Undefined until the listener has been given something. */
  #nextOffset: number | undefined;
  #leader: LeaderWithEpochStart | undefined;
  #announced: LeaderAndEpoch = { leaderId: -1, epoch: -1 };
  /** The name of the last snapshot that was loaded. */
  #snapshotName: string | undefined;
  #reading = false;
  #closed = false;

  constructor(listener: RaftListener<T>, source: CommittedBatchSource<T>) {
    this.#listener = listener;
    this.#source = source;
  }

  /**
   * Delivers a batch that was just committed. If it does not continue the listener's position, `advance` reads it from
   * the log.
   */
  commit(batch: CommittedBatch<T>): void {
    if (this.#reading || this.#nextOffset !== batch.baseOffset) return;
    this.#hand(batch);
  }

  /** Delivers everything that the listener has not seen; `leader` is the leader to announce. */
  advance(leader: LeaderWithEpochStart | undefined): void {
    if (this.#closed) return;
    this.#leader = leader;
    this.#maybeAnnounce();
    this.#fetchMissing();
  }

  #fetchMissing(): void {
    if (this.#closed || this.#reading) return;
    if ((this.#nextOffset ?? 0) >= this.#source.highWatermark()) return;
    this.#reading = true;
    if (this.#nextOffset === undefined || this.#nextOffset < this.#source.log.startOffset) void this.#loadSnapshot();
    else this.#readLog(this.#nextOffset);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#listener.beginShutdown();
  }

  async #loadSnapshot(): Promise<void> {
    try {
      const snapshot = await this.#source.latestSnapshot();
      if (this.#closed) return;
      if (snapshot !== undefined) {
        this.#snapshotName = snapshotFileName(snapshot.id);
        const file = `${this.#source.directory}/${this.#snapshotName}`;
        withErrorLocation(file, () => this.#listener.handleLoadSnapshot(snapshot));
      }
      this.#nextOffset = snapshot?.id.offset ?? 0;
      this.#maybeAnnounce();
      this.#continue();
    } catch (error) {
      this.#source.failed(error);
    }
  }

  #readLog(nextOffset: number): void {
    this.#source.log.read(nextOffset, logReadChunkBytes, (error, batches) => {
      if (this.#closed) return;
      // The log may have deleted these records meanwhile; then a snapshot covers them.
      if (nextOffset < this.#source.log.startOffset) return this.#continue();
      if (error !== undefined) return this.#source.failed(error);
      try {
        for (const at of iterateBatchBytePositions(batches)) {
          const where = this.#batchName(recordBatch.baseOffset(batches, at));
          const batch = withErrorLocation(where, () => decodeBatch(batches, at, this.#source.serde));
          if (batch.lastOffset >= this.#source.highWatermark()) break;
          withErrorLocation(where, () => this.#hand(from(nextOffset, batch)));
        }
        this.#continue();
      } catch (thrown) {
        this.#source.failed(thrown);
      }
    });
  }

  /** Names the preceding snapshot as well, since either may be the corrupt one. */
  #batchName(baseOffset: number): string {
    const before = this.#snapshotName === undefined ? "" : ` (after ${this.#snapshotName})`;
    return `${this.#source.directory}: the batch at offset ${baseOffset}${before}`;
  }

  #continue(): void {
    this.#reading = false;
    this.#fetchMissing();
  }

  #hand(batch: CommittedBatch<T>): void {
    if (this.#closed) return;
    this.#nextOffset = batch.lastOffset + 1;
    this.#listener.handleCommit(batch);
    this.#maybeAnnounce();
  }

  #maybeAnnounce(): void {
    if (this.#leader === undefined || this.#closed) return;
    const { leaderId, epoch, epochStartOffset } = this.#leader;
    const isKnown = epoch === this.#announced.epoch && leaderId === this.#announced.leaderId;
    if (isKnown || epoch < this.#announced.epoch || (this.#nextOffset ?? 0) <= epochStartOffset) return;
    this.#announced = { leaderId, epoch };
    this.#listener.handleLeaderChange({ leaderId, epoch });
  }
}

/** Drops the records that are already covered by a snapshot that ends in the middle of the batch. */
function from<T>(nextOffset: number, batch: DecodedBatch<T>): CommittedBatch<T> {
  const { epoch, lastOffset, appendTimestampMs, sizeInBytes } = batch;
  const baseOffset = Math.max(nextOffset, batch.baseOffset);
  const records = batch.records.slice(baseOffset - batch.baseOffset);
  return { baseOffset, lastOffset, epoch, appendTimestampMs, sizeInBytes, records };
}
