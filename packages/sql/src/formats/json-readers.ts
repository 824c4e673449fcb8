/**
 * Converts parsed JSON to column values. Texts convert to numbers and numbers to texts, as in ksqlDB. Any other type
 * mismatch throws an Error that names the column.
 */
import { parseDecimal, rescale } from "../values/decimals.ts";
import { type SqlType, type StructField, typeText } from "../values/sql-type.ts";
import type { SqlValue } from "../values/sql-value.ts";
import { Digits, hasDigits, missDigits } from "./json-digits.ts";
import { textReader } from "./text-values.ts";

export type JsonReader = (json: unknown) => SqlValue;

/** Never called with null. */
type Reader = (json: NonNullable<unknown>) => SqlValue;

/** `place` names the value in errors. Only in an inserted row may a text stand for a BOOLEAN. */
export function valueReader(type: SqlType, place: string, isInserted = false): JsonReader {
  const read = readerOf(type, place, isInserted);
  return (json) => (json === null || json === undefined ? null : read(json));
}

/** Marks a field of the row that the JSON has not had yet. */
const unread: SqlValue = [];

/** Field names in JSON that are cached, as written. */
const spellingsMax = 1_000;

/**
 * Reads the fields of an object into a row. Names are case-insensitive. The first of several fields with the same name
 * wins.
 */
export function fieldsReader(
  fields: readonly StructField[],
  place: string,
  isInserted = false,
): (json: unknown, row: SqlValue[], from: number) => void {
  const readers = fields.map(({ name, type }) =>
    valueReader(type, `${place === "" ? "" : `${place}->`}\`${name}\``, isInserted),
  );
  const indexes = Map.groupBy(fields.keys(), (index) => fields[index]?.name.toUpperCase());
  const spellings = new Map<string, readonly number[]>();
  const indexesOf = (name: string): readonly number[] => {
    const found = indexes.get(name.toUpperCase()) ?? [];
    if (spellings.size < spellingsMax) spellings.set(name, found);
    return found;
  };
  return (json, row, from) => {
    if (!isObject(json))
      throw new Error(`${place === "" ? "The row" : place} should be an object, but the JSON has ${shown(json)}.`);
    const end = from + fields.length;
    for (let index = from; index < end; index++) row[index] = unread;
    for (const name in json) {
      for (const index of spellings.get(name) ?? indexesOf(name)) {
        if (row[from + index] === unread) row[from + index] = readers[index]?.(json[name]) ?? null;
      }
    }
    for (let index = from; index < end; index++) if (row[index] === unread) row[index] = null;
  };
}

function readerOf(type: SqlType, place: string, isInserted: boolean): Reader {
  switch (type.kind) {
    case "INT": {
      const readOther = otherReader(type, place);
      return (json) => {
        if (typeof json !== "number") return readOther(json);
        return Math.abs(json) < 2 ** 31 ? json | 0 : missDigits();
      };
    }
    case "BIGINT":
    case "DATE":
    case "TIME":
    case "TIMESTAMP": {
      const readOther = otherReader(type, place);
      return (json) => {
        if (typeof json !== "number") return readOther(json);
        // Adding zero turns -0 into 0.
        return Math.abs(json) < 2 ** 53 ? Math.trunc(json) + 0 : missDigits();
      };
    }
    case "DOUBLE": {
      const readOther = otherReader(type, place);
      return (json) => (typeof json === "number" ? json : readOther(json));
    }
    case "DECIMAL": {
      const readOther = otherReader(type, place);
      const factor = 10 ** type.scale;
      const limit = Math.min(10 ** type.precision, exactDigitsLimit);
      return (json) => {
        if (typeof json !== "number") return readOther(json);
        const digits = Math.round(json * factor);
        return digits / factor === json && Math.abs(digits) < limit ? BigInt(digits) : missDigits();
      };
    }
    case "BOOLEAN": {
      const readOther = otherReader(type, place);
      return (json) => {
        if (typeof json === "boolean") return json;
        if (!isInserted) throw wrong(place, type, json);
        return readOther(json);
      };
    }
    case "VARCHAR":
      return (json) => (typeof json === "string" ? json : textOf(json));
    case "BYTES":
      return otherReader(type, place);
    case "ARRAY": {
      const readItem = valueReader(type.items, `${place}[]`, isInserted);
      return (json) => {
        if (!Array.isArray(json)) throw wrong(place, type, json);
        return json.map(readItem);
      };
    }
    case "MAP": {
      const readValue = valueReader(type.values, `${place}[]`, isInserted);
      return (json) => {
        if (!isObject(json)) throw wrong(place, type, json);
        const map = new Map<SqlValue, SqlValue>();
        for (const key in json) map.set(key, readValue(json[key]));
        return map;
      };
    }
    case "STRUCT": {
      const readFields = fieldsReader(type.fields, place, isInserted);
      return (json) => {
        const values: SqlValue[] = [];
        readFields(json, values, 0);
        return values;
      };
    }
  }
}

/** Below this, a double has all digits that the number has in the text. */
const exactDigitsLimit = 1e15;

/** For values that `JSON.parse` did not return as that type: texts, and numbers with all their digits. */
function otherReader(type: SqlType, place: string): Reader {
  const readText = textReader(type);
  return (json) => {
    const text = json instanceof Digits ? numberText(json.text, type) : json;
    if (typeof text !== "string") throw wrong(place, type, json);
    try {
      return readText(text);
    } catch {
      throw wrong(place, type, json);
    }
  };
}

/** Integers lose their fraction, as in ksqlDB. Returns undefined if the type is not numeric. */
function numberText(text: string, { kind }: SqlType): string | undefined {
  if (kind === "BOOLEAN" || kind === "BYTES") return undefined;
  const isFraction = kind !== "DOUBLE" && kind !== "DECIMAL" && /[.eE]/.test(text);
  const decimal = isFraction ? parseDecimal(text) : undefined;
  return decimal === undefined ? text : String(rescale(decimal.digits, decimal.scale, 0, "down"));
}

/** JSON that is not a string, as text. Numbers keep their digits, even nested ones. */
function textOf(json: NonNullable<unknown>): string | null {
  if (typeof json === "boolean") return String(json);
  if (!hasDigits()) return missDigits();
  return json instanceof Digits ? json.text : JSON.stringify(json);
}

function isObject(json: unknown): json is Readonly<Record<string, unknown>> {
  return typeof json === "object" && json !== null && !Array.isArray(json) && !(json instanceof Digits);
}

/** Characters of an invalid value that an error shows. */
const shownLengthMax = 50;

function shown(json: unknown): string {
  const text = JSON.stringify(json);
  return text.length > shownLengthMax ? `${text.slice(0, shownLengthMax)}…` : text;
}

function wrong(place: string, type: SqlType, json: unknown): Error {
  return new Error(`${place} is ${typeText(type)}, but the JSON has ${shown(json)}.`);
}
