/** For `samsa sql apply`: compares a declared stream, table or type with the existing one. */

import { type ColumnDefinition, isKeyColumn } from "../../../common/parser/columns.ts";
import { defaultSpelling, printAsWritten, printTextLiteral } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { printPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import { isSameType } from "../../../common/values/sql-type.ts";
import { type Catalogue, queriesUsingSource } from "../../../engine/catalogue/catalogue.ts";
import { parseStoredStatement } from "../../../engine/catalogue/persistent-query.ts";
import { asReadFor } from "../../../engine/catalogue/query-expressions.ts";
import { withDefaultStorage } from "../../../engine/catalogue/stored-tables.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { type DataSource, hasJsonFields } from "../../../language/sources/source.ts";
import {
  nameOfProperty,
  readSourceProperties,
  withDefaultProperties,
} from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { AlterType, CreateType } from "../../../language/statements/custom-types.ts";
import { isSameSyntax } from "./same-syntax.ts";

/** The stored declaration can have these from inference. */
const inferredProperty = /^(?:(?:KEY|VALUE)_(?:FORMAT|SCHEMA_FULL_NAME|FIELD_NAMES)|ENVELOPE|WRAP_SINGLE_VALUE)$/;

export const listsValues = ({ columns }: CreateSource): boolean => columns.some(({ role }) => role === undefined);

/** Adds what was inferred before. Existing columns keep their positions, and stay if the statement lacks them. */
export function withEarlierParts(
  create: CreateSource,
  table: DataSource,
  dropped: readonly string[] = [],
): CreateSource {
  const { declaration: old, ownsTopic } = table;
  if (old === undefined || create.query !== undefined || create.isFromDefinition) return create;
  const added = new Map(create.columns.map((column) => [column.name.name, column]));
  const notices = [...(create.notices ?? [])];
  const kept = old.columns.flatMap((column) => {
    const next = added.get(column.name.name);
    added.delete(column.name.name);
    if (next !== undefined || column.role === "COMPUTED") return next ?? [];
    if (isKeyColumn(column) || dropped.includes(column.name.name) || !(ownsTopic || listsValues(create))) return column;
    const [table, name] = [create, column].map((each) => defaultSpelling(each.name.name));
    notices.push(`${table}.${name} is no longer declared. It stays until ALTER drops it.`);
    return { ...column, isNotNull: false };
  });
  for (const { name, isNotNull, default: initial } of added.values())
    if ((isNotNull || initial) && !(ownsTopic && hasJsonFields(table)))
      notices.push(`Existing rows have NULL in ${printAsWritten(name)}.`);
  const inferred = old.properties.filter((each) => inferredProperty.test(nameOfProperty(each)));
  const properties = withDefaultProperties(create.properties, inferred);
  return { ...create, columns: [...kept, ...added.values()], properties, notices };
}

export function isSourceUnchanged(create: CreateSource, old: DataSource, catalogue: Catalogue): boolean {
  const partsOf = ({ kind, isReadOnly, columns, watermark, uniqueKeys, properties }: CreateSource) => {
    return { kind, isReadOnly, columns, watermark, uniqueKeys, properties };
  };
  const { query } = create;
  if (query !== undefined)
    return queriesUsingSource(old, catalogue).writers.some((writer) =>
      isSameSyntax(parseStoredStatement(writer), asReadFor(writer, { ...create, query })),
    );
  if (old.declaration !== undefined)
    return isSameSyntax(
      partsOf(old.declaration),
      partsOf(withDefaultStorage(create, old, { version: postgresqlVersion })),
    );
  // ksqlDB's dialect keeps no declaration.
  const {
    topic,
    keyFormat = old.keyFormat.name,
    valueFormat = old.valueFormat.name,
    timestampColumn,
  } = readSourceProperties(create.properties);
  const { kind, isReadOnly, watermark } = create;
  const hasColumn = (column: ColumnDefinition): boolean =>
    old.columns.some(
      ({ name, type, role }) =>
        name === column.name.name &&
        (role === "key") === isKeyColumn(column) &&
        isSameType(type, resolveType(column.dataType, catalogue.types)),
    );
  return (
    create.columns.every(hasColumn) &&
    kind === old.kind &&
    isReadOnly === old.isReadOnly &&
    topic === old.topic &&
    keyFormat === old.keyFormat.name &&
    valueFormat === old.valueFormat.name &&
    timestampColumn?.toUpperCase() === old.timestamp?.column.toUpperCase() &&
    watermark?.column.name === old.watermark?.column &&
    watermark?.delayMs === old.watermark?.delayMs
  );
}

/** Returns the statements that add the new labels of an enum. Throws StatementError for any other difference. */
export function alterationsOfType({ name, dataType, at }: CreateType, { types }: Catalogue): AlterType[] {
  const [old, next] = [resolveType({ type: "own", name, at }, types), resolveType(dataType, types)];
  const isOld = (label: string): boolean => old.labels?.includes(label) === true;
  const { labels = [] } = next;
  const fits =
    old.labels && next.labels
      ? isSameSyntax(labels.filter(isOld), old.labels)
      : printPostgresqlType(old) === printPostgresqlType(next);
  if (!fits)
    throw new StatementError(name, `The type ${printAsWritten(name)} can only get new labels. Use another name.`);
  const literal = (value: string) => ({ type: "text", value, at }) as const;
  return labels.flatMap((label, index) => {
    if (isOld(label)) return [];
    const before = labels.slice(index).find(isOld);
    const place = before === undefined ? "" : ` BEFORE ${printTextLiteral(before)}`;
    return {
      type: "alter type",
      name,
      change: {
        isIfNotExists: false,
        label: literal(label),
        before: before === undefined ? undefined : literal(before),
        after: undefined,
      },
      text: `ALTER TYPE ${printAsWritten(name)} ADD VALUE ${printTextLiteral(label)}${place}`,
      at,
    };
  });
}
