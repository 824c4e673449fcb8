/**
 * Decodes the records of a stored table for its copy. One column never costs the row: a *bad value* is stored as NULL,
 * and the row remembers that column, so that only reads of the column fail. A value is bad if it does not fit its type,
 * if no type here has it (as the numeric NaN), or if the database has lost its column.
 *
 * The emitted row has the table's columns, the record's offset, the decimal places of its numerics (*scales*), and the
 * positions of its bad columns or null.
 */

import { BoundedMap } from "@samsa/env";
import type { Row } from "../../../common/values/sql-value.ts";
import { newestVersionOf, sameColumnIn } from "../../../language/sources/record-fields.ts";
import { columnsWithRole, type DataSource } from "../../../language/sources/source.ts";
import type { TableRecord } from "../../dataflow/operators/latest-rows.ts";
import { pickColumns } from "../../dataflow/operators/operator.ts";
import type { ProcessingError, ProcessingLog } from "../../records/graph-context.ts";
import { observeScales } from "../../records/record-scales.ts";
import { keepsValue, type RetypedColumn, retypedColumnsOf, withTypes } from "../../records/retyped-columns.ts";
import { type RowChange, SourceChangeDecoder } from "../../records/source-changes.ts";
import {
  type DecoderOrigin,
  type DecoderRecord,
  type ScanInlet,
  type SourceDecoder,
  unchanged,
} from "../source-decoder.ts";
import type { SeenColumns } from "./seen-columns.ts";
import { outdatedPositionOf } from "./table-rows.ts";

interface DecodedRecord {
  readonly change: RowChange;
  readonly row: Row;
  /** The names of the columns with a bad value, and of the columns that the database has lost. */
  readonly bad: readonly string[];
  /** Set if the row of a database lacks the field of a column. */
  readonly lacksColumn?: boolean | undefined;
}

const none: readonly never[] = [];

/**
 * The node's columns are those of the table, and then the offset. `defer` gets the errors of a row that lacks a column,
 * as from before a rename. They count only if no later record replaces such rows.
 */
export function createTableDecoder(
  { node, emit }: ScanInlet,
  log: ProcessingLog,
  defer: ProcessingLog,
  seen: SeenColumns,
  currentTable: () => DataSource | undefined = () => undefined,
): SourceDecoder {
  const { columns, key = [] } = node;
  const { source, scales, begin } = observeScales(node.source);
  const errors: ProcessingError[] = [];
  const decode = createDecoder(source, seen, currentTable, (error) =>
    (error.rows ?? 1) < 0 ? log(error) : void errors.push(error),
  );
  return (record, origin) => {
    begin(record.value);
    const decoded = decode(record, origin);
    const isOutdated = decoded?.lacksColumn === true && errors.length + decoded.bad.length > 0;
    // A bad value is reported by the reads of its column, and only while its row exists.
    if (errors.length > 0)
      for (const error of errors.splice(0)) if (!decoded?.bad.length) (isOutdated ? defer : log)(error);
    if (decoded === undefined) return;
    const { change, bad } = decoded;
    const [{ partition }, { timestamp }] = [origin, record];
    if (change === "truncate") return emit([null, partition, timestamp, null, none] satisfies TableRecord, 1);
    if (change.key === null) return;
    const row = change.row && pickColumns(change.row, columns);
    const kept = row?.includes(unchanged) ? [...row.keys()].filter((index) => row[index] === unchanged) : none;
    const marks = bad.length > 0 ? positionsOf(bad, source) : none;
    if (scales.length > 0) row?.push(...scales);
    row?.push(isOutdated ? [...marks, outdatedPositionOf(source)] : marks.length > 0 ? marks : null);
    emit([pickColumns(decoded.row, key), partition, timestamp, row, kept] satisfies TableRecord, 1);
  };
}

/** Returns the positions of the bad columns, and of all computed columns, because these can depend on any column. */
function positionsOf(bad: readonly string[], { columns }: DataSource): number[] {
  return columns.flatMap(({ name, role }, index) => (role === "computed" || bad.includes(name) ? index : []));
}

/** A column of the copy must not take the values of a new column that gets its former name. */
function withCurrentNames(copy: DataSource, table: DataSource | undefined): DataSource {
  const { columns: current } = newestVersionOf(copy, table);
  if (current === copy.columns) return copy;
  const columns = copy.columns.map((column, at) => ({
    ...column,
    currentName: current[at]?.name,
    formerNames: current[at]?.formerNames,
  }));
  return { ...copy, columns };
}

function createDecoder(
  source: DataSource,
  seen: SeenColumns,
  currentTable: () => DataSource | undefined,
  log: ProcessingLog,
): (record: DecoderRecord, origin: DecoderOrigin) => DecodedRecord | undefined {
  const decodersOf = (table: DataSource | undefined) => {
    const decoderOf = (wider: readonly RetypedColumn[], own: ProcessingLog): SourceChangeDecoder => {
      const read = withCurrentNames(withTypes(source, wider), table);
      return new SourceChangeDecoder({ source: read, isWatched: true, ignoresKeyBytes: true }, own);
    };
    const all = retypedColumnsOf(source, table);
    // This copy is read until the next one is built, so it must take the wider integers that are written meanwhile.
    const taken = all.filter(
      ({ column, type }) => type.kind === "BIGINT" && sameColumnIn(table ?? source, column)?.type.kind === "BIGINT",
    );
    const checked = all.filter((each) => each.column.role === "value" && !taken.includes(each));
    return {
      table,
      own: decoderOf(taken, log),
      checked,
      wide: checked.length > 0 ? decoderOf(all, () => {}) : undefined,
    };
  };
  let decoders = decodersOf(currentTable());
  const names = columnsWithRole(source, "value").map(({ name }) => name);
  const others = source.columns.filter(({ role }) => role !== "key" && role !== "value");
  const namesInRow = [...names, ...others.map(({ name }) => name)];
  const previous = (): Row => source.columns.map(() => unchanged);
  const salvage = createSalvage(source, names);
  const decode = (record: DecoderRecord, origin: DecoderOrigin): DecodedRecord | undefined => {
    const decoder = decoders.own;
    const change = decoder.changeOf(record, origin, previous);
    if (change === undefined) return source.envelope === undefined ? salvage(record, origin) : undefined;
    const { fits, failedColumns, lastRow: row } = decoder;
    if (change === "truncate" || change.row === null) return { change, row, bad: none };
    const lost = fits === undefined ? none : seen.lostIn(fits, origin.partition);
    if (failedColumns.length === 0 && !fits?.some(({ state }) => state === "unfit"))
      return { change, row, bad: lost, lacksColumn: fits?.some(({ state, isKey }) => state === "missing" && !isKey) };
    const unfit = fits?.flatMap(({ name, isKey, state }) => (state === "unfit" && !isKey ? name : [])) ?? [];
    const failed = failedColumns.map((index) => namesInRow[index] as string);
    return { change, row, bad: [...lost, ...unfit, ...failed] };
  };
  return (record, origin) => {
    if (decoders.table?.columns !== currentTable()?.columns) decoders = decodersOf(currentTable());
    const [decoded, { checked, wide }] = [decode(record, origin), decoders];
    if (decoded === undefined || wide?.changeOf(record, origin) === undefined) return decoded;
    // The earlier type would change a value of the wider type, as 0.5 to 0.
    const changed = checked.filter((each) => !keepsValue(each, decoded.row, wide.lastRow));
    return { ...decoded, bad: [...decoded.bad, ...changed.map(({ column }) => column.name)] };
  };
}

/**
 * Finds the bad columns of a record that is no change event. Its format refuses the whole record for one bad value. So
 * the record is read again for each column, with all other columns hidden under names that no field has. The function
 * returns undefined if the record is invalid even without any value column.
 */
function createSalvage(
  source: DataSource,
  names: readonly string[],
): (record: DecoderRecord, origin: DecoderOrigin) => DecodedRecord | undefined {
  const decoders = new BoundedMap<string, SourceChangeDecoder>(2 * names.length + 2);
  const decodeWithout = (
    bad: readonly string[],
    record: DecoderRecord,
    origin: DecoderOrigin,
  ): DecodedRecord | undefined => {
    const id = JSON.stringify(bad);
    let decoder = decoders.get(id);
    if (decoder === undefined) {
      const columns = source.columns.map((each, index) =>
        bad.includes(each.name)
          ? { ...each, name: `__SAMSA_UNREAD_${index}`, field: undefined, formerFields: undefined }
          : each,
      );
      decoder = new SourceChangeDecoder({ source: { ...source, columns }, ignoresKeyBytes: true }, () => {});
      decoders.set(id, decoder);
    }
    const change = decoder.changeOf(record, origin);
    return change && { change, row: decoder.lastRow, bad };
  };
  return (record, origin) => {
    if (record.key === null || decodeWithout(names, record, origin) === undefined) return undefined;
    const othersOf = (name: string): string[] => names.filter((each) => each !== name);
    const bad = names.filter((name) => decodeWithout(othersOf(name), record, origin) === undefined);
    return decodeWithout(bad, record, origin);
  };
}
