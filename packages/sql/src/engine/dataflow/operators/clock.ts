/**
 * The operator for expressions that read `now()`. Each row is stored under the time at which its result can change
 * next, and is evaluated again then. For `WHERE due > now()`, a row is emitted at once (weight 1), stored under `due`,
 * and retracted at that time (weight -1). So the work follows the rows that change, and a row whose result is final has
 * no state. Input that does not fit into the transaction waits in the `Backlog`.
 *
 * Invariant: changes are applied only while no stored row is due. So a retraction computes the same time, and thus the
 * same key, under which its row is stored.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { Backlog } from "../../../storage/stores/backlog.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { rowId, sortKey } from "../../../storage/stores/sort-keys.ts";
import type { OperatorContext } from "../nodes.ts";
import { type ChangeOperator, type Emit, requireWeight, type Work } from "./operator.ts";

export interface ClockOptions {
  /** Returns null if the row is left out at that time. */
  readonly resultAt: (row: Row, weight: number, timeMs: number) => Row | null;
  /** Returns the next time after `timeMs` at which the row's result can change, or Infinity. */
  readonly nextChangeMs: (row: Row, timeMs: number) => number;
}

type WeightedRow = readonly [weight: number, row: Row];
type StoredRow = readonly [weight: number, row: Row, untilMs: number];

const rowsPrefix = groupPrefix("");
const timeKey = groupPrefix("time");

export class ClockOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: ClockOptions;
  readonly #context: OperatorContext;
  readonly #changes = new ChangeSet();
  readonly #backlog: Backlog | undefined;
  /** The time of the last evaluation. It never goes back, because expired rows are gone. */
  #timeMs: number;
  /** The time of the first stored row. */
  #dueMs = 0;

  constructor(options: ClockOptions, context: OperatorContext) {
    this.#options = options;
    this.#context = context;
    this.#backlog = context.openBacklog();
    this.#timeMs = Number(context.store.get(timeKey)?.[0] ?? 0);
    this.#findDue();
    this.inputs = [this.#changes.input(context)];
  }

  get validity(): readonly [fromMs: number, untilMs: number] {
    return [this.#timeMs, this.#dueMs];
  }

  *flush(): Work {
    const [backlog, changes, nowMs] = [this.#backlog, this.#changes.take(), this.#context.nowMs()];
    if (changes.length === 0 && Math.max(this.#timeMs, nowMs) < this.#dueMs && !backlog?.hasWork) return;
    this.#timeMs = Math.max(this.#timeMs, nowMs);
    this.#context.store.write(timeKey, [this.#timeMs]);
    yield* this.#advance();
    if (backlog?.hasWork) yield* backlog.resume((job) => this.#apply([job as WeightedRow]));
    if (backlog?.mustDefer) for (const { row, weight } of changes) yield backlog.add([weight, row]);
    else yield* this.#apply(changes.map(({ row, weight }) => [weight, row]));
    this.#findDue();
    if (backlog !== undefined && this.#dueMs <= this.#timeMs) backlog.hasWork = true;
  }

  *#advance(): Work {
    const { resultAt, nextChangeMs } = this.#options;
    const { store, emit } = this.#context;
    for (const [key, value] of store.scan(rowsPrefix, rowsPrefix + sortKey(this.#timeMs))) {
      if (this.#backlog?.mustDefer) return;
      const [weight, row, untilMs] = value as StoredRow;
      const [before, after] = [resultAt(row, -weight, untilMs - 1), resultAt(row, weight, this.#timeMs)];
      store.put(key, undefined);
      const nextMs = nextChangeMs(row, this.#timeMs);
      this.#keep(keyOf(row, nextMs), [weight, row, nextMs]);
      if (!isIdentical(before, after)) {
        if (before !== null) emit(before, -weight);
        if (after !== null) emit(after, weight);
      }
      yield this.#backlog?.countResults(1);
    }
  }

  /** The store is written in the order of its keys, so that each page is visited once. */
  *#apply(changes: readonly WeightedRow[]): Generator<void, undefined, undefined> {
    const { resultAt, nextChangeMs } = this.#options;
    const entries: StoredRow[] = [];
    for (const [weight, row] of changes) {
      const result = resultAt(row, weight, this.#timeMs);
      if (result !== null) this.#context.emit(result, weight);
      yield void entries.push([weight, row, nextChangeMs(row, this.#timeMs)]);
    }
    const sorted = yield* sortIncrementally(entries, (entry) => ({ key: keyOf(entry[1], entry[2]), entry }));
    for (const { key, entry } of sorted) yield this.#keep(key, entry);
  }

  #keep(key: string, [weight, row, untilMs]: StoredRow): void {
    if (key === "") return;
    const { store } = this.#context;
    const after = requireWeight(((store.get(key) as StoredRow | undefined)?.[0] ?? 0) + weight);
    store.put(key, after === 0 ? undefined : [after, row, untilMs]);
  }

  #findDue(): void {
    const [first] = this.#context.store.scan(rowsPrefix);
    this.#dueMs = (first?.[1] as StoredRow | undefined)?.[2] ?? Number.POSITIVE_INFINITY;
  }
}

/** Empty for a row that needs no state. */
function keyOf(row: Row, untilMs: number): string {
  return Number.isFinite(untilMs) ? rowsPrefix + sortKey(untilMs) + rowId(row) : "";
}
