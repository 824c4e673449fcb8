/** A topic with one partition, and the records that were committed to it. */
import assert from "node:assert/strict";
import { type Kafka, text } from "@samsa/client";
import type { Clock } from "@samsa/env";

export interface CommittedRecord {
  readonly offset: number;
  readonly value: string;
  readonly timestamp: number;
}

type Position = Parameters<ReturnType<Kafka["admin"]>["records"]["offsets"]>[1];

const waitMsMax = 120_000;
const pollMs = 100;

export class CommittedLog {
  readonly kafka: Kafka;
  readonly topic: string;
  records: CommittedRecord[] = [];
  readonly #clock: Clock;

  constructor(kafka: Kafka, topic: string) {
    this.kafka = kafka;
    this.topic = topic;
    this.#clock = kafka.cluster.world.clock;
  }

  /** The offset after the last committed record. */
  get endOffset(): number {
    return (this.records.at(-1)?.offset ?? -1) + 1;
  }

  async alter(set: Readonly<Record<string, string>>): Promise<void> {
    const [result] = await this.kafka.admin().configs.alter([{ type: "topic", name: this.topic, set }]);
    assert.ifError(result?.error);
  }

  async offset(position: Position): Promise<number> {
    const [found] = await this.kafka.admin().records.offsets([{ topic: this.topic, partition: 0 }], position);
    assert.ifError(found?.error);
    return found?.offset ?? -1;
  }

  /** Returns the id of the producer of the last committed record, if the leader knows it. */
  async lastProducer(): Promise<number | undefined> {
    const [found] = await this.kafka.admin().transactions.producers([{ topic: this.topic, partition: 0 }]);
    assert.ifError(found?.error);
    return found?.producers?.find(({ lastTimestamp }) => lastTimestamp === this.records.at(-1)?.timestamp)?.producerId;
  }

  /** Writes a batch for each record. */
  async write(count: number): Promise<void> {
    const producer = this.kafka.producer();
    for (let number = 0; number < count; number++) {
      const record = this.nextRecord();
      this.records.push({ ...record, offset: (await producer.send(this.topic, record)).offset });
    }
    await producer.close();
  }

  /** Writes records in a transaction that is aborted, and committed ones between them. */
  async writeWithAborted(count: number): Promise<void> {
    const producer = this.kafka.producer({ transactionalId: this.topic });
    const abort = new Error("aborted");
    const aborted = producer.transaction(async (transaction) => {
      for (let number = 0; number < count; number++) {
        await transaction.send(this.topic, { ...this.nextRecord(), value: "aborted" });
        await this.write(1);
      }
      throw abort;
    });
    await assert.rejects(aborted, abort);
    await producer.close();
    // Readers of committed records need the marker, which is written after the response.
    await this.until("the transaction has ended", async () => (await this.offset("latest")) > this.endOffset);
  }

  nextRecord(): { readonly key: string; readonly value: string; readonly timestamp: number } {
    const key = String(this.records.length);
    return { key, value: `${key} ${"v".repeat(200)}`, timestamp: this.#clock.nowMs() };
  }

  /** Returns the committed records from `offset` up to the last one, or those that arrive in time. */
  async read(offset: number): Promise<CommittedRecord[]> {
    const read: CommittedRecord[] = [];
    if (offset >= this.endOffset) return read;
    const partitions = [{ topic: this.topic, partition: 0, offset }];
    const consumer = this.kafka.consumer({ partitions, from: "earliest", value: text });
    const timer = this.#clock.setTimer(waitMsMax, () => void consumer.close());
    try {
      for await (const record of consumer) {
        read.push({ offset: record.offset, value: record.value ?? "", timestamp: record.timestamp });
        if (record.offset + 1 >= this.endOffset) break;
      }
    } finally {
      timer.cancel();
    }
    return read;
  }

  /** Asserts that a consumer gets the committed records from the log start offset on, and returns that offset. */
  async verify(): Promise<number> {
    for (;;) {
      const start = await this.offset("earliest");
      const read = await this.read(start);
      // Retention may delete records while they are read.
      if ((await this.offset("earliest")) !== start) continue;
      this.assertFrom(start, read);
      return start;
    }
  }

  assertFrom(start: number, read: readonly CommittedRecord[]): void {
    const lineOf = ({ offset, value }: CommittedRecord): string => `${offset}: ${value}`;
    const expected = this.records.filter(({ offset }) => offset >= start);
    const message = `${this.topic} from offset ${start}: ${read.length} of ${expected.length} records`;
    assert.deepEqual(read.map(lineOf), expected.map(lineOf), message);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#clock.setTimer(ms, resolve));
  }

  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = this.#clock.monotonicMs() + waitMsMax; !(await holds()); await this.sleep(pollMs))
      assert(this.#clock.monotonicMs() < endMs, `${this.topic}: ${what}`);
  }
}
