/**
 * At a start, writes the batches in a directory's journal back into their segments, and removes the journal. It runs
 * before the logs are loaded, so recovery finds files that look as if each of those syncs had been a flush.
 *
 * Invariant: the journal is removed only when the segments are synced, and writing its batches again changes nothing.
 * So a power failure during the replay only repeats the replay.
 */
import { type File, mapConcurrently, TimeSlice } from "@samsa/env";
import { recordBatch } from "@samsa/protocol/records";
import { batchLeaderEpoch } from "../batches/batch-header.ts";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { journalFileNames, logSuffix, offsetFileName } from "../files/file-names.ts";
import { writeAgain } from "../files/write-again.ts";
import { syncCachedFile } from "../segments/flusher.ts";
import type { StorageContext } from "../storage-context.ts";
import { generationNumberOf, type JournalEntry, readEntries, readFrames } from "./journal-format.ts";

const syncsAtOnceMax = 32;
/** A batch's header up to and including its leader epoch and its format. */
const epochHeaderBytes = 17;

type StoredEntry = JournalEntry & { readonly batches: Buffer };

/** What shows that a broker without the journal, such as Apache Kafka, has used the directory since the crash. */
interface OtherUse {
  /** Samsa removes its journal before a clean shutdown. */
  readonly isClean: boolean;
  /** The cleaner's checkpoint, by partition. Samsa releases a segment's entries before it compacts the segment. */
  readonly cleanedUpTo: ReadonlyMap<string, number>;
}

/** Rejects with `FileSystemError`, or with `LogDirectoryError`. */
export async function replayJournal(context: StorageContext, directory: string, other: OtherUse): Promise<void> {
  const { files, logger } = context.world;
  const journal: File[] = [];
  try {
    for (const name of journalFileNames)
      if ((await files.status(`${directory}/${name}`)) !== undefined)
        journal.push(await files.open(`${directory}/${name}`, "read"));
    if (journal.length === 0) return;
    journal.sort((one, other) => firstGenerationOf(one) - firstGenerationOf(other));
    if (other.isClean)
      logger.warn("journal ignored, because another broker has used the directory since", { directory });
    else await restoreBatches(context, directory, journal, other);
  } finally {
    for (const file of journal) file.closeNow();
  }
  // The older file must not outlive the newer one, which has its releases.
  for (const { path } of journal) {
    await files.remove(path);
    await files.syncDirectory(directory);
  }
}

function firstGenerationOf(file: File): number {
  const [frame] = readFrames(file);
  return frame === undefined ? -1 : generationNumberOf(frame);
}

function* entriesOf(journal: readonly File[]): Generator<StoredEntry> {
  for (const file of journal) for (const frame of readFrames(file)) yield* readEntries(frame);
}

/** Reads the journal twice, so that only one frame at a time is in memory. */
function* unreleasedEntriesOf(journal: readonly File[]): Generator<StoredEntry> {
  /** The bounds of each log's releases that are still ahead. */
  const ahead = new Map<string, number[]>();
  for (const { kind, name, baseOffset } of entriesOf(journal))
    if (kind === "release") ahead.set(name, [...(ahead.get(name) ?? []), baseOffset]);
  for (const entry of entriesOf(journal)) {
    const bounds = ahead.get(entry.name) ?? [];
    if (entry.kind === "release") bounds.shift();
    else if (bounds.every((bound) => entry.baseOffset >= bound)) yield entry;
  }
}

async function restoreBatches(
  context: StorageContext,
  directory: string,
  journal: readonly File[],
  { cleanedUpTo }: OtherUse,
): Promise<void> {
  const { files, clock, logger } = context.world;
  /** By path. Undefined for a segment that is gone, or that another broker has changed. */
  const segments = new Map<string, CachedFileHandle | undefined>();
  const opened: CachedFileHandle[] = [];
  const slice = new TimeSlice(clock);
  let restoredBytes = 0;
  try {
    for (const entry of unreleasedEntriesOf(journal)) {
      const [folder, name] = [`${directory}/${entry.name}`, offsetFileName(entry.baseOffset, logSuffix)];
      const path = `${folder}/${name}`;
      if (!segments.has(path)) {
        const isCleaned = entry.baseOffset < (cleanedUpTo.get(entry.name) ?? 0);
        // A log that has lost records can end below the cleaner's checkpoint, but its last segment is never compacted.
        const isCompacted = (): boolean => files.listNow(folder).findLast((each) => each.endsWith(logSuffix)) !== name;
        const isGone = files.statusNow(path) === undefined || (isCleaned && isCompacted());
        const segment = isGone ? undefined : context.fileCache.file(folder, name);
        segments.set(path, segment);
        if (segment !== undefined) opened.push(segment);
      }
      const file = segments.get(path)?.now();
      const outcome = file && restore(file, entry);
      if (outcome === "restored") restoredBytes += entry.sizeInBytes;
      if (outcome === "changed") {
        segments.set(path, undefined);
        logger.warn("journal ignored for a segment that was changed while Samsa was down", { file: path });
      }
      if (slice.isOver) await slice.pause();
    }
    await mapConcurrently(opened, syncsAtOnceMax, syncCachedFile);
  } finally {
    for (const segment of opened) await segment.close();
  }
  if (restoredBytes > 0) logger.info("batches restored from the journal", { directory, bytes: restoredBytes });
}

function restore(file: File, { position, batches }: StoredEntry): "present" | "restored" | "changed" {
  const buffer = Buffer.allocUnsafe(batches.length);
  const found = buffer.subarray(0, file.readNow(buffer, position));
  if (found.equals(batches)) {
    writeAgain(file, batches, position);
    return "present";
  }
  // The bytes before an entry were durable, or the previous entry has restored them.
  if (file.sizeNow() < position || hasLaterLeader(found, batches)) return "changed";
  file.writeNow([batches], position);
  return "restored";
}

/** Whether a broker that does not know the journal has given the offsets of lost batches to others. */
function hasLaterLeader(found: Buffer, batches: Buffer): boolean {
  for (let at = 0; at + epochHeaderBytes <= found.length; at += recordBatch.sizeInBytes(batches, at)) {
    const hasSameOffset = found.compare(batches, at, at + 8, at, at + 8) === 0;
    if (hasSameOffset && batchLeaderEpoch(found, at) > batchLeaderEpoch(batches, at)) return true;
  }
  return false;
}
