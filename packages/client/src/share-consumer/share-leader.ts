/**
 * The requests to one broker that leads partitions of a share consumer: fetches records, acknowledges them, and renews
 * their locks.
 *
 * Invariants: only one request is in flight at a time, because each has the next epoch of the session. When the session
 * is lost, other members may receive its records: none of them is delivered any more, and their acknowledgements are
 * not sent, unless the next session can renew their locks.
 */
import { Backoff, type Logger, type Timer } from "@samsa/env";
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { BrokerConnection } from "../connections/broker-connection.ts";
import { type PartitionWithTopicId, topicIdPartitionKey } from "../consumer/group/epochs/partitions-by-id.ts";
import { KafkaError } from "../kafka-error.ts";
import { formatTopicPartition } from "../offsets/topic-partition.ts";
import { type AcknowledgedRange, acknowledgeTypeCodes } from "./acknowledgements.ts";
import { LockedRecords, type RecordInProgress } from "./locked-records.ts";
import { AcquisitionLocks } from "./locks.ts";
import { PendingAcknowledgements } from "./pending-acknowledgements.ts";
import type { ShareConsumerSettings } from "./share-consumer-options.ts";
import {
  findAcknowledgementError,
  lockLostErrorCodes,
  missingPartitionError,
  type ShareAcknowledgeResult,
  type ShareFetchResult,
  type ShareRequestContext,
  sendShareAcknowledge,
  sendShareFetch,
  shareSessionErrorCodes,
} from "./share-requests.ts";
import { type PartitionAcknowledgements, ShareSession } from "./share-session.ts";

/** How long an acknowledgement waits for others while there is no fetch that could carry it. */
const acknowledgementWaitMs = 100;
const requestMsMax = 30_000;
const retryMs = { min: 100, max: 1000 };
/** The part of a lock's duration that a fetch may wait for records, so that the next renewal is in time. */
const fetchWaitShare = 1 / 4;
export interface ShareLeaderFetcherOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ShareConsumerSettings;
  readonly broker: number;
  readonly memberId: () => string;
  /** The partitions to fetch from this broker now; empty while nobody waits for records. */
  readonly partitionsToFetch: () => readonly PartitionWithTopicId[];
  /** The number of records that the application can start soon; undefined if the settings decide. 0 stops fetches. */
  readonly recordsWanted: () => number | undefined;
  /** Whether the next fetch may wait for records. */
  readonly mayWait: () => boolean;
  /** Called for each response to a fetch, before its records are taken. `isFull`: the broker may have more of them. */
  readonly responded: (isFull: boolean) => void;
  /** Whether nobody takes records now. Prefetched records are then released instead of having their locks renewed. */
  readonly isResting: () => boolean;
  readonly arrived: (records: LockedRecords) => void;
  /** Called after each fetch. */
  readonly fetched: () => void;
  /** Called when the partition cannot be read from this broker. */
  readonly refused: (partition: PartitionWithTopicId, error: unknown) => void;
  /** Called when acknowledgements were rejected or lost. */
  readonly acknowledgementFailed: (acknowledged: PartitionAcknowledgements, error: unknown) => void;
  /** Called with records whose processing takes too long. */
  readonly overdue: (records: readonly RecordInProgress[]) => void;
}

/** `close` waits for a fetch that completes so soon. */
const shortWaitMs = 500;
/** After so many fetches without a locked record, the consumer counts as idle. */
const fetchesUntilIdle = 6;

export class ShareLeaderFetcher {
  readonly #options: ShareLeaderFetcherOptions;
  readonly #session = new ShareSession();
  readonly #backoff: Backoff;
  readonly #locks: AcquisitionLocks;
  readonly #pending = new PendingAcknowledgements();
  /** Set while acknowledgements wait for a fetch that carries them. */
  #acknowledgementTimer: Timer | undefined;
  #isDue = false;
  #isBusy = false;
  /** Whether the request in flight has acknowledgements. */
  #isAcknowledging = false;
  #isClosing = false;
  #isCut = false;
  #idleFetches = 0;
  /** Whether the fetch in flight has the long wait of an idle consumer. */
  #isWaitingLong = false;
  #responseWaiters: (() => void)[] = [];
  /** The connection of the last response. */
  #connection: BrokerConnection | undefined;

  constructor(options: ShareLeaderFetcherOptions) {
    const { world } = options.cluster;
    this.#options = options;
    this.#backoff = new Backoff(world, retryMs);
    this.#locks = new AcquisitionLocks({
      clock: world.clock,
      handlerTimeoutMs: options.settings.handlerTimeoutMs,
      aged: () => this.wake(),
      expired: ({ partition }) =>
        options.logger.warn(
          "A lock expired before it was renewed, so its records are delivered again. Either the broker did not respond, or a handler blocked the event loop for too long: use a worker thread, or raise the group's share.record.lock.duration.ms",
          { partition: formatTopicPartition(partition), lockMs: this.#locks.lockMs },
        ),
      overdue: options.overdue,
    });
  }

  /** Called when there may be something to do. */
  wake(): void {
    if (!this.#isBusy) void this.#work();
  }

  /** Resolves when the request in flight has completed. It cuts a long wait. */
  async responded(): Promise<void> {
    if (this.#isWaitingLong) this.#cut();
    if (this.#isBusy) await this.#nextResponse();
  }

  /** Resolves when the broker has responded to all acknowledgements. */
  async flush(): Promise<void> {
    while (!this.#pending.isEmpty || this.#isAcknowledging) {
      this.#isDue = true;
      this.wake();
      await this.#nextResponse();
    }
  }

  /** Sends the last acknowledgements, and releases all records that are still locked. It never rejects. */
  async close(deadline: Deadline): Promise<void> {
    this.#isClosing = true;
    this.#acknowledgementTimer?.cancel();
    this.#locks.close();
    // A fetch without acknowledgements may wait for long, and the broker reads nothing else meanwhile.
    const isWaiting = this.#isBusy && !this.#isAcknowledging && !this.#locks.hasOpen;
    if (isWaiting && (this.#isWaitingLong || this.#options.settings.fetchWaitMsMax > shortWaitMs)) this.#cut();
    while (this.#isBusy && !deadline.hasEnded) await deadline.wait(this.#nextResponse());
    if (!this.#isBusy && this.#session.isOpen) {
      const acknowledged = this.#takePending();
      const send = () => sendShareAcknowledge(this.#context({ deadline }), this.#session.close(acknowledged));
      await this.#send(acknowledged, send, { isLast: true });
    }
    this.#locks.drop();
    this.#wakeWaiting();
  }

  #cut(): void {
    const { cluster, broker, settings } = this.#options;
    this.#isCut = true;
    cluster.cut(broker, `fetches of consumer ${settings.number}`);
  }

  /** Never rejects. */
  async #work(): Promise<void> {
    this.#isBusy = true;
    for (let step = this.#next(); step !== undefined; step = this.#next()) {
      await step;
      this.#wakeWaiting();
    }
    this.#isBusy = false;
  }

  #wakeWaiting(): void {
    for (const resolve of this.#responseWaiters.splice(0)) resolve();
  }

  #nextResponse(): Promise<void> {
    return new Promise((resolve) => this.#responseWaiters.push(resolve));
  }

  /** Starts the next request. Returns undefined if there is nothing to do. */
  #next(): Promise<void> | undefined {
    if (this.#isClosing) return undefined;
    const lost = this.#session.isOpen ? this.#locks.takeOfLostSession() : [];
    if (lost.length > 0) return this.#regain(lost);
    const requested = this.#options.partitionsToFetch();
    const isCarried = requested.length > 0 && this.#pending.isOnlyOf(requested);
    if (!this.#pending.isEmpty && !isCarried && (this.#isDue || requested.length > 0)) {
      const acknowledged = this.#takePending();
      return this.#send(acknowledged, () =>
        sendShareAcknowledge(this.#context(), this.#session.acknowledge(acknowledged)),
      );
    }
    const aging = this.#locks.aging();
    if (this.#options.isResting()) for (const locked of aging) locked.release();
    const kept = aging.filter(({ isDone }) => !isDone);
    if (kept.length > 0) return this.#renew(kept);
    return requested.length > 0 ? this.#fetch(requested) : undefined;
  }

  #context({ deadline = new Deadline(this.#options.cluster.world.clock, requestMsMax) } = {}): ShareRequestContext {
    const { cluster, settings, broker, memberId } = this.#options;
    return { cluster, settings, broker, memberId: memberId(), deadline };
  }

  #takePending(): PartitionAcknowledgements[] {
    this.#isDue = false;
    this.#acknowledgementTimer?.cancel();
    this.#acknowledgementTimer = undefined;
    return this.#pending.take();
  }

  #fetch(requested: readonly PartitionWithTopicId[]): Promise<void> {
    const { refused, fetched } = this.#options;
    const acknowledged = this.#takePending();
    const isIdle = acknowledged.length === 0 && !this.#locks.hasOpen && this.#session.isOpen;
    this.#idleFetches = isIdle ? this.#idleFetches + 1 : 0;
    this.#isWaitingLong = this.#options.settings.waitsLongWhenIdle && this.#idleFetches > fetchesUntilIdle;
    const waitMs = this.#waitMsOf(acknowledged);
    const dueMs = this.#options.cluster.world.clock.monotonicMs() + waitMs;
    return this.#send(acknowledged, async () => {
      try {
        // Each step has its own timeout, and a response that is arriving takes as long as the link needs.
        const deadline = new Deadline(this.#options.cluster.world.clock, Number.POSITIVE_INFINITY);
        const recordsWanted = this.#options.recordsWanted();
        const response = await sendShareFetch(
          this.#context({ deadline }),
          this.#session.fetch(requested, acknowledged),
          { waitMs, recordsWanted },
        );
        this.#options.responded(this.#isFull(response, recordsWanted));
        this.#locks.lockMs = response.lockMs > 0 ? response.lockMs : this.#locks.lockMs;
        for (const partition of requested) this.#receive(partition, response, dueMs);
        return response;
      } catch (error) {
        // If the session was lost, a new one is opened immediately.
        const isOver = KafkaError.is(error) && shareSessionErrorCodes.has(error.code) && this.#session.isOpen;
        if (!isOver && !this.#isCut) for (const partition of requested) refused(partition, error);
        throw error;
      } finally {
        this.#isWaitingLong = false;
        fetched();
      }
    });
  }

  /**
   * How long the broker may wait for records. Meanwhile no other acknowledgements can be sent, and it is unknown
   * whether those of this fetch were accepted.
   */
  #waitMsOf(acknowledged: readonly PartitionAcknowledgements[]): number {
    if (acknowledged.length > 0 || !this.#options.mayWait()) return 0;
    const { fetchWaitMsMax } = this.#options.settings;
    const longestMs = this.#locks.hasOpen ? acknowledgementWaitMs : this.#locks.lockMs * fetchWaitShare;
    return Math.floor(this.#isWaitingLong ? longestMs : Math.min(fetchWaitMsMax, longestMs));
  }

  /** A response has whole batches, so it can end well below its limit of bytes. */
  #isFull({ partitions }: ShareFetchResult, recordsWanted = Number.POSITIVE_INFINITY): boolean {
    let [count, bytes] = [0, 0];
    for (const { records, acquiredRecords } of partitions.values()) {
      bytes += records?.length ?? 0;
      for (const { firstOffset, lastOffset } of acquiredRecords) count += Number(lastOffset) - Number(firstOffset) + 1;
    }
    return count >= recordsWanted || 2 * bytes >= this.#options.settings.fetchBytesMax;
  }

  #receive(partition: PartitionWithTopicId, { partitions }: ShareFetchResult, dueMs: number): void {
    const data = partitions.get(topicIdPartitionKey(partition));
    if (data === undefined) return;
    const { errorCode: code, errorMessage, records, acquiredRecords } = data;
    if (code !== 0) {
      const error = KafkaError.ofCode(code, `reading ${partition.topic}-${partition.partition}`, errorMessage, "READ");
      if (lockLostErrorCodes.has(error.code))
        this.#locks.drop((locked) => topicIdPartitionKey(locked.partition) === topicIdPartitionKey(partition));
      this.#options.refused(partition, error);
    } else if (acquiredRecords.length > 0) {
      const locked = new LockedRecords({
        partition,
        records: records ?? Buffer.alloc(0),
        ranges: acquiredRecords.map(({ firstOffset, lastOffset, deliveryCount }) => ({
          first: Number(firstOffset),
          last: Number(lastOffset),
          deliveryCount,
        })),
        lockedUntilMs: this.#locks.expiryOf(dueMs),
        acknowledge: (range) => this.#acknowledge(locked, range),
      });
      this.#locks.add(locked);
      this.#options.arrived(locked);
    }
  }

  /** Adds an acknowledgement. It is sent with the next fetch, or soon. */
  #acknowledge(locked: LockedRecords, range: AcknowledgedRange): void {
    const { partition } = locked;
    if (!this.#locks.has(locked)) {
      const message = "the record is no longer acquired by this consumer";
      this.#options.acknowledgementFailed(
        { partition, ranges: [range] },
        new KafkaError("INVALID_RECORD_STATE", message),
      );
      return;
    }
    this.#locks.checkExpiry(locked);
    const isAccepted = range.type === acknowledgeTypeCodes.gap && this.#options.settings.acceptsGaps;
    this.#pending.add(partition, isAccepted ? { ...range, type: acknowledgeTypeCodes.accept } : range);
    this.#acknowledgementTimer ??= this.#options.cluster.world.clock.setTimer(acknowledgementWaitMs, () => {
      this.#isDue = true;
      this.wake();
    });
  }

  /** Sends a request with these acknowledgements and handles the rejected ones. It never rejects. */
  async #send(
    acknowledged: readonly PartitionAcknowledgements[],
    send: () => Promise<ShareAcknowledgeResult>,
    { isLast = false }: { readonly isLast?: boolean } = {},
  ): Promise<void> {
    this.#isAcknowledging = acknowledged.length > 0;
    const response = await this.#request(acknowledged, send);
    this.#isAcknowledging = false;
    if (response === undefined) return;
    const again = acknowledged.filter((each) => {
      const error = findAcknowledgementError(response, each.partition);
      if (error === undefined) return false;
      // The broker keeps the records locked while it cannot store their acknowledgements.
      const mayCount = error.retriable && !lockLostErrorCodes.has(error.code) && !isLast;
      if (!mayCount) this.#options.acknowledgementFailed(each, error);
      return mayCount;
    });
    for (const { partition, ranges } of again) for (const range of ranges) this.#pending.add(partition, range);
    await this.#pauseAfter(again.length > 0);
  }

  #sendRenewals(records: readonly LockedRecords[]): Promise<ShareAcknowledgeResult | undefined> {
    const renewals = new PendingAcknowledgements();
    for (const { partition, ranges } of records)
      for (const range of ranges) renewals.add(partition, { ...range, type: acknowledgeTypeCodes.renew });
    const request = this.#session.acknowledge(renewals.take());
    return this.#request([], () => sendShareAcknowledge(this.#context(), request, { isRenewal: true }));
  }

  async #regain(lost: readonly LockedRecords[]): Promise<void> {
    const response = await this.#sendRenewals(lost);
    if (response === undefined) return;
    for (const locked of lost)
      if (findAcknowledgementError(response, locked.partition) === undefined) this.#locks.regain(locked);
  }

  async #renew(aging: readonly LockedRecords[]): Promise<void> {
    const response = await this.#sendRenewals(aging);
    let mayCount = false;
    for (const locked of aging) {
      const error =
        response === undefined ? missingPartitionError : findAcknowledgementError(response, locked.partition);
      if (error === undefined) this.#locks.renewed(locked);
      else if (lockLostErrorCodes.has(error.code)) this.#locks.drop((each) => each === locked);
      else if (error.retriable) mayCount = true;
      else locked.isRenewable = false;
    }
    await this.#pauseAfter(mayCount);
  }

  /** Returns undefined if the session was lost, or if the broker is too old for the request. */
  async #request(
    acknowledged: readonly PartitionAcknowledgements[],
    send: () => Promise<ShareAcknowledgeResult>,
  ): Promise<ShareAcknowledgeResult | undefined> {
    try {
      const response = await send();
      this.#session.handleResponse();
      this.#watchConnection();
      return response;
    } catch (error) {
      // The request was not sent, so the session is unchanged.
      if (KafkaError.is(error) && error.code === "UNSUPPORTED_VERSION") return undefined;
      this.#loseSession(acknowledged, error);
      return undefined;
    }
  }

  /** The broker ends the session with its connection. A busy member has no request in flight that would show this. */
  #watchConnection(): void {
    const { cluster, broker, settings } = this.#options;
    const connection = cluster.latestConnection(broker, `fetches of consumer ${settings.number}`);
    if (connection === this.#connection) return;
    this.#connection = connection;
    void connection?.over.then(() => {
      if (connection !== this.#connection || this.#isBusy || this.#isClosing) return;
      this.#loseSession(
        [],
        new KafkaError("SHARE_SESSION_NOT_FOUND", "the connection of the share session has closed"),
      );
      this.wake();
    });
  }

  #loseSession(acknowledged: readonly PartitionAcknowledgements[], error: unknown): void {
    this.#session.lost();
    if (this.#options.settings.regainsLocks) this.#locks.dropWithSession();
    else this.#locks.drop();
    for (const each of [...acknowledged, ...this.#takePending()]) this.#options.acknowledgementFailed(each, error);
  }

  async #pauseAfter(hasFailed: boolean): Promise<void> {
    if (!hasFailed) {
      this.#backoff.succeeded();
      return;
    }
    this.#isDue = true;
    this.#backoff.failed();
    await this.#backoff.pause();
  }
}
