/**
 * Sends the due batches to the leaders of their partitions.
 *
 * Invariants: a broker has at most five requests of this producer in flight. A broker or partition that does not
 * respond delays no other. Each batch is settled once (`BatchResponseHandler`).
 */
import type { Logger, Timer } from "@samsa/env";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { compression } from "@samsa/protocol/records";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import type { ConnectionPurpose } from "../../connections/connections.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { ProducerIdentity } from "../producer-identity.ts";
import type { ProducerSettings } from "../producer-options.ts";
import type { TransactionRunner } from "../transactions/transactions.ts";
import type { UnhandledFailure } from "../unhandled-failures.ts";
import { BatchResponseHandler } from "./batch-response-handler.ts";
import type { PartitionQueue } from "./partition-queue.ts";
import {
  buildProduceRequest,
  produceApi,
  produceApiForTransactionV1,
  responseForBatch,
  type SentBatch,
} from "./produce-request.ts";
import type { ProducerBatch } from "./producer-batch.ts";

export interface ProduceRequestSenderOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ProducerSettings;
  readonly identity: ProducerIdentity;
  /** The connections for the records. */
  readonly purpose: ConnectionPurpose;
  readonly requestTimeoutMs: number;
  /** Called when a batch was acknowledged or has failed, so that its memory is free. */
  readonly settled: (batch: ProducerBatch, failure?: UnhandledFailure) => void;
  /** Called when some records of a batch have expired before the others. */
  readonly expired: (failure: UnhandledFailure, records: number) => void;
  /** Called when the records of a batch have moved to the parts. */
  readonly split: (batch: ProducerBatch, parts: readonly ProducerBatch[]) => void;
  /** Undefined if the producer has no transactions. */
  readonly transactions: (() => TransactionRunner) | undefined;
}

const requestsPerBrokerMax = 5;
const identityPauseMs = 100;
/** The minimum timeout of a request, however soon its records expire. */
const requestTimeoutMsMin = 1000;

/** Limits what a broker may receive from this producer now. */
interface Pace {
  requests: number;
  /** The end of the broker's current throttling. */
  throttledUntilMs: number;
  /** The duration of the last request. */
  responseMs: number;
}

export class ProduceRequestSender {
  readonly #options: ProduceRequestSenderOptions;
  readonly #outcomes: BatchResponseHandler;
  /** The queues with something to send, now or soon, ordered by how long ago they were served. */
  readonly #listed = new Set<PartitionQueue>();
  readonly #paces = new Map<number, Pace>();
  #isScheduled = false;
  #isFlushing = false;
  #isClosed = false;
  #isIdentifying = false;
  #isFindingLeaders = false;
  #timer: Timer | undefined;
  #timerDueMs = Number.POSITIVE_INFINITY;
  #inFlight = 0;
  readonly #requestsMax: number;
  #hasSentWithoutAcks = false;
  /** Called when no request is in flight. */
  #waitingForRest: (() => void)[] = [];

  constructor(options: ProduceRequestSenderOptions) {
    this.#options = options;
    this.#requestsMax = Math.min(requestsPerBrokerMax, options.settings.requestsPerBrokerMax ?? requestsPerBrokerMax);
    this.#outcomes = new BatchResponseHandler({ ...options, findLeaders: () => this.#findLeaders() });
  }

  /** Called when the queue has something new. Everything from one turn of the event loop is sent together. */
  notice(queue: PartitionQueue): void {
    this.#listed.add(queue);
    this.#schedule();
  }

  wake(): void {
    this.#schedule();
  }

  /** Sends all batches without waiting for more records. */
  flush(): void {
    this.#isFlushing = true;
    this.#schedule();
  }

  /**
   * Fails everything that was sent so far, including the batches in flight; nothing is retried. Resolves when none of
   * it can reach a broker any more.
   */
  async drop(error: unknown): Promise<void> {
    this.#failAll(error);
    for (const queue of this.#listed) for (const batch of [...queue.inFlight]) this.#outcomes.fail(queue, batch, error);
    if (this.#inFlight > 0) await new Promise<void>((resolve) => this.#waitingForRest.push(resolve));
  }

  /**
   * With acks 0, resolves when the brokers have read everything that was sent. They may drop unread requests when the
   * connection is closed. They respond in order, so any later response proves that earlier requests were read.
   */
  async whenRead(deadline: Deadline): Promise<void> {
    const { cluster, purpose } = this.#options;
    if (!this.#hasSentWithoutAcks) return;
    const api = { request: metadataRequest, response: metadataResponse };
    const pending = Array.from(this.#paces.keys(), (broker) =>
      cluster.send({ broker }, api, () => ({ topics: [] }), { deadline, purpose }),
    );
    await Promise.allSettled(pending);
  }

  /** Fails everything that is not acknowledged. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#outcomes.close();
    this.#failAll(new KafkaError("CLOSED", "the producer was closed before the record was acknowledged"));
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isClosed) return;
    this.#isScheduled = true;
    this.#options.cluster.world.clock.defer(() => {
      this.#isScheduled = false;
      this.#run();
    });
  }

  #run(): void {
    for (const queue of this.#listed) if (queue.isEmpty) this.#listed.delete(queue);
    if (this.#listed.size === 0) {
      this.#isFlushing = false;
      return;
    }
    for (const queue of this.#listed) this.#outcomes.expire(queue);
    this.#sendDue();
    this.#armTimer();
  }

  /** A request has at most one batch of a partition, so each further batch takes another round. */
  #sendDue(): void {
    const { settings, cluster } = this.#options;
    const nowMs = cluster.world.clock.monotonicMs();
    if (cluster.isOld) this.#findLeaders();
    let candidates: Iterable<PartitionQueue> = this.#listed;
    // Without sequence numbers, a retried batch would be stored after the later ones of its burst.
    const roundsMax = settings.isIdempotent ? this.#requestsMax : 1;
    for (let round = 0; round < roundsMax; round++) {
      const byLeader = this.#dueByLeader(candidates, nowMs);
      if (byLeader.size === 0) break;
      const served: PartitionQueue[] = [];
      for (const [leader, queues] of byLeader) {
        this.#sendTo(leader, queues);
        // Batches behind a retry would probably fail with it, and could then no longer be trimmed or renumbered.
        for (const queue of queues) if (queue.inFlight[0]?.attempts === 0) served.push(queue);
      }
      candidates = served;
    }
    for (const { open, line } of this.#listed) open?.nextSentMs(line.first?.sentMs ?? nowMs, settings.ageStepMs);
  }

  #dueByLeader(candidates: Iterable<PartitionQueue>, nowMs: number): Map<number, PartitionQueue[]> {
    const { settings, cluster, transactions } = this.#options;
    const lingerMs = this.#isFlushing ? 0 : settings.lingerMs;
    const byLeader = new Map<number, PartitionQueue[]>();
    for (const queue of candidates) {
      if (!queue.isDue(nowMs, lingerMs) || queue.inFlight.length === settings.batchesPerPartitionMax) continue;
      if (queue.needsIdentity) {
        this.#identify();
        continue;
      }
      const leader = cluster.metadata.topics.get(queue.topic)?.partitions[queue.partition]?.leader ?? -1;
      if (leader < 0) {
        cluster.trackTopic(queue.topic, "write");
        this.#findLeaders();
      }
      if (leader < 0 || !this.#mayGetMore(leader, nowMs) || transactions?.().mayReceive(queue) === false) continue;
      const queues = byLeader.get(leader);
      if (queues === undefined) byLeader.set(leader, [queue]);
      else queues.push(queue);
    }
    return byLeader;
  }

  #mayGetMore(leader: number, nowMs: number): boolean {
    const pace = this.#paces.get(leader);
    return pace === undefined || (pace.requests < this.#requestsMax && nowMs >= pace.throttledUntilMs);
  }

  #paceOf(leader: number): Pace {
    let pace = this.#paces.get(leader);
    if (pace === undefined) {
      pace = { requests: 0, throttledUntilMs: 0, responseMs: 0 };
      this.#paces.set(leader, pace);
    }
    return pace;
  }

  /** Sends the next batch of each queue, in as few requests as possible. */
  #sendTo(leader: number, queues: readonly PartitionQueue[]): void {
    const { combinedBytesMax } = this.#options.settings;
    let sent: SentBatch[] = [];
    let bytes = 0;
    for (const queue of queues) {
      const { requests, responseMs } = this.#paceOf(leader);
      if (requests >= this.#requestsMax) break;
      this.#outcomes.trim(queue, responseMs);
      const batch = queue.take();
      if (batch === undefined) continue;
      // The others have their turn first if the broker takes less than there is.
      this.#listed.delete(queue);
      this.#listed.add(queue);
      const records = this.#recordsOf(queue, batch);
      if (records === undefined) continue;
      if (
        sent.length > 0 &&
        (bytes + records.length > combinedBytesMax || sent[0]?.batch.settings !== batch.settings)
      ) {
        void this.#request(leader, sent);
        sent = [];
        bytes = 0;
      }
      sent.push({ queue, batch, records });
      bytes += records.length;
    }
    if (sent.length > 0) void this.#request(leader, sent);
  }

  /** Returns undefined if the compression has failed. */
  #recordsOf(queue: PartitionQueue, batch: ProducerBatch): Buffer | undefined {
    const { settings } = this.#options;
    const { identity } = batch;
    const codec =
      settings.compressionOf?.(batch.topic, batch.writer.sizeInBytes) ?? (batch.settings ?? settings).compression;
    try {
      return batch.writer.finish({
        compression: compression[compressionNames[codec]],
        compressionLevel: settings.compressionLevel,
        producerId: identity?.producerId ?? -1,
        producerEpoch: identity?.producerEpoch ?? -1,
        baseSequence: identity?.baseSequence ?? -1,
        isTransactional: settings.transactionalId !== undefined,
      });
    } catch (cause) {
      const message = `compression with ${codec} failed: ${cause}`;
      this.#outcomes.fail(queue, batch, new KafkaError("BAD_OPTION", message, { cause }));
      return undefined;
    }
  }

  /** Never rejects. */
  async #request(leader: number, sent: readonly SentBatch[]): Promise<void> {
    const { settings, cluster, purpose, requestTimeoutMs, transactions } = this.#options;
    const { transactionalId } = settings;
    const own = sent[0]?.batch.settings;
    const { acks } = own ?? settings;
    this.#hasSentWithoutAcks ||= acks === 0;
    const pace = this.#paceOf(leader);
    pace.requests++;
    this.#inFlight++;
    const timeoutMs = Math.min(requestTimeoutMs, Math.max(requestTimeoutMsMin, settings.deliveryTimeoutMs));
    const message = buildProduceRequest(sent, {
      acks,
      timeoutMs: own?.replicationTimeoutMs ?? timeoutMs,
      transactionalId,
    });
    const api = transactions?.().addsPartitions === false ? produceApiForTransactionV1 : produceApi;
    let hasLeft = false;
    try {
      const connection = await cluster.connection({ broker: leader }, this.#deadline(), purpose);
      hasLeft = true;
      if (acks === 0) {
        await connection.send(api, message);
        for (const each of sent) this.#outcomes.arrived(each, { baseOffset: -1, logAppendTimeMs: -1 });
      } else {
        const { clock } = cluster.world;
        const sentMs = clock.monotonicMs();
        const kind = settings.isIdempotent ? "slow" : "not idempotent";
        const response = await connection.call(api, message, { timeoutMs, kind });
        const nowMs = clock.monotonicMs();
        pace.responseMs = Math.min(nowMs - sentMs, settings.deliveryTimeoutMs / 2);
        if (response.throttleTimeMs > 0) pace.throttledUntilMs = nowMs + response.throttleTimeMs;
        for (const each of sent) this.#outcomes.handleResponse(each, responseForBatch(each, response));
      }
    } catch (error) {
      for (const each of sent) this.#outcomes.missingFromResponse(each, error, hasLeft);
    }
    pace.requests--;
    this.#inFlight--;
    if (this.#inFlight === 0) for (const resolve of this.#waitingForRest.splice(0)) resolve();
    this.#schedule();
  }

  /**
   * Refreshes the metadata, with a backoff between requests. If that fails, the producer continues with the known
   * leaders, and the next try requests it again.
   */
  #findLeaders(): void {
    if (this.#isFindingLeaders) return;
    this.#isFindingLeaders = true;
    const found = (): void => {
      this.#isFindingLeaders = false;
      this.#schedule();
    };
    this.#options.cluster.refresh(this.#deadline()).then(found, found);
  }

  #identify(): void {
    if (this.#isIdentifying) return;
    this.#isIdentifying = true;
    const identifying = this.#options.identity.ready(this.#deadline()).catch((error: unknown) => {
      if (KafkaError.is(error) && !error.retriable) this.#failAll(error);
      return this.#deadline().sleep(identityPauseMs);
    });
    void identifying.then(() => {
      this.#isIdentifying = false;
      this.#schedule();
    });
  }

  /** Fails all waiting records. */
  #failAll(cause: unknown): void {
    // Brokers refuse a producer id with this code if the user may write to no topic.
    const isRefused = KafkaError.is(cause) && cause.code === "CLUSTER_AUTHORIZATION_FAILED";
    for (const queue of this.#listed) {
      const error = isRefused
        ? new KafkaError(cause.code, `${cause.message}. The user needs WRITE on the topic ${queue.topic}`)
        : cause;
      queue.closeOpen();
      for (const batch of [...queue.waiting]) this.#outcomes.fail(queue, batch, error);
    }
  }

  #deadline(): Deadline {
    return new Deadline(this.#options.cluster.world.clock, this.#options.requestTimeoutMs);
  }

  /** Sets a timer for the next expiry or due batch. An earlier timer does no harm. */
  #armTimer(): void {
    const { settings, cluster } = this.#options;
    const { clock } = cluster.world;
    const nowMs = clock.monotonicMs();
    let dueMs = Number.POSITIVE_INFINITY;
    for (const queue of this.#listed) {
      dueMs = Math.min(dueMs, queue.oldestMs + settings.deliveryTimeoutMs);
      const lingersUntilMs = (queue.open?.createdMs ?? Number.POSITIVE_INFINITY) + settings.lingerMs;
      for (const ms of [lingersUntilMs, queue.restsUntilMs]) if (ms > nowMs) dueMs = Math.min(dueMs, ms);
    }
    for (const { throttledUntilMs } of this.#paces.values())
      if (throttledUntilMs > nowMs) dueMs = Math.min(dueMs, throttledUntilMs);
    if (dueMs >= this.#timerDueMs) return;
    this.#timer?.cancel();
    this.#timerDueMs = dueMs;
    this.#timer = clock.setTimer(Math.max(1, dueMs - nowMs), () => {
      this.#timerDueMs = Number.POSITIVE_INFINITY;
      this.#schedule();
    });
  }
}

const compressionNames = { none: "NONE", gzip: "GZIP", snappy: "SNAPPY", lz4: "LZ4", zstd: "ZSTD" } as const;
