/**
 * Converts parsed JSON to column values. Texts convert to numbers and booleans, and numbers and booleans to texts. Any
 * other mismatch of types throws an Error that names the column.
 *
 * `written` is the type that the writer has declared in a schema or a header, if any. It is only used where JSON alone
 * would be misread, as for a time in microseconds. `report` gets each *loss*: a value that was read, but not unchanged.
 * A reader that needs more digits than a double has calls `requestExactNumbers`, which makes the caller parse again.
 */

import type { AnnotatedType } from "@samsa/registry/types";
import {
  createDecoder,
  decimalDigitsMax,
  isMap,
  isNonNumericBase64,
  isOpaqueObject,
  isPlainObject,
  isRawJsonNumber,
  printJson,
  printUnquotedJson,
  type Type,
  toBufferView,
} from "@samsa/values";
import { parseDecimal, rescaleDecimal } from "../../common/values/decimals.ts";
import { droppedFieldWarning, lossyPrimaryKeyWarnings, lossyTextWarnings } from "../../common/values/insert-losses.ts";
import { isPlainJsonb } from "../../common/values/jsonb.ts";
import { findEqualMapKey } from "../../common/values/maps.ts";
import { formatPostgresqlType, hasExactType, isJsonType } from "../../common/values/postgresql-types.ts";
import { shortened } from "../../common/values/readable-text.ts";
import {
  type DecimalSqlType,
  formatSqlType,
  isMoment,
  type SqlType,
  type StructField,
} from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { isDate, isTimeOfDay } from "../../common/values/time-text.ts";
import { variantParser } from "../../common/values/variant-values.ts";
import { isNumericType } from "../../common/values/widening.ts";
import { withHiddenProperties } from "./hidden-properties.ts";
import { isReadingExactNumbers, requestExactNumbers } from "./json-digits.ts";
import { createFieldRenameDetector, type FieldRenameDetector } from "./renamed-fields.ts";
import type { FormatReadOptions } from "./row-format.ts";
import { textValueParser } from "./text-values.ts";
import { matchFieldsToColumns } from "./typed/aligned-types.ts";
import { createValueLossCheck } from "./typed/typed-check.ts";
import {
  type ColumnReaderWrapper,
  type ColumnsReader,
  type PlainValueReader,
  typedValueReader,
} from "./typed/typed-readers.ts";
import { fieldMismatchReport, isFieldIgnored, joinFieldPath } from "./typed/unread-fields.ts";
import { jsonInString } from "./typed/variant-texts.ts";

/** Never called with null. */
type Reader = (json: NonNullable<unknown>) => SqlValue;

export interface JsonReaderOptions extends FormatReadOptions {
  /** Set for a row that a program or user inserts. Ignored fields and digits are reported then. */
  readonly isInserted?: boolean;
  /** Wraps the readers of the outermost fields, for example to catch their errors. */
  readonly guard?: ColumnReaderWrapper;
}

/** `path` names the value in errors. */
export function jsonValueReader(type: SqlType, path: string, options: JsonReaderOptions = {}): PlainValueReader {
  const written = typeSeenByColumn(options.written, type);
  if (written !== undefined && isEncoded(written, type)) {
    const readTyped = typedValueReader(written, type, path);
    const check = createValueLossCheck(written, type, path, options);
    if (check === undefined) return readTyped;
    return (json) => {
      const value = readTyped(json);
      check(json, value);
      return value;
    };
  }
  const own = { ...options, written };
  const read = readerOf(type, path, own);
  if (options.isInserted === true) return (json) => (json === null || json === undefined ? null : read(toJson(json)));
  return (json) => (json === null || json === undefined ? null : read(json));
}

/** Expands JSON inside a schema. Of a union it returns the branch that a nested column is meant for. */
function typeSeenByColumn(written: AnnotatedType | undefined, column: SqlType): Type | undefined {
  if (column.kind === "VARCHAR") return written;
  const type = written?.expand?.() ?? written;
  if (type?.kind !== "union" || type.encoding === "named") return type;
  const [branch, other] = type.branches.filter(({ type: { kind } }) =>
    column.kind === "STRUCT" || column.kind === "MAP"
      ? kind === "struct" || kind === "map"
      : column.kind === "ARRAY" && kind === "list",
  );
  if (branch === undefined || other !== undefined) return type;
  if (column.kind !== "STRUCT") return branch.type;
  // A property can have the name of a branch, such as `object`.
  const branchCount = matchFieldsToColumns(type.branches, column.fields).filter(Boolean).length;
  const propertyCount = typesOfFields(branch.type, column.fields).filter(Boolean).length;
  const isPartial = branchCount < type.branches.length && (branch.type.kind === "struct" || branchCount === 0);
  return isPartial && propertyCount >= branchCount ? branch.type : type;
}

/** Programs also insert Dates and bytes, which are texts in JSON. */
function toJson(value: NonNullable<unknown>): NonNullable<unknown> {
  if (isDate(value)) return value.toISOString();
  if (value instanceof String) return value.valueOf();
  return ArrayBuffer.isView(value) ? toBufferView(value).toString("base64") : value;
}

/** Whether the JSON alone would be misread: a number of microseconds, a decimal in base64, a map as a list. */
function isEncoded(written: Type, column: SqlType): boolean {
  const { kind } = column;
  if (column.variant === "interval" || isJsonType(column)) return false;
  if (written.kind === "union")
    return kind === "STRUCT" || written.branches.some(({ type }) => needsWriterSchemaType(type, column));
  const encoding = "encoding" in written ? written.encoding : undefined;
  if (encoding === "ambiguous") return true;
  if (kind === "DATE" || kind === "TIME" || kind === "TIMESTAMP") {
    if (written.kind === "date") return encoding !== "text" && (encoding !== undefined || kind !== "DATE");
    return (
      "digits" in written && encoding !== "text" && (encoding !== undefined || written.digits > 3 || kind === "DATE")
    );
  }
  if (kind === "INT" || kind === "BIGINT")
    return (
      (written.kind === "decimal" || written.kind === "numeric") && (encoding === "bytes" || encoding === "message")
    );
  if (kind === "DECIMAL" || kind === "DOUBLE") return encoding === "bytes" || encoding === "message";
  if (kind === "BYTES") return encoding === "hex" || encoding === "base64url";
  return kind === "MAP" && written.kind === "map" && encoding !== undefined;
}

/** Whether any value of the type needs `written` to be read. */
export function needsWriterSchemaType(given: Type | undefined, type: SqlType): boolean {
  const written = typeSeenByColumn(given, type);
  if (written === undefined) return false;
  if (isEncoded(written, type)) return true;
  if (written.kind === "decimal" && written.acceptsBase64) return isNumericType(type);
  if (type.kind === "ARRAY") return needsWriterSchemaType(itemsOf(written), type.items);
  if (type.kind === "MAP" && written.kind === "struct")
    return written.fields.some((field) => needsWriterSchemaType(field.type, type.values));
  if (type.kind === "MAP") return needsWriterSchemaType(itemsOf(written), type.values);
  if (type.kind !== "STRUCT") return false;
  const types = typesOfFields(written, type.fields);
  return type.fields.some((field, index) => needsWriterSchemaType(types[index], field.type));
}

function itemsOf(written: Type | undefined): Type | undefined {
  return written?.kind === "list" ? written.items : written?.kind === "map" ? written.values : undefined;
}

function typesOfFields(written: Type | undefined, fields: readonly StructField[]): (Type | undefined)[] {
  if (written?.kind === "map") return fields.map(() => written.values);
  return written?.kind === "struct" ? matchFieldsToColumns(written.fields, fields).map((field) => field?.type) : [];
}

/** Marks a field of the row that the JSON has not had yet. */
const unread: SqlValue = [];

/** Field names in JSON that are cached, as written. */
const spellingsMax = 1_000;

/**
 * Reads the fields of an object into a row. Names are case-insensitive. A field with the exact name of a column
 * fills that one, and no other. Otherwise the first of several fields with the same name wins.
 */
export function jsonFieldsReader(
  fields: readonly (StructField & { readonly missingValue?: SqlValue | undefined })[],
  columnPath: string,
  options: JsonReaderOptions = {},
  detectRenames: FieldRenameDetector | undefined = createFieldRenameDetector(fields, columnPath, options),
): ColumnsReader {
  const { guard = (read) => read, ...inner } = options;
  const types = typesOfFields(typeSeenByColumn(options.written, { kind: "STRUCT", fields }), fields);
  const readers = fields.map(({ name, type }, index) => {
    const path = joinFieldPath(columnPath, name);
    return guard(jsonValueReader(type, path, { ...inner, written: types[index] }), index);
  });
  const indexes = Map.groupBy(fields.keys(), (index) => fields[index]?.name.toUpperCase());
  const spellings = new Map<string, readonly number[]>();
  const indexesOf = (name: string): readonly number[] => {
    const similar = indexes.get(name.toUpperCase()) ?? [];
    const exact = similar.filter((index) => fields[index]?.name === name);
    const found = exact.length > 0 ? exact : similar;
    if (spellings.size < spellingsMax) spellings.set(name, found);
    return found;
  };
  const checkFields = fieldsChecker(fields, columnPath, options, (name) => spellings.get(name) ?? indexesOf(name));
  let lastNames: readonly string[] = [];
  return (json, row, from) => {
    if (!isPlainObject(json))
      throw new Error(
        `${columnPath === "" ? "The row" : columnPath} should be an object, but the JSON has ${shown(json)}.`,
      );
    const end = from + fields.length;
    for (let index = from; index < end; index++) row[index] = unread;
    let sameNames = 0;
    let count = 0;
    for (const name in json) {
      if (name === lastNames[count++]) sameNames++;
      const matching = spellings.get(name) ?? indexesOf(name);
      if (matching.length === 0 && options.isInserted === true && json[name] !== null)
        options.report?.(droppedFieldWarning(columnPath, name));
      for (const index of matching) {
        const own = fields[index]?.name ?? name;
        if (own === name || (row[from + index] === unread && !Object.hasOwn(json, own)))
          row[from + index] = readers[index]?.(json[name]) ?? null;
        else if (options.isInserted === true && json[name] !== null)
          options.report?.(droppedFieldWarning(columnPath, name));
      }
    }
    if (detectRenames !== undefined && (sameNames < count || count < lastNames.length)) {
      lastNames = Object.keys(json);
      detectRenames(lastNames);
    }
    checkFields?.(json, row, from);
    for (let index = from; index < end; index++)
      if (row[index] === unread) row[index] = fields[index - from]?.missingValue ?? null;
  };
}

/**
 * Reports fields that seem renamed, or that a primary key lacks. JSON may have fields that its schema does not list, so
 * each object is checked. Returns undefined if there can be nothing to report.
 */
function fieldsChecker(
  fields: readonly StructField[],
  columnPath: string,
  { check, written, report }: JsonReaderOptions,
  indexesOf: (name: string) => readonly number[],
): ((json: Readonly<Record<string, unknown>>, row: readonly SqlValue[], from: number) => void) | undefined {
  if (check === undefined) return undefined;
  const types = typesOfFields(written, fields);
  const isPrimary = check.part === "primaryKey";
  const mayBeRenamed = Array.from(fields.entries()).filter(
    ([index, { name }]) =>
      !isFieldIgnored(check, columnPath, name) &&
      (written?.kind === "struct"
        ? types[index] === undefined
        : check.part === "key" || (check.hasAllFields === true && columnPath === "")),
  );
  if (!isPrimary && mayBeRenamed.length === 0) return undefined;
  return (json, row, from) => {
    const missing = mayBeRenamed.filter(([index]) => row[from + index] === unread).map(([, { name }]) => name);
    if (!isPrimary && missing.length === 0) return;
    const others = Object.keys(json).filter((name) => json[name] !== null && indexesOf(name).length === 0);
    const loss = others.length === 0 ? undefined : fieldMismatchReport(check, columnPath, { missing, unread: others });
    if (loss !== undefined) report?.(loss);
  };
}

const year10000Ms = 253_402_300_800_000;

function readerOf(type: SqlType, path: string, options: JsonReaderOptions): Reader {
  if (isJsonType(type)) return documentReader(type, options);
  if (type.variant === "numeric") return numericReader(type as DecimalSqlType, path, options);
  if (variantParser(type) !== undefined && !isMoment(type)) return otherReader(type, path, options);
  const ofItems = { ...options, written: itemsOf(options.written) };
  switch (type.kind) {
    case "VARCHAR":
      return (json) => {
        if (typeof json === "string") return json;
        if (typeof json === "function" || typeof json === "symbol")
          throw new Error(`${path} is a ${typeof json}, which JSON cannot represent.`);
        if (options.isInserted === true) refuseOpaqueObjects(json, path);
        return textOf(json);
      };
    case "ARRAY": {
      const readItem = jsonValueReader(type.items, `${path}[]`, ofItems);
      return (json) => {
        if (!Array.isArray(json)) throw wrong(path, type, json);
        // `map` would keep the holes of a sparse array.
        return (options.isInserted === true ? [...json] : json).map(readItem);
      };
    }
    case "MAP": {
      const readValue = jsonValueReader(type.values, `${path}[]`, ofItems);
      const readKey = mapKeyReader(type.keys, `A key of ${path}`, options);
      const properties = options.written?.kind === "struct" ? options.written.fields : [];
      const readers = new Map(
        properties
          .filter((field) => needsWriterSchemaType(field.type, type.values))
          .map(({ name, type: written }) => [name, jsonValueReader(type.values, `${path}[]`, { ...options, written })]),
      );
      return (json) => {
        if (!isPlainObject(json)) throw wrong(path, type, json);
        const map = new Map<SqlValue, SqlValue>();
        const entries = options.isInserted === true ? withHiddenProperties(json, []) : json;
        for (const name in entries) {
          const key = readKey === undefined ? name : findEqualMapKey(map, readKey(name));
          if (readKey !== undefined && map.has(key)) throw new Error(`${path} has the key ${name} twice.`);
          map.set(key, (readers.get(name) ?? readValue)(entries[name]));
        }
        return map;
      };
    }
    case "STRUCT": {
      const readFields = jsonFieldsReader(type.fields, path, options);
      return (json) => {
        const values: SqlValue[] = [];
        const isInsertedObject = options.isInserted === true && isPlainObject(json);
        readFields(isInsertedObject ? withHiddenProperties(json, type.fields) : json, values, 0);
        return values;
      };
    }
    default:
      return scalarReader(type, path, options);
  }
}

/** Takes the usual values of a type as they are, and leaves the others to `otherReader`. */
function scalarReader(type: SqlType, path: string, options: JsonReaderOptions): Reader {
  const readOther = otherReader(type, path, options);
  switch (type.kind) {
    case "INT":
      return (json) => (typeof json === "number" && (json | 0) === json ? json | 0 : readOther(json));
    case "BIGINT":
    case "DATE":
    case "TIME":
    case "TIMESTAMP": {
      const isOfDatabase =
        type.kind === "TIMESTAMP" && options.written === undefined && options.check?.hasAllFields === true;
      return (json) => {
        if (isOfDatabase && Number(json) >= year10000Ms)
          options.report?.(`${path} has no type, and is read as milliseconds, which gives a year after 9999.`);
        const isValid = Number.isSafeInteger(json) && (type.kind !== "TIME" || isTimeOfDay(json as number));
        // Adding zero turns -0 into 0.
        return isValid ? (json as number) + 0 : readOther(json);
      };
    }
    case "DOUBLE":
      if (options.check?.part === "primaryKey")
        return (json) => (typeof json === "number" && isReadingExactNumbers() ? json : readOther(json));
      return (json) => (typeof json === "number" ? json : readOther(json));
    case "DECIMAL": {
      const factor = 10 ** type.scale;
      const limit = Math.min(10 ** type.precision, exactDigitsLimit);
      return (json) => {
        if (typeof json !== "number") return readOther(json);
        const digits = Math.round(json * factor);
        return digits / factor === json && Math.abs(digits) < limit ? BigInt(digits) : readOther(json);
      };
    }
    case "BOOLEAN":
      return (json) => (typeof json === "boolean" ? json : readOther(json));
    default:
      return readOther;
  }
}

/** Reads a JSON or JSONB column. A connector writes its document in a string, and all other writers write it inline. */
function documentReader(type: SqlType, { written, check }: JsonReaderOptions): Reader {
  const parse = textValueParser(type);
  const isInline =
    written === undefined ? check?.hasAllFields !== true : written.kind === "json" && written.encoding === "inline";
  return (json) => {
    if (typeof json === "string" && !isInline && isPlainJsonb(json)) return json;
    if (typeof json === "string") return parse(isInline ? JSON.stringify(json) : jsonInString(json));
    return isReadingExactNumbers() ? parse(printJson(json)) : requestExactNumbers();
  };
}

function numericReader(type: DecimalSqlType, path: string, options: JsonReaderOptions): Reader {
  const read = otherReader(type, path, options);
  return (json) => {
    const text = isRawJsonNumber(json) ? json.rawJSON : String(json);
    if ((text.length > type.scale || /e-/i.test(text)) && (parseDecimal(text)?.scale ?? 0) > type.scale)
      options.report?.(`${path} is rounded to ${type.scale} decimal places.`);
    return read(json);
  };
}

/** The names of an object are texts, but AVRO and PROTOBUF have maps with other keys. Undefined for VARCHAR. */
function mapKeyReader(type: SqlType, path: string, options: JsonReaderOptions): Reader | undefined {
  if (type.kind === "VARCHAR") return undefined;
  if (type.kind !== "ARRAY" && type.kind !== "MAP" && type.kind !== "STRUCT") return otherReader(type, path, options);
  return (name) => {
    throw wrong(path, type, name);
  };
}

/** Below this, a double has all digits that the number has in the text. */
const exactDigitsLimit = 1e15;

/** For values that `JSON.parse` did not return as that type: texts, and numbers with all their digits. */
function otherReader(type: SqlType, path: string, options: JsonReaderOptions): Reader {
  const { report, isInserted, check, written } = options;
  const mayBeDecimal = isNumericType(type) && isInserted !== true;
  const decodeDecimal =
    mayBeDecimal && written?.kind === "decimal" && written.acceptsBase64
      ? createDecoder({ ...written, precision: decimalDigitsMax }, { kind: "string" })
      : undefined;
  const readText = textValueParser(type);
  const isNumeric = type.kind !== "BOOLEAN" && type.kind !== "BYTES";
  const isWhole = type.kind !== "VARCHAR" && type.kind !== "DOUBLE" && type.kind !== "DECIMAL";
  const findLosses =
    check?.part === "primaryKey" ? lossyPrimaryKeyWarnings : isInserted === true ? lossyTextWarnings : undefined;
  // In a database's column of text, 20240101 is rarely a number of days.
  const isTimeInText = isMoment(type) && written?.kind === "string" && check?.hasAllFields === true;
  const unit = type.kind === "DATE" ? "days" : "milliseconds";
  /** Integers lose their fraction, as in ksqlDB. */
  const withoutFraction = (text: string): string => {
    const decimal = isWhole && /[.eE]/.test(text) ? parseDecimal(text) : undefined;
    if (decimal === undefined) return text;
    const whole = rescaleDecimal(decimal.digits, decimal.scale, 0, "down");
    if (rescaleDecimal(whole, 0, decimal.scale) !== decimal.digits)
      report?.(`${path} is ${formatSqlType(type)}, so ${text.slice(0, shownLengthMax)} has lost its fraction.`);
    return String(whole);
  };
  return (json) => {
    if (typeof json === "number" && !isReadingExactNumbers()) return requestExactNumbers();
    const digits = isRawJsonNumber(json)
      ? json.rawJSON
      : typeof json === "number" || typeof json === "bigint"
        ? `${json}`
        : decodeDecimal?.(json);
    const text = typeof digits === "string" && isNumeric ? withoutFraction(digits) : json;
    if (typeof text !== "string") throw wrong(path, type, json);
    try {
      const value = readText(text);
      if (isTimeInText && Number(text) === value)
        report?.(`${path} is ${type.kind}, so the string ${shown(json)} is read as a number of ${unit}.`);
      if (findLosses !== undefined) for (const loss of findLosses(text, type, path)) report?.(loss);
      return value;
    } catch {
      if (text === "" && options.readsEmptyAsNull) return null;
      throw wrong(path, type, json, mayBeDecimal && isNonNumericBase64(json) ? base64Hint : "");
    }
  };
}

/** JSON that is not a string, as text. Numbers keep their digits, even nested ones. */
function textOf(json: NonNullable<unknown>): string | null {
  return typeof json === "boolean" || isReadingExactNumbers() ? printUnquotedJson(json) : requestExactNumbers();
}

function refuseOpaqueObjects(value: unknown, path: string): void {
  // This throws for an invalid Date, which JSON has as null.
  if (isDate(value)) value.toISOString();
  if (typeof value !== "object" || value === null || "toJSON" in value || ArrayBuffer.isView(value)) return;
  if (isOpaqueObject(value))
    throw new Error(`${path} has an object of the class ${value.constructor.name}, which JSON cannot represent.`);
  for (const member of isMap(value) ? value.values() : Object.values(value)) refuseOpaqueObjects(member, path);
}

/** Characters of an invalid value that an error shows. */
const shownLengthMax = 50;

function shown(json: unknown): string {
  return shortened(printJson(json), shownLengthMax);
}

const base64Hint = ' If that is a decimal in base64, others such as "1234" are misread as numbers.';

function wrong(path: string, type: SqlType, json: unknown, hint = ""): Error {
  return new Error(
    `${path} is ${(hasExactType(type) ? formatPostgresqlType : formatSqlType)(type)}, but the JSON has ${shown(json)}.${hint}`,
  );
}
