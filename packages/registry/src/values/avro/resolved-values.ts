/** Converts what the library has read with the writer's schema to the reader's schema, by Avro's rules of resolution. */
import { setOwnField } from "@samsa/values";
import { findAvroIncompatibilities } from "../../schemas/avro/avro-compatibility.ts";
import type { AvroEnumType, AvroField, AvroRecordType, AvroType, AvroUnionType } from "../../schemas/avro/avro-type.ts";
import {
  avroFieldDefaultValue,
  isUnionWrapped,
  javaScriptKindsByAvroKind,
  unionBranchName,
} from "../../schemas/avro/plain-values.ts";
import { avroToAnnotatedType } from "../../types/avro-types.ts";
import { storedUnitOf } from "../../types/stored-unit.ts";
import { recordInvalidUtf8Text } from "../invalid-utf8.ts";
import { avscBranchName, toAvscName } from "./library-types.ts";
import { javaScriptKindOf } from "./written-values.ts";

type Resolve = (value: unknown) => unknown;
type Properties = Readonly<Record<string, unknown>>;

/** The schemas must be compatible. Each function is compiled at its first value, which also ends recursion. */
export function createAvroValueResolver(reader: AvroType, writer: AvroType): Resolve {
  let resolve: Resolve | undefined;
  return (value) => {
    resolve ??= compile(reader, writer);
    return resolve(value);
  };
}

function compile(reader: AvroType, writer: AvroType): Resolve {
  if (writer.kind === "union") return fromUnion(reader, writer);
  if (reader.kind === "union") return toUnion(reader, writer);
  if (reader.kind === "record" && writer.kind === "record") return ofRecord(reader, writer);
  if (reader.kind === "enum" && writer.kind === "enum") return ofEnum(reader, writer);
  if (reader.kind === "array" && writer.kind === "array") {
    const resolve = createAvroValueResolver(reader.items, writer.items);
    return (value) => (value as readonly unknown[]).map(resolve);
  }
  if (reader.kind === "map" && writer.kind === "map") {
    const resolve = createAvroValueResolver(reader.values, writer.values);
    return (value) =>
      Object.fromEntries(Object.entries(value as Properties).map(([key, item]) => [key, resolve(item)]));
  }
  const [read, written] = [reader, writer].map((type) => storedUnitOf(avroToAnnotatedType(type)));
  if (read !== undefined && written !== undefined && read !== written)
    throw new Error(`a value in ${written} cannot be read as one in ${read}`);
  if (reader.kind === writer.kind) return (value) => value;
  if (reader.kind === "bytes") return (value) => Buffer.from(value as string);
  return reader.kind === "string" ? textOfBytes : promotedNumber(reader.kind);
}

/** A long can have more digits than the double to which it is promoted. */
function promotedNumber(kind: string): Resolve {
  return (value) => {
    if (typeof value !== "bigint" || BigInt(Number(value)) === value) return Number(value);
    throw new Error(`the long ${value} has more digits than a ${kind}; read it with a schema that has a long there`);
  };
}

function textOfBytes(bytes: unknown): string {
  const text = String(bytes);
  if (text.includes("\ufffd")) recordInvalidUtf8Text(text, bytes as Buffer);
  return text;
}

function fromUnion(reader: AvroType, writer: AvroUnionType): Resolve {
  const isNamed = isUnionWrapped(writer);
  const branches = new Map(
    writer.branches.map((each) => [
      isNamed ? avscBranchName(each) : javaScriptKindsByAvroKind[each.kind],
      createAvroValueResolver(reader, each),
    ]),
  );
  return (value) => {
    const [name = "", inner] =
      isNamed && value !== null ? (Object.entries(value as Properties)[0] ?? []) : [javaScriptKindOf(value), value];
    const resolve = branches.get(name);
    if (resolve === undefined) throw new Error("a union has no branches");
    return resolve(inner);
  };
}

/** A branch of the same type precedes those to which the value can be promoted. */
function toUnion(reader: AvroUnionType, writer: AvroType): Resolve {
  const rank = (branch: AvroType) => (unionBranchName(branch) === unionBranchName(writer) ? 0 : 1);
  const branch = reader.branches
    .toSorted((one, other) => rank(one) - rank(other))
    .find((each) => each === writer || findAvroIncompatibilities(each, writer).length === 0) as AvroType;
  const resolve = createAvroValueResolver(branch, writer);
  const name = unionBranchName(branch);
  return isUnionWrapped(reader) && branch.kind !== "null" ? (value) => ({ [name]: resolve(value) }) : resolve;
}

function ofEnum(reader: AvroEnumType, writer: AvroEnumType): Resolve {
  const known = new Set(reader.symbols);
  const symbols = new Map<unknown, string | undefined>(
    writer.symbols.map((symbol) => [toAvscName(symbol), known.has(symbol) ? symbol : reader.default]),
  );
  return (value) => symbols.get(value);
}

function ofRecord(reader: AvroRecordType, writer: AvroRecordType): Resolve {
  const written = new Map(writer.fields.map((field) => [field.name, field]));
  const fields = reader.fields.map((field) => {
    const source = [field.name, ...field.aliases].map((name) => written.get(name)).find((each) => each !== undefined);
    if (source === undefined) return { name: field.name, read: defaultReader(field) };
    const [property, resolve] = [toAvscName(source.name), createAvroValueResolver(field.type, source.type)];
    return { name: field.name, read: (value: Properties) => resolve(value[property]) };
  });
  return (value) => {
    const result = {};
    for (const { name, read } of fields) setOwnField(result, name, read(value as Properties));
    return result;
  };
}

function defaultReader(field: AvroField): () => unknown {
  const value = avroFieldDefaultValue(field);
  if (value === undefined) throw new Error(`the field ${field.name} has an invalid default`);
  // Programs may change the values that they get.
  return typeof value === "object" && value !== null ? () => avroFieldDefaultValue(field) : () => value;
}
