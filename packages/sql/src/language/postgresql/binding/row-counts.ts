/** Evaluates LIMIT and OFFSET, which can be constants or depend on parameters. */

import type { Query } from "../../../common/parser/query-tree.ts";
import { subexpressionsOf } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { bigintType } from "../../../common/values/sql-type.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import { compileStandardExpression } from "../expressions/compile.ts";
import { cast } from "../expressions/conversions.ts";
import { refusingAt } from "../expressions/evaluation.ts";
import { isVolatile } from "../expressions/volatile.ts";
import { parameterIndexOf } from "../parser/nodes.ts";

const noColumns: ColumnScope = {
  known: () => undefined,
  column(node) {
    throw new StatementError(node, "LIMIT and OFFSET cannot read a column.", "invalid_column_reference");
  },
};

/** Returns a function that evaluates the count. That function returns undefined for NULL. */
export function compileRowCount(count: Query["limit"], context: CompilerContext): () => number | undefined {
  if (typeof count !== "object") return () => count;
  const { evaluate } = refusingAt(count, () => cast(compileStandardExpression(count, noColumns, context), bigintType));
  return () => {
    const value = refusingAt(count, () => evaluate([]));
    if (Number(value) < 0)
      throw new StatementError(count, "LIMIT and OFFSET must not be negative.", "invalid_row_count_in_limit_clause");
    return value === null ? undefined : Math.min(Number(value), Number.MAX_SAFE_INTEGER);
  };
}

/** Evaluates the count while planning. The plan then holds only for the present values of the count's parameters. */
export function plannedRowCount(count: Query["limit"], context: CompilerContext): number | undefined {
  if (typeof count === "object")
    for (const part of subexpressionsOf(count)) {
      if (part.type === "call" && isVolatile(part))
        throw new StatementError(part, "This must be a constant.", "feature_not_supported");
      const index = parameterIndexOf(part);
      if (index !== undefined) context.parameters?.pin(index);
    }
  return compileRowCount(count, context)();
}
