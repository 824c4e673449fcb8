/**
 * Imported files have no field ids, so engines find their columns by a table property. They set it at the first import,
 * and expect whoever adds a column to extend it.
 *
 * Invariant: a name keeps its id, because the values of earlier imports would move to another column.
 */
import { type Column, childColumnsOf } from "../columns/column.ts";
import { LakeError } from "../lake-error.ts";
import { currentSchema, type TableMetadata } from "./table-metadata.ts";

export const nameMappingProperty = "schema.name-mapping.default";

interface MappedField {
  readonly "field-id"?: number;
  readonly names?: readonly string[];
  readonly fields?: readonly MappedField[];
}

/** The ids of the columns in imported files, by their names. Throws `LakeError` if the mapping is invalid. */
export function fieldIdsFromNameMapping(metadata: TableMetadata): ReadonlyMap<string, number> {
  const entries = withMapping(metadata, (fields) =>
    fields.flatMap(({ "field-id": id = -1, names = [] }) => names.map((name) => [name, id] as const)),
  );
  if (entries !== undefined || metadata.properties[nameMappingProperty] === undefined) return new Map(entries);
  throw new LakeError(
    "refused",
    `The keys in imported files cannot be found without a valid name mapping. Correct the table property ${nameMappingProperty}.`,
  );
}

/** Returns undefined if the table has no mapping, or an invalid one. Engines report that. */
function withMapping<Result>(metadata: TableMetadata, use: (mapping: readonly MappedField[]) => Result) {
  const text = metadata.properties[nameMappingProperty];
  try {
    return text === undefined ? undefined : use(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** The properties that a commit with these columns sets. */
export function nameMappingProperties(metadata: TableMetadata, columns: readonly Column[]): Record<string, string> {
  const changed = withMapping(metadata, (mapping) => {
    const text = JSON.stringify(extended(mapping, columns));
    return text === JSON.stringify(mapping) ? undefined : text;
  });
  return changed === undefined ? {} : { [nameMappingProperty]: changed };
}

function extended(mapping: readonly MappedField[], columns: readonly Column[]): readonly MappedField[] {
  const taken = new Set(mapping.flatMap(({ names = [] }) => names));
  const result = [...mapping];
  for (const { id, name, type } of columns) {
    const index = mapping.findIndex((field) => field["field-id"] === id);
    const known = mapping[index];
    if (known === undefined && taken.has(name)) continue;
    const names = [...(known?.names ?? []), ...(taken.has(name) ? [] : [name])];
    const fields = extended(known?.fields ?? [], childColumnsOf(type));
    result[index < 0 ? result.length : index] = {
      ...known,
      "field-id": id,
      names,
      ...(fields.length > 0 && { fields }),
    };
  }
  return result;
}

/** The columns and nested fields that would be NULL in a file that is imported now. */
export function findUnmappedColumns(metadata: TableMetadata): readonly Column[] {
  const unmapped = (mapping: readonly MappedField[], columns: readonly Column[]): readonly Column[] =>
    columns.flatMap((column) => {
      const own = mapping.find((field) => field["field-id"] === column.id);
      const named = mapping.find(({ names }) => names?.includes(column.name)) ?? own;
      return own === undefined || named !== own ? [column] : unmapped(own.fields ?? [], childColumnsOf(column.type));
    });
  return withMapping(metadata, (mapping) => unmapped(mapping, currentSchema(metadata).fields)) ?? [];
}
