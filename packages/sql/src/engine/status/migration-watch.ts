/**
 * Detects that a database no longer has a column as a view reads it, and then stops the view or marks it as possibly
 * wrong. Each change event gives a *fit* for each column: `declared`, `converted` from another type, `unfit` for the
 * declared type, or `missing`. A record also lacks a column that was added after it, so the order decides:
 *
 *     missing ─▶ present              the column is new
 *     present ─▶ missing              it was dropped or renamed
 *     present ─▶ missing ─▶ present   harmless among the records from before the view, where only the end counts, and
 *                                     where the connector has reported the absence (`#returned`)
 *
 * A *boundary* is a connector's report of its topic's end offsets between two transactions of its database.
 */
import { coversEnds, Deadline, type SourceBoundary, type TopicEnds } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { statementNameOf } from "../../common/parser/names.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { ColumnFit } from "../../storage/formats/column-fits.ts";
import { isAmong } from "../epochs/read-columns.ts";
import type { RetypedColumn } from "../records/retyped-columns.ts";
import type { MigrationGuard, RecordPlace } from "../views/source-decoder.ts";
import type { WatchOptions } from "./input-watch.ts";
import { PendingSnapshots } from "./pending-snapshots.ts";
import { columnNameOf, migrationRemedyOf, missingColumnCause, widerValueReasonOf } from "./remedies.ts";

interface WatchedColumn {
  readonly source: DataSource;
  readonly name: string;
  /** The newest timestamp of a record that has the column; undefined if none is known. */
  presentMs: number | undefined;
  /** The newest timestamp of a record that has the column with its declared type. */
  declaredMs: number;
  /** By partition, the offset of the last record that has the column. */
  readonly presentOffsets: number[];
  /** By partition, the last record that lacks the column or does not fit, unless a later record has repaired that. */
  readonly faults: Map<number, Fault>;
}

type Fault = ColumnFit & RecordPlace;

/**
 * After a migration, a view's first step waits for the connector to read the table again. While `waiting`, `ends` is
 * where the view stands. Once `ended`, `ends` is the connector's end offsets, which the step must include.
 */
type ConnectorSnapshotWait = { readonly name: "waiting" | "ended"; readonly ends: TopicEnds };

/** A PostgreSQL source looks for altered tables every five seconds. */
const alterationFoundMs = 6000;
const freshTimeoutMs = 5000;

export class MigrationWatch implements MigrationGuard {
  readonly #options: WatchOptions;
  readonly #columns = new Map<DataSource, WatchedColumn[]>();
  /**
   * The snapshots after a table has lost columns and got them back, as when a reset of the database replays its
   * migrations. The records without these columns are harmless, as long as the view's next step includes the snapshot.
   */
  readonly #returned = new PendingSnapshots();
  #wait: ConnectorSnapshotWait | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
  }

  get isStopped(): boolean {
    return this.#options.status.get("stop") !== undefined;
  }

  observe(source: DataSource, fits: readonly ColumnFit[], place: RecordPlace): void {
    const { partition, offset, timestamp } = place;
    const columns = this.#columns.get(source) ?? this.#watch(source, fits);
    for (let index = 0; index < fits.length; index++) {
      const [fit, column] = [fits[index] as ColumnFit, columns[index] as WatchedColumn];
      if (fit.state !== "missing") {
        if (column.presentOffsets.length === 0)
          this.#options.status.set(`seen:${source.name}.${column.name}`, timestamp);
        column.presentMs = Math.max(column.presentMs ?? timestamp, timestamp);
        column.presentOffsets[partition] = offset;
        if (fit.state === "declared") column.declaredMs = Math.max(column.declaredMs, timestamp);
        if (column.faults.size > 0 && (fit.state === "declared" || column.faults.get(partition)?.state === "missing"))
          column.faults.delete(partition);
        if (fit.state !== "unfit") continue;
      }
      const canReturn = fit.state === "missing" && source.kind === "TABLE";
      if (canReturn && this.#returned.follows(column.name, source.topic, partition, offset)) continue;
      const fault = { ...fit, ...place };
      column.faults.set(partition, fault);
      if (this.#isHistory(source, place)) continue;
      if (fit.state === "unfit" || followsColumn(fault, column) || isCurrent(fault, column))
        this.#report(column, fault);
    }
  }

  currentOf({ name }: DataSource): DataSource | undefined {
    return this.#options.epochs.sources.get(name);
  }

  stopAtWiderValue(source: DataSource, retyped: RetypedColumn, place: RecordPlace): void {
    // A database's key can also have been wider before the view began.
    if (source.envelope !== undefined && this.#isHistory(source, place)) return;
    const { status, running } = this.#options;
    const name = columnNameOf({ source, name: retyped.column.name });
    const reason = widerValueReasonOf(source, retyped, running.target);
    status.raise(running.query.stopsAtSchemaChanges ? "stop" : `doubt:${name}`, reason);
  }

  /** Must be called whenever the end offsets of a consistent view's sources have been sampled. */
  noteBoundaries(boundaries: ReadonlyMap<string, SourceBoundary>): void {
    const { view, query } = this.#options.running;
    if (view === undefined || !query.stopsAtSchemaChanges) return;
    const topics = new Set(view.readColumns.map(({ source }) => source.topic));
    this.#returned.note(boundaries, topics, ({ droppedColumns }, topic) =>
      droppedColumns ? view.readColumns.flatMap((each) => (isAmong(each, topic, droppedColumns) ? each.name : [])) : [],
    );
  }

  /** Whether a consistent view may read up to these ends. */
  allows(ends: TopicEnds): boolean {
    if (this.isStopped || this.#returned.missingIn(ends).length > 0) return false;
    if (this.#wait === undefined) return true;
    const { name, ends: own } = this.#wait;
    return name === "waiting" ? !covers(own, ends) : covers(ends, own);
  }

  /**
   * Called when a consistent view has read up to the ends of its first step. Returns whether it may publish the step.
   */
  acceptsFirstStep(ends: TopicEnds): boolean {
    const suspects = [...this.#columns.values()]
      .flat()
      .filter((column) => column.presentMs === undefined || currentFaultOf(column) !== undefined);
    const topics = suspects
      .map(({ source }) => source.topic)
      .filter((topic) => this.#options.epochs.log.sample?.boundaries.has(topic));
    if (topics.length > 0 && this.#wait?.name !== "ended") {
      if (this.#wait === undefined) void this.#awaitConnectorSnapshots(topics);
      this.#wait = { name: "waiting", ends };
      return false;
    }
    if (!this.allows(ends)) return false;
    // A replacement asks again, and must not wait twice.
    this.#wait &&= { name: "ended", ends: new Map() };
    for (const column of suspects) {
      const fault = currentFaultOf(column);
      if (fault !== undefined) this.#report(column, fault);
    }
    return !this.isStopped;
  }

  #watch(source: DataSource, fits: readonly ColumnFit[]): WatchedColumn[] {
    const { status, running } = this.#options;
    // Compaction can have removed all records with a column that the replaced version has read.
    const replacedId = running.query.lineage?.predecessorIds[0];
    // The definition of an empty table is older than all its records.
    const wasEmpty = source.declaration && status.get("start")?.ends?.[source.topic]?.every((end) => end === 0);
    const columns = fits.map(({ name, isKey }): WatchedColumn => {
      const entry = `seen:${source.name}.${name}` as const;
      const presentMs = status.get(entry) ?? status.get(entry, replacedId) ?? (wasEmpty && !isKey ? -1 : undefined);
      return { source, name, presentMs, declaredMs: -1, presentOffsets: [], faults: new Map() };
    });
    this.#columns.set(source, columns);
    return columns;
  }

  #isHistory({ topic }: DataSource, { partition, offset }: RecordPlace): boolean {
    const { running, status } = this.#options;
    return running.view?.task?.isInFirstStep ?? offset < (status.get("start")?.ends?.[topic]?.[partition] ?? 0);
  }

  /** The rows have a renamed column, or a new one with a default, only after the connector has read them again. */
  async #awaitConnectorSnapshots(topics: readonly string[]): Promise<void> {
    const { clock, boundaries } = this.#options.epochs;
    const signal = this.#options.running.closing;
    const isWaiting = (): boolean => this.#wait?.name === "waiting" && !signal.aborted;
    let ends: TopicEnds | undefined;
    do {
      await sleep(clock, alterationFoundMs, { signal });
      if (!isWaiting()) return;
      ends = await boundaries.fresh(topics, new Deadline(clock, freshTimeoutMs, signal)).catch(() => undefined);
    } while (ends === undefined && boundaries.silentConnectorsOf(topics).length === 0);
    if (isWaiting()) this.#wait = { name: "ended", ends: ends ?? new Map() };
    this.#options.epochs.request(0);
  }

  #report(column: WatchedColumn, { state, isKey, change }: Fault): void {
    const { status, running } = this.#options;
    const { source } = column;
    const name = columnNameOf(column);
    const cause = state === "missing" ? missingColumnCause : `${change}, and a value does not fit`;
    const remedy = isKey
      ? `DROP ${statementNameOf(source)} and its views, and declare them again.`
      : migrationRemedyOf(source, running.target);
    status.raise(
      running.query.stopsAtSchemaChanges ? "stop" : `doubt:${name}`,
      `The column ${name} ${cause}. ${remedy}`,
    );
  }
}

const covers = (ends: TopicEnds, needed: TopicEnds): boolean =>
  [...needed].every(([topic, offsets]) => coversEnds(ends.get(topic), offsets));

const followsColumn = ({ partition, offset }: Fault, { presentOffsets }: WatchedColumn): boolean =>
  (presentOffsets[partition] ?? offset) < offset;

/** Whether the fault shows the newest definition. Only timestamps order the records of different partitions. */
function isCurrent(fault: Fault, column: WatchedColumn): boolean {
  const { presentMs = Number.POSITIVE_INFINITY, declaredMs } = column;
  if (fault.state === "unfit") return fault.timestamp >= declaredMs;
  return fault.timestamp > presentMs || (fault.timestamp === presentMs && followsColumn(fault, column));
}

const currentFaultOf = (column: WatchedColumn): Fault | undefined =>
  [...column.faults.values()].find((fault) => isCurrent(fault, column));
