/** The messages for lines that may be missing or doubled, because a file has left no trace that can be followed. */

import type { ListedFile } from "../file-glob.ts";
import type { FileReader } from "../file-reader.ts";
import {
  isCompressedFileName,
  isRotatedFileName,
  possibleOriginalNames,
  rotatedNameMatcher,
  stripRotationSuffix,
} from "./rotated-names.ts";

/** A log that disappears after this time without a new line has probably expired, unless a new file has its name. */
const expiredLogMsMin = 3_600_000;
const advice = "If they exist in another file, add that to the connector's files.";

/**
 * For a reading whose file is gone or overwritten, and not open. Returns undefined if the file was read to its end and
 * no more lines were expected. `isSuperseded`: the file was rotated, and its writer has begun the next one.
 */
export function lostLinesWarning(
  reading: FileReader,
  files: ReadonlyMap<string, ListedFile>,
  isSuperseded: boolean,
  unwatchedMs: number,
): string | undefined {
  const { filename, origin, position } = reading;
  const names = [...files.keys()];
  const isReplaced = !reading.isRotated && files.has(filename);
  const isRelated = rotatedNameMatcher([origin]);
  const compressed = isReplaced
    ? names.find((name) => isRelated(name) && isCompressedFileName(name, origin))
    : undefined;
  if (compressed !== undefined)
    return `${filename} was rotated and compressed before its end was seen. Lines after byte ${position} of the old file are not read; look for them in files such as ${compressed}. The files that were rotated after it are only read if the pattern matches them. logrotate's delaycompress avoids this for one rotation.`;
  const event = files.has(filename) ? "was replaced or truncated" : "was deleted or moved";
  if (reading.isBehind) return unreadRestWarning(reading, event);
  if (isSuperseded) return undefined;
  // Offsets without an id do not record deletions, so a file that has left no trace may be gone for long.
  const isCurrentLog = /(?:^|[/\\])[^\d/\\]*\.log$/i.test(filename);
  const hasTrace = (): boolean =>
    files.has(filename) || names.some((name) => isRelated(name) && possibleOriginalNames(name).includes(filename));
  if (reading.id === undefined && (reading.wasSeen || !(isCurrentLog || hasTrace()))) return undefined;
  if (!reading.wasSeen)
    return `${filename} ${event} while the connector was stopped. If it had lines after byte ${position}, they are not read. Files that had this name in between may be unread too. ${advice}`;
  const isTruncated = files.get(filename)?.id === reading.id;
  if (!isTruncated && reading.isLog && (files.has(filename) || reading.unchangedMs < expiredLogMsMin))
    return `${filename} ${event} while it was not open, because the task has too many files. If it had lines after byte ${position}, they are not read. ${advice}`;
  const isExpired = !files.has(filename) && reading.unchangedMs >= expiredLogMsMin && unwatchedMs < unwatchedMsMin;
  if (isExpired) return undefined;
  // One text covers all others, so that a cleanup does not displace other reports.
  if (!isTruncated)
    return "Files were deleted, moved or replaced while they were not open, because the task has too many files. Lines that were added in their last moment are not read. The worker's log names the files. Remove finished files sooner, or raise tasks.max.";
  if (!(reading.hasGrown || names.some((name) => isRotationOf(name, origin))))
    return reading.unreadSinceMs === undefined
      ? `${filename} was rewritten in place, and is read from the start. Lines that it had before are read twice. Write to another name, and then rename the file.`
      : undefined;
  return `${filename} was truncated, and no copy has all ${position} bytes that were read. Lines that were written just before may be missing, and a shorter copy that matches the pattern is read again. Rotate by renaming, not with copytruncate.`;
}

/** A log is hardly rotated twice within this time. */
const unwatchedMsMin = 10_000;

/** Rotated files that are moved to another folder or deleted leave no trace of how many there were. */
export function unwatchedRotationWarning(
  { filename, isLog, isRotated }: FileReader,
  isReplaced: boolean,
  unwatchedMs: number,
): string | undefined {
  if (isRotated || unwatchedMs < unwatchedMsMin || !(isLog || isReplaced)) return undefined;
  return `${filename} was replaced, moved or deleted while the connector was behind for ${Math.round(unwatchedMs / 1000)} seconds. It is read to its end, but if it was rotated more than once in that time, the later files are not read. Keep rotated files uncompressed in the same folder.`;
}

export const unreadRestWarning = ({ filename, position }: FileReader, event: string): string =>
  `${filename} ${event} before its lines after byte ${position} were read. ${advice}`;

export const duplicateCopyWarning = ({ filename, position }: FileReader, copy: string): string =>
  `${filename} was copied to ${copy}, which was found before the truncation, so its first ${position} bytes are read twice. Rotate by renaming. If the pattern matches the copies, leave them out.`;

export const duplicateLinesWarning = ({ filename, position, id }: FileReader, renamed: string): string =>
  id === undefined
    ? `If ${filename} was renamed to ${renamed}, its first ${position} bytes are read twice, because its offset has no file id. Otherwise its lines after them are not read.`
    : `${filename} was renamed to ${renamed}, which belongs to another task, so its first ${position} bytes are read twice. Use tasks.max=1, or a pattern that leaves such names out.`;

export const halfWrittenFileWarning = ({ filename, position }: FileReader): string =>
  `${filename} was created again and found half written, so its first ${position} bytes are read twice. Write to another name, and then rename the file.`;

/** One text covers all files, so that they do not displace other reports. */
export const unseenFilesWarning =
  "Files came and went between two polls, or were written to after they were deleted and closed. Those lines are not read. The worker's log names the files. Delete files only after they are read and their writers have ended, and choose a pattern that leaves temporary files out.";

export const linkedFileWarning = (filename: string, other: string): string =>
  `${filename} and ${other} are the same file and belong to different tasks, so its lines are read twice. Use tasks.max=1, or a pattern that leaves links out.`;

export const unfinishedFileWarning = (filename: string): string =>
  `${filename} was replaced, and the connector stopped while it read the rest of the old file. Those lines are missing. ${advice}`;

export const unreadRotationWarning = (filename: string, rotated: string): string =>
  `If ${rotated} is a rotated ${filename}, some or all of its lines are missing, because it was rotated before they were read. Add them to the connector's files then.`;

const isRotationOf = (filename: string, origin: string): boolean =>
  filename !== origin &&
  (stripRotationSuffix(filename) === origin ||
    isRotatedFileName(filename, origin) ||
    isCompressedFileName(filename, origin));
