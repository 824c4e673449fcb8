/** Tells a compiler where the row has the values that an expression reads: its columns, and parts computed earlier. */
import type { ColumnReference, Expression } from "../../common/parser/expression-tree.ts";
import type { SqlType } from "../../common/values/sql-type.ts";

/** A column's index in the row, and its type. */
export interface ColumnIndexAndType {
  readonly index: number;
  readonly type: SqlType;
}

export interface ColumnScope {
  /** Throws StatementError if there is no such column, or if the name is ambiguous. */
  column(node: ColumnReference): ColumnIndexAndType;
  /**
   * Returns where the row already has the value of a whole expression, such as one in GROUP BY or an aggregate. Called
   * before the expression is compiled.
   */
  known(expression: Expression): ColumnIndexAndType | undefined;
  /** Returns the index of the hidden column with the number of decimals of a `numeric`, if the row has one. */
  readonly scaleOf?: ((expression: Expression) => number | undefined) | undefined;
}
