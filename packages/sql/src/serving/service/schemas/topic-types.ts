/**
 * Detects the format and the type of a topic's keys or values from its newest records. The type comes from the first of
 * these that exists: the header `samsa.types` that Samsa's producers write, a schema in the registry or in the record,
 * and the JSON values themselves. `plain` is a decoded value, and an *envelope* is Debezium's change event.
 */
import { type AnnotatedType, schemaToAnnotatedType } from "@samsa/registry/types";
import type { StoredSchema } from "@samsa/registry/values";
import {
  debeziumEnvelopeType,
  type Field,
  getOwnField,
  isDebeziumEnvelope,
  isPlainObject,
  isRawJsonNumber,
  type PlainObject,
  type RecordTypes,
  rowTypeOfEnvelope,
  rowTypeOfSourceColumns,
  sourceColumnsOf,
  type Type,
  TypesHeaderReader,
  typesHeaderName,
  withDeclaredTypes,
  withSqlTypes,
} from "@samsa/values";
import { lastHeaderValue, recordOriginFromHeaders } from "../../../engine/records/row-reader.ts";
import { tryDecodePrintableText } from "../../../engine/topics/detected-format.ts";
import type { SampleRecord } from "../../../engine/topics/newest-records.ts";
import { isRegistryFormat, type RecordPart } from "../../../storage/formats/create-format.ts";
import { createJsonDocumentParser, type DecodedDocument } from "../../../storage/formats/documents.ts";
import type { FormatSettings } from "../../../storage/formats/format-settings.ts";
import { formatOfSchema, tryDecodeWithRegistry } from "../../../storage/formats/registry/schema-documents.ts";
import type { SchemaRegistry } from "../../../storage/formats/registry/schema-registry.ts";
import { RegistrySubject } from "../../../storage/formats/registry/subject.ts";
import type { FormatName } from "../../../storage/formats/row-format.ts";

/** The keys or the values of a topic. */
export interface DetectedKeyOrValueType {
  readonly format: FormatName;
  readonly type: AnnotatedType;
  /** The type of the rows, if the values are Debezium's envelopes. */
  readonly row: Type | undefined;
  /** The value of the newest record, if there is one. */
  readonly plain: unknown;
  /** The rows that the type is taken from, if nothing declares it. */
  readonly samples?: readonly PlainObject[] | undefined;
  /** Whether the JSON is `{ schema, payload }`. */
  readonly hasPayload?: boolean;
  /** The Protobuf message of the newest record, unless it is the default or the statement names one. */
  readonly fullName?: string | undefined;
}

type SchemaDocument = DecodedDocument & Pick<DetectedKeyOrValueType, "format" | "fullName">;

/** The format properties of a statement. */
export type DeclaredFormat = Pick<FormatSettings, "schemaId" | "fullName"> & { readonly name?: FormatName | undefined };

export class TopicTypeDetector {
  /** The types in the header of the newest record. */
  readonly header: RecordTypes | undefined;
  readonly newest: SampleRecord | undefined;
  readonly #topic: string;
  readonly #records: readonly SampleRecord[];
  readonly #keys: readonly Buffer[];
  readonly #registry: SchemaRegistry;

  /** `samples`: the newest first. */
  constructor(topic: string, samples: readonly SampleRecord[], registry: SchemaRegistry) {
    // A null payload is a tombstone.
    const records = samples.filter(({ value }) => tryParseJson(value)?.plain !== null);
    // A truncate record has neither key nor row.
    this.newest = records.find(({ key }) => key !== null && tryParseJson(key)?.plain !== null) ?? records[0];
    this.#topic = topic;
    this.#records = records.slice(this.newest === undefined ? 0 : records.indexOf(this.newest));
    this.#keys = records.flatMap(({ key }) => (key === null ? [] : [key]));
    this.#registry = registry;
    this.header = new TypesHeaderReader().read(lastHeaderValue(this.newest?.headers ?? [], typesHeaderName), topic);
  }

  get hasRegistry(): boolean {
    return this.#registry.isConfigured;
  }

  /** Whether the keys have the size of an INT or a BIGINT, and are not all text. Some can be printable by chance. */
  get hasBinaryNumberKeys(): boolean {
    const hasSize = [4, 8].some((size) => this.#keys.every(({ length }) => length === size));
    return hasSize && this.#keys.some((key) => tryDecodePrintableText(key) === undefined);
  }

  /** Whether the keys have numbers as text, and are not all JSON: 0012 and +12 are not. */
  get hasDelimitedNumberKeys(): boolean {
    const texts = this.#keys.map(tryDecodePrintableText);
    const hasNumber = !texts.includes(undefined) && texts.some((each) => /^[+-]?[\d.]+$/.test(`${each}`));
    return hasNumber && this.#keys.some((key) => tryParseJson(key) === undefined);
  }

  /** Whether a key is a string that BYTES would not write back unchanged. */
  hasNonBase64Keys({ type, plain }: DetectedKeyOrValueType): boolean {
    const keys = type.kind === "bytes" ? [] : [plain, ...this.#keys.map((key) => tryParseJson(key)?.plain)];
    return keys.some((key) => typeof key === "string" && Buffer.from(key, "base64").toString("base64") !== key);
  }

  /** A BIGINT from 2^24 on begins like a schema id. A header or a subject of the topic shows that it is one. */
  async mayHaveBigintKeys(): Promise<boolean> {
    if (this.header?.key !== undefined || !this.#keys.every((key) => key.length === 8 && key[0] === 0)) return false;
    return (await this.#registry.latest(`${this.#topic}-key`)) === undefined;
  }

  /** Undefined if the part has neither a schema nor JSON. Rejects if its schema is of another format than the given. */
  async of(part: RecordPart, given: DeclaredFormat): Promise<DetectedKeyOrValueType | undefined> {
    const { name } = given;
    const ofSchema = name === undefined || isRegistryFormat(name) ? await this.#ofRegistry(part, given) : undefined;
    if (ofSchema !== undefined) return this.#withSqlTypes(this.#withHeader(part, ofSchema));
    if (name === undefined && part === "key" && this.hasBinaryNumberKeys) return undefined;
    const ofJson = name === undefined || name === "JSON" ? this.#ofJson(part) : undefined;
    return ofJson && this.#withSqlTypes(ofJson);
  }

  /** Adds the types that the columns have in their database. An envelope also has those of the key. */
  #withSqlTypes(found: DetectedKeyOrValueType): DetectedKeyOrValueType {
    const envelope = [found.plain, tryParseJson(this.newest?.value ?? null)?.plain].find(isDebeziumEnvelope);
    const listed = ((envelope && sourceColumnsOf(envelope)) ?? []).map(
      ([column, sqlType]) => [column, { name: sqlType.replaceAll("[]", "") }] as const,
    );
    const sqlTypes = new Map([...listed, ...(this.header?.sqlTypes ?? [])]);
    if (sqlTypes.size === 0) return found;
    return { ...found, type: withSqlTypes(found.type, sqlTypes), row: found.row && withSqlTypes(found.row, sqlTypes) };
  }

  /** False if the keys are windowed, or if their subject has a schema of another format. */
  async hasPlainKeysOf(format: FormatName | undefined): Promise<boolean> {
    const stored = await this.#registry.latest(`${this.#topic}-key`);
    return this.header?.window === undefined && (stored === undefined || formatOfSchema(stored) === format);
  }

  async #ofRegistry(part: RecordPart, given: DeclaredFormat): Promise<SchemaDocument | undefined> {
    const [registry, { newest }, { name, schemaId }] = [this.#registry, this, given];
    if (name === undefined && !registry.isConfigured) return undefined;
    const bytes = newest?.[part] ?? undefined;
    const isOfRecord = name === undefined && newest !== undefined && schemaId === undefined;
    const origin = recordOriginFromHeaders(part, newest?.headers ?? []);
    const document =
      bytes && (await tryDecodeWithRegistry(registry, bytes, origin, { rejectsIfUnavailable: isOfRecord }));
    if (isOfRecord && document?.format !== "PROTOBUF") return document;
    const subjectName = `${this.#topic}-${part}`;
    const stored = await (schemaId === undefined ? registry.latest(subjectName) : registry.fetch(schemaId));
    if (stored === undefined) return isOfRecord || document?.format === name ? document : undefined;
    if (isOfRecord && given.fullName === undefined)
      return document && { ...document, fullName: otherMessageName(document, stored) };
    const format = name !== undefined && isRegistryFormat(name) ? name : formatOfSchema(stored);
    const subject = new RegistrySubject(registry, subjectName, { ...given, name: format });
    return { format, type: subject.typeOf(await subject.required()), plain: document?.plain, isJson: false };
  }

  #withHeader(
    part: RecordPart,
    { format, type: schema = text, plain, fullName }: SchemaDocument,
  ): DetectedKeyOrValueType {
    const { [part]: own, envelope } = this.header ?? {};
    const row = part === "value" ? (envelope ? own : rowTypeOfOldEnvelope(plain)) : undefined;
    const declared = row === undefined ? own : debeziumEnvelopeType(row);
    const type = declared === undefined ? schema : withDeclaredTypes(schema, declared);
    return { format, type, row: rowTypeOfEnvelope(type), plain, fullName };
  }

  #ofJson(part: RecordPart): DetectedKeyOrValueType | undefined {
    const documents = this.#records.map((record) => tryParseJson(record[part]));
    const [newest] = documents;
    if (newest === undefined) return undefined;
    const { plain, hasPayload = false } = newest;
    if (newest.type !== undefined) return { ...this.#withHeader(part, { ...newest, format: "JSON" }), hasPayload };
    const plains = documents.map((document) => document?.plain);
    const declared = this.header?.[part];
    if (part === "key" || !isDebeziumEnvelope(plain)) {
      const samples = declared === undefined ? plains.filter(isPlainObject) : undefined;
      return {
        format: "JSON",
        type: overlaid(typeOfJson(plains), declared),
        row: undefined,
        plain,
        hasPayload,
        samples,
      };
    }
    const rows = plains.filter(isDebeziumEnvelope).map(({ after, before }) => after ?? before);
    const row = overlaid(typeOfJson(rows), declared ?? withoutNumericTimes(rowTypeOfOldEnvelope(plain), rows));
    return { format: "JSON", type: debeziumEnvelopeType(row), row, plain, hasPayload };
  }
}

/** Undefined if the document's message is the first one of the schema, or is not in it. */
function otherMessageName({ type }: DecodedDocument, { source }: StoredSchema): string | undefined {
  try {
    const name = type?.connect?.name;
    const [first, own] = [undefined, name].map((each) => schemaToAnnotatedType(source, each).connect?.name);
    return first === own ? undefined : name;
  } catch {
    return undefined;
  }
}

export function tryParseJson(bytes: Buffer | null): DecodedDocument | undefined {
  try {
    return bytes === null ? undefined : createJsonDocumentParser()(bytes);
  } catch {
    return undefined;
  }
}

const text: Type = { kind: "string" };

/** `source.columns` does not say how values are encoded, so only types that are written as text are taken from it. */
function rowTypeOfOldEnvelope(plain: unknown): Type | undefined {
  if (!isDebeziumEnvelope(plain)) return undefined;
  const row = (plain.after ?? plain.before) as PlainObject;
  const fields = rowTypeOfSourceColumns(plain)?.fields.filter(({ name, type }) => {
    const encoding = "encoding" in type ? type.encoding : undefined;
    return encoding === "text" ? typeof (row[name] ?? "") === "string" : encoding !== "inline";
  });
  return fields && { kind: "struct", fields };
}

/** A time that is a number has no known unit. The newest row does not show that if the field is null. */
function withoutNumericTimes(listed: Type | undefined, rows: readonly unknown[]): Type | undefined {
  if (listed?.kind !== "struct") return listed;
  const fields = listed.fields.filter(({ name, type }) => {
    if (!("digits" in (type.kind === "list" ? type.items : type))) return true;
    const values = rows.filter(isPlainObject).flatMap((row) => getOwnField(row, name));
    return values.every((value) => typeof (value ?? "") === "string");
  });
  return { kind: "struct", fields };
}

/** The declared fields, and those that a transform has added. */
function overlaid(own: Type, declared: Type | undefined): Type {
  if (own.kind !== "struct" || declared?.kind !== "struct") return declared ?? own;
  const types = new Map(declared.fields.map(({ name, type }) => [name, type]));
  const isComplete = own.fields.every(({ name }) => types.has(name));
  return isComplete
    ? declared
    : { kind: "struct", fields: own.fields.map(({ name, type }) => ({ name, type: types.get(name) ?? type })) };
}

/** The first value has the fields, and the others help with their types. Nothing is guessed: nested values stay JSON. */
function typeOfJson(values: readonly unknown[]): Type {
  const objects = values.filter(isPlainObject);
  const [newest] = objects;
  if (newest === undefined || !isPlainObject(values.find((value) => (value ?? null) !== null)))
    return scalarType(values);
  const fields = Object.keys(newest).map(
    (name): Field => ({ name, type: scalarType(objects.map((object) => getOwnField(object, name))) }),
  );
  return { kind: "struct", fields };
}

function scalarType(values: readonly unknown[]): Type {
  const present = values.filter((value) => (value ?? null) !== null);
  if (present.length === 0) return text;
  if (present.some((value) => Array.isArray(value) || isPlainObject(value)))
    return { kind: "json", encoding: "inline" };
  if (present.every((value) => typeof value === "boolean")) return { kind: "boolean" };
  if (!present.every((value) => typeof value === "number" || typeof value === "bigint" || isRawJsonNumber(value)))
    return text;
  const texts = present.map((value) => (isRawJsonNumber(value) ? value.rawJSON : String(value)));
  if (!texts.every((each) => /^-?\d+$/.test(each))) return texts.every(fitsDouble) ? { kind: "float64" } : text;
  return texts.every((each) => BigInt.asIntN(64, BigInt(each)) === BigInt(each)) ? { kind: "int64" } : text;
}

/** Programs print doubles with up to 17 significant digits. Larger integers and longer numbers come from exact types. */
function fitsDouble(number: string): boolean {
  if (/^-?\d+$/.test(number)) return Number.isSafeInteger(Number(number));
  const digits = number.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "");
  return digits.length <= 17 && Number.isFinite(Number(number));
}
