/**
 * Keeps the old versions of a stored table's rows and index entries (MVCC) for the *readers*, which are the views that
 * share its task. So a view can read an earlier step, and the table never waits for a view.
 *
 * An old entry is stored under its key and the step that has replaced it. If step 5 changes row k from a to b, the
 * history gets (k, 5) → a. A read of k at step 4 takes the first old entry with a later step, and finds a. A read at
 * step 5 finds no such entry, and takes the current row.
 *
 * Each view *pins* the steps that it reads. Usually all views take a step in the table's own transaction, and then
 * nothing is stored. For a view that stays behind, a *sweep* keeps one old entry of each key for each pin. The steps
 * between the pins are kept only for views that are running, and within `recentSteps`.
 */

import { areSameEnds } from "@samsa/client/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import type { KeyRange } from "../../../storage/stores/key-ranges.ts";
import type { DecodeValue, ValueVisitor } from "../../../storage/stores/lsm/entry.ts";
import { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import type { PageStorage, StoreEntry } from "../../../storage/stores/operator-store.ts";
import { equalityId } from "../../../storage/stores/row-map.ts";
import { afterAllKeys, orderedKeyOfColumns, type SortIndex, sortKey } from "../../../storage/stores/sort-keys.ts";
import type { BadValues } from "../task/barriers.ts";
import { rowsPrefix } from "../task/result-indexes.ts";
import type { ResultStore } from "../task/result-store.ts";
import type { StoredPositions } from "../task/stored-positions.ts";
import { LookupCache } from "./lookup-cache.ts";

export interface TableStep {
  readonly step: number;
  readonly ends: readonly number[];
  readonly badValues: BadValues | undefined;
  /** How many of the columns that the copy has got in place can be read. */
  readonly addedColumns?: number | undefined;
  /** The timestamp of the step's newest record. */
  readonly timeMs: number;
}

/** The beginning of a range. `next` is where the rest begins, if there can be one. */
export interface Part<Item> {
  readonly items: readonly Item[];
  readonly next: string | undefined;
}

/** How a lookup finds entries by the values of its key. */
export interface KeyPath {
  /** The same in all views. */
  readonly name: string;
  /** The key prefix of the rows, or of an index. */
  readonly prefix: string;
  readonly order: readonly SortIndex[];
  readonly isUnique: boolean;
}

export type RowChange = readonly [key: string, before: Row | undefined, after: Row | undefined];
type OldEntry = readonly [step: number, entry: Row | null];

/**
 * How many recent steps stay readable. They cover a long step of another table. A view that needs an older step waits
 * for a later one.
 */
export const recentSteps = { countMax: 600, bytesMax: 32 * 1024 * 1024 };
/** The most changed keys that are listed in memory. Beyond that, a view finds changed rows by a scan of the history. */
const changedKeysMax = 32_768;
const cachedChangesBytesMax = 24 * 1024 * 1024;
const partBytesMax = 2 * 1024 * 1024;
/** A commit sweeps this many entries, plus twice as many as it has added. */
const sweptMin = 16;
const pinsKey = "pins";

export class TableHistory {
  readonly rows: ResultStore;
  readonly #old: LsmStore;
  readonly #positions: StoredPositions;
  readonly #pins: Map<string, readonly number[]>;
  /** The readers whose work continues in a later commit. */
  readonly #unfinished = new Set<string>();
  readonly #lookups = new LookupCache();
  /** Caches the results of `changes`, because several views usually read the same changes. */
  readonly #changes = new Map<string, Part<RowChange>>();
  #changesBytes = 0;
  #wasRead = false;
  #readers: readonly string[] = [];
  /** The steps that can still be read. The oldest comes first. */
  #steps: (TableStep & { readonly bytesBefore: number })[] = [];
  /** The bytes of all old entries so far, including the entries that were swept. */
  #addedBytes = 0;
  /** No later step has changed anything. */
  #changedStep: number;
  /** The rows that the steps after `#keysAfter` have changed. */
  #keys: (readonly [step: number, key: string])[] = [];
  #keysAfter: number;
  #addedCount = 0;
  #sweptKey = "";

  /** `step` is the newest one that can have changed rows. */
  constructor(rows: ResultStore, storage: PageStorage, positions: StoredPositions, step: number) {
    this.rows = rows;
    this.#old = new LsmStore(storage);
    this.#positions = positions;
    this.#pins = new Map((positions.get(pinsKey) ?? []) as [string, number[]][]);
    this.#changedStep = this.#keysAfter = step;
    rows.onChange = this.#remember;
  }

  /** Must be called before the first change. */
  setReaders(ids: readonly string[]): void {
    this.#readers = ids;
  }

  pin(reader: string, steps: readonly number[], isFinished: boolean): void {
    this.#pins.set(reader, steps);
    if (isFinished) this.#unfinished.delete(reader);
    else this.#unfinished.add(reader);
  }

  /** Called in the last transaction of a step. */
  stepEnded(step: TableStep): void {
    if (this.#steps.push({ ...step, bytesBefore: this.#addedBytes }) > recentSteps.countMax) this.#steps.shift();
  }

  /** The number of old entries. */
  get size(): number {
    return this.#old.size;
  }

  get hasSteps(): boolean {
    return this.#steps.length > 0;
  }

  stepAt(ends: readonly number[] | undefined): TableStep | undefined {
    return this.#steps.findLast((step) => areSameEnds(step.ends, ends));
  }

  /** Returns the entries with these values, for all views. Undefined if they are too many, or the cache is full. */
  lookUp(path: KeyPath, key: Row, step: number, countMax: number): readonly Row[] | undefined {
    const { name, prefix, order, isUnique } = path;
    const id = order.length === 1 ? equalityId(key[order[0]?.index ?? 0] ?? null) : orderedKeyOfColumns(key, order);
    const known = this.#lookups.get(step, name, id);
    this.#wasRead = true;
    if (known !== undefined || !this.#lookups.hasRoom(step)) return known ?? undefined;
    const first = prefix + orderedKeyOfColumns(key, order);
    const found = isUnique ? this.#entriesOfRow(first, step) : this.#entriesOfPrefix(first, step, countMax);
    this.#lookups.set(step, name, id, found);
    return found ?? undefined;
  }

  /** An old entry is whole, whatever `decode` would leave out. */
  get(key: string, step: number, decode?: DecodeValue): Row | undefined {
    const old = this.#oldEntry(key, step);
    return old === undefined ? this.rows.get(key, decode) : (old[1] ?? undefined);
  }

  /** Passes on the first entries of the range, maybe none. Returns where the rest begins, if there can be one. */
  visit([first, end]: KeyRange, step: number, visitor: ValueVisitor): string | undefined {
    if (step >= this.#changedStep) return this.rows.visit([first, end], visitor);
    let [next, count, bytes] = [first, 0, 0];
    const visit = (entry: Row): void => {
      count++;
      bytes += estimateBytes(entry);
      visitor.visit(entry);
    };
    while (count < visitor.countMax && bytes < partBytesMax) {
      const [changed] = this.#oldKeys(next, end, 1).items;
      const rest = this.rows.visit([next, changed ?? end], { ...visitor, visit, countMax: visitor.countMax - count });
      if (rest !== undefined || changed === undefined) return rest;
      const entry = this.get(changed, step);
      if (entry === undefined) count++;
      else visit(entry);
      next = changed + afterAllKeys;
    }
    return next;
  }

  /** The rows from this key on that can differ between the steps. */
  changes(first: string, from: number, to: number, countMax: number): Part<RowChange> {
    const id = `${from}-${to} ${countMax} ${first}`;
    this.#wasRead = true;
    const known = this.#changes.get(id);
    if (known !== undefined) return known;
    if (this.#changesBytes > cachedChangesBytesMax) this.#forgetChanges();
    const keys =
      from < this.#keysAfter
        ? this.#oldKeys(first, rowsPrefix + afterAllKeys, countMax)
        : this.#recentKeys(first, from, to, countMax);
    const items: RowChange[] = [];
    let [bytes, next] = [0, keys.next];
    for (const key of keys.items) {
      if (bytes > partBytesMax) {
        next = key;
        break;
      }
      const old = this.#oldEntry(key, from);
      if (old === undefined || old[0] > to) continue;
      const change = [key, old[1] ?? undefined, this.get(key, to)] as const;
      items.push(change);
      bytes += estimateBytes(change[1] ?? null) + estimateBytes(change[2] ?? null);
    }
    this.#changes.set(id, { items, next });
    this.#changesBytes += bytes + 2 * entryBytes * (items.length + 1);
    return { items, next };
  }

  /** Must be called before each commit of the task, after its views have pinned their steps. */
  save(timestamp: number, isRunning: (reader: string) => boolean): void {
    if (this.#readers.length + this.#pins.size + this.#old.size === 0) return;
    for (const id of this.#pins.keys())
      if (!this.#readers.includes(id)) for (const ids of [this.#pins, this.#unfinished]) ids.delete(id);
    this.#positions.set(pinsKey, [...this.#pins], timestamp);
    this.#old.timestamp = timestamp;
    const pins = [...this.#pins.values()].flat();
    const isNeeded = this.#pins.size < this.#readers.length || pins.some((step) => step < this.#changedStep);
    if (!isNeeded || !this.#wasRead) this.#forgetChanges();
    this.#lookups.keepOnly(this.#wasRead && (isNeeded || this.#unfinished.size > 0) ? pins : []);
    if (isNeeded) this.#forgetUnreachable(this.#readers.filter(isRunning));
    else this.#forgetBefore(this.#changedStep);
    if (!isNeeded && this.#old.size > 0) this.#old.truncate();
    else if (this.#addedCount > 0) {
      this.#sweep(pins);
      this.#old.save();
    }
    [this.#addedCount, this.#wasRead] = [0, false];
  }

  readonly #remember = (key: string, before: Row | undefined, step: number): void => {
    this.#changedStep = step;
    if (this.#readers.length === 0) {
      this.#forgetBefore(step);
      return;
    }
    const own = key + sortKey(step);
    if (this.#old.has(own)) return;
    this.#old.timestamp = this.rows.timestamp;
    this.#old.put(own, [step, before ?? null] satisfies OldEntry);
    this.#addedCount++;
    this.#addedBytes += own.length + estimateBytes(before ?? null);
    if (!key.startsWith(rowsPrefix) || this.#keys.push([step, key]) <= changedKeysMax) return;
    this.#keysAfter = this.#keys.splice(0, changedKeysMax / 2).at(-1)?.[0] ?? step;
  };

  #forgetBefore(step: number): void {
    if ((this.#steps[0]?.step ?? step) < step) this.#steps = this.#steps.filter((each) => each.step >= step);
    this.#keys.length = 0;
    this.#keysAfter = step;
  }

  /** The newest step always stays. */
  #forgetUnreachable(running: readonly string[]): void {
    const first = Math.min(...running.map((id) => this.#pins.get(id)?.at(-1) ?? 0));
    const kept = this.#steps.findIndex(
      ({ step, bytesBefore }) => step >= first && this.#addedBytes - bytesBefore <= recentSteps.bytesMax,
    );
    this.#steps.splice(0, kept < 0 ? this.#steps.length - 1 : kept);
  }

  /**
   * Deletes some old entries that no pin or recent step needs. An old entry is valid from the step that wrote it up to
   * the step before its own, which replaced it.
   */
  #sweep(pins: readonly number[]): void {
    const oldest = this.#steps[0]?.step ?? this.#changedStep - 1;
    let left = sweptMin + 2 * this.#addedCount;
    for (const [key, entries] of this.#entriesByKey(this.#sweptKey)) {
      this.#sweptKey = key;
      if (left <= 0) return;
      left -= entries.length;
      let lastStep = 0;
      const kept = entries.filter(([, value]) => {
        const [step] = value as OldEntry;
        if (step <= oldest && !pins.some((pin) => pin >= lastStep && pin < step)) return false;
        lastStep = step;
        return true;
      });
      // Otherwise a queue would leave an entry for each row that has passed through it.
      const hasPassed = kept.every(([, [, entry]]) => entry === null) && !this.rows.has(key);
      for (const entry of entries) if (hasPassed || !kept.includes(entry)) this.#old.put(entry[0], undefined);
    }
    this.#sweptKey = "";
  }

  *#entriesByKey(first: string): Generator<readonly [string, StoreEntry[]], void, undefined> {
    let [key, entries] = ["", [] as StoreEntry[]];
    for (const entry of this.#old.scan(first, "")) {
      if (keyOfOld(entry) !== key) {
        if (entries.length > 0) yield [key, entries];
        [key, entries] = [keyOfOld(entry), []];
      }
      entries.push(entry);
    }
    if (entries.length > 0) yield [key, entries];
  }

  #entriesOfPrefix(prefix: string, step: number, countMax: number): Row[] | null {
    const entries: Row[] = [];
    const visit = (entry: Row): void => void entries.push(entry);
    return this.visit([prefix, prefix + afterAllKeys], step, { countMax, visit }) === undefined
      ? entries.slice()
      : null;
  }

  #entriesOfRow(key: string, step: number): Row[] {
    const entry = this.get(key, step);
    return entry === undefined ? [] : [entry];
  }

  /** Returns undefined if no later step has changed the key. */
  #oldEntry(key: string, step: number): OldEntry | undefined {
    if (step >= this.#changedStep) return undefined;
    return this.#old.take([key + sortKey(step + 1), key + afterAllKeys], false, 1).entries[0]?.[1] as OldEntry;
  }

  #oldKeys(first: string, end: string, countMax: number): Part<string> {
    const items: string[] = [];
    for (let next = first; ; next = items.at(-1) + afterAllKeys) {
      if (items.length >= countMax) return { items, next };
      const [entry] = this.#old.take([next, end], false, 1).entries;
      if (entry === undefined) return { items, next: undefined };
      items.push(keyOfOld(entry));
    }
  }

  #recentKeys(first: string, from: number, to: number, countMax: number): Part<string> {
    const keys = new Set<string>();
    for (let at = this.#keys.length - 1; at >= 0; at--) {
      const [step, key] = this.#keys[at] as readonly [number, string];
      if (step <= from) break;
      if (step <= to && key >= first) keys.add(key);
    }
    const sorted = [...keys].sort();
    return { items: sorted.slice(0, countMax), next: sorted[countMax] };
  }

  #forgetChanges(): void {
    this.#changes.clear();
    this.#changesBytes = 0;
  }
}

function keyOfOld([key, [step]]: StoreEntry): string {
  return key.slice(0, -sortKey(step ?? null).length);
}
