/** The names that a renamed column has in older records. They reach readers in the header `samsa.types`. */
import type { SchemaField } from "../schema.ts";

const parameterName = "__samsa.former.names";

export function withFormerNames(field: SchemaField, names: readonly string[]): SchemaField {
  if (names.length === 0) return field;
  return { ...field, parameters: { ...field.parameters, [parameterName]: JSON.stringify(names) } };
}

/** The oldest name comes first. */
export function formerNamesOfField({ parameters }: SchemaField): string[] {
  return JSON.parse(parameters?.[parameterName] ?? "[]");
}
