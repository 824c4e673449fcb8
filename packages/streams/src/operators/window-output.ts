/** Decides when the totals of windows are emitted. */

import { PriorityQueue } from "@samsa/protocol";
import { shortEntryName } from "../formats/offset-metadata.ts";
import type { RowChange, StreamRecord } from "../records/stream-record.ts";
import { WindowCache } from "../stores/cache/window-cache.ts";
import { isEarlierTimestampedKey, type TimestampedKey } from "../stores/timed-key.ts";
import type { Windowed, WindowStore } from "../stores/window-store.ts";
import { ObservedStreamTime } from "./observed-stream-time.ts";
import type { Operator, OperatorContext } from "./operator.ts";
import type { RowLookup, TableValueGetter } from "./tables/table-rows.ts";
import type { TimeRule, WindowClosing } from "./time-rule.ts";

/** `update` emits a total after each record, `close` only once, when the window closes. */
export type EmitStrategy = "update" | "close";

type WindowChange<Key, Total> = StreamRecord<Windowed<Key>, RowChange<Total>>;

export interface WindowResultEmitter<Key, Total> {
  /** The methods of the operator that close and expire windows. */
  readonly hooks: Required<Pick<Operator, "start" | "advanceWatermark" | "expireState">>;
  /** If there is one, updates go to it instead of the store and `update`. */
  readonly cache: WindowCache<Key, Total> | undefined;
  /** Returns the time by which the record is late. Without watermarks the record may close windows. */
  observe(record: StreamRecord): number;
  /** Called when the total of a window has changed. `isNew` is true if it had none before. */
  update(record: WindowChange<Key, Total>, isNew: boolean): void;
}

export interface WindowEmitterOptions<Key, Total> extends WindowClosing {
  readonly store: string;
  readonly rows: TableValueGetter<Windowed<Key>, Total>;
  /** Returns the result for a row that leaves the record cache. Without it the step is not cached. */
  readonly resultOfCached?: (change: WindowChange<Key, Total>) => WindowChange<Key, Total>;
}

export function windowTimeRule(
  emit: EmitStrategy,
  windows: WindowClosing & { readonly store: string },
  isLate: NonNullable<TimeRule["isLate"]>,
): TimeRule {
  const resultsFromMs = (watermarkMs: number): number => windows.openFromMs(watermarkMs - windows.graceMs);
  const rule = { group: windows.store, windows, isLate };
  return emit === "close" ? { ...rule, resultsFromMs } : { ...rule, emitsUpdates: true };
}

export function createWindowResultEmitter<Key, Total>(
  emit: EmitStrategy,
  context: OperatorContext,
  windows: WindowEmitterOptions<Key, Total>,
): WindowResultEmitter<Key, Total> {
  const closing = emit === "close" ? new ClosingWindows(context, windows) : undefined;
  const observed = new ObservedStreamTime(context, windows.store);
  const store = context.store<WindowStore<Key, Total>>(windows.store);
  if (context.hasWatermarks) store.expireBy(-1);
  const update = (record: WindowChange<Key, Total>, isNew: boolean): void =>
    closing === undefined ? context.forward(record) : closing.update(record, isNew);
  const { resultOfCached } = windows;
  const cache =
    resultOfCached &&
    context.cache(
      windows.store,
      (shared) => new WindowCache(store, shared, (change) => update(resultOfCached(change), change.value.old === null)),
      emit === "update",
    );
  const close = (timeMs: number, headers: StreamRecord["headers"]): void => {
    cache?.flushUntil(timeMs - windows.graceMs);
    closing?.close(timeMs - windows.graceMs, headers);
  };
  return {
    cache,
    hooks: {
      start() {
        // A restore brings expired sessions back, and a late record would be merged with them.
        if (windows.includesEnd) store.advanceTo(observed.latestMs);
        closing?.start();
      },
      advanceWatermark: (watermarkMs) => close(observed.advance(watermarkMs), []),
      expireState: (watermarkMs) => store.expireBy(watermarkMs),
    },
    observe({ timestamp, headers }) {
      const timeMs = observed.observe(timestamp);
      if (!context.hasWatermarks) close(timeMs, headers);
      return timeMs;
    },
    update,
  };
}

interface OpenWindow<Key> extends TimestampedKey {
  readonly window: Windowed<Key>;
}

/**
 * Kafka Streams checks for closed windows at most once a second, and without its caches it can lose totals when stream
 * time jumps. Here they are checked for each record, so that none expires before it was emitted. The open windows are
 * kept in memory, ordered by their ends.
 */
class ClosingWindows<Key, Total> {
  readonly #context: OperatorContext;
  readonly #windows: WindowEmitterOptions<Key, Total>;
  readonly #store: WindowStore<Key, Total>;
  readonly #find: RowLookup<Windowed<Key>, Total>;
  readonly #shortName: string;
  readonly #open = new PriorityQueue<OpenWindow<Key>>(isEarlierTimestampedKey);

  constructor(context: OperatorContext, windows: WindowEmitterOptions<Key, Total>) {
    this.#context = context;
    this.#windows = windows;
    this.#store = context.store(windows.store);
    this.#shortName = shortEntryName(windows.store);
    this.#find = windows.rows.open(context);
  }

  /** Adds the windows that were open before a restart. */
  start(): void {
    for (const window of this.#store.windows()) this.#opened(window);
  }

  update({ key }: StreamRecord<Windowed<Key>>, isNew: boolean): void {
    if (isNew) this.#opened(key);
  }

  /** `headers` are those of the record that has advanced stream time. */
  close(closeMs: number, headers: StreamRecord["headers"]): void {
    let lastKey: Buffer | undefined;
    for (let next = this.#open.first; next !== undefined; next = this.#open.first) {
      const { key, window } = next;
      if (!this.#isClosed(window, closeMs)) break;
      this.#open.takeFirst();
      // A window that was deleted and created again is in the queue twice.
      if (lastKey?.equals(key)) continue;
      lastKey = key;
      const total = this.#find(window);
      // The window was deleted or merged into a longer session.
      if (total === null) continue;
      const change: RowChange<Total> = { value: total.value, old: null };
      const result = { key: window, value: change, timestamp: total.timestamp, headers };
      this.#context.emitResult(() => this.#context.forward(result));
      this.#context.processorTimesMs.set(this.#windows.store, closeMs);
    }
  }

  /** Ignores windows that were already emitted, even if Kafka Streams had the task before and stored only this time. */
  #opened(window: Windowed<Key>): void {
    const times = this.#context.processorTimesMs;
    const emittedUntilMs = Math.max(times.get(this.#windows.store) ?? -1, times.get(this.#shortName) ?? -1);
    if (this.#isClosed(window, emittedUntilMs)) return;
    this.#open.add({ timeMs: window.endMs, startMs: window.startMs, key: this.#store.keyBytes(window), window });
  }

  #isClosed({ endMs }: Windowed<Key>, closeMs: number): boolean {
    return this.#windows.includesEnd ? endMs < closeMs : endMs <= closeMs;
  }
}
