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

/** Finds the readers of topics that know a column only by its name. SQL is none of them. */
export interface ReadersByName {
  /** Returns those of the topics that a sink or an Iceberg table copies. */
  findCopied(topics: readonly string[]): Promise<string[]>;
  /** Returns those of the topics in which a consumer group has offsets. It costs a request for each group of the cluster. */
  findConsumed(topics: readonly string[]): Promise<string[]>;
}
