/**
 * A store with one value for each key and window. Like a `KeyValueStore` it stores them in serialized form.
 *
 * Invariant: a window is stored as long as it ends less than the retention time before the latest end, or before
 * the watermark.
 */

import type { ValueType } from "@samsa/client";
import { readTimeBeforeEnd } from "../formats/index.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { StoreRange, ValueAndTimestamp } from "./key-value-store.ts";
import type { KeyRange } from "./rows.ts";
import type { StoreContext, StoreDefinition } from "./store-definition.ts";
import { StoreSerde } from "./store-serde.ts";
import { sweepIntervalMs } from "./sweep-interval.ts";
import { StoreWatchers } from "./watchers.ts";

/** A key together with one of its windows. */
export interface Windowed<Key> {
  readonly key: Key;
  readonly startMs: number;
  readonly endMs: number;
}

/** `key` is the type of the key with its window, as in the changelog. */
export interface WindowStoreOptions<Key, Value> extends RecordTypes<Windowed<Key>, Value> {
  /** The size of all windows; undefined for sessions, which are ordered by their ends. */
  readonly sizeMs: number | undefined;
  /** How long after the end of a window a later one must end for it to expire. */
  readonly retentionMs: number;
}

/** Start and number, or end and start. */
const windowBytes = 12;
const sessionBytes = 16;

/**
 * A search for sessions ends after this many later ones. One would do, but a crash without transactions can leave a
 * merged session inside of its successor.
 */
export const laterSessionsMax = 4;

/** Limits the start times of windows. Both limits are inclusive. */
export interface WindowTimes {
  readonly fromMs?: number;
  readonly toMs?: number;
}

/** A store with a value for each key and window. */
export class WindowStore<Key, Value> {
  readonly watchers: StoreWatchers<Windowed<Key>, Value> = new StoreWatchers();
  readonly #types: WindowStoreOptions<Key, Value>;
  readonly #bytes: StoreSerde<Windowed<Key>, Value>;
  readonly #context: StoreContext;
  #latestEndMs = 0;
  #newestEndMs = 0;
  #sweptMs = 0;
  #followsWatermark = false;

  constructor(types: WindowStoreOptions<Key, Value>, context: StoreContext) {
    this.#types = types;
    this.#bytes = new StoreSerde(types, context);
    this.#context = context;
  }

  /** Returns the windows of a key that end between the two times, both included, the earliest first. */
  endingBetween(fromMs: number, toMs: number, key: Key): Windowed<Key>[] {
    const { sizeMs } = this.#types;
    const startOf = (endMs: number, sessionStart: number): number =>
      sizeMs === undefined ? sessionStart : Math.max(0, endMs - sizeMs);
    const first = { key, startMs: startOf(fromMs, 0), endMs: Math.max(0, fromMs) };
    const last = { key, startMs: startOf(toMs, toMs), endMs: toMs };
    return this.#context.rows
      .between(this.keyBytes(first), this.keyBytes(last))
      .map(([bytes]) => this.#bytes.toKey(bytes))
      .filter(({ endMs }) => endMs >= fromMs && endMs <= toMs && !this.#isExpired(endMs));
  }

  /**
   * Returns the sessions of a key that have a time between the two, both included, the earliest first.
   * @internal
   */
  sessionsTouching(key: Key, fromMs: number, toMs: number): Windowed<Key>[] {
    const firstEndMs = Math.max(0, fromMs, this.#latestEndMs - this.#types.retentionMs + 1);
    const first = this.keyBytes({ key, startMs: 0, endMs: firstEndMs });
    const last = this.keyBytes({ key, startMs: Number.MAX_SAFE_INTEGER, endMs: Number.MAX_SAFE_INTEGER });
    for (let countMax = laterSessionsMax + 2; ; countMax *= 2) {
      const sessions = this.#context.rows.between(first, last, countMax).map(([bytes]) => this.#bytes.toKey(bytes));
      const touching = sessions.filter(({ startMs }) => startMs <= toMs);
      if (sessions.length < countMax || sessions.length - touching.length >= laterSessionsMax) return touching;
    }
  }

  /** Yields the windows of all keys. */
  *windows(): Generator<Windowed<Key>, void, undefined> {
    for (const [key] of this.#context.rows.range()) yield this.#bytes.toKey(key);
  }

  /** Yields the windows of a key, the earliest first. Sessions are ordered by their ends. */
  *windowsOf(
    key: Key,
    { fromMs = 0, toMs = Number.MAX_SAFE_INTEGER }: WindowTimes = {},
  ): Generator<readonly [Windowed<Key>, ValueAndTimestamp<Value>], void, undefined> {
    for (const window of this.endingBetween(fromMs, Number.MAX_SAFE_INTEGER, key)) {
      const row = window.startMs >= fromMs && window.startMs <= toMs ? this.get(window) : null;
      if (row !== null) yield [window, row];
    }
  }

  /** Yields the windows of all keys, ordered by the bytes of the key and then by time. */
  *range({
    from,
    to,
    isReversed = false,
  }: StoreRange<Windowed<Key>> = {}): Generator<readonly [Windowed<Key>, ValueAndTimestamp<Value>], void, undefined> {
    const range: KeyRange = {
      isReversed,
      ...(from !== undefined && { from: this.keyBytes(from) }),
      ...(to !== undefined && { to: this.keyBytes(to) }),
    };
    for (const [key, { value, timestamp }] of this.#context.rows.range(range)) {
      const window = this.#bytes.toKey(key);
      if (this.#isExpired(window.endMs)) continue;
      yield [window, { value: this.#bytes.toValue(value), timestamp }];
    }
  }

  /** Returns the value with its timestamp, or null if the window has none. */
  get(window: Windowed<Key>): ValueAndTimestamp<Value> | null {
    const row = this.getEncoded(window);
    return row === undefined ? null : this.#bytes.toStored(row);
  }

  /** @internal */
  getEncoded(window: Windowed<Key>): ValueAndTimestamp<Buffer> | undefined {
    return this.#isExpired(window.endMs) ? undefined : this.#context.rows.get(this.keyBytes(window));
  }

  /** @internal */
  get serde(): StoreSerde<Windowed<Key>, Value> {
    return this.#bytes;
  }

  /**
   * Throws if the changelog would refuse that `put`.
   * @internal
   */
  checkPut(window: Windowed<Key>, value: Value, timestamp: number): void {
    this.#context.checkChange?.(this.keyBytes(window).length + (this.#bytes.ofValue(value)?.length ?? 0), timestamp);
  }

  /** Sets the value of the window. Null deletes it. */
  put(window: Windowed<Key>, value: Value | null, timestamp: number): void {
    const { endMs } = window;
    const { rows, writeChange } = this.#context;
    const key = this.keyBytes(window);
    const bytes = value === null ? null : this.#bytes.ofValue(value);
    const notify = this.watchers.beforeWrite(window, this);
    writeChange(key, bytes, timestamp);
    this.advanceTo(endMs);
    if (bytes === null) rows.set(key, null);
    else if (!this.#isExpired(endMs)) rows.set(key, { value: bytes, timestamp });
    notify?.();
  }

  /**
   * Expires windows because one with this end has changed.
   * @internal
   */
  advanceTo(endMs: number): void {
    if (endMs > this.#newestEndMs) this.#newestEndMs = endMs;
    if (!this.#followsWatermark && endMs > this.#latestEndMs) this.#latestEndMs = endMs;
    this.#sweep();
  }

  /**
   * From the first call on, only the watermark expires windows, because one input may be far ahead of another.
   * @internal
   */
  expireBy(watermarkMs: number): void {
    this.#followsWatermark = true;
    // A window that includes its end is open a millisecond longer.
    this.#latestEndMs = watermarkMs - 1;
    this.#sweep();
  }

  /**
   * No window that is still stored has a record before this time, unless it is a long session.
   * @internal
   */
  get keptFromMs(): number {
    return this.#latestEndMs - this.#types.retentionMs - (this.#types.sizeMs ?? this.#types.retentionMs);
  }

  #isExpired(endMs: number): boolean {
    return endMs <= this.#latestEndMs - this.#types.retentionMs;
  }

  #sweep(): void {
    const intervalMs = sweepIntervalMs(this.#types.retentionMs, this.#newestEndMs - this.#latestEndMs);
    if (this.#latestEndMs < this.#sweptMs + intervalMs) return;
    this.#sweptMs = this.#latestEndMs;
    const { sizeMs, retentionMs } = this.#types;
    const bytes = sizeMs === undefined ? sessionBytes : windowBytes;
    // The first time in a key is the start of a window, or the end of a session.
    const lastMs = this.#latestEndMs - retentionMs - (sizeMs ?? 0);
    this.#context.rows.removeWhere((key) => readTimeBeforeEnd(key, bytes) <= lastMs);
  }

  /** Returns the bytes of the key as they are in the changelog. */
  keyBytes(window: Windowed<Key>): Buffer {
    return this.#bytes.ofKey(window);
  }
}

export function defineWindowStore<Key, Value>(
  types: WindowStoreOptions<Key, Value>,
): StoreDefinition<Windowed<Key>, Value, WindowStore<Key, Value>> {
  const bytes = types.sizeMs === undefined ? sessionBytes : windowBytes;
  return {
    key: types.key as ValueType<Windowed<Key>>,
    value: types.value,
    layout: "rows",
    changelog: { cleanup: "compact,delete", retentionMs: types.retentionMs },
    // A session is deleted before its successor is written.
    isWriteRefusable: types.sizeMs !== undefined,
    neededFromMs: (store: WindowStore<Key, Value>) => store.keptFromMs,
    groupBytes: (key) => key.length - bytes,
    isOrderedByTime: true,
    open: (context) => new WindowStore(types, context),
  };
}
