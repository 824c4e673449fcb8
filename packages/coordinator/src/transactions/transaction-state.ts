/**
 * The state of one partition of `__transaction_state`: its transactional ids and their transactions.
 *
 * Invariants: once the end of a transaction is committed, all its partitions get their markers, even after a change of
 * coordinator; until then, nothing else changes the transaction.
 */
import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import type { CoordinatorServices, CoordinatorState } from "../runtime/coordinator-state.ts";
import { abortAfterPowerFailure } from "./abort-after-power-failure.ts";
import { TransactionMarkerWriter } from "./marker-writer.ts";
import { isWritingMarkers, type TransactionMetadata, transactionStatuses } from "./transaction.ts";
import { abortTimedOutTransactions, removeExpiredTransactionalIds } from "./transaction-expiry.ts";
import { type TransactionRecord, transactionFromRecord, transactionToRecord } from "./transaction-record.ts";
import type { TransactionServices } from "./transaction-services.ts";

const transactionVersionFeature = "transaction.version";
/** The measured size of an idle transactional id, without its characters. */
const transactionBytes = 220;

export class TransactionCoordinatorState implements CoordinatorState<TransactionRecord> {
  readonly services: CoordinatorServices<TransactionRecord>;
  readonly outside: TransactionServices;
  readonly #transactions = new Map<string, TransactionMetadata>();
  /** When each ongoing transaction began, by the monotonic clock. */
  readonly #begunMs = new Map<string, number>();
  /** By transactional id. */
  readonly #changeListeners = new Map<string, Set<() => void>>();
  readonly #markers: TransactionMarkerWriter;
  #heapBytes = 0;
  #loadedBytes = 0;

  constructor(services: CoordinatorServices<TransactionRecord>, outside: TransactionServices) {
    this.services = services;
    this.outside = outside;
    this.#markers = new TransactionMarkerWriter(services, outside, (transaction) =>
      this.change([transaction], undefined),
    );
  }

  get(transactionalId: string): TransactionMetadata | undefined {
    return this.#transactions.get(transactionalId);
  }

  all(): IterableIterator<TransactionMetadata> {
    return this.#transactions.values();
  }

  /** How long the transaction has been ongoing; undefined if it is not. */
  ongoingMs(transactionalId: string): number | undefined {
    const begunMs = this.#begunMs.get(transactionalId);
    return begunMs === undefined ? undefined : this.services.monotonicMs() - begunMs;
  }

  /** Calls the listener after each change of the transaction, until the returned function is called. */
  onChange(transactionalId: string, listener: () => void): () => void {
    const listeners = this.#changeListeners.get(transactionalId) ?? new Set();
    this.#changeListeners.set(transactionalId, listeners.add(listener));
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#changeListeners.delete(transactionalId);
    };
  }

  /** The transactional ids, and an estimate of their size. */
  get size(): { readonly entries: number; readonly heapBytes: number; readonly loadedBytes: number } {
    return { entries: this.#transactions.size, heapBytes: this.#heapBytes, loadedBytes: this.#loadedBytes };
  }

  /** The finalized level in the cluster. Clients may use an older version. */
  get transactionVersion(): number {
    return this.services.image().features.level(transactionVersionFeature);
  }

  /** Applies the next states of transactions, and starts writing markers for those that end. */
  change<Response>(
    next: readonly TransactionMetadata[],
    response: Response,
  ): CoordinatorResult<TransactionRecord, Response> {
    return {
      records: next.map(transactionToRecord),
      response,
      isDivisible: true,
      // Restores fields that are not in the log.
      appended: () => {
        for (const transaction of next) {
          this.#transactions.set(transaction.transactionalId, transaction);
          for (const listener of this.#changeListeners.get(transaction.transactionalId) ?? []) listener();
        }
      },
      committed: () => {
        for (const transaction of next) if (isWritingMarkers(transaction)) this.#markers.write(transaction);
      },
    };
  }

  /**
   * If the completion of a transaction is lost, its markers are only written again. If the addition of this node's
   * partitions to an open one is lost, `afterPowerFailure` finds them.
   */
  needsSync({ key, value }: TransactionRecord): boolean {
    if (value === null) return false;
    const status = transactionStatuses[value.transactionStatus];
    const isAddition = status === "Ongoing" && this.get(key.transactionalId)?.status === "Ongoing";
    if (!isAddition) return !status?.startsWith("Complete");
    return !value.transactionPartitions?.every(({ topic, partitionIds }) =>
      partitionIds.every((partition) => this.outside.isSyncedAtCommit({ topic, partition })),
    );
  }

  replay({ key: { transactionalId }, value }: TransactionRecord): void {
    const before = this.#transactions.size;
    const formerStartMs = this.#transactions.get(transactionalId)?.startMs;
    if (value === null) this.#transactions.delete(transactionalId);
    else this.#transactions.set(transactionalId, transactionFromRecord(transactionalId, value));
    this.#heapBytes += (this.#transactions.size - before) * (transactionBytes + transactionalId.length);
    this.#trackBegin(transactionalId, formerStartMs);
  }

  /** The wall clock counts only for the time before the replay. A start in the future is taken as now. */
  #trackBegin(transactionalId: string, formerStartMs: number | undefined): void {
    const transaction = this.#transactions.get(transactionalId);
    if (transaction?.status !== "Ongoing") this.#begunMs.delete(transactionalId);
    // Compaction can remove the records between two ongoing transactions.
    else if (!this.#begunMs.has(transactionalId) || transaction.startMs !== formerStartMs) {
      const ageMs = Math.max(0, this.services.nowMs() - transaction.startMs);
      this.#begunMs.set(transactionalId, this.services.monotonicMs() - ageMs);
    }
  }

  /** This topic has no transactional records. */
  endTransaction(): void {}

  loaded(): void {
    this.#loadedBytes = this.#heapBytes;
    for (const transaction of this.all()) if (isWritingMarkers(transaction)) this.#markers.write(transaction);
    const { timeoutCheckIntervalMs, expirationCheckIntervalMs } = this.outside.settings();
    this.#every("timeouts", timeoutCheckIntervalMs, () => abortTimedOutTransactions(this));
    this.#every("expiration", expirationCheckIntervalMs, () => removeExpiredTransactionalIds(this));
  }

  afterPowerFailure(): void {
    this.services.perform(() => abortAfterPowerFailure(this));
  }

  metadataChanged(): void {}

  #every(key: string, intervalMs: number, work: () => CoordinatorResult<TransactionRecord, void>): void {
    this.services.schedule(key, intervalMs, () => {
      this.#every(key, intervalMs, work);
      return work();
    });
  }
}
