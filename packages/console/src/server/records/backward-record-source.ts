/**
 * The records of a partition before a position, the newest first. Kafka only reads forwards, so this reads ranges of
 * offsets before the position. After a range without records the next one is larger, since compaction may leave wide
 * gaps; a range that does not fit into one fetch is made smaller.
 */
import type { RawRecord } from "@samsa/client/internals";
import type { RecordReader } from "./random-access-reader.ts";
import type { RecordSource } from "./record-source.ts";

export interface BackwardRecordSourceOptions {
  readonly reader: RecordReader;
  readonly partition: number;
  /** Only records before this offset are returned. */
  readonly before: number;
  /** The start of the log. */
  readonly start: number;
  /** The approximate number of records that are needed, which is the length of the first range. */
  readonly count: number;
  /** The size of the first fetch. Further ones are larger, up to `bytesMax`. */
  readonly bytes: number;
  readonly bytesMax: number;
}

/** The factors by which the next range is longer after an empty one, and after one with records. */
const growthInGaps = 8;
const growth = 2;
/** The factor by which a fetch is larger after a range did not fit into the previous one. */
const responseGrowth = 4;

export class BackwardRecordSource implements RecordSource {
  readonly partition: number;
  position: number;
  isOver = false;
  readonly #options: BackwardRecordSourceOptions;
  /** `#ready` has all records from here up to `position`. */
  #low: number;
  #length: number;
  #bytes: number;
  /**
   * Whether a range did not fit into one fetch. The length stays the same from then on, as long as there are records.
   */
  #isBounded = false;
  /** In log order; the last one is returned next. */
  #ready: RawRecord[] = [];

  constructor(options: BackwardRecordSourceOptions) {
    this.#options = options;
    this.partition = options.partition;
    this.position = options.before;
    this.#low = options.before;
    this.#length = options.count;
    this.#bytes = options.bytes;
  }

  get head(): RawRecord | undefined {
    return this.#ready.at(-1);
  }

  take(): void {
    this.position = this.#ready.pop()?.offset ?? this.position;
  }

  async fill(): Promise<void> {
    const { start } = this.#options;
    while (this.head === undefined && this.#low > start) {
      const high = this.#low;
      const low = Math.max(start, high - this.#length);
      const { records, reached } = await this.#readRange(low, high);
      if (reached < high && high - low > 1) {
        this.#readLess(low, reached, high);
        continue;
      }
      this.#ready = records;
      this.#low = low;
      if (records.length === 0) this.#length *= growthInGaps;
      else if (!this.#isBounded) this.#length *= growth;
    }
    if (this.head !== undefined) return;
    this.isOver = true;
    this.position = this.#low;
  }

  /** The range did not fit into one fetch, which ended at `reached`. */
  #readLess(low: number, reached: number, high: number): void {
    const { bytesMax } = this.#options;
    if (this.#bytes < bytesMax) {
      this.#bytes = Math.min(bytesMax, this.#bytes * responseGrowth);
      return;
    }
    // This many offsets fit into one fetch. The next range has that length, and the same end.
    this.#length = Math.max(1, Math.min(reached - low, Math.floor((high - low) / 2)));
    this.#isBounded = true;
  }

  /** Sends one fetch. `reached` is the offset up to which the result is complete. */
  async #readRange(low: number, high: number): Promise<{ records: RawRecord[]; reached: number }> {
    const { reader, partition } = this.#options;
    const reading = await reader.read(partition, low, this.#bytes);
    const found: RawRecord[] = [];
    if (reading === undefined || reading.bytes.length === 0) return { records: found, reached: high };
    for (;;) {
      const taken = reading.records.take();
      for (const record of taken) if (record.offset < high) found.push(record);
      if ((taken.at(-1)?.offset ?? -1) >= high - 1) return { records: found, reached: high };
      if (taken.length === 0) return { records: found, reached: Math.min(high, reading.records.nextOffset) };
    }
  }
}
