/**
 * The files that a task reads. A reading follows its file to another name, and its offset is then stored under that.
 *
 * Invariant: the rest of a rotated file is read before the file that has its name now.
 */
import type { SourceBatch, SourceContext } from "../../../connector/index.ts";
import { isOwn } from "../../shared-work.ts";
import { FileReading, type ReadingOptions, unchangedMsMin } from "../file-reading.ts";
import { FilesOfPattern, isPattern, type ListedFile } from "../files-of-pattern.ts";
import { FileChanged, FollowedFile, fileStart } from "../followed-file.ts";
import { findMoves, type Move } from "./find-moves.ts";
import { isCompressedName, relatedTo, unrotatedName } from "./rotated-names.ts";

/** So many files stay open between polls, so that their rest can be read after they are deleted. */
const openFilesMax = 100;
/** A file that begins with so many bytes of another one is its copy. */
const comparedBytes = 4096;

type Context = Pick<
  SourceContext<never>,
  "signal" | "logger" | "clock" | "files" | "allowedPath" | "task" | "offsetOf" | "offsets"
>;
type Batches = AsyncGenerator<SourceBatch, void, undefined>;
type Files = Map<string, ListedFile>;

export class FileReadings {
  readonly #setting: string;
  readonly #pattern: FilesOfPattern;
  readonly #options: ReadingOptions;
  readonly #context: Context;
  /** By their files' names. That of a missing file stays, because the file may come back. */
  readonly #readings = new Map<string, FileReading>();
  /** Open files that were deleted or moved out of the folder, and whose names other files have now. */
  readonly #nameless = new Set<FileReading>();
  #noMatch: string | undefined;
  #lastLoss: string | undefined;

  constructor(setting: string, options: ReadingOptions, context: Context) {
    this.#setting = setting;
    this.#pattern = new FilesOfPattern(setting, context.allowedPath, context.files);
    this.#options = options;
    this.#context = context;
    for (const { partition, offset } of context.offsets ?? []) {
      const { filename } = partition;
      if (typeof filename !== "string") continue;
      const name = this.#pattern.includes(filename) ? filename : offset.origin;
      if (typeof name === "string" && this.#isOwn(name)) this.#add(filename, offset);
    }
  }

  get behindBytes(): number {
    return this.#all.reduce((sum, reading) => sum + reading.behindBytes, 0);
  }

  get problem(): string | null {
    const problems = [this.#noMatch, this.#lastLoss, this.#all.find(({ problem }) => problem)?.problem];
    return problems.filter((problem) => problem !== undefined).join(" ") || null;
  }

  /** Yields what is in the files now. */
  async *available(): Batches {
    try {
      const files = await this.#list();
      const displaced = await this.#displaced(files);
      if (displaced.length > 0) yield* this.#follow(displaced, files);
      await this.#addNew(files);
      yield* this.#read(files);
    } catch (error) {
      if (!(error instanceof FileChanged)) throw error;
    }
  }

  async close(): Promise<void> {
    for (const reading of this.#all) await reading.close();
  }

  get #all(): FileReading[] {
    return [...this.#nameless, ...this.#readings.values()];
  }

  /** A file and its rotated files belong to the same task. */
  #isOwn(filename: string): boolean {
    return this.#pattern.includes(filename) && isOwn(unrotatedName(filename), this.#context.task);
  }

  #add(filename: string, offset: SourceBatch["offset"] | undefined): FileReading {
    const reading = new FileReading(filename, offset, this.#options, this.#context);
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
    const isFound = isPattern(this.#setting) ? names.length > 0 : files.has(this.#setting);
    const path = await this.#context.allowedPath(this.#setting);
    const noMatch = isFound ? undefined : `No file matches ${this.#setting} yet, which is ${path} on the worker.`;
    if (noMatch !== undefined && this.#noMatch === undefined) this.#context.logger.warn(noMatch);
    this.#noMatch = noMatch;
    return files;
  }

  /** Returns the readings whose files have changed their names or their contents. */
  async #displaced(files: Files): Promise<FileReading[]> {
    const ids = new Set([...files.values()].map(({ id }) => id));
    const displaced: FileReading[] = [];
    for (const reading of this.#readings.values()) {
      if (reading.isUnused) continue;
      const file = files.get(reading.filename);
      // A file that is renamed while its folder is listed is missing for one poll.
      const isElsewhere = !reading.isMissing || (reading.isOpen && ids.has(reading.id));
      // While the original name had no file, there may have been further rotations.
      const isOriginBack = files.has(reading.origin) && this.#readings.get(reading.origin)?.isUnused === true;
      if (file === undefined ? isElsewhere : isOriginBack || !(await reading.staysIn(file))) displaced.push(reading);
    }
    return displaced;
  }

  /** Adds the files that the displaced ones may have become. Throws FileChanged during a rotation. */
  async #listRelated(displaced: readonly FileReading[], files: Files): Promise<void> {
    const origins = displaced.map(({ origin }) => origin);
    const isRelatedName = relatedTo(origins);
    const isRelated = (filename: string): boolean => !this.#pattern.includes(filename) && isRelatedName(filename);
    const families = new Set(origins.map(unrotatedName));
    const isWatched = (filename: string): boolean => this.#isOwn(filename) && families.has(unrotatedName(filename));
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

  async *#follow(displaced: readonly FileReading[], files: Files): Batches {
    await this.#listRelated(displaced, files);
    const taken = new Set([...this.#readings].flatMap(([filename, { isMissing }]) => (isMissing ? [] : [filename])));
    for (const { filename } of displaced) taken.delete(filename);
    const moves = await findMoves(displaced, files, taken, (filename) => this.#pattern.includes(filename));
    const oldNames = moves.map(({ reading }) => reading.filename);
    const found = new Set(moves.map(({ reading }) => reading));
    for (const reading of displaced) if (!found.has(reading)) await this.#lose(reading, files);
    for (const filename of oldNames) this.#readings.delete(filename);
    const moved: FileReading[] = [];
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
    for (const reading of moved) yield reading.batchOf([]);
  }

  /** After several rotations between two polls, there are files that were never seen under the original name. */
  async #addRotatedAfter({ reading: { origin }, file: rotated }: Move, files: Files): Promise<FileReading[]> {
    const added: FileReading[] = [];
    for (const file of files.values()) {
      const { filename, modifiedMs } = file;
      if (filename === origin || unrotatedName(filename) !== origin || modifiedMs < rotated.modifiedMs) continue;
      if (this.#readings.get(filename)?.isMissing === false || (await this.#isFreshCopy(file, files))) continue;
      this.#release(filename);
      added.push(this.#add(filename, { origin, id: file.id }));
    }
    return added;
  }

  /** The reading's file is not in the folder any more, or was overwritten. */
  async #lose(reading: FileReading, files: Files): Promise<void> {
    const { filename, origin } = reading;
    const wasMissing = reading.isMissing;
    await reading.setMissing();
    if (!files.has(filename)) return;
    if (reading.position > 0 && !reading.isRotated) {
      this.#context.logger.warn(`${filename} was replaced, and is read from the start`);
      const compressed = [...files.keys()].find((name) => isCompressedName(name, origin));
      if (compressed !== undefined && !reading.isOpen && !wasMissing)
        this.#lastLoss = `${filename} was rotated and compressed before its end was seen. Lines after byte ${reading.position} of the old file are not read; look for them in files such as ${compressed}. logrotate's delaycompress avoids this.`;
    }
    this.#release(filename);
    this.#add(filename, undefined);
  }

  /** Frees a name. The rest of its former file is still read if that is open. */
  #release(filename: string): void {
    const former = this.#readings.get(filename);
    if (former?.isOpen === true) this.#nameless.add(former);
    this.#readings.delete(filename);
  }

  async #addNew(files: Files): Promise<void> {
    const ids = new Set([...this.#readings.values()].flatMap(({ id, isMissing }) => (isMissing ? [] : [id])));
    for (const file of files.values()) {
      const { filename, id } = file;
      if (!this.#isOwn(filename) || this.#readings.get(filename)?.isMissing === false) continue;
      // The file has two names, or was renamed while the folder was listed.
      if ((id !== undefined && ids.has(id)) || (await this.#isFreshCopy(file, files))) continue;
      this.#add(filename, undefined).moveTo(file, fileStart);
      ids.add(id);
    }
  }

  /** copytruncate truncates the original next, and its reading then continues in the copy. */
  async #isFreshCopy(file: ListedFile, files: Files): Promise<boolean> {
    const original = files.get(unrotatedName(file.filename));
    if (original === undefined || original === file || !this.#readings.get(original.filename)?.hasContent) return false;
    if (Math.abs(this.#context.clock.nowMs() - file.modifiedMs) >= unchangedMsMin) return false;
    const headOf = async (listed: ListedFile): Promise<Buffer> => {
      const opened = await FollowedFile.open(this.#context.files, listed);
      return opened.head(Math.min(file.size, comparedBytes)).finally(() => opened.close());
    };
    return (await headOf(file)).equals(await headOf(original));
  }

  async *#read(files: Files): Batches {
    for (const reading of this.#nameless) {
      // The offset under this name belongs to the file that has it now.
      const current = this.#readings.get(reading.filename);
      for await (const batch of reading.available(undefined)) yield current?.batchOf(batch.records) ?? batch;
      if (!reading.isOpen) this.#nameless.delete(reading);
    }
    const due = [...this.#readings.values()].filter((each) => !each.isMissing || each.isOpen || each.isOffsetDue);
    const ageOf = ({ isRotated, filename }: FileReading): number =>
      isRotated ? (files.get(filename)?.modifiedMs ?? 0) : Number.MAX_SAFE_INTEGER;
    due.sort((a, b) => ageOf(a) - ageOf(b) || (a.filename < b.filename ? -1 : 1));
    for (const [index, reading] of due.entries()) {
      yield* reading.available(reading.isMissing ? undefined : files.get(reading.filename));
      if (due.length - index > openFilesMax || reading.id === undefined) await reading.close();
    }
  }
}
