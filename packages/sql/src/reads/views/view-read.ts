/** The rows of one step of a view, for a SELECT: from this server's store, from the server with the task, or from the topic. */

import { coversEnds, type ViewProgress } from "@samsa/client/internals";
import { currentResult } from "../../dataflow/operators/result-rows.ts";
import { StepRecords } from "../../epochs/step-records.ts";
import type { TrackedView } from "../../epochs/tracked-view.ts";
import type { MaterializedRows } from "../../running/query-graph.ts";
import { isLogOfRows } from "../../sources/source.ts";
import type { Row } from "../../values/sql-value.ts";
import type { ResultSnapshot } from "../../views/task/result-snapshot.ts";
import { flatMapInBatches, type RowBatches } from "../pull/execute-step.ts";
import type { LookupKey } from "../pull/key-lookup.ts";
import { LatestByKey, type PackedRecord, packedBytes, unpackRecord } from "../pull/latest-records.ts";
import { collectLatestRecords, decodeRecordsToRows } from "../pull/record-rows.ts";
import { hasSmallTopic, restoreErrorOf, TableRestoring } from "../pull/restoring-table.ts";
import type { SourceRowsOptions } from "../pull/source-rows.ts";
import type { StoreReader } from "../select/feed-runner.ts";
import { RemoteView } from "./remote-view.ts";

export interface ViewNeeds {
  /** Undefined for all rows. */
  readonly keys: readonly LookupKey[] | undefined;
  /** Only the topic has the partition and offset of a row. */
  readonly needsPosition: boolean;
}

const noKey = Buffer.alloc(0);

export class ViewRead {
  readonly view: TrackedView;
  /** Undefined if the rows come from the topic. */
  store: StoreReader | undefined;
  readonly #needs: ViewNeeds;
  readonly #options: SourceRowsOptions;
  /** Undefined if the rows must come from the topic. */
  readonly #stored: MaterializedRows | undefined;
  #latest: LatestByKey<PackedRecord> | undefined;
  #step: ViewProgress | undefined;
  #snapshot: ResultSnapshot | undefined;
  #records: StepRecords | undefined;

  constructor(view: TrackedView, needs: ViewNeeds, options: SourceRowsOptions) {
    this.view = view;
    view.reads.add(this);
    this.#needs = needs;
    this.#options = options;
    this.#stored = needs.needsPosition ? undefined : view.graph.rows;
  }

  /** False if records of a later step were read already. */
  fits(step: ViewProgress | undefined): boolean {
    return coversEnds(step?.ends, this.#records?.takenBefore);
  }

  /** Without a step there are no rows. Returns false if the store is here, but no longer has the step. */
  pin(step: ViewProgress | undefined): boolean {
    const result = this.#stored && this.view.task?.circuit.result;
    this.#snapshot?.close();
    this.#snapshot = step && result?.snapshot(step.step, this.#options.memory);
    this.store = this.#snapshot && this.#readerOf(this.#snapshot, this.#snapshot.readyIndexes);
    this.#step = step;
    return step === undefined || result === undefined || this.#snapshot !== undefined;
  }

  /** Gets the rows that the store does not have. Returns the reason if it is better to wait for a restore. */
  async load(): Promise<TableRestoring | undefined> {
    const { kafka, queries, signal, isForwarded } = this.#options;
    const { target } = this.view.running;
    const step = this.#step;
    if (step === undefined || this.#snapshot !== undefined || isLogOfRows(target)) return undefined;
    if (this.#records === undefined && this.#stored !== undefined && this.view.task === undefined) {
      const restoring = (await this.#forward(step)) ?? restoreErrorOf(target, queries);
      if (this.store !== undefined) return undefined;
      if (restoring !== undefined && (isForwarded || !(await hasSmallTopic(kafka, target)))) return restoring;
    }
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

  /** Those of the topic. They are laid out as in `ReadStep`. */
  async *rows(): RowBatches {
    const { kafka, signal } = this.#options;
    const { target } = this.view.running;
    if (this.#step !== undefined) {
      this.#records ??= new StepRecords(kafka, target.topic);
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

  #readerOf(source: Pick<StoreReader, "read" | "prefetch">, readyIndexes: readonly number[]): StoreReader {
    const { rowOf } = this.#stored as MaterializedRows;
    return {
      indexes: this.view.indexes.filter(({ id }) => readyIndexes.includes(id)),
      read: (request) => source.read(request),
      prefetch: source.prefetch,
      rowOf: ([, entry]) => rowOf(noKey, currentResult(entry)) as Row,
    };
  }

  /** Returns the reason if a store will have the rows soon. After any other failure of that server, the topic is read. */
  async #forward({ step }: ViewProgress): Promise<TableRestoring | undefined> {
    const remote = RemoteView.of(this.view, step, this.#options.forwardQuery, this.#options.signal);
    const { ownerWait, running } = this.view;
    try {
      this.store = remote && this.#readerOf(remote, await remote.fetchReadyIndexes());
      if (remote !== undefined) ownerWait.reset();
    } catch (error) {
      if (error instanceof TableRestoring) return error;
      if (!this.#options.signal.aborted && isUnreachable(error)) ownerWait.failed(step);
    }
    if (!ownerWait.isWaiting(step) || this.#options.isForwarded) return undefined;
    return new TableRestoring(`The server with the view ${running.target.name} cannot be reached. Try again later.`);
  }
}

/** The errors of sockets have a code, unlike a refusal by either server. */
function isUnreachable(error: unknown): boolean {
  return Error.isError(error) && ("code" in error || isUnreachable(error.cause));
}

/** Compaction removes only aborted records and markers there, so the step needs no extension. */
async function* recordsBefore(
  ends: readonly number[],
  batches: ReturnType<StepRecords["upTo"]>,
): ReturnType<StepRecords["upTo"]> {
  for await (const batch of batches) yield batch.filter(({ partition, offset }) => offset < (ends[partition] ?? 0));
}
