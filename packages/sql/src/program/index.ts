/** The SQL engine, embedded in a program without a server. */
import "./checked-classes.ts";

export {
  type Aggregator,
  aggregate,
  type CallTypes,
  type SqlFunction,
  scalar,
  tableFunction,
  typedAggregate,
  typedScalar,
} from "../functions/sql-function.ts";
export { SqlError } from "../parser/sql-error.ts";
export type { AppliedChange } from "../service/apply/changes.ts";
export type { Entity } from "../service/entities.ts";
export type { SqlOptions } from "../service/options.ts";
export { StatementFailed } from "../service/statement-failed.ts";
export type { Parameter } from "../statements/template.ts";
export type { SqlType } from "../values/sql-type.ts";
export type { SqlValue } from "../values/sql-value.ts";
export { type ApplyOptions, type CallOptions, openSql, type PrintOptions, type ResultChange, Sql } from "./open-sql.ts";
