/** Turns the change of a row into the write of a document. */
import { messageOf } from "@samsa/env";
import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import {
  createDecoder,
  createValuePrinter,
  type Field,
  isMap,
  isNestedType,
  isPlainObject,
  isRawJsonNumber,
  type PlainObject,
  printJson,
  printUnquotedJson,
  type Type,
  UnconvertibleValue,
  type Value,
} from "@samsa/values";
import { RecordRefused } from "../../../connector/index.ts";
import type { Row, RowChange, TypedColumnValue } from "../../../connector/rows/row-change.ts";
import { requireWellFormedText } from "../../../connector/values/well-formed-text.ts";
import { parseJsonOrRejectRecord } from "../../row-changes/document.ts";
import { hasRepeatedName } from "../../row-changes/repeated-names.ts";
import { formatTypedValue, resolveAmbiguousDecimals } from "../../row-changes/typed-text.ts";
import type { MongoDriver } from "../connection.ts";
import { normalizedDocumentIdText, parseDocumentId } from "../documents/document-ids.ts";
import { type BsonDocument, parseExtendedJson, toBsonDate } from "../documents/json-to-bson.ts";

export interface DocumentWrite {
  readonly change: RowChange;
  readonly id: unknown;
  /** The same text for ids that MongoDB treats as equal, whichever form their keys have. */
  readonly idText: string;
  /** The columns that give a row its id. */
  readonly idColumns?: Row | undefined;
  /** Undefined for a deletion. */
  readonly document: BsonDocument | undefined;
  /** The fields that keep their stored values. */
  readonly unchanged: readonly string[];
}

export interface RowDocumentOptions {
  readonly writesDates: boolean;
  isPlaceholder(value: unknown): boolean;
  readonly report: RaiseProblem;
}

interface Column {
  readonly topic: string;
  readonly name: string;
  /** A shortened time could give two rows one key. */
  readonly isKey: boolean;
}

const dayMs = 86_400_000;
const dateMsMax = 8.64e15;

function requireWellFormedTexts(value: unknown): void {
  if (typeof value === "string") requireWellFormedText(undefined, value);
  if (Array.isArray(value) || isMap(value)) for (const item of value) requireWellFormedTexts(item);
}

/** Debezium's times in text have the type of microseconds, but SQL Server and Oracle have more digits. */
function typeWithAllDigits(plain: unknown, type: Type): Type {
  if (!("digits" in type) || typeof plain !== "string") return type;
  return /\.\d{6}0*[1-9]/.test(plain) ? { ...type, digits: 9 } : type;
}

/** Returns the name of the field for a key of a map. */
function fieldNameOf(key: unknown, type: Extract<Type, { kind: "map" }>): string {
  if (type.keys.kind === "string") return printUnquotedJson(key);
  const keys = typeWithAllDigits(key, type.keys);
  // Only the decoder of a map reads a number of days from a name.
  const map = createDecoder({ ...type, keys })(typeof key === "string" ? { [key]: null } : [[key, null]]);
  if (map instanceof UnconvertibleValue) return printUnquotedJson(key);
  const [name = null] = (map as ReadonlyMap<Value, Value>).keys();
  return typeof name === "string" ? name : createValuePrinter(keys)(name);
}

/** Returns undefined if the value is no form of a map. */
function entriesOf(plain: unknown): (readonly [unknown, unknown])[] | undefined {
  if (!Array.isArray(plain))
    return isMap(plain) ? [...plain] : isPlainObject(plain) ? Object.entries(plain) : undefined;
  const isEntry = (item: unknown): boolean => isPlainObject(item) && Object.keys(item).sort().join() === "key,value";
  const pairs = plain.map((item) => (isEntry(item) ? [item.key, item.value] : item));
  return pairs.every((pair) => Array.isArray(pair) && pair.length === 2) ? pairs : undefined;
}

export class RowToDocumentConverter {
  readonly #driver: MongoDriver;
  readonly #options: RowDocumentOptions;

  constructor(driver: MongoDriver, options: RowDocumentOptions) {
    this.#driver = driver;
    this.#options = options;
  }

  /** Throws RecordRefused. */
  writeOf(change: RowChange): DocumentWrite {
    try {
      const { record } = change;
      const location = `${record.topicId || record.originalTopic}/${record.partition}/${record.offset}`;
      const isCopied = change.source?.connector === "mongodb";
      const write = isCopied ? this.#copied(change) : this.#ofRow(change, location);
      requireWellFormedTexts(write.document ?? write.id);
      return { change, idText: normalizedDocumentIdText(this.#driver, write.id), ...write };
    } catch (error) {
      throw new RecordRefused(change.record, messageOf(error));
    }
  }

  #copied({ key, row }: RowChange): Pick<DocumentWrite, "id" | "document" | "unchanged"> {
    const [id, text] = [key?.get("id")?.value, row?.get("document")?.value];
    if (typeof id !== "string") throw new Error("the record key of a MongoDB document must have the string field id");
    if (row === undefined) return { id: parseDocumentId(this.#driver, id), document: undefined, unchanged: [] };
    const document = typeof text === "string" ? parseExtendedJson(this.#driver, text) : undefined;
    if (!(document instanceof Map) || !document.has("_id")) throw new Error("the record has no document with an _id");
    return { id: document.get("_id"), document, unchanged: [] };
  }

  #ofRow(change: RowChange, location: string): Pick<DocumentWrite, "id" | "idColumns" | "document" | "unchanged"> {
    const { topic, key, row, before } = change;
    if (key === undefined && (row === undefined || before !== undefined))
      throw new Error(
        "the source table has no key, so the document to update or delete cannot be found. Add a primary key, or set message.key.columns in the source",
      );
    const own = row?.get("_id");
    const idColumns = key ?? (own && (own.value ?? null) !== null ? new Map([["_id", own]]) : undefined);
    const fields = idColumns && this.#fields(idColumns, topic, true);
    const id = fields === undefined ? location : fields.size === 1 ? fields.values().next().value : fields;
    if (row === undefined) return { id, idColumns, document: undefined, unchanged: [] };
    if (own && key && (key.size > 1 || printJson(key.values().next().value?.value) !== printJson(own.value)))
      throw new Error("the column _id is not the record's key. Rename it with the transform ReplaceField");
    const unchanged = [...row].flatMap(([name, { value }]) => (this.#options.isPlaceholder(value) ? [name] : []));
    const others = new Map([...row].filter(([name]) => name !== "_id"));
    return { id, idColumns, document: new Map([["_id", id], ...this.#fields(others, topic, false)]), unchanged };
  }

  #fields(row: Row, topic: string, isKey: boolean): BsonDocument {
    return new Map(
      Array.from(row, ([name, column]) => {
        const { value } = column;
        if (!isKey && this.#options.isPlaceholder(value)) return [name, null];
        // The key of any tombstone counts as Debezium's, but must give the same id as that of its row.
        if (!isKey && column.type === undefined && column.isFromDebezium) return [name, this.#ofEnvelope(column, name)];
        return [name, this.#typed(value, column.type, { topic, name, isKey })];
      }),
    );
  }

  /** Without a type, an object of scale and value is Debezium's decimal. */
  #ofEnvelope(column: TypedColumnValue, name: string): unknown {
    const { value } = column;
    if (Array.isArray(value)) return value.map((item) => this.#ofEnvelope({ ...column, value: item }, name));
    const text = formatTypedValue(resolveAmbiguousDecimals(column), undefined, name);
    return text === undefined ? this.#untyped(value) : this.#decimal(text);
  }

  /** Each member is decoded alone, so that one without a valid value or a type does not affect the others. */
  #typed(plain: unknown, type: Type | undefined, column: Column): unknown {
    if (type === undefined || plain === null || plain === undefined) return this.#untyped(plain);
    if (isNestedType(type)) return this.#nested(plain, type, column) ?? this.#untyped(plain);
    // A database's array can have more dimensions than its type.
    if (Array.isArray(plain) && type.encoding !== "inline") return plain.map((item) => this.#typed(item, type, column));
    const exact = typeWithAllDigits(plain, type);
    const decoded = createDecoder(exact)(plain);
    if (!(decoded instanceof UnconvertibleValue)) return this.#scalar(decoded, exact, column);
    // Such as the date `infinity`.
    return formatTypedValue(plain, type, column.name) ?? this.#untyped(plain);
  }

  /** Returns undefined if the value does not have the form of its type. */
  #nested(plain: unknown, type: Type, column: Column): unknown {
    switch (type.kind) {
      case "list":
        return Array.isArray(plain) ? plain.map((item) => this.#typed(item, type.items, column)) : undefined;
      case "struct":
        return isPlainObject(plain) ? this.#struct(plain, type.fields, column) : undefined;
      case "map": {
        const entries = entriesOf(plain);
        return (
          entries &&
          new Map(entries.map(([key, item]) => [fieldNameOf(key, type), this.#typed(item, type.values, column)]))
        );
      }
      case "union": {
        if (type.encoding === "named" && isPlainObject(plain)) return this.#struct(plain, type.branches, column);
        const decoded = createDecoder(type)(plain);
        const kinds = Array.isArray(plain) ? ["list"] : ["struct", "map"];
        const branch = Array.isArray(decoded)
          ? type.branches[decoded[0] as number]
          : type.branches.find((each) => kinds.includes(each.type.kind));
        return this.#typed(plain, branch?.type, column);
      }
      default:
        return undefined;
    }
  }

  /** An object of JSON Schema can have other properties than its type. */
  #struct(plain: PlainObject, fields: readonly Field[], column: Column): BsonDocument {
    const others = new Set(Object.keys(plain));
    const document = new Map<string, unknown>();
    for (const { name, property = name, type } of fields)
      if (others.delete(property)) document.set(name, this.#typed(plain[property], type, column));
    for (const name of others) document.set(name, this.#untyped(plain[name]));
    return document;
  }

  #scalar(value: Value, type: Type, column: Column): unknown {
    const { Double, Int32, Long, UUID } = this.#driver;
    if (value === null) return null;
    switch (type.kind) {
      case "int8":
      case "int16":
      case "int32":
        return new Int32(value as number);
      case "uint32":
      case "int64":
        return Long.fromBigInt(BigInt(value as number));
      case "float32":
        return new Double(Number(createValuePrinter(type)(value)));
      case "float64":
        return new Double(value as number);
      case "uint64":
      case "decimal":
      case "numeric":
        return this.#decimal(createValuePrinter(type)(value));
      case "uuid":
        return new UUID(value as string);
      case "json": {
        const document = parseJsonOrRejectRecord(value as string, column.name);
        if (hasRepeatedName(value as string)) return value;
        return this.#untyped(document);
      }
      case "date":
      case "timestamp":
      case "timestamptz":
        return this.#date(value as number | bigint, type, column) ?? createValuePrinter(type)(value);
      case "time":
        // A row keeps its id if only some of its records have the column's precision.
        return createValuePrinter(type)(value) + (column.isKey && type.digits === 3 ? "000" : "");
      default:
        return value;
    }
  }

  /** Undefined if the value is written as text. */
  #date(value: number | bigint, type: Type, { topic, name, isKey }: Column): unknown {
    // A key ignores the setting, so that a row keeps its document when that changes.
    if (!this.#options.writesDates && !isKey) return undefined;
    const perMs = "digits" in type ? 10n ** BigInt(type.digits - 3) : 1n;
    const rest = ((BigInt(value) % perMs) + perMs) % perMs;
    const timeMs = Number((BigInt(value) - rest) / perMs) * (type.kind === "date" ? dayMs : 1);
    if (Math.abs(timeMs) > dateMsMax || (isKey && rest !== 0n)) return undefined;
    if (rest !== 0n) {
      this.#options.report(
        createProblem(
          "precision-lost",
          topic,
          `Times are cut to milliseconds in ${name} of ${topic}. time.handling.mode=string keeps all digits.`,
        ),
      );
    }
    return toBsonDate(timeMs);
  }

  /** A number with more than 34 digits stays text. */
  #decimal(text: string): unknown {
    try {
      return this.#driver.Decimal128.fromString(text);
    } catch {
      return text;
    }
  }

  /** Objects become Maps, so that the driver gives no field a meaning. */
  #untyped(value: unknown): unknown {
    if (typeof value === "bigint" || isRawJsonNumber(value) || Number.isSafeInteger(value)) {
      const text = printJson(value);
      const isLong = /^-?\d{1,19}$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
      if (!isLong) return this.#decimal(text);
      return Number(text) === (Number(text) | 0) ? Number(text) : this.#driver.Long.fromString(text);
    }
    if (Array.isArray(value)) return value.map((item) => this.#untyped(item));
    const entries = entriesOf(value);
    return entries ? new Map(entries.map(([name, item]) => [String(name), this.#untyped(item)])) : (value ?? null);
  }
}
