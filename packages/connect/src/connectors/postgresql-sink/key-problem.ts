/** Compares the key of a record with the primary key of its table, which does not follow a redefined key of the source. */

import { createProblem, type Problem } from "@samsa/health/problems";
import { isPlainObject, printUnquotedJson } from "@samsa/values";
import { unquoteJsonString } from "../../connector/rows/quoted-keys.ts";
import { defaultKeyColumnName, type RowChange } from "../../connector/rows/row-change.ts";
import { numberColumns, toPostgresValue } from "./sql-value.ts";
import type { TargetColumns } from "./target-columns.ts";

export const missingPrimaryKeyErrorText = (table: string): string =>
  `${table} has no primary key, so deletions are not applied and each change is a new row. Add a primary key with the columns of the records' key.`;

export const mergedRowsProblem = (table: string): Problem =>
  createProblem(
    "keys-collide",
    table,
    `A row of a source without a key has replaced another row with its primary key in ${table}. Unless the same rows were copied again, rows may be lost. Give the source's table that key, or drop it in the target.`,
  );

const advice = "If the source has changed its key, do the same in the target.";

/** Returns undefined if the primary key cannot merge or double rows, or if the record's key may mean anything. */
export function primaryKeyError(
  change: RowChange,
  primaryKey: readonly string[],
  columns: TargetColumns,
  table: string,
): string | undefined {
  const own = [...(change.key?.keys() ?? [])];
  if (primaryKey.includes(defaultKeyColumnName) && hasConflictingKeyField(change))
    return `The primary key of ${table} has the records' field ${defaultKeyColumnName}, which differs from their key, so rows can be merged. Rename that field with the transform ReplaceField.`;
  if (own.length === 0 || !(change.isEnvelope || isKeyOfRow(change))) return undefined;
  const missing = primaryKey.find((name) => !own.includes(name));
  if (missing !== undefined)
    return `The key of the records lacks the column ${missing} of the primary key of ${table}, so rows can be merged or doubled. ${advice}`;
  // The wider key of an envelope is used instead of the primary key, if the table has its columns.
  const extra = own.find((name) => !(change.isEnvelope ? columns.has(name) : primaryKey.includes(name)));
  if (extra === undefined) {
    const differing = change.isEnvelope ? undefined : own.find((name) => differsFromKey(change, name, columns));
    return (
      differing &&
      `The field ${differing} differs between the key and the value of some records, so deletions in ${table} can miss rows or remove others. Make them equal, for example by applying a transform to both.`
    );
  }
  if (primaryKey.length === 0) return missingPrimaryKeyErrorText(table);
  return `The primary key of ${table} lacks the column ${extra} of the records' key, so rows can be merged. ${advice}`;
}

const caselessColumns = /^(?:uuid|bytea|bool|citext|inet|cidr|macaddr8?)$/;

/** Returns the significant digits, of which a double has only the first. */
const digitsOf = (number: string): string => number.replaceAll(/e.*|\D/gi, "").replaceAll(/^0+|0+$/g, "");

/** Key and value can have different converters, so only differences count that the column stores. */
function differsFromKey({ key, row }: RowChange, name: string, columns: TargetColumns): boolean {
  const [own, field, column] = [key?.get(name), row?.get(name), columns.get(name)];
  if (own === undefined || field === undefined || column === undefined || own.value === field.value) return false;
  const [a = "", b = ""] = [own, field].map((each) => printUnquotedJson(toPostgresValue(each, column, name)));
  if (a === b) return false;
  if (numberColumns.test(column.name)) return Number(a) !== Number(b) || digitsOf(a) !== digitsOf(b);
  return !caselessColumns.test(column.name) || a.toLowerCase() !== b.toLowerCase();
}

/** Whether the value has a field with the name that a bare key gets, but with another value. */
export function hasConflictingKeyField({ key, row, record }: RowChange): boolean {
  const [own, field] = [key?.get(defaultKeyColumnName), row?.get(defaultKeyColumnName)];
  if (own === undefined || field === undefined || isPlainObject(record.key.value)) return false;
  return ![printUnquotedJson(own.value), unquoteJsonString(own)].includes(printUnquotedJson(field.value));
}

/** Whether the key is a struct with fields of the value, as after `unwrap`. The transform `route` adds another field. */
function isKeyOfRow({ record: { key, value } }: RowChange): boolean {
  const row = value.value;
  return (
    isPlainObject(key.value) && isPlainObject(row) && Object.keys(key.value).some((name) => Object.hasOwn(row, name))
  );
}
