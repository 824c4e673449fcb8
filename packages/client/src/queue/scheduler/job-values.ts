/** Reads the values of jobs by their offsets in the log. The scheduler keeps only a few megabytes of them in memory. */
import type { Deadline } from "../../cluster/deadline.ts";
import type { RawRecord } from "../../consumer/reading/batches/raw-record.ts";
import { fetchOnce } from "../../consumer/reading/fetch-once.ts";
import type { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";
import { withoutJobHeaders } from "../job-record.ts";
import { type EventContent, type LogEntry, schedulerTopicOf } from "./job-events.ts";
import { bytesOfEntry } from "./job-state.ts";

/** The cache has two generations of this size. A cached value keeps its whole response in memory, so all of that counts. */
const generationBytes = 8 * 1_048_576;
const objectBytes = 400;
const fetchBytesMax = 65_536;
/** Offsets within such a span are read one after the other, because one response probably has several of them. */
const spanOffsets = 512;
const fetchesAtOnce = 8;

/** Returns the records from the offset on, which is in no aborted transaction. There are none if it is deleted. */
export async function fetchRecords(
  kafka: Kafka,
  queue: string,
  offset: number,
  deadline: Deadline,
): Promise<RawRecord[]> {
  const from = { topic: schedulerTopicOf(queue), partition: 0, offset };
  try {
    const { records } = await fetchOnce(kafka.cluster, from, {
      deadline: kafka.requestDeadline(deadline),
      isReadCommitted: false,
      bytesMax: fetchBytesMax,
    });
    const all: RawRecord[] = [];
    for (let some = records.take(); some.length > 0; some = records.take()) all.push(...some);
    if (all.length === 0) throw new KafkaError("OFFSET_NOT_AVAILABLE", `${from.topic} has no offset ${offset} yet`);
    return all[0]?.offset === offset ? all : [];
  } catch (error) {
    if (KafkaError.is(error) && error.code === "OFFSET_OUT_OF_RANGE") return [];
    throw error;
  }
}

type Cached = LogEntry | RawRecord;

export class JobValues {
  readonly #kafka: Kafka;
  readonly #queue: string;
  #older = new Map<number, Cached>();
  #newer = new Map<number, Cached>();
  #bytes = 0;

  constructor(kafka: Kafka, queue: string) {
    this.#kafka = kafka;
    this.#queue = queue;
  }

  /** Most jobs run soon after they are added. */
  observe(entry: LogEntry): void {
    this.#count(bytesOfEntry(entry));
    if (entry.event.kind === "add") this.#keep(entry);
  }

  /** The result lacks the values that are deleted. */
  async read(offsets: readonly number[], deadline: Deadline): Promise<ReadonlyMap<number, EventContent>> {
    const contents = new Map<number, EventContent>();
    const take = (offset: number, found = this.#newer.get(offset) ?? this.#older.get(offset)): boolean => {
      if (found !== undefined) contents.set(offset, contentOf(found));
      return found !== undefined;
    };
    const missing = offsets.filter((offset) => !take(offset)).sort((one, other) => one - other);
    if (missing.length === 0) return contents;
    const spans = Map.groupBy(missing, (offset) => Math.floor(offset / spanOffsets)).values();
    const readSpans = async (): Promise<void> => {
      for (const span of spans)
        for (const offset of span) {
          if (take(offset)) continue;
          const records = await fetchRecords(this.#kafka, this.#queue, offset, deadline);
          this.#count(records[0]?.key?.buffer.byteLength ?? 0);
          for (const record of records) this.#keep(record);
          take(offset, records[0]);
        }
    };
    await Promise.all(Array.from({ length: fetchesAtOnce }, readSpans));
    return contents;
  }

  #keep(record: Cached): void {
    this.#newer.set(record.offset, record);
    this.#bytes += objectBytes;
  }

  #count(bytes: number): void {
    if (this.#bytes > generationBytes) [this.#older, this.#newer, this.#bytes] = [this.#newer, new Map(), 0];
    this.#bytes += bytes;
  }
}

const contentOf = (record: Cached): EventContent => ({
  value: record.value,
  headers: withoutJobHeaders("event" in record ? record.headers : (record.headers?.headers ?? [])),
});
