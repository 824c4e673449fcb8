/**
 * Gives an index the fields of its table. A field cannot change its type, so the index is created again for the snapshot
 * that follows. That is left to the user if the index has anything that the sink has not made.
 */
// biome-ignore lint/style/noRestrictedImports: a pure function
import { isDeepStrictEqual } from "node:util";
import { getOwnField, isIntegerKind, parseType } from "@samsa/values";
import {
  type ColumnDefinition,
  outdatedColumnsOf,
  type TableDefinition,
  TableRefused,
} from "../../connector/rows/table-definition.ts";
import type { DocumentFields } from "../row-names/row-writes.ts";
import { inferIndexFieldMapping } from "./field-types.ts";
import type { IndexMapping, OpenSearchApi } from "./search-api.ts";
import type { OpenSearchIndex } from "./search-index.ts";

/** In `_meta`: each column with the type for which its field was made. */
const columnsName = "samsa_columns";
/** In `_meta`: the ids of the indexes that this one has replaced. */
const formerIdsName = "samsa_former_ids";
const formerIdsMax = 20;
/** The server sets these itself. */
const ownSettings = /^index\.(?:uuid|creation_date|provided_name|version\.|history\.|resize\.)/;

const listIn = ({ _meta: meta }: IndexMapping, name: string): unknown[] => [meta?.[name] ?? []].flat();
const textOf = ({ name, sqlType }: ColumnDefinition): string => `${name} ${sqlType}`;

/** Undefined if the values decide, as in JSON. */
function mappingOf({ name, type: text, sqlType }: ColumnDefinition): DocumentFields | undefined {
  const type = parseType(text);
  const { kind } = type.kind === "list" ? type.items : type;
  if (/^_|\./.test(name) || kind === "struct") return undefined;
  const inferred = inferIndexFieldMapping(name, { type, sourceType: sqlType, schema: undefined, value: null }, null);
  return inferred ?? (kind === "boolean" ? { type: kind } : isIntegerKind(kind) ? { type: "long" } : undefined);
}

export async function defineIndex(
  api: OpenSearchApi,
  index: OpenSearchIndex,
  definition: TableDefinition,
): Promise<void> {
  const { columns } = definition;
  const mapping = (await api.mapping(index.name)) ?? {};
  const { properties = {}, dynamic = true, dynamic_templates: templates = [] } = mapping;
  const retyped = outdatedColumnsOf(definition).flatMap((former) => {
    const field = getOwnField(properties, former.name) as DocumentFields | undefined;
    if (field === undefined || !listIn(mapping, columnsName).includes(textOf(former))) return [];
    const [before, now] = [former, ...columns.filter(({ name }) => name === former.name)].map(
      (each) => mappingOf(each)?.type,
    );
    return before !== now && (before ?? field.type) === field.type ? former.name : [];
  });
  const dropped = definition.formerColumns
    .filter((former) => columns.every(({ name }) => name !== former.name))
    .map(textOf);
  const made = [...columns.map(textOf), ...dropped.filter((each) => listIn(mapping, columnsName).includes(each))];
  const meta = { ...mapping._meta, [columnsName]: made };
  if (retyped.length > 0) await recreate(api, index, definition, { retyped, meta });
  else if (String(made) !== String(listIn(mapping, columnsName))) await api.setMeta(index.name, meta);
  const added = columns.filter(
    (each) => (retyped.includes(each.name) || !Object.hasOwn(properties, each.name)) && mappingOf(each),
  );
  // The user's own rules for new fields take precedence.
  if (added.length > 0 && String(dynamic) === "true" && templates.length === 0)
    await api.addFields(index.name, Object.fromEntries(added.map((each) => [each.name, mappingOf(each)])));
}

async function recreate(
  api: OpenSearchApi,
  index: OpenSearchIndex,
  { columns, formerColumns }: TableDefinition,
  { retyped, meta }: { readonly retyped: readonly string[]; readonly meta: DocumentFields },
): Promise<void> {
  const { name } = index;
  const refusal = new TableRefused(
    `The field ${retyped[0]} of the index ${name} needs another type. The sink does not replace an index with aliases, analyzers or fields of your own, or without the permission. Delete the index, or create it again with the new type; it then gets all rows`,
  );
  const { aliases = {}, settings = {}, mappings } = (await api.describeIndex(name)) ?? {};
  const fields = Object.entries(mappings?.properties ?? {});
  const known = new Set([...columns, ...formerColumns].map((each) => each.name));
  const isOwnMapping = (field: string, mapping: unknown): boolean =>
    formerColumns.some((each) => each.name === field && isDeepStrictEqual(mappingOf(each) ?? mapping, mapping));
  const isCustomized =
    Object.keys(aliases).length > 0 ||
    Object.keys(settings).some((each) => each.startsWith("index.analysis.")) ||
    fields.some(([field, mapping]) => !known.has(field) || (retyped.includes(field) && !isOwnMapping(field, mapping)));
  const id = (await api.indexIds(name)).get(name);
  // It is no loss either if the user replaces it.
  index.replacedIds.add(id);
  if (mappings === undefined || isCustomized || !(await api.deleteIndex(name))) throw refusal;
  await api.createIndex(name, {
    settings: Object.fromEntries(Object.entries(settings).filter(([setting]) => !ownSettings.test(setting))),
    mappings: {
      ...mappings,
      _meta: { ...meta, [formerIdsName]: [...listIn(mappings, formerIdsName), id].slice(-formerIdsMax) },
      properties: Object.fromEntries(fields.filter(([field]) => !retyped.includes(field))),
    },
  });
}

/** Whether the sink itself has replaced the index with this id. */
export async function hasReplacedIndex(api: OpenSearchApi, index: OpenSearchIndex, id: string): Promise<boolean> {
  return index.replacedIds.has(id) || listIn((await api.mapping(index.name)) ?? {}, formerIdsName).includes(id);
}
