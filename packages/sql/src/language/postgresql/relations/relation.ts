/**
 * The plan of a query in standard SQL: a tree of a few relational operators. Each node also has *facts*, which say what
 * is known of its rows. A `Scalar` is an expression over the columns of one row. The *watermark* is the progress of
 * event time, and a row is *late* if it arrives behind the watermark.
 */

import type { SortOrder } from "../../../storage/stores/sort-keys.ts";
import type { DataSource } from "../../sources/source.ts";
import type { Accumulator } from "../functions/accumulator.ts";
import type { WindowFunction } from "../functions/window-function.ts";
import type { Column, Comparison, IndexOf, Scalar } from "./scalar.ts";

export type Relation = RelationNode & RelationFacts;

export type RelationNode = Scan | Extend | Rename | Filter | Expand | Union | Aggregate | Join | Ordered;

export interface RelationFacts {
  readonly columns: readonly Column[];
  /** Unique keys, the preferred one first. An empty key means one row at most. */
  readonly keys: readonly [UniqueKey, ...UniqueKey[]];
  /** No row is ever retracted. */
  readonly isAppendOnly: boolean;
  readonly times: ReadonlyMap<Column, TimeFact>;
}

export type UniqueKey = readonly Column[];

/** No row changes once the watermark is above the column's value plus `lagMs`, provided that late rows are dropped. */
export interface TimeFact {
  readonly lagMs: number;
  readonly isWindow: boolean;
}

/** Reads a source. Its columns are laid out as in `ReadNode`, and columns with the scales of numerics can follow. */
export interface Scan extends RelationFacts {
  readonly type: "scan";
  readonly source: DataSource;
  /** The unique constraints of a database's table. Several rows can have NULL in one, so they are no keys. */
  readonly constraints?: readonly UniqueKey[];
  /** Set if the scan gets insertions and retractions of rows, instead of the records of a table. */
  readonly emitsChanges?: true;
}

/** Adds a computed column. */
export interface Extend {
  readonly type: "extend";
  readonly input: Relation;
  readonly column: Column;
  readonly definition: Scalar;
}

/** Gives some columns another identity. It has no operator at run time. */
export interface Rename {
  readonly type: "rename";
  readonly input: Relation;
  /** The new columns, by the columns of the input. */
  readonly renamed: ReadonlyMap<Column, Column>;
}

export interface Filter {
  readonly type: "filter";
  readonly input: Relation;
  readonly conditions: readonly Scalar[];
}

/** Joins each row with the tuples that `tuples` returns for it: UNNEST, VALUES, and tumbling and hopping windows. */
export interface Expand {
  readonly type: "expand";
  /** Set if each copy of a row has one of these values in its place among the added columns, and NULL in the others. */
  readonly eachOf?: readonly Scalar[] | undefined;
  readonly input: Relation;
  readonly tuples: Scalar;
  readonly added: readonly Column[];
  /** The added columns that differ among the tuples of one row. */
  readonly addedKey: UniqueKey;
  /** Set if the added columns are the start and the end of windows. */
  readonly window?: {
    readonly time: Scalar;
    readonly sizeMsMax: number;
    /** Set for hopping windows of one length. */
    readonly slideMs: number | undefined;
    /** See `Panes`. */
    readonly hasPanes?: true;
  };
}

/** UNION ALL. The last column is the unique key. */
export interface Union {
  readonly type: "union";
  readonly branches: readonly { readonly input: Relation; readonly columns: readonly Column[] }[];
  readonly columns: readonly Column[];
}

export interface Aggregate {
  readonly type: "aggregate";
  readonly input: Relation;
  readonly groupBy: readonly Column[];
  /** The columns in `groupBy` that the others determine. */
  readonly dependent?: readonly Column[];
  readonly calls: readonly AggregateCall[];
  /** The groups are the sessions of the input, and the calls are folds that take no retractions. */
  readonly mergesSessions?: boolean;
}

export interface AggregateCall {
  readonly column: Column;
  /** NULL leaves the row out. */
  readonly value: Scalar;
  readonly accumulator: Accumulator;
  /** Set if the result is the value of the first row in this order, as for `min` and `max` of a column. */
  readonly firstBy?: SortColumn | undefined;
  /** When the result is NULL, if that is known. */
  readonly nulls?: "never" | "if empty";
  /** Replaces an accumulator for rows that are only inserted, if a rule joins these with rows that change. */
  readonly withRetractions?: Accumulator | undefined;
}

export interface Join {
  readonly type: "join";
  readonly kind: JoinKind;
  readonly left: Relation;
  readonly right: Relation;
  /** Between a left and a right column. */
  readonly comparisons: readonly Comparison<Column>[];
  readonly conditions: readonly Scalar[];
  /** The result of a mark join. In a full join it is a left column that is NULL only as padding. */
  readonly mark?: Column | undefined;
}

export interface Ordered {
  readonly type: "ordered";
  readonly input: Relation;
  readonly partitionBy: readonly Column[];
  readonly order: readonly SortColumn[];
  readonly calls: readonly WindowCall[];
  readonly session?: { readonly time: Column; readonly gapMs: number; readonly start: Column; readonly end: Column };
}

export interface SortColumn extends SortOrder {
  readonly column: Column;
}

export interface WindowCall {
  readonly column: Column;
  readonly inputs: readonly Column[];
  readonly create: (indexOf: IndexOf) => WindowFunction;
  /** Set for results that only grow within a partition. */
  readonly ranking?: "unique" | "with ties" | "dense";
  /** Rows with a greater result are left out. */
  readonly limit?: number;
}

/** `mark` returns each left row once, and whether it has a match. */
export type JoinKind = "inner" | "left" | "full" | "mark";
