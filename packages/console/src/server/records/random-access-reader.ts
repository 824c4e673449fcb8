/**
 * Reads single positions of a topic: the start and end of its partitions, and the records from an offset.
 *
 * No request waits for records that are not written yet.
 */
import { KafkaError } from "@samsa/client";
import {
  Deadline,
  FetchedRecords,
  type FetchOnceResult,
  fetchOnce,
  IndexedKey,
  type IndexedRange,
  type RawKeyRecord,
  type RawRecord,
} from "@samsa/client/internals";
import { buildRecordBatch } from "@samsa/protocol/records";
import type { ConsoleContext } from "../context.ts";

export type IsolationLevel = "read_committed" | "read_uncommitted";

export interface RandomAccessReaderOptions {
  readonly topic: string;
  readonly isolation?: IsolationLevel | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface PartitionBounds {
  readonly start: number;
  /** The end of the readable records. With `read_committed` this is the start of the first open transaction. */
  readonly end: number;
}

export interface FetchResult extends Pick<FetchOnceResult, "bytes" | "aborted" | "records"> {
  /** The offset where reading started: later than requested if the records there were deleted. */
  readonly from: number;
}

/** Reads the next records of one key in a range. `next` is the `from` of its rest, or with `newestFirst` the `end`. */
export type KeyPageReader = (
  range: IndexedRange,
  options?: Parameters<IndexedKey["page"]>[1],
) => Promise<{ readonly records: RawRecord[]; readonly next: number }>;

/** The part that paging needs. */
export type RecordReader = Pick<RandomAccessReader, "bounds" | "read">;

/** The timeout of a request. */
const responseMsMax = 30_000;

export class RandomAccessReader {
  readonly #context: ConsoleContext;
  readonly #options: RandomAccessReaderOptions;

  constructor(context: ConsoleContext, options: RandomAccessReaderOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Returns the current bounds by partition. Rejects immediately if the topic or a partition does not exist. */
  async bounds(partitions: readonly number[]): Promise<Map<number, PartitionBounds>> {
    const [starts, ends] = await Promise.all([
      this.offsets(partitions, "earliest"),
      this.offsets(partitions, "latest"),
    ]);
    return new Map(partitions.map((each) => [each, { start: starts.get(each) ?? 0, end: ends.get(each) ?? 0 }]));
  }

  /** Also finds the first record with at least a given timestamp; the offset is -1 if there is none. */
  async offsets(partitions: readonly number[], at: "earliest" | "latest" | number): Promise<Map<number, number>> {
    const { topic, isolation = "read_committed", signal } = this.#options;
    const requested = partitions.map((partition) => ({ topic, partition }));
    const options = { isolation, timeoutMs: responseMsMax, ...(signal && { signal }) };
    const found = await this.#context.admin.records.offsets(requested, at, options);
    return new Map(
      found.map(({ partition, offset, error }) => {
        if (error !== undefined) throw error;
        return [partition, offset];
      }),
    );
  }

  /** Returns undefined if the offset is beyond the end of the log. */
  async read(partition: number, offset: number, bytesMax: number): Promise<FetchResult | undefined> {
    try {
      return await this.#readAt(partition, offset, bytesMax);
    } catch (error) {
      if (!KafkaError.is(error) || error.code !== "OFFSET_OUT_OF_RANGE") throw error;
      const start = (await this.offsets([partition], "earliest")).get(partition) ?? 0;
      return start > offset ? this.#readAt(partition, start, bytesMax) : undefined;
    }
  }

  /** Returns undefined if the key must be found by scanning. The index returns only committed records. */
  async openKey(key: Buffer | undefined): Promise<KeyPageReader | undefined> {
    const { topic, isolation, signal } = this.#options;
    if (key === undefined || isolation === "read_uncommitted") return undefined;
    const indexed = await IndexedKey.open(this.#context.kafka, topic, key, signal);
    if (indexed === undefined) return undefined;
    return async (range, options) => {
      const { records, next } = await indexed.page(range, options);
      return { next, records: await Array.fromAsync(records, (record) => this.#withHeaderBytes(record)) };
    };
  }

  async #withHeaderBytes(record: RawKeyRecord): Promise<RawRecord> {
    const { partition, offset, headers } = record;
    if (headers.length === 0) return { ...record, headers: undefined };
    // Only the log has the bytes of a name with invalid UTF-8, which a copy must not change.
    if (headers.some(({ key }) => key.includes("\ufffd"))) {
      const stored = (await this.read(partition, offset, 1))?.records.take()[0];
      if (stored?.offset === offset) return stored;
    }
    const batch = buildRecordBatch({ records: [{ timestamp: 0, key: null, value: null, headers }] });
    return { ...record, headers: new FetchedRecords("headers", batch, 0).take()[0]?.headers };
  }

  async #readAt(partition: number, offset: number, bytesMax: number): Promise<FetchResult> {
    const { topic, isolation, signal } = this.#options;
    const deadline = new Deadline(this.#context.clock, responseMsMax, signal);
    const isReadCommitted = isolation !== "read_uncommitted";
    const options = { deadline, isReadCommitted, bytesMax };
    const response = await fetchOnce(this.#context.kafka.cluster, { topic, partition, offset }, options);
    return { ...response, from: offset };
  }
}
