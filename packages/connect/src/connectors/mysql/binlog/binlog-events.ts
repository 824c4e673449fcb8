/** The events of the binlog, as far as they matter for rows. An event that is not listed here is unknown. */
import type {
  BinlogEvent as LibraryEvent,
  MariadbGtidEvent,
  QueryEvent,
  RotateEvent,
  TableMapEvent,
} from "@vlasky/zongji";
import type { Row } from "../records/change-records.ts";
import type { MysqlServerFlavor } from "../settings.ts";
import type { CharacterSets } from "./character-sets.ts";
import { type BinlogStatement, parseBinlogStatement, type TableName } from "./statements.ts";
import { type BinlogTable, BinlogTableMap } from "./table-map.ts";

export interface ChangedRow {
  readonly before: Row | null;
  readonly after: Row | null;
}

/** Where a transaction of MySQL was executed. */
export interface TransactionOrigin {
  readonly serverId: number;
  readonly threadId: number | null;
}

export interface RowsEventContent {
  readonly type: "rows";
  readonly table: BinlogTable;
  readonly changes: readonly ChangedRow[];
  /** The rows lack columns, because binlog_row_image was not FULL. */
  readonly isPartial: boolean;
  /** With foreign_key_checks=0, foreign keys change no rows. */
  readonly hasForeignKeyChecks: boolean;
}

type Content =
  | { readonly type: "harmless" | "commit" | "prepare" }
  | { readonly type: "unknown"; readonly code: number }
  | { readonly type: "rotate"; readonly file: string; readonly pos: number }
  /** `isStandalone`: one statement follows, without a commit. `xid`: the id of an XA transaction. */
  | {
      readonly type: "begin";
      readonly gtid: string;
      readonly isStandalone: boolean;
      readonly xid: string | undefined;
      readonly writer?: TransactionOrigin;
    }
  /** `problem` continues "Rows of TABLE". */
  | { readonly type: "undecodable"; readonly table: TableName; readonly problem: string }
  | { readonly type: "statement"; readonly statement: BinlogStatement }
  | RowsEventContent;

/** `end`: the position behind the event. Newer servers write 0 within a transaction. */
export type BinlogEvent = Content & { readonly end: number; readonly timestampMs: number };

/** A packet has a status byte, and then the event's header. */
export const [codeAt, bodyAt] = [5, 20];
const flagsAt = 18;
const threadSpecificFlag = 4;
/** In the body of a rows event. */
const [rowsFlagsAt, noForeignKeyChecksFlag] = [6, 2];

/** The codes are those of MariaDB's `Log_event_type`. */
const harmlessCodes: ReadonlySet<number> = new Set(
  Object.values({
    stop: 3,
    heartbeat: 27,
    ignorable: 28,
    annotateRows: 160,
    checkpoint: 161,
    gtidList: 163,
    encryption: 164,
    // These belong to a following statement, which is checked itself.
    intVariable: 5,
    appendBlock: 9,
    deleteFile: 11,
    random: 13,
    userVariable: 14,
    beginLoad: 17,
  }),
);
const [query, rotate, format, xid, executeLoad, tableMap, xaPrepare, gtid] = [2, 4, 15, 16, 18, 19, 38, 162];
const compressedQuery = 165;
/** In versions 1 and 2, plain and compressed. */
const [insertCodes, updateCodes, deleteCodes] = [0, 1, 2].map((kind) => [23, 30, 166, 169].map((code) => code + kind));
const rowsCodes: ReadonlySet<number | undefined> = new Set([insertCodes, updateCodes, deleteCodes].flat());

export const isRowsEventType = (code: number): boolean => rowsCodes.has(code);

interface RowsEvent {
  readonly tableId: number;
  readonly numberOfColumns: number;
  readonly columns_present_bitmap: Buffer;
  readonly columns_present_bitmap2?: Buffer;
  readonly rows: readonly Record<string, unknown>[];
}

export class BinlogEventDecoder {
  readonly #characterSets: CharacterSets;
  readonly #flavor: MysqlServerFlavor;
  /** By the ids of the tables. */
  readonly #maps = new Map<number, BinlogTableMap>();

  constructor(characterSets: CharacterSets, flavor: MysqlServerFlavor) {
    this.#flavor = flavor;
    this.#characterSets = characterSets;
  }

  /** Must be called before the library decodes the next event. */
  decode(packet: Buffer, event: LibraryEvent): BinlogEvent {
    return { ...this.#contentOf(packet, event), end: event.nextPosition, timestampMs: event.timestamp };
  }

  #contentOf(packet: Buffer, event: LibraryEvent): Content {
    const code = packet.readUInt8(codeAt);
    const body = packet.subarray(bodyAt, bodyAt + event.size);
    switch (code) {
      case rotate:
        return { type: "rotate", file: (event as RotateEvent).binlogName, pos: (event as RotateEvent).position };
      case format:
        this.#maps.clear();
        return { type: "harmless" };
      case gtid:
        return beginOf(event as MariadbGtidEvent);
      case xid:
        return { type: "commit" };
      case xaPrepare:
        return { type: body[0] === 0 ? "prepare" : "commit" };
      case query:
      case compressedQuery:
        return {
          type: "statement",
          statement: queryStatement(event as QueryEvent, packet.readUInt16LE(flagsAt), this.#flavor),
        };
      case executeLoad:
        return { type: "statement", statement: loadStatement(body, this.#flavor) };
      case tableMap:
        this.#learn(event as TableMapEvent, body);
        return { type: "harmless" };
      default:
        if (isRowsEventType(code)) return this.#rowsOf(code, event as unknown as RowsEvent, body);
        return harmlessCodes.has(code) ? { type: "harmless" } : { type: "unknown", code };
    }
  }

  #learn(event: TableMapEvent, body: Buffer): void {
    const known = this.#maps.get(event.tableId);
    if (known?.body.equals(body) === true) known.prepare(event);
    else this.#maps.set(event.tableId, new BinlogTableMap(event, body, this.#characterSets, this.#flavor));
  }

  #rowsOf(code: number, event: RowsEvent, body: Buffer): Content {
    const map = this.#maps.get(event.tableId);
    if (map === undefined)
      throw new Error(`The binlog has rows for the table id ${event.tableId}, but no table map event for it.`);
    const changes = event.rows.map((row): ChangedRow => {
      if (insertCodes?.includes(code)) return { before: null, after: map.corrected(row) };
      if (deleteCodes?.includes(code)) return { before: map.corrected(row), after: null };
      const { before, after } = row as Record<"before" | "after", Record<string, unknown>>;
      return { before: map.corrected(before), after: map.corrected(after) };
    });
    const { columns_present_bitmap: first, columns_present_bitmap2: second = first, numberOfColumns } = event;
    const isPartial = !hasAllBits(first, numberOfColumns) || !hasAllBits(second, numberOfColumns);
    const hasForeignKeyChecks = (body.readUInt16LE(rowsFlagsAt) & noForeignKeyChecksFlag) === 0;
    return { type: "rows", table: map.table, changes, isPartial, hasForeignKeyChecks };
  }
}

function hasAllBits(bitmap: Buffer, count: number): boolean {
  for (let bit = 0; bit < count; bit++) if (((bitmap[bit >> 3] ?? 0) & (1 << (bit % 8))) === 0) return false;
  return true;
}

function beginOf({ gtid, standalone, xidFormatId, xidGtrid, xidBqual }: MariadbGtidEvent): Content {
  const id = xidGtrid && `${xidGtrid.toString("hex")},${xidBqual?.toString("hex")},${xidFormatId}`;
  return { type: "begin", gtid, isStandalone: standalone, xid: id };
}

function queryStatement(event: QueryEvent, flags: number, flavor: MysqlServerFlavor): BinlogStatement {
  const statement = parseBinlogStatement(event.query, event.schema, flavor);
  return statement.type === "truncate" ? { ...statement, mayBeTemporary: (flags & threadSpecificFlag) > 0 } : statement;
}

const loadHeaderBytes = 26;

/** LOAD DATA has the form of a query event with a longer header. */
function loadStatement(body: Buffer, flavor: MysqlServerFlavor): BinlogStatement {
  const database = loadHeaderBytes + body.readUInt16LE(11);
  const end = database + body.readUInt8(8);
  return parseBinlogStatement(body.toString("utf8", end + 1), body.toString("utf8", database, end), flavor);
}
