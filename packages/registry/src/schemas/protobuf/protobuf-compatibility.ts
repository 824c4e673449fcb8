/**
 * Whether one Protobuf schema reads what another one wrote. Fields are compared by their numbers, since names are not in
 * the data, and messages by their names within the package.
 */
import protobuf from "protobufjs";
import { SchemaComparison } from "../comparison.ts";
import type { Incompatibility } from "../schema.ts";
import { isMapEntry } from "./map-entries.ts";
import { nestedMessageTypesOf } from "./messages.ts";
import type { ProtobufSchema } from "./protobuf-schema.ts";

/** Groups of types with a compatible encoding. Types outside of them are compatible with no other. */
const groups = [
  "int32 int64 uint32 uint64 bool enum",
  "sint32 sint64",
  "string bytes",
  "fixed32 sfixed32",
  "fixed64 sfixed64",
];
const groupOf = new Map(groups.flatMap((group) => group.split(" ").map((type) => [type, group] as const)));

/** Throws InvalidSchema if the comparison exceeds its limits. */
export function findProtobufIncompatibilities(
  readerSchema: ProtobufSchema,
  writerSchema: ProtobufSchema,
): readonly Incompatibility[] {
  const comparison = new SchemaComparison<protobuf.Type>();

  function compareMessages(
    readers: readonly protobuf.Type[],
    writers: readonly protobuf.Type[],
    path: string,
  ): readonly Incompatibility[] {
    const byName = new Map(readers.map((message) => [message.name, message]));
    return writers.flatMap((writer) => {
      const reader = byName.get(writer.name);
      const location = `${path}/${writer.name}`;
      if (reader !== undefined) return compareMessage(reader, writer, location);
      const message = `the reader has no message ${writer.name}`;
      return [{ rule: "MESSAGE_REMOVED", path: location, message, hint: `keep ${writer.name}` }];
    });
  }

  function compareMessage(reader: protobuf.Type, writer: protobuf.Type, path: string): readonly Incompatibility[] {
    return comparison.once(reader, writer, () => [
      ...writer.fieldsArray.flatMap((field) => compareField(reader, field, `${path}/${field.id}`)),
      ...addedFields(reader, writer, path),
      ...joinedFields(reader, writer, path),
      ...compareMessages(messagesIn(reader), messagesIn(writer), path),
    ]);
  }

  function compareField(message: protobuf.Type, writer: protobuf.Field, path: string): readonly Incompatibility[] {
    const reader = message.fieldsById[writer.id];
    if (reader === undefined) return removedField(message, writer, path);
    const [read, written] = [mapOf(reader), mapOf(writer)];
    if (read !== undefined && written !== undefined)
      return [
        ...compareTypes(read.keyType, written.keyType, path),
        ...compareFieldTypes(read.value, written.value, path),
      ];
    if (reader.map !== writer.map)
      return changedKind(reader.map ? "map" : kindOf(reader), writer.map ? "map" : kindOf(writer), path);
    return [...compareFieldTypes(reader, writer, path), ...compareRules(reader, writer, path)];
  }

  function compareFieldTypes(reader: protobuf.Field, writer: protobuf.Field, path: string): readonly Incompatibility[] {
    const read = reader.resolvedType;
    const written = writer.resolvedType;
    if (!(read instanceof protobuf.Type) || !(written instanceof protobuf.Type))
      return compareTypes(kindOf(reader), kindOf(writer), path);
    const name = localName(read);
    const before = localName(written);
    // The path is that of the type's declaration, because the messages of the file are compared there anyway.
    if (name === before) return compareMessage(read, written, `#/${name.replaceAll(".", "/")}`);
    return [
      {
        rule: "FIELD_NAMED_TYPE_CHANGED",
        path,
        message: `the type is ${before} in the writer and ${name} in the reader`,
      },
    ];
  }

  return [
    ...comparePackages(readerSchema.packageName, writerSchema.packageName),
    ...compareMessages(readerSchema.messages, writerSchema.messages, "#"),
  ];
}

/** Clients find their generated classes by the full name of a message. */
function comparePackages(reader: string, writer: string): readonly Incompatibility[] {
  if (reader === writer) return [];
  const message = `the package is "${writer}" in the writer and "${reader}" in the reader`;
  return [{ rule: "PACKAGE_CHANGED", path: "#", message, hint: "keep the package" }];
}

/** The name without the package, because a message may move between files. */
function localName({ name, parent }: protobuf.Type): string {
  return parent instanceof protobuf.Type ? `${localName(parent)}.${name}` : name;
}

/** Entry types of maps are compared through their fields. */
function messagesIn(type: protobuf.Type): readonly protobuf.Type[] {
  return nestedMessageTypesOf(type).filter((each) => !isMapEntry(each));
}

/** A map has the same encoding as a list of its entries. Undefined for other fields. */
function mapOf(field: protobuf.Field): { readonly keyType: string; readonly value: protobuf.Field } | undefined {
  if (field instanceof protobuf.MapField) return { keyType: field.keyType, value: field };
  const { 1: key, 2: value } = field.repeated && isMapEntry(field.resolvedType) ? field.resolvedType.fieldsById : {};
  return key && value && { keyType: key.type, value };
}

/** For a map, the type of its values. */
function kindOf(field: protobuf.Field): string {
  if (field.resolvedType instanceof protobuf.Enum) return "enum";
  return field.resolvedType === null ? field.type : "message";
}

function compareTypes(reader: string, writer: string, path: string): readonly Incompatibility[] {
  if (reader === writer || (groupOf.has(reader) && groupOf.get(reader) === groupOf.get(writer))) return [];
  if (reader === "message" || writer === "message") return changedKind(reader, writer, path);
  const others =
    groupOf
      .get(writer)
      ?.split(" ")
      .filter((type) => type !== writer) ?? [];
  return [
    {
      rule: "FIELD_SCALAR_KIND_CHANGED",
      path,
      message: `${reader} cannot read ${writer}`,
      hint: others.length === 0 ? `keep ${writer}` : `keep ${writer}, or use ${others.join(" or ")}`,
    },
  ];
}

function changedKind(reader: string, writer: string, path: string): readonly Incompatibility[] {
  return [{ rule: "FIELD_KIND_CHANGED", path, message: `${reader} cannot read ${writer}` }];
}

function removedField(type: protobuf.Type, field: protobuf.Field, path: string): readonly Incompatibility[] {
  if (field.required)
    return [
      {
        rule: "REQUIRED_FIELD_REMOVED",
        path,
        message: `the reader has no field ${field.name}, which is required in the writer`,
        hint: `keep ${field.name}`,
      },
    ];
  const oneof = oneofOf(field);
  // If the whole oneof was removed, its other fields are now normal ones, which are compatible.
  const isDissolved = oneof?.fieldsArray.some(({ id }) => {
    const now = type.fieldsById[id];
    return now !== undefined && oneofOf(now) === undefined;
  });
  if (oneof === undefined || isDissolved === true) return [];
  const message = `the reader has no field ${field.name} in the oneof ${oneof.name}`;
  return [{ rule: "ONEOF_FIELD_REMOVED", path, message, hint: `keep ${field.name}` }];
}

function addedFields(reader: protobuf.Type, writer: protobuf.Type, path: string): readonly Incompatibility[] {
  return reader.fieldsArray
    .filter((field) => field.required && writer.fieldsById[field.id] === undefined)
    .map((field) => ({
      rule: "REQUIRED_FIELD_ADDED",
      path: `${path}/${field.id}`,
      message: `the field ${field.name} is required in the reader and missing in the writer`,
      hint: "make it optional",
    }));
}

/** If several fields with values become one oneof, only the last value remains. */
function joinedFields(reader: protobuf.Type, writer: protobuf.Type, path: string): readonly Incompatibility[] {
  return reader.oneofsArray
    .filter((oneof) => {
      const before = oneof.fieldsArray.flatMap(({ id }) => writer.fieldsById[id] ?? []);
      return new Set(before.map((field) => oneofOf(field) ?? field)).size > 1;
    })
    .map((oneof) => ({
      rule: "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
      path: `${path}/${oneof.name}`,
      message: `the oneof ${oneof.name} of the reader has several fields that are independent in the writer`,
    }));
}

/** The synthetic oneof of an `optional` field in proto3 does not count. */
function oneofOf({ partOf, options }: protobuf.Field): protobuf.OneOf | undefined {
  return partOf === null || options?.proto3_optional === true ? undefined : partOf;
}

/** In proto3, a field without a label may become repeated. */
function compareRules(reader: protobuf.Field, writer: protobuf.Field, path: string): readonly Incompatibility[] {
  if (reader.repeated === writer.repeated || !hasRule(reader) || !hasRule(writer)) return [];
  if (["string", "bytes", "message"].includes(kindOf(writer))) return [];
  const [now, before] = reader.repeated ? ["repeated", "single"] : ["single", "repeated"];
  return [
    {
      rule: "FIELD_NUMERIC_LABEL_CHANGED",
      path,
      message: `the field is ${before} in the writer and ${now} in the reader`,
    },
  ];
}

function hasRule(field: protobuf.Field): boolean {
  return (
    field.repeated || field.options?.proto3_optional === true || (field.hasPresence && field.resolvedType === null)
  );
}
