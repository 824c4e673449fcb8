/** The options and names that the writers of all formats share. */
import type { AnnotatedField, AnnotatedType } from "../annotated-type.ts";

export interface SchemaGenerationOptions {
  /** Whose generated names and layout the text has. They differ in details that make another schema of it. */
  readonly dialect: "connect" | "ksqldb";
  /** The name of the outermost record or message. */
  readonly fullName?: string | undefined;
  /** Whether the whole value may be null. */
  readonly isNullable?: boolean | undefined;
  /** Whether JSON objects forbid additional properties. */
  readonly isClosed?: boolean | undefined;
}

/** Avro and Protobuf allow letters, digits and _ in names. */
export function sanitizeName(name: string): string {
  return name.replaceAll(/[^A-Za-z0-9_]/g, "_").replace(/^(?=\d|$)/, "_");
}

export function sanitizeFullName(name: string): string {
  return name.split(".").map(sanitizeName).join(".");
}

/** Connect replaces invalid characters, and ksqlDB refuses them. */
export function toValidFieldName(
  name: string,
  format: "AVRO" | "PROTOBUF",
  { dialect }: SchemaGenerationOptions,
): string {
  if (dialect === "connect" || sanitizeName(name) === name) return sanitizeName(name);
  throw new Error(`The column name ${name} is invalid in ${format}: only letters, digits and _ are allowed.`);
}

export function splitFullName(fullName: string): { readonly namespace: string | undefined; readonly name: string } {
  const dot = fullName.lastIndexOf(".");
  return { namespace: dot < 0 ? undefined : fullName.slice(0, dot), name: fullName.slice(dot + 1) };
}

/** The names of the records or messages of one schema. */
export class DeclaredTypeNames {
  readonly #fields = new Map<string, string>();

  /** A name gets a number if other fields have it already. */
  declare(preferred: string, fields: readonly AnnotatedField[]): { readonly name: string; readonly isNew: boolean } {
    const text = JSON.stringify(fields, (_, value: unknown) => (typeof value === "bigint" ? `${value}n` : value));
    let name = preferred;
    for (let number = 2; this.#fields.has(name); number++) {
      if (this.#fields.get(name) === text) return { name, isNew: false };
      name = `${preferred}_${number}`;
    }
    this.#fields.set(name, text);
    return { name, isNew: true };
  }
}

export function unsupportedTypeError(format: string, { kind }: AnnotatedType): Error {
  return new Error(`${format} has no type for ${kind}.`);
}
