/**
 * The parsed schemas of the facts, for the generator and the tests.
 *
 * Invariants: the type name of a struct is unique in its message; version ranges of fields are as in the schema, so
 * they must be intersected with those of the message; field names are in lowerCamelCase, as everywhere outside of
 * Kafka's schema language.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { containsVersion, emptyVersionRange, parseVersionRange, type VersionRange } from "./versions.ts";

export const protocolSchemasFolder = join(import.meta.dirname, "..", "facts");

/** The files that contain messages, in the order of generation. */
const schemaFiles = [
  "rpc",
  "own-rpc",
  "metadata-records",
  "group-coordinator-records",
  "transaction-coordinator-records",
  "share-coordinator-records",
  "raft-state",
  "storage-records",
  "streams",
];

export type PrimitiveKind =
  | "bool"
  | "int8"
  | "int16"
  | "uint16"
  | "int32"
  | "uint32"
  | "int64"
  | "float64"
  | "uuid"
  | "string"
  | "bytes"
  | "records";

export type FieldType =
  | { readonly kind: PrimitiveKind }
  | { readonly kind: "struct"; readonly struct: StructSchema }
  | { readonly kind: "array"; readonly element: Exclude<FieldType, { kind: "array" }> };

export interface FieldSchema {
  readonly name: string;
  readonly type: FieldType;
  readonly versions: VersionRange;
  readonly nullableVersions: VersionRange;
  readonly taggedVersions: VersionRange;
  /** -1 if the field is never tagged. */
  readonly tag: number;
  readonly default: string | undefined;
  /** Whether a value other than the default is silently dropped in versions without the field. */
  readonly ignorable: boolean;
  /** The first version in which this field uses the compact encoding; Infinity if there is none. */
  readonly flexibleFrom: number;
  /** The comment of the field's property. Only Samsa's own schemas have one. */
  readonly about: string | undefined;
}

export interface StructSchema {
  /** Kafka's name, which the names of the generated functions contain. */
  readonly name: string;
  /** The name of its TypeScript interface. */
  readonly typeName: string;
  readonly fields: readonly FieldSchema[];
}

export interface MessageSchema {
  readonly name: string;
  readonly source: string;
  readonly apiKey: number;
  readonly type: string;
  readonly versions: VersionRange;
  readonly flexibleFrom: number;
  readonly root: StructSchema;
  /** The root and all structs below it; a struct comes after those that it contains. */
  readonly structs: readonly StructSchema[];
}

interface RawField {
  readonly name: string;
  readonly type: string;
  readonly versions?: string;
  readonly nullableVersions?: string;
  readonly taggedVersions?: string;
  readonly tag?: number;
  readonly default?: unknown;
  readonly ignorable?: boolean | string;
  readonly flexibleVersions?: string;
  readonly about?: string;
  readonly fields?: readonly RawField[];
}

interface RawMessage {
  readonly name: string;
  readonly apiKey?: number;
  readonly type: string;
  readonly validVersions: string;
  readonly flexibleVersions?: string;
  readonly fields: readonly RawField[];
  readonly commonStructs?: readonly { readonly name: string; readonly fields: readonly RawField[] }[];
}

const primitives: ReadonlySet<string> = new Set<PrimitiveKind>([
  "bool",
  "int8",
  "int16",
  "uint16",
  "int32",
  "uint32",
  "int64",
  "float64",
  "uuid",
  "string",
  "bytes",
  "records",
]);

const isPrimitive = (kind: string): kind is PrimitiveKind => primitives.has(kind);

/** Parses a facts file with one JSON object per line. */
export function readProtocolJsonLinesFile<T>(file: string): T[] {
  const text = readFileSync(join(protocolSchemasFolder, `${file}.jsonl`), "utf8");
  return text
    .split("\n")
    .filter((line) => line !== "")
    .map((line): T => JSON.parse(line));
}

/** All messages of the facts. */
export function readMessageSchemas(): MessageSchema[] {
  const ownFields = readProtocolJsonLinesFile<RawField & { readonly message: string }>("own-fields");
  return schemaFiles.flatMap((file) =>
    readProtocolJsonLinesFile<RawMessage>(file).map((raw) => {
      const fields = [...raw.fields, ...ownFields.filter(({ message }) => message === raw.name)];
      return new SchemaParser({ ...raw, fields }, `${file}.jsonl`).message();
    }),
  );
}

export const lowercaseFirstLetter = (name: string): string => name.charAt(0).toLowerCase() + name.slice(1);

/** "KRaftVersionRecord" → "k-raft-version-record". */
export const toKebabCase = (name: string): string =>
  name
    .replace(/([a-z0-9])([A-Z])/g, "$1-$2")
    .replace(/([A-Z])([A-Z][a-z])/g, "$1-$2")
    .toLowerCase();

/**
 * Returns the versions that contain each struct: those of the fields with this type, and of the structs around them.
 */
export function versionRangeByStruct(message: MessageSchema): Map<StructSchema, VersionRange> {
  const versions = new Map<StructSchema, VersionRange>([[message.root, message.versions]]);
  for (const holder of [...message.structs].reverse()) {
    const outer = versions.get(holder) ?? emptyVersionRange;
    for (const { type, versions: own } of holder.fields) {
      const struct = type.kind === "array" ? type.element : type;
      if (struct.kind !== "struct") continue;
      const lowest = Math.max(outer.lowest, own.lowest);
      const highest = Math.min(outer.highest, own.highest);
      const before = versions.get(struct.struct);
      if (highest < lowest) continue;
      versions.set(struct.struct, {
        lowest: Math.min(lowest, before?.lowest ?? lowest),
        highest: Math.max(highest, before?.highest ?? highest),
      });
    }
  }
  return versions;
}

class SchemaParser {
  readonly #raw: RawMessage;
  readonly #source: string;
  readonly #flexibleFrom: number;
  readonly #structs = new Map<string, StructSchema>();

  constructor(raw: RawMessage, source: string) {
    this.#raw = raw;
    this.#source = source;
    this.#flexibleFrom = flexibleFrom(raw.flexibleVersions, Number.POSITIVE_INFINITY);
  }

  message(): MessageSchema {
    const raw = this.#raw;
    const root = { name: raw.name, typeName: raw.name, fields: raw.fields.map((field) => this.#field(field)) };
    const { lowest, highest } = parseVersionRange(raw.validVersions, emptyVersionRange);
    if (highest === Number.POSITIVE_INFINITY) throw new Error(`${raw.name} has no highest version`);
    return {
      name: raw.name,
      source: this.#source,
      apiKey: raw.apiKey ?? -1,
      type: raw.type,
      versions: { lowest, highest },
      flexibleFrom: this.#flexibleFrom,
      root,
      structs: [...this.#structs.values(), root],
    };
  }

  #field(raw: RawField): FieldSchema {
    const taggedVersions = parseVersionRange(raw.taggedVersions, emptyVersionRange);
    return {
      name: lowercaseFirstLetter(raw.name),
      type: this.#type(raw),
      versions: parseVersionRange(raw.versions, taggedVersions),
      nullableVersions: parseVersionRange(raw.nullableVersions, emptyVersionRange),
      taggedVersions,
      tag: raw.tag ?? -1,
      // As in Kafka's generator: only the string "null" makes null the default; a JSON null means that there is none.
      default: raw.default === undefined || raw.default === null ? undefined : String(raw.default),
      ignorable: String(raw.ignorable) === "true",
      flexibleFrom: flexibleFrom(raw.flexibleVersions, this.#flexibleFrom),
      about: raw.about,
    };
  }

  #type(raw: RawField): FieldType {
    const isArray = raw.type.startsWith("[]");
    const name = isArray ? raw.type.slice(2) : raw.type;
    const element = isPrimitive(name)
      ? { kind: name }
      : { kind: "struct" as const, struct: this.#struct(name, raw.fields) };
    return isArray ? { kind: "array", element } : element;
  }

  #struct(name: string, inPlace: readonly RawField[] | undefined): StructSchema {
    const known = this.#structs.get(name);
    if (known !== undefined) return known;
    const fields = inPlace ?? this.#raw.commonStructs?.find((struct) => struct.name === name)?.fields;
    if (fields === undefined) throw new Error(`the schema ${this.#raw.name} does not define the struct ${name}`);
    const prefix = name.startsWith(this.#raw.name) ? "" : this.#raw.name;
    const struct = { name, typeName: prefix + name, fields: fields.map((field) => this.#field(field)) };
    this.#structs.set(name, struct);
    return struct;
  }
}

function flexibleFrom(versions: string | undefined, absent: number): number {
  if (versions === undefined) return absent;
  const range = parseVersionRange(versions, emptyVersionRange);
  return range === emptyVersionRange ? Number.POSITIVE_INFINITY : range.lowest;
}

export const isFlexibleVersion = (of: { readonly flexibleFrom: number }, version: number): boolean =>
  version >= of.flexibleFrom;
export const isFieldInVersion = (field: FieldSchema, version: number): boolean =>
  containsVersion(field.versions, version);
export const isTaggedInVersion = (field: FieldSchema, version: number): boolean =>
  isFieldInVersion(field, version) && containsVersion(field.taggedVersions, version);
export const isNullableInVersion = (field: FieldSchema, version: number): boolean =>
  containsVersion(field.nullableVersions, version);
/** Returns whether null is valid in any version, so that the field's type includes it. */
export const isNullableInAnyVersion = (field: FieldSchema): boolean =>
  field.nullableVersions.highest >= field.nullableVersions.lowest;
/** Returns whether the default is null (as in Kafka, it always is for records). */
export const defaultsToNull = (field: FieldSchema): boolean =>
  isNullableInAnyVersion(field) && (field.default === "null" || field.type.kind === "records");

const messagesWithOwnLoops: ReadonlySet<string> = new Set([
  "ProduceRequest",
  "ProduceResponse",
  "FetchRequest",
  "FetchResponse",
]);

/** For performance, Produce and Fetch have a loop for each struct; other messages share generic loops. */
export function needsInlinedLoops(message: MessageSchema): boolean {
  return messagesWithOwnLoops.has(message.name);
}
