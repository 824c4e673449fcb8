/**
 * A table as the binlog describes it at the time of a change.
 *
 * The library skips which columns are nullable, and assigns collations as MySQL does. So these two are read here from the
 * event's bytes, and the library gets the corrected ones before it decodes the rows.
 */
import type { TableMapEvent } from "@vlasky/zongji";
import type { Row } from "../records/change-records.ts";
import type { Column } from "../records/table-shape.ts";
import type { TableName } from "./statements.ts";

export interface CharacterSet {
  /** The lowest id of its collations, which is the same in MySQL. */
  readonly firstCollation: number;
  /** The character of each byte; undefined if characters can have several bytes. */
  readonly characters: string | undefined;
}

/** By the ids of their collations. */
export type CharacterSets = ReadonlyMap<number, CharacterSet>;

export interface BinlogTable extends TableName {
  /** Undefined without binlog_row_metadata=FULL. */
  readonly columns: readonly Column[] | undefined;
}

const [enumType, setType, geometryType] = [247, 248, 255];
/** Compressed, variable and fixed strings, and blobs. Unlike MySQL, MariaDB counts geometry, too. */
const characterTypes: ReadonlySet<number> = new Set([15, 140, 141, 249, 250, 251, 252, 253, 254, geometryType]);
const [defaultCharset, columnCharset, enumDefaultCharset, enumColumnCharset] = [2, 3, 10, 11];
const tableIdAndFlagsBytes = 8;

type Correction = (value: unknown) => unknown;

export class TableMap {
  readonly table: BinlogTable;
  /** The event without its header and checksum. */
  readonly body: Buffer;
  readonly #collations: readonly (number | undefined)[];
  readonly #byteColumns: readonly number[];
  readonly #corrections: readonly (readonly [string, Correction])[];

  constructor(event: TableMapEvent, body: Buffer, characterSets: CharacterSets) {
    const { nullable, collations } = readMetadata(body, event.columnTypes);
    const sets = collations.map((id) => {
      if (id !== undefined && !characterSets.has(id)) throw new Error(`The binlog has the unknown collation ${id}.`);
      return id === undefined ? undefined : characterSets.get(id);
    });
    const characters = sets.map((set, at) => (isLabel(event.columnTypes[at]) ? undefined : set?.characters));
    this.body = Buffer.from(body);
    this.#collations = sets.map((set) => set?.firstCollation);
    this.#byteColumns = characters.flatMap((each, at) => (each === undefined ? [] : [at]));
    this.prepare(event);
    const columns = event.hasSelfDescribingMetadata() ? columnsOf(event, nullable) : undefined;
    this.table = { database: event.schemaName, table: event.tableName, columns };
    this.#corrections = (columns ?? []).flatMap(({ name, type }, at) => {
      const correction = correctionOf(type.text, characters[at]);
      return correction === undefined ? [] : [[name, correction] as const];
    });
  }

  /** The library decodes the following rows by what it has stored for this event. */
  prepare(event: TableMapEvent): void {
    const stored = event.tableMap[event.tableId];
    if (stored === undefined || !event.hasSelfDescribingMetadata()) return;
    Object.assign(event, { _columnCharsetIds: this.#collations });
    // For the time formats before MariaDB 10.1, the library takes the columns from the catalog.
    if (!event.hasAmbiguousTemporalColumns()) Object.assign(stored, { columnSchemas: event.buildColumnSchemas() });
    event.updateColumnInfo();
    for (const at of this.#byteColumns) Object.assign(stored.columns?.[at] ?? {}, { charset: "binary" });
  }

  /** Changes the values of a decoded row to those that a query returns. */
  corrected(row: Record<string, unknown>): Row {
    for (const [name, correct] of this.#corrections) if (row[name] !== null) row[name] = correct(row[name]);
    return row;
  }
}

const isLabel = (type: number | undefined): boolean => type === enumType || type === setType;

function columnsOf(event: TableMapEvent, nullable: readonly boolean[]): Column[] {
  const stored = event.tableMap[event.tableId]?.columnSchemas;
  return event.buildColumnSchemas().map(({ COLUMN_NAME: name, COLUMN_TYPE: text, ENUM_VALUES, SET_VALUES }, at) => ({
    name,
    type: {
      text: /^(?:date)?time/.test(text) ? (stored?.[at]?.COLUMN_TYPE ?? text) : text,
      labels: ENUM_VALUES ?? SET_VALUES ?? [],
    },
    isNullable: nullable[at] ?? true,
    keyPosition: event.primaryKey?.indexOf(at) ?? -1,
  }));
}

function correctionOf(type: string, characters: string | undefined): Correction | undefined {
  // The server's characters differ from the library's, such as for five bytes of latin1.
  if (characters !== undefined)
    return (value) => String(value).replaceAll(/[^ 0-9A-Za-z]/g, (byte) => characters.charAt(byte.charCodeAt(0)));
  if (type === "year") return (value) => (value === 1900 ? 0 : value);
  // Without strict mode, an invalid label is stored as the empty text.
  if (type.startsWith("enum")) return (value) => value ?? "";
  return /^time\b/.test(type) ? (value) => carried(String(value)) : undefined;
}

/** The library decodes -01:00:00 as -00:63:64. */
function carried(time: string): string {
  const [, hours, minutes, fraction] = /^-(\d+):(\d\d):64(.*)$/.exec(time) ?? [];
  if (hours === undefined) return time;
  const parts = minutes === "63" ? [Number(hours) + 1, 0] : [Number(hours), Number(minutes) + 1];
  return `-${parts.map((part) => String(part).padStart(2, "0")).join(":")}:00${fraction}`;
}

function readMetadata(
  body: Buffer,
  types: readonly number[],
): { readonly nullable: readonly boolean[]; readonly collations: readonly (number | undefined)[] } {
  let at = tableIdAndFlagsBytes;
  const skip = (bytes: number): number => {
    at += bytes;
    return at - bytes;
  };
  const number = (): number => {
    const first = body.readUInt8(skip(1));
    const bytes = first === 252 ? 2 : 3;
    return first < 251 ? first : body.readUIntLE(skip(bytes), bytes);
  };
  // The names of the database and the table end with a zero. The types and their parameters follow.
  for (let name = 0; name < 2; name++) skip(body.readUInt8(skip(1)) + 1);
  for (let list = 0; list < 2; list++) skip(number());
  const bitmap = skip(Math.ceil(types.length / 8));
  const nullable = types.map((_, column) => (body.readUInt8(bitmap + (column >> 3)) & (1 << (column % 8))) !== 0);
  const collations: (number | undefined)[] = types.map(() => undefined);
  while (at < body.length) {
    const field = body.readUInt8(skip(1));
    const end = number() + at;
    const isOfLabels = field === enumDefaultCharset || field === enumColumnCharset;
    const columns = types.flatMap((type, each) =>
      (isOfLabels ? isLabel(type) : characterTypes.has(type)) ? each : [],
    );
    if (field === columnCharset || field === enumColumnCharset) for (const each of columns) collations[each] = number();
    else if (field === defaultCharset || field === enumDefaultCharset) {
      const common = number();
      const exceptions = new Map<number, number>();
      while (at < end) exceptions.set(number(), number());
      for (const [index, each] of columns.entries()) collations[each] = exceptions.get(index) ?? common;
    }
    at = end;
  }
  return { nullable, collations };
}
