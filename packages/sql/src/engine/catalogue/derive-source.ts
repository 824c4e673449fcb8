/**
 * Plans the SELECT of a persistent query in ksqlDB's language, and matches it with the stream or table that it writes.
 * For CREATE STREAM or CREATE TABLE … AS SELECT, the target is *derived*: it gets the query's columns, and by default
 * the formats of the first source. For INSERT INTO … SELECT, the query's columns are converted to those of the target.
 */

import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { findCast, identityConversion, type ValueConversion } from "../../common/values/casts.ts";
import { typeOfDecimal } from "../../common/values/decimals.ts";
import { lossyInsertWarnings } from "../../common/values/insert-losses.ts";
import { formatSqlType, type SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { wideningConversion } from "../../common/values/widening.ts";
import { hasStandardExpressions } from "../../language/ksqldb/parser/select.ts";
import {
  type PlannedQuery,
  planSelect,
  type ResultColumn,
  readsChangeEvents,
} from "../../language/ksqldb/plan/plan-select.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import type { PlannedExpression } from "../../language/planning/plan-nodes.ts";
import { planTimestampColumn } from "../../language/planning/row-time.ts";
import { asAssigned } from "../../language/postgresql/binding/row-expressions.ts";
import { type DefaultFormats, outputTopicPrefixOf } from "../../language/settings/settings.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import {
  changeEventsReadOnlyMessage,
  columnsWithRole,
  type DataSource,
  type SourceColumn,
} from "../../language/sources/source.ts";
import { readSourceProperties, type SourceProperties } from "../../language/sources/source-properties.ts";
import type { InsertSelect } from "../../language/statements/insert.ts";
import type { ApplyStatementOptions } from "./catalogue-statement.ts";
import { requireWritable } from "./change-source.ts";
import { checkSourceFormats, keyAndValueFormatsOf, timestampColumnOf } from "./define-source.ts";
import type { CreateAs } from "./query-expressions.ts";

interface DerivedSource {
  readonly source: DataSource;
  readonly properties: SourceProperties;
  readonly plan: PlannedQuery;
  readonly time?: PlannedExpression;
}

export function deriveSource(create: CreateAs, context: PlanContext, options: ApplyStatementOptions): DerivedSource {
  const { name, kind, query } = create;
  const plan = planSelect(query, context, name.name);
  checkKind(create, plan);
  const properties = readSourceProperties(create.properties);
  if (properties.window !== undefined)
    throw new StatementError(
      name,
      "WINDOW_TYPE is only allowed for existing topics. Here the query defines the window.",
    );
  if (properties.envelope !== undefined)
    throw new StatementError(name, "ENVELOPE is only allowed for existing topics.");
  const columns: SourceColumn[] = [
    ...plan.keys.map((column) => ({ ...column, role: "key" as const })),
    ...plan.columns.map((column) => ({ ...column, role: "value" as const })),
  ];
  const topic = properties.topic ?? outputTopicPrefixOf(options.properties) + name.name;
  const inherited = derivedFormats(properties, plan, create, context, options.formats);
  const source: DataSource = {
    name: name.name,
    kind,
    isReadOnly: false,
    columns,
    topic,
    ...keyAndValueFormatsOf({ ...properties, ...inherited, topic }, columns, options.formats, context),
    ...(readsChangeEvents(query, context) ? { isOfDatabase: true } : {}),
    ...(plan.window === undefined ? {} : { window: plan.window }),
    ...timestampColumnOf(properties),
    ...(properties.cleanupPolicy !== undefined && { hasStatedCleanup: true }),
  };
  checkSourceFormats(source, name);
  return { source, properties, plan, ...timeOf(source, context, name) };
}

/** Formats that are not specified are inherited from the first source. */
function derivedFormats(
  properties: SourceProperties,
  { keys, columns }: PlannedQuery,
  { name, query }: CreateAs,
  context: PlanContext,
  defaults: DefaultFormats,
): SourceProperties & Required<Pick<SourceProperties, "keyFormat" | "valueFormat">> {
  const { from, partitionBy } = query;
  const first = context.source(from.name);
  if (properties.isWrapped !== undefined && columns.length > 1)
    throw new StatementError(name, "WRAP_SINGLE_VALUE requires a value with a single column.");
  if (
    keys.length === 0 &&
    properties.keyFormat !== undefined &&
    properties.keyFormat !== "NONE" &&
    properties.keyFormat !== properties.valueFormat
  )
    throw new StatementError(name, `${name.name} has no key column, so KEY_FORMAT is not allowed.`);
  const { inheritsKeyFormat, partitionByNullDropsKeyFormat } = versionOf(context);
  const defaultKey = inheritsKeyFormat ? (defaults.key ?? "KAFKA") : "KAFKA";
  const ownKey = first.isOfDatabase === true && keys.length > 0 ? readableKeyFormat(keys) : first.keyFormat.name;
  const keptKey = ownKey === "NONE" && keys.length > 0 ? defaultKey : ownKey;
  const inheritedKey = partitionByNullDropsKeyFormat && partitionBy.length > 0 && keys.length === 0 ? "NONE" : keptKey;
  const { keyFormat = inheritedKey, valueFormat = first.valueFormat.name } = properties;
  const { keyDelimiter = first.keyFormat.delimiter, valueDelimiter = first.valueFormat.delimiter } = properties;
  return {
    // A source without a key still keeps the key format, for sources derived from it that have a key.
    keyFormat: keys.length === 0 && !inheritsKeyFormat ? "NONE" : keyFormat,
    valueFormat,
    ...(keyDelimiter === undefined || keyFormat !== "DELIMITED" ? {} : { keyDelimiter }),
    ...(valueDelimiter === undefined || valueFormat !== "DELIMITED" ? {} : { valueDelimiter }),
  };
}

/** Results over a database's table have keys that sinks and users can read without a schema: `Oslo`, `7`, `{"A":1,"B":2}`. */
function readableKeyFormat(keys: readonly ResultColumn[]): "KAFKA" | "JSON" {
  return keys.length === 1 && keys[0]?.type.kind === "VARCHAR" ? "KAFKA" : "JSON";
}

function checkKind({ kind, name, query }: CreateAs, plan: PlannedQuery): void {
  if (query.orderBy.length > 0 || query.limit !== undefined)
    throw new StatementError(query, "ORDER BY and LIMIT are only allowed in pull queries.");
  if (plan.kind === kind) return;
  if (kind === "STREAM") throw new StatementError(name, "The result of this query is a table. Use CREATE TABLE.");
  throw new StatementError(name, "The result of this query is a stream. Use CREATE STREAM, or add GROUP BY.");
}

function timeOf(source: DataSource, context: PlanContext, node: SyntaxNode): Pick<DerivedSource, "time"> {
  if (source.timestamp === undefined) return {};
  const columns = [...columnsWithRole(source, "value"), ...columnsWithRole(source, "key")].map(({ name, type }) => ({
    source: source.name,
    name,
    type,
    isPseudo: false,
    isKey: false,
  }));
  return { time: planTimestampColumn(source.timestamp, { columns }, context, node) };
}

/** The result must have the columns of the target stream, in the same order. Narrower numeric types are allowed. */
export function planInsert(insert: InsertSelect, target: DataSource, context: PlanContext): PlannedQuery {
  const { into, query } = insert;
  requireWritable(target, into);
  if (target.envelope !== undefined)
    throw new StatementError(into, changeEventsReadOnlyMessage(target), "wrong_object_type");
  if (target.kind === "TABLE")
    throw new StatementError(into, `INSERT INTO … SELECT requires a stream, but ${target.name} is a table.`);
  const plan = planSelect(query, context, target.name);
  if (plan.kind === "TABLE")
    throw new StatementError(query, `The result of this query is a table, but ${target.name} is a stream.`);
  const [keys, values] = [columnsWithRole(target, "key"), columnsWithRole(target, "value")];
  conversionsTo(keys, plan.keys, "key", target, query);
  if (hasStandardExpressions(query)) return { ...plan, node: assignedTo(target, plan, query, context) };
  const given = plan.columns.map((column, index) => withTypeOfLiteral(column, plan.node.columns[index], values[index]));
  const conversions = conversionsTo(values, given, "value", target, query);
  const columns = plan.node.columns.map((column, index): PlannedExpression => {
    const { type } = values[index] ?? column;
    const evaluate = (row: Row): SqlValue => {
      const value = column.evaluate(row);
      return value === null ? null : (conversions[index] ?? identityConversion)(value);
    };
    if (conversions[index] === identityConversion) return column;
    const lossesOf = (row: Row) =>
      lossyInsertWarnings(column.evaluate(row), column.type, type, values[index]?.name ?? "");
    return { ...column, type, evaluate, lossesOf: formatSqlType(type).includes("STRUCT<") ? lossesOf : undefined };
  });
  return { ...plan, node: { ...plan.node, columns } };
}

/** Converts the values as PostgreSQL's INSERT does. */
function assignedTo(
  target: DataSource,
  { node, columns: given }: PlannedQuery,
  query: SyntaxNode,
  context: PlanContext,
): PlannedQuery["node"] {
  const needed = columnsWithRole(target, "value");
  if (given.length !== needed.length || needed.some(({ name }, index) => given[index]?.name !== name))
    throw otherColumnsError(needed, given, "value", target, query);
  const columns = node.columns.map((column, index) => {
    const { type } = needed[index] as ResultColumn;
    return { ...column, type, evaluate: asAssigned(query, column, type, context).evaluate };
  });
  return { ...node, columns };
}

/** An integer literal for a DECIMAL column has only the digits that are written, as in ksqlDB. */
function withTypeOfLiteral(
  column: ResultColumn,
  value: PlannedExpression | undefined,
  needed: ResultColumn | undefined,
): Given {
  const literal = needed?.type.kind === "DECIMAL" && /^-?\d+$/.test(value?.text ?? "") ? value?.text : undefined;
  return literal === undefined ? column : { ...column, range: typeOfDecimal({ digits: BigInt(literal), scale: 0 }) };
}

interface Given extends ResultColumn {
  /** A narrower type that has all values of the column. */
  readonly range?: SqlType;
}

/** Converts each column to the type that the target stream has. */
function conversionsTo(
  needed: readonly ResultColumn[],
  given: readonly Given[],
  part: "key" | "value",
  target: DataSource,
  node: SyntaxNode,
): readonly ValueConversion[] {
  const conversions = needed.flatMap(({ name, type }, index): ValueConversion[] => {
    const column = given[index];
    const fits = column?.name === name && wideningConversion(column.range ?? column.type, type) !== undefined;
    const convert = fits ? findCast(column.type, type) : undefined;
    return convert === undefined ? [] : [convert];
  });
  if (given.length === needed.length && conversions.length === needed.length) return conversions;
  throw otherColumnsError(needed, given, part, target, node);
}

function otherColumnsError(
  needed: readonly ResultColumn[],
  given: readonly ResultColumn[],
  part: "key" | "value",
  target: DataSource,
  node: SyntaxNode,
): StatementError {
  return new StatementError(
    node,
    `The ${part} of ${target.name} has the columns ${columnList(needed)}, but this query returns ${columnList(given)}.`,
  );
}

function columnList(columns: readonly ResultColumn[]): string {
  return columns.length === 0 ? "none" : columns.map(({ name, type }) => `${name} ${formatSqlType(type)}`).join(", ");
}
