/**
 * Compiles the *keys* by which a unique constraint or a foreign key compares rows. For `UNIQUE (team, lower(email))` a
 * key has two *parts*, a column and an expression. The values of a row's key are turned into one *text*, which is equal
 * for equal values. Writes lock that text, and an index can store it as a *term* to find the rows that have it.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { formatSqlValue } from "../../../common/values/value-text.ts";
import { fieldNameOf } from "../../../storage/formats/row-format.ts";
import { compareKeys, hashKey, sortKey } from "../../../storage/stores/sort-keys.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { type ForeignKey, plainColumnsOf, type UniqueConstraint } from "../../sources/constraints.ts";
import type { DataSource, SourceColumn } from "../../sources/source.ts";
import { isIndexable } from "../binding/condition-bounds.ts";
import { fieldsOfRow } from "../binding/row-expressions.ts";
import { comparisonKeyOf } from "../expressions/comparison-keys.ts";
import { quoteName } from "../parser/words.ts";
import { compileCondition, compileStored, declaredFieldsOf } from "./stored-expressions.ts";

export interface KeyPart {
  /** Undefined for an expression. */
  readonly column: SourceColumn | undefined;
  readonly label: string;
  readonly type: SqlType;
  readonly evaluate: (row: Row) => SqlValue;
  /** Equal values are identical, so an index of the column finds all of them. */
  readonly isExact: boolean;
}

export interface RowKey {
  readonly source: DataSource;
  /** Equal only for the keys of a table that give its rows the same texts. */
  readonly id: string;
  /** The fields of its columns. They name its locks, because no rename changes them. */
  readonly fields: string;
  readonly parts: readonly KeyPart[];
  /** Undefined for a row that equals no other: it has a NULL, or a partial index leaves it out. */
  valuesOf(row: Row): Row | undefined;
  /** Equal for equal values. It is short, and in Latin-1. */
  textOf(values: Row): string;
}

/** A foreign key with both of its sides. They have the same texts. */
export interface Link {
  readonly constraint: ForeignKey;
  readonly child: RowKey;
  readonly parent: RowKey;
}

const plainTextLengthMax = 64;
const layouts = new WeakMap<DataSource, readonly string[]>();

function positionsOf(source: DataSource): readonly string[] {
  const names = layouts.getOrInsertComputed(source, () => fieldsOfRow(source).map(({ name }) => name));
  return names;
}

const isExactType = (type: SqlType): boolean =>
  isIndexable(type) && (type.variant === "char" || comparisonKeyOf(type, "distinctness") === undefined);

export const labelOfColumn = (name: string): string => quoteName(defaultSpelling(name));

function partOfColumn(source: DataSource, name: string): KeyPart {
  const column = source.columns.find((each) => each.name === name) as SourceColumn;
  const at = positionsOf(source).indexOf(name);
  const { type } = column;
  const label = labelOfColumn(name);
  return { column, label, type, evaluate: (row) => row[at] ?? null, isExact: isExactType(type) };
}

function keyOfParts(source: DataSource, parts: readonly KeyPart[], areNullsEqual = false): RowKey {
  // A foreign key can list the columns in another order than their unique constraint.
  const sorted = parts
    .map(({ column, type }, at) => ({
      at,
      type,
      name: column ? fieldNameOf(column) : "",
      fold: comparisonKeyOf(type, "distinctness") ?? ((value: SqlValue) => value),
    }))
    .sort((one, other) => compareKeys(one.name, other.name));
  const fields = JSON.stringify(sorted.map(({ name }) => name));
  return {
    source,
    id: JSON.stringify([fields, areNullsEqual, sorted.map(({ type }) => formatPostgresqlType(type))]),
    fields,
    parts,
    valuesOf(row) {
      const values = parts.map(({ evaluate }) => evaluate(row));
      return areNullsEqual || !values.includes(null) ? values : undefined;
    },
    textOf(values) {
      const text = sorted.map(({ at, fold }) => sortKey(fold(values[at] ?? null))).join("");
      return text.length > plainTextLengthMax ? hashKey(text) : text;
    },
  };
}

export const keyOfColumns = (source: DataSource, names: readonly string[]): RowKey =>
  keyOfParts(
    source,
    names.map((name) => partOfColumn(source, name)),
  );

/** Throws if the values of a part cannot be compared. */
export function compileUnique(unique: UniqueConstraint, source: DataSource, context: PlanContext): RowKey {
  const fields = declaredFieldsOf(source);
  const parts = unique.items.map((item): KeyPart => {
    if ("column" in item) return partOfColumn(source, item.column);
    const { type, evaluate } = compileStored(item.expression, unique, fields, context);
    return { column: undefined, label: item.expression, type: type ?? varcharType, evaluate, isExact: false };
  });
  const key = keyOfParts(source, parts, unique.areNullsEqual);
  if (plainColumnsOf(unique) !== undefined) return key;
  const condition = unique.condition && compileCondition(unique.condition, unique, fields, context);
  return {
    ...key,
    id: JSON.stringify([key.id, unique.items, unique.condition, unique.timeZone]),
    valuesOf: (row) => (condition && condition.evaluate(row) !== true ? undefined : key.valuesOf(row)),
  };
}

export function compileLink(constraint: ForeignKey, childTable: DataSource, parentTable: DataSource): Link {
  const parent = keyOfColumns(parentTable, constraint.parentColumns);
  const own = keyOfColumns(childTable, constraint.columns);
  const parts = own.parts.map((part, at) => ({ ...part, isExact: part.isExact && parent.parts[at]?.isExact === true }));
  return {
    constraint,
    parent,
    child: { ...own, id: `${own.id} ${parent.source.topic} ${parent.id}`, parts, textOf: parent.textOf },
  };
}

/** The term for the values in an index with a `term`. */
export const termOfText = (text: string): string => sortKey(text);

/** The function takes the values of these columns, which must be all that the key reads. */
export function compileTerm(key: RowKey, columns: readonly string[]): (values: Row) => string | undefined {
  const positions = positionsOf(key.source).map((name) => columns.indexOf(name));
  return (given) => {
    const values = key.valuesOf(positions.map((at) => given[at] ?? null));
    return values && termOfText(key.textOf(values));
  };
}

/** As in the detail of PostgreSQL's errors: `Key (a, b)=(1, 2)`. */
export function describeKey(
  { parts }: { readonly parts: readonly Pick<KeyPart, "label" | "type">[] },
  values: Row,
): string {
  const texts = parts.map(({ type }, at) =>
    (values[at] ?? null) === null ? "null" : formatSqlValue(values[at] ?? null, type),
  );
  return `Key (${parts.map(({ label }) => label).join(", ")})=(${texts.join(", ")})`;
}
