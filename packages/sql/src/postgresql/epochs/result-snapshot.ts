/** The rows of a view as of one step, while later steps change them. */

import type { Row } from "../../values/sql-value.ts";
import { estimateBytes } from "../../values/value-bytes.ts";
import type { OperatorStore } from "../state/operator-store.ts";
import { afterAllKeys, compareKeys } from "../state/sort-keys.ts";

/** Entries of `resultRowsOperator`; undefined if the key has no row. */
export interface ResultChange {
  readonly before: Row | undefined;
  readonly after: Row | undefined;
}

export interface SnapshotMemory {
  /** Throws if the query needs too much. */
  add(bytes: number): void;
}

interface SnapshotSource {
  /** The first one that has a key has its oldest entry. They are valid until the event loop runs. */
  readonly layers: () => {
    readonly undo: OperatorStore | undefined;
    readonly changes: ReadonlyMap<string, ResultChange>;
    readonly rows: OperatorStore;
  };
  readonly closed: () => void;
}

const batchLength = 500;

export class ResultSnapshot {
  readonly step: number;
  readonly #memory: SnapshotMemory;
  readonly #source: SnapshotSource;
  /** The entries that committed steps have replaced. */
  readonly #preserved = new Map<string, Row | undefined>();
  /** The scan has returned the keys up to this one. */
  #scannedKey = "";
  #failure: { readonly error: unknown } | undefined;

  constructor(step: number, memory: SnapshotMemory, source: SnapshotSource) {
    this.step = step;
    this.#memory = memory;
    this.#source = source;
  }

  get(key: string): Row | undefined {
    const { undo, changes, rows } = this.#layers();
    if (this.#preserved.has(key)) return this.#preserved.get(key);
    const stored = undo?.get(key);
    if (stored !== undefined) return (stored[0] as Row | null) ?? undefined;
    return changes.has(key) ? changes.get(key)?.before : rows.get(key);
  }

  /** Yields all entries in the order of their keys. A snapshot can be scanned once. */
  *scan(): Generator<Row[], void, undefined> {
    while (this.#scannedKey < afterAllKeys) yield this.#nextBatch();
  }

  /** Called by the writer, so it never throws. */
  preserve(key: string, entry: Row | undefined): void {
    if (key <= this.#scannedKey || this.#preserved.has(key) || this.#failure !== undefined) return;
    this.#preserved.set(key, entry);
    try {
      this.#memory.add(bytesOf(key, entry));
    } catch (error) {
      this.fail(error);
    }
  }

  fail(error: unknown): void {
    this.#failure = { error };
    this.close();
  }

  close(): void {
    this.#source.closed();
    for (const key of this.#preserved.keys()) this.#release(key);
  }

  #layers(): ReturnType<SnapshotSource["layers"]> {
    if (this.#failure !== undefined) throw this.#failure.error;
    return this.#source.layers();
  }

  #nextBatch(): Row[] {
    const { undo, changes, rows } = this.#layers();
    const after = this.#scannedKey;
    // Each batch looks at all keys in memory, so it grows with them.
    const length = Math.max(batchLength, (changes.size + this.#preserved.size) >>> 4);
    const [current = [], undone = []] = [rows, undo].map((store) => takeEntries(store, after, length));
    const [upTo = ""] = [current, undone].map((entries) => entries[length - 1]?.[0] ?? afterAllKeys).sort(compareKeys);
    const batch = new Map<string, Row | undefined>();
    const set = (key: string, entry: Row | undefined): void => {
      if (key > after && key <= upTo) batch.set(key, entry);
    };
    for (const [key, entry] of current) set(key, entry);
    for (const [key, { before }] of changes) set(key, before);
    for (const [key, [before]] of undone) set(key, (before as Row | null) ?? undefined);
    for (const [key, entry] of this.#preserved) {
      set(key, entry);
      if (key <= upTo) this.#release(key);
    }
    this.#scannedKey = upTo;
    return [...batch.keys()]
      .sort(compareKeys)
      .map((key) => batch.get(key))
      .filter((entry) => entry !== undefined);
  }

  #release(key: string): void {
    this.#memory.add(-bytesOf(key, this.#preserved.get(key)));
    this.#preserved.delete(key);
  }
}

function takeEntries(store: OperatorStore | undefined, after: string, count: number): (readonly [string, Row])[] {
  const entries: (readonly [string, Row])[] = [];
  for (const entry of store?.scan(`${after}\0`, "") ?? []) if (entries.push(entry) === count) break;
  return entries;
}

function bytesOf(key: string, entry: Row | undefined): number {
  return estimateBytes([key, entry ?? null]);
}
