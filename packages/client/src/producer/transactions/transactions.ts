/**
 * The transactions of one producer, one after the other.
 *
 * Invariants: a transaction has ended before the next one begins. Records and offsets of an aborted transaction are
 * never sent with a later one. A transaction commits only when all its records and offsets are acknowledged.
 */
import { CallContext } from "#callers";
import { releaseIfDeadlocked } from "../../callers/release-if-deadlocked.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { type CallOptions, Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { GroupOffsetCommit } from "../../offsets/group-identity.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";
import type { ProducerIdentity } from "../producer-identity.ts";
import type { ProducerSettings } from "../producer-options.ts";
import type { TransactionControl } from "./transaction.ts";
import { TransactionFinalizer } from "./transaction-finalizer.ts";
import { TransactionRequests, type TransactionRetryOptions } from "./transaction-requests.ts";

export interface TransactionRunnerOptions {
  readonly cluster: Cluster;
  readonly settings: ProducerSettings;
  readonly identity: ProducerIdentity;
  flush(options: CallOptions): Promise<void>;
  /** Fails all unacknowledged records. Resolves when none of them can reach a broker any more. */
  readonly drop: (error: unknown) => Promise<void>;
  /** Called when partitions were added to the transaction, so that records can be sent to them. */
  readonly added: () => void;
}

interface Failure {
  readonly error: unknown;
}

interface Open {
  /** The caller's deadline for the whole transaction. */
  readonly call: Deadline;
  readonly partitions: Set<string>;
  readonly partitionsToAdd: Map<string, TopicPartition>;
  readonly groups: Set<string>;
  /** True if something may have been sent, so that the transaction must be ended. */
  hasBegun: boolean;
  adding: Promise<void> | undefined;
  /** The reason why the transaction can no longer be committed. */
  failure: Failure | undefined;
  readonly offsetCommits: Promise<unknown>[];
  /** Rejects when the producer is closed before the function of the transaction has ended. */
  readonly closed: PromiseWithResolvers<never>;
  readonly listeners: ((isCommitted: boolean) => void)[];
  isCommitted: boolean;
}

export class TransactionRunner {
  readonly #options: TransactionRunnerOptions;
  readonly #requests: TransactionRequests;
  readonly #ends: TransactionFinalizer;
  /** Identifies the transaction whose function the running code belongs to. */
  readonly #inside = new CallContext<Open>();
  #open: Open | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(options: TransactionRunnerOptions) {
    this.#options = options;
    const { cluster, identity, settings } = options;
    this.#requests = new TransactionRequests(cluster, identity, settings.transactionalId ?? "");
    this.#ends = new TransactionFinalizer(cluster, settings, this.#requests);
  }

  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** Whether brokers add partitions to transactions by themselves. */
  get addsPartitions(): boolean {
    return this.#requests.isAddedByBrokers;
  }

  /** The reason why the open transaction can no longer be committed. */
  get failure(): Failure | undefined {
    return this.#open?.failure;
  }

  /** Called when a record of the open transaction has failed. All others are dropped. */
  failed(error: unknown): void {
    const open = this.#open;
    if (open === undefined || open.failure !== undefined) return;
    open.failure = { error };
    void this.#options.drop(error);
  }

  /**
   * Whether a batch may leave for the partition. With brokers that do not add partitions themselves, the producer first
   * adds the partition at the coordinator, and then calls `added`.
   */
  mayReceive({ topic, partition }: TopicPartition): boolean {
    const open = this.#open;
    if (open === undefined || open.failure !== undefined) return false;
    open.hasBegun = true;
    const key = `${topic}-${partition}`;
    if (this.addsPartitions || open.partitions.has(key)) return true;
    open.partitionsToAdd.set(key, { topic, partition });
    open.adding ??= this.#addPartitions(open)
      .catch((error: unknown) => this.failed(error))
      .finally(() => {
        open.adding = undefined;
      });
    return false;
  }

  run<Result>(
    work: (control: TransactionControl) => Result | Promise<Result>,
    { timeoutMs = Number.POSITIVE_INFINITY, signal }: CallOptions,
  ): Promise<Result> {
    if (this.#options.settings.transactionalId === undefined) {
      const message = "transactions require a transactionalId: kafka.producer({ transactionalId })";
      return Promise.reject(new KafkaError("BAD_OPTION", message));
    }
    // Otherwise the new transaction would wait for the open one, and the open one for the new one.
    const open = this.#open;
    if (open !== undefined && this.#inside.current === open) return Promise.reject(isNested());
    const { clock } = this.#options.cluster.world;
    const call = new Deadline(clock, timeoutMs, signal);
    const refused = Promise.withResolvers<never>();
    let isRefused = false;
    let hasStarted = false;
    const running = this.#last.then(() => {
      hasStarted = true;
      return isRefused ? refused.promise : this.#runNow(work, call);
    });
    if (signal !== undefined || timeoutMs !== Number.POSITIVE_INFINITY) {
      const cancel = call.whenEnded(() => {
        isRefused = !hasStarted;
        if (isRefused) refused.reject(call.endError("waiting for earlier transactions"));
        // This rejects the sends that the function awaits. A commit that has begun is not affected.
        else if (this.#open?.call === call)
          this.failed(call.endError("the transaction", this.#options.cluster.activity.outages.cause));
      });
      running.then(cancel, cancel);
    }
    const refuse = (): void => {
      if (this.#open !== open) return;
      isRefused = true;
      refused.reject(isNested());
    };
    // If the transaction is still open then, the coordinator has aborted it, so waiting for it makes no sense.
    if (open !== undefined) releaseIfDeadlocked(clock, this.#last, refuse, this.#options.settings.transactionTimeoutMs);
    this.#last = running.catch(() => {});
    return Promise.race([running, refused.promise]);
  }

  async #runNow<Result>(
    work: (control: TransactionControl) => Result | Promise<Result>,
    call: Deadline,
  ): Promise<Result> {
    call.throwIfEnded("waiting for earlier transactions");
    this.#checkNotClosed();
    await this.#ends.ready(this.#deadline(call));
    this.#checkNotClosed();
    const open: Open = {
      call,
      partitions: new Set(),
      partitionsToAdd: new Map(),
      groups: new Set(),
      hasBegun: false,
      adding: undefined,
      failure: undefined,
      offsetCommits: [],
      closed: Promise.withResolvers(),
      listeners: [],
      isCommitted: false,
    };
    this.#open = open;
    try {
      const working = this.#inside.run(open, async () => work(this.#controlOf(open)));
      const result = await Promise.race([working, open.closed.promise]);
      await Promise.all(open.offsetCommits);
      await this.#flush(call);
      if (open.failure !== undefined) throw open.failure.error;
      await this.#commit(open);
      open.isCommitted = true;
      return result;
    } catch (error) {
      const explained = this.#ends.explain(error);
      await this.#abort(open, error);
      throw this.#requests.fenced ?? explained;
    } finally {
      this.#open = undefined;
      for (const listener of open.listeners) listener(open.isCommitted);
    }
  }

  /**
   * Aborts the open transaction, unless all its work is done; then it is committed. Resolves when it has ended, so that
   * readers need not wait until the coordinator aborts it.
   */
  async close(deadline: Deadline): Promise<void> {
    this.#isClosed = true;
    this.#open?.closed.reject(closedError());
    if (this.isOpen || !deadline.hasEnded) await deadline.within(this.#last, "the transaction did not end");
    await this.#ends.close(deadline);
  }

  #checkNotClosed(): void {
    if (this.#isClosed) throw closedError();
  }

  /** Each request and wait has its own timeout, within the caller's deadline. */
  #deadline({ leftMs, signal }: Deadline): Deadline {
    const { cluster, settings } = this.#options;
    return new Deadline(cluster.world.clock, Math.min(leftMs, settings.deliveryTimeoutMs), signal);
  }

  async #flush(call: Deadline): Promise<void> {
    const { leftMs, signal } = call;
    const options = {
      ...(leftMs === Number.POSITIVE_INFINITY ? {} : { timeoutMs: leftMs }),
      ...(signal === undefined ? {} : { signal }),
    };
    await this.#options.flush(options).catch((error: unknown) => {
      throw call.isOver ? call.error("flushing the records of the transaction", undefined) : error;
    });
  }

  #controlOf(open: Open): TransactionControl {
    return {
      check: () => {
        if (this.#open !== open) throw isOver();
      },
      commitOffsets: (now) => this.#commitOffsets(open, now),
      during: (committing) => {
        const commit = this.#open === open ? committing() : Promise.reject(isOver());
        // A caller that does not await the commit sees its failure as that of the transaction.
        commit.catch(() => {});
        open.offsetCommits.push(commit);
        return commit;
      },
      whenOver: (listener) => void open.listeners.push(listener),
    };
  }

  async #commit(open: Open): Promise<void> {
    if (!open.hasBegun) return;
    open.hasBegun = false;
    await this.#ends.commit(isKnownToCoordinator(open));
  }

  async #abort(open: Open, error: unknown): Promise<void> {
    open.failure ??= { error: new KafkaError("ABORTED", "the transaction was aborted", { cause: error }) };
    const dropped = this.#options.drop(open.failure.error);
    const rest = Promise.allSettled([dropped, open.adding, ...open.offsetCommits]);
    if (open.hasBegun) await this.#ends.abort(rest, isKnownToCoordinator(open), open.call.hasEnded);
  }

  /** All partitions that are needed in the same turn are added together. */
  async #addPartitions(open: Open): Promise<void> {
    await Promise.resolve();
    while (open.partitionsToAdd.size > 0) {
      const adding = new Map(open.partitionsToAdd);
      await this.#requests.addPartitions([...adding.values()], this.#tryingFor(open));
      for (const key of adding.keys()) {
        open.partitions.add(key);
        open.partitionsToAdd.delete(key);
      }
      this.#options.added();
    }
  }

  /** After a failure of the transaction no request is retried, because it could arrive after the end. */
  #tryingFor(open: Open): TransactionRetryOptions {
    const check = (): void => {
      if (open.failure !== undefined) throw open.failure.error;
    };
    return { deadline: this.#deadline(open.call), check };
  }

  async #commitOffsets(open: Open, now: () => GroupOffsetCommit): Promise<void> {
    const { group, offsets } = now();
    if (offsets.length === 0) return;
    const { groupId } = group;
    open.hasBegun = true;
    if (!this.addsPartitions && !open.groups.has(groupId)) {
      await this.#requests.addGroup(groupId, this.#tryingFor(open));
      open.groups.add(groupId);
    }
    await this.#requests.commitOffsets(now, this.#tryingFor(open));
  }
}

function isNested(): KafkaError {
  const message = "this producer already has an open transaction here; pass it on, or use another producer";
  return new KafkaError("INVALID_TXN_STATE", message);
}

function closedError(): KafkaError {
  return new KafkaError("CLOSED", "the producer was closed before the transaction ended");
}

function isOver(): KafkaError {
  return new KafkaError("INVALID_TXN_STATE", "the transaction has ended and can no longer be used");
}

/**
 * When brokers add partitions themselves, the coordinator never confirms to the producer that the transaction is open.
 */
function isKnownToCoordinator({ partitions, groups }: Open): boolean {
  return partitions.size > 0 || groups.size > 0;
}
