/**
 * A table as the binlog describes it at the time of a change.
 *
 * The library skips which columns are nullable, and assigns collations as MySQL does. So these two are read here from the
 * event's bytes, and the library gets the corrected ones before it decodes the rows.
 */
import type { TableMapEvent } from "@vlasky/zongji";
import type { Row } from "../records/change-records.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import type { MysqlServerFlavor } from "../settings.ts";
import { BinlogEventBodyReader } from "./body-reader.ts";
import type { CharacterSets, CharsetDecoder } from "./character-sets.ts";
import type { TableName } from "./statements.ts";

export interface BinlogTable extends TableName {
  /** Undefined without binlog_row_metadata=FULL. */
  readonly columns: readonly MysqlColumn[] | undefined;
}

export const [vectorType, blobType] = [242, 252];
const [jsonType, enumType, setType, geometryType] = [245, 247, 248, 255];
/** Compressed, variable and fixed strings, and blobs. Unlike MySQL, MariaDB counts geometry, too. */
const stringTypes = [15, 140, 141, 249, 250, 251, blobType, 253, 254];
const characterTypes: Readonly<Record<MysqlServerFlavor, ReadonlySet<number>>> = {
  mariadb: new Set([...stringTypes, geometryType]),
  mysql: new Set(stringTypes),
};
const [defaultCharset, columnCharset, columnNames, enumDefaultCharset, enumColumnCharset] = [2, 3, 4, 10, 11];
const tableIdAndFlagsBytes = 8;
const utf8Collation = 45;

type Correction = (value: unknown) => unknown;

export class BinlogTableMap {
  readonly table: BinlogTable;
  /** The event without its header and checksum. */
  readonly body: Buffer;
  readonly #collations: readonly (number | undefined)[];
  readonly #byteColumns: readonly number[];
  /** For the labels of enum and set, which the library gets as UTF-8. */
  readonly #labelDecodings: readonly (CharsetDecoder | undefined)[];
  /** The library's text of binary JSON differs from the server's, so the bytes are kept. */
  readonly #jsonColumns: readonly number[];
  readonly #corrections: readonly (readonly [string, Correction])[];

  constructor(event: TableMapEvent, body: Buffer, characterSets: CharacterSets, flavor: MysqlServerFlavor) {
    const { nullable, types, fields } = readTableMapHead(body);
    const collations = collationsOf(fields, event.columnTypes, flavor);
    const sets = collations.map((id) => {
      if (id !== undefined && !characterSets.has(id)) throw new Error(`The binlog has the unknown collation ${id}.`);
      return id === undefined ? undefined : characterSets.get(id);
    });
    const decodings = sets.map((set, at) => (isLabel(event.columnTypes[at]) ? undefined : set?.decode));
    this.body = Buffer.from(body);
    this.#labelDecodings = sets.map((set, at) => (isLabel(event.columnTypes[at]) ? set?.decode : undefined));
    this.#collations = sets.map((set, at) => (this.#labelDecodings[at] ? utf8Collation : set?.firstCollation));
    this.#byteColumns = decodings.flatMap((each, at) => (each === undefined ? [] : [at]));
    this.#jsonColumns = [...types.keys()].filter((at) => flavor === "mysql" && types[at] === jsonType);
    this.prepare(event);
    const columns = event.hasSelfDescribingMetadata() ? columnsOf(event, types, nullable) : undefined;
    this.table = { database: event.schemaName, table: event.tableName, columns };
    this.#corrections = (columns ?? []).flatMap(({ name, type }, at) => {
      const correction = correctionOf(type.text, decodings[at], flavor);
      return correction === undefined ? [] : [[name, correction] as const];
    });
  }

  /** The library decodes the following rows by what it has stored for this event. */
  prepare(event: TableMapEvent): void {
    const stored = event.tableMap[event.tableId];
    if (stored === undefined || !event.hasSelfDescribingMetadata()) return;
    Object.assign(event, { _columnCharsetIds: this.#collations });
    const { _enumSetValues: labels = [] } = event as { readonly _enumSetValues?: (Buffer[] | undefined)[] };
    for (const [at, decode] of this.#labelDecodings.entries())
      if (decode) labels[at] = labels[at]?.map((label) => Buffer.from(decode(label.toString("latin1"))));
    // For the time formats before MariaDB 10.1, the library takes the columns from the catalog.
    if (!event.hasAmbiguousTemporalColumns()) Object.assign(stored, { columnSchemas: event.buildColumnSchemas() });
    event.updateColumnInfo();
    for (const at of this.#byteColumns) Object.assign(stored.columns?.[at] ?? {}, { charset: "binary" });
    for (const at of this.#jsonColumns) Object.assign(stored.columns?.[at] ?? {}, { type: blobType, charset: null });
  }

  /** Changes the values of a decoded row to those that a query returns. */
  corrected(row: Record<string, unknown>): Row {
    for (const [name, correct] of this.#corrections) if (row[name] !== null) row[name] = correct(row[name]);
    return row;
  }
}

const isLabel = (type: number | undefined): boolean => type === enumType || type === setType;

function columnsOf(event: TableMapEvent, types: Buffer, nullable: Buffer): MysqlColumn[] {
  const stored = event.tableMap[event.tableId]?.columnSchemas;
  return event.buildColumnSchemas().map(({ COLUMN_NAME: name, COLUMN_TYPE: text, ENUM_VALUES, SET_VALUES }, at) => ({
    name,
    type: {
      text:
        types[at] === vectorType ? "vector" : /^(?:date)?time/.test(text) ? (stored?.[at]?.COLUMN_TYPE ?? text) : text,
      labels: ENUM_VALUES ?? SET_VALUES ?? [],
    },
    isNullable: (nullable.readUInt8(at >> 3) & (1 << (at % 8))) !== 0,
    keyPosition: event.primaryKey?.indexOf(at) ?? -1,
  }));
}

function correctionOf(
  type: string,
  decode: CharsetDecoder | undefined,
  flavor: MysqlServerFlavor,
): Correction | undefined {
  if (decode !== undefined) return (value) => decode(String(value));
  // MariaDB's queries return a negative zero without its sign.
  if (flavor === "mariadb" && /^(?:float|double)/.test(type)) return (value) => (value === 0 ? 0 : value);
  // Without strict mode, an invalid label is stored as the empty text.
  if (type.startsWith("enum")) return (value) => value ?? "";
  // The server writes no comma after an empty label that comes first.
  if (type.startsWith("set")) return (value) => String(value).replace(/^,/, "");
  return /^time\b/.test(type) ? (value) => carried(String(value)) : undefined;
}

/** The library decodes -01:00:00 as -00:63:64. */
function carried(time: string): string {
  const [, hours, minutes, fraction] = /^-(\d+):(\d\d):64(.*)$/.exec(time) ?? [];
  if (hours === undefined) return time;
  const parts = minutes === "63" ? [Number(hours) + 1, 0] : [Number(hours), Number(minutes) + 1];
  return `-${parts.map((part) => String(part).padStart(2, "0")).join(":")}:00${fraction}`;
}

interface TableMapHead {
  readonly table: TableName;
  /** A part of the body, with a byte for each column. */
  readonly types: Buffer;
  /** A bit for each column. */
  readonly nullable: Buffer;
  /** The optional metadata, by their codes. */
  readonly fields: ReadonlyMap<number, Buffer>;
  readonly hasColumnNames: boolean;
}

export function readTableMapHead(body: Buffer): TableMapHead {
  const reader = new BinlogEventBodyReader(body, tableIdAndFlagsBytes);
  // The names end with a zero.
  const name = (): string =>
    reader
      .bytes(reader.byte() + 1)
      .toString()
      .slice(0, -1);
  const table = { database: name(), table: name() };
  const types = reader.bytes(reader.number());
  // The parameters of the types.
  reader.bytes(reader.number());
  const nullable = reader.bytes(Math.ceil(types.length / 8));
  const fields = new Map<number, Buffer>();
  while (!reader.hasEnded) fields.set(reader.byte(), reader.bytes(reader.number()));
  return { table, types, nullable, fields, hasColumnNames: fields.has(columnNames) };
}

function collationsOf(
  fields: TableMapHead["fields"],
  types: readonly number[],
  flavor: MysqlServerFlavor,
): (number | undefined)[] {
  const collations: (number | undefined)[] = types.map(() => undefined);
  for (const [field, bytes] of fields) {
    const reader = new BinlogEventBodyReader(bytes, 0);
    const isOfLabels = field === enumDefaultCharset || field === enumColumnCharset;
    const columns = types.flatMap((type, each) =>
      (isOfLabels ? isLabel(type) : characterTypes[flavor].has(type)) ? each : [],
    );
    if (field === columnCharset || field === enumColumnCharset)
      for (const each of columns) collations[each] = reader.number();
    else if (field === defaultCharset || field === enumDefaultCharset) {
      const common = reader.number();
      const exceptions = new Map<number, number>();
      while (!reader.hasEnded) exceptions.set(reader.number(), reader.number());
      for (const [index, each] of columns.entries()) collations[each] = exceptions.get(index) ?? common;
    }
  }
  return collations;
}
