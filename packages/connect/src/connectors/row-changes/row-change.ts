/**
 * What records mean for a table: a row to store, a row to delete, or nothing.
 *
 * Debezium's envelope is taken as it is. Any other value that is an object is a row itself, and a missing value deletes
 * the row of its key.
 */
import { type Data, RecordRefused, type Schema, type SinkRecord } from "../../connector/index.ts";
import { truncateHeader } from "../../connector/truncate-header.ts";

export interface Value {
  readonly value: unknown;
  readonly schema: Schema | undefined;
  /** The SQL type in the source database, if the record names it. */
  readonly sourceType: string | undefined;
}

export type Row = ReadonlyMap<string, Value>;

export interface RowChange {
  /** "schema.table" in the source database; undefined for other records. */
  readonly source: { readonly schema: string; readonly table: string } | undefined;
  readonly topic: string;
  /** The columns of the key; undefined if the record has none. */
  readonly key: Row | undefined;
  /** Undefined if the row is deleted. */
  readonly row: Row | undefined;
  /** The whole old row of a table without a key. */
  readonly before: Row | undefined;
  /** All rows that the topic had before are deleted. There is no key and no row. */
  readonly isTruncate: boolean;
  /** The record is Debezium's envelope, so its key identifies a row of the source. */
  readonly isEnvelope: boolean;
  readonly record: SinkRecord;
}

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value) && !Buffer.isBuffer(value);

/** Such a key has no name of its own. */
const plainKeyColumn = "key";

/** Throws RecordRefused if the record is no row. */
export function rowChangeOf(record: SinkRecord): RowChange | undefined {
  const { topic, value } = record;
  const key = keyOf(record.key);
  const common = { topic, key, record, source: undefined, before: undefined, isTruncate: false, isEnvelope: false };
  if (value.value === null || value.value === undefined) {
    if (key === undefined && record.headers.some((header) => header.key === truncateHeader))
      return { ...common, row: undefined, isTruncate: true };
    // Behind a delete, or for compaction alone.
    return key === undefined ? undefined : { ...common, row: undefined };
  }
  if (!isObject(value.value)) throw new RecordRefused(record, "the value is no object, so it has no columns");
  if (!isEnvelope(value.value)) return { ...common, row: rowOf(value.value, value.schema) };
  const { before, after, source, op } = value.value;
  if (!operations.has(op)) throw new RecordRefused(record, `the envelope has the unknown operation ${String(op)}`);
  const names = isObject(source) ? source : {};
  const types = typeof names.columns === "string" ? names.columns.split("|") : undefined;
  const envelopeRow = (name: "before" | "after", fields: unknown) =>
    isObject(fields) ? rowOf(fields, fieldSchema(value.schema, name), types) : undefined;
  if (op !== "d" && op !== "t" && !isObject(after)) throw new RecordRefused(record, "the envelope has no row in after");
  return {
    ...common,
    isEnvelope: true,
    isTruncate: op === "t",
    source:
      typeof names.schema === "string" && typeof names.table === "string"
        ? { schema: names.schema, table: names.table }
        : undefined,
    row: op === "d" ? undefined : envelopeRow("after", after),
    before: key === undefined ? envelopeRow("before", before) : undefined,
  };
}

const operations: ReadonlySet<unknown> = new Set(["r", "c", "u", "d", "t"]);

const isEnvelope = (value: Fields): boolean => "op" in value && "after" in value && "source" in value;

function keyOf({ value, schema }: Data): Row | undefined {
  if (value === null || value === undefined) return undefined;
  return rowOf(isObject(value) ? value : { [plainKeyColumn]: value }, isObject(value) ? schema : undefined);
}

const fieldSchema = (schema: Schema | undefined, name: string): Schema | undefined =>
  schema?.fields?.find(({ field }) => field === name);

function rowOf(fields: Fields, schema: Schema | undefined, types?: readonly string[]): Row {
  const entries = Object.entries(fields);
  // A transform has added or removed columns, so the positions of the types are wrong.
  const known = types?.length === entries.length ? types : undefined;
  return new Map(
    entries.map(([name, value], index) => [
      name,
      { value, schema: fieldSchema(schema, name), sourceType: known?.[index] },
    ]),
  );
}
