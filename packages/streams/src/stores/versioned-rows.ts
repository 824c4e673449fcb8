/**
 * Serialized rows with their history. The latest version of a key has its own row, so that it is found immediately.
 * Earlier versions are stored behind it, with one row for each change, including deletions.
 *
 * Invariants: if a key has no latest row, the last entry of its history is a deletion. Versions that were replaced
 * before the history begins are ignored.
 */
import type { ValueAndTimestamp } from "./key-value-store.ts";
import type { StoreRow, StoreRows } from "./rows.ts";

/**
 * Where a change was inserted: as the latest version of its key, as an earlier one, or not at all because it was older
 * than the history.
 */
export type VersionInsertResult = "latest" | "earlier" | "too late";

/** The first byte of a key is the kind of its row. */
const latestKind = 0;
const earlierKind = 1;
const timeKey = Buffer.from([2]);
/** All keys of latest rows are between these two. */
export const latestVersionKeyRange: { readonly from: Buffer; readonly to: Buffer } = {
  from: Buffer.from([latestKind]),
  to: Buffer.from([earlierKind]),
};
/** The size of the suffix of an earlier version's key: when it changed, and whether it was deleted then. */
const timeBytes = 8;
const changeBytes = timeBytes + 1;
const nothing = Buffer.alloc(0);

export function versionedKeyPrefixLength(key: Buffer): number {
  return key[0] === earlierKind ? key.length - changeBytes : key.length;
}

export class VersionedRows {
  readonly #rows: StoreRows;
  readonly #historyMs: number;
  /**
   * The highest timestamp of all changes. It is stored as a row too, so that restoring the changelog leads to the same
   * decisions.
   */
  #streamTimeMs: number;

  constructor(rows: StoreRows, historyMs: number) {
    this.#rows = rows;
    this.#historyMs = historyMs;
    this.#streamTimeMs = rows.get(timeKey)?.timestamp ?? 0;
  }

  /** Sets the value as of the timestamp. Null deletes the key. */
  put(key: Buffer, value: Buffer | null, timestamp: number): VersionInsertResult {
    if (timestamp < this.#historyStartMs) return "too late";
    this.#advanceTo(timestamp);
    const latest = this.latest(key);
    const latestMs = latest?.timestamp ?? this.#deletedMs(key);
    if (latestMs !== undefined && latestMs > timestamp) {
      this.#setEarlier(key, value, timestamp);
      return "earlier";
    }
    if (latest !== undefined && latestMs !== timestamp) this.#setEarlier(key, latest.value, latest.timestamp);
    if (value === null) this.#setEarlier(key, null, timestamp);
    else if (latest === undefined && latestMs === timestamp) this.#rows.set(earlierKey(key, timestamp, true), null);
    this.#rows.set(latestVersionKey(key), value === null ? null : { value, timestamp });
    return "latest";
  }

  latest(key: Buffer): ValueAndTimestamp<Buffer> | undefined {
    return this.#rows.get(latestVersionKey(key));
  }

  /** Returns the row as of this time. The latest version is found however old it is. */
  asOf(key: Buffer, timeMs: number): ValueAndTimestamp<Buffer> | undefined {
    const latest = this.latest(key);
    if (latest !== undefined && latest.timestamp <= timeMs) return latest;
    if (timeMs < Math.max(0, this.#historyStartMs)) return undefined;
    const change = this.#rows.lastBetween(earlierKey(key, 0, false), earlierKey(key, timeMs, true));
    return change === undefined || isDeletion(change[0]) ? undefined : change[1];
  }

  /** Whether a row has expired: the key was changed again before the history begins. */
  readonly isGone = (rowKey: Buffer): boolean => {
    const start = this.#historyStartMs;
    if (rowKey[0] !== earlierKind || timeOf(rowKey) > start) return false;
    const key = rowKey.subarray(1, -changeBytes);
    const latest = this.latest(key);
    if (latest !== undefined && latest.timestamp <= start) return true;
    const last = this.#rows.lastBetween(rowKey, earlierKey(key, start, true)) as StoreRow;
    if (!last[0].equals(rowKey)) return true;
    // When the versions before a deletion have expired, the deletion is no longer needed.
    const first = this.#rows.between(earlierKey(key, 0, false), rowKey)[0] as StoreRow;
    return isDeletion(rowKey) && first[0].equals(rowKey);
  };

  get #historyStartMs(): number {
    return this.#streamTimeMs - this.#historyMs;
  }

  #advanceTo(timestamp: number): void {
    if (timestamp <= this.#streamTimeMs) return;
    this.#streamTimeMs = timestamp;
    this.#rows.set(timeKey, { value: nothing, timestamp });
  }

  /** For keys without a latest row. */
  #deletedMs(key: Buffer): number | undefined {
    return this.#rows.lastBetween(earlierKey(key, 0, false), earlierKey(key, Number.MAX_SAFE_INTEGER, true))?.[1]
      .timestamp;
  }

  #setEarlier(key: Buffer, value: Buffer | null, timestamp: number): void {
    const isDeleted = value === null;
    this.#rows.set(earlierKey(key, timestamp, isDeleted), { value: value ?? nothing, timestamp });
    this.#rows.set(earlierKey(key, timestamp, !isDeleted), null);
  }
}

export function latestVersionKey(key: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(1 + key.length);
  bytes[0] = latestKind;
  bytes.set(key, 1);
  return bytes;
}

function earlierKey(key: Buffer, timestamp: number, isDeleted: boolean): Buffer {
  const bytes = Buffer.allocUnsafe(1 + key.length + changeBytes);
  bytes[0] = earlierKind;
  bytes.set(key, 1);
  const end = bytes.writeUInt32BE(Math.floor(timestamp / 2 ** 32), 1 + key.length);
  bytes.writeUInt8(isDeleted ? 1 : 0, bytes.writeUInt32BE(timestamp % 2 ** 32, end));
  return bytes;
}

function timeOf(rowKey: Buffer): number {
  const position = rowKey.length - changeBytes;
  return rowKey.readUInt32BE(position) * 2 ** 32 + rowKey.readUInt32BE(position + 4);
}

function isDeletion(rowKey: Buffer): boolean {
  return rowKey.at(-1) === 1;
}
