/**
 * The interface of both expression compilers, ksqlDB's and PostgreSQL's, and the context that they need besides an
 * expression: the functions, the types, and the settings of the session. A "database" here is a PostgreSQL or MySQL
 * whose tables were imported. A query over such tables follows that database's collation and time zone.
 */

import type { DataType } from "../../common/parser/data-types.ts";
import type { Expression } from "../../common/parser/expression-tree.ts";
import type { Identifier, SyntaxNode } from "../../common/parser/tree.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import type { DatabaseSettings } from "../settings/database-settings.ts";
import type { SqlSemanticsVersion } from "../settings/statement-version.ts";
import type { Overload } from "./calls/overload.ts";
import type { FunctionRegistry } from "./calls/registry.ts";
import type { CompiledExpression } from "./compiled.ts";
import type { QueryParameters } from "./parameters.ts";
import type { LambdaVariable } from "./scope.ts";

export interface CompilerContext {
  readonly functions: FunctionRegistry;
  /** Resolves own types from the catalogue. */
  readonly resolveType: (dataType: DataType) => SqlType;
  /** Finds an enum that only the columns of a database's tables have. */
  readonly findColumnEnum?: (name: Identifier) => SqlType | undefined;
  /** The function throws for a value that the domain with this name does not have. */
  readonly findDomainCheck?: (name: Identifier) => ((value: SqlValue) => void) | undefined;
  /** Set for a prepared statement. */
  readonly parameters?: QueryParameters | undefined;
  /** Only a one-off SELECT in the dialect `postgresql` has the functions of `pg_catalog`. */
  readonly findSystemFunction?: (name: string) => Overload | undefined;
  /** The session's TimeZone, unless it is UTC. */
  readonly timeZone?: string | undefined;
  /** Replaces `timeZone` in a stored statement, which computes in UTC. Only its casts use this zone. */
  readonly castZone?: string | undefined;
  /** The session has set a TimeZone, which replaces that of a database. */
  readonly hasOwnZone?: boolean;
  /** The zone of the database is not known here, or its databases have several. */
  readonly lacksZone?: boolean;
  /** The database settings of the tables that the query reads. */
  readonly database?: DatabaseSettings | undefined;
  /**
   * A collation without sort keys is sorted by numbering the texts that a query meets. This object identifies that
   * query. A view stores its keys, so it refuses such collations.
   */
  readonly numbering?: object | "refused";
  /**
   * Set for a stored statement that was logged without `hasCorrections`. Its functions keep their uncorrected results,
   * because a view retracts a row by computing that row again.
   */
  readonly keepsFunctions?: boolean | undefined;
  /** Called for an expression whose result would differ with `keepsFunctions`. */
  readonly onCorrection?: () => void;
  /**
   * Set for a stored statement that was logged without `hasExactValues`. It keeps cutting far times (cut-times.ts), and
   * its casts to text keep ISO's years and the connector's forms (printed-operands.ts).
   */
  readonly keepsInexactValues?: boolean | undefined;
  readonly observer?: PlanObserver;
  readonly version?: SqlSemanticsVersion;
  /** Replaces the clock in a test. */
  readonly nowMs?: number | undefined;
}

/** Learns the types of a query's parts while it is planned. */
export interface PlanObserver {
  expression(node: Expression, operands: ReadonlyMap<Expression, CompiledExpression>, result: CompiledExpression): void;
  /** For a part whose value the row has. */
  slot(node: Expression, type: SqlType): void;
  /** For an item of ORDER BY in a query or a window. */
  sort(node: SyntaxNode, type: SqlType): void;
}

export interface ExpressionCompiler {
  readonly context: CompilerContext;
  readonly compile: (expression: Expression) => CompiledExpression;
  /** Returns a compiler for the body of a lambda with these parameters. */
  readonly withVariables: (variables: readonly LambdaVariable[]) => ExpressionCompiler;
}
