/**
 * Decodes the records of one commit. Types come from `--columns`, the header `samsa.types`, the schema, and an envelope's
 * `source.columns`, in this order. No record makes decoding fail, because its table would stop at it for ever.
 */

import type { RawRecord } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import {
  type ChangeOperation,
  debeziumEnvelopeType,
  envelopeOperationOf,
  isChangeOperation,
  isPlainObject,
  mayBeBase64Decimal,
  type PlainObject,
  placeholderPredicate,
  printJson,
  type RecordTypes,
  rowTypeOfSourceColumns,
  type StructType,
  type Type,
  TypesHeaderReader,
  typesHeaderName,
} from "@samsa/values";
import { withIcebergPrecision } from "../columns/column-types.ts";
import {
  type DecodedRecord,
  type DecodedValue,
  type FieldTypes,
  type FieldValues,
  plainValueOf,
  RawJsonText,
  UnconvertibleFieldValue,
} from "../columns/decoded-record.ts";
import { legacySchemaOf } from "../compat/legacy-mapping.ts";
import type { TypeMappingVersion } from "../table/table-metadata.ts";
import { decodeJsonValue, headersToJson, lastHeaderValue, toTextOrBase64 } from "./json-values.ts";
import { decodeKeyFields, describeKeyFormat, keyStructTypeOf, keyWithoutWindow } from "./key-fields.ts";
import {
  asStructType,
  type RecordFieldTypes,
  resolveFieldTypes,
  rowTypeOfEnvelope,
  structFieldsOf,
  typeOfConnectSchema,
  withInferredTimeEncodings,
} from "./typed-fields.ts";
import { type SchemaDecodedValue, type SchemaPrefix, schemaPrefixOf, type ValueReader } from "./value-reader.ts";

export interface RecordDecoderOptions {
  readonly topic: string;
  readonly values: ValueReader;
  readonly mapping: TypeMappingVersion;
  /** Whether the table has only the latest row of each key. */
  readonly isLatest: boolean;
  /** The types of `--columns`. */
  readonly listed: FieldTypes;
}

/** A value before headers and envelopes are considered. */
interface ReadValue extends DecodedValue {
  readonly schema?: Type;
  /** Whether the fields are from Avro's or Protobuf's codec, instead of JSON. */
  readonly isDecoded?: boolean;
}

interface ReadKey {
  readonly fields: FieldValues;
  readonly type: StructType;
  readonly hasSchema: boolean;
}

/** Connect's transform `unwrap` turns a truncate record into one with this header, and without a key and a value. */
const truncateHeader = "__samsa.truncate";
/** Connect adds this header to a truncate record if its topic also has the rows of other tables. */
const mergedHeader = "__samsa.merged";
const envelopeNames = new Set(["before", "after", "source", "op", "ts_ms", "ts_us", "ts_ns", "transaction"]);
const isDefaultPlaceholder = placeholderPredicate();

export class RecordDecoder {
  /** The types so far that the table does not apply: times without a unit, and all types in a table of an earlier release. */
  readonly ignoredTypes = new Set<FieldTypes>();
  readonly #options: RecordDecoderOptions;
  readonly #headers = new TypesHeaderReader();
  readonly #plans = new Memo<RecordFieldTypes>();
  readonly #narrowedHeaders = new Memo<RecordTypes>();
  readonly #keyTypes = new Memo<StructType>();
  readonly #mapTypes = new Memo<StructType>();
  readonly #envelopeTypes = new Memo<StructType>();
  readonly #expandedTypes = new Memo<Type>();
  readonly #connectTypes = new Memo<Type>();
  readonly #sourceTypes = new Memo<Pick<RecordTypes, "envelope" | "value"> | undefined>();
  readonly #placeholderTests = new Memo<(plain: unknown) => boolean>();
  #lastIgnored: readonly unknown[] = [];

  constructor(options: RecordDecoderOptions) {
    this.#options = options;
  }

  /** Whether nothing but its value's JSON and `--columns` determines the record's fields. Adds to `ignoredTypes`. */
  isPlain(record: RawRecord): boolean {
    if (record.headers === undefined) return true;
    if (this.#headerOf(record) !== undefined || schemaPrefixOf(record, "value") !== undefined) return false;
    if (this.#options.mapping === 1) this.#addIgnoredTypes(record, undefined);
    return true;
  }

  /** Returns a promise if something must be fetched before `decode`. Throws or rejects like `ValueReader.load`. */
  prepare(record: RawRecord): Promise<unknown> | undefined {
    const { values } = this.#options;
    const value = schemaPrefixOf(record, "value");
    const key = keyReferenceOf(record, this.#headerOf(record));
    const [ofValue, ofKey] = [value && values.load(value), key && values.load(key)];
    return ofValue && ofKey ? Promise.all([ofValue, ofKey]) : (ofValue ?? ofKey);
  }

  decode(partition: number, record: RawRecord): DecodedRecord {
    const { offset, timestamp: timestampMs } = record;
    try {
      const [text, headers] = [record.key && toTextOrBase64(record.key), headersToJson(record)];
      const hasBinaryKey = text !== null && typeof text !== "string";
      const key = hasBinaryKey ? text.base64 : text;
      return { partition, offset, timestampMs, key, hasBinaryKey, headers, ...this.#valueOf(record) };
    } catch (error) {
      // A compressed key or header can be longer than the longest string.
      const text = () => ({ error: String(error) });
      return { partition, offset, timestampMs, key: null, headers: null, fields: undefined, text };
    }
  }

  #headerOf(record: RawRecord): RecordTypes | undefined {
    const { mapping, topic } = this.#options;
    const header = mapping === 1 ? undefined : this.#headers.read(lastHeaderValue(record, typesHeaderName), topic);
    if (header?.precision !== "computed") return header;
    return this.#narrowedHeaders.get([header], () => ({
      ...header,
      key: withIcebergPrecision(header.key),
      value: withIcebergPrecision(header.value),
    }));
  }

  #addIgnoredTypes(record: RawRecord, schema: Type | undefined): void {
    const { topic, listed } = this.#options;
    const declared = this.#headers.read(lastHeaderValue(record, typesHeaderName), topic);
    if (schema === this.#lastIgnored[0] && declared === this.#lastIgnored[1]) return;
    this.#lastIgnored = [schema, declared];
    const { types } = this.#plans.get([schema, declared], () =>
      resolveFieldTypes({ schema, declared, key: undefined, isRow: false, isJson: false }, listed),
    );
    if (types !== undefined) this.ignoredTypes.add(types);
  }

  #valueOf(record: RawRecord): DecodedValue {
    try {
      const reference = schemaPrefixOf(record, "value");
      const value = reference && this.#options.values.decode(reference);
      const decoded = this.#mapped(record, value);
      return value?.hasReplacedText === true ? withOriginalBytes(decoded, record) : decoded;
    } catch (error) {
      // The schema does not exist, or the value does not match it.
      const reason = messageOf(error);
      return { fields: undefined, text: () => ({ error: reason, value: toTextOrBase64(record.value ?? Buffer.of()) }) };
    }
  }

  #mapped(record: RawRecord, value: SchemaDecodedValue | undefined): DecodedValue {
    const { mapping, isLatest } = this.#options;
    if (mapping === 2) return this.#withTypes(record, this.#read(record, value));
    this.#addIgnoredTypes(record, value?.type);
    const decoded = value === undefined ? decodeJsonValue(record.value, 1) : toLegacyTypeMapping(value);
    if (!isLatest) return decoded;
    const read = value === undefined ? this.#payloadOf(decoded) : this.#read(record, value);
    if (read.isTombstone === true && record.key !== null) return read;
    return { ...decoded, isPlaceholder: isDefaultPlaceholder, ...legacyChangeOf(record, read) };
  }

  #read(record: RawRecord, value: SchemaDecodedValue | undefined): ReadValue {
    if (value === undefined) return this.#payloadOf(decodeJsonValue(record.value));
    if ("json" in value) return { ...decodeJsonValue(value.json), schema: value.type, hasSchema: true };
    const struct = asStructType(value.type) ?? this.#structTypeOfObject(value.type, value.plain);
    const text = () => printJson(value.plain);
    if (struct === undefined) return { ...decodeJsonValue(Buffer.from(text())), schema: value.type, hasSchema: true };
    return { fields: structFieldsOf(value.plain, struct), schema: struct, isDecoded: true, hasSchema: true, text };
  }

  /** An Avro map has a field for each of its keys. A union without names has at most one branch for objects. */
  #structTypeOfObject(schema: Type, plain: unknown): StructType | undefined {
    if (!isPlainObject(plain)) return undefined;
    for (const type of schema.kind === "union" ? schema.branches.map((branch) => branch.type) : [schema]) {
      if (type.kind === "struct") return type;
      if (type.kind !== "map" || type.encoding === "entries") continue;
      const names = Object.keys(plain);
      return this.#mapTypes.get([type, JSON.stringify(names)], () => ({
        kind: "struct",
        fields: names.map((name) => ({ name, type: type.values })),
      }));
    }
    return undefined;
  }

  /** The schema of a decoded envelope, whose row can be a map, a record in a union, or a recursion, too. */
  #withRowAsStruct({ schema, fields }: ReadValue): Type | undefined {
    const row = rowTypeOfEnvelope(schema);
    if (row === undefined || asStructType(row) !== undefined) return schema;
    const expanded = this.#expandedTypes.get([row], () => row.expand?.() ?? row);
    const type = this.#structTypeOfObject(expanded, fields?.get("after"));
    return type
      ? this.#envelopeTypes.get([type], () => ({ kind: "struct", fields: [{ name: "after", type }] }))
      : schema;
  }

  /** Connect's JsonConverter can write a schema into each record, also into a tombstone. */
  #payloadOf(value: ReadValue): ReadValue {
    const [schema, payload] = [value.fields?.get("schema"), value.fields?.get("payload")];
    if (value.fields?.size !== 2) return value;
    const isDeletion = payload === null && this.#options.isLatest;
    if (!(schema instanceof RawJsonText)) return isDeletion && schema === null ? decodeJsonValue(null) : value;
    if (!isDeletion && !(payload instanceof RawJsonText)) return value;
    const type = this.#connectTypes.get([schema.text], () => typeOfConnectSchema(schema.toJSON()));
    if (isDeletion && type.kind !== "json") return decodeJsonValue(null);
    return type.kind === "struct" ? { ...value, schema: type, fields: structFieldsOf(payload, type) } : value;
  }

  #withTypes(record: RawRecord, value: ReadValue): DecodedValue {
    const { isLatest, listed } = this.#options;
    const { isDecoded = false, text, hasSchema = false } = value;
    const header = this.#headerOf(record);
    const operation = value.fields && operationOf(value.fields, record);
    const isRow = isLatest && operation !== undefined;
    if (isLatest && (operation === "t" || isMarkedTruncation(record))) {
      const isMergedTruncation = lastHeaderValue(record, mergedHeader) !== undefined;
      return { fields: undefined, text, hasSchema, isTruncation: !isMergedTruncation, isMergedTruncation };
    }
    if (isRow && record.key === null && (operation === "u" || operation === "d"))
      return { fields: undefined, text, hasSchema, isUnapplied: true };
    const keyForm = isRow || (isLatest && header !== undefined) ? keyFormOf(record, header, hasSchema) : undefined;
    if (isRow && operation === "d") return { fields: undefined, text, hasSchema, isTombstone: true, keyForm };
    const key = header?.envelope !== undefined && !isLatest ? undefined : this.#keyOf(record, header);
    const declared =
      header ?? (operation && this.#ofSourceColumns(value.fields as FieldValues, value.schema !== undefined));
    const schema = isRow && isDecoded ? this.#withRowAsStruct(value) : value.schema;
    const { struct, types } = this.#plans.get([schema, declared, key?.type, isRow], () =>
      resolveFieldTypes({ schema, declared, key: key?.type, isRow, isJson: !isDecoded }, listed),
    );
    const given = isRow ? rowOfEnvelope(value.fields as FieldValues, struct) : value.fields;
    const isUntyped = !header && !schema;
    const own = given && isUntyped ? withUnfitBase64Decimals(given, declared?.value, isRow) : given;
    const isTombstone = value.isTombstone === true;
    const fields = key && (own || isTombstone) ? new Map([...key.fields, ...withoutNulls(own)]) : own;
    const canHavePlaceholder = isLatest || operation !== undefined || header !== undefined;
    const isPlaceholder = canHavePlaceholder
      ? this.#placeholderTests.get([header?.placeholder], () => placeholderPredicate(header?.placeholder))
      : undefined;
    return {
      fields,
      types,
      text,
      hasSchema: hasSchema || key?.hasSchema === true,
      isTombstone,
      isPlaceholder,
      keyForm,
    };
  }

  /** A key that does not match its types is only in `kafka_key`. */
  #keyOf(record: RawRecord, header: RecordTypes | undefined): ReadKey | undefined {
    if (header === undefined || record.key === null || keyWithoutWindow(record.key, header) === null) return undefined;
    try {
      const reference = keyReferenceOf(record, header);
      const value = reference && this.#options.values.decode(reference);
      const type = this.#keyTypes.get([header, value?.type], () => keyStructTypeOf(header, value?.type));
      const fields = decodeKeyFields(record.key, header, value);
      return {
        fields: value?.hasReplacedText === true ? withUnfitText(fields) : fields,
        type,
        hasSchema: value !== undefined,
      };
    } catch {
      return undefined;
    }
  }

  /** For records of Samsa's connectors without the header: older ones, and those whose schema loses no type. */
  #ofSourceColumns(envelope: FieldValues, hasSchema: boolean): Pick<RecordTypes, "envelope" | "value"> | undefined {
    const source = plainValueOf(envelope.get("source"));
    if (!isPlainObject(source) || typeof source.columns !== "string") return undefined;
    const after = plainValueOf(envelope.get("after") ?? envelope.get("before"));
    if (!isPlainObject(after)) return undefined;
    const forms = Object.entries(after).map(([name, value]) => `${typeof (value ?? "") === "string"} ${name}`);
    return this.#sourceTypes.get([source.columns, forms.join(), hasSchema], () => {
      const isRow = this.#options.isLatest;
      const row = rowTypeOfSourceColumns({ source, after });
      if (row !== undefined && !hasSchema) this.#addUnitlessTimes(row, after);
      return row && { envelope: "debezium", value: withInferredTimeEncodings(row, after, { isRow, hasSchema }) };
    });
  }

  #addUnitlessTimes(row: StructType, values: PlainObject): void {
    const fields = row.fields.flatMap(({ name, type }) =>
      "digits" in type && typeof (values[name] ?? "") !== "string"
        ? { name, type: { ...type, encoding: undefined } }
        : [],
    );
    if (fields.length === 0) return;
    const columns = this.#options.isLatest ? fields : debeziumEnvelopeType({ kind: "struct", fields }).fields;
    this.ignoredTypes.add(new Map(columns.map(({ name, type }) => [name, type])));
  }
}

/** Fields that Debezium's envelope does not have, such as those of the transform InsertField, are unconvertible. */
function rowOfEnvelope(envelope: FieldValues, struct: StructType | undefined): FieldValues | undefined {
  const row = structFieldsOf(envelope.get("after"), struct);
  let others: Map<string, unknown> | undefined;
  for (const [name, value] of envelope)
    if (value !== null && !envelopeNames.has(name)) others = (others ?? new Map()).set(name, value);
  if (others === undefined) return row;
  let freeName = "kafka_envelope";
  while (row?.has(freeName)) freeName += "_";
  return row?.set(freeName, new UnconvertibleFieldValue(others));
}

/** `source.columns` has no encodings. A decimal with a scale has its fraction if it is text, so it may be base64 otherwise. */
function withUnfitBase64Decimals(fields: FieldValues, row: Type | undefined, isRow: boolean): FieldValues {
  if (row?.kind !== "struct") return fields;
  const decimals = row.fields.filter(({ type }) => hasScale(type));
  if (decimals.length === 0) return fields;
  const findIn = (values: FieldValues | undefined) =>
    decimals.map(({ name }) => name).filter((name) => mayHaveBase64Decimal(plainValueOf(values?.get(name))));
  const names = isRow
    ? findIn(fields)
    : ["before", "after"].filter((name) => findIn(structFieldsOf(fields.get(name), undefined)).length > 0);
  const unfit = names.map((name) => [name, new UnconvertibleFieldValue(fields.get(name))] as const);
  return unfit.length === 0 ? fields : new Map<string, unknown>([...fields, ...unfit]);
}

const hasScale = (type: Type): boolean =>
  type.kind === "list" ? hasScale(type.items) : type.kind === "decimal" && type.scale > 0;

const mayHaveBase64Decimal = (plain: unknown): boolean =>
  Array.isArray(plain) ? plain.some(mayBeBase64Decimal) : mayBeBase64Decimal(plain);

/** For a value with invalid UTF-8. If no field of its row has that text, as with an envelope's `before`, the row is exact. */
function withOriginalBytes(decoded: DecodedValue, { value }: RawRecord): DecodedValue {
  const original = { base64: value?.toString("base64") };
  if (decoded.fields === undefined) return { ...decoded, text: () => original };
  const fields = withUnfitText(decoded.fields);
  // A map's key whose value is null has only a type, but it can have replaced another key.
  const hasReplacedName = [...(decoded.types?.keys() ?? [])].some((name) => name.includes("\ufffd"));
  if (hasReplacedName || [...fields.values()].some((each) => each instanceof UnconvertibleFieldValue))
    fields.set("kafka_value", new UnconvertibleFieldValue(original));
  return { ...decoded, fields };
}

/** The decoders do not report which strings were invalid, so each field with U+FFFD in its name or value is unconvertible. */
function withUnfitText(fields: FieldValues): Map<string, unknown> {
  const isReplaced = (name: string, value: unknown) =>
    !(value instanceof UnconvertibleFieldValue) && (name + printJson(value)).includes("\ufffd");
  return new Map(
    Array.from(fields, ([name, value]) => [name, isReplaced(name, value) ? new UnconvertibleFieldValue(value) : value]),
  );
}

function keyReferenceOf(record: RawRecord, header: RecordTypes | undefined): SchemaPrefix | undefined {
  return header?.keyFormat === "kafka"
    ? undefined
    : schemaPrefixOf(record, "key", keyWithoutWindow(record.key, header));
}

/**
 * Returns undefined for a record without a value, and for keys of SQL that are null. Binary keys can look as if they had
 * a schema, so without a header that counts only if the value has one.
 */
function keyFormOf(record: RawRecord, header: RecordTypes | undefined, hasSchema: boolean): string | undefined {
  if (record.value === null || (record.key === null && header?.key !== undefined)) return undefined;
  const reference = header?.key ? keyReferenceOf(record, header) : hasSchema && schemaPrefixOf(record, "key");
  return reference ? `schema ${reference.key}` : describeKeyFormat(record.key, header);
}

function toLegacyTypeMapping(value: SchemaDecodedValue): DecodedValue {
  const schema = legacySchemaOf(value.type, "json" in value);
  if ("json" in value) return { ...decodeJsonValue(value.json, 1), expected: schema?.expected, hasSchema: true };
  const text = () => printJson(value.plain);
  if (schema === undefined) return { ...decodeJsonValue(Buffer.from(text()), 1), hasSchema: true };
  return { fields: structFieldsOf(value.plain, schema.struct), types: schema.types, hasSchema: true, text };
}

/** What a table of an earlier release does not apply, but reports. */
function legacyChangeOf(
  record: RawRecord,
  { fields, hasSchema = false }: ReadValue,
): Pick<DecodedValue, "isIgnoredTruncation" | "keyForm"> {
  const operation = fields && operationOf(fields, record);
  if (operation === "t" || isMarkedTruncation(record)) return { isIgnoredTruncation: true };
  // The key of a result of SQL can be null.
  const isRow =
    operation !== undefined || (record.key !== null && lastHeaderValue(record, typesHeaderName) !== undefined);
  return isRow ? { keyForm: keyFormOf(record, undefined, hasSchema) } : {};
}

function isMarkedTruncation(record: RawRecord): boolean {
  return record.key === null && record.value === null && lastHeaderValue(record, truncateHeader) !== undefined;
}

/** Returns undefined if the fields are not those of Debezium's envelope. */
function operationOf(fields: FieldValues, { key }: RawRecord): ChangeOperation | undefined {
  const [op, source] = [fields.get("op"), fields.get("source")];
  // A document in a wrapper is no row, so only a deletion is read from one.
  const operation = envelopeOperationOf({ op, source }) === "d" ? "d" : op;
  if (!isChangeOperation(operation) || !isObject(source)) return undefined;
  if (operation === "d") return fields.has("before") || fields.has("after") || fields.has("ts_ms") ? "d" : undefined;
  if (operation !== "t") return isObject(fields.get("after")) ? operation : undefined;
  // Connectors write a truncate record without a key. One that a transform has given a key still names its table.
  return key === null || structFieldsOf(source, undefined)?.has("table") === true ? "t" : undefined;
}

function isObject(value: unknown): boolean {
  return value instanceof RawJsonText ? value.text.startsWith("{") : isPlainObject(value);
}

function withoutNulls(fields: FieldValues | undefined): Iterable<readonly [string, unknown]> {
  return [...(fields ?? [])].filter(([, value]) => value !== null);
}

/** Remembers results by the identity of several keys. */
class Memo<Result> {
  readonly #next = new Map<unknown, Memo<Result>>();
  #entry: { readonly result: Result } | undefined;

  get(keys: readonly unknown[], compute: () => Result): Result {
    let node: Memo<Result> = this;
    for (const key of keys) node = node.#next.get(key) ?? node.#add(key);
    node.#entry ??= { result: compute() };
    return node.#entry.result;
  }

  #add(key: unknown): Memo<Result> {
    const node = new Memo<Result>();
    this.#next.set(key, node);
    return node;
  }
}
