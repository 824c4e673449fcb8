/**
 * Copies the newest batches of logs into a frame of the journal. They are read from the page cache, so an append that
 * nobody syncs pays nothing for the journal, and no request's buffer is held for it.
 */
import assert from "node:assert";
import { type File, FileSystemError } from "@samsa/env";
import type { Disk } from "../pacing/disk.ts";
import type { LogSegment } from "../segments/segment.ts";
import { type JournalEntry, writeEntryHeader } from "./journal-format.ts";
import type { LogSyncer, SyncCallback } from "./log-syncer.ts";

/** The batches at the end of a log's active segment that are not durable yet. */
export interface UnsyncedBatches extends JournalEntry {
  readonly log: LogSyncer;
  readonly segment: LogSegment;
  readonly endOffset: number;
  readonly waiting: readonly SyncCallback[];
}

/**
 * Writes an entry for each log into `target`. Must be called in the turn in which the batches were taken, because
 * retention may close their files afterwards. Rejects with `FileSystemError`.
 */
export async function copyBatches(disk: Disk, taken: readonly UnsyncedBatches[], target: Buffer): Promise<void> {
  const isQuick = disk.isAppendQuick(0, false);
  const reads: Promise<void>[] = [];
  let at = 0;
  for (const batches of taken) {
    const batchesAt = writeEntryHeader(target, at, batches);
    at = batchesAt + batches.sizeInBytes;
    const place = target.subarray(batchesAt, at);
    if (isQuick) {
      const file = batches.segment.log.now();
      requireFilled(file, place, file.readNow(place, batches.position));
    } else reads.push(readInPool(batches, place));
  }
  assert(at === target.length, "the entries must fill the frame");
  // The frame's buffer may only be released when no thread writes to it any more.
  for (const read of await Promise.allSettled(reads)) if (read.status === "rejected") throw read.reason;
}

async function readInPool({ segment: { log }, position }: UnsyncedBatches, place: Buffer): Promise<void> {
  const file = log.pin();
  try {
    const bytesRead = await new Promise<number>((resolve, reject) =>
      file.read(place, position, (error, count) => (error === undefined ? resolve(count) : reject(error))),
    );
    requireFilled(file, place, bytesRead);
  } finally {
    log.unpin();
  }
}

function requireFilled({ path }: File, place: Buffer, bytesRead: number): void {
  if (bytesRead < place.length) throw new FileSystemError({ code: "ENODATA", operation: "read", path });
}
