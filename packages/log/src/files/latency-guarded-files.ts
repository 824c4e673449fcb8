/**
 * The small file operations of loading a partition, of which a start makes tens of thousands: synchronous while the
 * directory is fast, where each takes a few microseconds; otherwise in the thread pool, where each takes forty, but
 * several partitions are loaded in parallel.
 */
import type { FileStatus } from "@samsa/env";
import type { StorageContext } from "../storage-context.ts";

type Context = Pick<StorageContext, "world" | "pace">;

/** Throws or rejects with `FileSystemError`, as do all functions here. */
export function listWithLatencyGuard({ world: { files }, pace }: Context, path: string): string[] | Promise<string[]> {
  return pace.isQuick(0) ? pace.timed(0, () => files.listNow(path)) : files.list(path);
}

/** Returns undefined if the path does not exist. */
export function statWithLatencyGuard(
  { world: { files }, pace }: Context,
  path: string,
): FileStatus | undefined | Promise<FileStatus | undefined> {
  return pace.isQuick(0) ? pace.timed(0, () => files.statusNow(path)) : files.status(path);
}

/** Reads a small file. */
export function readWithLatencyGuard({ world: { files }, pace }: Context, path: string): Buffer | Promise<Buffer> {
  return pace.isQuick(0) ? pace.timed(0, () => files.readWholeNow(path)) : files.readWhole(path);
}

/** Like the file system's `replace`. */
export function replaceWithLatencyGuard(
  { world: { files }, pace }: Context,
  path: string,
  content: string,
  options: { readonly nameLater?: boolean } = {},
): Promise<void> {
  return files.replace(path, content, { ...options, quickly: pace.isQuick(0) });
}
