/**
 * One task of a view in stages. A *stage* is the part of the view's operators between two repartitions. It reads a
 * source's topic, or batches of changes from earlier stages, and writes to later stages or to the view's topic.
 *
 * The operators (the `Circuit`) buffer the changes of all records, and process them in a *flush* before the commit. So
 * a busy key is read and written once in each commit, and a failure of a store ends the transaction.
 */

import type { Operator, OperatorContext, StreamRecord } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { Circuit } from "../../dataflow/circuit.ts";
import type { DataflowNode } from "../../dataflow/nodes.ts";
import { type Emit, timestampOfRow, type Work } from "../../dataflow/operators/operator.ts";
import type { ProcessingLog } from "../../records/graph-context.ts";
import { type FailureStore, RowFailures } from "../../records/row-failures.ts";
import { CommitWork } from "../commit-work.ts";
import {
  createSourceDecoder,
  type DecoderRecord,
  type MigrationGuard,
  type SourceDecoder,
  scansBySource,
  withFailures,
} from "../source-decoder.ts";
import { encodeViewRecord, type ViewRecordFormat } from "../view-records.ts";
import { batchingOperator, receiveBatch } from "./change-batches.ts";
import { inletsOf, type Stage } from "./stages.ts";
import type { ViewStore } from "./view-store.ts";

/** What a view gets from the service that runs it. */
export interface ViewHost {
  /** Aborts when the view is dropped, or its server stops. */
  readonly closing?: AbortSignal;
  readonly guard?: MigrationGuard | undefined;
  /** Only a test runs a view with `now()` in stages. */
  readonly nowMs?: () => number;
  /** Set if a row with an error fails the view's reads. */
  readonly failuresOf?: ((task: string) => FailureStore) | undefined;
}

export interface ViewParts extends ViewHost {
  readonly stages: readonly Stage[];
  readonly storeNames: ReadonlyMap<DataflowNode, string>;
  readonly format: ViewRecordFormat;
  readonly log: ProcessingLog;
}

/** A task that has buffered this much commits early. */
const bufferBytesMax = 8 * 1024 * 1024;

/** The name of the sink from a stage to the stage `to`, or to the view's topic if `to` is undefined. */
export function sinkName(from: Stage, to: Stage | undefined): string {
  return `${from.name}-to-${to?.name ?? "view"}`;
}

export class StageOperator implements Operator {
  readonly #parts: ViewParts;
  readonly #context: OperatorContext;
  readonly #circuit: Circuit;
  readonly #stage: Stage;
  readonly #failures: RowFailures | undefined;
  readonly #log: ProcessingLog;
  #decoders: readonly SourceDecoder[] = [];
  #inlets: readonly Emit[] = [];
  /** A new task flushes without input too, because an aggregate without GROUP BY has a row then. */
  #needsFlush = true;
  #flush: { readonly work: Work; readonly pacing: CommitWork } | undefined;
  #watermarkMs: number | undefined;
  /** The last reading of the clock. Old records need no new reading for each row. */
  #nowMs = 0;

  constructor(stage: Stage, parts: ViewParts, context: OperatorContext) {
    this.#stage = stage;
    this.#parts = parts;
    this.#context = context;
    const store = parts.failuresOf?.(`${stage.name}-${context.partition}`);
    this.#failures = store && new RowFailures(parts.log, () => context.nowMs, store);
    this.#log = this.#failures?.note ?? parts.log;
    this.#circuit = new Circuit({
      isWhole: false,
      bufferBytesMax: () => bufferBytesMax,
      openStore: (node) => context.store<ViewStore>(parts.storeNames.get(node) as string).state,
      isFinal: (finalAfterMs) => finalAfterMs < this.#rowWatermarkMs,
      reportLate: (finalAfterMs) =>
        context.reportLate(
          `the delay of its WATERMARK would have to be ${this.#rowWatermarkMs - finalAfterMs} ms longer`,
        ),
    });
  }

  start(): void {
    const [circuit, stage] = [this.#circuit, this.#stage];
    for (const { node, to } of stage.outlets) {
      const next = this.#parts.stages.find(({ nodes }) => nodes.includes(to));
      const sink = sinkName(stage, next);
      if (next === undefined) circuit.add(node, (row, weight) => this.#write(sink, row, weight));
      else {
        const send = (batch: unknown): void =>
          this.#context.forwardTo(sink, { key: null, value: batch, timestamp: this.#timestamp, headers: [] });
        const options = { inlet: inletsOf(next).indexOf(to), isAppendOnly: inletsOf(stage).length === 0, send };
        circuit.add(
          { type: "operator", text: "", inputs: [node], create: (own) => batchingOperator(to, options, own) },
          () => {},
        );
      }
    }
    this.#decoders = Array.from(scansBySource(circuit), ([source, scans]) =>
      withFailures(
        source,
        createSourceDecoder(source, scans, this.#log, {
          guard: this.#parts.guard,
          isStrict: this.#failures !== undefined,
        }),
        this.#failures,
      ),
    );
    this.#inlets = inletsOf(stage).map((node) => circuit.inlets.get(node) as Emit);
  }

  get isFull(): boolean {
    return this.#circuit.isFull;
  }

  process(record: StreamRecord): void {
    this.#needsFlush = true;
    if (this.#inlets.length > 0) receiveBatch(record.value as Buffer, this.#inlets);
    for (const decode of this.#decoders)
      decode(record as DecoderRecord, this.#context.origin as Parameters<SourceDecoder>[1]);
    if (this.#circuit.isFull) this.#context.requestCommit();
  }

  advanceWatermark(watermarkMs: number): void {
    this.#watermarkMs = watermarkMs;
    this.#needsFlush = true;
  }

  /** Flushes the operators. A long flush holds the task and pauses, and this method is then called again. */
  beforeCommit(): void {
    if (this.#parts.nowMs !== undefined && this.#flush === undefined) {
      this.#circuit.nowMs = this.#parts.nowMs();
      this.#needsFlush ||= this.#circuit.nowMs >= this.#circuit.validity[1];
    }
    if (this.#flush === undefined && !this.#needsFlush) return;
    const { clock, outputRoom, hold } = this.#context;
    const { log, closing } = this.#parts;
    this.#flush ??= { work: this.#flushAll(), pacing: new CommitWork({ clock, outputRoom, log, closing }) };
    while (!this.#flush.work.next().done) {
      const pause = this.#flush.pacing.afterYield();
      if (pause === undefined) continue;
      const resume = hold();
      // The commit reports a failure of the output.
      const proceed = (): void => resume(() => {});
      void pause.then(proceed, proceed);
      return;
    }
    this.#flush = undefined;
  }

  *#flushAll(): Work {
    const { stores } = this.#circuit;
    for (const store of stores) store.timestamp = this.#timestamp;
    while (this.#needsFlush) {
      this.#needsFlush = false;
      yield* this.#circuit.flush(this.#watermarkMs);
    }
    for (const errors of this.#circuit.takeErrors()) this.#log(errors);
    this.#failures?.save();
  }

  /** The timestamp of the newest input. Brokers refuse a timestamp that is far ahead of their clock. */
  get #timestamp(): number {
    const { streamTimeMs } = this.#context;
    if (streamTimeMs < 0 || streamTimeMs > this.#nowMs) this.#nowMs = this.#context.nowMs;
    const nowMs = this.#nowMs;
    return streamTimeMs < 0 ? nowMs : Math.min(streamTimeMs, nowMs);
  }

  get #rowWatermarkMs(): number {
    const timeMs = Math.max(this.#context.watermarkMs, this.#inlets.length > 0 ? -1 : this.#context.inputTimeMs);
    return timeMs < 0 ? Number.NEGATIVE_INFINITY : timeMs;
  }

  #write(sink: string, row: Row, weight: number): void {
    const record = encodeViewRecord(this.#parts.format, row, weight, this.#parts.log);
    if (record === undefined) return;
    const { key, value, headers } = record;
    const timestamp = timestampOfRow(this.#circuit.origin, this.#timestamp);
    this.#context.forwardTo(sink, { key, value, timestamp, headers });
  }
}
