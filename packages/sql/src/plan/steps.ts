/**
 * The plan of a query: a tree of steps whose leaves read topics. `print-steps.ts` prints it, and `graph/` builds a
 * streams graph from it.
 */

import type { Aggregator, TableFunction } from "../functions/sql-function.ts";
import type { Source } from "../sources/source.ts";
import type { SqlType } from "../values/sql-type.ts";
import type { Row, SqlValue } from "../values/sql-value.ts";

/** A compiled expression. */
export interface PlannedExpression {
  /** As SQL. */
  readonly text: string;
  readonly type: SqlType;
  /** Throws an Error if the expression has no value for the row. */
  readonly evaluate: (row: Row) => SqlValue;
  /** What the value loses in the column that it is inserted into. */
  readonly lossesOf?: ((row: Row) => Iterable<string>) | undefined;
}

export type Step = Read | Join | Filter | Explode | Rekey | Aggregate | Project;

/** The columns of a row: the value, headers, ROWTIME, ROWPARTITION, ROWOFFSET, the key, and its window. */
export interface Read {
  readonly type: "read";
  readonly source: Source;
  /** The timestamp of a row; by default that of the record. */
  readonly time?: PlannedExpression;
}

/** The columns of a row: those of the left side, those of the right side, and the key if `hasKeyColumn`. */
export interface Join {
  readonly type: "join";
  readonly kind: JoinKind;
  readonly left: JoinSide;
  readonly right: JoinSide;
  readonly hasKeyColumn: boolean;
  /** A foreign-key join of two tables: the rows keep the key of the left table. */
  readonly isForeign: boolean;
  /** For two streams. Without `graceMs`, rows without a match are emitted immediately. */
  readonly within?: { readonly beforeMs: number; readonly afterMs: number; readonly graceMs?: number };
}

export type JoinKind = "inner" | "left" | "right" | "outer";

export interface JoinSide {
  readonly step: Step;
  /** The number of columns. */
  readonly width: number;
  readonly isTable: boolean;
  readonly on: PlannedExpression;
  /** The records are already keyed by `on`. */
  readonly isKey: boolean;
}

export interface Filter {
  readonly type: "filter";
  readonly from: Step;
  readonly condition: PlannedExpression;
}

/** Turns a row into several: each has one more column for each of these calls. */
export interface Explode {
  readonly type: "explode";
  readonly from: Step;
  readonly calls: readonly TableCall[];
}

export interface TableCall {
  readonly text: string;
  readonly type: SqlType;
  readonly arguments: readonly PlannedExpression[];
  readonly call: ReturnType<TableFunction["create"]>;
}

export interface KeyPart extends PlannedExpression {
  /** Derives from the old key only, so it is also known for a record without a value. */
  readonly isOfKey: boolean;
}

/** Changes the key of the records; removes it if `by` is empty. The row stays the same. */
export interface Rekey {
  readonly type: "rekey";
  readonly from: Step;
  readonly by: readonly KeyPart[];
}

/** The columns of a row: the GROUP BY values, the results of the aggregate functions, and the window. */
export interface Aggregate {
  readonly type: "aggregate";
  readonly from: Step;
  readonly groupBy: readonly PlannedExpression[];
  /** The records are already keyed by the GROUP BY values. */
  readonly isKey: boolean;
  readonly calls: readonly AggregateCall[];
  readonly window?: GroupWindow;
  /** Each result is emitted once, when its window closes. */
  readonly isFinal: boolean;
}

export interface AggregateCall {
  readonly text: string;
  readonly type: SqlType;
  readonly arguments: readonly PlannedExpression[];
  readonly aggregator: Aggregator<SqlValue, SqlValue[]>;
}

export type GroupWindow =
  | ({ readonly type: "TUMBLING" | "HOPPING"; readonly sizeMs: number; readonly advanceMs: number } & WindowTimes)
  | ({ readonly type: "SESSION"; readonly gapMs: number } & WindowTimes);

interface WindowTimes {
  readonly graceMs: number;
  readonly retentionMs?: number;
}

/** Replaces the columns of a row. The key stays the same. */
export interface Project {
  readonly type: "project";
  readonly from: Step;
  readonly columns: readonly PlannedExpression[];
}
