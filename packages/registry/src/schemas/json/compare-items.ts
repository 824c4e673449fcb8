/** Compares the items of arrays: those with fixed positions, and all others. */
import type { Incompatibility } from "../schema.ts";
import { isJsonSchema, type JsonSchema, type JsonSchemaObject } from "./json-documents.ts";
import type { JsonSchemaComparisonContext } from "./json-rule.ts";

interface Items {
  /** The schemas by position; undefined if all items have the same schema. */
  readonly first: readonly JsonSchema[] | undefined;
  readonly others: JsonSchema;
}

export function compareArraySchemas(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  const read = itemsOf(reader);
  const written = itemsOf(writer);
  const location = `${path}/items`;
  const alike = [read, written].filter(({ first }) => first === undefined);
  if (alike.length === 1 && alike[0]?.others !== true) return changedForm(location);
  const length = Math.max(read.first?.length ?? 0, written.first?.length ?? 0);
  const perIndex = Array.from({ length }, (_, index) =>
    comparing.compare(
      read.first?.[index] ?? read.others,
      written.first?.[index] ?? written.others,
      `${location}/${index}`,
    ),
  );
  return [
    ...perIndex.flat(),
    ...comparing.compare(read.others, written.others, location),
    ...compareContains(reader, writer, path, comparing),
  ];
}

function changedForm(path: string): readonly Incompatibility[] {
  return [
    {
      rule: "TYPE_CHANGED",
      path,
      message: "one schema defines the items as a tuple, and the other with one schema for all items",
    },
  ];
}

/** Since 2020 the first items are `prefixItems`; before, `items` was either. */
function itemsOf({ items, prefixItems, additionalItems }: JsonSchemaObject): Items {
  const others = (value: unknown) => (isJsonSchema(value) ? value : true);
  if (Array.isArray(prefixItems)) return { first: prefixItems.filter(isJsonSchema), others: others(items) };
  if (Array.isArray(items)) return { first: items.filter(isJsonSchema), others: others(additionalItems) };
  return { first: undefined, others: others(items) };
}

function compareContains(
  { contains: read }: JsonSchemaObject,
  { contains: written }: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  if (!isJsonSchema(read)) return [];
  if (isJsonSchema(written)) return comparing.compare(read, written, `${path}/contains`);
  return [
    {
      rule: "CONTAINS_ADDED",
      path: `${path}/contains`,
      message: "the writer allows arrays without an item that matches the reader's contains",
    },
  ];
}
