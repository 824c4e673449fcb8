/**
 * Turns the records of a source into rows, deletions and truncations, for all kinds of queries. Whatever cannot be read
 * is reported in the query's processing log, and so is each *loss*: a value that did not arrive unchanged.
 *
 * A source with an `envelope` has the change events of a database, and any other source has plain records. A database's
 * table can get another primary key, so that its topic has records with *other key* columns than the declared ones. A
 * connector then replaces those rows, so their errors are withdrawn at the next record with the declared key.
 */

import { messageOf } from "@samsa/env";
import { nullKeyHeaderName, supersededHeaderName } from "@samsa/values";
import { conditionError } from "../../common/parser/sql-state.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import type { ReadNode } from "../../language/planning/plan-nodes.ts";
import {
  columnsWithRole,
  type DataSource,
  eventTimeColumnOf,
  isGeneratedKeyText,
} from "../../language/sources/source.ts";
import type { ChangeEventMetadata } from "../../storage/formats/database-format.ts";
import type { FormatColumn } from "../../storage/formats/row-format.ts";
import { isTypeChangeWarning } from "../../storage/formats/typed/changed-types.ts";
import { isBlankText } from "../../storage/formats/utf8-text.ts";
import type { KnownValues } from "./error-scopes.ts";
import type { SerializedKey } from "./flow.ts";
import { logValueLosses, type ProcessingError, type ProcessingLog } from "./graph-context.ts";
import { createKeyWriter } from "./key-writer.ts";
import {
  createRowReader,
  keyWithoutWindow,
  type RecordHeader,
  type RecordPosition,
  type RowReader,
  type TimestampAndHeaders,
} from "./row-reader.ts";
import {
  createKeyNormalizer,
  hasIrreproducibleKeyBytes,
  type KeyNormalizer,
  sourceKeyFormatAndColumns,
} from "./source-keys.ts";

/** The transform `unwrap` marks a truncate record with this header. */
const truncateHeader = "__samsa.truncate";
/** Connect adds this header to a truncate record if its topic also has the rows of other tables. */
const mergedHeader = "__samsa.merged";
/**
 * Whether an update has changed the key. A stored row with the new key is then a different row, whose deletion was
 * dropped or rewritten, so it must not supply unchanged values.
 */
export const hasChangedKey = (headers: readonly RecordHeader[]): boolean =>
  headers.some(({ key }) => key === "__debezium.oldkey");

const quoteByte = 0x22;

export const keylessRowWarning = "The record has no key, so it is not a row of the table.";

export interface SourceRecord extends TimestampAndHeaders {
  readonly key: SerializedKey | null;
  readonly value: Uint8Array | null;
}

export type RowChange =
  | {
      /** In the format of `sourceKeyFormatAndColumns`. */
      readonly key: SerializedKey | null;
      /** Null for a deletion, and for a record of a stream without a value. */
      readonly row: Row | null;
    }
  | "truncate";

/** Where and when a record was written. */
export interface PartitionAndTimestamp {
  readonly partition: number;
  readonly timestamp: number;
}

/**
 * Whether a truncate record deletes a row that was read before it. Only timestamps order the records of different
 * partitions, so a row with the same timestamp may be newer, and remains.
 */
export function isRowDeletedByTruncate(row: PartitionAndTimestamp, truncate: PartitionAndTimestamp): boolean {
  return row.partition === truncate.partition || row.timestamp < truncate.timestamp;
}

/** A superseded row is reported too, because a join can copy its NULL into results that stay. */
function missingValueReason(headers: readonly RecordHeader[]): string {
  return headers.some(({ key }) => key === supersededHeaderName)
    ? "the row was gone when the source queried this large value. A later record deletes the row, so only results until then lack it."
    : "the change event omits this unchanged large value, and no earlier row has it.";
}

/** What an error has done to its record. */
type Outcome = "skipped" | "changed";

/** The error of a record that is left out, or lacks a value that is needed. */
export function unreadableRecordError(
  topic: string,
  reason: string,
  origin: RecordPosition | undefined,
): ProcessingError {
  const place =
    origin === undefined ? "A record" : `The record at offset ${origin.offset} in partition ${origin.partition}`;
  const cause = conditionError("data_exception", `${place} of ${topic} cannot be read: ${reason}`);
  const { partition, offset } = origin ?? {};
  const position = partition === undefined || offset === undefined ? undefined : { partition, offset };
  return { code: "records-skipped", doing: `reading a record of ${topic}`, reason, cause, topic, position };
}

interface DecodedSource extends Pick<ReadNode, "source" | "time" | "needed" | "mayNeedRow"> {
  /** The positions of the columns that are read; all by default. */
  readonly used?: readonly number[];
  readonly isWatched?: boolean;
  /** A bad value costs only its column, as in the dialect `postgresql`. In ksqlDB it costs the whole record. */
  readonly salvages?: boolean | undefined;
  /** The caller only asks whether the key of a change is null, so it is not converted. */
  readonly ignoresKeyBytes?: boolean;
}

/** The position of the value column with the time of a row; none if another column or the record has it. */
export function timeColumnsOf(source: DataSource): number[] {
  const name = eventTimeColumnOf(source)?.column;
  return columnsWithRole(source, "value").flatMap((column, index) => (column.name === name ? [index] : []));
}

export class SourceChangeDecoder {
  /** The row of the last change. For a deletion, it has the key columns. */
  lastRow: Row = [];
  /** What else is known about the last record. Its `fits` are only set with `isWatched`. */
  readonly notes: Readonly<ChangeEventMetadata>;
  readonly #source: DataSource;
  readonly #time: ReadNode["time"];
  readonly #needed: readonly number[];
  readonly #mayNeedRow: ReadNode["mayNeedRow"];
  readonly #salvages: boolean;
  readonly #log: ProcessingLog;
  readonly #reader: RowReader;
  /** Times are read ahead of the rows. With one reader, losses that are reported only once would be lost. */
  readonly #timeReader: RowReader;
  /** Reads the key of a record whose value is unreadable, without changing `notes`. */
  #keyReader: RowReader | undefined;
  readonly #columns: readonly FormatColumn[];
  readonly #keyCount: number;
  readonly #ignoresKeyBytes: boolean;
  readonly #hasRawKeys: boolean;
  /** Undefined if records keep their keys. */
  readonly #writeKey: ((values: Row) => Uint8Array | null) | undefined;
  readonly #normalizeKey: KeyNormalizer | undefined;
  /** Counts the errors of records with other key columns, so that they can be withdrawn. Only a view can do that. */
  readonly #ofOtherKeys: Record<Outcome, number> | undefined;
  readonly #addLoss = (loss: string): void => void this.notes.losses.add(loss);

  /** With `hasRawKeys`, keys are not normalized. */
  constructor(
    { source, time, used, needed = used, mayNeedRow, isWatched, salvages, ignoresKeyBytes = false }: DecodedSource,
    log: ProcessingLog,
    hasRawKeys = false,
  ) {
    this.#normalizeKey = hasRawKeys ? undefined : createKeyNormalizer(source);
    this.#hasRawKeys = hasRawKeys;
    this.#source = source;
    this.#time = time;
    this.#needed = needed ?? [];
    this.#ignoresKeyBytes = ignoresKeyBytes;
    this.#mayNeedRow = mayNeedRow;
    this.#log = log;
    this.#ofOtherKeys = isWatched && source.envelope ? { skipped: 0, changed: 0 } : undefined;
    this.#reader = createRowReader(source, used, isWatched, salvages ? { needed } : undefined);
    this.notes = this.#reader.notes;
    this.#salvages = salvages === true;
    this.#timeReader =
      time === undefined
        ? this.#reader
        : createRowReader(source, timeColumnsOf(source), false, salvages ? { needed } : undefined);
    this.#columns = columnsWithRole(source, "value");
    this.#keyCount = columnsWithRole(source, "key").length;
    if (hasIrreproducibleKeyBytes(source))
      this.#writeKey = this.#keyCount === 0 ? () => null : createKeyWriter(sourceKeyFormatAndColumns(source));
  }

  /**
   * The time of the record's row; negative if the record is skipped. With `salvages`, an unreadable record keeps its own
   * time, so that it reaches `changeOf`, which reports the error.
   */
  timeOf({ key, value, timestamp, headers }: SourceRecord): number {
    const recordTimeMs = Math.max(timestamp, 0);
    if (this.#time === undefined || value === null) return recordTimeMs;
    const doing = `reading the time of a record of ${this.#source.topic}`;
    let row: Row | undefined;
    try {
      row = this.#timeReader.read(key, value, headers);
      const { operation, isTombstone, failed } = this.#timeReader.notes;
      if (this.#salvages && failed.some((at) => this.#needed.includes(at))) return recordTimeMs;
      // These changes usually have no columns but the key.
      if (isTombstone || operation === "d" || operation === "t") return recordTimeMs;
      takeValueLosses();
      const timeMs = Number(this.#time.evaluate(row));
      logValueLosses(this.#time.text, this.#log);
      if (timeMs < 0) this.#log({ doing, reason: `${this.#time.text} is NULL or before 1970` });
      return timeMs;
    } catch (error) {
      if (this.#salvages && row === undefined) return recordTimeMs;
      if (!this.#isBlankLine(key, value) && !this.#isFormerKey(key)) this.#log({ doing, reason: messageOf(error) });
      return -1;
    }
  }

  /**
   * Returns undefined if the record is skipped. `previous` returns the row that a table has for the key, for values that
   * an update has not sent.
   */
  changeOf(
    record: SourceRecord,
    origin: RecordPosition | undefined,
    previous?: (key: SerializedKey) => Row | undefined,
  ): RowChange | undefined {
    const { key, value, headers } = record;
    let change: RowChange | undefined;
    let row: SqlValue[] | undefined;
    try {
      row = this.#reader.read(key, value ?? undefined, headers);
      this.lastRow = row;
      this.complete(row, record, origin);
      if (this.#source.envelope !== undefined) change = this.#ofDatabase(record, row, previous);
      else change = this.#ofProducer(record, row);
    } catch (error) {
      if (this.#isBlankLine(key, value) || this.#isFormerKey(key)) return undefined;
      this.#reportLosses();
      this.#reportUnreadable(messageOf(error), "skipped", origin, row ? undefined : this.#valuesOfKey(record));
      return undefined;
    }
    if (typeof change !== "object" || change.row === null) return change;
    if (change.key === null && this.#source.kind === "TABLE")
      this.#reportUnreadable(keylessRowWarning, "changed", origin);
    else if (this.#lacksNeededValue) {
      const { losses, failed } = this.notes;
      const isSkipped = this.#source.envelope === undefined && failed.some((at) => at < this.#columns.length);
      this.#reportUnreadable([...losses].join(" "), isSkipped ? "skipped" : "changed", origin, this.#valuesOf(row));
      // The key's former row must go too, because the error's scope has the values of the new row.
      if (isSkipped) return this.#source.kind === "TABLE" ? { key: change.key, row: null } : undefined;
    }
    return change;
  }

  /** The pseudocolumns are left out, because the row can still lack them. */
  #valuesOf(row: Row): KnownValues {
    const { failed, unchanged } = this.notes;
    const { timeAt, keysAt } = this.#reader;
    const isKnown = (at: number): boolean =>
      at < timeAt ? !failed.includes(at) && !unchanged.includes(at) : at >= keysAt && at < row.length;
    return new Map(this.#needed.filter(isKnown).map((at) => [at, row[at] ?? null]));
  }

  #valuesOfKey({ key, headers }: SourceRecord): KnownValues | undefined {
    if (key === null || this.#keyCount === 0) return undefined;
    this.#keyReader ??= createRowReader(this.#source);
    const { keysAt } = this.#keyReader;
    try {
      const values = this.#keyReader.read(key, undefined, headers).slice(keysAt, keysAt + this.#keyCount);
      return values.includes(null) ? undefined : new Map(values.map((value, at) => [keysAt + at, value]));
    } catch {
      return undefined;
    }
  }

  /** Sets the columns for the timestamp, headers, partition and offset. */
  complete(row: SqlValue[], record: SourceRecord, origin: RecordPosition | undefined): void {
    this.#reader.complete(row, record, origin);
  }

  #ofProducer({ key, headers }: SourceRecord, row: Row): RowChange {
    const ownKey = key && (this.#normalizeKey?.(key, headers, this.#addLoss) ?? this.#keyOf(key, row));
    if (!this.#lacksNeededValue) this.#reportLosses();
    return { key: ownKey, row: this.notes.isTombstone ? null : row };
  }

  #ofDatabase(
    { key: given, headers }: SourceRecord,
    row: SqlValue[],
    previous: ((key: SerializedKey) => Row | undefined) | undefined,
  ): RowChange | undefined {
    const { kind, envelope } = this.#source;
    const { notes } = this;
    const allowsNull = headers.some((header) => header.key === nullKeyHeaderName);
    const key = this.#keyOf(given, row) ?? (allowsNull ? given : null);
    if (kind === "TABLE") {
      if (notes.operation === "t" || headers.some((header) => header.key === truncateHeader)) {
        if (!headers.some((header) => header.key === mergedHeader)) return "truncate";
        throw new Error("A table was truncated, but its rows remain, because several tables write to the topic.");
      }
      if (key === null || (!allowsNull && this.#hasNullInKey(row)))
        throw new Error("The record's key has no value for a column of the PRIMARY KEY.");
      if (!notes.hasOtherKey) this.#withdrawFormerKeys();
      if (notes.isTombstone || notes.operation === "d") {
        // The values of a deleted row do not matter, but its types can show that earlier rows were misread.
        for (const loss of notes.losses) if (isTypeChangeWarning(loss)) this.#report(loss);
        return { key, row: null };
      }
    }
    // In an envelope, the tombstone repeats the deletion before it.
    if (notes.isTombstone) return envelope === "DEBEZIUM" ? undefined : { key, row: null };
    const usesPrevious = notes.unchanged.length > 0 && !hasChangedKey(headers);
    const before = key !== null && usesPrevious ? previous?.(key) : undefined;
    for (const index of notes.unchanged) {
      row[index] = before?.[index] ?? null;
      if (row[index] === null) this.#report(`${this.#columns[index]?.name} is NULL: ${missingValueReason(headers)}`);
    }
    if (!this.#lacksNeededValue) this.#reportLosses();
    return { key, row };
  }

  /**
   * Whether a needed column could not be read. A value of another type does not count: a later record can replace it,
   * and the view's check for migrations decides.
   */
  get #lacksNeededValue(): boolean {
    const { failed, fits } = this.notes;
    if (failed.length === 0 || fits?.some(({ state }) => state === "unfit")) return false;
    return failed.some((index) => this.#needed.includes(index));
  }

  #hasNullInKey(row: Row): boolean {
    const { keysAt } = this.#reader;
    for (let at = keysAt; at < keysAt + this.#keyCount; at++) if (row[at] === null) return true;
    return false;
  }

  #keyOf(key: SerializedKey | null, row: Row): SerializedKey | null {
    if (key === null || this.#writeKey === undefined) return key;
    const { keysAt } = this.#reader;
    if (this.#ignoresKeyBytes && this.#keyCount > 0 && row[keysAt] !== null) return key;
    const inner = this.#writeKey(row.slice(keysAt, keysAt + this.#keyCount));
    return inner !== null && "startMs" in key ? { ...key, key: inner } : inner;
  }

  /** In the dialect `postgresql`, a blank line of JSON Lines is no lost row. */
  #isBlankLine(key: SerializedKey | null, value: Uint8Array | null): boolean {
    const { declaration, valueFormat } = this.#source;
    return (
      declaration !== undefined && valueFormat.name === "JSON" && key === null && value !== null && isBlankText(value)
    );
  }

  /**
   * Whether the key is a generated UUID from before the table had key columns. Raw keys belong to current rows, so they
   * are never skipped silently.
   */
  #isFormerKey(key: SerializedKey | null): boolean {
    if (!this.#source.hadGeneratedKey || this.#hasRawKeys || key === null) return false;
    const bytes = keyWithoutWindow(key);
    if (isGeneratedKeyText(bytes)) return true;
    // After a kill while the key was dropped, SQL has written the object of a former key as a text.
    const isObject = columnsWithRole(this.#source, "key").length > 1;
    return this.#source.formerKey !== undefined && isObject && bytes[0] === quoteByte;
  }

  #reportLosses(): void {
    const { losses } = this.notes;
    if (losses.size > 0) for (const loss of losses) this.#report(loss);
  }

  /** The rows of a former key fail no read, because the connector replaces them. */
  #reportUnreadable(reason: string, outcome: Outcome, origin: RecordPosition | undefined, values?: KnownValues): void {
    if (values !== undefined && this.#mayNeedRow?.(values) === false) return;
    const error = { ...unreadableRecordError(this.#source.topic, reason, origin), values };
    if (this.notes.hasOtherKey) this.#report(reason, outcome);
    else this.#log(outcome === "skipped" ? error : { ...error, code: "row-errors" });
  }

  #report(reason: string, outcome: Outcome = "changed"): void {
    if (this.#ofOtherKeys && this.notes.hasOtherKey) this.#ofOtherKeys[outcome]++;
    this.#log(this.#errorOf(reason, outcome));
  }

  /** Our connectors, which write the header, replace the rows of a former key, or report that they do not. */
  #withdrawFormerKeys(): void {
    const counts = this.#ofOtherKeys;
    if (counts === undefined || counts.skipped + counts.changed === 0) return;
    for (const outcome of ["skipped", "changed"] as const) {
      if (counts[outcome] > 0) this.#log({ ...this.#errorOf("", outcome), rows: -counts[outcome] });
      counts[outcome] = 0;
    }
  }

  #errorOf(reason: string, outcome: Outcome): ProcessingError {
    const doing = `reading a record of ${this.#source.topic}`;
    return outcome === "skipped" ? { code: "records-skipped", doing, reason } : { doing, reason };
  }
}
