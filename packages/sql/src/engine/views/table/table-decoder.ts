/**
 * Decodes the records of a stored table for its copy. One column never costs the row: a *bad value* is stored as NULL,
 * and the row remembers that column, so that only reads of the column fail. A value is bad if it does not fit its type,
 * if no type here has it (as the numeric NaN), or if the database has lost its column.
 *
 * `row-layout.ts` describes the emitted rows.
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import { newestVersionOf, sameColumnIn } from "../../../language/sources/record-fields.ts";
import { columnsWithRole, type DataSource, type SourceColumn, sortedKeyOf } from "../../../language/sources/source.ts";
import type { TableRecord } from "../../dataflow/operators/latest-rows.ts";
import { type Emit, pickColumns } from "../../dataflow/operators/operator.ts";
import type { ProcessingError, ProcessingLog } from "../../records/graph-context.ts";
import { observeScales } from "../../records/record-scales.ts";
import { keepsValue, type RetypedColumn, retypedColumnsOf, withTypes } from "../../records/retyped-columns.ts";
import { type RowChange, SourceChangeDecoder } from "../../records/source-changes.ts";
import { type DecoderOrigin, type DecoderRecord, type SourceDecoder, unchanged } from "../source-decoder.ts";
import { createFieldKeeper } from "./kept-fields.ts";
import { layoutOf, type RowNote, unsupportedMark } from "./row-layout.ts";
import type { SeenColumns } from "./seen-columns.ts";

interface DecodedRecord {
  readonly change: RowChange;
  readonly row: Row;
  /** The names of the columns with a bad value, and of the columns that the database has lost. */
  readonly bad: readonly string[];
  /** Set if the row of a database lacks the field of a column. */
  readonly lacksColumn?: boolean | undefined;
  /** Set if no type here has the bad values, so that they show no migration of the database. */
  readonly isUnsupported?: boolean | undefined;
}

const none: readonly never[] = [];
/** Among the unchanged values of a `TableRecord`, it says that a kept field needs the key's previous row. */
const noColumn = -1;

export interface TableDecoderOptions {
  /** Takes `TableRecord`s. */
  readonly emit: Emit;
  readonly log: ProcessingLog;
  /** Gets the errors of a row that lacks a column, as from before a rename. A later record can replace such a row. */
  readonly defer: ProcessingLog;
  readonly seen: SeenColumns;
  /** The table as the copy has it. It changes when the copy gets a column. */
  readonly copy: () => DataSource;
  /** The table as the catalogue has it now. */
  readonly currentTable: () => DataSource | undefined;
}

export function createTableDecoder(options: TableDecoderOptions): SourceDecoder {
  let last: { readonly copy: DataSource; readonly columns: unknown; readonly decode: SourceDecoder } | undefined;
  return (record, origin) => {
    const [copy, table] = [options.copy(), options.currentTable()];
    if (last?.copy !== copy || last.columns !== table?.columns)
      last = { copy, columns: table?.columns, decode: compileTableDecoder(copy, table, options) };
    last.decode(record, origin);
  };
}

function compileTableDecoder(
  copy: DataSource,
  table: DataSource | undefined,
  { emit, log, defer, seen }: TableDecoderOptions,
): SourceDecoder {
  const { positions, scalePositions, offsetAt, outdatedAt, missing } = layoutOf(copy);
  const decodedNames = rowLayoutOf(copy);
  const indexOf = (name: string): number => decodedNames.indexOf(name);
  const [key, offset] = [sortedKeyOf(copy).map(indexOf), indexOf("ROWOFFSET")];
  const columns = copy.columns.map(({ name }) => indexOf(name));
  const { source, scales, begin } = observeScales(copy);
  const errors: ProcessingError[] = [];
  const decode = createDecoder(source, seen, table, (error) =>
    (error.rows ?? 1) < 0 ? log(error) : void errors.push(error),
  );
  const { omittedColumns = [] } = table ?? copy;
  const keep =
    copy.stored?.keepsUnknownFields && createFieldKeeper({ ...withCurrentNames(copy, table), omittedColumns });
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
    const keyValues = pickColumns(decoded.row, key);
    if (change.row === null) return emit([keyValues, partition, timestamp, null, none] satisfies TableRecord, 1);
    const row = newRow(missing.length);
    for (let at = 0; at < columns.length; at++)
      row[positions[at] as number] = change.row[columns[at] as number] ?? null;
    for (let at = 0; at < scales.length; at++) row[scalePositions[at] as number] = scales[at] ?? null;
    row[offsetAt] = change.row[offset] ?? null;
    const fields = keep ? keep(record) : none;
    let omitted: readonly number[] = row.includes(unchanged) ? positions.filter((at) => row[at] === unchanged) : none;
    if (bad.length + fields.length > 0 || isOutdated) {
      const marks =
        bad.length > 0 ? [...positionsOf(bad, copy), ...(decoded.isUnsupported ? [unsupportedMark] : none)] : none;
      row[row.length - 1] = [...marks, ...(isOutdated ? [outdatedAt] : none), ...fields] satisfies RowNote[];
      if (fields.some(([, , , isUnchanged]) => isUnchanged)) omitted = [...omitted, noColumn];
    }
    emit([keyValues, partition, timestamp, row, omitted] satisfies TableRecord, 1);
  };
}

/** Returns the positions of the bad columns, and of all computed columns, because these can depend on any column. */
function positionsOf(bad: readonly string[], copy: DataSource): number[] {
  const isBad = ({ name, role }: SourceColumn): boolean => role === "computed" || bad.includes(name);
  return layoutOf(copy).positions.filter((_, index) => isBad(copy.columns[index] as SourceColumn));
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
  table: DataSource | undefined,
  log: ProcessingLog,
): (record: DecoderRecord, origin: DecoderOrigin) => DecodedRecord | undefined {
  const decoderOf = (wider: readonly RetypedColumn[], own: ProcessingLog): SourceChangeDecoder => {
    const read = withCurrentNames(withTypes(source, wider), table);
    return new SourceChangeDecoder({ source: read, isWatched: true, salvages: true, ignoresKeyBytes: true }, own);
  };
  const all = retypedColumnsOf(source, table);
  // This copy is read until the next one is built, so it must take the wider integers that are written meanwhile.
  const taken = all.filter(
    ({ column, type }) => type.kind === "BIGINT" && sameColumnIn(table ?? source, column)?.type.kind === "BIGINT",
  );
  const checked = all.filter((each) => each.column.role === "value" && !taken.includes(each));
  const [decoder, wide] = [decoderOf(taken, log), checked.length > 0 ? decoderOf(all, () => {}) : undefined];
  const names = columnsWithRole(source, "value").map(({ name }) => name);
  const others = source.columns.filter(({ role }) => role !== "key" && role !== "value");
  const namesInRow = [...names, ...others.map(({ name }) => name)];
  const previous = (): Row => source.columns.map(() => unchanged);
  const decode = (record: DecoderRecord, origin: DecoderOrigin): DecodedRecord | undefined => {
    const change = decoder.changeOf(record, origin, previous);
    if (change === undefined) return undefined;
    const { fits, failed: failedColumns } = decoder.notes;
    const row = decoder.lastRow;
    if (change === "truncate" || change.row === null) return { change, row, bad: none };
    const lost = fits === undefined ? none : seen.lostIn(fits, origin.partition);
    if (failedColumns.length === 0 && !fits?.some(({ state }) => state === "unfit"))
      return { change, row, bad: lost, lacksColumn: fits?.some(({ state, isKey }) => state === "missing" && !isKey) };
    const unfit = fits?.flatMap(({ name, isKey, state }) => (state === "unfit" && !isKey ? name : [])) ?? [];
    const failed = failedColumns.map((index) => namesInRow[index] as string);
    const bad = [...lost, ...unfit, ...failed];
    const isUnsupported = bad.every((name) => fits?.some((fit) => fit.name === name && fit.isUnsupported));
    return { change, row, bad, isUnsupported };
  };
  return (record, origin) => {
    const decoded = decode(record, origin);
    if (decoded === undefined || wide?.changeOf(record, origin) === undefined) return decoded;
    // The earlier type would change a value of the wider type, as 0.5 to 0.
    const changed = checked.filter((each) => !keepsValue(each, decoded.row, wide.lastRow));
    return { ...decoded, bad: [...decoded.bad, ...changed.map(({ column }) => column.name)] };
  };
}
