/**
 * Maps a SELECT's columns to those of a stored table's copy, which can be from before an ALTER TABLE. A SELECT that
 * needs a column that the copy lacks waits for the next copy. The exception is an *extended read* of a table that SQL
 * writes: it takes the former copy's rows with the new column's default, and the topic's records since the ALTER TABLE.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { newRow } from "../../../common/values/new-row.ts";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { isSameType, type SqlType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { isText } from "../../../engine/catalogue/wider-types.ts";
import { isSameList } from "../../../engine/dataflow/flow.ts";
import { type ServiceEpochs, viewReplacedError } from "../../../engine/epochs/service-epochs.ts";
import type { KnownValues } from "../../../engine/records/error-scopes.ts";
import { columnNameOf, missingColumnCause } from "../../../engine/status/remedies.ts";
import { badValueError } from "../../../engine/views/table/bad-value-error.ts";
import { badPositionsOf, countAddedColumns, layoutOf, valueAt } from "../../../engine/views/table/row-layout.ts";
import type { TableEntry } from "../../../engine/views/table/table-rows.ts";
import type { StepProgress } from "../../../engine/views/task/barriers.ts";
import type { RowDecoder } from "../../../engine/views/task/result-snapshot.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { isFreshRead } from "../../../language/settings/settings.ts";
import { columnNameIn, fieldNamesOf, indexesIn } from "../../../language/sources/record-fields.ts";
import {
  addedColumnsOf,
  type DataSource,
  extensionOffsetsOf,
  scaledColumnsOf,
  sortedKeyOf,
  type ViewIndex,
} from "../../../language/sources/source.ts";
import { fieldNameOf } from "../../../storage/formats/row-format.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";
import { type EpochReadOptions, firstReadTimeoutMs, waitDeadlineOf } from "./common-epoch.ts";
import { queryTimeoutError } from "./fresh-reads.ts";
import { tableDecoder } from "./row-decoders.ts";
import type { NeedsOfViews } from "./view-read.ts";

type RowOf = (entry: StoreEntry) => Row;

export interface CopyReader {
  /** A row has the plan's value columns, the pseudocolumns such as ROWTIME, the key, and the scale of each numeric. */
  readonly rowOf: RowOf;
  /** The rows have the same layout, but may have NULL in every column that is not in `columns`. */
  readonly decoderOf: (columns: readonly number[]) => RowDecoder;
  /** A step must have this many of the columns that a table's copy has got in place. */
  readonly addedColumns?: number;
}

/** Whether the step has all columns that the reader needs. Without a step there are no rows. */
export const hasColumnsAt = (reader: CopyReader | undefined, step: StepProgress | undefined): boolean =>
  step === undefined || (reader?.addedColumns ?? 0) <= (step.addedColumns ?? 0);

export class TableColumns {
  /** The table as the SELECT was planned with it. */
  readonly source: DataSource;
  readonly #names: ReadonlySet<string>;
  readonly #mayNeedRow: (values: KnownValues) => boolean;
  #last: { readonly copy: DataSource; readonly reader: CopyReader | undefined } | undefined;

  /** A row with a bad value fails the read, unless `mayNeedRow` rules out the row by its other values. */
  constructor(
    source: DataSource,
    names: ReadonlySet<string>,
    mayNeedRow: (values: KnownValues) => boolean = () => true,
  ) {
    this.#mayNeedRow = mayNeedRow;
    this.source = source;
    this.#names = names;
  }

  /** Returns undefined if the copy lacks a column that is read. */
  readerOf(copy: DataSource): CopyReader | undefined {
    if (this.#last?.copy !== copy) this.#last = { copy, reader: this.#compile(copy) };
    return this.#last.reader;
  }

  /**
   * Returns the copy's indexes with the column names of the plan. Leaves out an index on a column that is read and has
   * a *bad value*, which is a value that does not fit its type. The index stores such a value as NULL, so a condition
   * on that column would silently miss the row.
   */
  usableIndexes(indexes: readonly ViewIndex[], copy: DataSource, step: StepProgress | undefined): ViewIndex[] {
    const bad = step?.badValues?.map(([name]) => columnNameIn(this.source, name, copy));
    return indexesIn(this.source, indexes, copy).filter(
      ({ columns }) => !columns.some(({ name }) => this.#names.has(name) && bad?.includes(name)),
    );
  }

  /** Throws if the database has dropped a column that is read. Older rows still have it, and newer rows have NULL. */
  requireInDatabase({ boundaries }: ServiceEpochs): void {
    const { source } = this;
    for (const dropped of source.envelope ? boundaries.droppedColumnsOf(source.topic) : []) {
      const name = [...this.#names].find((each) => each.toUpperCase() === dropped.toUpperCase());
      if (name !== undefined) throw lostColumnError(source, name);
    }
  }

  #compile(copy: DataSource): CopyReader | undefined {
    const layout = relationOfSource(this.source, this.source.name).columns;
    const { missing, ...inCopy } = layoutOf(copy);
    const positions = layout.map(({ name, type }) => {
      if (name === "ROWOFFSET") return inCopy.offsetAt;
      const own = columnNameIn(copy, name, this.source) ?? "";
      const index = copy.columns.findIndex((each) => each.name === own && canReadAs(each.type, type));
      return definitionOf(copy, own) === definitionOf(this.source, name) ? (inCopy.positions[index] ?? -1) : -1;
    });
    const key = sortedKeyOf(this.source).map((name) => columnNameIn(copy, name, this.source));
    if (String(sortedKeyOf(copy)) !== String(key)) return undefined;
    const isRead = (at: number): boolean => this.#names.has(layout[at]?.name ?? "");
    if (layout.some(({ isPseudo }, at) => !isPseudo && isRead(at) && positions[at] === -1)) return undefined;
    const read = positions.filter((_, at) => isRead(at));
    // A copy from before KEEP_SCALES is read without scales.
    const scaled = scaledColumnsOf(copy).map(({ name }) => name);
    for (const column of scaledColumnsOf(this.source)) {
      const at = scaled.indexOf(columnNameIn(copy, column.name, this.source) ?? "");
      positions.push(inCopy.scalePositions[at] ?? -1);
    }
    const timeAt = layout.findIndex(({ name }) => name === "ROWTIME");
    const rowOf: RowOf = ([, entry]) => {
      // An entry is [timestamp, partition, older versions, row].
      const stored = (entry as TableEntry)[3];
      const row = newRow(positions.length);
      for (let at = 0; at < positions.length; at++) {
        const position = positions[at] as number;
        row[at] = position < 0 ? null : valueAt(stored, position, missing);
      }
      row[timeAt] = (entry as TableEntry)[0];
      row[timeAt + 1] = (entry as TableEntry)[1];
      const allBad = badPositionsOf(stored);
      const bad = allBad?.find((position) => read.includes(position));
      if (bad === undefined) return row;
      const good = [...layout.keys()].filter((at) => isRead(at) && !allBad?.includes(positions[at] as number));
      if (!this.#mayNeedRow(new Map(good.map((at) => [at, row[at] ?? null])))) return row;
      if (!allBad?.includes(inCopy.outdatedAt)) throw badValueError(copy, bad, stored);
      throw lostColumnError(copy, copy.columns[inCopy.positions.indexOf(bad)]?.name ?? "");
    };
    // Each run of the plan asks for the same few decoders.
    const known: { readonly columns: readonly number[]; readonly decoder: RowDecoder }[] = [];
    const decoderOf = (columns: readonly number[]): RowDecoder => {
      for (const each of known) if (isSameList(each.columns, columns)) return each.decoder;
      const decoder = tableDecoder({ positions, timeAt, rowOf, missing }, columns);
      known.push({ columns, decoder });
      return decoder;
    };
    return { rowOf, decoderOf, addedColumns: countAddedColumns(copy, read) };
  }
}

/** A greater length or more labels change no stored value. */
function canReadAs(stored: SqlType, declared: SqlType): boolean {
  const [from, to] = [stored, declared].map((type) => formatPostgresqlType(type).replaceAll(/\(.*?\)/g, ""));
  return (
    (from === to && isSameType(stored, declared)) ||
    (isText(stored) && isText(declared)) ||
    (stored.kind === "INT" && declared.kind === "INT") ||
    (stored.kind === "INT" && declared.kind === "BIGINT")
  );
}

function definitionOf({ declaration }: DataSource, name: string): string | undefined {
  return declaration?.columns.find((each) => each.name.name === name)?.computed?.text;
}

function lostColumnError(source: DataSource, name: string): Error {
  const message = `The column ${columnNameOf({ source, name })} ${missingColumnCause}. Import the table again.`;
  return conditionError("undefined_column", message);
}

/** `*` leaves out a new column that cannot be read yet, so the query need not wait. A fresh read waits. */
export function pendingColumnsOf(
  epochs: ServiceEpochs,
  properties: ReadonlyMap<string, string>,
  hasExtendedReads: boolean,
): PlanContext["isPendingColumn"] {
  if (isFreshRead(properties)) return undefined;
  return (source, name) => {
    const view = source.stored && epochs.viewOf(source);
    const [copy, step] = [view?.running.target, view?.steps.at(-1)];
    if (hasExtendedReads && extensionOffsetsOf(source, copy) !== undefined) return false;
    const own = copy && columnNameIn(copy, name, source);
    if (copy !== undefined && own !== undefined)
      return (
        step !== undefined && addedColumnsOf(copy).findIndex((each) => each.name === own) >= (step.addedColumns ?? 0)
      );
    const fields = source.columns.filter((each) => each.name === name).flatMap(fieldNamesOf);
    return copy !== undefined && !copy.columns.some((each) => fields.includes(fieldNameOf(each)));
  };
}

/** Whether all sources are tables that SQL writes, and one is read with an added column that its copy lacks. */
export function needsExtendedRead(all: NeedsOfViews, { epochs }: EpochReadOptions): boolean {
  const isLacking = ([source, { table }]: NeedsOfViews[number]): boolean => {
    const copy = source.stored?.extendedFormers && epochs.viewOf(source)?.running.target;
    return copy !== undefined && extensionOffsetsOf(source, copy) !== undefined && table?.readerOf(copy) === undefined;
  };
  return all.some(isLacking) && all.every(([{ stored, ownsTopic }]) => stored && ownsTopic);
}

/** Returns a promise if a table has a column only in a copy that is still being built, or still being filled. */
export function awaitStoredColumns(all: NeedsOfViews, options: EpochReadOptions): Promise<void> | undefined {
  const { epochs } = options;
  const findLacking = (): DataSource | undefined =>
    all.find(([source, { table }]) => {
      const view = table && epochs.viewOf(source);
      if (view === undefined) return false;
      const copy = view.running.target;
      const reader = table?.readerOf(copy);
      if (reader !== undefined) return !hasColumnsAt(reader, view.steps.at(-1));
      // No later copy will have the columns of an older plan.
      if ((copy.stored?.number ?? 0) > (source.stored?.number ?? 0)) throw viewReplacedError(source);
      return true;
    })?.[0];
  if (findLacking() === undefined) return undefined;
  const deadline = waitDeadlineOf(options, firstReadTimeoutMs);
  return epochs
    .until(() => findLacking() === undefined || undefined, deadline)
    .then(() => {
      const name = findLacking()?.name;
      const reason = `The table ${name} is being read again for its new columns. DESCRIBE shows its progress.`;
      if (name !== undefined) throw queryTimeoutError(deadline, reason);
    });
}
