/** The value of a column in the rows whose records are older than the column. It reaches readers in `samsa.types`. */
import type { SchemaField } from "../schema.ts";

/** It is no parameter of the schema, because each converter writes the value in its own way. */
type FilledField = SchemaField & { readonly missingValue?: unknown };

export function withMissingValue(field: SchemaField, value: unknown): FilledField {
  return value === undefined ? field : { ...field, missingValue: value };
}

export const missingValueOfField = ({ missingValue }: FilledField): unknown => missingValue;
