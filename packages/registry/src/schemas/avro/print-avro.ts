/**
 * Formats Avro types as JSON, with the properties in the same order as Avro's own libraries. A named type is defined at
 * its first use, and referenced by name after that.
 */
import type { JsonValue } from "../json-text.ts";
import { type AvroField, type AvroNamedType, type AvroType, avroFullName, isAvroNamedType } from "./avro-type.ts";

export interface PrintAvroOptions {
  /** Sorts unordered elements. */
  readonly isNormal?: boolean;
  /** Includes the definitions of referenced types. */
  readonly isResolved?: boolean;
}

export function printAvro(type: AvroType, { isNormal = false, isResolved = false }: PrintAvroOptions = {}): string {
  const written = new Set<AvroNamedType>();

  function tree(type: AvroType, namespace: string): unknown {
    if (type.kind === "union") return type.branches.map((branch) => tree(branch, namespace));
    if (isAvroNamedType(type)) return namedTree(type, namespace);
    const properties = ordered(type.properties);
    if (type.kind === "array") return { type: "array", items: tree(type.items, namespace), ...properties };
    if (type.kind === "map") return { type: "map", values: tree(type.values, namespace), ...properties };
    return Object.keys(properties).length === 0 ? type.kind : { type: type.kind, ...properties };
  }

  function namedTree(type: AvroNamedType, namespace: string): unknown {
    if ((type.isReferred && !isResolved) || written.has(type))
      return type.namespace === namespace ? type.name : avroFullName(type);
    written.add(type);
    return {
      type: type.kind === "record" && type.isError ? "error" : type.kind,
      name: type.name,
      ...(type.namespace === namespace ? {} : { namespace: type.namespace }),
      ...(type.doc === undefined ? {} : { doc: type.doc }),
      ...contents(type),
      ...ordered(type.properties),
      ...aliasesOf(type),
    };
  }

  function contents(type: AvroNamedType): object {
    if (type.kind === "fixed") return { size: type.size };
    if (type.kind === "record") return { fields: type.fields.map((field) => fieldTree(field, type.namespace)) };
    return { symbols: type.symbols, ...(type.default === undefined ? {} : { default: type.default }) };
  }

  function fieldTree(field: AvroField, namespace: string): unknown {
    return {
      name: field.name,
      type: tree(field.type, namespace),
      ...(field.doc === undefined ? {} : { doc: field.doc }),
      ...(field.default === undefined ? {} : { default: field.default }),
      ...(field.order === undefined ? {} : { order: field.order }),
      ...(field.aliases.length === 0 ? {} : { aliases: field.aliases }),
      ...ordered(field.properties),
    };
  }

  function ordered<T extends { readonly [name: string]: JsonValue | undefined }>(properties: T): T {
    if (!isNormal) return properties;
    return Object.fromEntries(Object.entries(properties).sort(([a], [b]) => (a < b ? -1 : 1))) as T;
  }

  return JSON.stringify(tree(type, ""));
}

function aliasesOf({ aliases, namespace }: AvroNamedType): object {
  if (aliases.length === 0) return {};
  const start = `${namespace}.`;
  const short = (alias: string) => {
    const name = alias.startsWith(start) ? alias.slice(start.length) : alias;
    return name.includes(".") ? alias : name;
  };
  return { aliases: aliases.map(short) };
}
