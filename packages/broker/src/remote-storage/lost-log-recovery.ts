/**
 * Partitions whose files are lost, or that were recovered from their bucket: the log is empty, and remote storage has
 * records of it. The log continues behind them before anybody may append.
 *
 * Invariant: an elected leader of an empty tiered log leads when it knows all copies that were made before its election.
 */
import { type Clock, type Logger, messageOf, ObjectStoreError, sleep } from "@samsa/env";
import type { PartitionLog } from "@samsa/log";
import { errorByCode, errorCode } from "@samsa/protocol";
import {
  hasContradictingCopies,
  markersForOpenTransactions,
  type RemoteLog,
  type RemoteReader,
  recoveredLogStart,
  type TieredPartition,
  type TransactionsOpenAtSegmentEnd,
  withoutDroppedEpochs,
} from "@samsa/tiered";
import type { HostedPartition } from "../partitions/partition.ts";

export interface LostLogRecoveryOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Resolves to what remote storage has of the partition now. Rejects if that cannot be read. */
  readonly remoteLogOf: (partition: TieredPartition) => Promise<RemoteLog>;
  readonly reader: Pick<RemoteReader, "openTransactions" | "stateBehind">;
}

const retryMs = 200;
/** The attempts after which a problem is logged. */
const quietAttempts = 25;

export class LostLogRecovery {
  readonly #options: LostLogRecoveryOptions;
  readonly #held = new Set<HostedPartition>();
  /** The broker is registered, so a partition without earlier leaders is new. */
  #isRunning = false;
  #isClosed = false;

  constructor(options: LostLogRecoveryOptions) {
    this.#options = options;
  }

  /** See `RemoteLogAccess.holdsBack`. */
  holdsBack(partition: HostedPartition): boolean {
    const isNew = this.#isRunning && partition.leaderEpoch === 0;
    if (isNew || partition.log.sizeInBytes > 0 || this.#isClosed) return false;
    if (!this.#held.has(partition)) {
      this.#held.add(partition);
      if (this.#isRunning) void this.#settle(partition);
    }
    return true;
  }

  /** The image with this start's registration is visible. */
  begin(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    for (const partition of this.#held) void this.#settle(partition);
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Resolves to the first offsets of the transactions that an empty log would abort without knowing their outcome. */
  async unknownTransactions(partition: TieredPartition): Promise<readonly number[]> {
    const { remoteLogOf, reader } = this.#options;
    const remote = await remoteLogOf(partition);
    const behind = recoveredLogStart(remote);
    const last = behind && remote.at(behind.offset - 1, behind);
    return (last && (await reader.openTransactions(partition, last)))?.unknown ?? [];
  }

  async #settle(partition: HostedPartition): Promise<void> {
    const { nodeId, clock, logger } = this.#options;
    const isOver = () => this.#isClosed || partition.isRemoved || partition.leaderId !== nodeId;
    for (let attempt = 1; !isOver(); attempt++) {
      try {
        if (await this.#continueBehindCopies(partition)) break;
      } catch (error) {
        const problem = messageOf(error);
        const sentence = `${partition.log.name} has no leader yet: its segments in remote storage are not known yet`;
        if (attempt === quietAttempts) logger.warn(sentence, { problem });
      }
      await sleep(clock, retryMs, { background: true });
    }
    this.#held.delete(partition);
    if (!this.#isClosed) partition.lead();
  }

  /** Resolves to false if the leadership is changing. */
  async #continueBehindCopies(partition: HostedPartition): Promise<boolean> {
    const { remoteLogOf, reader, logger } = this.#options;
    const { topic, topicId, index, log, leaderEpoch } = partition;
    const identity = { topic, topicId, partition: index };
    const remote = await remoteLogOf(identity);
    const behind = recoveredLogStart(remote, log);
    if (behind === undefined || behind.offset < log.logEndOffset) return true;
    const { offset } = behind;
    const isLost = offset > log.logEndOffset;
    // A segment is copied after its transactions have ended, so the markers of open ones are lost.
    if (!isLost && log.openTransactions.length === 0) return true;
    const last = remote.at(offset - 1, behind);
    const open = last && (await reader.openTransactions(identity, last));
    const stored = last && open && (await reader.stateBehind(identity, last).catch(ignoreDamage));
    const start = stored === undefined ? behind : withoutDroppedEpochs(remote, behind, stored.leaderEpochs);
    // The first copies may still have deleted records.
    const logStartOffset = Math.max(start.logStartOffset, log.logStartOffset);
    const change = partition.follow(leaderEpoch, async () => {
      if (isLost)
        await log.startBehindRemote({
          ...start,
          logStartOffset,
          ...(open && { producerSnapshot: open.producerSnapshot }),
        });
      return this.#endTransactions(log, leaderEpoch, open);
    });
    if (change === undefined) return false;
    const fields = { logStartOffset, offset, transactionsEnded: await change };
    logger.warn(`${log.name} was empty and continues after its last segment in remote storage`, fields);
    if (isLost && hasContradictingCopies(remote, start)) {
      const sentence = `The remote segments of ${log.name} contradict each other after an unclean election`;
      logger.error(`${sentence}, so it may have dropped records instead of those that replaced them`);
    }
    if (open !== undefined && open.unknown.length > 0) {
      const sentence = `Transactions of ${log.name} are aborted because their outcome is not in remote storage`;
      logger.warn(sentence, { firstOffsets: open.unknown.join() });
    }
    return true;
  }

  /** Resolves to the number of markers when they are durable. */
  async #endTransactions(
    log: PartitionLog,
    leaderEpoch: number,
    open: TransactionsOpenAtSegmentEnd | undefined,
  ): Promise<number> {
    const committedLater = open?.committedLater ?? [];
    const markers = markersForOpenTransactions(log, {
      committedLater,
      leaderEpoch,
      nowMs: this.#options.clock.nowMs(),
    });
    if (markers.length === 0) return 0;
    await new Promise<void>((resolve, reject) => {
      log.appendAtOffsets({ records: Buffer.concat(markers), owner: undefined }, ({ error }) => {
        if (error !== errorCode.NONE)
          reject(new Error(`transaction markers cannot be written: ${errorByCode(error).name}`));
        else log.flush((failure) => (failure === undefined ? resolve() : reject(failure)));
      });
    });
    return markers.length;
  }
}

/** Rethrows an error that a retry may heal. */
function ignoreDamage(error: unknown): undefined {
  if (error instanceof ObjectStoreError) throw error;
  return undefined;
}
