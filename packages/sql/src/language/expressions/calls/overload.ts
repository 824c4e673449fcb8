/**
 * One signature of a function or operator of PostgreSQL, and how a call of it is compiled. For example, `lpad` has the
 * parameters `text`, `integer` and `text?`. The planner converts the arguments to these types, and passes them to
 * `compile`.
 */

import type { SqlType, Zone } from "../../../common/values/sql-type.ts";
import type { DatabaseSettings } from "../../settings/database-settings.ts";
import type { CompiledExpression } from "../compiled.ts";

/** A value that was converted to its parameter's type. A NULL for `any` is a text. */
export type Argument = CompiledExpression & { readonly type: SqlType };

export interface Overload {
  readonly names: readonly string[];
  /** Names of types, or `any`. One with `?` is optional, and a last one with `*` repeats. */
  readonly parameters: readonly string[];
  /** For DESCRIBE FUNCTION. Undefined if it depends on the arguments. */
  readonly result?: string | undefined;
  readonly compile: (...values: Argument[]) => CompiledExpression;
  /** Replaces `compile` in a session outside UTC, if no argument brings the zone. */
  readonly compileInZone?: (zone: Zone, ...values: Argument[]) => CompiledExpression;
  /** Replaces `compile` in a query over the tables of a database. */
  readonly compileFor?: (database: DatabaseSettings) => Overload["compile"];
  /** Set if only a dialect with `hasExtendedFunctions` has it. */
  readonly isExtended?: true;
  /** A user's function of the same name comes first, because stored views can call that function. */
  readonly yieldsToUsers?: true;
  readonly takesInfinity?: true;
}
