/**
 * The rule for rotated files: a file that is named like a rotation of one of the task's files, and was written after
 * the connector began, is reported unless it is empty, has a reading, or a reading has its content.
 *
 * Invariant: each such file that was last written up to `checkedMs`, or is in `checked`, was read or reported. Offsets
 * store both, so a file is judged once, while the reading that can account for it is still known.
 */
import type { SourceContext, SourceOffset } from "../../../connector/index.ts";
import { resolveFileFormat } from "../file-formats.ts";
import { type FileGlob, fileIdOf, type ListedFile } from "../file-glob.ts";
import { type FileReader, fileIdleMsMin } from "../file-reader.ts";
import { contentEndOf } from "./file-contents.ts";
import { unreadRotationWarning } from "./lost-lines.ts";
import {
  hasSameNamingScheme,
  possibleOriginalNames,
  stripCompressionSuffix,
  stripCounter,
  stripRotationSuffix,
} from "./rotated-names.ts";

/** The folder is checked so often while no file of the task appears, moves or disappears. */
const checkIntervalMs = 5000;
/** An offset lists so many checked files. */
const storedMax = 20;
/** A log that is written for longer is not a temporary file. */
const temporaryMsMax = 60_000;

interface Options extends Pick<SourceContext<never>, "clock" | "files" | "offsetOf"> {
  readonly pattern: FileGlob;
  /** The task's readings by their files' names. */
  readonly readings: ReadonlyMap<string, FileReader>;
  isOwn(filename: string): boolean;
  /** Adds a reading without a file if the name has none. */
  readingOf(filename: string): FileReader;
  addDifference(text: string): void;
}

interface Poll {
  /** When the poll began. */
  readonly nowMs: number;
  readonly files: ReadonlyMap<string, ListedFile>;
  /** All readings before the poll followed their files, and those whose files had changed. */
  readonly before: readonly FileReader[];
  readonly displaced: readonly FileReader[];
  /** The readings whose files this poll has not found again. */
  readonly lost: readonly FileReader[];
  isFreshCopy(file: ListedFile): Promise<boolean>;
  /** Returns whether the file has got a reading. */
  tryToRead(file: ListedFile, origin: string): Promise<boolean>;
}

interface Findings {
  /** The names in the folder. */
  readonly names: ReadonlySet<string>;
  /** The readings by their original names, also those that this poll has dropped. */
  readonly families: ReadonlyMap<string, readonly FileReader[]>;
  /** The lost readings that no compressed file was attributed to yet. */
  readonly lost: Set<FileReader>;
  /** The names that may have had other files since the last poll. */
  readonly changed: ReadonlySet<string>;
}

interface Rotation extends ListedFile {
  readonly origin: string;
  /** The name without the suffix of a compression. */
  readonly plain: string;
  readonly family: readonly FileReader[];
}

export class UnreadRotationCheck {
  readonly #options: Options;
  /** The times and sizes of the checked files that are newer than `checkedMs`, by their original names. */
  readonly #checked = new Map<string, string[]>();
  /** Files such as app-2.log that were there while app.log was not rotated, so they are another program's. */
  #unrelated = new Set<string>();
  #checkedMs: number;
  #nextCheckedMs = 0;
  #dueMs = Number.NEGATIVE_INFINITY;

  /** `sinceMs`: when the connector began. */
  constructor(sinceMs: number, options: Options) {
    this.#options = options;
    this.#checkedMs = sinceMs;
    for (const { filename, origin } of options.readings.values()) {
      const { checkedMs, checked } = options.offsetOf({ filename }) ?? {};
      if (typeof checkedMs === "number") this.#checkedMs = Math.max(this.#checkedMs, checkedMs);
      if (typeof checked === "string") this.#addChecked(origin, checked.split(" "));
    }
  }

  /** Returns what the offsets of this original name store. */
  offsetOf(origin: string): SourceOffset {
    const checked = this.#checked.get(origin)?.slice(-storedMax).join(" ");
    return { checkedMs: this.#checkedMs, ...(checked !== undefined && { checked }) };
  }

  /** Call it after the poll has followed its files, and before it stores an offset. */
  async check(poll: Poll): Promise<void> {
    const { clock, pattern, readings, readingOf, addDifference } = this.#options;
    const changed = this.#takeChangedNames(poll);
    this.#nextCheckedMs = 0;
    if (changed.size === 0 && clock.monotonicMs() < this.#dueMs) return;
    const findings = {
      // A single file can be read without the permission to list its folder.
      names: new Set(await pattern.namesInFolder().catch(() => [])),
      families: Map.groupBy(new Set([...poll.before, ...readings.values()]), ({ origin }) =>
        stripRotationSuffix(origin),
      ),
      lost: new Set(poll.lost.filter(({ isRotated, position }) => position > 0 || !isRotated)),
      changed,
    };
    const rotations = await this.#list(findings);
    // The files' own times are used, because the clock of a network drive can be behind.
    const latestMs = [...poll.files.values(), ...rotations].reduce((ms, file) => Math.max(ms, file.modifiedMs), 0);
    let untilMs = Math.min(poll.nowMs, latestMs);
    for (const file of rotations) {
      const { origin, modifiedMs, size } = file;
      const key = `${modifiedMs}:${size}`;
      // logrotate's compression keeps the time of the file.
      const source = file.plain === file.filename ? undefined : file.family.find((each) => hasTimeOf(file, each));
      if (source !== undefined) findings.lost.delete(source);
      if (size === 0 || modifiedMs <= this.#checkedMs || this.#checked.get(origin)?.includes(key)) continue;
      // The poll has found this file under its original name, which is a link or was just rotated.
      const isCurrent = file.id !== undefined && file.id === poll.files.get(origin)?.id;
      const verdict = isCurrent || (await poll.isFreshCopy(file)) ? "later" : await this.#judge(file, findings);
      if (verdict === "later" || (verdict === "unread" && (await poll.tryToRead(file, origin)))) {
        untilMs = Math.min(untilMs, modifiedMs - 1);
        continue;
      }
      if (verdict === "unread") addDifference(unreadRotationWarning(origin, file.filename));
      this.#addChecked(origin, [key]);
      readingOf(origin).isOffsetDue = true;
    }
    // A file that was renamed during the check may have escaped it.
    const added = (await pattern.namesInFolder().catch(() => [])).filter((name) => !findings.names.has(name));
    if (added.every((name) => this.#originOf(name, findings.names) === undefined)) this.#nextCheckedMs = untilMs;
    this.#dueMs = clock.monotonicMs() + checkIntervalMs;
  }

  /** Call it when the poll has read all its files. Until then, they could be rotated unread after a stop. */
  confirm(): void {
    this.#checkedMs = Math.max(this.#checkedMs, this.#nextCheckedMs);
    for (const [origin, keys] of this.#checked) {
      const newer = keys.filter((key) => Number.parseFloat(key) > this.#checkedMs);
      if (newer.length > 0) this.#checked.set(origin, newer);
      else this.#checked.delete(origin);
    }
  }

  #takeChangedNames({ files, displaced }: Poll): Set<string> {
    const { readings, isOwn } = this.#options;
    const changed = new Set(displaced.map(({ origin }) => origin));
    for (const { filename, modifiedMs } of files.values()) {
      const reading = readings.get(filename);
      if (!reading?.isInFolder && isOwn(filename)) changed.add(filename);
      // A file of which no record is read does not show that it was truncated.
      if (reading?.unreadSinceMs === undefined || modifiedMs <= reading.unreadSinceMs) continue;
      changed.add(reading.origin);
      reading.unreadSinceMs = modifiedMs;
    }
    return changed;
  }

  #addChecked(origin: string, keys: readonly string[]): void {
    this.#checked.set(origin, [...new Set([...(this.#checked.get(origin) ?? []), ...keys])]);
  }

  /** Returns the rotated files that no task reads, the oldest first. */
  async #list({ names, families, changed }: Findings): Promise<Rotation[]> {
    const { pattern, readings, offsetOf } = this.#options;
    const rotations: Rotation[] = [];
    const unrelated = new Set<string>();
    const areReadFilesCompressed = [...names]
      .map(stripCompressionSuffix)
      .some((filename) => !names.has(filename) && offsetOf({ filename }) !== undefined);
    for (const name of names) {
      if (pattern.includes(name) || readings.get(name)?.isInFolder) continue;
      const origin = this.#originOf(name, names);
      // A link can lead out of the allowed folders.
      const file = origin === undefined ? undefined : (await pattern.list([name]).catch(() => undefined))?.get(name);
      if (origin === undefined || file === undefined) continue;
      const plain = stripCompressionSuffix(name);
      // A drop folder can get orders.csv.gz, which is unpacked later.
      if (plain === origin && !areReadFilesCompressed && resolveFileFormat("auto", origin) === "csv") continue;
      const family = families.get(stripRotationSuffix(origin)) ?? [];
      // The file was renamed during this poll.
      if (file.id !== undefined && family.some(({ id, hasFile }) => hasFile && id === file.id)) continue;
      if (!plain.startsWith(origin)) {
        const isSteady = readings.get(origin)?.isInFolder === true && !changed.has(origin);
        const identity = `${name} ${file.id}`;
        const isOld = plain === name && file.modifiedMs <= this.#checkedMs;
        if (isSteady || isOld || this.#unrelated.has(identity)) unrelated.add(identity);
        if (unrelated.has(identity) || !mayBeRotation(name, origin, family, names)) continue;
      }
      rotations.push({ ...file, origin, plain, family });
    }
    this.#unrelated = unrelated;
    return rotations.sort((a, b) => a.modifiedMs - b.modifiedMs);
  }

  /** Returns undefined unless the file looks like a rotation of one of the task's names. */
  #originOf(name: string, names: ReadonlySet<string>): string | undefined {
    const { pattern, readings, isOwn, offsetOf } = this.#options;
    const possible = [...possibleOriginalNames(name), stripCounter(name)].filter(
      (each) => each !== name && pattern.includes(each),
    );
    const followed = possible.find((each) => readings.has(each));
    if (followed !== undefined) return readings.get(followed)?.origin;
    const known = possible.find((filename) => names.has(filename) || offsetOf({ filename }) !== undefined);
    const origin = known ?? possible[0];
    return origin !== undefined && isOwn(origin) ? origin : undefined;
  }

  async #judge(file: Rotation, { names, lost, changed }: Findings): Promise<"accounted" | "unread" | "later"> {
    const { clock, files, readings } = this.#options;
    const { filename, plain, origin, family } = file;
    const isCompressed = plain !== filename;
    const isFresh = Math.abs(clock.nowMs() - file.modifiedMs) < fileIdleMsMin;
    // winston-daily-rotate-file continues app.log in app.log.1, which may never be idle.
    const isLasting = file.modifiedMs - (file.createdMs ?? file.modifiedMs) >= temporaryMsMax;
    if (isFresh && isLasting && !isCompressed && origin.endsWith(".log") && !changed.has(origin)) return "unread";
    // The file may still be copied or compressed, or be a temporary one.
    if (isFresh && (!changed.has(origin) || (isCompressed && names.has(plain)))) return "later";
    const end = await contentEndOf(files, file);
    if (end === undefined) {
      const status = await files.status(file.path);
      if (status === undefined || fileIdOf(status) !== file.id) return "later";
      if (!isCompressed) return "unread";
      // Logback gives a file a temporary name while it compresses it.
      if (isFresh && family.some((each) => each.isInFolder && each.filename.endsWith(".tmp"))) return "later";
      if (readings.get(plain)?.isInFolder) return "later";
      if (family.some((each) => hasTimeOf(file, each))) return "accounted";
      // Without the content, each file that has just disappeared accounts for one compressed file.
      if (!family.some((each) => lost.delete(each))) return "unread";
      if (!filename.endsWith(".gz")) return "accounted";
      // A gzip file is half written, damaged or unreadable.
      return isFresh ? "later" : "unread";
    }
    if (end.position === 0) {
      for (const reading of family) if (reading.position === 0 && lost.delete(reading)) break;
      return "accounted";
    }
    for (const reading of family) {
      if (!(await reading.hasBytesUpTo(end))) continue;
      lost.delete(reading);
      // The original of a copy can be truncated before it is read.
      return reading.isInFolder && reading.position < end.position ? "later" : "accounted";
    }
    return "unread";
  }
}

/** Some programs keep only the seconds. */
const hasTimeOf = (file: ListedFile, { modifiedMs = 0 }: FileReader): boolean =>
  Math.abs(file.modifiedMs - modifiedMs) < 1 || file.modifiedMs === Math.floor(modifiedMs / 1000) * 1000;

/** orders-2.csv is a file of its own if orders.csv is new, or was rotated to names of another form. */
function mayBeRotation(
  name: string,
  origin: string,
  family: readonly FileReader[],
  names: ReadonlySet<string>,
): boolean {
  const rotated = family.filter(({ isRotated }) => isRotated);
  // winston counts from app1.log, and logrotate may rotate the same log.
  const isWithoutFirst = stripCounter(name) === origin && !names.has(origin.replace(/(?=\.log$)/i, "1"));
  if (isWithoutFirst && rotated.some(({ isInFolder }) => isInFolder))
    return rotated.some(({ filename }) => stripCounter(filename) === origin);
  if (name !== stripCompressionSuffix(name) || origin.endsWith(".log")) return true;
  if (rotated.length === 0) return family.length > 0;
  return rotated.some((each) => each.isInFolder || hasSameNamingScheme(name, each.filename));
}
