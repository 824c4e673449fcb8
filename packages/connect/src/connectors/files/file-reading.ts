/** Reads one file from a position on, and later what is appended. Notices when the file is replaced. */
import type { FileSystem } from "@samsa/env";
import type { SourceBatch, SourceContext, SourceOffset } from "../../connector/index.ts";
import { layoutOf } from "./csv-layout.ts";
import { delimiterIn, type FileFormat, formatOf } from "./file-formats.ts";
import { FollowedFile } from "./followed-file.ts";
import { type ReadRecords, readers } from "./read-records.ts";
import { lineEnds, rowEnds } from "./record-ends.ts";

/** A last line without a line break counts when the file has not changed for so long. */
const unfinishedMs = 5000;
/** The longest record, in chunks of the file. */
const chunksMax = 64;

export interface ReadingOptions {
  readonly format: string;
  readonly key: string;
  readonly encoding: string;
  readonly delimiter: string;
  readonly hasHeader: boolean;
  /** A last line without a line break is never a record, as in Kafka's FileStreamSource. */
  readonly waitsForLineEnd: boolean;
  /** Records read at once. */
  readonly recordsMax: number;
}

type Context = Pick<SourceContext<never>, "signal" | "logger" | "clock"> & { readonly files: FileSystem };

export class FileReading {
  /** How far the file is behind. */
  behindBytes = 0;
  readonly #path: string;
  /** The source partition. */
  readonly #partition: { readonly filename: string };
  readonly #options: ReadingOptions;
  readonly #context: Context;
  readonly #format: FileFormat;
  readonly #delimiter: string | undefined;
  readonly #recordsOf: ReadRecords;
  #position: number;
  #tail: string | undefined;
  #sizeBefore = -1;
  #isAwaited = false;
  #unchangedSinceMs: number;

  /** `filename`: the file as the configuration names it. `stored`: the committed offset. */
  constructor(
    { path, filename }: { readonly path: string; readonly filename: string },
    stored: SourceOffset | undefined,
    options: ReadingOptions,
    context: Context,
  ) {
    this.#path = path;
    this.#partition = { filename };
    this.#options = options;
    this.#context = context;
    this.#format = formatOf(options.format, path);
    this.#delimiter = delimiterIn(options.delimiter);
    this.#recordsOf = readers[this.#format](options.key);
    this.#position = Number(stored?.position ?? 0);
    this.#tail = typeof stored?.tail === "string" ? stored.tail : undefined;
    this.#unchangedSinceMs = context.clock.monotonicMs();
  }

  /** Yields what is in the file now. */
  async *available(): AsyncGenerator<SourceBatch, void, undefined> {
    const { logger, clock, files } = this.#context;
    const file = await FollowedFile.open(files, this.#path, this.#options.encoding);
    try {
      const size = (await file?.size()) ?? 0;
      if (size !== this.#sizeBefore) this.#unchangedSinceMs = clock.monotonicMs();
      this.#sizeBefore = size;
      if (file === undefined && !this.#isAwaited)
        logger.warn(`${this.#path} is missing or empty. The source waits for it`);
      this.#isAwaited = file === undefined;
      if (file === undefined) return;
      if (this.#position > size || (this.#tail !== undefined && this.#tail !== (await file.tail(this.#position)))) {
        logger.warn(`${this.#path} was replaced, and is read from the start`);
        this.#position = 0;
      }
      this.behindBytes = size - this.#position;
      yield* this.#read(file, size);
    } finally {
      await file?.close();
    }
  }

  /** Passes over the rest of a file that cannot be read. */
  async refuse(reason: string): Promise<SourceBatch> {
    const file = await FollowedFile.open(this.#context.files, this.#path, this.#options.encoding);
    this.#position = (await file?.size()) ?? 0;
    this.#tail = await file?.tail(this.#position);
    await file?.close();
    const record = { value: { value: this.#partition.filename }, refused: reason };
    return { partition: this.#partition, records: [record], offset: this.#offset };
  }

  get #offset(): SourceOffset {
    return { position: this.#position, tail: this.#tail };
  }

  async *#read(file: FollowedFile, size: number): AsyncGenerator<SourceBatch, void, undefined> {
    const { signal, clock } = this.#context;
    const { hasHeader, recordsMax } = this.#options;
    const isStill = !this.#options.waitsForLineEnd && clock.monotonicMs() - this.#unchangedSinceMs >= unfinishedMs;
    const head = this.#format === "csv" ? await file.text(0) : undefined;
    const layout =
      head && layoutOf(head.text, { isWhole: isStill && head.isAtEnd, delimiter: this.#delimiter, hasHeader });
    if (this.#format === "csv" && layout === undefined) return;
    if (layout !== undefined && head !== undefined)
      this.#position = Math.max(this.#position, file.encoding.bytesOf(head.text.slice(0, layout.start)));
    for (let chunks = 1; this.#position < size && !signal.aborted; ) {
      const read = await file.text(this.#position, chunks);
      const isWhole = isStill && read.isAtEnd;
      const ends = layout ? rowEnds(read.text, layout.delimiter, isWhole) : lineEnds(read.text, isWhole);
      const end = lastOf(ends, recordsMax);
      if (end === 0) {
        if (read.isAtEnd) break;
        chunks *= 2;
        if (chunks > chunksMax) throw new Error(`${this.#path} has a record of more than ${chunksMax / 4} MB.`);
        continue;
      }
      chunks = 1;
      const taken = read.text.slice(0, end);
      this.#position += file.encoding.bytesOf(taken);
      this.#tail = await file.tail(this.#position);
      this.behindBytes = size - this.#position;
      yield { partition: this.#partition, records: this.#recordsOf(taken, layout), offset: this.#offset };
    }
  }
}

function lastOf(ends: Iterable<number>, countMax: number): number {
  let last = 0;
  let count = 0;
  for (const end of ends) {
    last = end;
    if (++count === countMax) break;
  }
  return last;
}
