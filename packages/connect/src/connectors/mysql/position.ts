/**
 * Where reading continues, as an offset in Kafka: behind the last whole transaction, and the number of rows that are
 * already written of the next one, since the server sends a transaction only as a whole. Debezium's fields have the same
 * names, so it can continue behind a whole transaction, and the other way round.
 */
import type { SourceOffset } from "../../connector/index.ts";
import { emptyGtidSet, normalizeGtidSet } from "./gtids.ts";

export interface BinlogPosition {
  readonly file: string;
  readonly pos: number;
  /** Empty if they are unknown. */
  readonly gtids: string;
}

/** An XA transaction that is neither committed nor rolled back, with the position before its rows. */
export interface PreparedXaTransaction extends BinlogPosition {
  readonly xid: string;
  readonly gtid: string;
}

/** A file of the binlog that was current when the connector started. */
export interface BinlogIdentity {
  readonly serverId: number;
  readonly file: string;
  readonly createdMs: number;
  /** The UUID of a Galera cluster, which all its nodes share. */
  readonly cluster?: string | undefined;
  /** MySQL's `server_uuid`. */
  readonly uuid?: string;
}

export interface MysqlSourcePosition extends BinlogPosition {
  readonly identity?: BinlogIdentity;
  /** Rows of the next transaction, also those that are rolled back or of tables that are not read. */
  readonly rows: number;
  /** The transaction of `rows`. After a failover, another one can be the next. Debezium and earlier versions store none. */
  readonly gtidOfRows?: string | undefined;
  /** In Debezium's offsets: events of the next transaction, after which `rows` begins to count. */
  readonly events?: number | undefined;
  /** `rows` as Debezium counts them. It is only written, because a replica can divide a transaction into other events. */
  readonly forDebezium?: { readonly event: number; readonly row: number } | undefined;
  readonly prepared: readonly PreparedXaTransaction[];
  /** Debezium or an earlier version has read up to an earlier position. They write XA transactions at XA PREPARE. */
  readonly isTakenOver: boolean;
  /** The tables whose snapshot is not complete. */
  readonly unfinished: readonly string[];
  /** Those of `unfinished` of which rows are written. */
  readonly begun: readonly string[];
  /** Those of `begun` whose topics have all rows, with their only outdated columns in upper case. */
  readonly outdatedColumns?: Readonly<Record<string, readonly string[]>>;
  /** The tables whose next snapshot begins with a truncate record, because their keys have changed. */
  readonly rekeyed?: readonly string[];
  /** The tables whose next snapshot ends with deletions for the rows that it lacks. */
  readonly replaced?: readonly string[];
  /** Until this time of the wall clock, the tables of `replaced` wait for their snapshot. */
  readonly replacementDueMs?: number;
  /** The topics have the changes of foreign keys. Debezium and earlier versions leave them out. */
  readonly hasCascades?: boolean;
  /** The primary key up to which the rows are written, in a table of `begun` or for the request with this id. */
  readonly lastKey?:
    | { readonly table: string; readonly values: readonly string[]; readonly request?: string }
    | undefined;
}

export interface StoredBinlogPosition {
  readonly position: MysqlSourcePosition;
  /** The offset is Debezium's or that of an earlier version, which have no lists of tables. */
  readonly isForeign: boolean;
  readonly isInSnapshot: boolean;
}

export const resetOffsetsHint =
  "To read all rows again, stop the connector, reset its offsets, and resume it: samsa connect stop, samsa connect offsets --reset, samsa connect resume.";

export function initialBinlogPosition({ file, pos, gtids }: BinlogPosition): MysqlSourcePosition {
  return { file, pos, gtids, rows: 0, prepared: [], isTakenOver: false, unfinished: [], begun: [] };
}

export function sourceOffsetToBinlogPosition(offset: SourceOffset | undefined): StoredBinlogPosition | undefined {
  if (offset === undefined || typeof offset.file !== "string" || typeof offset.pos !== "number") return undefined;
  const { file, pos, gtids, snapshot, snapshot_completed: isRead, samsa_rows: rows, event, row } = offset;
  const isInSnapshot = snapshot !== undefined && snapshot !== null && isRead !== true;
  const isForeign = offset.samsa_prepared === undefined;
  const position: MysqlSourcePosition = {
    file,
    pos,
    gtids: typeof gtids === "string" ? gtids || (isForeign ? "" : emptyGtidSet) : "",
    ...(typeof event === "number" && rows === undefined
      ? { rows: Number(row ?? 0), events: event }
      : // Older versions of Debezium count no events in a compressed transaction.
        { rows: Number(rows ?? row ?? 0) }),
    ...(typeof offset.samsa_gtid === "string" ? { gtidOfRows: offset.samsa_gtid } : {}),
    ...(typeof offset.samsa_binlog === "string" ? { identity: JSON.parse(offset.samsa_binlog) as BinlogIdentity } : {}),
    prepared: listIn(offset.samsa_prepared),
    isTakenOver: isForeign ? !isInSnapshot : offset.samsa_taken_over === true,
    unfinished: listIn(offset.samsa_unfinished),
    begun: listIn(offset.samsa_begun),
    ...(typeof offset.samsa_last_key === "string" && { lastKey: JSON.parse(offset.samsa_last_key) }),
    ...(typeof offset.samsa_outdated === "string" && { outdatedColumns: JSON.parse(offset.samsa_outdated) }),
    ...(offset.samsa_rekeyed !== undefined && { rekeyed: listIn<string>(offset.samsa_rekeyed) }),
    ...(offset.samsa_replaced !== undefined && { replaced: listIn<string>(offset.samsa_replaced) }),
    ...(typeof offset.samsa_replacement_due === "number" && { replacementDueMs: offset.samsa_replacement_due }),
    ...(offset.samsa_cascades === true && { hasCascades: true }),
  };
  return { position, isForeign, isInSnapshot };
}

/** Samsa's offsets have `transaction_id` and no `server_id`. Older versions of Debezium write both. */
export const isOffsetWrittenByDebezium = (offset: SourceOffset | undefined): boolean =>
  offset !== undefined && (offset.transaction_id === undefined || offset.server_id !== undefined);

/** Kafka Connect allows no lists in offsets, so they are JSON texts. */
function listIn<Item>(text: unknown): readonly Item[] {
  return typeof text === "string" ? (JSON.parse(text) as Item[]) : [];
}

export function binlogPositionToSourceOffset(position: MysqlSourcePosition, timestampMs: number): SourceOffset {
  const { file, pos, gtids, rows, events, prepared, isTakenOver, unfinished, begun, identity } = position;
  const snapshot = { snapshot: "INITIAL", snapshot_completed: false };
  const tables = { samsa_unfinished: JSON.stringify(unfinished), samsa_begun: JSON.stringify(begun) };
  const within = events === undefined ? { samsa_rows: rows, ...position.forDebezium } : { event: events, row: rows };
  return {
    transaction_id: null,
    ts_sec: Math.floor(timestampMs / 1000),
    file,
    pos,
    ...(gtids === "" ? {} : { gtids: gtids === emptyGtidSet ? "" : gtids }),
    ...(rows === 0 && events === undefined ? {} : within),
    ...(position.gtidOfRows ? { samsa_gtid: position.gtidOfRows } : {}),
    samsa_prepared: JSON.stringify(prepared),
    ...(identity === undefined ? {} : { samsa_binlog: JSON.stringify(identity) }),
    ...(Object.keys(position.outdatedColumns ?? {}).length > 0 && {
      samsa_outdated: JSON.stringify(position.outdatedColumns),
    }),
    ...(position.rekeyed?.length ? { samsa_rekeyed: JSON.stringify(position.rekeyed) } : {}),
    ...(position.replaced?.length ? { samsa_replaced: JSON.stringify(position.replaced) } : {}),
    ...(position.replacementDueMs === undefined ? {} : { samsa_replacement_due: position.replacementDueMs }),
    ...(position.hasCascades ? { samsa_cascades: true } : {}),
    ...(position.lastKey?.request || begun.includes(position.lastKey?.table ?? "")
      ? { samsa_last_key: JSON.stringify(position.lastKey) }
      : {}),
    ...(isTakenOver ? { samsa_taken_over: true } : {}),
    ...(unfinished.length === 0 ? {} : { ...snapshot, ...tables }),
  };
}

/** Whether the positions are behind the same transactions, on whichever servers. */
export function isSameBinlogPosition(a: BinlogPosition, b: BinlogPosition): boolean {
  if (a.gtids === "" || b.gtids === "") return a.file === b.file && a.pos === b.pos;
  return normalizeGtidSet(a.gtids) === normalizeGtidSet(b.gtids);
}

export const binlogFileNumber = (file: string): number => Number(file.slice(file.lastIndexOf(".") + 1));

/** Compares two positions of the same server. */
export function isAtOrAfterPosition(a: BinlogPosition, b: BinlogPosition): boolean {
  return (binlogFileNumber(a.file) - binlogFileNumber(b.file) || a.pos - b.pos) >= 0;
}
