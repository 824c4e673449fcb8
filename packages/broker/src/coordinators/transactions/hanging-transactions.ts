/**
 * Ends the transactions that no coordinator will end, in the partitions that this broker leads. They remain when the
 * coordinator's log or the partition's has lost its tail (docs/reference/recovery.md#hanging-transactions).
 *
 * Invariants: a marker needs the same verdict in two consecutive checks, without a change of this partition's leader or
 * of any coordinator; the log refuses it if the transaction has ended or grown since the second check began.
 */
import type { EndedTransaction } from "@samsa/client/connections";
import type { Logger, Timer, World } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { EffectiveConfiguration } from "../../configuration/effective-configuration.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";
import type { TransactionCoordinator } from "./transaction-coordinator.ts";
import type { OpenTransaction, TransactionVerdict } from "./transaction-lookup.ts";

const checkIntervalMs = 10_000;
const reportedMax = 100;
const reportedMs = 86_400_000;
const highestEpoch = 32_767;

interface Observed extends OpenTransaction {
  /** The same while the transaction and the leader epoch are. */
  readonly key: string;
  readonly firstOffset: number;
  readonly coordinatorEpoch: number;
  readonly logEndOffset: number;
}

interface Check {
  readonly coordinatorEpochs: string;
  /** When each open transaction was first seen, by key. */
  readonly seenMs: ReadonlyMap<string, number>;
  /** By key. */
  readonly verdicts: ReadonlyMap<string, TransactionVerdict | undefined>;
}

export interface HangingTransactionsOptions {
  readonly configuration: EffectiveConfiguration;
  readonly partitions: HostedPartitions;
  readonly transactions: Pick<TransactionCoordinator, "lookup" | "markers">;
}

export class HangingTransactions {
  /** The number of transactions that were ended since the start. */
  endedCount = 0;
  readonly #world: World;
  readonly #logger: Logger;
  readonly #options: HangingTransactionsOptions;
  #last: Check = { coordinatorEpochs: "", seenMs: new Map(), verdicts: new Map() };
  #ended: readonly EndedTransaction[] = [];
  /** Undefined once it is closed. */
  #timer: Timer | undefined;

  constructor(world: World, options: HangingTransactionsOptions) {
    this.#world = world;
    this.#logger = world.logger.child("HangingTransactions");
    this.#options = options;
    this.#schedule();
  }

  /** The newest ones of the last day. */
  get recentlyEnded(): EndedTransaction[] {
    const sinceMs = this.#world.clock.nowMs() - reportedMs;
    return this.#ended.filter(({ endedMs }) => endedMs > sinceMs);
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #schedule(): void {
    const check = async (): Promise<void> => {
      await this.#check();
      if (this.#timer !== undefined) this.#schedule();
    };
    this.#timer = this.#world.clock.setTimer(checkIntervalMs, () => void check(), { background: true });
  }

  async #check(): Promise<void> {
    const { lookup } = this.#options.transactions;
    const last = this.#last;
    const open = [...this.#options.partitions.all()].flatMap(openTransactionsOf);
    const nowMs = this.#world.clock.monotonicMs();
    const seenMs = new Map(open.map(({ key }) => [key, last.seenMs.get(key) ?? nowMs]));
    const latestMs = nowMs - this.#ageMsMin;
    const old = open.filter(({ key }) => (seenMs.get(key) ?? nowMs) < latestMs);
    const { coordinatorEpochs } = lookup;
    const found = old.length === 0 ? [] : await lookup.verdicts(old);
    const verdicts = new Map(old.map(({ key }, at) => [key, found[at]]));
    this.#last = { coordinatorEpochs, seenMs, verdicts };
    if (this.#timer === undefined || lookup.coordinatorEpochs !== last.coordinatorEpochs) return;
    for (const transaction of old) {
      const verdict = verdicts.get(transaction.key);
      // A partition that cannot commit its marker must not delay the next check.
      if (verdict !== "pending" && verdict === last.verdicts.get(transaction.key))
        void this.#end(transaction, verdict === "committed");
    }
  }

  /**
   * Most transactions end before their second check, and cost no request. Without verification, a program may write
   * transactions and their markers without a coordinator.
   */
  get #ageMsMin(): number {
    const { current } = this.#options.configuration;
    const isVerified = current.boolean("transaction.partition.verification.enable");
    return isVerified ? 0 : current.number("transaction.max.timeout.ms");
  }

  async #end(transaction: Observed, isCommit: boolean): Promise<void> {
    const { topic, partition, producerId, producerEpoch, firstOffset, coordinatorEpoch, logEndOffset } = transaction;
    const hosted = this.#options.partitions.get(topic, partition);
    if (hosted === undefined || !openTransactionsOf(hosted).some(({ key }) => key === transaction.key)) return;
    const marker = {
      producerId,
      // The next epoch fences a producer that would continue here, and commit the rest of its transaction.
      producerEpoch: Math.min(producerEpoch + 1, highestEpoch),
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
      isCommit,
      transactionVersion: 0,
      endsTransactionBelow: logEndOffset,
    };
    if ((await this.#options.transactions.markers.append(marker, { topic, partition })) !== errorCode.NONE) return;
    const ended = { topic, partition, producerId, firstOffset, isCommit, endedMs: this.#world.clock.nowMs() };
    this.#ended = [...this.#ended.slice(1 - reportedMax), ended];
    this.endedCount++;
    this.#logger.warn(
      isCommit
        ? "Committed a transaction whose commit marker was lost"
        : "Aborted a transaction that no coordinator knows",
      { partition: hosted.log.name, producerId, producerEpoch, firstOffset },
    );
  }
}

function openTransactionsOf({ topic, topicId, index, leaderEpoch, isLeader, log }: HostedPartition): Observed[] {
  // The transactions of a standby or a restore belong to the coordinators of another cluster.
  if (!isLeader || log.lastStableOffset === log.highWatermark || log.config.isBeingRestored) return [];
  return log.openTransactions.map(({ producerId, producerEpoch, coordinatorEpoch, currentTxnStartOffset }) => ({
    key: `${topicId} ${index} ${leaderEpoch} ${currentTxnStartOffset} ${producerEpoch}`,
    topic,
    partition: index,
    producerId,
    producerEpoch,
    coordinatorEpoch,
    firstOffset: currentTxnStartOffset,
    logEndOffset: log.logEndOffset,
  }));
}
