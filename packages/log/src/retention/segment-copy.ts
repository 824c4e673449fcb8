/**
 * Replaces a segment's log file by a copy of its first batches, for a truncation of batches that were sent as a range.
 * Sockets may still refer to their pages, which a truncation in place would fill with zeros and then with other batches.
 *
 * Invariant: the segment's name always has a file with all of these first batches. A start removes an unfinished copy,
 * like that of a compaction.
 */
import { type File, FileSystemError } from "@samsa/env";
import { readPiece } from "../batches/batch-scanner.ts";
import { cleanedSuffix, logSuffix, offsetFileName } from "../files/file-names.ts";
import { errorOf } from "../files/storage-error.ts";
import type { PartitionState } from "../partition-state.ts";
import { sync } from "../segments/flusher.ts";
import type { Segment } from "../segments/segment.ts";

const pieceBytes = 1024 * 1024;

/**
 * `truncate` is called together with the replacement, so that no read finds the segment longer than its file. Rejects
 * with `FileSystemError`.
 */
export async function truncateByCopy(
  state: PartitionState,
  segment: Segment,
  sizeInBytes: number,
  truncate: () => void,
): Promise<void> {
  const { fileCache, world } = state.context;
  const old = segment.log;
  const copy = fileCache.file(state.directory, offsetFileName(segment.baseOffset, logSuffix + cleanedSuffix));
  // Readers continue with the old file while the name changes.
  const source = old.pin();
  try {
    await copyBytes(state, source, copy.pin(), sizeInBytes).finally(() => copy.unpin());
    await sync(copy);
    await copy.rename(old.path);
    segment.log = copy;
    void old.close();
    truncate();
  } finally {
    old.unpin();
    if (segment.log !== copy) {
      await copy.close();
      // It may have filled the disk. The error of the copy is reported, not that of its removal.
      await world.files.remove(copy.path).catch(errorOf);
    }
  }
  await world.files.syncDirectory(state.directory);
}

async function copyBytes(state: PartitionState, source: File, target: File, sizeInBytes: number): Promise<void> {
  await target.truncate(sizeInBytes);
  for (let position = 0; position < sizeInBytes; position += pieceBytes) {
    const piece = state.context.pool.take(Math.min(pieceBytes, sizeInBytes - position));
    try {
      if ((await readPiece(source, piece, position)) < piece.bytes.length)
        throw new FileSystemError({ code: "ENODATA", operation: "read", path: source.path });
      await new Promise<void>((resolve, reject) =>
        target.write([piece.bytes], position, (error) => (error === undefined ? resolve() : reject(error))),
      );
    } finally {
      piece.release();
    }
  }
}
