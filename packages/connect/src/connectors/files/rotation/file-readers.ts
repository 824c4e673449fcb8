/**
 * The files that a task reads. A reading follows its file to another name, and its offset is then stored under that.
 *
 * Invariant: the rest of a rotated file is read before the file that has its name now.
 */

import { type Problem, problemIfAny } from "@samsa/health/problems";
import type { SourceBatch, SourceContext } from "../../../connector/index.ts";
import type { ProblemReporter } from "../../../problems/problem-reporter.ts";
import { isAssignedToTask } from "../../task-split.ts";
import { resolveFileFormat } from "../file-formats.ts";
import { FileGlob, isGlobPattern, type ListedFile } from "../file-glob.ts";
import { FileReader, type FileReaderOptions, fileIdleMsMin } from "../file-reader.ts";
import { FileChanged, fileStartPosition } from "../followed-file.ts";
import { findUnreadRotation, isContentKnown } from "./file-contents.ts";
import { findRenamedFile, findRotatedFiles, isFreshCopy, type RotatedFileMatch } from "./find-moves.ts";
import {
  duplicateCopyProblem,
  duplicateLinesProblem,
  halfWrittenFileProblem,
  linkedFileProblem,
  unfinishedFileProblem,
  unreadRestProblem,
} from "./lost-lines.ts";
import { inReadingOrder } from "./reading-order.ts";
import { hasSameNamingScheme, isRotatedFileName, rotatedNameMatcher, stripRotationSuffix } from "./rotated-names.ts";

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
      const files = await this.#list();
      const displaced = await this.#displaced(files);
      const moved = displaced.length > 0 ? await this.#follow(displaced, files) : [];
      await this.#addWithoutOriginals(files);
      for (const reading of this.#readings.values()) reading.noteUnreadTime();
      for (const reading of moved) yield reading.batchOf([]);
      await this.#addNew(files);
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

  /** Returns the readings whose files have changed their names or their contents. */
  async #displaced(files: Files): Promise<FileReader[]> {
    const byId = new Map(Array.from(files.values(), (file) => [file.id, file]));
    const displaced: FileReader[] = [];
    const stayingIds = new Set<string | undefined>();
    for (const reading of this.#readings.values()) {
      if (reading.isUnused) continue;
      const file = files.get(reading.filename);
      // The task has stopped after it had stored this file's offset under the name of a link to it.
      const isLinked = reading.isRotated && reading.id !== undefined && files.get(reading.origin)?.id === reading.id;
      if (
        isLinked &&
        this.#readings.get(reading.origin)?.id === reading.id &&
        file?.id === reading.id &&
        !reading.wasSeen
      ) {
        this.#add(reading.filename, undefined);
        continue;
      }
      // A missing file can return under another name. Without a creation time, only an open file keeps its id.
      const returned = byId.get(reading.id);
      const holder = returned && this.#readings.get(returned.filename);
      const isUnclaimed =
        returned?.createdMs !== undefined && (holder?.id !== returned.id || holder?.isMissing === true);
      const isElsewhere = !reading.isMissing || isUnclaimed || (reading.isOpen && returned !== undefined);
      // While the original name had no file, there may have been further rotations.
      const isOriginBack = files.has(reading.origin) && this.#readings.get(reading.origin)?.isUnused === true;
      const hadId = reading.id !== undefined;
      if (file === undefined ? isElsewhere : isOriginBack || !(await reading.staysIn(file))) displaced.push(reading);
      // Offsets without ids can belong to a link and to its target.
      else if (!hadId && stayingIds.has(file?.id)) this.#add(reading.filename, undefined);
      else if (file?.id !== undefined) stayingIds.add(file.id);
    }
    return displaced;
  }

  /** Adds the files that the displaced ones may have become. Throws FileChanged during a rotation. */
  async #listRelated(displaced: readonly FileReader[], files: Files): Promise<void> {
    const origins = displaced.map(({ origin }) => origin);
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

  /** Returns the readings that have new names, in the order in which their offsets must be stored. */
  async #follow(displaced: readonly FileReader[], files: Files): Promise<FileReader[]> {
    await this.#listRelated(displaced, files);
    const taken = new Set([...this.#readings].flatMap(([filename, { isMissing }]) => (isMissing ? [] : [filename])));
    for (const { filename } of displaced) taken.delete(filename);
    const isIncluded = (filename: string): boolean => this.#pattern.includes(filename);
    const moves = await findRotatedFiles(displaced, files, taken, { isIncluded, sinceMs: this.#sinceMs });
    for (const move of moves) await this.#reportInexactMove(move);
    const oldNames = moves.map(({ reading }) => reading.filename);
    const found = new Set(moves.map(({ reading }) => reading));
    const lost = displaced.filter((reading) => !found.has(reading));
    const foreign = lost.length === 0 ? [] : await this.#filesOfOtherTasks();
    for (const { file } of moves) taken.add(file.filename);
    const unread = [
      ...foreign,
      ...[...files.values()].filter(({ filename }) => this.#isOwn(filename) && !taken.has(filename)),
    ];
    for (const reading of lost) await this.#lose(reading, files, reading.id === undefined ? unread : foreign);
    for (const filename of oldNames) this.#readings.delete(filename);
    const moved: FileReader[] = [];
    for (const { reading, file, at, isOutdated } of moves) {
      await reading.close();
      if (isOutdated) continue;
      this.#release(file.filename);
      reading.moveTo(file, at);
      this.#readings.set(file.filename, reading);
      moved.push(reading);
    }
    for (const move of moves)
      if (move.file.filename !== move.reading.origin) moved.push(...(await this.#addRotatedAfter(move, files)));
    // The old names must not keep offsets of files that they no longer have.
    for (const filename of oldNames) if (!this.#readings.has(filename)) this.#add(filename, undefined);
    return moved;
  }

  async #reportInexactMove({ reading, file, isOutdated }: RotatedFileMatch): Promise<void> {
    if (file.id !== reading.id && (await reading.hasRestOutside(file)))
      this.#problems.raise(unreadRestProblem(reading, "was replaced"));
    if (!isOutdated || file.id === reading.id || reading.unreadSinceMs !== undefined) return;
    if (this.#all.some(({ id, isRotated, isFoundRotated }) => id === file.id && (isFoundRotated || !isRotated)))
      this.#problems.raise(duplicateCopyProblem(reading, file.filename));
  }

  /** After several rotations between two polls, there are files that were never seen under the original name. */
  async #addRotatedAfter(
    { reading: { origin }, file: rotated }: Pick<RotatedFileMatch, "reading" | "file">,
    files: Files,
  ): Promise<FileReader[]> {
    const added: FileReader[] = [];
    for (const file of files.values()) {
      const { filename, modifiedMs } = file;
      if (filename === origin || modifiedMs < rotated.modifiedMs) continue;
      // The original name can be a link to this file.
      if (file.id !== undefined && file.id === files.get(origin)?.id) continue;
      const hasSuffix = stripRotationSuffix(filename) === origin;
      if (!hasSuffix && (!isRotatedFileName(filename, origin) || this.#pattern.includes(filename))) continue;
      if (
        this.#readings.get(filename)?.isMissing === false ||
        (await isFreshCopy(file, files, this.#readings, this.#context))
      )
        continue;
      // A name such as app-1.log can be another program's, unless this file is rotated to such names.
      if (!hasSuffix && !hasSameNamingScheme(filename, rotated.filename)) continue;
      this.#release(filename);
      added.push(this.#add(filename, { origin, id: file.id, isFoundRotated: true }));
    }
    return added;
  }

  /** With logrotate's nocreate, a log can be created and rotated to a new name while no followed file moves. */
  async #addWithoutOriginals(files: Files): Promise<void> {
    const { clock } = this.#context;
    const orphans = this.#all.filter(({ origin, isInFolder }) => isInFolder && !files.has(origin));
    if (orphans.length === 0 || clock.monotonicMs() < this.#nextSearchMs) return;
    this.#nextSearchMs = clock.monotonicMs() + searchIntervalMs;
    const names = await this.#pattern.namesInFolder().catch(() => []);
    const unread = names.filter((name) => !this.#pattern.includes(name) && !this.#readings.get(name)?.isInFolder);
    for (const [origin, family] of Map.groupBy(orphans, (each) => each.origin)) {
      const reading = family.reduce((a, b) => ((a.modifiedMs ?? 0) < (b.modifiedMs ?? 0) ? b : a));
      const newest = files.get(reading.filename);
      if (newest === undefined) continue;
      for (const file of (
        await this.#pattern.list(unread.filter((name) => isRotatedFileName(name, origin)))
      ).values()) {
        // The file may still be copied, or be a temporary one.
        if (file.modifiedMs <= newest.modifiedMs || Math.abs(clock.nowMs() - file.modifiedMs) < fileIdleMsMin) continue;
        if (await isContentKnown(this.#context.files, file, family)) continue;
        const added = await this.#addRotatedAfter({ reading, file: newest }, new Map([[file.filename, file]]));
        if (added.length > 0) files.set(file.filename, file);
      }
    }
  }

  async #filesOfOtherTasks(): Promise<readonly ListedFile[]> {
    const names = (await this.#pattern.names()).filter((filename) => !this.#isOwn(filename));
    return [...(await this.#pattern.list(names)).values()];
  }

  /** The reading's file is not among this task's files any more, or was overwritten. */
  async #lose(reading: FileReader, files: Files, others: readonly ListedFile[]): Promise<void> {
    const { filename, id, position } = reading;
    // With an offset without an id, a log that returns shows that it was rotated. A drop folder reuses its names.
    const mayReturn =
      id === undefined && !reading.wasSeen && resolveFileFormat(this.#options.format, filename) !== "csv";
    const isKnown = reading.isGone || (reading.isMissing && !mayReturn);
    await reading.setMissing();
    const renamed = await findRenamedFile(reading, others);
    // Another reading gets all of it.
    if (renamed !== undefined) await reading.close();
    let problem: Problem | undefined;
    if (!reading.isOpen && !isKnown) {
      this.#context.logger.info(`${filename} is gone, and was read up to byte ${position}`);
      if (renamed === undefined) problem = await this.#findUnreadRest(reading, files);
      else if (position > 0) problem = duplicateLinesProblem(reading, renamed.filename);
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

  async #addNew(files: Files): Promise<void> {
    const ids = new Set([...this.#readings.values()].flatMap(({ id, isMissing }) => (isMissing ? [] : [id])));
    let foreign: ReadonlyMap<string | undefined, string> | undefined;
    for (const file of files.values()) {
      const { filename, id } = file;
      if (!this.#isOwn(filename) || this.#readings.get(filename)?.isMissing === false) continue;
      // The file has two names, or was renamed while the folder was listed.
      if ((id !== undefined && ids.has(id)) || (await isFreshCopy(file, files, this.#readings, this.#context)))
        continue;
      foreign ??= new Map((await this.#filesOfOtherTasks()).map((other) => [other.id, other.filename]));
      const link = id === undefined ? undefined : foreign.get(id);
      if (link !== undefined) this.#problems.raise(linkedFileProblem(filename, link));
      if (!(await this.#resumeNameless(file))) this.#add(filename, undefined).moveTo(file, fileStartPosition);
      ids.add(id);
    }
  }

  /** Returns whether the file is one that had left the folder and is still open. Its reading then gets its name. */
  async #resumeNameless(file: ListedFile): Promise<boolean> {
    const reading = [...this.#nameless].find(({ id }) => id !== undefined && id === file.id);
    if (reading === undefined || !(await reading.staysIn(file))) return false;
    this.#nameless.delete(reading);
    this.#readings.set(file.filename, reading);
    reading.isOffsetDue = true;
    return true;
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
