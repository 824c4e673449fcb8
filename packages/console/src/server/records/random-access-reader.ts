/**
 * Reads single positions of a topic: the start and end of its partitions, and the records from an offset.
 *
 * No request waits for records that are not written yet.
 */
import { KafkaError } from "@samsa/client";
import { Deadline, type FetchOnceResult, fetchOnce } from "@samsa/client/internals";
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

  async #readAt(partition: number, offset: number, bytesMax: number): Promise<FetchResult> {
    const { topic, isolation, signal } = this.#options;
    const deadline = new Deadline(this.#context.clock, responseMsMax, signal);
    const isReadCommitted = isolation !== "read_uncommitted";
    const options = { deadline, isReadCommitted, bytesMax };
    const response = await fetchOnce(this.#context.kafka.cluster, { topic, partition, offset }, options);
    return { ...response, from: offset };
  }
}
