/** Reads one file from a position on, and later what is appended. */

import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import {
  ConfigurationRefused,
  type SourceBatch,
  type SourceContext,
  type SourceOffset,
  type SourceRecord,
} from "../../connector/index.ts";
import type { CompiledRegex } from "../../transforms/patterns.ts";
import { type CsvLayout, detectCsvLayout, joinedRowsWarning, unclearDelimiterWarning } from "./csv-layout.ts";
import { type FileFormat, parseDelimiter, resolveFileFormat } from "./file-formats.ts";
import type { ListedFile } from "./file-glob.ts";
import { FileChanged, type FilePosition, fileStartPosition, TailedFile, type TextChunk } from "./followed-file.ts";
import { isLineLikelyComplete } from "./last-line.ts";
import { type RecordParser, recordParsersByFormat } from "./read-records.ts";
import { csvRowEndPositions, lineEndPositions } from "./record-ends.ts";
import { byteOrderMarkWarning, invalidEncodingErrorText, withoutByteOrderMark } from "./text-encoding.ts";

/** After so long without a change, the writer of a file has ended or paused. */
export const fileIdleMsMin = 5000;
/** The longest record, in chunks of the file. */
const chunksMax = 64;
/** When a file has grown, all that was read is compared up to this size; of larger files only the tail. */
const comparedBytesMax = 4 * 1024 * 1024;
/** The rest of larger files is compared later, at this average rate. */
const comparedBytesPerMs = 1000;
/** A log that the source has never seen growing is complete after so long. */
const staticLogMsMin = 300_000;
/** A log that has left its folder stays open so long after its last line, unless its writer begins the next one. */
const missingLogOpenMs = 300_000;

export interface FileReaderOptions {
  readonly format: string;
  readonly key: string;
  readonly encoding: string;
  readonly delimiter: string;
  readonly hasHeader: boolean;
  readonly skippedRows?: CompiledRegex | undefined;
  readonly titleRows?: CompiledRegex | undefined;
  /** One of `lastLineModes`. */
  readonly lastLine: string;
  /** Invalid bytes make bad records and do not fail the task, so that one file does not block the others. */
  readonly isOneOfSeveral: boolean;
  /** Records read at once. */
  readonly recordsMax: number;
}

type Context = Pick<SourceContext<never>, "signal" | "clock" | "files"> & { readonly raise: RaiseProblem };
type Batches = AsyncGenerator<SourceBatch, void, undefined>;

export class FileReader {
  /** The file's name now, which is its source partition. */
  filename: string;
  /** The file's name when it was found. */
  readonly origin: string;
  /** The file was found after its rotation, and read from its start. */
  readonly isFoundRotated: boolean;
  id: string | undefined;
  /** No file of the folder belongs to this reading. */
  isMissing: boolean;
  /** The offset has changed without records, and is not yielded yet. */
  isOffsetDue: boolean;
  /** The file is gone, and its end was read or its loss reported. */
  isGone: boolean;
  /** This run of the task has found the file. */
  wasSeen = false;
  /** The file had unread bytes when it was last seen. */
  isBehind: boolean;
  /** Whether the source has seen the file grow. */
  hasGrown: boolean;
  /** The file's time when it was last seen, while no record of it is read. A CSV header does not identify a file. */
  unreadSinceMs: number | undefined;
  /** The file's time when it was last listed. */
  modifiedMs: number | undefined;
  readonly #options: FileReaderOptions;
  readonly #context: Context;
  readonly #format: FileFormat;
  readonly #recordsOf: RecordParser;
  #at: FilePosition;
  #file: TailedFile | undefined;
  /** The file when its content was last compared. */
  #compared: ListedFile | undefined;
  #comparedAllMs = 0;
  #isPartlyCompared = false;
  #size: number | undefined;
  /** The characters that the layout of a short CSV file was detected from. Later rows must not change it. */
  #layoutLength: number | undefined;
  #unchangedSinceMs = 0;
  /** When the file was last renamed, moved or deleted. */
  #movedMs = 0;
  #waiting: string | undefined;

  /** `stored`: the committed offset. */
  constructor(filename: string, stored: SourceOffset | undefined, options: FileReaderOptions, context: Context) {
    const { position = 0, tail, checksum, id, origin, hasGrown, isGone, isBehind, unreadSinceMs } = stored ?? {};
    this.filename = filename;
    this.origin = typeof origin === "string" ? origin : filename;
    this.isFoundRotated = stored?.isFoundRotated === true;
    this.id = typeof id === "string" ? id : undefined;
    this.isMissing = this.id === undefined && Number(position) === 0;
    this.isOffsetDue = stored === undefined;
    this.#options = options;
    this.#context = context;
    this.#format = resolveFileFormat(options.format, this.origin);
    this.#recordsOf = recordParsersByFormat[this.#format](options.key);
    this.hasGrown = hasGrown === true;
    this.isGone = isGone === true;
    this.isBehind = isBehind === true;
    this.unreadSinceMs = typeof unreadSinceMs === "number" ? unreadSinceMs : undefined;
    this.modifiedMs = typeof stored?.modifiedMs === "number" ? stored.modifiedMs : undefined;
    this.#at = {
      position: Number(position),
      tail: typeof tail === "string" ? tail : undefined,
      checksum: typeof checksum === "number" ? checksum : undefined,
    };
    if (this.position === 0) this.#at = fileStartPosition;
    else if (typeof stored?.layoutLength === "number") this.#layoutLength = stored.layoutLength;
  }

  get position(): number {
    return this.#at.position;
  }

  /** Whether the file can be recognized by what was read of it. */
  get hasContent(): boolean {
    return this.#at.tail !== undefined;
  }

  /** Whether the reading has never had a file. */
  get isUnused(): boolean {
    return this.isMissing && this.id === undefined && this.position === 0;
  }

  get isRotated(): boolean {
    return this.filename !== this.origin;
  }

  get isOpen(): boolean {
    return this.#file !== undefined;
  }

  /** Whether more lines are expected in the file. */
  get isLog(): boolean {
    return this.hasGrown || /\.log$/i.test(this.filename);
  }

  /** How long this run of the task has seen the same size. */
  get unchangedMs(): number {
    return this.#context.clock.monotonicMs() - this.#unchangedSinceMs;
  }

  get behindBytes(): number {
    return this.isMissing && !this.isOpen ? 0 : Math.max(0, (this.#compared?.size ?? 0) - this.position);
  }

  get problem(): string | undefined {
    return this.#waiting;
  }

  /** Returns undefined unless the file begins with the bytes that were read. */
  async positionIn(file: ListedFile): Promise<FilePosition | undefined> {
    if (this.position === 0) return fileStartPosition;
    const before = this.#compared;
    const isSame = file.id === this.id;
    const nowMs = this.#context.clock.monotonicMs();
    const isDue = this.#isPartlyCompared && nowMs - this.#comparedAllMs >= this.position / comparedBytesPerMs;
    if (isSame && !isDue && file.size === before?.size && file.modifiedMs === before.modifiedMs) return this.#at;
    const isAppended = isSame && before !== undefined && file.size > before.size;
    const comparesAll = !isAppended || isDue || this.position <= comparedBytesMax;
    const opened = await TailedFile.open(this.#context.files, file);
    const at = await opened.verified(this.#at, comparesAll).finally(() => opened.close());
    if (at === undefined || !isSame) return at;
    this.#isPartlyCompared = !comparesAll;
    if (comparesAll) this.#comparedAllMs = nowMs;
    return at;
  }

  /** Whether the open file has unread bytes that its replacement does not have. */
  async hasRestOutside(replacement: ListedFile): Promise<boolean> {
    const size = (await this.#file?.size()) ?? 0;
    if (size <= this.position || (await this.#file?.verified(this.#at, true)) === undefined) return false;
    const end = await this.#file?.verified({ position: size }, true);
    if (end === undefined) return false;
    const opened = await TailedFile.open(this.#context.files, replacement);
    return (await opened.verified(end, true).finally(() => opened.close())) === undefined;
  }

  /** Whether exactly these bytes were read, or the open file begins with them. */
  async hasBytesUpTo(end: FilePosition): Promise<boolean> {
    if (end.position === this.position && end.checksum === this.#at.checksum) return true;
    return (await this.#file?.verified(end, true)) !== undefined;
  }

  /** `at`: the result of `positionIn`. */
  moveTo(file: ListedFile, at: FilePosition): void {
    this.isOffsetDue ||= file.id !== this.id || this.isGone;
    this.isGone = false;
    this.wasSeen = true;
    this.isBehind = file.size > at.position;
    if (at.position === 0) this.unreadSinceMs ??= file.modifiedMs;
    if (file.filename !== this.filename) this.#movedMs = this.#context.clock.monotonicMs();
    this.filename = file.filename;
    this.id = file.id;
    this.modifiedMs = file.modifiedMs;
    this.isMissing = false;
    this.#at = at;
    this.#compared = file;
  }

  /** Call it when the poll has followed the rotations. Older copies of the file are then not its own. */
  noteUnreadTime(): void {
    if (this.unreadSinceMs !== undefined) this.unreadSinceMs = Math.max(this.unreadSinceMs, this.modifiedMs ?? 0);
  }

  /** The file stays open, unless it was overwritten. */
  async setMissing(): Promise<void> {
    if (!this.isMissing) this.#movedMs = this.#context.clock.monotonicMs();
    this.isMissing = true;
    this.#compared = undefined;
    this.#waiting = undefined;
    if ((await this.#file?.verified(this.#at, true)) === undefined) await this.close();
  }

  /** The offset records that, because a later run would take the missing file for a loss. */
  setGone(): void {
    this.isOffsetDue ||= !this.isGone && this.id !== undefined;
    this.isGone = true;
  }

  /** A writer keeps a moved or deleted log open until it is told to reopen it. `isSuperseded`: it has done so. */
  async closeIfEnded(isSuperseded: boolean): Promise<void> {
    if (!this.isMissing || !this.isGone) return;
    const idleMs = Math.min(this.unchangedMs, this.#context.clock.monotonicMs() - this.#movedMs);
    if (!this.isLog || idleMs >= (isSuperseded ? fileIdleMsMin : missingLogOpenMs)) await this.close();
  }

  /** Yields what is in the file now. `listed`: undefined if the file is missing. */
  async *available(listed: ListedFile | undefined): Batches {
    try {
      if (listed !== undefined) this.#file ??= await TailedFile.open(this.#context.files, listed);
      if (this.#file !== undefined) yield* this.#readOrRefuse(this.#file, listed?.path ?? this.filename);
    } catch (error) {
      if (!(error instanceof FileChanged)) throw error;
      this.#compared = undefined;
      if (listed === undefined) await this.close();
    }
    if (this.isOffsetDue) yield this.batchOf([]);
  }

  /** Returns the records with the current offset. */
  batchOf(records: readonly SourceRecord[]): SourceBatch {
    this.isOffsetDue = false;
    const size = this.#compared?.size ?? this.#size;
    if (size !== undefined) this.isBehind = size > this.position;
    const offset = {
      ...this.#at,
      ...(this.id === undefined ? {} : { id: this.id }),
      ...(this.modifiedMs === undefined ? {} : { modifiedMs: this.modifiedMs }),
      ...(this.isRotated ? { origin: this.origin } : {}),
      ...(this.#layoutLength === undefined ? {} : { layoutLength: this.#layoutLength }),
      ...(this.isFoundRotated ? { isFoundRotated: true } : {}),
      ...(this.hasGrown ? { hasGrown: true } : {}),
      ...(this.isGone ? { isGone: true } : {}),
      ...(this.isBehind ? { isBehind: true } : {}),
      ...(this.unreadSinceMs === undefined ? {} : { unreadSinceMs: this.unreadSinceMs }),
    };
    return { partition: { filename: this.filename }, records, offset };
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  async *#readOrRefuse(file: TailedFile, path: string): Batches {
    // A listed size belongs to the content that was compared.
    const size = this.#compared?.size ?? (await file.size());
    const nowMs = this.#context.clock.monotonicMs();
    if (size !== this.#size) {
      this.#unchangedSinceMs = nowMs;
      this.isGone = false;
    }
    this.hasGrown ||= this.#size !== undefined && this.#size > 0 && size > this.#size;
    this.#size = size;
    this.isBehind = size > this.position;
    this.#waiting = undefined;
    // A buffered writer finishes its line when it is told to reopen its log, which is after the rotation.
    const isStill = nowMs - Math.max(this.#unchangedSinceMs, this.isBehind ? this.#movedMs : 0) >= fileIdleMsMin;
    try {
      if (this.position < size) yield* this.#read(file, path, size, isStill);
    } catch (error) {
      if (!this.#options.isOneOfSeveral || !ConfigurationRefused.is(error)) throw error;
      this.#at = (await file.verified({ position: size }, true)) ?? this.#at;
      this.unreadSinceMs = undefined;
      yield this.batchOf([{ value: { value: this.filename }, refused: error.message }]);
    }
    if (this.isMissing && isStill) this.setGone();
  }

  async *#read(file: TailedFile, path: string, size: number, isStill: boolean): Batches {
    const { recordsMax, lastLine } = this.#options;
    // Nothing more is expected in a file that was rotated or deleted.
    const isEnded = this.isRotated || this.isMissing;
    const mayEnd = isStill && (isEnded || lastLine !== "wait");
    const start = await file.read(0, 4);
    if (this.#options.isOneOfSeveral && start.toString("hex", 0, 2) === "1f8b")
      throw new ConfigurationRefused(`${path} is compressed. Choose a pattern that excludes it.`);
    const warning = byteOrderMarkWarning(path, start, this.#options.encoding);
    if (warning !== undefined) this.#reportMalformed(warning);
    const layout = this.#format === "csv" ? await this.#skipHeader(file, path, mayEnd) : undefined;
    if (this.#format === "csv" && layout === undefined) return;
    for (let chunks = 1; this.position < size && !this.#context.signal.aborted;) {
      const read = await this.#text(file, path, this.#at, chunks);
      const ends = endsIn(read.text, layout, recordsMax);
      const isLast = ends.length === 0;
      if (isLast && !read.isAtEnd) {
        // The zeros of a preallocated file can exceed the limit of a record.
        if (!isEnded && lastLine !== "read" && read.text.endsWith("\0\0") && (await file.endsWithZeros(size))) {
          this.#waiting = lineBreakWaitText(this.filename);
          return;
        }
        chunks *= 2;
        if (chunks > chunksMax) throw new Error(`${path} has a record that exceeds the limit of ${chunksMax / 4} MB.`);
        continue;
      }
      if (isLast && (!mayEnd || !this.#isDecodedToEnd(read, size, isEnded))) return;
      if (isLast) ends.push(read.text.length);
      const records = this.#recordsIn(read, ends, layout, path);
      if (isLast && !isEnded && lastLine === "auto" && this.#waitsFor(read.text, records, layout)) return;
      // Of all JSON values, only a number is valid both with and without its end.
      if (read.isInLine && (this.#format === "json" ? /^\d/ : /^[^\r\n]/).test(read.text))
        this.#reportMalformed(
          `A line of ${path} is split into two records at byte ${this.position}, because it was continued after a pause.${lastLine === "wait" || isEnded ? "" : " Set last.line=wait."}`,
        );
      chunks = 1;
      if (records.length > 0) this.#layoutLength ??= layout?.sampleLength;
      this.#at = read.after(ends.at(-1) ?? 0);
      this.unreadSinceMs = undefined;
      yield this.batchOf(records);
    }
  }

  /** Reports last bytes that are a part of a character, or a character of another encoding. */
  #isDecodedToEnd(read: TextChunk, size: number, isEnded: boolean): boolean {
    const end = read.after(read.text.length).position;
    if (end >= size) return end === size;
    const problem = `${this.filename} ends within a character of ${read.label}, so its last line is not read. If the file is complete, set its encoding.`;
    if (isEnded) this.#reportMalformed(problem);
    else this.#waiting = problem;
    return false;
  }

  #reportMalformed(detail: string): void {
    this.#context.raise(createProblem("file-malformed", this.origin, detail));
  }

  #waitsFor(text: string, records: readonly SourceRecord[], layout: CsvLayout | undefined): boolean {
    const line = { text, records, layout, format: this.#format, filename: this.filename, hasGrown: this.hasGrown };
    if (text.endsWith("\r") && layout === undefined) return false;
    // The rest of a skipped row would become a record.
    if (this.isLog && this.#isSkipped(text)) return true;
    const unchangedMs = this.#context.clock.monotonicMs() - this.#unchangedSinceMs;
    // Some programs give a file its size first, and then replace the zeros.
    const isPadded = text.endsWith("\0\0");
    if (!isPadded && (isLineLikelyComplete(line) || (!this.hasGrown && unchangedMs >= staticLogMsMin))) return false;
    this.#waiting = lineBreakWaitText(this.filename);
    return true;
  }

  /** Returns undefined if the header is not complete yet. */
  async #skipHeader(file: TailedFile, path: string, mayEnd: boolean): Promise<CsvLayout | undefined> {
    const { hasHeader, delimiter, titleRows } = this.#options;
    const head = await this.#text(file, path, fileStartPosition, 1);
    const isWhole = (mayEnd && head.isAtEnd) || this.#layoutLength !== undefined;
    const sample = head.text.slice(0, this.#layoutLength);
    const isTitle = titleRows && ((row: string) => matchesRow(titleRows, row));
    const layout = detectCsvLayout(sample, { isWhole, delimiter: parseDelimiter(delimiter), hasHeader, isTitle });
    if (layout === undefined && (isWhole || !head.isAtEnd) && /[^\s,;|]/.test(sample))
      this.#waiting = `${this.filename} has no header in its first rows, so it is not read. Remove the empty rows at its start, and check its quotes.`;
    if (layout === undefined || (layout.start === head.text.length && !/[\r\n]$/.test(head.text))) return undefined;
    if (!head.text.slice(0, layout.start).isWellFormed())
      throw new ConfigurationRefused(invalidEncodingErrorText(path, 0, head));
    const warning =
      delimiter === "auto" ? unclearDelimiterWarning(path, head.text, layout, mayEnd && head.isAtEnd) : undefined;
    if (warning !== undefined) this.#reportMalformed(warning);
    const start = head.after(layout.start);
    if (start.position <= this.position) return layout;
    if (layout.hasUnclearTitle)
      this.#reportMalformed(
        `The header of ${path} is taken to be ${layout.columns.join(layout.delimiter).slice(0, 200)}, and the rows above it are skipped as a title. If that is wrong, name every column in the first row, or set delimiter=tab for a single column.`,
      );
    if (layout.mayHaveSecondHeader)
      this.#reportMalformed(
        `${path} seems to have two header rows, and the second becomes a record. If so, skip the first with title.rows.regex. Otherwise name every column.`,
      );
    this.#at = start;
    return layout;
  }

  async #text(file: TailedFile, path: string, from: FilePosition, chunks: number): Promise<TextChunk> {
    const read = await file.text(from, this.#options.encoding, chunks);
    if (this.#options.isOneOfSeveral || read.text.isWellFormed()) return read;
    throw new ConfigurationRefused(invalidEncodingErrorText(path, from.position, read));
  }

  #isSkipped(row: string): boolean {
    return matchesRow(this.#options.skippedRows, row);
  }

  #recordsIn(read: TextChunk, ends: readonly number[], layout: CsvLayout | undefined, path: string): SourceRecord[] {
    // The line break of a line that was read without it makes no empty record.
    const start = read.lineBreakLength;
    const taken = read.text.slice(start, ends.at(-1));
    const warning = layout && joinedRowsWarning(path, taken, layout);
    if (warning !== undefined) this.#reportMalformed(warning);
    if (this.#options.skippedRows === undefined && taken.isWellFormed()) return this.#recordsOf(taken, layout);
    return ends.flatMap((end, index) => {
      const from = ends[index - 1] ?? start;
      const text = read.text.slice(from, end);
      if (this.#isSkipped(text)) return [];
      if (text.isWellFormed()) return this.#recordsOf(text, layout);
      const refused = invalidEncodingErrorText(path, read.after(from).position, { text, label: read.label });
      return [{ value: { value: text.toWellFormed() }, refused }];
    });
  }
}

const matchesRow = (regex: CompiledRegex | undefined, row: string): boolean =>
  regex?.isFoundIn(withoutByteOrderMark(row).replace(/\r?\n$|\r$/, "")) === true;

const lineBreakWaitText = (filename: string): string =>
  `The last line of ${filename} has no line break yet, and the source waits for it. With last.line=read it is read as it is.`;

function endsIn(text: string, layout: CsvLayout | undefined, countMax: number): number[] {
  const ends: number[] = [];
  for (const end of layout === undefined ? lineEndPositions(text) : csvRowEndPositions(text, layout.delimiter, false))
    if (ends.push(end) === countMax) break;
  return ends;
}
