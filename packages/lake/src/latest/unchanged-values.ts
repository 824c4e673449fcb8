/**
 * PostgreSQL leaves large values that an update has not changed out of its log, and change records have a placeholder for
 * them. A table with the latest rows takes these values from the key's previous record or row.
 */
import { type Cell, isRecordColumn, isSupported, recordColumns } from "../columns/column.ts";
import { type DecodedRecord, Unfit } from "../columns/decoded-record.ts";
import { exactText } from "../exact-json.ts";
import { sizeOfCell } from "../files/parquet-file.ts";
import { readParquetParts } from "../files/read-parquet.ts";
import { currentSchema, type TableMetadata } from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";
import type { KeyIndex } from "./key-index.ts";
import { hasPlaceholder, rowIn, withPrevious } from "./placeholders.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface LatestTable {
  readonly warehouse: Warehouse;
  readonly metadata: TableMetadata;
  /** It must have followed the metadata. */
  readonly index: KeyIndex;
}

/** Small records can stand for large rows. This limits the previous values of one commit. */
const unchangedBytesMax = 64 * 1024 * 1024;
/** The record of a row whose primary key has changed has the old key in this header. */
const oldKeyHeader = "__debezium.oldkey";
const unfitColumn = recordColumns[5];

/**
 * Returns the records with the previous values. With `isLimited`, resolves to undefined if these are too large for one
 * commit. Rejects with `ObjectStoreError`.
 */
export async function withUnchangedValues(
  table: LatestTable,
  records: readonly DecodedRecord[],
  { isLimited }: { readonly isLimited: boolean },
): Promise<readonly DecodedRecord[] | undefined> {
  const incomplete = incompleteRecords(records);
  if (incomplete.size === 0) return records;
  const bytesMax = isLimited ? unchangedBytesMax : Number.POSITIVE_INFINITY;
  const keys = new Set(Array.from(incomplete.keys(), previousKey));
  const previous = await storedRows(table, { keys, names: new Set([...incomplete.values()].flat()), bytesMax });
  if (previous === undefined) return undefined;
  const completed: DecodedRecord[] = [];
  let bytes = 0;
  for (const record of records) {
    const before = incomplete.has(record) ? previous.get(previousKey(record)) : undefined;
    const values = (incomplete.get(record) ?? []).map((name) => {
      const value = withPrevious(record.fields?.[name], before?.[name]);
      bytes += sizeOf(value);
      return [name, value] as const;
    });
    if (bytes > bytesMax) return undefined;
    const fields = values.length === 0 ? record.fields : { ...record.fields, ...Object.fromEntries(values) };
    completed.push(values.length === 0 ? record : { ...record, fields });
    // The old key of a row is deleted before the record with its new key comes.
    if (record.key !== null && fields !== undefined && fields.after !== null) previous.set(record.key, fields);
  }
  return completed;
}

/** Returns the names of the fields with placeholders, for each record with a key that has some. */
function incompleteRecords(records: readonly DecodedRecord[]): ReadonlyMap<DecodedRecord, readonly string[]> {
  const incomplete = new Map<DecodedRecord, readonly string[]>();
  for (const record of records) {
    if (record.key === null) continue;
    for (const name in record.fields)
      if (hasPlaceholder(record.fields[name])) incomplete.set(record, [...(incomplete.get(record) ?? []), name]);
  }
  return incomplete;
}

function previousKey({ key, headers }: DecodedRecord): string {
  const oldKey = headers?.includes(oldKeyHeader) === true ? rowIn(headers)?.[oldKeyHeader] : undefined;
  return typeof oldKey === "string" ? oldKey : (key ?? "");
}

function sizeOf(value: unknown): number {
  const plain = value instanceof Unfit ? value.value : value;
  if (typeof plain !== "object" || ArrayBuffer.isView(plain)) return sizeOfCell(plain as Cell);
  try {
    return exactText(plain).length;
  } catch {
    // It is nested too deeply for a column.
    return 0;
  }
}

interface RowQuery {
  readonly keys: ReadonlySet<string>;
  readonly names: ReadonlySet<string>;
  readonly bytesMax: number;
}

/** Returns these fields of the keys' rows; undefined if they are too large. */
async function storedRows(
  { warehouse, metadata, index }: LatestTable,
  { keys, names, bytesMax }: RowQuery,
): Promise<Map<string, Fields> | undefined> {
  const own = currentSchema(metadata).fields.filter(
    (column) => names.has(column.name) && isSupported(column) && !isRecordColumn(column),
  );
  const found = [...keys].flatMap((key) => {
    const row = index.find(key);
    return row === undefined ? [] : [{ key, ...row }];
  });
  const rows = new Map<string, Fields>();
  let bytes = 0;
  for (const [path, ofFile] of Map.groupBy(found, (row) => row.path)) {
    let first = 0;
    for await (const [unfit = [], ...cells] of readParquetParts(await warehouse.read(path), [unfitColumn, ...own])) {
      for (const { key, position } of ofFile.filter(
        (row) => row.position >= first && row.position < first + unfit.length,
      )) {
        const row = position - first;
        const fields = new Map<string, unknown>([...names].map((name) => [name, null]));
        for (const [column, { name }] of own.entries()) fields.set(name, cells[column]?.[row] ?? null);
        for (const [name, value] of Object.entries(rowIn(unfit[row]) ?? {}))
          if (names.has(name)) fields.set(name, new Unfit(value));
        for (const value of fields.values()) bytes += sizeOf(value);
        if (bytes > bytesMax) return undefined;
        rows.set(key, Object.fromEntries(fields));
      }
      first += unfit.length;
    }
  }
  return rows;
}
