/** The records of a partition from a position up to the end that the log had at the start. */
import type { RawRecord } from "@samsa/client/internals";
import type { FetchResult, RecordReader } from "./random-access-reader.ts";
import type { RecordSource } from "./record-source.ts";

export interface ForwardRecordSourceOptions {
  readonly reader: RecordReader;
  readonly partition: number;
  readonly from: number;
  /** The end of the range, exclusive. */
  readonly end: number;
  /** The size of the first fetch. Further ones are larger, up to `bytesMax`. */
  readonly bytes: number;
  readonly bytesMax: number;
}

/** The factor by which each fetch is larger than the previous one. */
const growth = 4;

export class ForwardRecordSource implements RecordSource {
  readonly partition: number;
  position: number;
  isOver = false;
  readonly #options: ForwardRecordSourceOptions;
  #bytes: number;
  #reading: FetchResult | undefined;
  #ready: readonly RawRecord[] = [];
  #index = 0;

  constructor(options: ForwardRecordSourceOptions) {
    this.#options = options;
    this.partition = options.partition;
    this.position = options.from;
    this.#bytes = options.bytes;
  }

  get head(): RawRecord | undefined {
    return this.#ready[this.#index];
  }

  take(): void {
    this.position = (this.head?.offset ?? this.position) + 1;
    this.#index++;
  }

  async fill(): Promise<void> {
    const { end } = this.#options;
    while (this.head === undefined && !this.isOver) {
      if (this.position < end) this.#reading ??= await this.#read();
      if (this.position >= end || this.#reading === undefined) {
        this.isOver = true;
        return;
      }
      const { records, bytes } = this.#reading;
      this.#ready = records.take().filter(({ offset }) => offset < end);
      this.#index = 0;
      if (this.#ready.length > 0) return;
      // Skips markers, and compacted or aborted records.
      this.position = Math.max(this.position, Math.min(end, records.nextOffset));
      this.#reading = undefined;
      this.isOver = bytes.length === 0;
    }
  }
  #read(): Promise<FetchResult | undefined> {
    const { reader, partition, bytesMax } = this.#options;
    const bytes = this.#bytes;
    this.#bytes = Math.min(bytesMax, growth * bytes);
    return reader.read(partition, this.position, bytes);
  }
}
