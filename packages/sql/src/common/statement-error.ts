/**
 * The error for a statement that cannot be carried out, with the syntax node that is at fault. Planners have only the
 * tree. A caller that has the text converts the error to an SqlError, which shows the line, the column and a caret.
 */

import { SqlError } from "./parser/sql-error.ts";
import { conditionOf, type SqlCondition, withCondition } from "./parser/sql-state.ts";
import type { SyntaxNode, TextRange } from "./parser/tree.ts";
import { violationOf, withViolation } from "./parser/violations.ts";

export class StatementError extends Error {
  override readonly name = "Refusal";
  readonly at: TextRange;

  constructor({ at }: SyntaxNode, reason: string, condition: SqlCondition = "syntax_error_or_access_rule_violation") {
    super(reason);
    withCondition(condition, this);
    this.at = at;
  }
}

/** Runs `work` on the tree of that text, and converts StatementError to an SqlError. */
export function withSqlErrors<Result>(text: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throwAsSqlError(text, error);
  }
}

/** Gives a StatementError its position in the text. Any other error is thrown as it is. */
export function throwAsSqlError(text: string, error: unknown): never {
  if (!(error instanceof StatementError)) throw error;
  const positioned = withViolation(violationOf(error), new SqlError(text, error.at.start, error.message));
  throw withCondition(conditionOf(error) as SqlCondition, positioned);
}
