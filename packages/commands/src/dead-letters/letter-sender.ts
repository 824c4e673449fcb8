/** Sends the records of dead letters back to their topics, and counts them. */
import { createHash } from "node:crypto";
import { type Kafka, KafkaError, type Producer, type RecordToSend } from "@samsa/client";
import { type DeadLetter, parseRedriveHeader, type StoredRecord, withRedriveHeader } from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import { mayBeIncomplete, OriginalRecords } from "./original-records.ts";
import type { RedriveCheck } from "./redrive-check.ts";
import type { ReadLetter } from "./selection.ts";
import { readTimestampLimits, type TimestampLimits } from "./timestamp-limits.ts";

type Bytes = Buffer | null;
type Content = Pick<StoredRecord, "key" | "value" | "timestamp"> & Pick<DeadLetter, "headers">;

export interface SenderOptions {
  readonly to?: string;
  readonly currentTime?: true;
  readonly dryRun?: true;
  readonly timeout: number;
}

/** What was sent to one topic. */
export interface TargetCounts {
  records: number;
  /** The number of these records that have failed in each group. */
  readonly failedIn: Map<string, number>;
}

/** The reason why a letter was not sent; undefined if its record is stored. */
export type SendOutcome = StartError | KafkaError | undefined;

/** So many records are remembered, to recognize further letters of the same record. */
const recentRecordsMax = 100_000;
/** Originals can be far larger than their letters. */
const unsentBytesMax = 8_388_608;

export class LetterSender {
  readonly targets: Map<string, TargetCounts> = new Map();
  readonly #kafka: Kafka;
  readonly #options: SenderOptions;
  readonly #producer: Producer<Bytes, Bytes>;
  readonly #check: RedriveCheck;
  readonly #originals: OriginalRecords;
  readonly #partitionCounts = new Map<string, number | KafkaError>();
  readonly #timestampLimits = new Map<string, TimestampLimits>();
  readonly #recent = new Map<string, { readonly sending: Promise<SendOutcome>; readonly groups: (string | null)[] }>();

  constructor(kafka: Kafka, check: RedriveCheck, options: SenderOptions) {
    this.#check = check;
    this.#kafka = kafka;
    this.#options = options;
    // The topic's own limit decides how large a record may be.
    this.#producer = kafka.producer({ requestBytesMax: 2 ** 30, deliveryTimeoutMs: options.timeout });
    this.#originals = new OriginalRecords(kafka, options.timeout);
  }

  /** Sends the records in order. One that is refused does not affect the others. */
  async send(letters: readonly ReadLetter[]): Promise<SendOutcome[]> {
    const outcomes: Promise<SendOutcome>[] = [];
    let bytes = 0;
    let outage: KafkaError | undefined;
    for (const { record, letter } of letters) {
      try {
        if (outage !== undefined) throw outage;
        const topic = this.#targetOf(letter);
        if (letter !== undefined) await this.#check.check(topic, letter, record.timestamp);
        const restored = await this.#restore(topic, record, letter);
        outcomes.push(this.#sendOnce(topic, restored, record, letter));
        bytes += restored.value?.length ?? 0;
      } catch (error) {
        if (!(error instanceof StartError) && !KafkaError.is(error)) throw error;
        if (isOutage(error)) outage = error;
        outcomes.push(Promise.resolve(error));
      }
      if (bytes < unsentBytesMax) continue;
      await Promise.all(outcomes);
      bytes = 0;
    }
    return Promise.all(outcomes);
  }

  /** Throws `StartError` with the reason if there is none. */
  #targetOf(letter: DeadLetter | undefined): string {
    if (this.#options.to !== undefined) return this.#options.to;
    if (letter === undefined) throw new StartError("no header names its topic; --to chooses one");
    const { topic, offset } = letter.origin;
    if (offset === null)
      throw new StartError(`it describes a record that a source connector could not write to ${topic}`);
    // Whoever may write a dead letter could otherwise change schemas or connectors with this user's permissions.
    if (/^(_|connect-(configs|offsets|status)$)/.test(topic))
      throw new StartError(`${topic} is an internal topic, which needs --to`);
    return topic;
  }

  async #restore(
    topic: string,
    copy: StoredRecord,
    letter: DeadLetter | undefined,
  ): Promise<RecordToSend<Bytes, Bytes>> {
    const partitions = await this.#countPartitions(topic);
    if (letter === undefined) return { key: copy.key, value: copy.value, headers: copy.headerList };
    const { origin, group } = letter;
    const { partition, offset } = origin;
    const { key, value, headers, timestamp: ownMs } = await this.#contentOf(copy, letter);
    // The record may itself be a copy that could not keep its time.
    const earlier = parseRedriveHeader(headers);
    const timestamp = (earlier?.to === origin.topic ? earlier.timestamp : null) ?? (ownMs < 0 ? null : ownMs);
    return {
      key,
      value,
      headers:
        partition === null || offset === null
          ? headers
          : withRedriveHeader(headers, { topic: origin.topic, partition, offset, timestamp, group, to: topic }),
      // The first producer may have had its own partitioner.
      ...(topic === origin.topic && partition !== null && partition < partitions && { partition }),
      ...(timestamp !== null && (await this.#keepsTime(topic, timestamp, letter)) && { timestamp }),
    };
  }

  /** The timestamp is -1 if it is unknown. */
  async #contentOf(copy: StoredRecord, letter: DeadLetter): Promise<Content> {
    const { origin, writer, headers } = letter;
    const timestamp = letter.timestamp ?? (writer === "streams" ? copy.timestamp : -1);
    if (!mayBeIncomplete(copy, letter)) return { key: copy.key, value: copy.value, headers, timestamp };
    const isInOrigin = (origin.partition ?? 0) < (await this.#countPartitions(origin.topic));
    const original = isInOrigin ? await this.#originals.read(copy, letter) : undefined;
    if (original === undefined)
      throw new StartError(`it may lack the value or the headers of its record, which ${origin.topic} no longer has`);
    const { key, value } = original;
    return {
      key,
      value,
      headers: original.headers?.headers ?? [],
      timestamp: writer === "share-group" ? original.timestamp : timestamp,
    };
  }

  async #keepsTime(topic: string, timestamp: number, letter: DeadLetter): Promise<boolean> {
    const { clock } = this.#kafka.cluster.world;
    if (this.#options.currentTime) return false;
    // An application whose letters lack the timestamp, such as Kafka Streams, ignores the header with the event time.
    if (letter.writer === "streams" && letter.timestamp === null) return true;
    const limits = this.#timestampLimits.get(topic) ?? (await readTimestampLimits(this.#kafka, topic));
    this.#timestampLimits.set(topic, limits);
    const ageMs = clock.nowMs() - timestamp;
    return ageMs <= limits.ageMsMax && -ageMs <= limits.aheadMsMax;
  }

  /** A record has several letters if it has failed in several groups, or was delivered twice. */
  async #sendOnce(
    topic: string,
    record: RecordToSend<Bytes, Bytes>,
    copy: StoredRecord,
    letter: DeadLetter | undefined,
  ): Promise<SendOutcome> {
    const { origin, group = null } = letter ?? {};
    const place =
      origin?.offset == null ? [copy.partition, copy.offset] : [origin, letter?.timestamp ?? copy.timestamp];
    const identity = createHash("sha256")
      .update(JSON.stringify(place))
      .update(record.value ?? "")
      .digest("base64");
    const earlier = this.#recent.get(identity);
    const { sending, groups } = earlier ?? { sending: this.#deliver(topic, record), groups: [] };
    if (this.#recent.size >= recentRecordsMax) this.#recent.clear();
    this.#recent.set(identity, { sending, groups: [...new Set([...groups, group])] });
    const refusal = await sending;
    if (refusal !== undefined) return refusal;
    const counts = this.targets.getOrInsertComputed(topic, () => ({ records: 0, failedIn: new Map<string, number>() }));
    if (earlier === undefined) counts.records++;
    if (group !== null && !groups.includes(group)) counts.failedIn.set(group, (counts.failedIn.get(group) ?? 0) + 1);
    return undefined;
  }

  async #deliver(topic: string, record: RecordToSend<Bytes, Bytes>): Promise<SendOutcome> {
    try {
      if (!this.#options.dryRun) await this.#producer.send(topic, record);
      return undefined;
    } catch (error) {
      if (KafkaError.is(error)) return error;
      throw error;
    }
  }

  /** Rejects at once for a missing topic, for which the producer would wait. */
  async #countPartitions(topic: string): Promise<number> {
    let count = this.#partitionCounts.get(topic);
    if (count === undefined) {
      const [found] = await this.#kafka.admin().topics.describe([topic]);
      count = found?.error ?? found?.partitions.length ?? 0;
      this.#partitionCounts.set(topic, count);
    }
    if (typeof count === "number") return count;
    throw count.code === "UNKNOWN_TOPIC_OR_PARTITION" ? new StartError(`the topic ${topic} does not exist`) : count;
  }
}

/** Whether the next letters would wait for their timeout too. */
export const isOutage = (outcome: SendOutcome): outcome is KafkaError =>
  KafkaError.is(outcome) && (outcome.retriable || outcome.code === "TIMED_OUT");
