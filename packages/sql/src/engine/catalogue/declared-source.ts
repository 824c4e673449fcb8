/**
 * Completes CREATE TABLE and CREATE STREAM in the dialect `postgresql`, which may leave out what ksqlDB requires. So
 * `CREATE TABLE t (n int)` gets a generated key, the format JSON, and a compacted topic `t` that it *owns*. The
 * statement stays with the source as its *declaration*, and gives the columns their defaults and computed values.
 */
import type { ColumnDefinition } from "../../common/parser/columns.ts";
import { defaultSpelling } from "../../common/parser/names.ts";
import { findOutermostCalls } from "../../common/parser/visit.ts";
import { StatementError } from "../../common/statement-error.ts";
import { varcharType } from "../../common/values/sql-type.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { compileAssignment, compileOverRow, fieldsOfRow } from "../../language/postgresql/binding/row-expressions.ts";
import { spelling } from "../../language/postgresql/binding/scope.ts";
import { nestedPaths } from "../../language/postgresql/binding/sources.ts";
import { isVolatile } from "../../language/postgresql/expressions/volatile.ts";
import { operatorCall } from "../../language/postgresql/parser/nodes.ts";
import type { DefaultFormats } from "../../language/settings/settings.ts";
import {
  columnsWithRole,
  type DataSource,
  generatedKeyName,
  type SourceColumn,
} from "../../language/sources/source.ts";
import type { SourceProperties } from "../../language/sources/source-properties.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";

/** A compacted topic needs keys, so each row of a table without a PRIMARY KEY gets a random one. */
export function withGeneratedKey(columns: readonly SourceColumn[], { at }: CreateSource): readonly SourceColumn[] {
  if (columns.some(({ role }) => role === "key")) return columns;
  const random = { expression: operatorCall("UUID", [], at), text: "uuid()" };
  return [...columns, { name: generatedKeyName, type: varcharType, role: "key", default: random }];
}

export function withDeclaredDefaults(
  given: SourceProperties,
  create: CreateSource,
  columns: readonly SourceColumn[],
  defaults: DefaultFormats,
): SourceProperties {
  const [key, ...otherKeys] = columnsWithRole({ columns }, "key");
  const ownsTopic = given.topic === undefined;
  const chosen = given.valueFormat ?? defaults.value;
  // Other producers write a text key without JSON's quotes.
  const hasJsonKey =
    ownsTopic || (chosen === undefined && key && (key.type.kind !== "VARCHAR" || otherKeys.length > 0));
  const keyFormat = given.keyFormat ?? (hasJsonKey ? "JSON" : (defaults.key ?? "KAFKA"));
  const valueFormat = chosen ?? "JSON";
  const spelled = columns.flatMap(({ name, type }, index) => {
    const written = create.columns[index]?.name.written ?? defaultSpelling(name);
    return [written, ...nestedPaths(type).map((path) => `${written}.${path}`)];
  });
  const listed = new Set(
    [given.keyFieldNames ?? [], given.valueFieldNames ?? []].flat().map((path) => path.toUpperCase()),
  );
  const names = (own: readonly string[] = []): string[] => [
    ...own,
    ...spelled.filter((path) => !listed.has(path.toUpperCase())),
  ];
  return {
    ...(ownsTopic && { topic: topicNameOf(spelling(create.name).written), cleanupPolicy: "compact" }),
    ...given,
    keyFormat,
    valueFormat,
    ...(keyFormat === "JSON" && { keyFieldNames: names(given.keyFieldNames) }),
    ...(valueFormat === "JSON" && { valueFieldNames: names(given.valueFieldNames) }),
  };
}

/** A topic's name can have fewer characters than a table's. The others become their codes. */
function topicNameOf(table: string): string {
  return table.replaceAll(/[^\w.-]/g, (character) => `-${character.charCodeAt(0).toString(16)}-`);
}

/** The source's columns have the order of the declaration. */
export function withDeclaration(source: DataSource, declaration: CreateSource, context: PlanContext): DataSource {
  const columns = source.columns.map((column, index): SourceColumn => {
    const definition = declaration.columns[index];
    if (definition === undefined) return column;
    const { computed, isNotNull = false, default: initial, isAlways } = definition;
    const firstNumber = definition.restartNumber ?? definition.firstNumber;
    if (computed !== undefined) return computedColumn(column, computed, source, context);
    // A default is computed in the session that writes the row.
    if (typeof initial === "object")
      compileAssignment(initial.expression, column.type, [], { ...context, castZone: undefined });
    if (initial === "identity" && (source.kind === "STREAM" || !["INT", "BIGINT"].includes(column.type.kind)))
      throw new StatementError(definition, "Only an integer column of a table can be serial or an identity.");
    return {
      ...column,
      ...(isNotNull && { isNotNull }),
      ...(initial && { default: initial }),
      ...(isAlways && { isAlways }),
      ...(firstNumber && { firstNumber }),
    };
  });
  return { ...source, columns, declaration };
}

function computedColumn(
  column: SourceColumn,
  { expression, hasType }: NonNullable<ColumnDefinition["computed"]>,
  source: DataSource,
  context: PlanContext,
): SourceColumn {
  // A change event can omit large values, which are only filled in later.
  if (source.kind === "TABLE" && source.envelope !== undefined)
    throw new StatementError(expression, "A table of a database cannot have a computed column. Use a view.");
  const [volatile] = findOutermostCalls([expression], isVolatile);
  if (volatile !== undefined)
    throw new StatementError(volatile, "A computed column must have the same value each time that its record is read.");
  const stored = new Set(
    source.columns.filter(({ role }) => role === "key" || role === "value").map(({ name }) => name),
  );
  const fields = fieldsOfRow(source).map((field) => (stored.has(field.name) ? field : undefined));
  const { type, evaluate } = hasType
    ? compileAssignment(expression, column.type, fields, context)
    : compileOverRow(expression, fields, context);
  return { ...column, type: type ?? column.type, compute: evaluate };
}

/** Warns of NOT NULL and DEFAULT on a topic that other producers write, because only SQL's writes follow them. */
export function declarationWarnings({ columns, ownsTopic, topic, envelope }: DataSource): string[] {
  const names = columns
    .filter((each) => each.role === "value" && (each.isNotNull || each.default))
    .map(({ name }) => defaultSpelling(name));
  // A database enforces its own NOT NULL.
  return ownsTopic || names.length === 0 || (envelope === "DEBEZIUM" && !columns.some((each) => each.default))
    ? []
    : [`Not enforced for other producers of ${topic}: NOT NULL and DEFAULT of ${names.join(", ")}.`];
}
