/**
 * A partition that this broker leads, as its coordinator sees it.
 *
 * Invariants: only what is appended here changes the coordinator's state, except for transaction markers, which arrive
 * as in any partition; nothing is appended in another leader epoch than the one in which the coordinator started.
 */

import type { AppendProgressListener, CoordinatorLog, RecoveredEndOffsets } from "@samsa/coordinator";
import { errorByCode, errorCode } from "@samsa/protocol";
import { syncOnlyCopy } from "../partitions/only-copy.ts";
import type { HostedPartition } from "../partitions/partition.ts";

/** The number of bytes per read when the log is loaded. */
const readBytes = 1024 * 1024;

export class PartitionCoordinatorLog implements CoordinatorLog {
  readonly #partition: HostedPartition;
  readonly #leaderEpoch: number;
  /** The end of the last batch that needs a sync. Later ones wait for it too, so that all are committed in order. */
  #syncedEndOffset = 0;

  readonly takeRecoveredEndOffsets: () => RecoveredEndOffsets | undefined;

  constructor(partition: HostedPartition, takeRecoveredEndOffsets: () => RecoveredEndOffsets | undefined) {
    this.takeRecoveredEndOffsets = takeRecoveredEndOffsets;
    this.#partition = partition;
    this.#leaderEpoch = partition.leaderEpoch;
  }

  get startOffset(): number {
    return this.#partition.log.logStartOffset;
  }

  get endOffset(): number {
    return this.#partition.log.logEndOffset;
  }

  get batchBytesMax(): number {
    return this.#partition.log.config.maxMessageBytes;
  }

  whenWritten(): Promise<void> {
    return this.#partition.log.whenWritten();
  }

  read(offset: number): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const request = { offset, bytesMax: readBytes, minOneBatch: true, upTo: this.endOffset };
      this.#partition.log.read(request, (result) => {
        const batches = Buffer.concat(result.parts);
        result.release();
        if (result.error === errorCode.NONE) resolve(batches);
        else reject(this.#failure(result.error));
      });
    });
  }

  whenCommitted(endOffset: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#partition.whenCommitted(endOffset, (error) => {
        const synced = (code: number): void => (code === errorCode.NONE ? resolve() : reject(this.#failure(code)));
        // After a kill, the page cache has records whose sync had not ended.
        if (error === errorCode.NONE) syncOnlyCopy(this.#partition, endOffset, synced);
        else synced(error);
      });
    });
  }

  #failure(error: number): Error {
    return new Error(`${this.#partition.topic}-${this.#partition.index}: ${errorByCode(error).name}`);
  }

  get refusal(): number {
    const partition = this.#partition;
    if (partition.leaderEpoch !== this.#leaderEpoch) return errorCode.NOT_LEADER_OR_FOLLOWER;
    const error = partition.checkLeader(-1);
    return error === errorCode.NONE && partition.underMinInSyncReplicas ? errorCode.NOT_ENOUGH_REPLICAS : error;
  }

  append(batch: Buffer, progress: AppendProgressListener, needsSync: boolean): void {
    const partition = this.#partition;
    partition.append({ records: batch, owner: undefined, origin: "coordinator" }, (result) => {
      progress.written(result.error);
      if (result.error !== errorCode.NONE) return;
      if (needsSync) this.#syncedEndOffset = result.lastOffset + 1;
      const syncedEndOffset = this.#syncedEndOffset;
      // On an error the leadership has ended, and so will the coordinator.
      const synced = (error: number): void => {
        if (error === errorCode.NONE) progress.committed();
      };
      const committed = (error: number): void => {
        if (error === errorCode.NONE) syncOnlyCopy(partition, syncedEndOffset, synced);
      };
      if (partition.log.highWatermark > result.lastOffset) committed(errorCode.NONE);
      else partition.whenCommitted(result.lastOffset + 1, committed);
    });
  }
}
