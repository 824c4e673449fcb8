/**
 * The load for comparing compaction: keyed records with tombstones, plain and idempotent; committed and aborted
 * transactions, with markers by raw frames; batches with every codec. The same in every run.
 */
import assert from "node:assert/strict";
import { buildRecordBatch } from "@samsa/protocol/records";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { endTransaction, produce, unverifiedTransactions } from "../requests/raw-log-requests.ts";

export const keyedTopics = ["keyed", "transactional", "codecs"] as const;
type KeyedTopic = (typeof keyedTopics)[number];

/** Prevents compaction while the topics are filled. */
export const fillingProperties = { ...unverifiedTransactions, "log.cleaner.backoff.ms": "100000000" };

export interface KeyedLoadSize {
  /** The number of different keys in each topic. */
  readonly keys: Readonly<Record<KeyedTopic, number>>;
  /** The size of the batches that one `fill` writes to each topic. */
  readonly bytes: Readonly<Record<KeyedTopic, number>>;
  readonly valueBytesMax: number;
  /** Returns the next value. By default the values repeat a few letters. */
  readonly nextValue?: () => string;
}

interface BatchShape {
  readonly topic: KeyedTopic;
  readonly countMax: number;
  readonly producerId?: number;
  readonly isTransactional?: boolean;
  readonly compression?: 0 | 1 | 2 | 3 | 4;
}

const valueBytesMin = 60;
const filler = "abc".repeat(2000);
const valueBytesLimit = filler.length;
/** One record in this many is a tombstone. */
const tombstoneEvery = 20;
/** Longer than `segment.ms`. */
const rollingMs = 8 * 24 * 3_600_000;
/** The producers of the transactional topic: three with transactions, one without. */
const transactionalProducers = [100, 101, 102, 103];
const plainProducer = 103;

export class KeyedLoad {
  readonly #size: KeyedLoadSize;
  readonly #topicPrefix: string;
  readonly #sequences = new Map<number, number>();
  #seed = 12345;
  #timestamp = 1_700_000_000_000;

  constructor(size: KeyedLoadSize, topicPrefix = "") {
    assert(size.valueBytesMax > valueBytesMin && size.valueBytesMax <= valueBytesLimit);
    this.#size = size;
    this.#topicPrefix = topicPrefix;
  }

  /**
   * Writes to all topics once. No transaction stays open, and all records are in closed segments, because the last
   * record of each partition is days newer.
   */
  async fill(bootstrap: string): Promise<void> {
    const connection = await openRawConnection(bootstrap);
    await this.#fillKeyed(connection);
    await this.#fillTransactional(connection);
    await this.#fillCodecs(connection);
    this.#timestamp += rollingMs;
    for (const topic of keyedTopics) await this.#send(connection, { topic, countMax: 1 });
    connection.close();
  }

  async #fillKeyed(connection: RawConnection): Promise<void> {
    for (let bytes = 0; bytes < this.#size.bytes.keyed;) {
      const producer = this.#random(3) === 0 ? { producerId: 50 + this.#random(3) } : {};
      bytes += await this.#send(connection, { topic: "keyed", countMax: 200, ...producer });
    }
  }

  async #fillTransactional(connection: RawConnection): Promise<void> {
    const open = new Set<number>();
    const end = (producerId: number): Promise<unknown> =>
      endTransaction(connection, `${this.#topicPrefix}transactional`, producerId, this.#random(2) === 0);
    for (let bytes = 0; bytes < this.#size.bytes.transactional;) {
      const producerId = this.#pick(transactionalProducers);
      const isTransactional = producerId !== plainProducer;
      bytes += await this.#send(connection, { topic: "transactional", countMax: 120, producerId, isTransactional });
      if (isTransactional) open.add(producerId);
      const ending = this.#pick(transactionalProducers);
      if (open.delete(ending)) await end(ending);
    }
    for (const producerId of open) await end(producerId);
  }

  async #fillCodecs(connection: RawConnection): Promise<void> {
    for (let bytes = 0; bytes < this.#size.bytes.codecs;) {
      const compression = this.#pick([0, 1, 2, 3, 4] as const);
      bytes += await this.#send(connection, { topic: "codecs", countMax: 300, compression });
    }
  }

  async #send(connection: RawConnection, shape: BatchShape): Promise<number> {
    const records = this.#batch(shape);
    await produce(connection, this.#topicPrefix + shape.topic, records);
    return records.length;
  }

  #batch({ topic, countMax, producerId, isTransactional = false, compression = 0 }: BatchShape): Buffer {
    const count = 1 + this.#random(countMax);
    const { keys, valueBytesMax, nextValue } = this.#size;
    const records = Array.from({ length: count }, () => {
      this.#timestamp += this.#random(5);
      const key = Buffer.from(`key-${this.#random(keys[topic])}`);
      const sizeInBytes = valueBytesMin + this.#random(valueBytesMax - valueBytesMin);
      const text = nextValue?.() ?? `value ${this.#timestamp} ${filler.slice(0, sizeInBytes)}`;
      const value = this.#random(tombstoneEvery) === 0 ? null : Buffer.from(text, "latin1");
      return { timestamp: this.#timestamp - this.#random(1000), key, value, headers: [] };
    });
    if (producerId === undefined) return buildRecordBatch({ records, compression });
    const baseSequence = this.#sequences.get(producerId) ?? 0;
    this.#sequences.set(producerId, baseSequence + count);
    return buildRecordBatch({ records, compression, producerId, producerEpoch: 0, baseSequence, isTransactional });
  }

  #random(below: number): number {
    this.#seed = (Math.imul(this.#seed, 1103515245) + 12345) & 0x7fffffff;
    return (this.#seed >>> 8) % below;
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.#random(values.length)] as T;
  }
}
