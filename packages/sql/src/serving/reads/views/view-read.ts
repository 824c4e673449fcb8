/**
 * Gives a SELECT the rows of one step of a view. The rows come from this server's store if the task runs here, or else
 * from the store of the view's owner. As a last resort, they are rebuilt from the view's topic.
 *
 * The caller first chooses the step with `pin`, and then calls `load`. Afterwards it reads `store` if that is set, and
 * `rows` otherwise.
 */

import { coversEnds, type ViewProgress } from "@samsa/client/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { currentResult } from "../../../engine/dataflow/operators/result-rows.ts";
import { StepRecords } from "../../../engine/epochs/step-records.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import { hasIrreproducibleKeyBytes } from "../../../engine/records/source-keys.ts";
import type { ResultSnapshot } from "../../../engine/views/task/result-snapshot.ts";
import { type DataSource, isLogOfRows, kindInWords } from "../../../language/sources/source.ts";
import type { StoreReader } from "../access/store-reader.ts";
import { flatMapInBatches, type RowBatches } from "../pull/execute-node.ts";
import { LatestByKey, type PackedRecord, packedBytes, unpackRecord } from "../pull/latest-records.ts";
import { collectLatestRecords, decodeRecordsToRows } from "../pull/record-rows.ts";
import { hasSmallTopic, restoreErrorOfQuery, TableRestoring } from "../pull/restoring-table.ts";
import type { SourceNeeds } from "../pull/source-rows.ts";
import type { EpochReadOptions } from "./common-epoch.ts";
import { RemoteView } from "./remote-view.ts";
import { wholeDecoder } from "./row-decoders.ts";
import { type CopyReader, hasColumnsAt, type TableColumns } from "./table-columns.ts";

export interface ViewNeeds extends SourceNeeds {
  readonly table?: TableColumns | undefined;
}

/** The views and stored tables that a SELECT reads, and what the SELECT needs of each. */
export type NeedsOfViews = readonly (readonly [DataSource, ViewNeeds])[];

const noKey = Buffer.alloc(0);
const compactedReason = "The copy cannot be reached and the topic is compacted, so the rows are from a later epoch.";

export class ViewRead {
  readonly view: TrackedView;
  /** Undefined if the rows come from the topic. */
  store: StoreReader | undefined;
  readonly #needs: ViewNeeds;
  readonly #options: EpochReadOptions;
  /** Undefined if the rows must come from the topic. */
  readonly #reader: CopyReader | undefined;
  #latest: LatestByKey<PackedRecord> | undefined;
  #step: ViewProgress | undefined;
  #snapshot: ResultSnapshot | undefined;
  #records: StepRecords | undefined;

  constructor(view: TrackedView, needs: ViewNeeds, options: EpochReadOptions) {
    this.view = view;
    view.reads.add(this);
    this.#needs = needs;
    this.#options = options;
    const rows = needs.needsPosition ? undefined : view.graph.rows;
    const rowOf: CopyReader["rowOf"] | undefined =
      rows && (([, entry]) => rows.rowOf(noKey, currentResult(entry)) as Row);
    this.#reader = rowOf ? { rowOf, decoderOf: () => wholeDecoder(rowOf) } : needs.table?.readerOf(view.running.target);
  }

  get step(): ViewProgress | undefined {
    return this.#step;
  }

  /** False if the step lacks a new column, or if records of a later step were already read from the topic. */
  fits(step: ViewProgress | undefined): boolean {
    return hasColumnsAt(this.#reader, step) && coversEnds(step?.ends, this.#records?.takenBefore);
  }

  /** Without a step there are no rows. Returns false if the step lacks a new column, or is gone from this store. */
  pin(step: ViewProgress | undefined): boolean {
    if (!hasColumnsAt(this.#reader, step)) return false;
    const result = this.#reader && this.view.task?.circuit.result;
    this.#needs.table?.requireInDatabase(this.#options.epochs);
    this.#step = step;
    this.#snapshot?.close();
    this.#snapshot = step && result?.snapshot(step.step, this.#options.memory);
    this.store = this.#snapshot && this.#readerOf(this.#snapshot, this.#snapshot.readyIndexes);
    return step === undefined || result === undefined || this.#snapshot !== undefined;
  }

  /** Reads exactly this step, from `rows` if a transaction has preserved them. Returns false if the step is gone. */
  async pinExactly(step: ViewProgress, rows: ResultSnapshot | undefined): Promise<boolean> {
    const { target } = this.view.running;
    if (!hasColumnsAt(this.#reader, step)) return false;
    this.pin(step);
    if (this.store === undefined && rows && this.#reader) this.store = this.#readerOf(rows, rows.readyIndexes);
    // The topic of a stored table can have lost rows.
    if (this.store === undefined && target.stored && this.view.task === undefined) await this.#forward(step);
    if (this.store !== undefined || target.stored) return this.store !== undefined;
    return (await this.load()) === undefined && this.fits(step);
  }

  /** Gets the rows if the local store lacks them. Returns the reason if it is better to wait for a restore. */
  async load(): Promise<TableRestoring | undefined> {
    const { kafka, signal, isForwarded } = this.#options;
    const target = this.#source;
    const step = this.#step;
    if (step === undefined || this.#snapshot !== undefined || isLogOfRows(target)) return undefined;
    if (this.view.awaitsReplay) return restoreErrorOfQuery(this.view.running);
    if (this.#records === undefined) {
      const restoring = await this.openRemote();
      if (this.store !== undefined) return undefined;
      // The copy of a table has the rows that its topic has lost.
      if (restoring && (isForwarded || target.stored || !(await hasSmallTopic(kafka, target)))) return restoring;
    }
    if (hasIrreproducibleKeyBytes(target)) return undefined;
    this.#records ??= new StepRecords(kafka, target.topic);
    this.#latest ??= new LatestByKey(target.name, this.#options.memory, packedBytes);
    await collectLatestRecords(
      target,
      this.#records.upTo(step.ends, signal),
      { ...this.#options, ...this.#needs },
      this.#latest,
    );
    return undefined;
  }

  /** Sets `store` if another server has the pinned step. Otherwise returns the reason if a store will have it soon. */
  async openRemote(): Promise<TableRestoring | undefined> {
    if (this.#step === undefined || this.#reader === undefined || this.view.task !== undefined) return undefined;
    return (await this.#forward(this.#step)) ?? restoreErrorOfQuery(this.view.running);
  }

  /** Yields the rows from the topic, laid out as in `ReadNode`. */
  async *rows(): RowBatches {
    const { kafka, signal, log } = this.#options;
    const target = this.#source;
    if (this.#step !== undefined) {
      this.#records ??= new StepRecords(kafka, target.topic);
      if (hasIrreproducibleKeyBytes(target)) {
        const all = this.#records.upTo(this.#step.ends, signal);
        yield* decodeRecordsToRows({ type: "read", source: target }, all, { ...this.#options, keys: this.#needs.keys });
        if (!this.fits(this.#step)) log({ doing: `reading ${target.topic}`, reason: compactedReason });
        return;
      }
      const records = this.#latest
        ? flatMapInBatches(this.#latest.take(), (packed) => [unpackRecord(packed)])
        : recordsBefore(this.#step.ends, this.#records.upTo(this.#step.ends, signal));
      yield* decodeRecordsToRows({ type: "read", source: { ...target, kind: "STREAM" } }, records, this.#options);
    }
  }

  close(): void {
    this.view.reads.delete(this);
    this.#snapshot?.close();
    this.#records?.close();
  }

  get #source(): DataSource {
    return this.#needs.table?.source ?? this.view.running.target;
  }

  #readerOf(source: ResultSnapshot | RemoteView, readyIndexes: readonly number[]): StoreReader {
    const { table } = this.#needs;
    const { rowOf, decoderOf } = this.#reader as CopyReader;
    const ready = this.view.indexes.filter(({ id }) => readyIndexes.includes(id));
    return {
      indexes: table?.usableIndexes(ready, this.view.running.target, this.#step) ?? ready,
      read: (request) => source.read(request),
      prefetch: source instanceof RemoteView ? source.prefetch : undefined,
      rowReaderOf:
        source instanceof RemoteView
          ? undefined
          : (columns) => {
              const decoder = decoderOf(columns);
              return (request) => source.readRows(request, decoder);
            },
      rowOf,
    };
  }

  /** Returns the reason if a store will have the rows soon. After any other failure of the owner, the topic is read. */
  async #forward({ step }: ViewProgress): Promise<TableRestoring | undefined> {
    const remote = RemoteView.of(this.view, step, this.#options.forwardQuery, this.#options.signal);
    const { ownerWait, running } = this.view;
    try {
      this.store = remote && this.#readerOf(remote, await remote.fetchReadyIndexes());
      if (remote !== undefined) ownerWait.reset();
    } catch (error) {
      if (error instanceof TableRestoring) return error;
      if (!this.#options.signal.aborted && isUnreachable(error)) ownerWait.start(step);
    }
    if (!ownerWait.isWaitingFor(step) || this.#options.isForwarded) return undefined;
    return new TableRestoring(
      `The server with the ${kindInWords(running.target)} ${running.target.name} cannot be reached. Try again later.`,
    );
  }
}

/** The errors of sockets have a code, unlike a refusal by either server. */
function isUnreachable(error: unknown): boolean {
  return Error.isError(error) && ("code" in error || isUnreachable(error.cause));
}

/** For rows that are only appended. Compaction removes no such row, so no record beyond the step is needed. */
export async function* recordsBefore(
  ends: readonly number[],
  batches: ReturnType<StepRecords["upTo"]>,
): ReturnType<StepRecords["upTo"]> {
  for await (const batch of batches) yield batch.filter(({ partition, offset }) => offset < (ends[partition] ?? 0));
}
