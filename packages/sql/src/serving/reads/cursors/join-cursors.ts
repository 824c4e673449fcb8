/**
 * The hash joins of a SELECT. A join collects keys from the rows of its outer input, and asks its inner input for only
 * the rows with these keys. It passes many keys at a time, so that a store on another server gets them in one request,
 * and it looks up no key twice.
 *
 * A lookup join keeps the inner rows in its hash table, and its result has the order of the outer input. A reversed
 * join keeps the outer rows instead, for a query that needs the order of the inner input.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { indexIn } from "../../../engine/dataflow/flow.ts";
import { pickColumns } from "../../../engine/dataflow/operators/operator.ts";
import type { Join } from "../../../language/postgresql/relations/relation.ts";
import { type Column, type Comparison, isEquality, mirrored } from "../../../language/postgresql/relations/scalar.ts";
import { lookedUpRowsMax } from "../select/feed-runner.ts";
import { inOrder } from "../select/range-reader.ts";
import { isWait, type Waits } from "../select/waits.ts";
import type { BoundedPath } from "./bounded-scan.ts";
import { allKeys, type Batches, type Cursor, type CursorPlan, hasNullIn, noKeys, wrapped } from "./cursor.ts";
import type { CursorRun } from "./cursor-run.ts";
import { DistinctRows } from "./distinct-rows.ts";
import { JoinTable, type JoinTablePlan, planJoinTable } from "./join-table.ts";

export interface JoinInputs {
  readonly outer: CursorPlan;
  readonly inner: CursorPlan;
  /** The left operand of each comparison is a column of the outer input. */
  readonly comparisons: readonly Comparison<Column>[];
  /** Set if the inner input also narrows its read by the join's inequalities. Keys then include their outer values. */
  readonly bounded: BoundedPath | undefined;
  /** Whether one scan of the inner input may replace the lookups if the outer input turns out to have many rows. */
  readonly mayScan: boolean;
  /** The result has only these columns of the inputs. */
  readonly needed: readonly Column[];
}

interface LookupPlan extends JoinInputs {
  readonly table: JoinTablePlan;
  /** The positions in an outer row from which a key takes its values. */
  readonly keyColumns: readonly number[];
  /** The parts of a key that narrow the inner read, as positions in a key, in an outer row and in an inner row. */
  readonly usedColumns: Readonly<Record<"key" | "outer" | "inner", readonly number[]>>;
}

function planLookups(inputs: JoinInputs, table: JoinTablePlan): LookupPlan {
  const { outer, inner, comparisons, bounded } = inputs;
  const all = [...comparisons.filter(isEquality), ...(bounded?.inequalities ?? [])];
  const used = all.filter((_, at) => inner.usedKeys.includes(at));
  const keyColumns = [...all.map(({ left }) => left), ...(bounded?.otherKeys ?? [])].map(indexIn(outer));
  return {
    ...inputs,
    table,
    keyColumns,
    usedColumns: {
      key: bounded ? [...keyColumns.keys()] : used.map((each) => all.indexOf(each)),
      outer: bounded ? keyColumns : used.map(({ left }) => indexIn(outer)(left)),
      inner: used.map(({ right }) => indexIn(inner)(right)),
    },
  };
}

/** Keeps the inner rows in the hash table. The result has the order of the outer input. */
export function lookupJoinPlan(node: Join, inputs: JoinInputs): CursorPlan {
  const { outer, inner, comparisons } = inputs;
  const plan = planLookups(inputs, planJoinTable(node, comparisons, outer.layout, inner.layout, inputs.needed));
  return wrapped(outer, plan.table.layout, (run) => {
    const join = new LookupJoin(plan, run);
    return (batches, keys) => join.joinAll(batches, keys);
  });
}

/** Keeps the outer rows in the hash table, and drops those without a match. The result has the inner input's order. */
export function reversedJoinPlan(node: Join, inputs: JoinInputs): CursorPlan {
  const { outer, inner, comparisons } = inputs;
  const table = planJoinTable(node, comparisons.map(mirrored), inner.layout, outer.layout, inputs.needed);
  const plan = planLookups(inputs, table);
  return {
    layout: table.layout,
    usedKeys: [],
    open: (run) => ({ read: (_, count) => readReversed(plan, run, count) }),
  };
}

class LookupJoin {
  readonly #plan: LookupPlan;
  readonly #run: CursorRun;
  readonly #inner: Cursor;
  readonly #table: JoinTable;
  /** The keys that were looked up. */
  readonly #known: DistinctRows;
  /** How much of the inner input is in the hash table. */
  #state: "nothing" | "some keys" | "all rows" = "nothing";

  constructor(plan: LookupPlan, run: CursorRun) {
    this.#plan = plan;
    this.#run = run;
    this.#inner = plan.inner.open(run);
    this.#table = new JoinTable(plan.table, run);
    this.#known = new DistinctRows(plan.usedColumns.key, run.seed);
  }

  /** `outer` has the rows that the outer input returns for `keys`. */
  *joinAll(outer: Batches, keys: readonly Row[]): Batches {
    const mayScan = this.#plan.mayScan || keys === allKeys;
    let [waiting, bytes] = [[] as Row[][], 0];
    let waitingCount = 0;
    for (const item of outer) {
      if (isWait(item)) yield item;
      else if (item !== inOrder && this.#state === "all rows") yield* this.#table.probe(item);
      else {
        if (item !== inOrder) {
          waiting.push(item);
          waitingCount += item.length;
          bytes += this.#run.keep(item);
          if (waitingCount <= lookedUpRowsMax) continue;
        }
        yield* this.#join(waiting, mayScan && waitingCount > lookedUpRowsMax);
        this.#run.memory.add(-bytes);
        [waiting, waitingCount, bytes] = [[], 0, 0];
        if (item === inOrder) yield item;
      }
    }
    yield* this.#join(waiting, false);
    this.#run.memory.add(-bytes);
  }

  *#join(batches: readonly Row[][], prefersScan: boolean): Batches {
    const { inner, bounded } = this.#plan;
    if (batches.every(({ length }) => length === 0)) return;
    const takesKeys = inner.usedKeys.length > 0 || bounded !== undefined;
    if (this.#state === "nothing" && (prefersScan || !takesKeys)) {
      this.#state = "all rows";
      yield* this.#load(takesKeys ? allKeys : noKeys, undefined);
    } else if (this.#state !== "all rows") {
      this.#state = "some keys";
      yield* this.#lookUp(batches);
    }
    for (const rows of batches) {
      yield* this.#table.probe(rows);
      yield* this.#run.pause();
    }
  }

  *#lookUp(batches: readonly Row[][]): Waits {
    const { table, bounded } = this.#plan;
    const first = this.#known.rows.length;
    for (const rows of batches) addKeys(this.#known, rows, this.#plan, table.probing.required);
    const keys = this.#known.rows.slice(first);
    this.#run.memory.add(keys.length * 2 * entryBytes);
    if (keys.length > 0) yield* this.#load(keys, bounded ? undefined : first);
  }

  /**
   * Adds the inner rows for these keys to the hash table. The input may also return rows of other keys, which can be
   * incomplete or come again later. So if `first` is set, only rows whose key is in `#known` from that position on are
   * added.
   */
  *#load(keys: readonly Row[], first: number | undefined): Waits {
    const used = this.#plan.usedColumns.inner;
    for (const item of this.#inner.read(keys, undefined))
      if (isWait(item)) yield item;
      else if (item !== inOrder)
        this.#table.add(first === undefined ? item : item.filter((row) => this.#known.find(row, used) >= first));
  }
}

function addKeys(keys: DistinctRows, rows: readonly Row[], plan: LookupPlan, required: readonly number[]): void {
  for (const row of rows)
    if (!hasNullIn(row, required) && keys.find(row, plan.usedColumns.outer) < 0)
      keys.add(pickColumns(row, plan.keyColumns));
}

function* readReversed(plan: LookupPlan, run: CursorRun, count: number | undefined): Batches {
  const { outer, inner, usedColumns, mayScan } = plan;
  const table = new JoinTable(plan.table, run);
  const keys = new DistinctRows(usedColumns.key, run.seed);
  let outerCount = 0;
  for (const item of outer.open(run).read(noKeys, undefined))
    if (isWait(item)) yield item;
    else if (item !== inOrder) {
      table.add(item);
      outerCount += item.length;
      run.memory.add(item.length * entryBytes);
      addKeys(keys, item, plan, plan.table.kept.required);
    }
  if (keys.rows.length === 0) return;
  const cursor = inner.open(run);
  const scans = mayScan && outerCount > lookedUpRowsMax;
  for (const item of scans ? cursor.read(allKeys, undefined) : cursor.read(keys.rows, count))
    if (Array.isArray(item)) yield* table.probe(item);
    else yield item;
}
