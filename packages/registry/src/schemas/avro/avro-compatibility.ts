/**
 * Whether one Avro schema reads what another one wrote, by Avro's rules of resolution. Logical types do not count, and
 * of names only the last part does.
 */
import { SchemaComparison } from "../comparison.ts";
import type { Incompatibility } from "../schema.ts";
import {
  type AvroEnumType,
  type AvroField,
  type AvroFixedType,
  type AvroNamedType,
  type AvroRecordType,
  type AvroType,
  avroFullName,
} from "./avro-type.ts";

/** Each kind of value, with what can read it besides itself. */
const promotions: { readonly [kind: string]: readonly string[] } = {
  int: ["long", "float", "double"],
  long: ["float", "double"],
  float: ["double"],
  string: ["bytes"],
  bytes: ["string"],
};

/** Throws InvalidSchema if the comparison exceeds its limits. */
export function findAvroIncompatibilities(reader: AvroType, writer: AvroType): readonly Incompatibility[] {
  const comparison = new SchemaComparison<AvroType>();

  function compare(reader: AvroType, writer: AvroType, path: string): readonly Incompatibility[] {
    return comparison.once(reader, writer, () => comparePair(reader, writer, path));
  }

  function comparePair(reader: AvroType, writer: AvroType, path: string): readonly Incompatibility[] {
    if (writer.kind === "union") return writer.branches.flatMap((branch) => compare(reader, branch, path));
    if (reader.kind === "union") {
      if (reader.branches.some((branch, index) => compare(branch, writer, `${path}/${index}`).length === 0)) return [];
      return [
        {
          rule: "MISSING_UNION_BRANCH",
          path,
          message: `no type of the union can read ${nameOf(writer)}`,
          hint: `keep ${nameOf(writer)} in the union`,
        },
      ];
    }
    if (reader.kind === "array" && writer.kind === "array") return compare(reader.items, writer.items, `${path}/items`);
    if (reader.kind === "map" && writer.kind === "map") return compare(reader.values, writer.values, `${path}/values`);
    if (reader.kind === "record" && writer.kind === "record")
      return [...compareNames(reader, writer, path), ...compareFields(reader, writer, path)];
    if (reader.kind === "enum" && writer.kind === "enum")
      return [...compareNames(reader, writer, path), ...compareSymbols(reader, writer, path)];
    if (reader.kind === "fixed" && writer.kind === "fixed")
      return [...compareNames(reader, writer, path), ...compareSizes(reader, writer, path)];
    if (reader.kind === writer.kind || promotions[writer.kind]?.includes(reader.kind) === true) return [];
    return [{ rule: "TYPE_MISMATCH", path, message: `${nameOf(reader)} cannot read ${nameOf(writer)}` }];
  }

  function compareFields(reader: AvroRecordType, writer: AvroRecordType, path: string): readonly Incompatibility[] {
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    return reader.fields.flatMap((field, index) => {
      const source = [field.name, ...field.aliases]
        .map((name) => written.get(name))
        .find((found) => found !== undefined);
      if (source !== undefined) return compare(field.type, source.type, `${path}/fields/${index}/type`);
      return field.default === undefined ? [missingDefault(field, `${path}/fields/${index}`)] : [];
    });
  }

  return compare(reader, writer, "");
}

function missingDefault({ name }: AvroField, path: string): Incompatibility {
  return {
    rule: "READER_FIELD_MISSING_DEFAULT_VALUE",
    path,
    message: `the field ${name} has no default in the reader and is missing in the writer`,
    hint: `add a default to ${name}`,
  };
}

function compareNames(reader: AvroNamedType, writer: AvroNamedType, path: string): readonly Incompatibility[] {
  if (reader.name === writer.name || reader.aliases.includes(avroFullName(writer))) return [];
  return [
    {
      rule: "NAME_MISMATCH",
      path: `${path}/name`,
      message: `the name is ${avroFullName(writer)} in the writer and ${avroFullName(reader)} in the reader`,
      hint: `add the alias ${avroFullName(writer)} to ${avroFullName(reader)}`,
    },
  ];
}

function compareSymbols(reader: AvroEnumType, writer: AvroEnumType, path: string): readonly Incompatibility[] {
  const known = new Set(reader.symbols);
  const missing = writer.symbols.filter((symbol) => !known.has(symbol));
  if (missing.length === 0 || reader.default !== undefined) return [];
  return [
    {
      rule: "MISSING_ENUM_SYMBOLS",
      path: `${path}/symbols`,
      message: `the enum ${reader.name} of the reader has no default and lacks ${missing.join(", ")}`,
      hint: "keep these symbols, or add a default to the enum",
    },
  ];
}

function compareSizes(reader: AvroFixedType, writer: AvroFixedType, path: string): readonly Incompatibility[] {
  if (reader.size === writer.size) return [];
  const message = `${reader.name} has ${writer.size} bytes in the writer and ${reader.size} in the reader`;
  return [{ rule: "FIXED_SIZE_MISMATCH", path: `${path}/size`, message }];
}

function nameOf(type: AvroType): string {
  return "name" in type ? avroFullName(type) : type.kind;
}
