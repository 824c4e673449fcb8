/**
 * The plan of a query with ksqlDB's clauses: a tree of nodes whose leaves read topics. EXPLAIN prints the tree, and
 * `engine/topology/` builds a streams graph from it. Between nodes a record has a key and a row, and each node below
 * says how it lays out its rows.
 */

import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { Aggregator, TableFunction } from "../functions/sql-function.ts";
import type { DataSource, KeyWindow } from "../sources/source.ts";

/** A compiled expression. */
export interface PlannedExpression {
  /** As SQL. */
  readonly text: string;
  readonly type: SqlType;
  /** Throws an Error if the expression has no value for the row. */
  readonly evaluate: (row: Row) => SqlValue;
  /** Whether an error stops the query. Otherwise it is reported, and the value is NULL. */
  readonly stopsQuery?: true;
  /** What the value loses in the column that it is inserted into. */
  readonly lossesOf?: ((row: Row) => Iterable<string>) | undefined;
}

export type PlanNode = ReadNode | JoinNode | FilterNode | ExplodeNode | RekeyNode | AggregateNode | ProjectNode;

/** The columns of a row: the value, headers, ROWTIME, ROWPARTITION, ROWOFFSET, the key, and its window. */
export interface ReadNode {
  readonly type: "read";
  readonly source: DataSource;
  /** The timestamp of a row; by default that of the record. */
  readonly time?: PlannedExpression;
  /** The positions of the columns in which a value that cannot be read fails its record. */
  readonly needed?: readonly number[];
  /**
   * Set for a SELECT that fails at an unreadable record. Gets the values that could be read, by their positions, and
   * says whether the result may depend on the record.
   */
  readonly mayNeedRow?: ((values: ReadonlyMap<number, SqlValue>) => boolean) | undefined;
}

/** The columns of a row: those of the left side, those of the right side, and the key if `hasKeyColumn`. */
export interface JoinNode {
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
  readonly node: PlanNode;
  /** The number of columns. */
  readonly width: number;
  readonly isTable: boolean;
  readonly on: PlannedExpression;
  /** The records are already keyed by `on`. */
  readonly isKey: boolean;
}

export interface FilterNode {
  readonly type: "filter";
  readonly from: PlanNode;
  readonly condition: PlannedExpression;
}

/** Turns a row into several: each has one more column for each of these calls. */
export interface ExplodeNode {
  readonly type: "explode";
  readonly from: PlanNode;
  readonly calls: readonly TableFunctionCall[];
}

export interface TableFunctionCall extends Pick<PlannedExpression, "stopsQuery"> {
  readonly text: string;
  readonly type: SqlType;
  readonly arguments: readonly PlannedExpression[];
  readonly call: ReturnType<TableFunction["create"]>;
}

export interface KeyExpression extends PlannedExpression {
  /** Derives from the old key only, so it is also known for a record without a value. */
  readonly isOfKey: boolean;
}

/** Changes the key of the records; removes it if `by` is empty. The row stays the same. */
export interface RekeyNode {
  readonly type: "rekey";
  readonly from: PlanNode;
  readonly by: readonly KeyExpression[];
}

/** The columns of a row: the GROUP BY values, the results of the aggregate functions, and the window. */
export interface AggregateNode {
  readonly type: "aggregate";
  readonly from: PlanNode;
  readonly groupBy: readonly PlannedExpression[];
  /** The records are already keyed by the GROUP BY values. */
  readonly isKey: boolean;
  readonly calls: readonly AggregateCall[];
  readonly window?: AggregationWindow;
  /** Each result is emitted once, when its window closes. */
  readonly isFinal: boolean;
}

export interface AggregateCall {
  readonly text: string;
  readonly type: SqlType;
  readonly arguments: readonly PlannedExpression[];
  readonly aggregator: Aggregator<SqlValue, SqlValue[]>;
  /** The name of the function. */
  readonly name: string;
}

export type AggregationWindow =
  | ({ readonly type: "TUMBLING" | "HOPPING"; readonly sizeMs: number; readonly advanceMs: number } & WindowTimes)
  | ({ readonly type: "SESSION"; readonly gapMs: number } & WindowTimes);

interface WindowTimes {
  readonly graceMs: number;
  readonly retentionMs?: number;
}

/** The window in the keys of the aggregation's result. */
export function toKeyWindow(window: AggregationWindow | undefined): KeyWindow | undefined {
  if (window === undefined) return undefined;
  return window.type === "SESSION" ? { type: "SESSION" } : { type: window.type, sizeMs: window.sizeMs };
}

/** Replaces the columns of a row. The key stays the same. */
export interface ProjectNode {
  readonly type: "project";
  readonly from: PlanNode;
  readonly columns: readonly PlannedExpression[];
}
