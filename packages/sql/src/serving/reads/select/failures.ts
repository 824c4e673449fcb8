/**
 * Represents an expression's error as a value, a *failure*, which a SELECT can carry to its result. A failure is a
 * text, so that operators can store and sort it. Only the columns that `carry-failures.ts` has marked can contain
 * failures.
 */
import { messageOf } from "@samsa/env";
import { conditionError, conditionNamed, conditionOf } from "../../../common/parser/sql-state.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { IndexOf, Scalar } from "../../../language/postgresql/relations/scalar.ts";

/** PostgreSQL's texts have no zero byte. */
const prefix = "\0samsa.failure";

export const isFailure = (value: SqlValue | undefined): value is string =>
  typeof value === "string" && value.startsWith(prefix);

/** The functions of ksqlDB's dialect and of users know no SQLSTATE. */
function failureOf(error: unknown): string {
  return prefix + JSON.stringify([conditionOf(error) ?? "data_exception", messageOf(error)]);
}

export function errorOfFailure(failure: string): Error {
  const [condition, message] = JSON.parse(failure.slice(prefix.length)) as [string, string];
  return conditionError(conditionNamed(condition), message);
}

export const firstFailureIn = (values: Row): string | null => values.find(isFailure) ?? null;

export function orFailure<Arguments extends unknown[]>(
  compute: (...given: Arguments) => SqlValue,
): (...given: Arguments) => SqlValue {
  return (...given) => {
    try {
      return compute(...given);
    } catch (error) {
      return failureOf(error);
    }
  };
}

/** The expression throws when it reads a failure in one of these columns. So CASE fails only for the branch that it takes. */
export function compileOverFailures(
  scalar: Scalar,
  columns: Scalar["inputs"],
  indexOf: IndexOf,
): (row: Row) => SqlValue {
  const { evaluate } = scalar.compile(indexOf);
  const positions = columns.map(indexOf);
  return (row) => {
    if (!positions.some((at) => isFailure(row[at]))) return evaluate(row);
    const guarded = [...row];
    for (const at of positions) {
      const value = row[at];
      if (!isFailure(value)) continue;
      Object.defineProperty(guarded, at, {
        get() {
          throw errorOfFailure(value);
        },
      });
    }
    return evaluate(guarded);
  };
}
