/**
 * Finds the unread files that a link such as `current.log` has pointed at between two polls. They are named after the
 * link's target and are in its folder, where the source does not follow rotations.
 */
import type { FileSystem } from "@samsa/env";
import { memoize } from "../../../connector/memoize.ts";
import type { SourceProblemReporter } from "../../source-status.ts";
import { type FileGlob, fileIdOf, type ListedFile } from "../file-glob.ts";
import type { FileReader } from "../file-reader.ts";
import { contentEndOf } from "./file-contents.ts";
import { unreadRotationWarning } from "./lost-lines.ts";
import {
  hasSameNamingScheme,
  possibleOriginalNames,
  stripCompressionSuffix,
  stripRotationSuffix,
} from "./rotated-names.ts";

interface LinkChange {
  /** Any listed file can be a link. It then has the id and the times of its target. */
  readonly link: ListedFile;
  /** Files that were last written before this time were read or reported. */
  readonly sinceMs: number;
  /** The reading of the last known target, if that was another file. */
  readonly former?: FileReader;
}

interface FolderListing {
  readonly path: string;
  /** Without those that the pattern matches. */
  readonly filenames: readonly string[];
  readonly byOriginalName: ReadonlyMap<string, readonly string[]>;
}

/** Call it before the readings follow their files. */
export function findLinkChanges(listed: Iterable<ListedFile>, readings: ReadonlyMap<string, FileReader>): LinkChange[] {
  const changes: LinkChange[] = [];
  for (const link of listed) {
    const former = readings.get(link.filename);
    if (former?.modifiedMs === undefined || former.isRotated) continue;
    if (link.id !== former.id) changes.push({ link, sinceMs: former.modifiedMs, former });
    // A file of which no record is read does not show that it was copied and truncated.
    else if (former.unreadSinceMs !== undefined && link.modifiedMs > former.unreadSinceMs)
      changes.push({ link, sinceMs: former.unreadSinceMs });
    else if (link.size < former.position) changes.push({ link, sinceMs: former.modifiedMs });
  }
  return changes;
}

/** It lists each folder once, so each poll needs its own. */
export class LinkTargetCheck {
  readonly #pattern: FileGlob;
  readonly #files: FileSystem;
  readonly #readings: readonly FileReader[];
  readonly #status: SourceProblemReporter;
  readonly #listings = new Map<string, FolderListing>();
  #numberedFiles: readonly ListedFile[] | undefined;

  constructor(pattern: FileGlob, files: FileSystem, readings: readonly FileReader[], status: SourceProblemReporter) {
    this.#pattern = pattern;
    this.#files = files;
    this.#readings = readings;
    this.#status = status;
  }

  async report(change: LinkChange): Promise<void> {
    const target = await this.#findTarget(change);
    if (target === undefined) return;
    const unread: ListedFile[] = [];
    let lastKnown: string | undefined;
    for (const file of await this.#listWrittenSince(change, target)) {
      const reading = await this.#readingOf(file, change.link.filename);
      if (reading === undefined) unread.push(file);
      else if (reading === change.former) lastKnown ??= file.filename;
    }
    for (const { filename } of unread)
      if (lastKnown === undefined || !isCompressedPredecessor(filename, lastKnown))
        this.#status.addDifference(unreadRotationWarning(change.link.filename, filename));
  }

  /** A target in the pattern's folder is named as the pattern would name it. */
  async #findTarget({ link, former }: LinkChange): Promise<string | undefined> {
    const resolve = (path: string) => this.#files.realPath?.(path).catch(() => undefined);
    const { folder } = this.#pattern;
    const path = (await resolve(link.path)) ?? link.path;
    if (path !== link.path && folderOf(path).slice(0, -1) !== (await resolve(folderOf(link.path)))) return path;
    const filename = folder + baseNameOf(path);
    if (filename !== link.filename) return filename;
    // Only the id shows a hard link. Other files than logs can be replaced too often to list a large folder each time.
    if (!former?.isMissing || !former.isLog) return undefined;
    const listing = await this.#listingOf(folder);
    const isNumbered = (name: string): boolean => /\d/.test(name.slice(folder.length));
    this.#numberedFiles ??= await this.#list(listing, listing.filenames.filter(isNumbered));
    return this.#numberedFiles.find(({ id }) => id === link.id)?.filename;
  }

  /** Returns the rotations of the target, and the files that the link may have pointed at before. */
  async #listWrittenSince({ link, sinceMs, former }: LinkChange, target: string): Promise<ListedFile[]> {
    const listing = await this.#listingOf(folderOf(target));
    const rotations = new Set(listing.byOriginalName.get(target));
    let related = await this.#list(listing, rotations);
    // If a rotation explains the link's new file, the target's siblings are other logs.
    if (former !== undefined && !related.some(({ modifiedMs }) => modifiedMs >= sinceMs))
      related = await this.#list(listing, listing.filenames.filter(siblingMatcher(link.filename, target)));
    const names = new Set(related.map(({ filename }) => filename));
    return related.filter(({ filename, id, size, createdMs, modifiedMs }) => {
      if (id === link.id || size === 0 || modifiedMs < sinceMs) return false;
      if (former === undefined && modifiedMs === sinceMs) return false;
      const plain = stripCompressionSuffix(filename);
      // While a file is being compressed, its original counts.
      if (plain !== filename) return plain === target || !names.has(plain);
      // A sibling that is newer than the target is the next one.
      return rotations.has(filename) || Math.min(createdMs ?? modifiedMs, modifiedMs) <= link.modifiedMs;
    });
  }

  /** Returns the reading that has this file, or the link's reading that has its content. */
  async #readingOf(file: ListedFile, link: string): Promise<FileReader | undefined> {
    const holder = this.#readings.find(({ id }) => id === file.id);
    const family = this.#readings.filter(({ origin }) => origin === link);
    const end = holder !== undefined || family.length === 0 ? undefined : await contentEndOf(this.#files, file);
    if (end !== undefined) for (const reading of family) if (await reading.hasBytesUpTo(end)) return reading;
    return holder;
  }

  async #listingOf(folder: string): Promise<FolderListing> {
    const known = this.#listings.get(folder);
    if (known !== undefined) return known;
    const pattern = this.#pattern;
    const path = folder === pattern.folder ? await pattern.folderPath() : folder;
    const names: readonly string[] = await this.#files.list(path).catch(() => []);
    const filenames = names.map((name) => folder + name).filter((filename) => !pattern.includes(filename));
    const byOriginalName = new Map<string, string[]>();
    for (const filename of filenames)
      for (const original of possibleOriginalNames(filename))
        memoize(byOriginalName, original, (): string[] => []).push(filename);
    const listing = { path, filenames, byOriginalName };
    this.#listings.set(folder, listing);
    return listing;
  }

  /** A link can lead out of the allowed folders, so these files are only compared, and must never become records. */
  async #list(listing: FolderListing, filenames: Iterable<string>): Promise<ListedFile[]> {
    const found: ListedFile[] = [];
    for (const filename of filenames) {
      const path = listing.path + baseNameOf(filename);
      const status = await this.#files.status(path).catch(() => undefined);
      if (status === undefined || status.isDirectory || status.isSpecial) continue;
      found.push({ ...status, path, filename, id: fileIdOf(status) });
    }
    return found;
  }
}

/** With its last slash. */
const folderOf = (path: string): string => path.replace(/[^/\\]*$/, "");

const baseNameOf = (path: string): string => path.slice(folderOf(path).length);

/** Siblings differ only in numbers, and keep those of their link: `web1.log` never points at `web2-20260131.log`. */
function siblingMatcher(link: string, target: string): (filename: string) => boolean {
  const targetName = baseNameOf(target);
  const numbered = /^.*\d/.exec(baseNameOf(link))?.[0];
  const hasNumber =
    numbered !== undefined && targetName.startsWith(numbered) && /\D/.test(targetName.charAt(numbered.length));
  const start = hasNumber ? targetName.slice(0, numbered.length + 1) : targetName.replace(/[\d.].*/s, "");
  const prefix = folderOf(target) + start;
  const original = stripRotationSuffix(target);
  // The prefix is compared first, because thousands of links can change at once.
  return (name) =>
    name.startsWith(prefix) && hasSameNamingScheme(stripRotationSuffix(stripCompressionSuffix(name)), original);
}

/** The kubelet compresses a file at the next rotation, which gives it a new time. Only its name shows its age. */
function isCompressedPredecessor(filename: string, other: string): boolean {
  const dateOf = (name: string): string => /[._-](20\d\d-?\d\d-?\d\d[\d_T-]*)[^/\\]*$/.exec(name)?.[1] ?? "";
  const [date, otherDate] = [dateOf(filename), dateOf(other)];
  return filename !== stripCompressionSuffix(filename) && date.length === otherDate.length && date < otherDate;
}
