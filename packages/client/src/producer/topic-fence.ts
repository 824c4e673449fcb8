/**
 * Makes its holder the only writer of a topic, among those who use the same transactional id. Unlike a transaction, it
 * costs a record no more than its Produce request.
 *
 * A new holder gets the next epoch of the id, and aborts an empty transaction on all partitions. After these markers,
 * the leaders refuse the batches of earlier holders, which are idempotent but not transactional.
 *
 * Invariant: once `acquire` has resolved, no earlier holder can append, and its `verify` returns false.
 */
import { compression, type HeaderToWrite, RecordBatchWriter } from "@samsa/protocol/records";
import type { Cluster } from "../cluster/cluster.ts";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import type { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { appendBatch } from "./fenced-writer.ts";
import { partitionByKey } from "./partitioners/partitioner.ts";
import { validateTimestamp } from "./placing/encoded-record.ts";
import { ProducerIdentity } from "./producer-identity.ts";
import { type FenceEpoch, SharedFence, sharedFenceTimeoutMs } from "./shared-fence.ts";
import { isOfOldEpoch, TransactionRequests } from "./transactions/transaction-requests.ts";

export interface FencedRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  readonly headers?: readonly HeaderToWrite[] | undefined;
  /** By default the one that a producer would choose. */
  readonly partition?: number | undefined;
}

/** With `fenced` and `refused`, the record is certainly not stored. With `fenced` and `unknown`, the fence is lost. */
export type FencedAppend =
  | { readonly status: "stored"; readonly partition: number; readonly offset: number }
  | { readonly status: "fenced" }
  | { readonly status: "refused" | "unknown"; readonly error: unknown };

interface QueuedRecord {
  readonly record: FencedRecord;
  /** Its credentials need the permission to write. */
  readonly cluster: Cluster;
  readonly deadline: Deadline;
  readonly settle: (outcome: FencedAppend) => void;
}

interface PartitionState {
  /** Each caller waits for its record, which limits the queue. */
  readonly queue: QueuedRecord[];
  isSending: boolean;
  epoch: number;
  sequence: number;
}

/** A holder that dies between two requests of `acquire` leaves an empty transaction, which hides no record. */
const transactionTimeoutMs = 10_000;
/** Far below the times after which brokers forget a transactional id or a producer. */
const renewAfterMs = 300_000;
/** Soon after it the coordinator changes the producer id, whose markers would not fence the holders of the old one. */
const epochMax = 32_750;
const batchBytesMax = 16_384;
const recordOverheadBytes = 32;
/** The leader has another holder's epoch, or does not know this holder any more. */
const fencedCodes: ReadonlySet<string> = new Set([
  "INVALID_PRODUCER_EPOCH",
  "PRODUCER_FENCED",
  "OUT_OF_ORDER_SEQUENCE_NUMBER",
  "UNKNOWN_PRODUCER_ID",
]);
/** A leader detects these before it appends. */
const refusedCodes: ReadonlySet<string> = new Set([
  "MESSAGE_TOO_LARGE",
  "RECORD_LIST_TOO_LARGE",
  "INVALID_RECORD",
  "INVALID_TIMESTAMP",
  "INVALID_TOPIC_EXCEPTION",
  "POLICY_VIOLATION",
  "TOPIC_AUTHORIZATION_FAILED",
]);

export class TopicFence {
  readonly #kafka: Kafka;
  readonly #topic: TopicInfo;
  readonly #transactionalId: string;
  readonly #identity: ProducerIdentity;
  readonly #producerId: number;
  readonly #partitions: readonly PartitionState[];
  #renewedMs: number;
  #renewal: Promise<void> | undefined;
  #isLost = false;
  #hasWritten = false;

  private constructor(
    kafka: Kafka,
    topic: TopicInfo,
    transactionalId: string,
    identity: ProducerIdentity,
    startMs: number,
  ) {
    this.#transactionalId = transactionalId;
    this.#kafka = kafka;
    this.#topic = topic;
    this.#identity = identity;
    this.#producerId = identity.producerId;
    this.#partitions = topic.partitions.map(() => ({ queue: [], isSending: false, epoch: -1, sequence: 0 }));
    this.#renewedMs = startMs;
  }

  /** Returns undefined if another holder has come in between. */
  static async acquire(
    kafka: Kafka,
    { topic, transactionalId }: { readonly topic: string; readonly transactionalId: string },
    deadline: Deadline,
  ): Promise<TopicFence | undefined> {
    const { cluster } = kafka;
    const startMs = cluster.world.clock.monotonicMs();
    const identity = new ProducerIdentity(cluster, { transactionalId, transactionTimeoutMs });
    // Without its own `begin`, it uses the protocol in which the producer adds the partitions.
    const requests = new TransactionRequests(cluster, identity, transactionalId);
    try {
      await identity.begin(deadline);
      const found = await describeTopic(cluster, topic, deadline);
      const partitions = found.partitions.map(({ partition }) => ({ topic, partition }));
      // The first epoch has nobody to fence.
      for (let needsMarkers = identity.producerEpoch > 0; needsMarkers;) {
        await requests.addPartitions(partitions, { deadline, check() {} });
        await requests.end(false, false, deadline);
        // The coordinator gives the next epoch only when all markers are written.
        await identity.begin(deadline);
        needsMarkers = identity.producerEpoch >= epochMax;
      }
      return new TopicFence(kafka, found, transactionalId, identity, startMs);
    } catch (error) {
      if (isOfOldEpoch(error) || (KafkaError.is(error) && error.code === "INVALID_TXN_STATE")) return undefined;
      throw error;
    }
  }

  /** Fences the earlier holders like `acquire`, and then opens the fence to all. */
  static async acquireShared(...given: Parameters<typeof TopicFence.acquire>): Promise<SharedFence | undefined> {
    const [kafka, { transactionalId }, deadline] = given;
    const held = (await TopicFence.acquire(...given))?.epoch;
    if (held === undefined) return undefined;
    const options = { transactionalId, transactionTimeoutMs: sharedFenceTimeoutMs };
    const identity = new ProducerIdentity(kafka.cluster, options);
    // With the current epoch, the request fails if another holder has come in between.
    identity.take(held.producerId, held.producerEpoch);
    try {
      await identity.begin(deadline);
    } catch (error) {
      if (isOfOldEpoch(error)) return undefined;
      throw error;
    }
    const { producerId, producerEpoch } = identity;
    return new SharedFence(kafka, { transactionalId, producerId, producerEpoch });
  }

  /** A holder learns this only from its own requests. */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Whether a record was stored or a transaction verified. */
  get hasWritten(): boolean {
    return this.#hasWritten;
  }

  get epoch(): FenceEpoch {
    const { producerId, producerEpoch } = this.#identity;
    return { transactionalId: this.#transactionalId, producerId, producerEpoch };
  }

  /** Loses the fence if the topic was created again or has more partitions, because those have no markers. */
  async checkTopic(deadline: Deadline): Promise<void> {
    if (!this.#covers(await describeTopic(this.#kafka.cluster, this.#topic.name, deadline))) this.#isLost = true;
  }

  /** Keeps the transactional id from expiring. It sends a request only every few minutes. */
  async renew(deadline: Deadline): Promise<void> {
    const nowMs = this.#kafka.cluster.world.clock.monotonicMs();
    if (this.#isLost || nowMs - this.#renewedMs < renewAfterMs) return;
    this.#renewal ??= this.#identity
      .begin(deadline)
      .then(
        () => {
          this.#renewedMs = nowMs;
          const { producerId, producerEpoch } = this.#identity;
          if (producerId !== this.#producerId || producerEpoch >= epochMax) this.#isLost = true;
        },
        (error: unknown) => {
          this.#isLost = true;
          if (!isOfOldEpoch(error)) throw error;
        },
      )
      .finally(() => {
        this.#renewal = undefined;
      });
    await this.#renewal;
  }

  /** Sends the record with the credentials of `kafka`. */
  async append({ cluster }: Kafka, record: FencedRecord, deadline: Deadline): Promise<FencedAppend> {
    const { name } = this.#topic;
    validateTimestamp(record.timestamp, name);
    await this.renew(deadline);
    if (!this.#covers(await cluster.topic(name, deadline, "write"))) await this.checkTopic(deadline);
    const count = this.#partitions.length;
    const partition = record.partition ?? partitionByKey(record.key, count) ?? cluster.world.random.integer(count);
    const state = this.#partitions[partition];
    if (state === undefined) {
      this.#isLost = true;
      return { status: "fenced" };
    }
    return new Promise((settle) => {
      state.queue.push({ record, cluster, deadline, settle });
      if (!state.isSending) void this.#drain(partition, state);
    });
  }

  /**
   * For a transaction of another producer, whose records these partitions have acknowledged: whether the records are
   * before the markers of any later holder. That holder then finds the transaction open, and can wait for its end.
   */
  async verify(partitions: readonly number[], deadline: Deadline): Promise<boolean> {
    const topic = this.#topic.name;
    if (partitions.some((partition) => partition >= this.#partitions.length)) this.#isLost = true;
    const described = await this.#kafka.admin().transactions.producers(
      partitions.map((partition) => ({ topic, partition })),
      { ...deadline.remaining, producerIds: [this.#producerId] },
    );
    for (const found of described) {
      if (found.error !== undefined) throw found.error;
      if (found.producers.some(({ producerEpoch }) => producerEpoch > this.#identity.producerEpoch))
        this.#isLost = true;
    }
    this.#hasWritten ||= !this.#isLost;
    return !this.#isLost;
  }

  #covers({ id, partitions }: TopicInfo): boolean {
    return id === this.#topic.id && partitions.length === this.#partitions.length;
  }

  /** One batch is in flight at a time, and the next has the records that came meanwhile. */
  async #drain(partition: number, state: PartitionState): Promise<void> {
    state.isSending = true;
    while (state.queue.length > 0) await this.#send(takeBatch(state.queue), partition, state);
    state.isSending = false;
  }

  async #send(batch: readonly QueuedRecord[], partition: number, state: PartitionState): Promise<void> {
    const outcome = await this.#store(batch, partition, state);
    if (outcome.status === "fenced" || outcome.status === "unknown") this.#isLost = true;
    // One record can be the reason.
    if (outcome.status === "refused" && batch.length > 1)
      for (const queued of batch) await this.#send([queued], partition, state);
    else
      for (const [index, { settle }] of batch.entries())
        settle(outcome.status === "stored" ? { ...outcome, offset: outcome.offset + index } : outcome);
  }

  async #store(batch: readonly QueuedRecord[], partition: number, state: PartitionState): Promise<FencedAppend> {
    if (this.#isLost) return { status: "fenced" };
    const { cluster, deadline } = batch[0] as QueuedRecord;
    const { producerId, producerEpoch } = this.#identity;
    if (state.epoch !== producerEpoch) [state.epoch, state.sequence] = [producerEpoch, 0];
    let attempts = 0;
    try {
      deadline.throwIfEnded(`writing to ${this.#topic.name}-${partition}`);
      const writer = new RecordBatchWriter(batch.reduce((sum, { record }) => sum + bytesOf(record), 0) + 128);
      for (const { record } of batch) writer.append(record.timestamp, record.key, record.value, record.headers);
      const bytes = writer.finish({
        compression: compression.NONE,
        producerId,
        producerEpoch,
        baseSequence: state.sequence,
        isTransactional: false,
      });
      const options = {
        deadline,
        purpose: "fenced records",
        onAttempt: () => void attempts++,
      } as const;
      const offset = await appendBatch(cluster, { topic: this.#topic.name, partition }, bytes, options);
      state.sequence += batch.length;
      this.#hasWritten = true;
      return { status: "stored", partition, offset };
    } catch (error) {
      // A response says nothing about earlier attempts.
      const code = attempts === 1 && KafkaError.is(error) ? error.code : "";
      if (fencedCodes.has(code)) return { status: "fenced" };
      return { status: attempts === 0 || refusedCodes.has(code) ? "refused" : "unknown", error };
    }
  }
}

function bytesOf({ key, value, headers }: FencedRecord): number {
  let bytes = recordOverheadBytes + (key?.length ?? 0) + (value?.length ?? 0);
  if (headers !== undefined) for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0);
  return bytes;
}

/** Takes at least one record, and only those of one client. */
function takeBatch(queue: QueuedRecord[]): QueuedRecord[] {
  let bytes = 0;
  const end = queue.findIndex(({ record, cluster }, index) => {
    bytes += bytesOf(record);
    return index > 0 && (bytes > batchBytesMax || cluster !== queue[0]?.cluster);
  });
  return queue.splice(0, end === -1 ? queue.length : end);
}

/** The cached metadata can be that of a deleted topic, or lack partitions. */
function describeTopic(cluster: Cluster, name: string, deadline: Deadline): Promise<TopicInfo> {
  return cluster.persist(`describing the topic ${name}`, deadline, async () => {
    const cached = await cluster.topic(name, deadline, "write");
    const found = (await cluster.uncachedMetadata([name], deadline)).topics.get(name);
    if (found?.id !== cached.id || found.partitions.length !== cached.partitions.length)
      await cluster.refresh(deadline);
    if (found === undefined) throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `the topic ${name} does not exist`);
    return found;
  });
}
