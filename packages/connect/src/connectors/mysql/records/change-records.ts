/** Makes Debezium's records of changes and of the rows of a snapshot. */

import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import { placeholderPredicate } from "@samsa/values";
import type { SourceRecord } from "../../../connector/index.ts";
import { estimateValueBytes, type FlatStruct, shareStruct } from "../../../connector/values/value-bytes.ts";
import { type snapshotFieldValues, storedPlaceholderDifference } from "../../debezium/envelope-schema.ts";
import type { MysqlServerFlavor } from "../settings.ts";
import type { MysqlTableMapping } from "./table-mapping.ts";

export interface MysqlRecordSettings {
  /** The connector's version. */
  readonly version: string;
  readonly flavor: MysqlServerFlavor;
  readonly prefix: string;
  readonly hasTombstones: boolean;
  /** The values of `op` that get no record. */
  readonly skipped: ReadonlySet<string>;
  readonly batchRecordsMax: number;
  readonly raise: RaiseProblem;
}

export interface ChangeOrigin {
  readonly snapshot: (typeof snapshotFieldValues)[number];
  readonly timestampMs: number;
  readonly serverId: number;
  readonly threadId: number | null;
  readonly gtid: string | null;
  readonly file: string;
  readonly pos: number;
  /** The number of the row in its event. */
  readonly row: number;
}

export type Row = Readonly<Record<string, unknown>>;

const batchBytesMax = 4 * 1024 * 1024;

/** Collects the records of the next batch. */
export class MysqlRecordBuilder {
  readonly #settings: MysqlRecordSettings;
  readonly #nowMs: () => number;
  #records: SourceRecord[] = [];
  #bytes = 0;
  /** The keys that have changed since the running snapshot of a table began. */
  #changed: (Pick<MysqlTableMapping, "database" | "table"> & { readonly keys: Set<string> }) | undefined;
  /** The rows of a snapshot have the same `source`. */
  #snapshot:
    | { readonly shape: MysqlTableMapping; readonly origin: ChangeOrigin; readonly source: FlatStruct }
    | undefined;

  constructor(settings: MysqlRecordSettings, nowMs: () => number) {
    this.#settings = settings;
    this.#nowMs = nowMs;
  }

  /** How full the batch is, from 0 to 1 and above. */
  get fill(): number {
    return Math.max(this.#records.length / this.#settings.batchRecordsMax, this.#bytes / batchBytesMax);
  }

  take(): readonly SourceRecord[] {
    const records = this.#records;
    this.#records = [];
    this.#bytes = 0;
    return records;
  }

  /** Until `endTracking`, rows of this table's snapshot are skipped if a change has outdated them. */
  trackChangedKeys({ database, table }: MysqlTableMapping): ReadonlySet<string> {
    this.#changed = { database, table, keys: new Set() };
    return this.#changed.keys;
  }

  endTracking(): void {
    this.#changed = undefined;
  }

  add(shape: MysqlTableMapping, before: Row | null, after: Row | null, origin: ChangeOrigin): void {
    const old = written(shape, before, this.#settings);
    const row = written(shape, after, this.#settings);
    const operation = old === null ? "c" : row === null ? "d" : "u";
    if (origin.snapshot === "false" && this.#settings.skipped.has(operation)) return;
    if (this.#changed?.table === shape.table && this.#changed.database === shape.database) {
      const { keys } = this.#changed;
      if (origin.snapshot === "false") for (const each of [old, row]) each && keys.add(keyText(shape, each));
      else if (row !== null && keys.size > 0 && keys.has(keyText(shape, row))) return;
    }
    this.#records.push(...this.#of(shape, old, row, origin));
    this.#bytes += estimateValueBytes(old) + estimateValueBytes(row);
  }

  /** Tells sinks to delete all earlier rows of the table. */
  addTruncate(shape: MysqlTableMapping, origin: ChangeOrigin): void {
    this.#records.push(this.ofTruncate(shape, origin));
  }

  ofTruncate(shape: MysqlTableMapping, origin: ChangeOrigin): SourceRecord {
    return { ...this.#record(shape, "t", null, null, origin), key: undefined, isOrdered: true };
  }

  append(records: readonly SourceRecord[]): void {
    this.#records.push(...records);
  }

  /** One record, or two for a deletion, or three for an update that changes the key. */
  #of(shape: MysqlTableMapping, old: Row | null, row: Row | null, origin: ChangeOrigin): SourceRecord[] {
    if (row === null) return old === null ? [] : this.#deletion(shape, old, origin);
    if (old === null) return [this.#record(shape, origin.snapshot === "false" ? "c" : "r", null, row, origin)];
    if (keyText(shape, old) === keyText(shape, row)) return [this.#record(shape, "u", old, row, origin)];
    const header = (key: string, of: Row) => ({ headers: [{ key, ...keyOf(shape, of) }] });
    return [
      ...this.#deletion(shape, old, origin).map((record) => ({ ...record, ...header("__debezium.newkey", row) })),
      { ...this.#record(shape, "c", null, row, origin), ...header("__debezium.oldkey", old) },
    ];
  }

  #deletion(shape: MysqlTableMapping, before: Row, origin: ChangeOrigin): SourceRecord[] {
    const deletion = this.#record(shape, "d", before, null, origin);
    // Without a key, compaction could not use a tombstone.
    if (!this.#settings.hasTombstones || deletion.key === undefined) return [deletion];
    return [deletion, { ...deletion, value: { value: null } }];
  }

  #record(
    shape: MysqlTableMapping,
    op: string,
    before: Row | null,
    after: Row | null,
    origin: ChangeOrigin,
  ): SourceRecord {
    const nowMs = this.#nowMs();
    const source = origin.snapshot === "false" ? this.#source(shape, origin) : this.#snapshotSource(shape, origin);
    const nowNs = BigInt(nowMs) * 1_000_000n;
    const value = { before, after, source, transaction: null, op, ts_ms: nowMs, ts_us: nowMs * 1000, ts_ns: nowNs };
    return {
      topic: shape.topic,
      key: shape.keySchema && keyOf(shape, after ?? before ?? {}),
      isOrdered: shape.keySchema === undefined,
      value: { schema: shape.envelope, value },
    };
  }

  #snapshotSource(shape: MysqlTableMapping, origin: ChangeOrigin): FlatStruct {
    if (this.#snapshot?.origin !== origin || this.#snapshot.shape !== shape)
      this.#snapshot = { shape, origin, source: shareStruct(this.#source(shape, origin)) };
    return this.#snapshot.source;
  }

  #source(shape: MysqlTableMapping, origin: ChangeOrigin): FlatStruct {
    const { version, flavor, prefix } = this.#settings;
    const { timestampMs } = origin;
    const source: Record<string, FlatStruct[string]> = {
      version,
      connector: flavor,
      name: prefix,
      ts_ms: timestampMs,
      snapshot: origin.snapshot,
      db: shape.database,
      sequence: null,
      ts_us: timestampMs * 1000,
      ts_ns: BigInt(timestampMs) * 1_000_000n,
      table: shape.table,
      server_id: origin.serverId,
      gtid: origin.gtid,
      file: origin.file,
      pos: origin.pos,
      row: origin.row,
      thread: origin.threadId,
      query: null,
    };
    if (shape.columnTypes !== undefined) source.columns = shape.columnTypes;
    return source;
  }
}

/** The largest TIMESTAMP, before and since MariaDB 11.5. */
const openEnds: ReadonlySet<unknown> = new Set(["2038-01-19 03:14:07.999999", "2106-02-07 06:28:15.999999"]);

const isPlaceholder = placeholderPredicate();

/** Returns null for the history rows of a system-versioned table. There, a deletion is an update that ends the period. */
function written(
  { database, table, columns, periodEnd }: MysqlTableMapping,
  row: Row | null,
  settings: MysqlRecordSettings,
): Row | null {
  if (row === null || (periodEnd !== undefined && !openEnds.has(row[periodEnd]))) return null;
  const result: Record<string, unknown> = {};
  for (const { name, codec } of columns) {
    if (codec === undefined) continue;
    const value = row[name];
    const read = value === null || value === undefined ? null : codec.read(value);
    const difference = isPlaceholder(read) ? storedPlaceholderDifference : codec.differenceOf?.(read, value);
    if (difference !== undefined)
      settings.raise(
        createProblem(
          "values-changed",
          `${database}.${table}`,
          `Values of ${database}.${table}.${name} ${difference}.`,
        ),
      );
    setField(result, name, read);
  }
  return result;
}

/** Several times faster than `Object.fromEntries`. */
function setField(row: Record<string, unknown>, name: string, value: unknown): void {
  if (name === "__proto__") Object.defineProperty(row, name, { value, enumerable: true });
  else row[name] = value;
}

function keyOf({ keySchema }: MysqlTableMapping, row: Row): { schema: MysqlTableMapping["keySchema"]; value: Row } {
  const value: Record<string, unknown> = {};
  for (const { field } of keySchema?.fields ?? []) setField(value, field, row[field]);
  return { schema: keySchema, value };
}

/** Keys whose bytes differ have different texts. */
function keyText(shape: MysqlTableMapping, row: Row): string {
  return JSON.stringify(
    Object.values(keyOf(shape, row).value).map((value) => {
      if (Buffer.isBuffer(value)) return value.toString("hex");
      return value === null ? null : Object.is(value, -0) ? "-0" : String(value);
    }),
  );
}
