/**
 * At a start, completes the compactions that a stop has interrupted: it removes files marked as deleted and
 * half-written `.cleaned` segments, and replaces the old segments by complete ones (`.swap`). Kafka leaves the same
 * files and handles them the same way.
 *
 * Invariant: a new segment is used only if all of its files were renamed to `.swap`; otherwise all old segments still
 * exist.
 */
import { recordBatchOverheadBytes } from "@samsa/protocol/records";
import { batchLastOffset } from "../batches/batch-header.ts";
import { scanBatches } from "../batches/batch-scanner.ts";
import {
  cleanedSuffix,
  deletedSuffix,
  logSuffix,
  offsetIndexSuffix,
  parseOffsetFileName,
  swapSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
} from "../files/file-names.ts";
import { listWithLatencyGuard } from "../files/latency-guarded-files.ts";
import type { StorageContext } from "../storage-context.ts";

const segmentSuffixes = [logSuffix, offsetIndexSuffix, timeIndexSuffix, transactionIndexSuffix];

/** Returns the names of the partition's remaining files. Rejects with `FileSystemError`. */
export async function finishInterruptedCompactions(context: StorageContext, directory: string): Promise<Set<string>> {
  const { files } = context.world;
  const names = new Set(await listWithLatencyGuard(context, directory));
  if (![...names].some(isUnfinished)) return names;
  const remove = async (name: string): Promise<void> => {
    await files.remove(`${directory}/${name}`);
    names.delete(name);
  };
  for (const name of names) if (isMarkedDeleted(name)) await remove(name);
  const firstCleaned = Math.min(...offsetsOf(names, cleanedSuffix));
  for (const name of names) {
    if (name.endsWith(cleanedSuffix)) await remove(name);
    // Not all of the segment's files had been renamed to `.swap`.
    else if (offsetBefore(name, swapSuffix) >= firstCleaned) await remove(name);
  }
  const swaps = [...names].filter((name) => name.endsWith(logSuffix + swapSuffix));
  for (const name of swaps) await removeReplaced(context, directory, { name, names, remove });
  for (const name of names) {
    if (!name.endsWith(swapSuffix)) continue;
    const isWhole = swaps.includes(`${name.slice(0, 20)}${logSuffix}${swapSuffix}`);
    if (!isWhole) {
      await remove(name);
      continue;
    }
    const final = name.slice(0, -swapSuffix.length);
    await files.rename(`${directory}/${name}`, `${directory}/${final}`);
    names.delete(name);
    names.add(final);
    context.world.logger.info("interrupted compaction completed", { file: `${directory}/${final}` });
  }
  if (swaps.length > 0) await files.syncDirectory(directory);
  return names;
}

/** Returns whether compaction or deletion left the file behind, which is rare. */
function isUnfinished(name: string): boolean {
  return name.endsWith(deletedSuffix) || name.endsWith(cleanedSuffix) || name.endsWith(swapSuffix);
}

/** Snapshots of the metadata log are excluded, because raft removes them itself. */
function isMarkedDeleted(name: string): boolean {
  return name.endsWith(deletedSuffix) && !name.endsWith(`.checkpoint${deletedSuffix}`);
}

/** Removes the segments that start at the new one's base offset or within it. */
async function removeReplaced(
  { pool, fileCache }: StorageContext,
  directory: string,
  options: {
    readonly name: string;
    readonly names: ReadonlySet<string>;
    readonly remove: (name: string) => Promise<void>;
  },
): Promise<void> {
  const { name, names, remove } = options;
  const baseOffset = offsetBefore(name, swapSuffix);
  const cleaned = fileCache.file(directory, name);
  let endOffset = baseOffset;
  const range = { from: 0, to: cleaned.now().sizeNow() };
  if (range.to >= recordBatchOverheadBytes) {
    await scanBatches(pool, cleaned, range, (b, at) => {
      endOffset = batchLastOffset(b, at) + 1;
      return undefined;
    });
  }
  await cleaned.close();
  for (const other of names) {
    const offset = segmentSuffixes
      .map((suffix) => parseOffsetFileName(other, suffix))
      .find((found) => found !== undefined);
    if (offset !== undefined && (offset === baseOffset || (offset > baseOffset && offset < endOffset)))
      await remove(other);
  }
}

function offsetsOf(names: ReadonlySet<string>, suffix: string): number[] {
  return [...names].filter((name) => name.endsWith(suffix)).map((name) => offsetBefore(name, suffix));
}

/** Returns -1 if `name` is not a segment file with this suffix. */
function offsetBefore(name: string, suffix: string): number {
  if (!name.endsWith(suffix)) return -1;
  const plain = name.slice(0, -suffix.length);
  return segmentSuffixes.map((each) => parseOffsetFileName(plain, each)).find((found) => found !== undefined) ?? -1;
}
