/**
 * The table of versions. A stored statement has one number, which gives its dialect, the rules of its plan, and how its
 * query runs. It is planned again at each start and continues with its state and its topic, so the row of a released
 * version never changes.
 *
 * Code asks `versionOf(…)` for the property that it needs, and never compares the number. A new version copies the last
 * row of its dialect. Sessions store that with their statements, which a server of an earlier release cannot read.
 */

import { type Dialect, dialectNamed } from "../../common/dialects.ts";
import { dialectNameOf, normalizeSettingName } from "./settings.ts";

export type SqlSemanticsVersion = 1 | 2 | 3 | 4 | 5 | 6;

/** The names of the planner's rules that rewrite a whole plan. */
export type RuleName = "requireFewNodes" | "orderJoins" | "propagateRestrictions" | "splitDisjunctions";

const version1 = {
  dialect: "auto",
  /** In the order in which they run. */
  rules: [] as readonly RuleName[],
  /** Common terms of an OR are factored out, and conditions with subqueries come last. */
  rewritesConditions: false,
  /** Any part of a subquery can use outer columns, which a rule removes. Otherwise only its WHERE can. */
  unnestsSubqueries: false,
  /** The window bounds of joined sources are ordinary columns. */
  joinsKeepWindowBounds: false,
  /** GROUP BY, DISTINCT and UNION treat equal intervals and equal `jsonb` as one value. */
  groupsEqualValues: false,
  /** Keys are compared by their bytes. */
  hasRawKeys: true,
  /** Rows without a key pass on their key format, or take the default one. */
  inheritsKeyFormat: false,
  partitionByNullDropsKeyFormat: false,
  /** The formats to which `ksql.persistence.wrap.single.values` applies. */
  wrappedFormats: ["JSON"] as readonly string[],
  /** JSON_SR is always read with its schema. */
  readsJsonSchemas: false,
  /** Queries write the header `samsa.types`. */
  writesTypesHeader: false,
  /** The statement names the overloads that it calls. */
  logsOverloads: false,
  /** A table's topic has the policy `compact`, instead of `compact,delete` with endless retention. */
  onlyCompactsTables: false,
  /** A view waits for a paused or terminated input, instead of continuing with its last rows. */
  waitsForInputs: false,
  /** A view stops if a table or a column that it reads is gone or no longer fits, instead of warning. */
  stopsAtSchemaChanges: false,
  /** CREATE STREAM … AS has PostgreSQL's expressions. The dialect has this trait, but not in all its versions. */
  hasStandardStreamQueries: false,
  /** A view can run in the task of its stored tables. */
  sharesTasks: false,
  /** A new table is stored unless it has STORED = false, and a replaced one stays as it is. */
  storesTables: false,
  /** The new copy of an imported table keeps unknown fields, so that it can get columns in place. */
  widensCopies: false,
  /** A new view, and a new table or stream in JSON, keep the trailing zeros of each `numeric`. */
  keepsScales: false,
  /** The reads of a database's table fail when the table gets its first child by INHERITS, until the next import. */
  watchesFirstChild: false,
  /** A `timestamptz` literal of a plain view gets its creator's offset. Otherwise it has the zone of each reader. */
  addsLiteralOffsets: false,
  /** A header of a view's records tells JSON's null from NULL. */
  marksNullDocuments: false,
  /** The settings whose default for a persistent query is not that of `sessionSettings`. */
  queryDefaults: { "processing.guarantee": "at_least_once", "samsa.watermarks": "false" } as Record<string, string>,
  /** All constraints apply. Otherwise only the PRIMARY KEY and NOT NULL do, and each identity is BY DEFAULT. */
  enforcesConstraints: false,
};

export type StatementVersion = Readonly<typeof version1>;

const version2: StatementVersion = {
  ...version1,
  joinsKeepWindowBounds: true,
  hasRawKeys: false,
  inheritsKeyFormat: true,
};

const version3: StatementVersion = {
  ...version2,
  partitionByNullDropsKeyFormat: true,
  wrappedFormats: ["JSON", "JSON_SR", "AVRO", "PROTOBUF_NOSR"],
  readsJsonSchemas: true,
  writesTypesHeader: true,
  logsOverloads: true,
};

/** The first version of the dialect `postgresql`. */
const version4: StatementVersion = {
  ...version3,
  dialect: "postgresql",
  rules: ["requireFewNodes", "orderJoins", "propagateRestrictions", "splitDisjunctions"],
  rewritesConditions: true,
  unnestsSubqueries: true,
  onlyCompactsTables: true,
  waitsForInputs: true,
  stopsAtSchemaChanges: true,
  sharesTasks: true,
};

/** The newest version of ksqlDB's dialect. */
const version5: StatementVersion = {
  ...version3,
  queryDefaults: {},
  enforcesConstraints: true,
};

/** The newest version of PostgreSQL's dialect. */
const version6: StatementVersion = {
  ...version4,
  storesTables: true,
  widensCopies: true,
  keepsScales: true,
  watchesFirstChild: true,
  addsLiteralOffsets: true,
  marksNullDocuments: true,
  queryDefaults: { "auto.offset.reset": "earliest" },
  hasStandardStreamQueries: true,
  groupsEqualValues: true,
  enforcesConstraints: true,
};

const versions: Record<SqlSemanticsVersion, StatementVersion> = {
  1: version1,
  2: version2,
  3: version3,
  4: version4,
  5: version5,
  6: version6,
};

/** The versions of new statements. */
export const defaultSqlSemanticsVersion: SqlSemanticsVersion = 5;
export const postgresqlVersion: SqlSemanticsVersion = 6;

/** The version of the statements that a server writes by itself. Servers that are not updated yet can read them. */
export const transitionVersion: SqlSemanticsVersion = 4;

/** A statement, its context or its query. */
interface Versioned {
  readonly version?: SqlSemanticsVersion | undefined;
}

export function isKnownVersion(version: number): boolean {
  return Number.isInteger(version) && version in versions;
}

export function versionOf({ version = defaultSqlSemanticsVersion }: Versioned): StatementVersion {
  return versions[version];
}

export function dialectOf(of: Versioned): Dialect {
  return dialectNamed(versionOf(of).dialect);
}

/** The options with which statements of that version are parsed. */
export function syntaxOf(of: Versioned): { readonly dialect: string; readonly hasKsqldbStreamQueries: boolean } {
  const { dialect, hasStandardStreamQueries } = versionOf(of);
  return { dialect, hasKsqldbStreamQueries: !hasStandardStreamQueries };
}

/** The settings of the query that a statement creates or replaces. */
export function withQueryDefaults(properties: ReadonlyMap<string, string>, of: Versioned): ReadonlyMap<string, string> {
  const given = Array.from(properties.keys(), normalizeSettingName);
  const defaults = Object.entries(versionOf(of).queryDefaults).filter(([name]) => !given.includes(name));
  return new Map([...properties, ...defaults]);
}

/** The version of a session's statements. */
export function versionOfSession(properties: ReadonlyMap<string, string>): SqlSemanticsVersion {
  return dialectNameOf(properties) === "postgresql" ? postgresqlVersion : defaultSqlSemanticsVersion;
}

/** Whether the session would store a statement in the same dialect. */
export function hasDialectOfSession(of: Versioned, properties: ReadonlyMap<string, string>): boolean {
  return versionOf(of).dialect === versionOf({ version: versionOfSession(properties) }).dialect;
}
