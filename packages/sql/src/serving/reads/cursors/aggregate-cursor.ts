/** GROUP BY, DISTINCT and aggregate functions, in a hash table. If the input comes in order, so do the groups. */

import { messageOf } from "@samsa/env";
import { newRow } from "../../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { indexIn } from "../../../engine/dataflow/flow.ts";
import { type Evaluate, pickColumns } from "../../../engine/dataflow/operators/operator.ts";
import { type Accumulator, foldOf, initialState } from "../../../language/postgresql/functions/accumulator.ts";
import type { Aggregate, AggregateCall } from "../../../language/postgresql/relations/relation.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { compareSortValues, keyOfColumns } from "../../../storage/stores/sort-keys.ts";
import { inOrder } from "../select/range-reader.ts";
import { isWait } from "../select/waits.ts";
import { type Batches, batchLength, type Cursor, type CursorPlan, idOf } from "./cursor.ts";
import { type CursorRun, type Expression, expressionOf, type Waits } from "./cursor-run.ts";

export interface GroupOptions {
  /** They then have the order in which the operator emits them. */
  readonly sortsGroups: boolean;
  /** For DISTINCT with a LIMIT, whose input has no order: a group that was returned can come again. */
  readonly keepsGroups: boolean;
}

interface GroupsPlan extends GroupOptions {
  readonly groupBy: readonly number[];
  /** Those of them that tell the groups apart. */
  readonly keys: readonly number[];
  readonly calls: readonly (Omit<AggregateCall, "value"> & { readonly value: Expression; readonly sign: number })[];
}

type CountedValues = Map<string, [value: SqlValue, count: number]>;

interface Group {
  readonly row: Row;
  /** For each call, the state of its fold or its first value. */
  readonly states: SqlValue[];
  /** For each call that needs them, its different values by their keys. */
  values: CountedValues[] | undefined;
}

export function aggregatePlan(
  input: CursorPlan,
  { groupBy, dependent, calls }: Pick<Aggregate, "groupBy" | "dependent" | "calls">,
  options: GroupOptions,
): CursorPlan {
  const indexesOf = (columns: readonly Column[]): number[] => columns.map(indexIn(input));
  const plan: GroupsPlan = {
    groupBy: indexesOf(groupBy),
    keys: indexesOf(groupBy.filter((column) => !dependent?.includes(column))),
    calls: calls.map((call) => ({ ...call, value: expressionOf(call.value, input.layout), sign: signOf(call) })),
    ...options,
  };
  return {
    layout: [...groupBy, ...calls.map(({ column }) => column)],
    usedKeys: input.usedKeys,
    open: (run) => new AggregateCursor(plan, input.open(run), run),
  };
}

/** 1 for the least value of a column and -1 for the greatest, which need no keys. Otherwise 0. */
function signOf({ firstBy, value }: AggregateCall): number {
  return firstBy === undefined || firstBy.column !== value.column ? 0 : firstBy.isDescending ? -1 : 1;
}

class AggregateCursor implements Cursor {
  readonly #plan: GroupsPlan;
  readonly #input: Cursor;
  readonly #run: CursorRun;
  readonly #values: readonly Evaluate[];
  #groups = new Map<unknown, Group>();
  /** Those that were not returned yet. */
  #pending: Group[] = [];
  /** Of the groups. Those that the account lacks are added after each batch. */
  #bytes = 0;

  constructor(plan: GroupsPlan, input: Cursor, run: CursorRun) {
    this.#plan = plan;
    this.#input = input;
    this.#run = run;
    this.#values = plan.calls.map(({ value }) => value(run));
  }

  prefetch(keys: readonly Row[], count: number): Promise<void> | undefined {
    return this.#input.prefetch(keys, count);
  }

  *read(keys: readonly Row[], count: number | undefined): Batches {
    for (const item of this.#input.read(keys, count))
      if (isWait(item)) yield item;
      else if (item !== inOrder) this.#addAll(item);
      else {
        yield* this.#takeResults();
        yield item;
      }
    // Without GROUP BY the result has a row also without any input.
    if (this.#plan.groupBy.length === 0 && this.#groups.size === 0) this.#addGroup("", []);
    yield* this.#takeResults();
  }

  #addAll(rows: readonly Row[]): void {
    const { keys, calls } = this.#plan;
    const before = this.#bytes;
    for (const row of rows) {
      const id = keys.length === 0 ? "" : idOf(row, keys);
      const group = this.#groups.get(id) ?? this.#addGroup(id, row);
      for (let at = 0; at < calls.length; at++) {
        const value = (this.#values[at] as Evaluate)(row, 1);
        if (value !== null) this.#addValue(group, at, value);
      }
    }
    this.#run.memory.add(this.#bytes - before);
  }

  #addGroup(id: unknown, given: Row): Group {
    const { groupBy, calls } = this.#plan;
    const group: Group = { row: pickColumns(given, groupBy), states: newRow(calls.length), values: undefined };
    for (const [at, { accumulator }] of calls.entries()) group.states[at] = initialState(accumulator);
    this.#groups.set(id, group);
    this.#pending.push(group);
    if (given.length > 0) this.#bytes += 2 * entryBytes + estimateBytes(group.row) + estimateBytes(group.states);
    return group;
  }

  #addValue(group: Group, at: number, value: SqlValue): void {
    const { accumulator, sign } = this.#plan.calls[at] as GroupsPlan["calls"][number];
    const { states } = group;
    const state = states[at] as SqlValue;
    if (accumulator.kind === "fold") states[at] = accumulator.add(state, value, 1);
    else if (accumulator.kind === "first") {
      const isFirst =
        state === null ||
        (sign === 0 ? accumulator.keyOf(value) < accumulator.keyOf(state) : sign * compareSortValues(value, state) < 0);
      if (!isFirst) return;
      states[at] = value;
      this.#bytes += estimateBytes(value) - estimateBytes(state);
    } else if (this.#count(group, at, accumulator.keyOf(value), value) && accumulator.kind === "distinct")
      states[at] = accumulator.fold.add(state, value, 1);
  }

  /** Returns true if the value is new. */
  #count(group: Group, at: number, key: string, value: SqlValue): boolean {
    group.values ??= [];
    group.values[at] ??= new Map();
    const known = group.values[at].get(key);
    if (known !== undefined) known[1]++;
    else group.values[at].set(key, [value, 1]);
    if (known === undefined) this.#bytes += 2 * entryBytes + key.length + estimateBytes(value);
    return known === undefined;
  }

  *#takeResults(): Batches {
    const [{ groupBy, calls, sortsGroups, keepsGroups }, run] = [this.#plan, this.#run];
    const bytes = keepsGroups ? 0 : this.#bytes;
    let groups = this.#pending;
    this.#pending = [];
    if (!keepsGroups) [this.#groups, this.#bytes] = [new Map(), 0];
    const all = groupBy.map((_, at) => at);
    if (sortsGroups) groups = yield* run.sortByKey(groups, ({ row }) => groupPrefix(keyOfColumns(row, all)));
    let rows: Row[] = [];
    for (const group of groups) {
      const row = newRow(groupBy.length + calls.length);
      for (let at = 0; at < groupBy.length; at++) row[at] = group.row[at] as SqlValue;
      for (let at = 0; at < calls.length; at++) {
        const { accumulator, column } = calls[at] as GroupsPlan["calls"][number];
        const list = accumulator.kind === "list" ? yield* this.#sorted(group.values?.[at]) : [];
        row[groupBy.length + at] = this.#resultOf(accumulator, column, group.states[at] as SqlValue, list);
      }
      if (rows.push(row) < batchLength) continue;
      yield rows;
      rows = [];
      const wait = run.pause(batchLength);
      if (wait !== undefined) yield wait;
    }
    run.memory.add(-bytes);
    yield rows;
  }

  *#sorted(values: CountedValues | undefined): Waits<[SqlValue, number][]> {
    const wait = this.#run.pause();
    if (wait !== undefined) yield wait;
    return (yield* this.#run.sortByKey([...(values ?? [])], ([key]) => key)).map(([, counted]) => counted);
  }

  #resultOf(accumulator: Accumulator, { name }: Column, state: SqlValue, list: [SqlValue, number][]): SqlValue {
    try {
      if (accumulator.kind === "list") return accumulator.result(list);
      return accumulator.kind === "first" ? state : foldOf(accumulator).result(state);
    } catch (error) {
      this.#run.errors.report(`evaluating ${name}`, messageOf(error), 1, error);
      return null;
    }
  }
}
