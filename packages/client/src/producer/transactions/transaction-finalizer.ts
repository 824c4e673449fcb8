/**
 * Ends the transactions of one producer, and prepares the next one. Before that can begin, the last transaction must
 * have ended, and the producer needs an epoch that fences late requests of the last one.
 *
 * Invariant: the next transaction begins only when the outcome of the last one is known.
 */
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { ProducerSettings } from "../producer-options.ts";
import { isOfOldEpoch, type TransactionRequests } from "./transaction-requests.ts";

/**
 * How long a caller waits for the abort of a failed transaction. After that, the next transaction continues with it.
 */
const abortMsMax = 5000;
/** The same, if the caller's timeout has passed or its signal has aborted. */
const lateAbortMsMax = 1000;

/**
 * After this much idle time the producer requests its epoch again. A coordinator drops a producer without transactions
 * after `transactional.id.expiration.ms`, and would reject its next records.
 */
const restMsMax = 300_000;

/**
 * With these errors the coordinator reports that the producer has no open transaction: it has already ended, or the
 * coordinator has dropped the producer.
 */
const overCodes: ReadonlySet<string> = new Set([
  "INVALID_TXN_STATE",
  "INVALID_PRODUCER_ID_MAPPING",
  "UNKNOWN_PRODUCER_ID",
]);

/** The result of aborting a transaction. */
type Outcome = "aborted" | "was over" | "unknown";

interface Unended {
  /** Resolves when no request of the transaction can reach a broker any more. */
  readonly rest: Promise<unknown>;
  /** True when the coordinator has confirmed that the transaction is open, and no request to end it was sent since. */
  readonly isOpen: boolean;
}

export class TransactionFinalizer {
  readonly #cluster: Cluster;
  readonly #settings: ProducerSettings;
  readonly #requests: TransactionRequests;
  #needsEpoch = true;
  #lastBegunMs = Number.NEGATIVE_INFINITY;
  #unended: Unended | undefined;

  constructor(cluster: Cluster, settings: ProducerSettings, requests: TransactionRequests) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#requests = requests;
  }

  /** Resolves when a transaction may begin. */
  async ready(deadline: Deadline): Promise<void> {
    if (this.#requests.fenced !== undefined) throw this.#requests.fenced;
    await this.#abortLast(deadline);
    const nowMs = this.#cluster.world.clock.monotonicMs();
    const hasRested = nowMs - this.#lastBegunMs > restMsMax;
    this.#lastBegunMs = nowMs;
    if (!this.#needsEpoch && !hasRested) return;
    this.#needsEpoch = true;
    await this.#requests.begin(deadline);
    this.#needsEpoch = false;
  }

  /**
   * Commits the transaction. From here on the caller's timeout no longer applies, because the caller would otherwise
   * repeat committed work. `isOpen` is true if the coordinator has confirmed that the transaction is open.
   */
  async commit(isOpen: boolean): Promise<void> {
    let isTimedOut = false;
    try {
      const ending = await this.#requests.end(true, isOpen, this.#deadline(this.#settings.deliveryTimeoutMs));
      // If the request was sent twice, the first one may arrive late and end the next transaction, unless that has
      // another epoch.
      this.#needsEpoch = ending === "retried" && !this.#requests.isAddedByBrokers;
      isTimedOut = ending === "timed out";
    } catch (error) {
      const outcome = await this.abort(Promise.resolve(), false);
      // The transaction was certainly open. If there is nothing to abort now, it was committed and only the response
      // was lost.
      if (outcome === "was over") return;
      if (!KafkaError.is(error)) throw error;
      isTimedOut = outcome === "aborted" && error.code === "INVALID_TXN_STATE";
      if (!isTimedOut) throw outcome === "unknown" && error.code === "TIMED_OUT" ? unknownEnd(error) : error;
    }
    if (!isTimedOut) return;
    throw new KafkaError("INVALID_TXN_STATE", this.#abortReason);
  }

  /** Returns the error of a failed transaction. After its timeout, brokers only report an old epoch. */
  explain(error: unknown): unknown {
    if (!KafkaError.is(error) || !isOfOldEpoch(error) || !this.#isOverdue) return error;
    return new KafkaError(error.code, `${error.message}; ${this.#abortReason}`, { cause: error });
  }

  get #isOverdue(): boolean {
    return this.#cluster.world.clock.monotonicMs() - this.#lastBegunMs > this.#settings.transactionTimeoutMs;
  }

  get #abortReason(): string {
    const reason = `the coordinator aborted the transaction, because it exceeded transactionTimeoutMs: ${this.#settings.transactionTimeoutMs} ms`;
    return this.#isOverdue ? reason : `${reason}, or because of a power failure`;
  }

  /** Aborts the transaction. If that takes too long, the next transaction continues with it. */
  async abort(rest: Promise<unknown>, isOpen: boolean, isLate = false): Promise<Outcome> {
    this.#unended = { rest, isOpen };
    const deadline = this.#deadline(Math.min(isLate ? lateAbortMsMax : abortMsMax, this.#settings.deliveryTimeoutMs));
    return this.#abortLast(deadline).catch(() => "unknown");
  }

  /** Tries once more to end the last transaction, if that is still open. */
  async close({ leftMs, signal }: Deadline): Promise<void> {
    if (this.#unended === undefined || this.#requests.fenced !== undefined) return;
    await this.#abortLast(this.#deadline(Math.min(abortMsMax, leftMs), signal)).catch(() => {});
  }

  async #abortLast(deadline: Deadline): Promise<Outcome> {
    if (this.#unended === undefined) return "aborted";
    const { rest, isOpen } = this.#unended;
    const { isAddedByBrokers } = this.#requests;
    // From Kafka 4.0 on each end raises the epoch, which fences late requests. With older brokers the producer must
    // wait for them.
    if (!isAddedByBrokers) await deadline.within(rest, "requests of the previous transaction timed out");
    this.#unended = { rest, isOpen: false };
    let outcome: Outcome = "aborted";
    try {
      const ending = await this.#requests.end(false, isOpen, deadline);
      this.#needsEpoch = !isAddedByBrokers && ending !== "timed out";
    } catch (error) {
      if (!KafkaError.is(error) || !overCodes.has(error.code)) throw error;
      this.#needsEpoch = true;
      if (error.code === "INVALID_TXN_STATE") outcome = "was over";
    }
    this.#unended = undefined;
    return outcome;
  }

  #deadline(ms: number, signal?: AbortSignal): Deadline {
    return new Deadline(this.#cluster.world.clock, ms, signal);
  }
}

function unknownEnd({ message, cause }: KafkaError): KafkaError {
  const explained = `${message}; it is unknown whether the transaction was committed`;
  return new KafkaError("TIMED_OUT", explained, { cause });
}
