/**
 * The simple cursors of a SELECT, which pass each batch on as it arrives: filters, computed columns, projections,
 * expansions such as UNNEST, unions and limits. Each function takes the plan of its input, and returns a new plan.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { indexIn, isSameList } from "../../../engine/dataflow/flow.ts";
import { concatRows, type Evaluate, pickColumns } from "../../../engine/dataflow/operators/operator.ts";
import type { Expand, Extend } from "../../../language/postgresql/relations/relation.ts";
import type { Column, Scalar } from "../../../language/postgresql/relations/scalar.ts";
import type { LimitFeed } from "../access/feeds.ts";
import { inOrder, prefetchedEntries } from "../select/range-reader.ts";
import {
  allKeys,
  type Batches,
  batchLength,
  type Cursor,
  type CursorPlan,
  holdsAll,
  noKeys,
  wrapped,
} from "./cursor.ts";
import { type CursorRun, expressionOf } from "./cursor-run.ts";
import { DistinctRows } from "./distinct-rows.ts";

const oneColumn: Row = [null];

function* mapped(batches: Batches, map: (rows: Row[]) => Row[]): Batches {
  for (const item of batches) yield Array.isArray(item) ? map(item) : item;
}

export function filterPlan(input: CursorPlan, scalars: readonly Scalar[]): CursorPlan {
  const expressions = scalars.map((each) => expressionOf(each, input.layout));
  return wrapped(input, input.layout, (run) => {
    const conditions = expressions.map((each) => each(run));
    const holds = (row: Row): boolean => holdsAll(conditions, row);
    return (batches) => mapped(batches, (rows) => rows.filter(holds));
  });
}

export function extendPlan(input: CursorPlan, { column, definition }: Extend): CursorPlan {
  const expression = expressionOf(definition, input.layout);
  return wrapped(input, [...input.layout, column], (run) => {
    const evaluate = expression(run);
    const extend = (row: Row): Row => {
      const extended = concatRows(row, oneColumn);
      extended[row.length] = evaluate(row, 1);
      return extended;
    };
    return (batches) => mapped(batches, (rows) => rows.map(extend));
  });
}

/**
 * Computes EXISTS from the result of an inner join: keeps the first row for each value of `key`, and adds the column
 * `mark` with the value true. Rows without a match never appear, so the query must not need them.
 */
export function markPlan(input: CursorPlan, key: readonly Column[], mark: Column): CursorPlan {
  const positions = key.map(indexIn(input));
  return wrapped(input, [...input.layout, mark], (run) => {
    const known = new DistinctRows([...key.keys()], run.seed);
    const marked = (row: Row): Row[] => {
      if (known.find(row, positions) >= 0) return [];
      const own = pickColumns(row, positions);
      known.add(own);
      run.keep([own]);
      return [concatRows(row, [true])];
    };
    return (batches) => mapped(batches, (rows) => rows.flatMap(marked));
  });
}

export function projectPlan(input: CursorPlan, layout: readonly Column[]): CursorPlan {
  if (isSameList(input.layout, layout)) return input;
  const indexes = layout.map(indexIn(input));
  const project = (rows: Row[]): Row[] => rows.map((row) => pickColumns(row, indexes));
  return wrapped(input, layout, () => (batches) => mapped(batches, project));
}

/** Drops all other columns. Unlike `projectPlan`, it ignores a column that the input lacks. */
export function narrowPlan(input: CursorPlan, columns: readonly Column[]): CursorPlan {
  return projectPlan(
    input,
    input.layout.filter((column) => columns.includes(column)),
  );
}

export function expandPlan(input: CursorPlan, { tuples, added }: Expand): CursorPlan {
  const expression = expressionOf(tuples, input.layout);
  return wrapped(input, [...input.layout, ...added], (run) => {
    const evaluate = expression(run);
    return (batches) => expanded(batches, evaluate, run);
  });
}

function* expanded(batches: Batches, tuplesOf: Evaluate, run: CursorRun): Batches {
  for (const item of batches) {
    if (!Array.isArray(item)) {
      yield item;
      continue;
    }
    const rows: Row[] = [];
    for (const row of item)
      for (const tuple of (tuplesOf(row, 1) ?? []) as readonly Row[]) {
        if (rows.push(concatRows(row, tuple)) < batchLength) continue;
        yield rows.splice(0);
        yield* run.pause(batchLength);
      }
    yield rows;
  }
}

/** Returns the rows of one input after another. The inputs must have the same layout and the same `usedKeys`. */
export function concatPlan(inputs: readonly CursorPlan[], layout: readonly Column[]): CursorPlan {
  return {
    layout,
    usedKeys: inputs[0]?.usedKeys ?? [],
    open(run) {
      const cursors = inputs.map((input) => input.open(run));
      return { read: (keys, count) => inTurn(cursors, keys, count) };
    },
  };
}

function* inTurn(cursors: readonly Cursor[], keys: readonly Row[], count: number | undefined): Batches {
  for (const cursor of cursors) yield* cursor.read(keys, count);
}

/**
 * Stops reading the input after `feed.count` rows, or after that many for each join key if `feed.isPerKey` is set. The
 * result may contain more rows and is not sorted, so the parent still has to sort and cut it.
 */
export function limitPlan(input: CursorPlan, feed: LimitFeed): CursorPlan {
  return {
    ...input,
    open(run) {
      const cursor = input.open(run);
      return { read: (keys) => firstRows(cursor, feed, keys) };
    },
  };
}

function* firstRows(input: Cursor, { count, isPerKey }: LimitFeed, given: readonly Row[]): Batches {
  if (isPerKey && given === allKeys) return yield* input.read(allKeys, undefined);
  const keys = isPerKey ? given : noKeys;
  const keysPerPrefetch = Math.ceil(prefetchedEntries / (count + 1));
  for (const [at, key] of keys.entries()) {
    const isDue = keys.length > 1 && at % keysPerPrefetch === 0;
    const prefetching = isDue ? input.prefetch?.(keys.slice(at, at + keysPerPrefetch), count) : undefined;
    if (prefetching !== undefined) yield prefetching;
    let found = 0;
    for (const item of input.read([key], count)) {
      if (Array.isArray(item)) found += item.length;
      if (item !== inOrder) yield item;
      else if (found >= count) break;
    }
  }
}
