/**
 * The dialects, which are the values of `samsa.sql.dialect`, and their traits. A trait is one difference in how a text
 * is read, or in the types and functions that exist. What a stored plan depends on is in `statement-version.ts`.
 *
 * Code asks for the trait that it needs, never for a dialect's name: a parser asks `reader.dialect`, a planner
 * `dialectOf(context)`, and a server `sessionDialectOf(properties)`. Stored statements are parsed again at each start,
 * so a trait must not change the meaning of a text that a release has accepted.
 */

const auto = {
  /** A SELECT is first read in ksqlDB's grammar. */
  hasKsqldbSelect: true,
  /** Names are written and shown in lower case, and double quotes keep a case. */
  foldsToLowerCase: false,
  nestsComments: false,
  /** `$$text$$`, and with it `E'text'`, `$1` and names with `$`. */
  hasDollarQuotes: false,
  /** Any run of signs is an operator, as are `OPERATOR(…)` and a prefix `~`. */
  hasCustomOperators: false,
  /** `public.name`, `pg_catalog` and `information_schema`. */
  hasSchemas: false,
  hasCollations: false,
  hasGroupingSets: false,
  hasLateralSubqueries: false,
  hasLimitExpressions: false,
  hasNamedArguments: false,
  /** `ARRAY(SELECT …)`, `< ANY (SELECT …)` and `EXISTS (SELECT FROM …)`. */
  hasSubqueryExpressions: false,
  /** `t` and `t.*` as values. */
  hasWholeRowReferences: false,
  /** Any function can stand in FROM, also WITH ORDINALITY or with a list of typed columns. */
  hasFunctionsInFrom: false,
  /** Functions and overloads that only PostgreSQL has, including its aggregates and window functions. */
  hasExtendedFunctions: false,
  /** Values have PostgreSQL's types, with their precision, casts and time zones, instead of the nearest of ksqlDB. */
  hasExactTypes: false,
  /** Types are written and shown with PostgreSQL's names. */
  hasPostgresqlTypeNames: false,
  /** The texts in sampled records give a column's type, such as a date. */
  infersTypesFromText: false,
  /** CREATE, ALTER and DROP TABLE are PostgreSQL's: a table has constraints and defaults, and can own its topic. */
  hasStandardDdl: false,
  /** CREATE VIEW without MATERIALIZED. */
  hasPlainViews: false,
  /** INSERT, UPDATE and DELETE with RETURNING, and SELECT FOR UPDATE. */
  hasRowWrites: false,
  /** The SELECT of CREATE STREAM … AS and of INSERT INTO a stream has PostgreSQL's expressions. */
  hasStandardStreamQueries: false,
  /** BEGIN, COPY, DO, CREATE INDEX, `SET name TO value` with its checks, and what else a dump has. */
  hasUtilityStatements: false,
  /** A one-off SELECT waits for a view's first rows, and fails at a row that it cannot compute or read. */
  hasStrictReads: false,
  /** The prompt follows psql: it has backslash commands, and keeps the line ends of a script. */
  hasPsqlCommands: false,
};

export type Dialect = Readonly<typeof auto>;

export const autoDialect: Dialect = auto;

export const postgresqlDialect: Dialect = {
  hasKsqldbSelect: false,
  foldsToLowerCase: true,
  nestsComments: true,
  hasDollarQuotes: true,
  hasCustomOperators: true,
  hasSchemas: true,
  hasCollations: true,
  hasGroupingSets: true,
  hasLateralSubqueries: true,
  hasLimitExpressions: true,
  hasNamedArguments: true,
  hasSubqueryExpressions: true,
  hasWholeRowReferences: true,
  hasFunctionsInFrom: true,
  hasExtendedFunctions: true,
  hasExactTypes: true,
  hasPostgresqlTypeNames: true,
  infersTypesFromText: true,
  hasStandardDdl: true,
  hasPlainViews: true,
  hasRowWrites: true,
  hasStandardStreamQueries: true,
  hasUtilityStatements: true,
  hasStrictReads: true,
  hasPsqlCommands: true,
};

const dialects: ReadonlyMap<string | undefined, Dialect> = new Map([["postgresql", postgresqlDialect]]);

export const dialectNames = ["postgresql", "ksqldb", "auto"] as const;

/**
 * Takes a name in lower case. `ksqldb`, its other name `auto` and any unknown name give `autoDialect`. Stored
 * statements can name `standard`, which read and planned them in the same way.
 */
export function dialectNamed(name: string | undefined): Dialect {
  return dialects.get(name) ?? auto;
}

/** Returns undefined for ksqlDB's dialect. That is the default, so a session need not store its name. */
export function dialectNameUnlessAuto(name: string | undefined): string | undefined {
  return dialects.has(name) ? name : undefined;
}

/** Whether a session of PostgreSQL's protocol can have this dialect. */
export function isDriverDialect(name: string): boolean {
  return name.toLowerCase() === "postgresql";
}
