/**
 * The types of lookup joins. A view that runs in the task of its stored tables need not keep the inputs of a join: when
 * one side changes, the view looks up the matching rows in the other side's table or index. A `LookupNode` is a tree of
 * such tables, joins, and operators on single rows (`RowNode`). A `Lookup` is a path down that tree to the table in
 * which a key is searched.
 */

import type { ViewIndex } from "../../language/sources/source.ts";
import type { SortIndex } from "../../storage/stores/sort-keys.ts";
import type { OperatorNode, ScanNode } from "./nodes.ts";

export type LookupNode = TableUse | RowNode | LookupJoinNode;

/** A self-join has two uses of one table. */
export interface TableUse {
  readonly type: "table";
  readonly scan: ScanNode;
}

export interface RowNode {
  readonly type: "row";
  readonly flowNode: OperatorNode;
  readonly input: LookupNode;
}

export interface LookupJoinNode {
  readonly type: "join";
  readonly flowNode: OperatorNode;
  readonly join: NonNullable<OperatorNode["join"]>;
  readonly inputs: readonly [LookupNode, LookupNode];
  /** How the rows of each input are found by the join's key. */
  readonly lookups: readonly [Lookup, Lookup];
}

/** Finds the rows of a node that have the values of a key. */
export type Lookup =
  | TableLookup
  | { readonly type: "row"; readonly node: RowNode; readonly input: Lookup }
  | { readonly type: "join"; readonly node: LookupJoinNode; readonly side: 0 | 1; readonly input: Lookup };

export interface TableLookup {
  readonly type: "table";
  readonly use: TableUse;
  /** Undefined for the table's key, or its first columns. */
  readonly index: ViewIndex | undefined;
  /** For each column of the index, the position of its value in the key that is looked up. */
  readonly order: readonly SortIndex[];
  /** The other values of the key, which the found rows must have too. */
  readonly checks: readonly (readonly [inKey: number, inRow: number])[];
  readonly isUnique: boolean;
}
