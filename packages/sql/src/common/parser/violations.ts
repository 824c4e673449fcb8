/**
 * Errors for broken constraints. A *violation* has the details, such as the table and the constraint's name. Drivers
 * get these details as fields of the error, so a program can tell which constraint has failed.
 */

import { type SqlCondition, withCondition } from "./sql-state.ts";

export interface Violation {
  /** Without the detail. */
  readonly message?: string;
  readonly detail?: string | undefined;
  readonly table?: string;
  readonly column?: string;
  readonly dataType?: string;
  readonly constraint?: string;
}

/** The violation is no property of the error, because programs compare and print errors. */
const violations = new WeakMap<Error, Violation>();

export function withViolation<Thrown extends Error>(violation: Violation | undefined, error: Thrown): Thrown {
  if (violation !== undefined) violations.set(error, violation);
  return error;
}

/** Some tools match the message and the detail, so these have PostgreSQL's form. */
export function violationError(condition: SqlCondition, violation: Violation & { readonly message: string }): Error {
  const { message, detail } = violation;
  return withViolation(violation, withCondition(condition, new Error(detail ? `${message}: ${detail}` : message)));
}

/** The violation of the error, or else of its cause. */
export function violationOf(error: unknown): Violation | undefined {
  return Error.isError(error) ? (violations.get(error) ?? violationOf(error.cause)) : undefined;
}
