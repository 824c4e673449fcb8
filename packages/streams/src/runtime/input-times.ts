/**
 * Gives each record the time of its input partition: the largest timestamp up to it. That depends only on the
 * partition's content, so the same records are late in every run.
 *
 * In a repartition topic only late records carry this time, in a header with their origin.
 */
import type { Logger } from "@samsa/env";
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { TimePlan } from "../graph/time-plan.ts";
import type { TopicRecord } from "../records/topic-record.ts";

const headerName = "samsa.input";
const headerPattern = /^(\d{1,16}) (\S{1,249}) (\d{1,10}) (\d{1,16})$/;

export function inputHeaderOf(record: TopicRecord): HeaderToWrite {
  const { topic, partition, offset } = record.input ?? record;
  return { key: headerName, value: `${record.inputTimeMs} ${topic} ${partition} ${offset}` };
}

export class InputTimes {
  readonly #plan: TimePlan;
  readonly #maxAheadMs: number;
  readonly #logger: Logger;
  /** Of each timed topic. */
  readonly #timesMs: Map<string, number>;
  #hasWarned = false;

  constructor(plan: TimePlan, maxAheadMs: number, logger: Logger) {
    this.#plan = plan;
    this.#maxAheadMs = maxAheadMs;
    this.#logger = logger;
    this.#timesMs = new Map(plan.domains.flat().map((topic) => [topic, -1]));
  }

  startAt(topic: string, timeMs: number): void {
    if (this.#timesMs.has(topic)) this.#timesMs.set(topic, timeMs);
  }

  /** `ownMs` is the timestamp that the record has in its topic. */
  stamp(record: TopicRecord, ownMs: number): TopicRecord {
    const { topic, partition, offset, timestamp, key, value } = record;
    let inputTimeMs = this.#timesMs.get(topic);
    if (inputTimeMs === undefined) return record;
    const header = record.headers.findLast(isInputHeader);
    const headers = header === undefined ? record.headers : record.headers.filter((each) => !isInputHeader(each));
    if (this.#plan.repartitionTopics.has(topic))
      return header === undefined ? record : { ...record, headers, ...decode(header) };
    if (timestamp > inputTimeMs && this.#isPlausible(record, ownMs)) {
      inputTimeMs = timestamp;
      this.#timesMs.set(topic, timestamp);
    }
    return { topic, partition, offset, timestamp, key, value, headers, inputTimeMs, decoded: record.decoded };
  }

  /** A record whose event time could not be read leaves the time as it is. Its error is found by its identity. */
  stampUnreadable(record: TopicRecord): TopicRecord {
    return Object.assign(record, { inputTimeMs: this.#timesMs.get(record.topic) ?? -1 });
  }

  #isPlausible({ topic, partition, offset, timestamp }: TopicRecord, ownMs: number): boolean {
    if (ownMs < 0 || timestamp - ownMs <= this.#maxAheadMs) return true;
    if (!this.#hasWarned)
      this.#logger.warn(
        `The time of the record at offset ${offset} of ${topic}-${partition} is ${timestamp - ownMs} ms ahead of its timestamp. Records beyond maxAheadMs (${this.#maxAheadMs}) are processed, but close no windows`,
      );
    this.#hasWarned = true;
    return false;
  }
}

function isInputHeader({ key }: HeaderToWrite): boolean {
  return key === headerName;
}

function decode({ value }: HeaderToWrite): Pick<TopicRecord, "inputTimeMs" | "input"> {
  const [, timeMs, topic, partition, offset] = headerPattern.exec(Buffer.from(value ?? "").toString()) ?? [];
  if (topic === undefined) return {};
  return { inputTimeMs: Number(timeMs), input: { topic, partition: Number(partition), offset: Number(offset) } };
}
