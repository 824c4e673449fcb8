/**
 * Runs all operators of a consistent view for its `ViewTask`, from the records of the sources to the records of the
 * view's topic. A *circuit* is the running operators of a plan with their stores. It is *whole* because one task runs
 * all operators, unlike in a view in stages.
 *
 * Records are buffered as they arrive. `flush` computes their changes into the stores, and `publish` sends the changed
 * rows. Both stop at the limit of one transaction, and continue in the next transaction.
 */

import { messageOf } from "@samsa/env";
import type { StoreContext, WholeSource, WholeTaskContext } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { timestampText } from "../../../language/postgresql/expressions/times.ts";
import { columnsWithRole, type DataSource } from "../../../language/sources/source.ts";
import type { TransactionBudget } from "../../../storage/stores/backlog.ts";
import { EntrySorter } from "../../../storage/stores/lsm/entry-sorter.ts";
import { LostStateError } from "../../../storage/stores/lsm/lsm-rows.ts";
import { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import type { OperatorStore } from "../../../storage/stores/operator-store.ts";
import { PagedStore } from "../../../storage/stores/paged-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import type { PlannedView } from "../../catalogue/persistent-query.ts";
import type { ViewDataflow } from "../../dataflow/build-dataflow.ts";
import { Circuit } from "../../dataflow/circuit.ts";
import { storeNames } from "../../dataflow/nodes.ts";
import { type Emit, timestampOfRow, type Work } from "../../dataflow/operators/operator.ts";
import { currentResult } from "../../dataflow/operators/result-rows.ts";
import type { ErrorScopes } from "../../records/error-scopes.ts";
import type { ProcessingError, ProcessingLog } from "../../records/graph-context.ts";
import { RowFailures } from "../../records/row-failures.ts";
import { loadRecordSchemas } from "../../records/row-reader.ts";
import { unreadableRecordError } from "../../records/source-changes.ts";
import { CommitWork } from "../commit-work.ts";
import {
  createSourceDecoder,
  createTimeExtractor,
  type DecoderOrigin,
  type DecoderRecord,
  type ScanInlet,
  type SourceDecoder,
  scansBySource,
  withFailures,
} from "../source-decoder.ts";
import type { ViewHost } from "../stages/stage-operator.ts";
import { ColumnFill } from "../table/column-fill.ts";
import { GroupLoad, onlyAggregateOf } from "../table/group-load.ts";
import { layoutOf } from "../table/row-layout.ts";
import { SeenColumns } from "../table/seen-columns.ts";
import { createTableDecoder } from "../table/table-decoder.ts";
import { TableHistory } from "../table/table-history.ts";
import { canContinueLoad, TableLoad } from "../table/table-load.ts";
import { type SharingView, TableReader } from "../table/table-reader.ts";
import { badCountsIn } from "../table/table-rows.ts";
import { encodeViewRecord, type ViewRecordFormat } from "../view-records.ts";
import { type BadValues, type Barrier, clockSkewMsMax } from "./barriers.ts";
import { ResultStore } from "./result-store.ts";
import { openSection, sections, sharedStoreName } from "./shared-store.ts";
import { StoredPositions } from "./stored-positions.ts";

export interface ViewDefinition extends Pick<ViewHost, "closing" | "guard"> {
  readonly plan: PlannedView;
  readonly dataflow: ViewDataflow;
  readonly target: DataSource;
  /** Undefined for a stored table, which writes no topic. */
  readonly format: ViewRecordFormat | undefined;
  readonly log: ProcessingLog;
  /** Whether a row with an error fails its reads. */
  readonly isStrict: boolean;
  readonly scopes: ErrorScopes;
  /** For a copy: its table as the catalogue has it now. */
  readonly currentTable?: () => DataSource | undefined;
  /** For a copy: `target` with the columns that the copy has got in place. */
  readonly widestTable?: () => DataSource;
  /** Set if the view runs in the task of its stored tables. */
  readonly shared?: SharingView | undefined;
}

export interface CircuitStart {
  readonly step: number;
  readonly isInStep: boolean;
  readonly watermarkMs: number;
}

/** A task commits when its buffers reach this size. */
const bufferBytesMax = 16 * 1024 * 1024;
/** Smaller in a shared task, because the other members wait for the commit. */
const memberBufferBytesMax = 4 * 1024 * 1024;
/** What one transaction publishes of a large step. */
export const publishing: { readonly rowsMax: number; readonly bytesMax: number } = {
  rowsMax: 50_000,
  bytesMax: 16 * 1024 * 1024,
};
/** What one transaction computes of a large step. `rowsMax` counts the rows of one operator. */
const computing = { rowsMax: 250_000, msMax: 5000 };

/** The limits of one transaction for a view in a shared task. `work` is counted by `TableReader`. Tests lower them. */
export const slice = { work: 200_000, rowsMax: 10_000, bytesMax: 4 * 1024 * 1024, msMax: 150 };
const deferredErrorsMax = 10;

export class WholeCircuit {
  /** Undefined if the view's rows never change. Such rows are written to the topic at once. */
  readonly result: ResultStore | undefined;
  /** Set for a stored table. */
  readonly history: TableHistory | undefined;
  /** Set for a stored table. */
  readonly fill: ColumnFill | undefined;
  /** Set for a view that shares the task of its stored tables. */
  readonly tables: TableReader | undefined;
  /** Set if a stored table has begun or continued its first step in bulk. */
  readonly load: TableLoad | undefined;
  /** Set if a view that shares its task is in its first step, and can sort its groups. */
  readonly groupLoad: GroupLoad | undefined;
  /** Set if failed rows make reads of the view fail. */
  readonly failures: RowFailures | undefined;
  /** What one transaction publishes. */
  readonly publishing: typeof publishing;
  readonly stores: Map<string, OperatorStore> = new Map();
  /** The watermark of the last flush. */
  watermarkMs: number;
  /** The bytes that were sent to the view's topic. */
  writtenBytes = 0;
  /** Gets the changes of the result while another version of the view has the topic. */
  divert: ((row: Row, weight: number, timestamp: number) => void) | undefined;
  readonly #view: ViewDefinition;
  readonly #context: WholeTaskContext;
  readonly #circuit: Circuit;
  readonly #budget: TransactionBudget;
  /** The errors of a stored table's rows in this step, by their reasons. */
  readonly #deferredErrors = new Map<string, ProcessingError>();
  /** Set for a stored table. */
  readonly #seenColumns: SeenColumns | undefined;
  /** The last reading of the clock. Rows of a backlog have older timestamps, and need no new reading. */
  #nowMs = 0;

  constructor(view: ViewDefinition, context: WholeTaskContext, { step, isInStep, watermarkMs }: CircuitStart) {
    const { root, storedBy } = view.dataflow;
    const shared = context.store<StoreContext>(sharedStoreName);
    const names = storeNames(root);
    this.#view = view;
    this.#context = context;
    this.watermarkMs = watermarkMs;
    const aggregate = view.shared && storedBy && step === 0 ? onlyAggregateOf(root) : undefined;
    const groupLoad = aggregate && new GroupLoad(aggregate, new EntrySorter(context.openTemporaryFile));
    this.groupLoad = groupLoad;
    for (const [index, name] of [...names.values()].entries()) {
      const own = openSection(shared, sections.firstOperator + index);
      const section = groupLoad?.wrapStorage(own) ?? own;
      if (storedBy !== undefined && index === names.size - 1)
        this.result = new ResultStore(
          section,
          openSection(shared, sections.undo),
          step,
          isInStep,
          context.openTemporaryFile,
        );
      this.stores.set(name, this.result ?? new LsmStore(section));
    }
    const store = new PagedStore(openSection(shared, sections.backlogs));
    const isShared = view.shared !== undefined;
    this.#budget = { store, rowsMax: (isShared ? slice : computing).rowsMax, isShared, isSpent: false };
    this.publishing = view.shared ? slice : publishing;
    this.#circuit = new Circuit({
      budget: this.#budget,
      isWhole: true,
      onError: (...error) => this.failures?.countRow(...error),
      wrapInput: (node, emit) => (node === groupLoad?.aggregate ? groupLoad.wrapInput(emit) : emit),
      bufferBytesMax: () => (view.target.stored || view.shared ? memberBufferBytesMax : bufferBytesMax),
      partitionCount: () => context.inputs.partitionCount,
      openStore: (operator) => this.stores.get(names.get(operator) as string) as OperatorStore,
      isFinal: (finalAfterMs) => finalAfterMs < this.#rowWatermarkMs,
      reportLate: (finalAfterMs) =>
        context.inputs.reportLate(
          view.target.name,
          `the delay of its WATERMARK would have to be ${this.#rowWatermarkMs - finalAfterMs} ms longer`,
        ),
    });
    this.#circuit.add(root, (row, weight) => {
      if (this.divert === undefined && storedBy !== undefined) return;
      const timestamp = timestampOfRow(this.#circuit.origin, this.timestamp);
      if (this.divert === undefined) this.#write(row, weight, timestamp);
      else this.divert(row, weight, timestamp);
    });
    const positions = new StoredPositions(openSection(shared, sections.positions));
    const failures = new RowFailures(
      view.log,
      () => context.kafka.cluster.world.clock.nowMs(),
      {
        get: (name) => positions.get(name),
        set: (name, row) => positions.write(name, row, this.timestamp),
      },
      view.scopes,
    );
    if (view.isStrict) this.failures = failures;
    if (view.shared) this.tables = new TableReader(this.#circuit, view.shared, positions, failures);
    if ((this.tables?.hasBegun && !this.tables.isInPassage) || this.#circuit.canDefer) groupLoad?.end();
    if (view.target.stored) this.#seenColumns = new SeenColumns(positions);
    if (view.widestTable && this.result) this.fill = new ColumnFill(this.result, positions, view.widestTable);
    if (view.target.stored && this.result)
      this.history = new TableHistory(
        this.result,
        openSection(shared, sections.history),
        positions,
        step + Number(isInStep),
      );
    if (view.target.stored && this.result && step === 0 && (!isInStep || canContinueLoad(this.result))) {
      const sorter = new EntrySorter(context.openTemporaryFile);
      this.load = new TableLoad(this.result, sorter, this.#circuit, view.dataflow.key ?? [], isInStep);
    }
  }

  readonly isFull = (): boolean => this.#circuit.isFull || this.load?.isFull === true;

  /** Takes the `TableRecord`s of a stored table. */
  get addRecord(): Emit {
    return this.load?.add ?? (this.#circuit.inlets.values().next().value as Emit);
  }

  /** Whether the store lacks rows of the records so far. No positions may be stored then. */
  get isLoading(): boolean {
    return this.load?.holdsRecords === true;
  }

  /** Whether the last flush has left work for the next flush. */
  get hasBacklog(): boolean {
    const isStoring = this.load?.isFull === true || this.groupLoad?.isStoring === true;
    return this.#circuit.hasBacklog || this.tables?.isInPassage === true || isStoring;
  }

  /** By column, how many rows of a stored table have a bad value; undefined if none has. */
  get badValues(): BadValues | undefined {
    const table = this.#view.widestTable?.();
    if (table === undefined || this.result === undefined) return undefined;
    const [counts, { positions }] = [badCountsIn(this.result), layoutOf(table)];
    const unsupported = counts.length === 0 ? counts : badCountsIn(this.result, "unsupported");
    const all = table.columns.map(({ name }, index) => {
      const position = positions[index] as number;
      return [name, counts[position] ?? 0, unsupported[position] ?? 0] as const;
    });
    const entries = all.filter(([, count]) => count > 0);
    return entries.length === 0 ? undefined : entries;
  }

  /** The timestamp of the newest input, but not a future time: brokers refuse timestamps far ahead of their clock. */
  get timestamp(): number {
    const { inputs, kafka } = this.#context;
    const streamTimeMs = this.tables?.timeMs ?? inputs.streamTimeMs;
    if (streamTimeMs < 0 || streamTimeMs > this.#nowMs) this.#nowMs = Math.floor(kafka.cluster.world.clock.nowMs());
    return streamTimeMs < 0 ? this.#nowMs : Math.min(streamTimeMs, this.#nowMs);
  }

  createSources(): WholeSource[] {
    const byTopic = Map.groupBy(scansBySource(this.#circuit), ([{ topic }]) => topic);
    return Array.from(byTopic, ([topic, sources]) => this.#createSource(topic, sources));
  }

  /** Narrows the barrier's range of `now()` to the values for which the flushed rows hold. */
  validityAt({ clock }: Barrier): Barrier["clock"] {
    if (clock === undefined) return undefined;
    const [fromMs, untilMs] = this.#circuit.validity;
    if (fromMs > clock[0] + clockSkewMsMax)
      this.#view.log({
        doing: "following the clock",
        reason: `The clock has gone back, but now() stays at ${timestampText(fromMs)} UTC. REFRESH MATERIALIZED VIEW computes the view again.`,
      });
    return [clock[0], Math.min(clock[1], untilMs)];
  }

  /** Reads the stored tables' changes up to the barrier, as far as one transaction allows. A flush must follow. */
  async readTables(barrier: Barrier | undefined): Promise<void> {
    const { tables } = this;
    if (tables === undefined || this.#circuit.hasBacklog || this.groupLoad?.isStoring === true) return;
    const { clock } = this.#context.kafka.cluster.world;
    const [workMax, endMs] = [tables.work + slice.work, clock.monotonicMs() + slice.msMax];
    const isOver = (isInUsualChunk: boolean): boolean =>
      isInUsualChunk
        ? clock.monotonicMs() > endMs + slice.msMax
        : this.isFull() || tables.work > workMax || clock.monotonicMs() > endMs;
    // A restart continues the stored passage, whose steps must stay pinned until its groups are stored.
    const isSorting = this.groupLoad?.isDone === false && tables.hasBegun;
    await this.run(tables.read(isSorting ? undefined : barrier, isOver));
    tables.pinSteps();
  }

  /** `nowMs` is the value of `now()`, by default as in the last flush. `isComplete`: the step has all its records. */
  async flush(nowMs: number = this.#circuit.nowMs, isComplete = false): Promise<void> {
    this.#circuit.nowMs = nowMs;
    const watermarkMs = Math.max(this.watermarkMs, this.#context.inputs.watermarkMs);
    for (const store of [...this.stores.values(), this.#budget.store]) store.timestamp = this.timestamp;
    if (this.load?.isDone === false) await this.run(this.load.advance(isComplete));
    if (!this.isLoading) this.#seenColumns?.save(this.timestamp);
    await this.run(this.#circuit.flush(watermarkMs < 0 ? undefined : watermarkMs));
    const { tables, groupLoad, fill } = this;
    if (fill?.state === "filling" && !this.hasBacklog && this.load?.isDone !== false)
      await this.run(fill.advance(this.#log));
    if (groupLoad?.isDone === false && tables?.hasBegun) {
      await this.run(groupLoad.advance(this.#circuit, !tables.isInPassage));
      // A restart would count its errors again.
      if (groupLoad.holdsRows) return;
    }
    tables?.storePassage(this.timestamp);
    if (!this.hasBacklog) this.watermarkMs = watermarkMs;
    for (const errors of this.#circuit.takeErrors()) this.#log(errors);
    if (!this.isLoading) this.failures?.save();
  }

  /** Sends changed rows. Returns the key after which the next transaction continues; undefined if all are sent. */
  *publish(afterKey: string): Generator<void, string | undefined, undefined> {
    const { result } = this;
    const bytesMax = this.writtenBytes + this.publishing.bytesMax;
    let rows = 0;
    this.#logDeferredErrors();
    if (this.#view.format === undefined && result?.areChangesStored) result.storeUndoLog();
    for (const [key, change] of (this.#view.format && result?.changes(afterKey)) ?? []) {
      const [before, after] = [
        change.before && currentResult(change.before),
        change.after && currentResult(change.after),
      ];
      if (after === undefined) {
        if (before !== undefined) this.#write(before.value, -1, this.timestamp);
      } else if (!isIdentical(before?.value ?? null, after.value)) this.#write(after.value, 1, after.timestamp);
      if ((++rows >= this.publishing.rowsMax || this.writtenBytes > bytesMax) && result?.areChangesStored) return key;
      yield;
    }
    result?.endStep();
    return undefined;
  }

  /** `step` is the step that the stored rows belong to. */
  *updateIndexes(step: number): Work {
    // A load builds the indexes when it has stored its rows.
    if (this.result === undefined || this.load?.defersIndexes) return;
    this.result.timestamp = this.timestamp;
    yield* this.result.indexes.update(step);
  }

  *clearUndoLog(): Work {
    if (this.result === undefined) return;
    this.result.timestamp = this.timestamp;
    yield* this.result.clearUndoLog(this.publishing.rowsMax);
  }

  closeLoads(): void {
    this.load?.close();
    this.groupLoad?.close();
  }

  /** Lets the event loop run in between, and waits for room in the output. */
  async run<Result>(work: Generator<void, Result, undefined>): Promise<Result> {
    const { kafka, outputRoom } = this.#context;
    const { log, closing } = this.#view;
    const pacing = new CommitWork({ clock: kafka.cluster.world.clock, outputRoom, log, closing });
    for (;;) {
      const { done, value } = work.next();
      if (done) return value;
      const pause = pacing.afterYield();
      if (pause === undefined) continue;
      await pause;
      if (pacing.elapsedMs > (this.tables ? slice : computing).msMax) this.#budget.isSpent = true;
    }
  }

  #defer(error: ProcessingError): void {
    const known = this.#deferredErrors.get(error.reason);
    if (known !== undefined || this.#deferredErrors.size < deferredErrorsMax)
      this.#deferredErrors.set(error.reason, { ...error, rows: (known?.rows ?? 0) + 1 });
  }

  #logDeferredErrors(): void {
    if (this.#deferredErrors.size === 0 || this.result === undefined) return;
    const { target, log } = this.#view;
    if (badCountsIn(this.result)[layoutOf(target).outdatedAt])
      for (const error of this.#deferredErrors.values()) log(error);
    this.#deferredErrors.clear();
  }

  get #log(): ProcessingLog {
    return this.failures?.note ?? this.#view.log;
  }

  get #rowWatermarkMs(): number {
    const timeMs = Math.max(this.watermarkMs, this.#context.inputs.recordWatermarkMs);
    return timeMs < 0 ? Number.NEGATIVE_INFINITY : timeMs;
  }

  #createSource(topic: string, sources: readonly (readonly [DataSource, ScanInlet[]])[]): WholeSource {
    const [{ plan, currentTable = () => undefined }, log, seen] = [this.#view, this.#log, this.#seenColumns];
    const decoderOf = (source: DataSource, scans: ScanInlet[]): SourceDecoder =>
      seen
        ? createTableDecoder({
            emit: this.addRecord,
            log,
            defer: (error) => this.#defer(error),
            seen,
            copy: () => this.fill?.decodedTable ?? source,
            currentTable,
          })
        : createSourceDecoder(source, scans, log, this.#view);
    const decoders = sources.map(([source, scans]) => withFailures(source, decoderOf(source, scans), this.failures));
    const [timed, scans = []] = sources.find(([, all]) => all.some(({ node }) => node.isTimed)) ?? [];
    const time = timed && plan.eventTimes.get(timed);
    const withSchemas = sources.flatMap(([source]) =>
      source.keyFormat.schemas || source.valueFormat.schemas ? [source] : [],
    );
    return {
      topic,
      timeOf:
        timed &&
        (time
          ? createTimeExtractor(
              timed,
              scans.map(({ node }) => node),
              time,
              { log, isStrict: this.#view.isStrict },
            )
          : ({ timestamp }) => timestamp),
      prepare: withSchemas.length === 0 ? undefined : (record) => loadSchemas(withSchemas, record as DecoderRecord),
      process(record) {
        try {
          for (const decode of decoders) decode(record as DecoderRecord, record as DecoderOrigin);
        } catch (error) {
          if (error instanceof LostStateError) throw error;
          log(unreadableRecordError(topic, messageOf(error), record as DecoderOrigin));
        }
      },
    };
  }

  #write(row: Row, weight: number, timestamp: number): void {
    const { format, target, log } = this.#view;
    const record = format && encodeViewRecord(format, row, weight, log);
    if (record === undefined) return;
    const { key, value, headers } = record;
    this.writtenBytes += key.length + (value?.length ?? 0);
    this.#context.send({ topic: target.topic, partition: undefined, key, value, timestamp, headers });
  }
}

function loadSchemas(sources: readonly DataSource[], record: DecoderRecord): Promise<unknown> | undefined {
  const loading = sources.flatMap((source) => {
    const key = columnsWithRole(source, "key").length > 0 ? record.key : null;
    return loadRecordSchemas(source, { key, value: record.value as Buffer | null, headers: record.headers }) ?? [];
  });
  return loading.length === 0 ? undefined : Promise.all(loading);
}
