/**
 * Finds how the JSON records of a topic spell their fields, such as `orderId` for the column ORDERID. The spellings
 * become the property KEY_FIELD_NAMES or VALUE_FIELD_NAMES, so that INSERT writes what consumers expect.
 */

import { resolveType } from "../../../common/values/resolve-type.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { findFieldNames } from "../../../language/sources/field-names.ts";
import { readSourceProperties } from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import { hasWrappedColumns, type RecordPart } from "../../../storage/formats/create-format.ts";
import type { DetectedKeyOrValueType } from "./topic-types.ts";

/** Returns the text of the property, or undefined if the completed statement needs none. */
export function inferFieldNames(
  create: CreateSource,
  part: RecordPart,
  detected: Pick<DetectedKeyOrValueType, "format" | "plain"> | undefined,
  catalogue: Catalogue,
): string | undefined {
  const properties = readSourceProperties(create.properties);
  const isWritable = !create.isReadOnly && properties.envelope === undefined;
  if (detected?.format !== "JSON" || !isWritable || properties[`${part}FieldNames`] !== undefined) return undefined;
  const old = create.isReplacing ? catalogue.sources.get(create.name.name)?.[`${part}Format`] : undefined;
  // A source that has written upper case continues to do so.
  if (old !== undefined && old.fieldNames === undefined) return undefined;
  const fields = create.columns
    .filter(({ role }) => (part === "key" ? role === "KEY" || role === "PRIMARY KEY" : role === undefined))
    .map(({ name, dataType }) => ({ name: name.name, type: resolveType(dataType, catalogue.types) }));
  const isWrapped = part === "value" && properties.isWrapped !== false;
  const single = hasWrappedColumns({ name: "JSON", isWrapped }, fields, part) ? undefined : fields[0];
  const found = findFieldNames(detected.plain, single?.type ?? { kind: "STRUCT", fields });
  const paths = new Map([...found, ...(old?.fieldNames ?? [])].map((path) => [path.toUpperCase(), path]));
  return paths.size === 0 ? undefined : JSON.stringify([...paths.values()]);
}
