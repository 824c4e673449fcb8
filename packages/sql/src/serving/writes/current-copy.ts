/**
 * Gives a write the current rows of a stored table. The table's copy can lag behind its topic, so this opens any step
 * of the copy together with the *tail*: the topic's records after that step. The caller lets the tail's records hide
 * the copy's rows.
 */

import { coversEnds, Deadline, type ViewProgress } from "@samsa/client/internals";
import { viewReplacedError } from "../../engine/epochs/service-epochs.ts";
import { missingScalesOf } from "../../engine/records/record-scales.ts";
import { hasIrreproducibleKeyBytes } from "../../engine/records/source-keys.ts";
import { ViewTaskMoved } from "../../engine/views/task/result-snapshot.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import { sameColumnIn } from "../../language/sources/record-fields.ts";
import { type DataSource, extensionOffsetsOf, scaledColumnsOf } from "../../language/sources/source.ts";
import { valueOfJson } from "../../storage/formats/json.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import type { StoreReader } from "../reads/access/store-reader.ts";
import { hasSmallTopic, restorePollIntervalMs, restoreWaitMsMax } from "../reads/pull/restoring-table.ts";
import type { EpochReadOptions } from "../reads/views/common-epoch.ts";
import { TableColumns } from "../reads/views/table-columns.ts";
import { ViewRead } from "../reads/views/view-read.ts";
import type { PendingWrites } from "./pending-writes.ts";
import type { TableReader } from "./table-cache.ts";
import type { TableReadOptions } from "./table-records.ts";
import type { TailState } from "./table-tail.ts";

export interface CurrentRowsOptions extends EpochReadOptions, TableReadOptions {
  readonly tables: TableReader;
  readonly pending: PendingWrites | undefined;
  /** Collects the partitions of the rows that are not where their key's hash points, by the rows' names. */
  readonly keptPartitions?: Map<string, number> | undefined;
}

export interface CurrentCopy<Taken> {
  readonly store: StoreReader;
  /** What the caller has taken from the records after the store's step. */
  readonly taken: Taken;
  close(): void;
}

interface CopyColumns {
  /** The table's columns that the former copy contains. */
  readonly table: TableColumns;
  complete(store: StoreReader): StoreReader;
}

const triesMax = 3;
const allColumns = new WeakMap<DataSource, TableColumns>();

/** Whether the source is a stored table whose records can be found by the bytes of their keys. */
export const hasCurrentCopy = (source: DataSource): boolean =>
  source.stored !== undefined && !hasIrreproducibleKeyBytes(source);

/**
 * Returns undefined if the rows must come from the topic. The step need not be the newest one, so a server that has
 * lost the task without knowing it still gets the current rows.
 */
export async function openCurrentCopy<Taken>(
  source: DataSource,
  options: CurrentRowsOptions,
  take: (tail: TailState) => Taken,
): Promise<CurrentCopy<Taken> | undefined> {
  const { epochs, kafka, tables, signal } = options;
  const all = allColumns.getOrInsertComputed(source, () => new TableColumns(source, new Set(rowLayoutOf(source))));
  for (let waiting: Deadline | undefined; ; await waiting.sleep(restorePollIntervalMs)) {
    const view = epochs.viewOf(source);
    const addedAt = extensionOffsetsOf(source, view?.running.target);
    const extended = view && addedAt && extendedColumnsOf(source, view.running.target);
    const table = extended?.table ?? all;
    if (view === undefined || view.steps.length === 0 || table.readerOf(view.running.target) === undefined)
      return undefined;
    // A write reads whole rows, and must be able to replace one with a bad value.
    if (view.steps.at(-1)?.badValues?.length) return undefined;
    const read = new ViewRead(view, { keys: undefined, needsPosition: false, table }, options);
    let isComing: boolean;
    try {
      // The last step can be in the topic before the store here has it.
      const ends = options.ownEnds?.get(source.topic);
      const isEarlier = (step: ViewProgress): boolean => ends === undefined || coversEnds(ends, step.ends);
      const step = view.steps.findLast((each) => isEarlier(each) && read.pin(each));
      // The store has moved on, so the statement starts again with later offsets.
      if (step === undefined && view.steps.some((each) => !isEarlier(each) && read.pin(each)))
        throw viewReplacedError(source);
      isComing = step === undefined || (await read.openRemote()) !== undefined || read.store !== undefined;
      const { store } = read;
      const start =
        step && addedAt ? { ...step, ends: step.ends.map((end, at) => Math.min(end, addedAt[at] ?? 0)) } : step;
      const tail = store && start && (await tables.tail(source, start, options, take));
      if (store && tail)
        return { store: extended?.complete(store) ?? store, taken: tail.taken, close: () => read.close() };
    } catch (error) {
      read.close();
      throw error;
    }
    read.close();
    waiting ??= new Deadline(kafka.cluster.world.clock, restoreWaitMsMax, signal);
    signal.throwIfAborted();
    if (!isComing || view.isStopped || waiting.isOver) return undefined;
    // A small topic is read instead, but only if the table owns it. Another topic can have lost rows that the copy has.
    if (source.ownsTopic && (await hasSmallTopic(kafka, source))) return undefined;
  }
}

/**
 * Lets statements use a stored table right after ADD COLUMN. The table's next copy, which has the new column, takes
 * time to build. Meanwhile, statements read the former copy, and *extend* each row with the new columns' defaults.
 *
 * For example, after `ADD COLUMN n int DEFAULT 5`, the stored row (1, 'a') is read as (1, 'a', 5). That is wrong if an
 * UPDATE has set `n` since, because the former copy drops that field. So the tail must begin at the ADD COLUMN.
 */
function extendedColumnsOf(source: DataSource, copy: DataSource): CopyColumns {
  const names = rowLayoutOf(source);
  const added = source.columns.filter((column) => sameColumnIn(copy, column) === undefined);
  const defaults = added.map((column) => {
    const json = source.missingFields?.get(fieldNameOf(column)) ?? "null";
    return [names.indexOf(column.name), valueOfJson(json, column)] as const;
  });
  const scales = missingScalesOf(source);
  for (const [at, column] of scaledColumnsOf(source).entries())
    if (added.includes(column)) defaults.push([names.length + at, scales[at] ?? null]);
  return {
    table: new TableColumns(source, new Set(names.filter((name) => !added.some((column) => column.name === name)))),
    complete: (store) => ({
      ...store,
      rowReaderOf: undefined,
      rowOf(entry) {
        const row = [...store.rowOf(entry)];
        for (const [at, value] of defaults) row[at] = value;
        return row;
      },
    }),
  };
}

/** Calls `use` again if the task moves meanwhile. Returns undefined if the rows must come from the topic. */
export async function withCurrentCopy<Taken, Result>(
  source: DataSource,
  options: CurrentRowsOptions,
  take: (tail: TailState) => Taken,
  use: (copy: CurrentCopy<Taken>) => Promise<Result>,
): Promise<Result | undefined> {
  for (let tries = 0; tries < triesMax; tries++) {
    const copy = await openCurrentCopy(source, options, take);
    try {
      return copy && (await use(copy));
    } catch (error) {
      if (!(error instanceof ViewTaskMoved)) throw error;
    } finally {
      copy?.close();
    }
  }
  return undefined;
}
