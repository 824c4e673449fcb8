/** The records of a partition before a position, the newest first. It holds the records of one fetch at most. */
import { FetchedRecords, type RawRecord } from "@samsa/client/internals";
import type { RecordReader } from "./random-access-reader.ts";
import { type BackwardReadChunk, readPartitionBackwards } from "./read-backwards.ts";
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
  /** The approximate size of the first fetch. Further ones follow the size of the records, up to `bytesMax`. */
  readonly bytes: number;
  readonly bytesMax: number;
}

export class BackwardRecordSource implements RecordSource {
  readonly partition: number;
  position: number;
  isOver = false;
  readonly #start: number;
  readonly #ranges: AsyncGenerator<BackwardReadChunk>;
  /** In log order; the last one is returned next. */
  #ready: RawRecord[] = [];

  constructor({ before, start, count, bytes, ...options }: BackwardRecordSourceOptions) {
    this.partition = options.partition;
    this.position = before;
    this.#start = Math.min(start, before);
    const oneFetch = { count, bytes };
    this.#ranges = readPartitionBackwards({ ...options, from: start, end: before, oneFetch });
  }

  get head(): RawRecord | undefined {
    return this.#ready.at(-1);
  }

  take(): void {
    this.position = this.#ready.pop()?.offset ?? this.position;
  }

  async fill(): Promise<void> {
    while (this.head === undefined) {
      const { done, value } = await this.#ranges.next();
      if (done) {
        [this.isOver, this.position] = [true, this.#start];
        return;
      }
      const { reading, from, end } = value;
      if (reading === undefined) continue;
      const records = new FetchedRecords(`partition ${this.partition}`, reading.bytes, from, reading);
      const found: RawRecord[] = [];
      // A batch after the range may be corrupt, so the last record of the range ends the loop.
      for (let last = -1; last < end - 1;) {
        const taken = records.take();
        for (const record of taken) if (record.offset < end) found.push(record);
        last = taken.at(-1)?.offset ?? end;
      }
      this.#ready = found;
    }
  }
}
