/**
 * Derives the facts of a join: its columns, its unique keys, and when its rows become final.
 *
 * A row of one input is *released* once no further match can arrive. With `ON a.time >= b.time`, a row of `a` is
 * released when the watermark (the progress of event time) has passed `a.time`, provided that late rows of `b` are
 * dropped. *Padding* is the NULLs that an outer join adds to a row without a match. A *mark* join returns each left row
 * once, with a column that says whether the row has a match.
 */
import type { DerivedFacts } from "./facts.ts";
import type { Join, Relation, TimeFact, UniqueKey } from "./relation.ts";
import { type Column, type Comparison, distinctColumns, isEquality, mirrored } from "./scalar.ts";

/** A join from the view of its input `own`. The comparisons have that input's columns as their left operands. */
export interface JoinSide {
  readonly own: Relation;
  readonly other: Relation;
  readonly comparisons: readonly Comparison<Column>[];
}

/** A row is released once the watermark is above its column `bound` plus `lagMs`. */
export interface JoinRelease {
  readonly bound: Column;
  readonly lagMs: number;
  /** The columns of both inputs whose late rows must be dropped for that. */
  readonly reliesOn: readonly Column[];
}

/** How many inputs, from the left, are never padded. */
export const completeSides: Readonly<Record<Join["kind"], number>> = { inner: 2, left: 1, mark: 1, full: 0 };

export function sidesOf({ left, right, comparisons }: Join): readonly [JoinSide, JoinSide] {
  return [
    { own: left, other: right, comparisons },
    { own: right, other: left, comparisons: comparisons.map(mirrored) },
  ];
}

/** A side's rows can be released if one of its columns bounds the time of their matches, and they become final too. */
export function releaseOf({ own, other, comparisons }: JoinSide): JoinRelease | undefined {
  for (const { operator, left: bound, right } of comparisons) {
    const time = other.times.get(right);
    if (time === undefined || operator.startsWith("<") || bound.type.kind === "VARCHAR") continue;
    if (own.isAppendOnly) return { bound, lagMs: time.lagMs, reliesOn: [right] };
    const ownTime = own.times.get(bound);
    if (ownTime !== undefined) return { bound, lagMs: Math.max(time.lagMs, ownTime.lagMs), reliesOn: [bound, right] };
  }
  return undefined;
}

export function joinFacts(join: Join): DerivedFacts {
  const { kind, left, right, mark } = join;
  const sides = sidesOf(join);
  // Padding has neither a key nor a time.
  const complete = sides.slice(0, completeSides[kind]);
  const times = new Map(complete.flatMap(timesOf));
  const marks = mark === undefined ? [] : [mark];
  if (kind === "mark") return { columns: [...left.columns, ...marks], keys: left.keys, isAppendOnly: false, times };
  return {
    columns: [...left.columns, ...right.columns],
    keys:
      kind === "full"
        ? [distinctColumns(left.keys[0], right.keys[0], marks)]
        : complete.flatMap((side) => keysOf(side, kind)),
    isAppendOnly: kind === "inner" && left.isAppendOnly && right.isAppendOnly,
    times,
  };
}

/** A row of one side determines the columns of the other side that it equals. */
function keysOf({ own, other, comparisons }: JoinSide, kind: Join["kind"]): UniqueKey[] {
  const equalities = comparisons.filter(isEquality);
  const rests = other.keys.map((key) => key.filter((column) => !equalities.some(({ right }) => right === column)));
  const keys = own.keys.flatMap((key) => rests.map((rest) => [...key, ...rest]));
  const equal = (column: Column): Column => equalities.find(({ left }) => left === column)?.right ?? column;
  return kind === "inner" ? [...keys, ...keys.map((key) => distinctColumns(key.map(equal)))] : keys;
}

function timesOf(side: JoinSide): [Column, TimeFact][] {
  const release = releaseOf(side);
  if (release === undefined) return [];
  const { bound, lagMs } = release;
  return [{ column: bound, ms: 0 }, bound.definition?.shift ?? []]
    .flat()
    .flatMap(({ column, ms }): [Column, TimeFact][] => {
      const time = side.own.times.get(column);
      return time === undefined ? [] : [[column, { ...time, lagMs: Math.max(time.lagMs, lagMs + ms) }]];
    });
}
