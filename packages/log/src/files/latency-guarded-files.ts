/**
 * The small file operations of loading and rolling, of which a start makes tens of thousands: synchronous while the
 * directory is fast, where each takes a few microseconds; otherwise in the thread pool, where each takes forty, but
 * several partitions are loaded in parallel.
 */

import { completed, type FileStatus } from "@samsa/env";
import type { StorageContext } from "../storage-context.ts";
import type { CachedFileHandle } from "./file-cache.ts";

type Context = Pick<StorageContext, "world" | "disk">;

/** Throws or rejects with `FileSystemError`, as do all functions here. */
export function listWithLatencyGuard({ world: { files }, disk }: Context, path: string): string[] | Promise<string[]> {
  return disk.isQuick(0) ? disk.timed(0, () => files.listNow(path)) : files.list(path);
}

/** Returns undefined if the path does not exist. */
export function statWithLatencyGuard(
  { world: { files }, disk }: Context,
  path: string,
): FileStatus | undefined | Promise<FileStatus | undefined> {
  return disk.isQuick(0) ? disk.timed(0, () => files.statusNow(path)) : files.status(path);
}

/** Reads a small file. */
export function readWithLatencyGuard({ world: { files }, disk }: Context, path: string): Buffer | Promise<Buffer> {
  return disk.isQuick(0) ? disk.timed(0, () => files.readWholeNow(path)) : files.readWhole(path);
}

/** Fills `target` from `position` on, and returns the number of bytes read. */
export function readWithLatencyGuardAt(
  { disk }: Context,
  file: CachedFileHandle,
  target: Buffer,
  position: number,
): number | Promise<number> {
  if (disk.isQuick(target.length)) return disk.timed(target.length, () => file.now().readNow(target, position));
  return new Promise((resolve, reject) => {
    file.pin().read(target, position, (error, bytesRead) => {
      file.unpin();
      if (error === undefined) resolve(bytesRead);
      else reject(error);
    });
  });
}

/** Like the file system's `replace`. */
export function replaceWithLatencyGuard(
  { world: { files }, disk }: Context,
  path: string,
  content: string,
  options: { readonly nameLater?: boolean } = {},
): Promise<void> {
  return files.replace(path, content, { ...options, quickly: disk.isQuick(0) });
}

/**
 * Creates or overwrites a small file, without a sync. It is not truncated to zero bytes first: ext4 would then write it
 * to disk when it is closed, behind all other writeback.
 */
export async function overwriteWithLatencyGuard(
  { world: { files }, disk }: Context,
  path: string,
  content?: Buffer,
): Promise<void> {
  const length = content?.length ?? 0;
  const isQuick = disk.isQuick(length);
  const file = isQuick ? disk.timed(0, () => files.openNow(path, "write")) : await files.open(path, "write");
  try {
    if (file.sizeNow() > length) await file.truncate(length);
    if (content === undefined) return;
    if (isQuick) disk.timed(length, () => file.writeNow([content], 0));
    else await completed((done) => file.write([content], 0, done));
  } finally {
    file.closeNow();
  }
}
