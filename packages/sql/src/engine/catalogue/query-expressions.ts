/**
 * Decides whether the query of CREATE STREAM … AS has PostgreSQL's expressions (`hasStandardStreamQueries`) or
 * ksqlDB's. The two can give different results for the same text, so a query keeps its kind for as long as it exists.
 * CREATE OR REPLACE is refused if the session has the other kind. `writer` is the query that is being replaced.
 */

import { spelledLike } from "../../common/parser/names.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import { StatementError } from "../../common/statement-error.ts";
import { hasStandardExpressions, printSelect, type SelectStatement } from "../../language/ksqldb/parser/select.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";
import { printStatement } from "../../language/statements/print-statement.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import { type PersistentQuery, parseStoredStatement } from "./persistent-query.ts";

export type CreateAs = CreateSource & { readonly query: SelectStatement };

/** A driver's session cannot change its dialect. */
const inKsqldb = "with samsa sql --dialect ksqldb";

/** Returns the statement as the query's version would parse it; undefined if that version would refuse it. */
export function asReadFor(query: PersistentQuery, create: CreateAs): CreateAs | undefined {
  if (versionOf(query).hasStandardStreamQueries || !hasStandardExpressions(create.query)) return create;
  try {
    const syntax = { dialect: "postgresql", hasKsqldbStreamQueries: true };
    return parseStatements(printStatement(create), syntax)[0] as CreateAs;
  } catch (error) {
    if (error instanceof SqlError) return undefined;
    throw error;
  }
}

/**
 * Returns the statement to execute. Throws StatementError if its query would compute in another way than its dialect
 * says. A program may repeat the query of an earlier release at each start, which then stays as it is.
 */
export function withExpressionsOfQuery(
  create: CreateAs,
  writer: PersistentQuery | undefined,
  context: PlanContext,
): CreateAs {
  const [isOfSession, isOfQuery] = [context, writer ?? context].map((of) => versionOf(of).hasStandardStreamQueries);
  const isWritten = hasStandardExpressions(create.query);
  if (isOfSession === isOfQuery && isWritten === isOfQuery) return create;
  const name = spelledLike(create.name);
  const refuse = (reason: string): never => {
    throw new StatementError(create.name, reason, "feature_not_supported");
  };
  if (!isOfSession) return refuse(`${name} has PostgreSQL's expressions. Replace it in the dialect postgresql.`);
  if (writer === undefined || isOfQuery)
    return refuse(
      create.kind === "TABLE"
        ? `CREATE TABLE … AS is not supported. Use CREATE MATERIALIZED VIEW, or run it ${inKsqldb}.`
        : `The query of ${name} has syntax that only ksqlDB has. Write it as in PostgreSQL, or run it ${inKsqldb}.`,
    );
  const [earlier, { query: stored }] = [asReadFor(writer, create), parseStoredStatement(writer) as CreateSource];
  if (earlier !== undefined && stored !== undefined && printSelect(earlier.query) === printSelect(stored))
    return earlier;
  return refuse(`${name} has ksqlDB's expressions. Replace it ${inKsqldb}, or DROP it and create it anew.`);
}
