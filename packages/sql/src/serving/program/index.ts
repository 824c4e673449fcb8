/** The SQL engine, embedded in a program without a server. */
import "./checked-classes.ts";

export { SqlError } from "../../common/parser/sql-error.ts";
export type { SqlType } from "../../common/values/sql-type.ts";
export type { SqlValue } from "../../common/values/sql-value.ts";
export {
  type Aggregator,
  aggregate,
  type CallTypes,
  type SqlFunction,
  scalar,
  tableFunction,
  typedAggregate,
  typedScalar,
} from "../../language/functions/sql-function.ts";
export type { Parameter } from "../../language/statements/template.ts";
export type { AppliedChange } from "../service/apply/changes.ts";
export type { Entity } from "../service/entities.ts";
export type { SqlOptions } from "../service/options.ts";
export { StatementFailed } from "../service/statement-failed.ts";
export { type ApplyOptions, type CallOptions, openSql, type PrintOptions, type ResultChange, Sql } from "./open-sql.ts";
