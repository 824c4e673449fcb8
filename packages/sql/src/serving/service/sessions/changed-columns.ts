/**
 * Detects that a prepared statement has other result columns after it was planned again. That must be an error, because
 * a driver keeps the first description of the columns, and would decode the rows wrongly.
 */
import { withCondition } from "../../../common/parser/sql-state.ts";
import { isSameType, type SqlType } from "../../../common/values/sql-type.ts";
import { oidOfType } from "../../../common/values/type-oids.ts";

export class ChangedColumnsError extends Error {
  constructor() {
    super("The columns of the prepared statement have changed. Prepare it again.");
    withCondition("feature_not_supported", this);
  }
}

/** Types of one kind can differ in their binary format, as `smallint` and `integer` do. */
export function isSameForDrivers(one: SqlType, other: SqlType): boolean {
  return isSameType(one, other) && oidOfType(one) === oidOfType(other);
}
