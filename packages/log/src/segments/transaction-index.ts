/**
 * `.txnindex` contains the aborted transactions whose abort marker is in the segment, so that read_committed consumers
 * can skip their records. An entry has 34 bytes: version (0), producer id, first and last offset of the transaction,
 * and the last stable offset when it was aborted. The file exists only if there is an entry.
 *
 * Invariant: last offsets increase from entry to entry.
 */
import { readInt64, writeInt64 } from "@samsa/protocol";
import type { CachedFileHandle } from "../files/file-cache.ts";
import type { IndexCache } from "./index-cache.ts";
import { IndexFile } from "./index-file.ts";

export const transactionIndexEntryBytes = 34;
const entryVersion = 0;

export interface AbortedTransactionEntry {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly lastStableOffset: number;
}

export class TransactionIndex extends IndexFile {
  constructor(file: CachedFileHandle, cache: IndexCache, count: number | undefined) {
    super(file, cache, transactionIndexEntryBytes, count);
  }

  /** The offset of the last entry's marker; -1 if there is none. */
  get lastOffset(): number {
    return this.lastEntry(lastOffsetAt) ?? -1;
  }

  appendEntry(entry: AbortedTransactionEntry, persistsLater = false): void {
    this.append((buffer, at) => {
      buffer.writeInt16BE(entryVersion, at);
      writeInt64(buffer, at + 2, entry.producerId);
      writeInt64(buffer, at + 10, entry.firstOffset);
      writeInt64(buffer, at + 18, entry.lastOffset);
      writeInt64(buffer, at + 26, entry.lastStableOffset);
    }, persistsLater);
  }

  /**
   * Calls `visit` for each transaction that overlaps [fromOffset, upTo). Returns true if later segments cannot contain
   * more of them, because the last stable offset of an entry was at or above `upTo`.
   */
  collect(fromOffset: number, upTo: number, visit: (entry: AbortedTransactionEntry) => void): boolean {
    const first = this.partitionPoint((buffer, at) => lastOffsetAt(buffer, at) < fromOffset);
    for (let index = first; index < this.count; index++) {
      const entry = this.entryAt(index, readEntry);
      if (entry.firstOffset < upTo) visit(entry);
      if (entry.lastStableOffset >= upTo) return true;
    }
    return false;
  }

  entryOfMarker(offset: number): AbortedTransactionEntry | undefined {
    const index = this.partitionPoint((buffer, at) => lastOffsetAt(buffer, at) < offset);
    const entry = index < this.count ? this.entryAt(index, readEntry) : undefined;
    return entry?.lastOffset === offset ? entry : undefined;
  }

  /** Like `truncateNow`, but creates no file. */
  keepFirst(count: number): void {
    if (this.count > 0) this.truncateNow(count);
  }

  /** Keeps the transactions that ended below `offset`. */
  truncateToOffset(offset: number): void {
    this.truncateNow(this.partitionPoint((buffer, at) => lastOffsetAt(buffer, at) < offset));
  }
}

function lastOffsetAt(buffer: Buffer, at: number): number {
  return Number(readInt64(buffer, at + 18));
}

function readEntry(buffer: Buffer, at: number): AbortedTransactionEntry {
  return {
    producerId: Number(readInt64(buffer, at + 2)),
    firstOffset: Number(readInt64(buffer, at + 10)),
    lastOffset: lastOffsetAt(buffer, at),
    lastStableOffset: Number(readInt64(buffer, at + 26)),
  };
}
