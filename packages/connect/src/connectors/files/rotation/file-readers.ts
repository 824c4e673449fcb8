/**
 * The files that a task reads. Each poll lists them, executes the plan for its offsets, and reads what is new.
 *
 * Invariant: the rest of a rotated file is read before the file that has its name now.
 */

import { type Problem, problemIfAny } from "@samsa/health/problems";
import { findFileByContent } from "../../../compat/file-offsets.ts";
import type { SourceBatch, SourceContext } from "../../../connector/index.ts";
import type { ProblemReporter } from "../../../problems/problem-reporter.ts";
import { isAssignedToTask } from "../../task-split.ts";
import { resolveFileFormat } from "../file-formats.ts";
import { FileGlob, isGlobPattern, type ListedFile } from "../file-glob.ts";
import { FileReader, type FileReaderOptions } from "../file-reader.ts";
import { FileChanged, type FilePosition, fileStartPosition } from "../followed-file.ts";
import { beginsLike, findUnreadRotation, isContentKnown } from "./file-contents.ts";
import {
  duplicateCopyProblem,
  duplicateLinesProblem,
  halfWrittenFileProblem,
  linkedFileProblem,
  unfinishedFileProblem,
  unreadRestProblem,
} from "./lost-lines.ts";
import { type Match, type Plan, plan, type Question } from "./plan.ts";
import { inReadingOrder } from "./reading-order.ts";
import { rotatedNameMatcher, stripRotationSuffix } from "./rotated-names.ts";

/** So many files stay open between polls, so that their rest can be read after they are deleted. */
const openFilesMax = 100;
/** While a rotated log has no successor, its folder is searched so often for later rotations. */
const searchIntervalMs = 5000;

type Context = Pick<
  SourceContext<never>,
  "signal" | "logger" | "clock" | "files" | "allowedPath" | "task" | "offsetOf" | "offsets"
> & { readonly problems: Pick<ProblemReporter, "raise" | "setCurrent"> };
type Batches = AsyncGenerator<SourceBatch, void, undefined>;
type Files = Map<string, ListedFile>;

export class RotatingFileReaders {
  readonly #setting: string;
  readonly #pattern: FileGlob;
  readonly #options: FileReaderOptions;
  readonly #context: Context;
  /** By their files' names. That of a missing file stays, because the file may come back. */
  readonly #readings = new Map<string, FileReader>();
  /** Open files that were deleted or moved out of the folder, and whose names other files have now. */
  readonly #nameless = new Set<FileReader>();
  /** The readings whose files were replaced by shorter ones, which may not be complete yet. */
  readonly #replaced = new Map<string, FileReader>();
  readonly #problems: Context["problems"];
  /** What this poll has compared. The position is undefined if the file does not begin with the bytes that were read. */
  readonly #compared = new Map<ListedFile, Map<FileReader, FilePosition | undefined>>();
  #noMatch: string | undefined;
  #nextSearchMs = 0;
  /** When the connector first looked for these files. Offsets store it. */
  #sinceMs: number;

  constructor(setting: string, options: FileReaderOptions, context: Context) {
    this.#setting = setting;
    this.#pattern = new FileGlob(setting, context.allowedPath, context.files);
    this.#options = options;
    this.#context = context;
    this.#problems = context.problems;
    this.#sinceMs = context.clock.nowMs();
    for (const { partition, offset } of context.offsets ?? []) {
      const { filename } = partition;
      if (typeof filename !== "string") continue;
      const name = this.#pattern.includes(filename) ? filename : offset.origin;
      if (typeof name !== "string" || !this.#pattern.includes(name)) continue;
      if (typeof offset.sinceMs === "number") this.#sinceMs = Math.min(this.#sinceMs, offset.sinceMs);
      if (!this.#isOwn(name)) continue;
      const reading = this.#add(filename, offset);
      if (offset.isFormerBehind !== true) continue;
      this.#problems.raise(unfinishedFileProblem(filename));
      reading.isOffsetDue = true;
    }
  }

  get behindBytes(): number {
    return this.#all.reduce((sum, reading) => sum + reading.behindBytes, 0);
  }

  /** Yields what is in the files now, and reports the problems. */
  async *available(): Batches {
    for await (const batch of this.#poll()) {
      const isFormerBehind = [...this.#nameless].some(
        (each) => each.isBehind && each.filename === batch.partition?.filename,
      );
      yield {
        ...batch,
        offset: { ...batch.offset, sinceMs: this.#sinceMs, ...(isFormerBehind && { isFormerBehind }) },
      };
    }
    this.#problems.setCurrent(
      problemIfAny("source-waiting", "", [this.#noMatch, ...this.#all.map(({ problem }) => problem)]),
    );
  }

  async close(): Promise<void> {
    for (const reading of this.#all) await reading.close();
  }

  get #all(): FileReader[] {
    return [...this.#nameless, ...this.#readings.values()];
  }

  async *#poll(): Batches {
    try {
      this.#compared.clear();
      const files = await this.#list();
      yield* this.#execute(await this.#plan(files), files);
      await this.#findHalfWrittenFiles(files);
      yield* this.#read(files);
    } catch (error) {
      if (!(error instanceof FileChanged)) throw error;
    }
  }

  /** A file and its rotated files belong to the same task. */
  #isOwn(filename: string): boolean {
    return this.#pattern.includes(filename) && isAssignedToTask(stripRotationSuffix(filename), this.#context.task);
  }

  #add(filename: string, offset: SourceBatch["offset"] | undefined): FileReader {
    // The pattern `audit.csv*` finds `audit.csv.1`, which has the format of `audit.csv`.
    const original = stripRotationSuffix(typeof offset?.origin === "string" ? offset.origin : filename);
    const { format } = this.#options;
    const options = {
      ...this.#options,
      format: this.#pattern.includes(original) ? resolveFileFormat(format, original) : format,
    };
    const reading = new FileReader(filename, offset, options, { ...this.#context, raise: this.#problems.raise });
    this.#readings.set(filename, reading);
    return reading;
  }

  async #list(): Promise<Files> {
    const names = await this.#pattern.names();
    const own = names.filter((filename) => this.#isOwn(filename));
    for (const filename of own) {
      const offset = this.#readings.has(filename) ? undefined : this.#context.offsetOf({ filename });
      if (offset !== undefined) this.#add(filename, offset);
    }
    const followed = [...this.#readings.values()].filter(({ isMissing }) => !isMissing);
    const files = await this.#pattern.list(new Set([...own, ...followed.map(({ filename }) => filename)]));
    const isFound = isGlobPattern(this.#setting) ? names.length > 0 : files.has(this.#setting);
    const path = await this.#context.allowedPath(this.#setting);
    this.#noMatch = isFound ? undefined : `No file matches ${this.#setting} yet, which is ${path} on the worker.`;
    return files;
  }

  async #plan(files: Files, hasRelated = false): Promise<Plan<FileReader>> {
    const { clock } = this.#context;
    const planning = plan([...this.#readings.values()], {
      files,
      hasRelated,
      isSearchDue: hasRelated || clock.monotonicMs() >= this.#nextSearchMs,
      nowMs: clock.nowMs(),
      sinceMs: this.#sinceMs,
      includes: (filename) => this.#pattern.includes(filename),
      isOwn: (filename) => this.#isOwn(filename),
    });
    let next = planning.next();
    while (!next.done) next = planning.next(await this.#compare(next.value));
    if (next.value.relatedTo.length === 0) return next.value;
    this.#nextSearchMs = clock.monotonicMs() + searchIntervalMs;
    await this.#listRelated(next.value.relatedTo, files);
    return this.#plan(files, true);
  }

  async #compare(question: Question<FileReader>): Promise<boolean> {
    const { type, file } = question;
    if (type === "begins like") return beginsLike(this.#context.files, file, question.original);
    if (type === "is read") return isContentKnown(this.#context.files, file, question.offsets);
    const { offset } = question;
    if (type === "lacks unread bytes") return offset.hasRestOutside(file);
    const positions = this.#compared.get(file) ?? new Map();
    if (!positions.has(offset)) this.#compared.set(file, positions.set(offset, await offset.positionIn(file)));
    return positions.get(offset) !== undefined;
  }

  /** Adds the files that the originals may have become. Throws FileChanged during a rotation. */
  async #listRelated(origins: readonly string[], files: Files): Promise<void> {
    const isRelatedName = rotatedNameMatcher(origins);
    const isRelated = (filename: string): boolean => !this.#pattern.includes(filename) && isRelatedName(filename);
    const families = new Set(origins.map(stripRotationSuffix));
    const isWatched = (filename: string): boolean =>
      this.#isOwn(filename) && families.has(stripRotationSuffix(filename));
    const list = async (): Promise<Files> => {
      // A single file can be read without the permission to list its folder.
      const names = await this.#pattern.namesInFolder().catch(() => [...files.keys()]);
      return this.#pattern.list(names.filter((filename) => isRelated(filename) || isWatched(filename)));
    };
    const idsOf = (listed: Files): string => JSON.stringify(Array.from(listed, ([name, { id }]) => [name, id]));
    const related = await list();
    const compared = [
      ...[...files.keys()].filter(isRelated),
      ...[...files.keys(), ...related.keys()].filter(isWatched),
    ];
    const hasChanged = compared.some((filename) => files.get(filename)?.id !== related.get(filename)?.id);
    if (hasChanged || idsOf(related) !== idsOf(await list())) throw new FileChanged(this.#setting);
    for (const [filename, file] of related) files.set(filename, file);
  }

  /** Yields the offsets that have new names. */
  async *#execute({ stays, duplicates, moves, lost, rotated, added }: Plan<FileReader>, files: Files): Batches {
    const continueIn = ({ offset, file }: Match<FileReader>): void => {
      offset.moveTo(file, this.#compared.get(file)?.get(offset) ?? fileStartPosition);
      this.#readings.set(file.filename, offset);
    };
    for (const stay of stays) continueIn(stay);
    for (const { filename } of duplicates) this.#add(filename, undefined);
    for (const move of moves) await this.#reportInexactMove(move);
    const foreign = lost.length + added.length === 0 ? [] : await this.#filesOfOtherTasks();
    const foreignById = new Map(foreign.map((file) => [file.id, file]));
    const foreignWith = ({ id }: Pick<ListedFile, "id">) => (id === undefined ? undefined : foreignById.get(id));
    const taken = new Set([...stays, ...moves].map(({ file }) => file));
    const unread = () => [
      ...foreign,
      ...[...files.values()].filter((file) => !taken.has(file) && this.#isOwn(file.filename)),
    ];
    for (const reading of lost) {
      const renamed = reading.id === undefined ? await findFileByContent(reading, unread()) : foreignWith(reading);
      await this.#lose(reading, files, renamed?.filename);
    }
    const oldNames = moves.map(({ offset }) => offset.filename);
    for (const filename of oldNames) this.#readings.delete(filename);
    const moved: FileReader[] = [];
    for (const move of moves) {
      await move.offset.close();
      if (move.isOutdated) continue;
      this.#release(move.file.filename);
      continueIn(move);
      moved.push(move.offset);
    }
    for (const { file, origin } of rotated) {
      this.#release(file.filename);
      moved.push(this.#add(file.filename, { origin, id: file.id, isFoundRotated: true }));
    }
    // The old names must not keep offsets of files that they no longer have.
    for (const filename of oldNames) if (!this.#readings.has(filename)) this.#add(filename, undefined);
    for (const reading of this.#readings.values()) reading.noteUnreadTime();
    for (const reading of moved) yield reading.batchOf([]);
    for (const file of added) {
      const link = foreignWith(file)?.filename;
      if (link !== undefined) this.#problems.raise(linkedFileProblem(file.filename, link));
      await this.#addNew(file);
    }
  }

  async #reportInexactMove({ offset: reading, file, isOutdated }: Match<FileReader>): Promise<void> {
    if (file.id !== reading.id && (await reading.hasRestOutside(file)))
      this.#problems.raise(unreadRestProblem(reading, "was replaced"));
    if (!isOutdated || file.id === reading.id || reading.unreadSinceMs !== undefined) return;
    if (this.#all.some(({ id, isRotated, isFoundRotated }) => id === file.id && (isFoundRotated || !isRotated)))
      this.#problems.raise(duplicateCopyProblem(reading, file.filename));
  }

  async #filesOfOtherTasks(): Promise<readonly ListedFile[]> {
    const names = (await this.#pattern.names()).filter((filename) => !this.#isOwn(filename));
    return [...(await this.#pattern.list(names)).values()];
  }

  /** The reading's file is not among this task's files any more, or was overwritten. `renamed`: its name for another reading. */
  async #lose(reading: FileReader, files: Files, renamed: string | undefined): Promise<void> {
    const { filename, id, position } = reading;
    // With an offset without an id, a log that returns shows that it was rotated. A drop folder reuses its names.
    const mayReturn =
      id === undefined && !reading.wasSeen && resolveFileFormat(this.#options.format, filename) !== "csv";
    const isKnown = reading.isGone || (reading.isMissing && !mayReturn);
    await reading.setMissing();
    // Another reading gets all of it.
    if (renamed !== undefined) await reading.close();
    let problem: Problem | undefined;
    if (!reading.isOpen && !isKnown) {
      this.#context.logger.info(`${filename} is gone, and was read up to byte ${position}`);
      if (renamed === undefined) problem = await this.#findUnreadRest(reading, files);
      else if (position > 0) problem = duplicateLinesProblem(reading, renamed);
    } else if (!isKnown) problem = await this.#findUnreadRest(reading, files);
    if (problem !== undefined) this.#problems.raise(problem);
    reading.isOffsetDue ||= problem !== undefined;
    if (!reading.isOpen && (problem !== undefined || !mayReturn)) reading.setGone();
    if (!files.has(filename)) return;
    if (position > 0 && !reading.isRotated) {
      this.#context.logger.warn(`${filename} was replaced, and is read from the start`);
      const { size = 0, id: nextId } = files.get(filename) ?? {};
      if (size < position && nextId !== id && reading.unreadSinceMs === undefined)
        this.#replaced.set(filename, reading);
    }
    this.#release(filename);
    this.#add(filename, undefined);
  }

  async #findUnreadRest(reading: FileReader, files: Files): Promise<Problem | undefined> {
    const isRead = (filename: string): boolean => this.#pattern.includes(filename);
    const unread = await findUnreadRotation(this.#context.files, reading, files, isRead);
    if (unread !== undefined) return unreadRestProblem(reading, `was rotated to ${unread}`);
    if (reading.isOpen || !reading.isBehind) return undefined;
    return unreadRestProblem(
      reading,
      files.has(reading.filename) ? "was replaced or truncated" : "was deleted or moved",
    );
  }

  /** Whether the writer has begun another file under the original name. */
  #isSuperseded(reading: FileReader): boolean {
    const successor = this.#readings.get(reading.origin);
    return successor !== undefined && successor !== reading && successor.position > 0;
  }

  /** A replacement that begins with all that was read would have been continued, had it been complete at first. */
  async #findHalfWrittenFiles(files: Files): Promise<void> {
    for (const [filename, former] of this.#replaced) {
      const file = files.get(filename);
      if (file !== undefined && file.size < former.position) continue;
      if (file !== undefined && file.id !== former.id && (await former.positionIn(file)) !== undefined)
        this.#problems.raise(halfWrittenFileProblem(former));
      this.#replaced.delete(filename);
    }
  }

  /** Frees a name. The rest of its former file is still read if that is open. */
  #release(filename: string): void {
    const former = this.#readings.get(filename);
    if (former?.isOpen === true) this.#nameless.add(former);
    this.#readings.delete(filename);
  }

  /** The file can be one that had left the folder and is still open. Its reading then gets its name. */
  async #addNew(file: ListedFile): Promise<void> {
    const reading = [...this.#nameless].find(({ id }) => id !== undefined && id === file.id);
    const at = await reading?.positionIn(file);
    if (reading === undefined || at === undefined) {
      this.#add(file.filename, undefined).moveTo(file, fileStartPosition);
      return;
    }
    reading.moveTo(file, at);
    this.#nameless.delete(reading);
    this.#readings.set(file.filename, reading);
    reading.isOffsetDue = true;
  }

  async *#read(files: Files): Batches {
    for (const reading of this.#nameless) {
      // The offset under this name belongs to the file that has it now.
      const current = this.#readings.get(reading.filename);
      for await (const batch of reading.available(undefined)) yield current?.batchOf(batch.records) ?? batch;
      await reading.closeIfEnded(this.#isSuperseded(reading));
      if (!reading.isOpen) this.#nameless.delete(reading);
    }
    const due = [...this.#readings.values()].filter((each) => !each.isMissing || each.isOpen || each.isOffsetDue);
    for (const [index, reading] of inReadingOrder(due, files).entries()) {
      yield* reading.available(reading.isMissing ? undefined : files.get(reading.filename));
      await reading.closeIfEnded(this.#isSuperseded(reading));
      if (due.length - index > openFilesMax || reading.id === undefined) await reading.close();
    }
  }
}
