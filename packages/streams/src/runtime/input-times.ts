/**
 * Gives each record the time that its input partition had with it; see `PartitionTime`.
 *
 * In a repartition topic only late records carry this time, in a header with their origin.
 */
import type { Logger } from "@samsa/env";
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { TimePlan } from "../graph/time-plan.ts";
import type { TopicRecord, UnconfirmedTime } from "../records/topic-record.ts";
import { PartitionTime, type PartitionTimeLimits } from "./partition-time.ts";

const headerName = "samsa.input";
const headerPattern = /^(\d{1,16}) (\S{1,249}) (\d{1,10}) (\d{1,16})$/;

export function inputHeaderOf(record: TopicRecord): HeaderToWrite {
  const { topic, partition, offset } = record.input ?? record;
  return { key: headerName, value: `${record.inputTimeMs} ${topic} ${partition} ${offset}` };
}

export class InputTimes {
  readonly #plan: TimePlan;
  readonly #limits: PartitionTimeLimits;
  readonly #logger: Logger;
  /** Of each timed topic, by partition. */
  readonly #times: Map<string, PartitionTime[]>;
  readonly #readsAllPartitions: boolean;
  #hasWarned = false;

  constructor(plan: TimePlan, limits: PartitionTimeLimits, logger: Logger, readsAllPartitions: boolean) {
    this.#readsAllPartitions = readsAllPartitions;
    this.#plan = plan;
    this.#limits = limits;
    this.#logger = logger;
    this.#times = new Map(plan.domains.flat().map((topic) => [topic, []]));
  }

  startAt(topic: string, timeMs: number, unconfirmed: UnconfirmedTime | undefined): void {
    if (this.#times.has(topic)) this.#times.set(topic, [new PartitionTime(this.#limits, timeMs, unconfirmed)]);
  }

  /** For a task that reads all partitions: the time of the slowest one. */
  slowestOf(topic: string, partitionCount: number): number {
    const times = this.#times.get(topic) ?? [];
    let slowestMs = times[0]?.timeMs ?? -1;
    for (let at = 1; at < partitionCount; at++) slowestMs = Math.min(slowestMs, times[at]?.timeMs ?? -1);
    return slowestMs;
  }

  #timeOf({ topic, partition }: TopicRecord): PartitionTime | undefined {
    const times = this.#times.get(topic);
    if (times === undefined) return undefined;
    const at = this.#readsAllPartitions ? partition : 0;
    times[at] ??= new PartitionTime(this.#limits);
    return times[at];
  }

  /** `ownMs` is the timestamp that the record has in its topic. */
  stamp(record: TopicRecord, ownMs: number): TopicRecord {
    const { topic, partition, offset, timestamp, key, value, decoded } = record;
    const time = this.#timeOf(record);
    if (time === undefined) return record;
    const header = record.headers.findLast(isInputHeader);
    const headers = header === undefined ? record.headers : record.headers.filter((each) => !isInputHeader(each));
    if (this.#plan.repartitionTopics.has(topic))
      return header === undefined ? record : { ...record, headers, ...decode(header) };
    if (!time.advance(timestamp, ownMs, headers)) this.#warnOfImplausible(record, ownMs);
    const { timeMs: inputTimeMs, unconfirmed } = time;
    return { topic, partition, offset, timestamp, key, value, headers, inputTimeMs, unconfirmed, decoded };
  }

  /** A record whose event time could not be read leaves the time as it is. Its error is found by its identity. */
  stampUnreadable(record: TopicRecord): TopicRecord {
    const time = this.#timeOf(record);
    return Object.assign(record, { inputTimeMs: time?.timeMs ?? -1, unconfirmed: time?.unconfirmed });
  }

  #warnOfImplausible({ topic, partition, offset, timestamp }: TopicRecord, ownMs: number): void {
    if (!this.#hasWarned)
      this.#logger.warn(
        `The time of the record at offset ${offset} of ${topic}-${partition} is ${timestamp - ownMs} ms ahead of its timestamp. Records beyond maxAheadMs (${this.#limits.maxAheadMs}) are processed, but close no windows`,
      );
    this.#hasWarned = true;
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
