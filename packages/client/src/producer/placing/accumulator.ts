/**
 * Adds records to the batches of their partitions, within one memory limit. Other records wait in line: for the
 * metadata of their topic, or for memory.
 *
 * Invariants: the records of one partition keep the order of their `send`. Each record is added to a batch or fails. A
 * partition whose records cannot be sent never uses more than half of the memory, and several of them together leave
 * some for the others.
 */
import type { Timer } from "@samsa/env";
import { RecordBatchWriter } from "@samsa/protocol/records";
import type { Cluster } from "../../cluster/cluster.ts";
import type { TopicInfo } from "../../cluster/cluster-metadata.ts";
import { KafkaError } from "../../kafka-error.ts";
import { Delivery } from "../delivery.ts";
import { type Partitioner, partitionByKey } from "../partitioners/partitioner.ts";
import { StickyPartitioner } from "../partitioners/sticky-partitions.ts";
import type { ProducerIdentity } from "../producer-identity.ts";
import type { ProducerSettings } from "../producer-options.ts";
import { PartitionQueue } from "../sending/partition-queue.ts";
import { type BatchSettings, ProducerBatch } from "../sending/producer-batch.ts";
import type { UnhandledFailure } from "../unhandled-failures.ts";
import {
  type AtomicWriteRecord,
  checkTopicName,
  copiedSizeInBytes,
  copyRecord,
  type EncodedRecord,
} from "./encoded-record.ts";
import { MetadataWaiters } from "./metadata-waiters.ts";
import type { RecordQueue, WaitingRecord } from "./record-queue.ts";

/** The maximum number of records that wait for memory or for their topic, in addition to those in batches. */
const waitingMax = 1_000_000;
/** The maximum size of the copies of waiting records, as a multiple of `bufferBytes`. */
const copiedShareMax = 2;
/** How many waiting records of one partition are added to batches before the next partition has its turn. */
const recordsInTurn = 100;
/** The default of `max.block.ms` in Java's producer. */
const topicTimeoutMs = 60_000;
/** To read one record by its key, a broker decompresses the record's whole batch. */
const keyedBatchBytesMax = 16_384;

export interface RecordAccumulatorOptions {
  readonly cluster: Cluster;
  readonly settings: ProducerSettings;
  /** Undefined when the producer is not idempotent. */
  readonly identity: ProducerIdentity | undefined;
  /** Undefined stands for the default partitioner. */
  readonly partitioner: Partitioner | undefined;
  /** Called when a queue has something to send. */
  readonly filled: (queue: PartitionQueue) => void;
  /** Called when a record has failed before it was added to a batch. */
  readonly failed: (failure: UnhandledFailure) => void;
}

export class RecordAccumulator {
  readonly #options: RecordAccumulatorOptions;
  readonly #topics = new Map<string, PartitionQueue[]>();
  readonly #sticky: StickyPartitioner;
  readonly #unknown: MetadataWaiters;
  /** The queues whose records wait for memory. */
  readonly #crowded = new Set<PartitionQueue>();
  #expiry: Timer | undefined;
  #waiting = 0;
  #copiedBytes = 0;
  #bytes = 0;
  /** Whether a record fails if too many are waiting already. */
  limitsWaiting = true;

  constructor(options: RecordAccumulatorOptions) {
    this.#options = options;
    const { cluster, settings } = options;
    this.#sticky = new StickyPartitioner(cluster, settings.preferredRack);
    this.#unknown = new MetadataWaiters({
      cluster,
      timeoutMs: Math.min(settings.deliveryTimeoutMs, topicTimeoutMs),
      found: (waiting) => {
        this.#waitsNoMore(waiting);
        this.#append(waiting.record, waiting.delivery, waiting.sentMs);
      },
      failed: (waiting, error) => this.#failWaiting(waiting, error),
    });
  }

  /** Whether any record that was sent by then is not in a batch yet. */
  isWaitingSince(sentMs: number): boolean {
    return this.#lines.some(({ first }) => first !== undefined && first.sentMs <= sentMs);
  }

  /** The number of records that are not in a batch yet. */
  get waitingCount(): number {
    return this.#waiting;
  }

  get #lines(): RecordQueue[] {
    if (this.#waiting === 0) return [];
    return [...this.#unknown.lines, ...Array.from(this.#crowded, ({ line }) => line)];
  }

  /** Throws KafkaError BAD_VALUE if the topic name is invalid. */
  add(record: EncodedRecord): Delivery {
    const delivery = new Delivery();
    if (!this.#unknown.isEmpty) this.#unknown.recheck();
    this.#append(record, delivery, undefined);
    return delivery;
  }

  /**
   * Adds the records to one batch, whatever their size, and returns the result of the first one. They never wait in
   * line, so a producer must not mix this with `add`. The partition must exist.
   */
  addUnit(
    topic: TopicInfo,
    partition: number,
    records: readonly AtomicWriteRecord[],
    settings: BatchSettings,
  ): Delivery {
    const queue = this.#queuesOf(topic)[partition] as PartitionQueue;
    let bytesMax = 0;
    for (const record of records) bytesMax += bytesMaxOf(record);
    if (queue.open?.settings !== settings) queue.closeOpen();
    const batch = this.#batchFor(queue, bytesMax, undefined, settings);
    const delivery = new Delivery();
    delivery.appended(batch, batch.count);
    batch.unitStarts?.add(batch.count);
    const before = batch.count === 0 ? 0 : batch.writer.sizeInBytes;
    for (const { timestamp, key, value, headers } of records) batch.add(timestamp, key, value, headers);
    this.#count(batch, batch.writer.sizeInBytes - before);
    this.#options.filled(queue);
    return delivery;
  }

  /** The size of all batches that are neither acknowledged nor failed. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Frees the memory of a batch that was acknowledged or has failed. */
  settled(batch: ProducerBatch): void {
    this.#count(batch, -batch.writer.sizeInBytes);
    if (this.#crowded.size > 0) this.#appendWaiting();
  }

  split(batch: ProducerBatch, parts: readonly ProducerBatch[]): void {
    this.#count(batch, -batch.writer.sizeInBytes);
    for (const part of parts) this.#count(part, part.writer.sizeInBytes);
  }

  #count({ topic, partition }: ProducerBatch, bytes: number): void {
    this.#bytes += bytes;
    const queue = this.#topics.get(topic)?.[partition];
    if (queue !== undefined) queue.bytes += bytes;
  }

  close(): void {
    this.failWaiting(new KafkaError("CLOSED", "the producer was closed before the record was sent"));
  }

  /** Called when the caller has given up. A record that is not in a batch yet is not sent. */
  abort(delivery: Delivery, { code, message, cause }: KafkaError): void {
    let removed: WaitingRecord | undefined;
    for (const line of this.#lines) removed ??= line.remove(delivery);
    if (removed !== undefined) this.#waitsNoMore(removed);
    const outcome = removed === undefined ? "may still arrive" : "was not sent";
    delivery.failed(new KafkaError(code, `${message}; the record ${outcome}`, { cause }));
  }

  failWaiting(error: unknown): void {
    this.#unknown.failAll(error);
    for (const queue of this.#crowded)
      for (let next = queue.line.shift(); next !== undefined; next = queue.line.shift()) this.#failWaiting(next, error);
    this.#crowded.clear();
    this.#expiry?.cancel();
    this.#expiry = undefined;
  }

  #failWaiting(waiting: WaitingRecord, error: unknown): void {
    this.#waitsNoMore(waiting);
    this.#fail(waiting.delivery, error);
  }

  #waitsNoMore({ record }: WaitingRecord): void {
    this.#waiting--;
    this.#copiedBytes -= copiedSizeInBytes(record);
  }

  #fail(delivery: Delivery, error: unknown): void {
    this.#options.failed(delivery.failed(error));
  }

  /** Undefined in `sentMs` stands for now. */
  #append(record: EncodedRecord, delivery: Delivery, sentMs: number | undefined): void {
    const topic = this.#options.cluster.metadata.topics.get(record.topic);
    if (topic === undefined) {
      checkTopicName(record.topic);
      this.#wait(record, delivery, sentMs, (waiting) => this.#unknown.add(record.topic, undefined, waiting));
      return;
    }
    const queues = this.#queuesOf(topic);
    let bytesMax: number;
    let partition: number;
    try {
      bytesMax = bytesOf(record, this.#options.settings.requestBytesMax);
      partition = this.#partitionOf(topic, record, queues, bytesMax);
    } catch (error) {
      this.#fail(delivery, error);
      return;
    }
    const queue = queues[partition];
    if (queue === undefined || partition >= topic.partitions.length) {
      const chosen = { ...record, partition };
      this.#wait(chosen, delivery, sentMs, (waiting) => this.#unknown.add(topic.name, partition, waiting));
      return;
    }
    if (queue.line.length === 0 && this.#hasRoom(queue)) this.#put(queue, record, bytesMax, delivery, sentMs);
    else {
      this.#wait({ ...record, partition }, delivery, sentMs, (waiting) => queue.line.push(waiting));
      this.#crowded.add(queue);
      this.#armExpiry();
    }
  }

  #wait(
    record: EncodedRecord,
    delivery: Delivery,
    sentMs: number | undefined,
    enter: (waiting: WaitingRecord) => void,
  ): void {
    const bytes = copiedSizeInBytes(record);
    const copiedBytesMax = copiedShareMax * this.#options.settings.bufferBytes;
    const isFull = this.#waiting >= waitingMax || (this.#waiting > 0 && this.#copiedBytes + bytes > copiedBytesMax);
    if (isFull && this.limitsWaiting) {
      const message = `${this.#waiting} records are already waiting for memory (bufferBytes); await the results of send to limit them`;
      this.#fail(delivery, new KafkaError("BAD_OPTION", message, { retriable: true }));
      return;
    }
    this.#waiting++;
    this.#copiedBytes += bytes;
    const own = sentMs === undefined ? copyRecord(record) : record;
    enter({ record: own, delivery, sentMs: sentMs ?? this.#nowMs });
  }

  get #nowMs(): number {
    return this.#options.cluster.world.clock.monotonicMs();
  }

  /** A partition may use as much memory as is left for all others. */
  #hasRoom({ bytes }: PartitionQueue): boolean {
    const leftBytes = this.#options.settings.bufferBytes - this.#bytes;
    return leftBytes > 0 && bytes <= leftBytes;
  }

  #appendWaiting(): void {
    for (let hasAppended = true; hasAppended;) {
      hasAppended = false;
      for (const queue of this.#crowded) {
        for (let turn = 0; turn < recordsInTurn && this.#hasRoom(queue); turn++) {
          const next = queue.line.shift();
          if (next === undefined) break;
          hasAppended = true;
          this.#waitsNoMore(next);
          this.#put(queue, next.record, bytesMaxOf(next.record), next.delivery, next.sentMs);
        }
        if (queue.line.length === 0) this.#crowded.delete(queue);
      }
    }
  }

  #put(
    queue: PartitionQueue,
    record: EncodedRecord,
    bytesMax: number,
    delivery: Delivery,
    sentMs: number | undefined,
  ): void {
    const batch = this.#batchFor(queue, bytesMax, sentMs);
    if (sentMs !== undefined) batch.nextSentMs(sentMs, this.#options.settings.ageStepMs);
    const before = batch.count === 0 ? 0 : batch.writer.sizeInBytes;
    const index = batch.add(record.timestamp, record.key, record.value, record.headers);
    const added = batch.writer.sizeInBytes - before;
    this.#bytes += added;
    queue.bytes += added;
    delivery.appended(batch, index);
    this.#options.filled(queue);
  }

  /** Returns the open batch of the queue, or a new one if that has no room. */
  #batchFor(queue: PartitionQueue, bytesMax: number, sentMs: number | undefined, own?: BatchSettings): ProducerBatch {
    const { settings, cluster } = this.#options;
    let batchBytesMax = Math.min(settings.batchBytes, queue.batchBytesMax);
    if ((own ?? settings).compression !== "none" && cluster.keyedTopics.has(queue.topic))
      batchBytesMax = Math.min(batchBytesMax, keyedBatchBytesMax);
    const isFull = queue.open !== undefined && queue.open.writer.sizeInBytes + bytesMax > batchBytesMax;
    if (isFull) queue.closeOpen();
    queue.open ??= new ProducerBatch({
      topic: queue.topic,
      partition: queue.partition,
      createdMs: sentMs ?? this.#nowMs,
      // A batch after a full one usually fills too, and growing would copy it.
      initialBytes: isFull ? batchBytesMax : Math.min(settings.batchBytes, bytesMax * 2),
      settings: own,
    });
    return queue.open;
  }

  /**
   * The number may be higher than those of the known partitions, because some may be new. Throws KafkaError BAD_OPTION
   * if it is invalid.
   */
  #partitionOf(
    topic: TopicInfo,
    { partition, key, value }: EncodedRecord,
    queues: readonly PartitionQueue[],
    bytes: number,
  ): number {
    const partitionCount = topic.partitions.length;
    const { partitioner } = this.#options;
    let chosen: number | undefined;
    try {
      const given = typeof partition === "function" ? partition(partitionCount) : partition;
      if (given !== undefined && given !== null) chosen = given;
      else if (partitioner === undefined) chosen = partitionByKey(key, partitionCount);
      else chosen = partitioner({ topic: topic.name, key, value, partitionCount });
    } catch (error) {
      throw new KafkaError("BAD_OPTION", `the partitioner failed for a record of ${topic.name}: ${error}`, {
        cause: error,
      });
    }
    if (chosen === undefined || chosen === null) return this.#sticky.partitionOf(topic, queues, bytes);
    if (Number.isInteger(chosen) && chosen >= 0 && chosen <= partitionMax) return chosen;
    throw new KafkaError(
      "BAD_OPTION",
      `partition ${chosen} does not exist: ${topic.name} has partitions 0 to ${partitionCount - 1}`,
    );
  }

  #queuesOf({ name, partitions }: TopicInfo): readonly PartitionQueue[] {
    let queues = this.#topics.get(name);
    if (queues === undefined) {
      queues = [];
      this.#topics.set(name, queues);
      // The topic may be known only from a request for all topics. From now on the client must keep its metadata
      // current.
      this.#options.cluster.trackTopic(name, "write");
    }
    while (queues.length < partitions.length)
      queues.push(new PartitionQueue(name, queues.length, this.#options.identity));
    return queues;
  }

  /** Sets a timer for the timeout of the record that has waited longest. */
  #armExpiry(): void {
    if (this.#expiry !== undefined || this.#crowded.size === 0) return;
    const { cluster, settings } = this.#options;
    let oldestMs = this.#nowMs;
    for (const { line } of this.#crowded) oldestMs = Math.min(oldestMs, line.first?.sentMs ?? oldestMs);
    const delayMs = Math.max(1, oldestMs + settings.deliveryTimeoutMs - this.#nowMs);
    this.#expiry = cluster.world.clock.setTimer(delayMs, () => {
      this.#expiry = undefined;
      this.#expire();
      this.#armExpiry();
    });
  }

  #expire(): void {
    const { deliveryTimeoutMs, bufferBytes } = this.#options.settings;
    const sentBeforeMs = this.#nowMs - deliveryTimeoutMs;
    for (const queue of this.#crowded) {
      const where = `${queue.topic}-${queue.partition}`;
      while ((queue.line.first?.sentMs ?? Number.POSITIVE_INFINITY) <= sentBeforeMs) {
        const message = `a record for ${where} timed out after ${deliveryTimeoutMs} ms: it had to wait for memory (bufferBytes ${bufferBytes})`;
        const next = queue.line.shift();
        if (next !== undefined) this.#failWaiting(next, new KafkaError("TIMED_OUT", message));
      }
      if (queue.line.length === 0) this.#crowded.delete(queue);
    }
  }
}

const partitionMax = 2 ** 31 - 1;

function bytesMaxOf({ key, value, headers }: AtomicWriteRecord): number {
  return RecordBatchWriter.recordBytesMax(key, value, headers);
}

/** Returns an upper limit for the size of the record. Throws KafkaError MESSAGE_TOO_LARGE. */
function bytesOf(record: EncodedRecord, requestBytesMax: number): number {
  const bytesMax = bytesMaxOf(record);
  if (bytesMax <= requestBytesMax) return bytesMax;
  // The limit assumes three bytes for each character. Here the exact size decides.
  const { topic, key, value, headers } = record;
  const exact = [key, value, ...(headers ?? []).flatMap((header) => [header.key, header.value])]
    .map((each) => (each === null ? 0 : Buffer.byteLength(each as string)))
    .reduce((sum, each) => sum + each, 0);
  if (exact <= requestBytesMax) return exact;
  const message = `a record for ${topic} has ${exact} bytes; the limits are requestBytesMax (${requestBytesMax}) and the topic's max.message.bytes`;
  throw new KafkaError("MESSAGE_TOO_LARGE", message);
}
