/**
 * Keeps the fields of a change event for which a stored table has no column yet. A database adds a column some time
 * before the deploy tells SQL, and the events in between already have the new field. The column's type is not known
 * then, so each such field is kept in its row as a small change event of its own. `column-fill.ts` reads it later with
 * the decoder of all other records.
 */

import {
  type Field,
  isPlainObject,
  parseExactJson,
  placeholderPredicate,
  printJson,
  printTypesHeader,
  type RecordTypes,
  typesHeaderName,
} from "@samsa/values";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { DataSource, SourceColumn } from "../../../language/sources/source.ts";
import { withNamesOfFields } from "../../../storage/formats/change-events/renamed-columns.ts";
import { observeScales } from "../../records/record-scales.ts";
import { createRowReader, memoizeByTypesHeader } from "../../records/row-reader.ts";
import { hasChangedKey, type SourceRecord } from "../../records/source-changes.ts";

/** A tuple, because it is stored as a value of its row. */
export type KeptField = readonly [
  /** The field's name and its former names, in upper case. */
  names: readonly string[],
  event: string,
  /** The event's header `samsa.types`. */
  types: string | null,
  /** The event omits a large value, which the key's previous row has. */
  isUnchanged: boolean,
];

export const namesOf = ([names]: KeptField): readonly string[] => names;
export const omitsValue = ([, , , isUnchanged]: KeptField): boolean => isUnchanged;

export interface FieldValue {
  readonly value: SqlValue;
  /** The decimal places of a numeric. */
  readonly scale: SqlValue;
  readonly state: "read" | "missing" | "bad";
  /** A message for each way in which the value did not arrive unchanged. */
  readonly losses: readonly string[];
}

const none: readonly never[] = [];
const upperCase = (name: string): string => name.toUpperCase();

/** Returns the function that finds the fields to keep in a record with a row. Omitted columns can be secrets. */
export function createFieldKeeper(table: DataSource): (record: SourceRecord) => readonly KeptField[] {
  const unwanted = [...(table.omittedColumns ?? []), ...(table.formerColumns?.keys() ?? [])];
  const keeperFor = memoizeByTypesHeader(table, (types): ((record: SourceRecord) => readonly KeptField[]) => {
    const known = new Set(
      [...withNamesOfFields(table.columns, types).map(({ name }) => name), ...unwanted].map(upperCase),
    );
    const fields = types?.value?.kind === "struct" ? types.value.fields : undefined;
    if (fields?.every(({ name }) => known.has(upperCase(name)))) return () => none;
    const headers = new Map(fields?.map((field) => [field.name, printHeaderOf(field, types as RecordTypes)]));
    const isPlaceholder = placeholderPredicate(types?.placeholder);
    return (record) => {
      const { schema, after } = parseEvent(record.value as Uint8Array);
      return Object.entries(after).flatMap(([name, value]): KeptField[] => {
        if (known.has(upperCase(name))) return [];
        const names = [name, ...(types?.formerNames?.get(name) ?? [])].map(upperCase);
        const isUnchanged = isPlaceholder(value) && !hasChangedKey(record.headers);
        return [[names, printEvent({ [name]: value }, schema), headers.get(name) ?? null, isUnchanged]];
      });
    };
  });
  return (record) => keeperFor(record.headers)(record);
}

/** Returns the function that reads this column of the table from a kept field, or else from an event without fields. */
export function createFieldReader(table: DataSource, column: SourceColumn): (field?: KeptField) => FieldValue {
  const { source, scales, begin } = observeScales({ ...table, columns: [column] });
  const reader = createRowReader(source, undefined, true);
  return ([, event, types] = [none, printEvent({}, undefined), null, false]) => {
    const bytes = Buffer.from(event);
    begin(bytes);
    const [value = null] = reader.read(null, bytes, types === null ? none : [{ key: typesHeaderName, value: types }]);
    const { fits, failed, unchanged, losses } = reader.notes;
    const fit = fits?.[0]?.state;
    if (unchanged.length > 0)
      losses.add(
        `${column.name} is NULL: the change event omits this unchanged large value, and no earlier row has it.`,
      );
    const state = fit === "missing" ? fit : fit === "unfit" || failed.length > 0 ? "bad" : "read";
    return { value, scale: scales[0] ?? null, state, losses: [...losses] };
  };
}

/** Kafka Connect's JsonConverter can write `{ schema, payload }`. The numbers keep their text, with trailing zeros. */
function parseEvent(bytes: Uint8Array): { readonly schema: unknown; readonly after: object } {
  const json = parseExactJson(bytes, "text") as Record<string, unknown>;
  const { after } = isPlainObject(json.payload) ? json.payload : json;
  return { schema: json.schema ?? undefined, after: isPlainObject(after) ? after : {} };
}

function printEvent(after: object, schema: unknown): string {
  const payload = { op: "c", source: {}, after };
  return printJson(schema === undefined ? payload : { schema, payload });
}

function printHeaderOf(field: Field, { topic, envelope, placeholder, formerNames }: RecordTypes): string {
  const former = formerNames?.get(field.name);
  const value = { kind: "struct", fields: [field] } as const;
  return printTypesHeader({
    topic,
    envelope,
    value,
    placeholder,
    formerNames: former && new Map([[field.name, former]]),
  });
}
