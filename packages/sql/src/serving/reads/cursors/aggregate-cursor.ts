/**
 * Computes GROUP BY, DISTINCT and aggregate functions for a SELECT, with a hash table of the groups. The groups are
 * returned at the end of the input. If the input is sorted, they are also returned at each of its `inOrder` markers, so
 * a LIMIT above can stop early.
 */

import { messageOf } from "@samsa/env";
import { newRow } from "../../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { indexIn } from "../../../engine/dataflow/flow.ts";
import type { Evaluate } from "../../../engine/dataflow/operators/operator.ts";
import { type Accumulator, foldOf, initialState } from "../../../language/postgresql/functions/accumulator.ts";
import type { Aggregate, AggregateCall } from "../../../language/postgresql/relations/relation.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { compareSortValues, keyOfColumns } from "../../../storage/stores/sort-keys.ts";
import { requireRoom } from "../query-memory.ts";
import { inOrder } from "../select/range-reader.ts";
import { isWait, type Waits } from "../select/waits.ts";
import { type Batches, batchLength, type CursorPlan, wrapped } from "./cursor.ts";
import { type CursorRun, type Expression, expressionOf } from "./cursor-run.ts";
import { DistinctRows } from "./distinct-rows.ts";

export interface GroupOptions {
  /** Sorts the groups as the aggregate operator does, so that both executors agree on a query without ORDER BY. */
  readonly sortsGroups: boolean;
  /**
   * Remembers the groups that were returned. DISTINCT with a LIMIT returns groups early although its input is not
   * sorted, so later rows can belong to a returned group.
   */
  readonly keepsGroups: boolean;
}

type Call = Omit<AggregateCall, "value"> & { readonly value: Expression; readonly sign: number };

interface GroupsPlan extends GroupOptions {
  readonly groupBy: readonly number[];
  /** The positions in an input row that identify its group: `groupBy` without the columns that the others determine. */
  readonly keys: readonly number[];
  /** The positions of the same columns in a `Group`. */
  readonly groupKeys: readonly number[];
  readonly calls: readonly Call[];
}

type CountedValues = Map<string, [value: SqlValue, count: number]>;

/**
 * The GROUP BY values, followed by one slot for each aggregate call. A slot holds the call's state, such as a running
 * sum, the least value so far, or the size of a list. The result replaces the state when the group is returned.
 */
type Group = SqlValue[];

export function aggregatePlan(
  input: CursorPlan,
  { groupBy, dependent, calls }: Pick<Aggregate, "groupBy" | "dependent" | "calls">,
  options: GroupOptions,
): CursorPlan {
  const indexesOf = (columns: readonly Column[]): number[] => columns.map(indexIn(input));
  const keys = groupBy.filter((column) => !dependent?.includes(column));
  const plan: GroupsPlan = {
    groupBy: indexesOf(groupBy),
    keys: indexesOf(keys),
    groupKeys: keys.map((column) => groupBy.indexOf(column)),
    calls: calls.map((call) => ({ ...call, value: expressionOf(call.value, input.layout), sign: signOf(call) })),
    ...options,
  };
  return wrapped(input, [...groupBy, ...calls.map(({ column }) => column)], (run) => {
    const aggregation = new Aggregation(plan, run);
    return (batches) => aggregation.group(batches);
  });
}

/** Returns 1 for `min` and -1 for `max` of a column whose values can be compared without sort keys, and otherwise 0. */
function signOf({ firstBy, value }: AggregateCall): number {
  if (firstBy === undefined || firstBy.collation || firstBy.column !== value.column) return 0;
  return firstBy.isDescending ? -1 : 1;
}

class Aggregation {
  readonly #plan: GroupsPlan;
  readonly #run: CursorRun;
  readonly #values: readonly Evaluate[];
  #groups: DistinctRows<Group>;
  /** The distinct values of a group with their counts, for each call with DISTINCT or a list, such as `array_agg`. */
  #counted = new Map<Group, CountedValues[]>();
  /** With `keepsGroups`: the number of groups that were already returned. */
  #returned = 0;
  /** The memory of the groups. Its growth is charged to the query after each batch. */
  #bytes = 0;
  /** The memory that the largest list of the current batch will need to build its result. */
  #workBytes = 0;

  constructor(plan: GroupsPlan, run: CursorRun) {
    this.#plan = plan;
    this.#run = run;
    this.#values = plan.calls.map(({ value }) => value(run));
    this.#groups = new DistinctRows(plan.groupKeys, run.seed);
  }

  *group(batches: Batches): Batches {
    for (const item of batches)
      if (isWait(item)) yield item;
      else if (item !== inOrder) this.#addAll(item);
      else {
        yield* this.#takeResults();
        yield item;
      }
    // Without GROUP BY, the result has one row even if the input is empty.
    if (this.#plan.groupBy.length === 0 && this.#groups.rows.length === 0) this.#addGroup([]);
    yield* this.#takeResults();
  }

  #addAll(rows: readonly Row[]): void {
    const { keys, calls } = this.#plan;
    const before = this.#bytes;
    const groups = this.#groups;
    this.#workBytes = 0;
    for (const row of rows) {
      const position = groups.find(row, keys);
      const group = position < 0 ? this.#addGroup(row) : (groups.rows[position] as Group);
      for (let at = 0; at < calls.length; at++) {
        const value = (this.#values[at] as Evaluate)(row, 1);
        if (value !== null) this.#addValue(group, at, value);
      }
    }
    this.#run.memory.add(this.#bytes - before);
    if (this.#workBytes > 0) requireRoom(this.#run.memory, this.#workBytes);
  }

  #addGroup(given: Row): Group {
    const { groupBy, calls } = this.#plan;
    const group = newRow(groupBy.length + calls.length);
    for (let at = 0; at < groupBy.length; at++) group[at] = given[groupBy[at] as number] ?? null;
    for (let at = 0; at < calls.length; at++)
      group[groupBy.length + at] = initialState((calls[at] as Call).accumulator);
    this.#groups.add(group);
    if (given.length > 0) this.#bytes += entryBytes + estimateBytes(group);
    return group;
  }

  #addValue(group: Group, call: number, value: SqlValue): void {
    const { accumulator, sign } = this.#plan.calls[call] as Call;
    const at = this.#plan.groupBy.length + call;
    const state = group[at] as SqlValue;
    if (accumulator.kind === "fold") group[at] = accumulator.add(state, value, 1);
    else if (accumulator.kind === "first") {
      const isFirst =
        state === null ||
        (sign === 0 ? accumulator.keyOf(value) < accumulator.keyOf(state) : sign * compareSortValues(value, state) < 0);
      if (!isFirst) return;
      group[at] = value;
      this.#bytes += estimateBytes(value) - estimateBytes(state);
    } else {
      const count = this.#count(group, call, accumulator.keyOf(value), value);
      if (accumulator.kind === "distinct") group[at] = count === 1 ? accumulator.fold.add(state, value, 1) : state;
      else if (accumulator.meter !== undefined) {
        group[at] = accumulator.meter.resize(state, value, count - 1, count);
        this.#workBytes = Math.max(this.#workBytes, accumulator.meter.workBytes(group[at]));
      }
    }
  }

  /** Adds one occurrence of the value to the group, and returns the value's new count. */
  #count(group: Group, call: number, key: string, value: SqlValue): number {
    const counted = this.#counted.get(group) ?? [];
    if (counted.length === 0) {
      this.#counted.set(group, counted);
      this.#bytes += 2 * entryBytes;
    }
    counted[call] ??= new Map();
    const known = counted[call].get(key);
    if (known !== undefined) known[1]++;
    else counted[call].set(key, [value, 1]);
    if (known === undefined) this.#bytes += 2 * entryBytes + key.length + estimateBytes(value);
    return known?.[1] ?? 1;
  }

  *#takeResults(): Batches {
    const [{ groupBy, groupKeys, calls, sortsGroups, keepsGroups }, run] = [this.#plan, this.#run];
    const [bytes, counted] = [keepsGroups ? 0 : this.#bytes, this.#counted];
    let groups = keepsGroups ? this.#groups.rows.slice(this.#returned) : this.#groups.rows;
    if (keepsGroups) this.#returned += groups.length;
    else if (groups.length > 0)
      [this.#groups, this.#counted, this.#bytes] = [new DistinctRows(groupKeys, run.seed), new Map(), 0];
    const all = groupBy.map((_, at) => at);
    if (sortsGroups) groups = yield* run.sortByKey(groups, (group) => groupPrefix(keyOfColumns(group, all)));
    let rows: Row[] = [];
    for (let position = 0; position < groups.length; position++) {
      const group = groups[position] as Group;
      const row = keepsGroups ? group.slice() : group;
      for (let call = 0, at = groupBy.length; call < calls.length; call++, at++) {
        const { accumulator, column } = calls[call] as Call;
        const list = accumulator.kind === "list" ? yield* this.#sorted(counted.get(group)?.[call]) : undefined;
        row[at] = this.#resultOf(accumulator, column, group[at] as SqlValue, list);
      }
      if (rows.push(row) < batchLength) continue;
      yield rows;
      rows = [];
      yield* run.pause(batchLength);
    }
    run.memory.add(-bytes);
    yield rows;
  }

  *#sorted(values: CountedValues | undefined): Waits<[SqlValue, number][]> {
    yield* this.#run.pause();
    return (yield* this.#run.sortByKey([...(values ?? [])], ([key]) => key)).map(([, counted]) => counted);
  }

  #resultOf(accumulator: Accumulator, { name }: Column, state: SqlValue, list?: [SqlValue, number][]): SqlValue {
    try {
      if (accumulator.kind === "list") return accumulator.result(list ?? []);
      return accumulator.kind === "first" ? state : foldOf(accumulator).result(state);
    } catch (error) {
      this.#run.errors.report(`evaluating ${name}`, messageOf(error), 1, error);
      return null;
    }
  }
}
