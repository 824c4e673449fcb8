/** Keeps the definitions of a source's tables, and finds the changes after which targets need a snapshot. */
import type { KeyColumn } from "@samsa/client/internals";
import { sanitizeName } from "@samsa/registry/types";
import { printType, sqlTypeOfColumn } from "@samsa/values";
import type { Schema, SchemaField, SourceBatch, SourceContext } from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { formerNamesOfField } from "../../connector/rows/former-names.ts";
import {
  type ColumnDefinition,
  definitionNoteKind,
  isSameKey,
  outdatedColumnsOf,
  parseDefinitionNote,
  type TableDefinition,
} from "../../connector/rows/table-definition.ts";
import { valueTypeOfConnectSchema } from "../../connector/values/types.ts";
import { printMissingValue } from "../../converters/json-text.ts";
import { noteKeys } from "../../storage/notes.ts";
import { inferPostgresColumnType } from "../postgresql-sink/column-type.ts";

/** The oldest former columns and keys of a table are forgotten. */
const formerMax = 1000;

interface TableMapping {
  readonly topic: string;
  readonly keySchema?: Schema | undefined;
  readonly envelope?: Schema;
  readonly columnTypes?: string | undefined;
}

type Layout = Pick<TableDefinition, "columns" | "key">;

/** What copies must get again: the values of these columns, or with `keys` all rows, after the earlier ones are deleted. */
export type Outdated = readonly string[] | "keys" | undefined;

const outdatedValuesOf = (columns: readonly ColumnDefinition[]): Outdated =>
  columns.length === 0 ? undefined : [...new Set(columns.map(({ name }) => name))];

export class PublishedDefinitions {
  readonly isEnabled: boolean;
  readonly #hasColumns: boolean;
  readonly #sanitizesNames: boolean;
  readonly #tables = new Map<string, TableDefinition>();
  /** Each run stores a definition once, so that the worker creates a missing topic. */
  readonly #notes = new Map<string, string>();
  #batches: SourceBatch[] = [];

  /** `followsMigrations`: whether the source takes the snapshots that this class asks for. */
  constructor(context: Pick<SourceContext<never>, "offsets"> & InternalSourceContext, followsMigrations: boolean) {
    this.isEnabled = context.publishesDefinitions === true;
    this.#hasColumns = followsMigrations;
    this.#sanitizesNames = context.sanitizesNames === true;
    for (const { partition, offset } of context.offsets ?? []) {
      const stored = partition.samsa === definitionNoteKind ? parseDefinitionNote(offset) : undefined;
      if (this.isEnabled && stored?.table !== undefined) this.#tables.set(stored.table, stored);
    }
  }

  /** By topic, the columns that its table has lost. A renamed column is not lost. Readers match a name in any case. */
  get droppedColumns(): ReadonlyMap<string, readonly string[]> {
    const dropped = new Map<string, readonly string[]>();
    for (const { topic, columns, formerColumns, isRemoved } of this.#tables.values()) {
      if (isRemoved || formerColumns.length === 0) continue;
      const present = new Set(
        columns.flatMap(({ name, formerNames = [] }) => [name, ...formerNames]).map((name) => name.toUpperCase()),
      );
      const names = new Set(formerColumns.flatMap(({ name }) => (present.has(name.toUpperCase()) ? [] : name)));
      if (names.size > 0) dropped.set(topic, [...names]);
    }
    return dropped;
  }

  /** By topic, the key of a table that has had another one, or another type of one of its columns. */
  get newKeys(): ReadonlyMap<string, readonly KeyColumn[]> {
    const keys = new Map<string, readonly KeyColumn[]>();
    for (const { topic, key, columns, formerKeys, formerColumns, isRemoved } of this.#tables.values()) {
      if (isRemoved || (formerKeys.length === 0 && !formerColumns.some(({ name }) => key.includes(name)))) continue;
      const typed = (name: string): KeyColumn => [name, columns.find((each) => each.name === name)?.sqlType ?? "text"];
      keys.set(topic, key.map(typed));
    }
    return keys;
  }

  /** Whether some records of the table have the column. */
  hadColumn(table: string, column: string): boolean {
    const { columns = [], formerColumns = [] } = this.#tables.get(table) ?? {};
    return [...columns, ...formerColumns].some(({ name }) => name === column);
  }

  /** Takes the mapping of the catalog. */
  define(table: string, mapping: TableMapping, source?: TableDefinition["source"]): Outdated {
    if (!this.isEnabled) return undefined;
    const earlier = this.#tables.get(table);
    const { formerColumns = [], formerKeys = [] } = earlier ?? {};
    const current = { table, topic: mapping.topic, source, ...this.#layoutOf(mapping), formerColumns, formerKeys };
    const outdated = this.#set(current, earlier ?? current);
    if (earlier === undefined || outdated === "keys") return outdated;
    // A row that was written meanwhile lacks the column, and an older one has its former value.
    const isReadded = ({ name }: ColumnDefinition): boolean =>
      formerColumns.some((each) => each.name === name) && earlier.columns.every((each) => each.name !== name);
    // A setting such as decimal.handling.mode changes only the type of the values.
    const isRetyped = ({ name, type, sqlType }: ColumnDefinition): boolean =>
      earlier.columns.some(
        (each) => each.name === name && each.sqlType === sqlType && kindOf(each.type) !== kindOf(type),
      );
    return outdatedValuesOf([
      ...current.columns.filter(({ name }) => outdated?.includes(name)),
      ...current.columns.filter(isReadded),
      ...current.columns.filter(isRetyped),
    ]);
  }

  /** Takes the mapping of changes, which can be from between two states of the catalog. Call `define` first. */
  noteChanges(table: string, mapping: TableMapping): Outdated {
    const current = this.#tables.get(table);
    return current && this.#set(current, this.#layoutOf(mapping));
  }

  /** Whether changes with this mapping have the columns and the key of the definition. */
  isCurrent(table: string, mapping: TableMapping): boolean {
    const current = this.#tables.get(table);
    if (current === undefined) return !this.isEnabled;
    const { columns, key } = this.#layoutOf(mapping);
    return isSameKey(key, current.key) && columns.every((column) => hasColumn(current.columns, column));
  }

  /** Returns the changed definitions. Yield them after the position that lists their snapshots. */
  store(read: Pick<ReadonlySet<string>, "has">): SourceBatch[] {
    for (const [table, each] of this.#tables)
      if (read.has(table) === (each.isRemoved === true)) this.#set({ ...each, isRemoved: !read.has(table) }, each);
    return this.#batches.splice(0);
  }

  #set(current: TableDefinition, former: Layout): Outdated {
    const { table, topic, columns, key } = current;
    const isKnown = columns.length > 0 && former.columns.length > 0;
    const formerColumns = [
      ...current.formerColumns.filter((each) => !hasColumn(former.columns, each)),
      // The column may be excluded now.
      ...former.columns.map(({ missingValue: _, ...column }) => column),
    ];
    const formerKeys = [...current.formerKeys.filter((each) => !isSameKey(each, former.key)), former.key];
    const next: TableDefinition = {
      ...current,
      formerColumns: isKnown ? formerColumns.filter((each) => !hasColumn(columns, each)).slice(-formerMax) : [],
      formerKeys: isKnown ? formerKeys.filter((each) => !isSameKey(each, key)).slice(-formerMax) : [],
    };
    this.#tables.set(table, next);
    const definition = JSON.stringify(next);
    if (this.#notes.get(table) !== definition)
      this.#batches.push({ records: [], partition: noteKeys.definition(topic), offset: { definition } });
    this.#notes.set(table, definition);
    if (!isKnown) return undefined;
    const changed = outdatedColumnsOf({ ...next, formerColumns: former.columns });
    if (!isSameKey(former.key, key) || changed.some(({ name }) => key.includes(name))) return "keys";
    return outdatedValuesOf(changed);
  }

  #layoutOf({ envelope, keySchema, columnTypes }: TableMapping): Layout {
    const fields = envelope?.fields?.find(({ field }) => field === "after")?.fields ?? [];
    const isRenamed = this.#sanitizesNames && fields.some(({ field }) => sanitizeName(field) !== field);
    const key = keySchema?.fields?.map(({ field }) => field) ?? [];
    if (!this.#hasColumns || isRenamed || columnTypes === undefined) return { columns: [], key };
    return { columns: defineColumns(fields, columnTypes), key };
  }
}

export function defineColumns(fields: readonly SchemaField[], columnTypes: string | undefined): ColumnDefinition[] {
  // `source.columns` has the order of the row's JSON object.
  const names = Object.keys(Object.fromEntries(fields.map(({ field }) => [field, true])));
  const sourceTypes = columnTypes?.split("|") ?? [];
  return fields.map((schema): ColumnDefinition => {
    const [type, sourceType] = [valueTypeOfConnectSchema(schema), sourceTypes[names.indexOf(schema.field)]];
    const sqlType = inferPostgresColumnType({ value: null, schema, type, sourceType }) ?? "text";
    const ownType = sqlTypeOfColumn(type);
    const formerNames = formerNamesOfField(schema);
    const missingValue = printMissingValue(schema, "NUMERIC");
    return {
      name: schema.field,
      type: printType(type),
      sqlType,
      ...(ownType && { ownType }),
      ...(formerNames.length > 0 && { formerNames }),
      ...(missingValue !== undefined && { missingValue }),
    };
  });
}

const kindOf = (type: string): string => type.replaceAll(/ as \w+/g, "");

const hasColumn = (columns: readonly ColumnDefinition[], { name, sqlType }: ColumnDefinition): boolean =>
  columns.some((each) => each.name === name && each.sqlType === sqlType);
