/**
 * Gives a SELECT the rows of a view as of one step, while later steps change the store in place.
 *
 * A snapshot copies nothing when it is opened. A read takes the current entries, and replaces each changed entry with
 * its old value from the undo logs of the later steps. When a further step is published, the store hands that step's
 * old entries to the snapshot (`preserve`). If several steps have changed a key, the oldest entry wins.
 */

import { KafkaError } from "@samsa/client";
import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import { type KeyRange, rangeBeyond } from "../../../storage/stores/key-ranges.ts";
import type { DecodeValue } from "../../../storage/stores/lsm/entry.ts";
import type { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";
import { compareKeys } from "../../../storage/stores/sort-keys.ts";
import { hasKeyWithin, keysWithin } from "../../../storage/stores/sorted-keys.ts";

/** Entries of `resultRowsOperator`; undefined if the key has no row. */
export interface ResultChange {
  readonly before: Row | undefined;
  readonly after: Row | undefined;
}

/** The changes of a committed step. All snapshots of earlier steps share this object. */
export interface CommittedStep {
  readonly changes: ReadonlyMap<string, ResultChange>;
  readonly bytes: number;
}

export interface SnapshotMemory {
  /** Throws if the query needs too much. */
  add(bytes: number): void;
}

export interface SnapshotSource {
  /** The store's current layers. The first layer with a key has its oldest entry. Valid until the event loop runs. */
  readonly layers: () => {
    readonly undo: LsmStore | undefined;
    /** The unfinished step's undo log in memory. This map only grows. */
    readonly changes: ReadonlyMap<string, ResultChange>;
    readonly rows: Pick<LsmStore, "take">;
  };
  readonly readyIndexes: () => readonly number[];
  readonly closed: () => void;
}

export interface RangeRequest {
  /** The id of an index; undefined for the view's key. */
  readonly index: number | undefined;
  /** Ascending, without overlaps, and with the prefix of the index. */
  readonly ranges: readonly KeyRange[];
  readonly isBackward: boolean;
  /** Set if the reader will probably stop after `count` entries. */
  readonly count: number | undefined;
  /** Marks a speculative read, which has its own limit. It does not count among the rows that a live query needs. */
  readonly isExtra?: boolean | undefined;
}

/** Turns the value of an entry into a row, from its bytes or after it was decoded. Both give the same columns. */
export interface RowDecoder {
  readonly fromBytes: DecodeValue;
  readonly fromEntry: (entry: StoreEntry) => Row;
}

export interface RowBatch {
  readonly rows: Row[];
  /** The ranges were read up to this key. */
  readonly lastKey: string;
}

type Layers = ReturnType<SnapshotSource["layers"]>;

/** The query can start again: the view's task has moved, or an index was dropped. */
export class ViewTaskMoved extends KafkaError {}

const batchLength = 500;

export class ResultSnapshot {
  readonly step: number;
  readonly #memory: SnapshotMemory;
  readonly #source: SnapshotSource;
  /** The later steps that were already committed when the snapshot was opened, newest first. */
  #laterSteps: readonly CommittedStep[] = [];
  /** The entries that steps have replaced since the snapshot was opened. */
  #preserved = new Map<string, Row | undefined>();
  #failure: { readonly error: unknown } | undefined;

  constructor(step: number, memory: SnapshotMemory, source: SnapshotSource) {
    this.step = step;
    this.#memory = memory;
    this.#source = source;
  }

  get readyIndexes(): readonly number[] {
    return this.#source.readyIndexes();
  }

  /** Yields the entries in the requested order. */
  *read({ index, ranges, isBackward, count = batchLength }: RangeRequest): Generator<StoreEntry[], void, undefined> {
    let [layers, batch, length] = [this.#layers(index), [] as StoreEntry[], Math.max(1, Math.min(count, batchLength))];
    let reads = 0;
    for (const range of isBackward ? ranges.toReversed() : ranges)
      for (let rest: KeyRange | undefined = range; rest !== undefined;) {
        const key = this.#readPart(layers, rest, isBackward, length, batch);
        rest = key === undefined ? undefined : rangeBeyond(range, key, isBackward);
        if (rest === undefined && batch.length < length && ++reads % batchLength > 0) continue;
        yield batch;
        [layers, batch] = [this.#layers(index), []];
        length = Math.min(2 * length, batchLength);
      }
    if (batch.length > 0) yield batch;
  }

  /** Like `read`, without the cost of keys and of the columns that the decoder skips. */
  *readRows(request: RangeRequest, decoder: RowDecoder): Generator<RowBatch, void, undefined> {
    const { index, ranges, isBackward, count = batchLength } = request;
    let [layers, rows, length] = [this.#layers(index), [] as Row[], Math.max(1, Math.min(count, batchLength))];
    let [reads, lastKey] = [0, ""];
    for (const range of isBackward ? ranges.toReversed() : ranges)
      for (let rest: KeyRange | undefined = range; rest !== undefined;) {
        const key = this.#decodePart(layers, rest, isBackward, length, decoder, rows);
        rest = key === undefined ? undefined : rangeBeyond(range, key, isBackward);
        lastKey = key ?? range[isBackward ? 0 : 1];
        if (rest === undefined && rows.length < length && ++reads % batchLength > 0) continue;
        yield { rows, lastKey };
        [layers, rows, length] = [this.#layers(index), [], Math.min(2 * length, batchLength)];
      }
    if (rows.length > 0) yield { rows, lastKey };
  }

  /** Makes reads undo these steps. Like `preserve`, this method never throws. */
  undo(laterSteps: readonly CommittedStep[]): void {
    this.#laterSteps = laterSteps;
    this.#account(bytesOfSteps(laterSteps));
  }

  /** Never throws, because the view's task calls this method and must not fail for a reader. */
  preserve(key: string, entry: Row | undefined): void {
    if (this.#preserved.has(key) || this.#failure !== undefined) return;
    this.#preserved.set(key, entry);
    this.#account(bytesOf(key, entry));
  }

  fail(error: unknown): void {
    this.#failure = { error };
    this.close();
  }

  close(): void {
    this.#source.closed();
    for (const [key, entry] of this.#preserved) this.#memory.add(-bytesOf(key, entry));
    if (this.#preserved.size > 0) this.#preserved = new Map();
    if (this.#laterSteps.length > 0) this.#memory.add(-bytesOfSteps(this.#laterSteps));
    this.#laterSteps = [];
  }

  #account(bytes: number): void {
    try {
      this.#memory.add(bytes);
    } catch (error) {
      this.fail(error);
    }
  }

  #layers(index: number | undefined): Layers {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (index !== undefined && !this.readyIndexes.includes(index))
      throw new ViewTaskMoved("REBALANCE_IN_PROGRESS", "An index was dropped during the query. Try again.", {
        retriable: true,
      });
    return this.#source.layers();
  }

  /** Like `#readPart`. Only a range that no later step has changed is decoded straight from the store. */
  #decodePart(
    layers: Layers,
    range: KeyRange,
    isBackward: boolean,
    length: number,
    decoder: RowDecoder,
    rows: Row[],
  ): string | undefined {
    const isChanged =
      layers.undo !== undefined ||
      hasKeyWithin(layers.changes, range) ||
      hasKeyWithin(this.#preserved, range) ||
      this.#laterSteps.some(({ changes }) => hasKeyWithin(changes, range));
    if (!isChanged) {
      const taken = layers.rows.take(range, isBackward, length, (entry) => entry.decode(decoder.fromBytes));
      rows.push(...taken.entries);
      return taken.lastKey;
    }
    const entries: StoreEntry[] = [];
    const lastKey = this.#readPart(layers, range, isBackward, length, entries);
    for (const entry of entries) rows.push(decoder.fromEntry(entry));
    return lastKey;
  }

  /** Appends entries from one end of the range. Returns the last key that was read, if the range may contain more. */
  #readPart(
    { undo, changes, rows }: Layers,
    range: KeyRange,
    isBackward: boolean,
    length: number,
    batch: StoreEntry[],
  ): string | undefined {
    const [current, undone] = [rows.take(range, isBackward, length), undo?.take(range, isBackward, length)];
    let [first, end] = range;
    let lastKey: string | undefined;
    const isInside = (key: string): boolean => key >= first && key < end;
    for (const taken of [current, undone]) {
      const key = taken?.lastKey;
      if (key === undefined || !isInside(key)) continue;
      lastKey = key;
      [first, end] = isBackward ? [key, end] : [first, `${key}\0`];
    }
    const older = new Map<string, Row | undefined>();
    for (const key of keysWithin(changes, [first, end])) older.set(key, changes.get(key)?.before);
    for (const [key, [before]] of undone?.entries ?? [])
      if (isInside(key)) older.set(key, (before as Row | null) ?? undefined);
    for (const key of keysWithin(this.#preserved, [first, end])) older.set(key, this.#preserved.get(key));
    for (const step of this.#laterSteps)
      for (const key of keysWithin(step.changes, [first, end])) older.set(key, step.changes.get(key)?.before);
    for (const entry of older.size === 0 ? current.entries : withOlder(current.entries, older, isBackward))
      if (isInside(entry[0])) batch.push(entry);
    return lastKey;
  }
}

function withOlder(
  current: readonly StoreEntry[],
  older: ReadonlyMap<string, Row | undefined>,
  isBackward: boolean,
): StoreEntry[] {
  const entries = [...new Map([...current, ...older])].filter((each): each is [string, Row] => each[1] !== undefined);
  return entries.sort((one, other) => compareKeys(one[0], other[0]) * (isBackward ? -1 : 1));
}

function bytesOfSteps(steps: readonly CommittedStep[]): number {
  return steps.reduce((sum, { bytes }) => sum + bytes, 0);
}

function bytesOf(key: string, entry: Row | undefined): number {
  return estimateBytes([key, entry ?? null]);
}
