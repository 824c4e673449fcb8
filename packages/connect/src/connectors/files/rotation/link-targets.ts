/** Finds the files that a link such as `current.log` has pointed at between two polls. */
import type { FileSystem } from "@samsa/env";
import { type FileGlob, fileIdOf, type ListedFile } from "../file-glob.ts";
import type { FileReader } from "../file-reader.ts";
import { contentEndOf } from "./file-contents.ts";
import { unreadRotationWarning } from "./lost-lines.ts";
import { hasSameNamingScheme, stripCompressionSuffix, stripRotationSuffix } from "./rotated-names.ts";

interface Options {
  readonly pattern: FileGlob;
  readonly files: FileSystem;
  readonly readings: readonly FileReader[];
}

/** A link has the id of its target. `lost`: the readings whose files a poll has not found again. */
export async function skippedTargetWarnings(
  lost: readonly FileReader[],
  listed: ReadonlyMap<string, ListedFile>,
  { pattern, files, readings }: Options,
): Promise<string[]> {
  const warnings: string[] = [];
  let others: readonly ListedFile[] | undefined;
  for (const reading of lost) {
    const link = listed.get(reading.filename);
    if (link?.id === undefined || link.id === reading.id) continue;
    if (reading.isRotated || reading.modifiedMs === undefined) continue;
    const { id } = link;
    warnings.push(...(await rotatedTargetWarnings(link, files, reading.modifiedMs, readings)));
    // Other files can be replaced too often to list a large folder each time.
    if (!reading.isLog) continue;
    others ??= await listNumberedFiles(pattern);
    const target = others.find((file) => file.id === id);
    if (target === undefined) continue;
    for (const file of others) {
      if (file.id === id || file.size === 0 || file.modifiedMs < reading.modifiedMs) continue;
      const plain = stripCompressionSuffix(file.filename);
      if (!hasSameNamingScheme(stripRotationSuffix(plain), stripRotationSuffix(target.filename))) continue;
      if (readings.some((each) => each.id === file.id)) continue;
      // A file that is newer than the target is the next one.
      const begunMs = Math.min(file.createdMs ?? file.modifiedMs, file.modifiedMs);
      if (plain === file.filename && begunMs > target.modifiedMs) continue;
      // While a file is being compressed, its original counts.
      if (others.some((each) => each.filename === plain && each !== file)) continue;
      const end = plain === file.filename ? undefined : await contentEndOf(files, file);
      if (end === undefined || !(await reading.hasBytesUpTo(end)))
        warnings.push(unreadRotationWarning(reading.filename, file.filename));
    }
  }
  return warnings;
}

/**
 * A link into another folder, as in Kubernetes, has its rotations there. Those that were written after `sinceMs` count.
 * `readings`: undefined if the link is new. Otherwise a compressed file may be one that was read, and does not count.
 */
export async function rotatedTargetWarnings(
  link: ListedFile,
  files: FileSystem,
  sinceMs: number,
  readings?: readonly FileReader[],
): Promise<string[]> {
  const resolve = (path: string) => files.realPath?.(path).catch(() => undefined);
  const folderOf = (path: string): string => path.replace(/[/\\][^/\\]*$/, "");
  const target = await resolve(link.path);
  if (target === undefined || target === link.path) return [];
  const folder = folderOf(target);
  if (folder === (await resolve(folderOf(link.path)))) return [];
  const warnings: string[] = [];
  for (const name of await files.list(folder).catch(() => [])) {
    const path: string = target.slice(0, folder.length + 1) + name;
    const plain = readings ? path : stripCompressionSuffix(path);
    if (!plain.startsWith(target) || !/^[._-]\d[\d._T-]*$/.test(plain.slice(target.length))) continue;
    const status = await files.status(path).catch(() => undefined);
    if (status === undefined || status.size === 0 || status.modifiedMs <= sinceMs) continue;
    if (!readings?.some(({ id }) => id === fileIdOf(status))) warnings.push(unreadRotationWarning(link.filename, path));
  }
  return warnings;
}

/** Leaves out the files that the pattern matches, and those that cannot be listed. */
async function listNumberedFiles(pattern: FileGlob): Promise<ListedFile[]> {
  const found: ListedFile[] = [];
  for (const name of await pattern.namesInFolder().catch(() => [])) {
    if (pattern.includes(name) || !/\d/.test(name.slice(pattern.folder.length))) continue;
    const file = (await pattern.list([name]).catch(() => undefined))?.get(name);
    if (file !== undefined) found.push(file);
  }
  return found;
}
