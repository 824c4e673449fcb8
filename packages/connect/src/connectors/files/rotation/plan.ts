/**
 * Decides which file each offset continues in, and which files are new. It changes nothing and opens no file: where
 * names, ids and times cannot decide, it yields a question about contents, and gets the answer.
 *
 * Invariant: an offset only continues in a file that begins with the bytes that were read, and no two in the same.
 */

import type { ListedFile } from "../file-glob.ts";
import { type FileReader, fileIdleMsMin } from "../file-reader.ts";
import {
  guessOriginalName,
  hasSameNamingScheme,
  isRotatedFileName,
  renameCopyNameOf,
  rotatedNameMatcher,
  stripRotationSuffix,
} from "./rotated-names.ts";

type Identity = "filename" | "origin" | "id" | "hasContent";
type State = "position" | "behindBytes" | "unreadSinceMs" | "isMissing" | "isUnused" | "isOpen" | "wasSeen";
export type FileOffset = Readonly<Pick<FileReader, Identity | State>>;

export interface Listing {
  readonly files: ReadonlyMap<string, ListedFile>;
  /** Whether `files` also has the files that `Plan.relatedTo` has asked for. */
  readonly hasRelated: boolean;
  /** Whether it is time to look for later rotations of the logs that have no successor. */
  readonly isSearchDue: boolean;
  readonly nowMs: number;
  /** When the connector first looked for files. */
  readonly sinceMs: number;
  /** Whether the setting names the file. */
  readonly includes: (filename: string) => boolean;
  /** Whether the file also belongs to this task. */
  readonly isOwn: (filename: string) => boolean;
}

export type Question<Offset> = { readonly file: ListedFile } & (
  | { readonly type: "begins with read bytes" | "lacks unread bytes"; readonly offset: Offset }
  | { readonly type: "begins like"; readonly original: ListedFile }
  | { readonly type: "is read"; readonly offsets: readonly Offset[] }
);
type Asking<Offset, Result> = Generator<Question<Offset>, Result, boolean>;

export interface Match<Offset> {
  readonly offset: Offset;
  readonly file: ListedFile;
  /** Another offset has the file: the task had stopped before it had stored all offsets of a rotation. */
  readonly isOutdated?: boolean;
}

export interface Plan<Offset> {
  /** If not empty, list the files whose names resemble these, and plan again. */
  readonly relatedTo: string[];
  readonly stays: Match<Offset>[];
  /** Their files have offsets under other names. */
  readonly duplicates: Offset[];
  /** In the order in which they must be stored. */
  readonly moves: Match<Offset>[];
  /** Their files are gone or overwritten. */
  readonly lost: Offset[];
  /** Rotated files that were never seen under their original names. */
  readonly rotated: { readonly file: ListedFile; readonly origin: string }[];
  readonly added: ListedFile[];
}

/** By the names of the files that have offsets. */
type Holders = Map<string, Pick<FileOffset, "origin" | "id" | "hasContent">>;

export function* plan<Offset extends FileOffset>(
  offsets: readonly Offset[],
  listing: Listing,
): Asking<Offset, Plan<Offset>> {
  const { files } = listing;
  const { stays, duplicates, displaced } = yield* compareInPlace(offsets, files);
  const result: Plan<Offset> = { relatedTo: [], stays, duplicates, moves: [], lost: [], rotated: [], added: [] };
  const isSearching = listing.isSearchDue && displaced.length === 0;
  const orphans = isSearching ? stays.filter(({ offset }) => !files.has(offset.origin)) : [];
  const relatedTo = [...displaced, ...orphans.map(({ offset }) => offset)].map(({ origin }) => origin);
  if (relatedTo.length > 0 && !listing.hasRelated) return { ...result, relatedTo };

  const moves = displaced.length === 0 ? [] : yield* findMoves(displaced, stays, listing);
  const moved = new Set(moves.map(({ offset }) => offset));
  const holders: Holders = new Map();
  for (const { offset, file, isOutdated } of [...stays, ...moves])
    if (!isOutdated) holders.set(file.filename, { origin: offset.origin, id: file.id, hasContent: offset.hasContent });

  function* addRotated(file: ListedFile, earlier: Match<Offset>): Asking<Offset, void> {
    const { origin } = earlier.offset;
    if (holders.has(file.filename) || !isLaterRotation(file, earlier, listing)) return;
    if (yield* isFreshCopy<Offset>(file, holders, listing)) return;
    result.rotated.push({ file, origin });
    if (file.id !== undefined) holders.set(file.filename, { origin, id: file.id, hasContent: false });
  }
  for (const move of moves.filter(({ offset, file }) => file.filename !== offset.origin))
    for (const file of files.values()) yield* addRotated(file, move);
  // With logrotate's nocreate, a log can be created and rotated to a new name while no followed file moves.
  for (const [origin, family] of Map.groupBy(orphans, ({ offset }) => offset.origin)) {
    const newest = family.reduce((a, b) => (a.file.modifiedMs < b.file.modifiedMs ? b : a));
    for (const file of files.values()) {
      const { filename, modifiedMs } = file;
      if (listing.includes(filename) || !isRotatedFileName(filename, origin)) continue;
      // The file may still be copied, or be a temporary one.
      if (modifiedMs <= newest.file.modifiedMs || Math.abs(listing.nowMs - modifiedMs) < fileIdleMsMin) continue;
      if (!(yield { type: "is read", file, offsets: family.map(({ offset }) => offset) }))
        yield* addRotated(file, newest);
    }
  }

  const ids = new Set(Array.from(holders.values(), ({ id }) => id));
  for (const file of files.values()) {
    if (holders.has(file.filename) || !listing.isOwn(file.filename)) continue;
    // The file has two names, or was renamed while the folder was listed.
    if ((file.id !== undefined && ids.has(file.id)) || (yield* isFreshCopy<Offset>(file, holders, listing))) continue;
    result.added.push(file);
    ids.add(file.id);
  }
  return { ...result, moves, lost: displaced.filter((offset) => !moved.has(offset)) };
}

/** `displaced`: the offsets whose files have changed their names or their contents. */
function* compareInPlace<Offset extends FileOffset>(
  offsets: readonly Offset[],
  files: Listing["files"],
): Asking<Offset, Pick<Plan<Offset>, "stays" | "duplicates"> & { readonly displaced: Offset[] }> {
  const byName = new Map(offsets.map((offset) => [offset.filename, offset]));
  const byId = new Map(Array.from(files.values(), (file) => [file.id, file]));
  const [stays, duplicates, displaced]: [Match<Offset>[], Offset[], Offset[]] = [[], [], []];
  const stayingIds = new Set<string | undefined>();
  for (const offset of offsets.filter(({ isUnused }) => !isUnused)) {
    const { filename, origin, id } = offset;
    const file = files.get(filename);
    if (file === undefined) {
      // A missing file can return under another name. Without a creation time, only an open file keeps its id.
      const returned = byId.get(id);
      const holder = returned && byName.get(returned.filename);
      const isUnclaimed = returned?.createdMs !== undefined && (holder?.id !== id || holder?.isMissing === true);
      if (!offset.isMissing || isUnclaimed || (offset.isOpen && returned !== undefined)) displaced.push(offset);
      continue;
    }
    // The task has stopped after it had stored this file's offset under the name of a link to it.
    const isLinked = id !== undefined && [file, files.get(origin), byName.get(origin)].every((each) => each?.id === id);
    // While the original name had no file, there may have been further rotations.
    const isOriginBack = files.has(origin) && byName.get(origin)?.isUnused === true;
    if (isLinked && filename !== origin && !offset.wasSeen) duplicates.push(offset);
    else if (isOriginBack || (id ?? file.id) !== file.id || !(yield { type: "begins with read bytes", offset, file }))
      displaced.push(offset);
    // Offsets without ids can belong to a link and to its target.
    else if (id === undefined && file.id !== undefined && stayingIds.has(file.id)) duplicates.push(offset);
    else {
      stays.push({ offset, file });
      stayingIds.add(file.id);
    }
  }
  return { stays, duplicates, displaced };
}

function* findMoves<Offset extends FileOffset>(
  displaced: readonly Offset[],
  stays: readonly Match<Offset>[],
  { files, includes, sinceMs }: Listing,
): Asking<Offset, Match<Offset>[]> {
  const byId = Map.groupBy(files.values(), ({ id }) => id);
  const byUnrotatedName = Map.groupBy(files.values(), ({ filename }) => stripRotationSuffix(filename));
  const byGuessedName = Map.groupBy(files.values(), ({ filename }) => guessOriginalName(filename));
  const withId = ({ id }: Offset): ListedFile[] => (id === undefined ? [] : (byId.get(id) ?? []));
  const renamed = (offset: Offset): ListedFile[] =>
    withId(offset).filter(
      ({ filename, createdMs }) =>
        isRotatedFileName(filename, offset.origin) ||
        (includes(filename) && (createdMs !== undefined || offset.isOpen)),
    );
  // Editors and rsync replace a file by a longer copy, and some keep the original as a backup.
  function* saved(offset: Offset): Asking<Offset, ListedFile[]> {
    const file = files.get(offset.filename);
    if (file === undefined) return [];
    if (offset.position > 0 && offset.unreadSinceMs === undefined) return [file];
    // Only its unfinished first record identifies a file of which no record is read.
    if (!offset.isOpen || offset.behindBytes === 0) return [];
    return (yield { type: "lacks unread bytes", offset, file }) ? [] : [file];
  }
  const setAside = (offset: Offset): ListedFile[] =>
    offset.hasContent && files.has(offset.filename)
      ? withId(offset).filter(({ filename }) => rotatedNameMatcher([offset.origin])(filename))
      : [];
  // logrotate's copytruncate and renamecopy, or a rotation before the offset had an id.
  const copied = ({ filename, origin, hasContent, unreadSinceMs }: Offset): ListedFile[] => {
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
  // The task has stopped after it had stored the offset of the copy.
  const copiedBefore = (offset: Offset): ListedFile[] => copied(offset);
  // A name such as app.1.log can be another program's, so it must be the only copy from before a truncation.
  function* numbered(offset: Offset): Asking<Offset, ListedFile[]> {
    const original = files.get(offset.filename);
    if (original === undefined || original.id !== offset.id || offset.unreadSinceMs !== undefined) return [];
    const copies: ListedFile[] = [];
    for (const file of offset.hasContent ? (byGuessedName.get(offset.filename) ?? []) : []) {
      const isInTime = file.modifiedMs > sinceMs && file.modifiedMs <= original.modifiedMs;
      if (isInTime && (yield { type: "begins with read bytes", offset, file })) copies.push(file);
    }
    return copies.length === 1 ? copies : [];
  }

  const moves = new Map<string, Match<Offset>>();
  const taken = new Set(stays.map(({ file }) => file.filename));
  for (const rule of [renamed, saved, setAside, copied, copiedBefore, numbered]) {
    for (const offset of displaced.toSorted((a, b) => b.position - a.position)) {
      const candidates = moves.has(offset.filename) ? [] : rule(offset);
      for (const file of Array.isArray(candidates) ? candidates : yield* candidates) {
        const isOutdated = taken.has(file.filename);
        if (isOutdated && rule !== renamed && rule !== copiedBefore) continue;
        if (!(yield { type: "begins with read bytes", offset, file })) continue;
        moves.set(offset.filename, { offset, file, isOutdated });
        taken.add(file.filename);
        break;
      }
    }
  }
  // An offset is stored under its new name before another one replaces it under its old name.
  const ordered: Match<Offset>[] = [];
  const add = (move: Match<Offset> | undefined): void => {
    if (move === undefined || !moves.delete(move.offset.filename)) return;
    add(moves.get(move.file.filename));
    ordered.push(move);
  };
  for (const move of moves.values()) add(move);
  return ordered;
}

function isLaterRotation(file: ListedFile, earlier: Match<FileOffset>, { files, includes }: Listing): boolean {
  const { filename, id } = file;
  const { origin } = earlier.offset;
  if (filename === origin || file.modifiedMs < earlier.file.modifiedMs) return false;
  // The original name can be a link to this file.
  if (id !== undefined && id === files.get(origin)?.id) return false;
  if (stripRotationSuffix(filename) === origin) return true;
  // A name such as app-1.log can be another program's, unless this file is rotated to such names.
  return (
    isRotatedFileName(filename, origin) && !includes(filename) && hasSameNamingScheme(filename, earlier.file.filename)
  );
}

/** logrotate truncates or deletes the original next, and its offset then continues in the copy. */
function* isFreshCopy<Offset>(file: ListedFile, holders: Holders, { files, nowMs }: Listing): Asking<Offset, boolean> {
  const isGuessed = stripRotationSuffix(file.filename) === file.filename;
  const name = (isGuessed ? guessOriginalName : stripRotationSuffix)(file.filename);
  const isRenamed = name !== file.filename && holders.get(renameCopyNameOf(name))?.origin === name;
  const original = files.get(isRenamed ? renameCopyNameOf(name) : name);
  if (original === undefined || original === file || !holders.get(original.filename)?.hasContent) return false;
  // The log of another program may never be idle.
  const copiedMs = isGuessed ? (file.createdMs ?? 0) : file.modifiedMs;
  return Math.abs(nowMs - copiedMs) < fileIdleMsMin && (yield { type: "begins like", file, original });
}
