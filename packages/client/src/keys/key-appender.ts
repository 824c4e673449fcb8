/**
 * Appends records to a key if its last record is the expected one, exactly once.
 *
 * The condition itself prevents a duplicate: after a lost response, the retry conflicts with the first attempt. The last
 * record of each append has a unique id in a header, by which the appender recognizes such a conflict as its own success.
 */
import { errorCode } from "@samsa/protocol";
import { compression, RecordBatchWriter } from "@samsa/protocol/records";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { requirePartitionLeader } from "../offsets/list-offsets.ts";
import type { AtomicWriteRecord } from "../producer/placing/encoded-record.ts";
import { AppendQueue } from "./append-queue.ts";
import { LayoutChangedError } from "./key-page.ts";
import { hashedPartition, type KeyReader, type KeyTarget } from "./key-reader.ts";

export type RawAppendRecord = Pick<AtomicWriteRecord, "value"> & Partial<Pick<AtomicWriteRecord, "headers">>;

/** The position of the last record that `append` has written. */
export interface AppendResult {
  readonly partition: number;
  /** The `after` of the key's next append. */
  readonly offset: number;
}

interface Append {
  readonly key: Buffer;
  readonly id: string;
  readonly count: number;
  readonly batch: Buffer;
  readonly expectedOffset: number;
  readonly deadline: Deadline;
  /** The number of attempts that may have written the records. */
  sends: number;
}

const appendIdHeader = "samsa.append";
/** The leader learns a moment later than the client that a topic has got its index. */
const sendsWithoutIndexMax = 5;
/** The size of all unfinished appends of a topic. */
const pendingBytesMax = 64 * 1_048_576;

export class KeyAppender {
  readonly #cluster: Cluster;
  readonly #topic: string;
  readonly #reader: KeyReader;
  readonly #queues = new Map<string, AppendQueue>();
  readonly #idPrefix: string;
  #count = 0;
  #pendingBytes = 0;
  #idle: PromiseWithResolvers<void> | undefined;

  constructor(cluster: Cluster, topic: string, reader: KeyReader) {
    this.#cluster = cluster;
    this.#topic = topic;
    this.#reader = reader;
    this.#idPrefix = cluster.world.random.bytes(12).toString("base64");
  }

  async append(
    key: Buffer,
    records: readonly RawAppendRecord[],
    after: number | null,
    deadline: Deadline,
  ): Promise<AppendResult> {
    const id = `${this.#idPrefix}${(this.#count++).toString(36)}`;
    const batch = this.#encode(key, records, id);
    if (batch.length > pendingBytesMax) throw this.#tooLargeError(batch);
    if (this.#pendingBytes + batch.length > pendingBytesMax) {
      const message = `appends of ${pendingBytesMax} bytes are already waiting for ${this.#topic}; await their results to limit them`;
      throw new KafkaError("BAD_OPTION", message, { retriable: true });
    }
    const append = { key, id, count: records.length, batch, expectedOffset: after ?? -1, deadline, sends: 0 };
    this.#pendingBytes += batch.length;
    try {
      return await this.#cluster.persist(`appending to a key of ${this.#topic}`, deadline, () => this.#attempt(append));
    } catch (error) {
      if (append.sends === 0 || !KafkaError.is(error) || (error.code !== "TIMED_OUT" && error.code !== "ABORTED"))
        throw error;
      throw new KafkaError(error.code, `${error.message}; the records may have been appended`, { cause: error });
    } finally {
      this.#pendingBytes -= batch.length;
      if (this.#pendingBytes === 0) this.#idle?.resolve();
    }
  }

  /** Resolves when no append is unfinished. */
  async whenIdle(): Promise<void> {
    if (this.#pendingBytes === 0) return;
    this.#idle ??= Promise.withResolvers();
    await this.#idle.promise;
  }

  #encode(key: Buffer, records: readonly RawAppendRecord[], id: string): Buffer {
    const writer = new RecordBatchWriter(256);
    const nowMs = Math.round(this.#cluster.world.clock.nowMs());
    // Compaction keeps the last record longest.
    for (const [index, { value, headers = [] }] of records.entries())
      writer.append(
        nowMs,
        key,
        value,
        index < records.length - 1 ? headers : [...headers, { key: appendIdHeader, value: id }],
      );
    const identity = { producerId: -1, producerEpoch: -1, baseSequence: -1 };
    return writer.finish({ ...identity, compression: compression.NONE, isTransactional: false });
  }

  #tooLargeError({ length }: Buffer): KafkaError {
    const message = `the values of an append to ${this.#topic} have ${length} bytes together; the limits are the topic's max.message.bytes and ${pendingBytesMax} bytes`;
    return new KafkaError("MESSAGE_TOO_LARGE", message);
  }

  async #attempt(append: Append): Promise<AppendResult> {
    const { key, deadline } = append;
    try {
      if (this.#cluster.isOld) await this.#cluster.refresh(deadline);
      return await this.#appendTo(await this.#reader.target(key, () => deadline), append);
    } catch (error) {
      throw error instanceof LayoutChangedError ? new KafkaError("UNKNOWN_TOPIC_ID", error.message) : error;
    }
  }

  async #appendTo(target: KeyTarget, append: Append): Promise<AppendResult> {
    const { batch: records, expectedOffset, deadline } = append;
    const isRetry = append.sends > 0;
    // Apache Kafka refuses the append before the whole topic is scanned for the key.
    if (!target.layout.isStrict) await this.#queue(hashedPartition(target), isRetry).connect(deadline);
    const partition = await this.#reader.locate(target);
    const queue = this.#queue(partition, isRetry);
    append.sends++;
    const result = await queue.send({ partition, expectedOffset, records, deadline });
    const offset = Number(result.offset);
    if (result.errorCode === errorCode.MESSAGE_TOO_LARGE) throw this.#tooLargeError(records);
    if (result.errorCode !== errorCode.NONE) {
      const what = `appending to a key of ${this.#topic}-${partition}`;
      const error = KafkaError.ofCode(result.errorCode, what, result.errorMessage, {
        topic: "READ and WRITE on the topic",
      });
      if (error.code === "INVALID_CONFIG" && append.sends < sendsWithoutIndexMax)
        throw new KafkaError(error.code, error.message, { retriable: true });
      if (!error.retriable) await this.#checkLayout(target);
      throw error;
    }
    if (!result.isConflict) return { partition, offset: offset + append.count - 1 };
    const own = isRetry && offset > expectedOffset ? await this.#findOwn(target, append, partition, offset) : undefined;
    if (own !== undefined) return { partition, offset: own };
    const describe = (last: number): string => (last < 0 ? "no record" : `its last record at offset ${last}`);
    const message = `a key of ${this.#topic} has ${describe(offset)}, but the append expected ${describe(expectedOffset)}. Read the key again, and decide anew`;
    throw Object.assign(new KafkaError("APPEND_CONFLICT", message), { lastOffset: offset < 0 ? null : offset });
  }

  /** A topic that has replaced the known one may refuse the append for its partition, or for lack of an index. */
  async #checkLayout({ layout, deadline }: KeyTarget): Promise<void> {
    await this.#cluster.refreshIfOld(deadline());
    if (this.#cluster.metadata.topics.get(this.#topic)?.id !== layout.topicId)
      throw new LayoutChangedError(this.#topic);
  }

  /** If the records were written, they directly follow the expected one. */
  async #findOwn(
    target: KeyTarget,
    append: Append,
    partition: number,
    lastOffset: number,
  ): Promise<number | undefined> {
    const range = { partition, from: append.expectedOffset + 1, to: lastOffset + 1 };
    for await (const records of this.#reader.range(target, range, { limit: append.count, isContinued: false }))
      for (const { offset, headers } of records)
        if (headers.some(({ key, value }) => key === appendIdHeader && value?.toString() === append.id)) return offset;
    return undefined;
  }

  #queue(partition: number, isRetry: boolean): AppendQueue {
    const broker = requirePartitionLeader(this.#cluster, this.#topic, partition);
    const purpose = isRetry ? "repeated key appends" : "key appends";
    const name = `${purpose} ${broker}`;
    const queue = this.#queues.get(name) ?? new AppendQueue(this.#cluster, { topic: this.#topic, broker, purpose });
    this.#queues.set(name, queue);
    return queue;
  }
}
