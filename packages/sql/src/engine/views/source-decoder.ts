/**
 * Decodes each record of a view's source once, and passes it to all *scans* of that source. A scan is the node through
 * which the source enters the view's dataflow, and it takes only the columns that it needs. A stream's scan gets a row
 * to insert (weight 1). A table's scan gets a `TableRecord`, from which a later operator makes changes.
 *
 * A `MigrationGuard` can stop the view before a record that no longer has the planned columns. It gets the record's
 * *fits*, which say for each column whether a database's change event has it with the expected type.
 */

import { messageOf } from "@samsa/env";
import type { ExtractedRecord } from "@samsa/streams/internals";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { PlannedExpression } from "../../language/planning/plan-nodes.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { ColumnFit } from "../../storage/formats/column-fits.ts";
import type { Circuit } from "../dataflow/circuit.ts";
import type { ScanNode } from "../dataflow/nodes.ts";
import type { TableRecord } from "../dataflow/operators/latest-rows.ts";
import { type Emit, pickColumns, type RowOrigin } from "../dataflow/operators/operator.ts";
import type { ProcessingError, ProcessingLog } from "../records/graph-context.ts";
import { observeScales } from "../records/record-scales.ts";
import { keepsValue, type RetypedColumn, retypedColumnsOf, withTypes } from "../records/retyped-columns.ts";
import type { RowFailures } from "../records/row-failures.ts";
import { serializedKeyType } from "../records/row-reader.ts";
import {
  SourceChangeDecoder,
  type SourceRecord,
  timeColumnsOf,
  unreadableRecordError,
} from "../records/source-changes.ts";

export interface DecoderRecord extends Omit<SourceRecord, "key"> {
  readonly key: Buffer | null;
}

export type SourceDecoder = (record: DecoderRecord, origin: DecoderOrigin) => void;

export interface DecoderOrigin {
  readonly partition: number;
  readonly offset: number;
  /**
   * Set if `createTimeExtractor` has decoded the record. The row lacks the position, and is null for a skipped record.
   */
  readonly decoded?: DecodedRecord | undefined;
}

interface DecodedRecord {
  readonly source: DataSource;
  readonly row: SqlValue[] | null;
  readonly fits: readonly ColumnFit[] | undefined;
  /** Why the record cannot be read. The error is only logged when the record is processed. */
  readonly error: ProcessingError | undefined;
  /** The record's own timestamp, which the time of its row replaces. */
  readonly timestamp: number;
}

export type RecordPlace = Readonly<Record<"partition" | "offset" | "timestamp", number>>;

/** Stops a view before the first record that a database's migration has made unreadable. */
export interface MigrationGuard {
  readonly isStopped: boolean;
  observe(source: DataSource, fits: readonly ColumnFit[], place: RecordPlace): void;
  /** The table as the catalogue has it now. */
  currentOf(source: DataSource): DataSource | undefined;
  stopAtWiderValue(source: DataSource, retyped: RetypedColumn, place: RecordPlace): void;
}

export interface ScanInlet {
  readonly node: ScanNode;
  readonly emit: Emit;
  readonly origin: RowOrigin;
}

/** Stands for a large value that a database's update has not sent. The task with the previous row fills it in. */
export const unchanged: SqlValue = [];

export function scansBySource({ inlets, origin }: Circuit): Map<DataSource, ScanInlet[]> {
  const scans = [...inlets].flatMap(([node, emit]) => (node.type === "scan" ? [{ node, emit, origin }] : []));
  return Map.groupBy(scans, ({ node }) => node.source);
}

interface DecoderLog {
  readonly log: ProcessingLog;
  /** Whether an unreadable record fails reads. A bad value then counts only in a column that the scans read. */
  readonly isStrict?: boolean | undefined;
}

function decoderOf(
  source: DataSource,
  scans: readonly ScanNode[],
  { log, isStrict }: DecoderLog,
  isWatched = true,
): SourceChangeDecoder {
  const used = [...scans.flatMap(({ columns }) => columns), ...timeColumnsOf(source)];
  // Keys are compared by their values, so only a table's need the checks that come with normalizing.
  return new SourceChangeDecoder(
    { source, used, isWatched, salvages: isStrict, ignoresKeyBytes: true },
    log,
    source.kind === "STREAM" || source.view !== undefined,
  );
}

/**
 * The event time of a stream's record is needed before the record is processed. So its row is decoded then, and is kept
 * in `decoded`.
 */
export function createTimeExtractor(
  source: DataSource,
  scans: readonly ScanNode[],
  time: PlannedExpression,
  { log, isStrict }: DecoderLog,
): (record: ExtractedRecord, partitionTimeMs: number) => number {
  let error: ProcessingError | undefined;
  const keep: ProcessingLog = (each) => {
    if (each.cause === undefined) log(each);
    else error = each;
  };
  const decoder = decoderOf(source, scans, { log: keep, isStrict });
  const timeOf = (row: Row): number => {
    try {
      return Number(time.evaluate(row));
    } catch {
      // The node that needs the time reports this.
      return -1;
    }
  };
  return (record, partitionTimeMs) => {
    error = undefined;
    const change = decoder.changeOf(record as SourceRecord, undefined);
    const row = typeof change === "object" ? (change.row as SqlValue[] | null) : null;
    const { fits } = decoder.notes;
    record.decoded = { source, row, fits, error, timestamp: record.timestamp } satisfies DecodedRecord;
    const timeMs = row === null ? -1 : timeOf(row);
    return Number.isSafeInteger(timeMs) && timeMs >= 0 ? timeMs : Math.max(partitionTimeMs, 0);
  };
}

export function createSourceDecoder(
  source: DataSource,
  scans: readonly ScanInlet[],
  log: ProcessingLog,
  { guard, isStrict }: Pick<DecoderLog, "isStrict"> & { readonly guard?: MigrationGuard | undefined } = {},
): SourceDecoder {
  const nodes = scans.map(({ node }) => node);
  const width = relationOfSource(source, source.name).columns.length;
  const readsScales = nodes.some(({ columns }) => columns.some((at) => at >= width));
  const observed = readsScales ? observeScales(source) : undefined;
  const withScales = (row: Row): Row => (observed === undefined ? row : [...row, ...observed.scales]);
  const planned = decoderOf(observed?.source ?? source, nodes, { log, isStrict }, guard !== undefined);
  const wideningNow = followWidening(source, observed?.source ?? source, nodes, { log, isStrict }, guard);
  const stopsAt = (fits: DecodedRecord["fits"], { partition, offset }: DecoderOrigin, timestamp: number): boolean => {
    if (fits === undefined || guard === undefined) return false;
    guard.observe(source, fits, { partition, offset, timestamp });
    return guard.isStopped;
  };
  const windowedKeys = source.window && serializedKeyType(source.window);
  const previous = source.kind === "TABLE" ? (): Row => source.columns.map(() => unchanged) : undefined;
  const decodeAndEmit: SourceDecoder = (given, origin) => {
    let record: SourceRecord = given;
    try {
      if (windowedKeys !== undefined && given.key !== null) record = { ...given, key: windowedKeys.decode(given.key) };
    } catch (error) {
      log(unreadableRecordError(source.topic, messageOf(error), origin));
      return;
    }
    const widening = wideningNow();
    const decoder = widening?.decoder ?? planned;
    const change = decoder.changeOf(record, origin, previous);
    widening?.check(record, origin, change && decoder.lastRow);
    if (guard?.isStopped) return;
    if (stopsAt(decoder.notes.fits, origin, record.timestamp) || change === undefined) return;
    const { partition } = origin;
    const whole = change === "truncate" ? null : change.row && withScales(change.row);
    for (const scan of scans) {
      const { node, emit } = scan;
      const { columns, key } = node;
      const row = whole && pickColumns(whole, columns);
      if (key === undefined) {
        if (row !== null) emitAt(scan, row, record.timestamp);
      } else if (change === "truncate") emit([null, partition, record.timestamp, null, []] satisfies TableRecord, 1);
      else if (change.key !== null) {
        const kept = row?.includes(unchanged) ? [...row.keys()].filter((index) => row[index] === unchanged) : [];
        emit([pickColumns(decoder.lastRow, key), partition, record.timestamp, row, kept] satisfies TableRecord, 1);
      }
    }
  };
  return (record, origin) => {
    if (guard?.isStopped) return;
    observed?.begin(record.value);
    if (origin.decoded?.source !== source) return decodeAndEmit(record, origin);
    const { row, fits, error, timestamp } = origin.decoded;
    if (error !== undefined) {
      const { cause, position } = unreadableRecordError(source.topic, error.reason, origin);
      log({ ...error, cause, position });
    }
    if (stopsAt(fits, origin, timestamp) || row === null) return;
    planned.complete(row, record, origin);
    const whole = withScales(row);
    for (const scan of scans) emitAt(scan, pickColumns(whole, scan.node.columns), record.timestamp);
  };
}

interface Widening {
  /** Decodes with the new types of the columns that the view does not read, so that their values cost no row. */
  readonly decoder: SourceChangeDecoder | undefined;
  /** Stops the view if a value that it reads fits only the wider type. `row` is undefined for a skipped record. */
  check(record: SourceRecord, origin: DecoderOrigin, row: Row | undefined): void;
}

/**
 * Follows ALTER, which can widen a column after the view was planned. The function returns undefined while the table
 * has the planned types. `observed` is `source` with decoders that note the decimal places of its numerics.
 */
function followWidening(
  source: DataSource,
  observed: DataSource,
  scans: readonly ScanNode[],
  log: DecoderLog,
  guard: MigrationGuard | undefined,
): () => Widening | undefined {
  if (guard === undefined || source.kind !== "TABLE" || !(source.ownsTopic || source.envelope)) return () => undefined;
  const positions = scans.flatMap(({ columns, key = [] }) => [...columns, ...key]);
  const wideningTo = (current: DataSource | undefined): Widening | undefined => {
    const all = retypedColumnsOf(source, current);
    if (all.length === 0) return undefined;
    const read = all.filter(({ at }) => positions.includes(at));
    const unread = all.filter((each) => !read.includes(each));
    const wide = decoderOf(withTypes(source, all), scans, { ...log, log: () => {} }, false);
    return {
      decoder: unread.length === 0 ? undefined : decoderOf(withTypes(observed, unread), scans, log),
      check(record, origin, row) {
        if (read.length === 0 || (source.envelope && row) || wide.changeOf(record, origin) === undefined) return;
        const unfit = read.find((each) => row === undefined || !keepsValue(each, row, wide.lastRow));
        if (unfit) guard.stopAtWiderValue(source, unfit, { ...origin, timestamp: record.timestamp });
      },
    };
  };
  let last: { readonly current: DataSource | undefined; readonly widening: Widening | undefined } | undefined;
  return () => {
    const current = guard.currentOf(source);
    if (last === undefined || last.current !== current) last = { current, widening: wideningTo(current) };
    return last.widening;
  };
}

function emitAt({ emit, origin }: ScanInlet, row: Row, timestamp: number): void {
  origin.timestamp = timestamp;
  emit(row, 1);
  origin.timestamp = -1;
}

/** Tells `failures` which record the errors of the decoder belong to. */
export function withFailures(
  source: DataSource,
  decode: SourceDecoder,
  failures: RowFailures | undefined,
): SourceDecoder {
  if (failures === undefined) return decode;
  return (record, origin) => {
    failures.nextRecord(source, record);
    decode(record, origin);
  };
}
