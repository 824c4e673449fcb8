/**
 * Finds the files that are no longer under their names.
 *
 * Invariant: a reading only continues in a file that begins with the bytes that it has read, and no two in the same.
 */

import type { SourceContext } from "../../../connector/index.ts";
import type { ListedFile } from "../file-glob.ts";
import { type FileReader, fileIdleMsMin } from "../file-reader.ts";
import { type FilePosition, TailedFile } from "../followed-file.ts";
import {
  guessOriginalName,
  isRotatedFileName,
  renameCopyNameOf,
  rotatedNameMatcher,
  stripRotationSuffix,
} from "./rotated-names.ts";

/** A file that begins with so many bytes of another one is its copy. */
const comparedBytes = 4096;

export interface RotatedFileMatch {
  readonly reading: FileReader;
  readonly file: ListedFile;
  readonly at: FilePosition;
  /** Another reading has the file: the task had stopped before it had stored all offsets of a rotation. */
  readonly isOutdated: boolean;
}

/**
 * `taken`: the names of the files whose readings stay. `isIncluded`: whether the setting names a file.
 * `sinceMs`: when the connector first looked for files.
 */
export async function findRotatedFiles(
  displaced: readonly FileReader[],
  files: ReadonlyMap<string, ListedFile>,
  taken: ReadonlySet<string>,
  { isIncluded, sinceMs }: { readonly isIncluded: (filename: string) => boolean; readonly sinceMs: number },
): Promise<readonly RotatedFileMatch[]> {
  const byId = Map.groupBy(files.values(), ({ id }) => id);
  const byUnrotatedName = Map.groupBy(files.values(), ({ filename }) => stripRotationSuffix(filename));
  const byGuessedName = Map.groupBy(files.values(), ({ filename }) => guessOriginalName(filename));
  const withId = ({ id }: FileReader): ListedFile[] => (id === undefined ? [] : (byId.get(id) ?? []));
  const renamed = (reading: FileReader): ListedFile[] =>
    withId(reading).filter(
      ({ filename, createdMs }) =>
        isRotatedFileName(filename, reading.origin) ||
        (isIncluded(filename) && (createdMs !== undefined || reading.isOpen)),
    );
  // Editors and rsync replace a file by a longer copy, and some keep the original as a backup.
  const saved = async (reading: FileReader): Promise<ListedFile[]> => {
    const file = files.get(reading.filename);
    if (file === undefined) return [];
    if (reading.position > 0 && reading.unreadSinceMs === undefined) return [file];
    // Only its unfinished first record identifies a file of which no record is read.
    return reading.isOpen && reading.behindBytes > 0 && !(await reading.hasRestOutside(file)) ? [file] : [];
  };
  const setAside = (reading: FileReader): ListedFile[] =>
    reading.hasContent && files.has(reading.filename)
      ? withId(reading).filter(({ filename }) => rotatedNameMatcher([reading.origin])(filename))
      : [];
  // logrotate's copytruncate and renamecopy, or a rotation before the offset had an id.
  const copied = ({ filename, origin, hasContent, unreadSinceMs }: FileReader): ListedFile[] => {
    const name = filename === renameCopyNameOf(origin) ? origin : filename;
    const original = stripRotationSuffix(name);
    // A rotated file that is missing has expired.
    const canHaveCopy = hasContent && (files.has(filename) || name === original);
    const family = canHaveCopy ? (byUnrotatedName.get(original) ?? []) : [];
    if (unreadSinceMs === undefined) return family;
    // All these files have the same CSV header, so only the time identifies the copy.
    return family
      .filter((file) => file.filename !== filename && file.modifiedMs >= unreadSinceMs)
      .sort((a, b) => a.modifiedMs - b.modifiedMs);
  };
  // A name such as app.1.log can be another program's, so it must be the only copy from before a truncation.
  const numbered = async (reading: FileReader): Promise<ListedFile[]> => {
    const original = files.get(reading.filename);
    if (original === undefined || original.id !== reading.id || reading.unreadSinceMs !== undefined) return [];
    const copies: ListedFile[] = [];
    for (const file of reading.hasContent ? (byGuessedName.get(reading.filename) ?? []) : []) {
      const isInTime = file.modifiedMs > sinceMs && file.modifiedMs <= original.modifiedMs;
      if (isInTime && (await reading.positionIn(file)) !== undefined) copies.push(file);
    }
    return copies.length === 1 ? copies : [];
  };
  // The task has stopped after it had stored the offset of the copy.
  const copiedBefore = (reading: FileReader): ListedFile[] => copied(reading);

  const moves = new Map<FileReader, RotatedFileMatch>();
  const names = new Set(taken);
  for (const candidatesOf of [renamed, saved, setAside, copied, copiedBefore, numbered]) {
    for (const reading of displaced.toSorted((a, b) => b.position - a.position)) {
      if (moves.has(reading)) continue;
      for (const file of await candidatesOf(reading)) {
        const isOutdated = names.has(file.filename);
        if (moves.has(reading) || (isOutdated && candidatesOf !== renamed && candidatesOf !== copiedBefore)) continue;
        const at = await reading.positionIn(file);
        if (at === undefined) continue;
        moves.set(reading, { reading, file, at, isOutdated });
        names.add(file.filename);
      }
    }
  }
  return inSafeOrder([...moves.values()]);
}

/** With an offset without an id, the file is recognized by its content. Only those with its name or size are compared. */
export async function findRenamedFile(
  reading: FileReader,
  files: readonly ListedFile[],
): Promise<ListedFile | undefined> {
  if (reading.id !== undefined) return files.find(({ id }) => id === reading.id);
  const stem = reading.filename.replace(/^.*[/\\]|\.[^./\\]*$/g, "");
  for (const file of reading.hasContent ? files : []) {
    if (file.size < reading.position || (file.size > reading.position && !file.filename.includes(stem))) continue;
    if ((await reading.positionIn(file).catch(() => undefined)) !== undefined) return file;
  }
  return undefined;
}

/** An offset is stored under its new name before another one replaces it under its old name. */
function inSafeOrder(moves: readonly RotatedFileMatch[]): RotatedFileMatch[] {
  const byOldName = new Map(moves.map((move) => [move.reading.filename, move]));
  const ordered: RotatedFileMatch[] = [];
  const add = (move: RotatedFileMatch | undefined): void => {
    if (move === undefined || !byOldName.delete(move.reading.filename)) return;
    add(byOldName.get(move.file.filename));
    ordered.push(move);
  };
  for (const move of moves) add(move);
  return ordered;
}

/** logrotate truncates or deletes the original next, and its reading then continues in the copy. */
export async function isFreshCopy(
  file: ListedFile,
  files: ReadonlyMap<string, ListedFile>,
  readings: ReadonlyMap<string, FileReader>,
  context: Pick<SourceContext<never>, "clock" | "files">,
): Promise<boolean> {
  const isGuessed = stripRotationSuffix(file.filename) === file.filename;
  const name = (isGuessed ? guessOriginalName : stripRotationSuffix)(file.filename);
  const renamed = name !== file.filename && readings.get(renameCopyNameOf(name))?.origin === name;
  const original = (renamed ? files.get(renameCopyNameOf(name)) : undefined) ?? files.get(name);
  if (original === undefined || original === file || !readings.get(original.filename)?.hasContent) return false;
  // The log of another program may never be idle.
  const copiedMs = isGuessed ? (file.createdMs ?? 0) : file.modifiedMs;
  if (Math.abs(context.clock.nowMs() - copiedMs) >= fileIdleMsMin) return false;
  const headOf = async (listed: ListedFile): Promise<Buffer> => {
    const opened = await TailedFile.open(context.files, listed);
    return opened.read(0, Math.min(file.size, comparedBytes)).finally(() => opened.close());
  };
  return (await headOf(file)).equals(await headOf(original));
}
