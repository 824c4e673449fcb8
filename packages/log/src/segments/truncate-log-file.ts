/**
 * Truncates a segment's log file. If batches that were sent as a range are removed, the file is replaced by a copy of
 * its first batches: sockets may still refer to their pages, which a truncation in place would fill with zeros and then
 * with other batches. Only the leftovers of a failed write, which nobody has read, are truncated elsewhere.
 *
 * Invariant: the segment's name always has a file with all of these first batches. A start removes an unfinished copy,
 * like that of a compaction.
 */
import { type File, FileSystemError } from "@samsa/env";
import { readFileChunk } from "../batches/batch-scanner.ts";
import { cleanedSuffix, logSuffix, offsetFileName } from "../files/file-names.ts";
import { asFileSystemError } from "../files/storage-error.ts";
import type { StorageContext } from "../storage-context.ts";
import { syncCachedFile } from "./flusher.ts";
import type { LogSegment } from "./segment.ts";

const pieceBytes = 1024 * 1024;

/**
 * Resolves when the truncation is durable. `truncate` truncates the segment's current file, and may update its indexes
 * and size: it is called in the same step as a replacement, so that no read finds the segment longer than its file.
 * Rejects with `FileSystemError`.
 */
export async function truncateLogFile(
  context: StorageContext,
  segment: LogSegment,
  sizeInBytes: number,
  truncate: () => void = () => segment.log.now().truncateNow(sizeInBytes),
): Promise<void> {
  if (sizeInBytes < segment.log.now().sentUpTo()) {
    await replaceByCopy(context, segment, sizeInBytes, truncate);
    return;
  }
  truncate();
  await syncCachedFile(segment.log);
}

async function replaceByCopy(
  context: StorageContext,
  segment: LogSegment,
  sizeInBytes: number,
  truncate: () => void,
): Promise<void> {
  const { fileCache, world } = context;
  const old = segment.log;
  const { directory } = old;
  const copy = fileCache.file(directory, offsetFileName(segment.baseOffset, logSuffix + cleanedSuffix));
  // Readers continue with the old file while the name changes.
  const source = old.pin();
  try {
    await copyBytes(context, source, copy.pin(), sizeInBytes).finally(() => copy.unpin());
    await syncCachedFile(copy);
    await copy.rename(old.path);
    segment.log = copy;
    void old.close();
    truncate();
  } finally {
    old.unpin();
    if (segment.log !== copy) {
      await copy.close();
      // It may have filled the disk. The error of the copy is reported, not that of its removal.
      await world.files.remove(copy.path).catch(asFileSystemError);
    }
  }
  await world.files.syncDirectory(directory);
}

async function copyBytes(context: StorageContext, source: File, target: File, sizeInBytes: number): Promise<void> {
  await target.truncate(sizeInBytes);
  for (let position = 0; position < sizeInBytes; position += pieceBytes) {
    const piece = context.pool.take(Math.min(pieceBytes, sizeInBytes - position));
    try {
      if ((await readFileChunk(source, piece, position)) < piece.bytes.length)
        throw new FileSystemError({ code: "ENODATA", operation: "read", path: source.path });
      await new Promise<void>((resolve, reject) =>
        target.write([piece.bytes], position, (error) => (error === undefined ? resolve() : reject(error))),
      );
    } finally {
      piece.release();
    }
  }
}
