/**
 * A live query that runs its SELECT again whenever a step *touches* it, which means that the step changes a key in a
 * range that the last run has read. Equal queries of a user share one instance. Its `QueryGroup` watches the ranges and
 * schedules the runs, and gives each run a *read point*: the steps of all its views at one epoch.
 */

import type { ViewProgress } from "@samsa/client/internals";
import type { Timer } from "@samsa/env";
import { entryBytes } from "../../common/values/value-bytes.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import type { PlannedStandardSelect } from "../reads/select/plan-select.ts";
import { pullBatches } from "../reads/select/pull.ts";
import { withScanReader } from "../reads/select/scan-rows.ts";
import { type ComputedRows, GroupQuery, type QueryRequest } from "./group-query.ts";
import { bytesOfLookup } from "./kept-lookups.ts";
import { isAtOrAfter, type ReadPoint } from "./query-group.ts";
import { ReadLimitExceeded, ReadRecorder } from "./read-set.ts";
import { readLimitRefusal, rowLimitRefusal, runMsMax, runTimeRefusal } from "./refusals.ts";
import type { RunMeter } from "./run-meter.ts";
import type { PacedRun, RunReason } from "./run-queues.ts";
import { liveRowsMax } from "./subscription.ts";

/** One run, and what it has found so far. */
interface Run extends ComputedRows {
  readonly readPoint: ReadPoint;
  readonly memory: MemoryAccount;
  readonly meter: RunMeter;
  readonly rows: string[];
  steps: readonly ViewProgress[];
  recorder?: ReadRecorder;
}

const rangeBytes = 3 * entryBytes;

export class RerunQuery extends GroupQuery implements PacedRun<ReadPoint> {
  readonly #onEnd: () => void;
  #running: AbortController | undefined;
  /** Accounts for the rows and ranges that the query keeps between runs. */
  #memory: MemoryAccount | undefined;
  #lastCostMs: number | undefined;

  /** Throws if a view is not running on this server yet. */
  constructor(request: QueryRequest, onEnd: () => void) {
    super(request);
    this.#onEnd = onEnd;
    this.group.add(this);
    request.statement.queries++;
    this.schedule("first");
  }

  get costMs(): number {
    return this.#lastCostMs ?? this.request.statement.expectedCostMs;
  }

  noteCost(costMs: number): void {
    this.request.statement.expect(costMs);
  }

  async run(readPoint: ReadPoint, meter: RunMeter): Promise<void> {
    using memory = this.request.options.queryMemory.openAccount();
    const run: Run = { readPoint, memory, meter, rows: [], steps: [], nowMs: this.begin() };
    try {
      await this.request.plan.use((select) => this.#select(select, run));
      if (this.state !== "ended") this.#complete(run);
    } catch (error) {
      this.fail(error);
    }
  }

  protected override schedule(reason: RunReason): void {
    this.group.queues.add(this, reason);
  }

  protected override release(): void {
    this.#running?.abort();
    this.#memory?.close();
    this.group.queues.delete(this);
    this.request.statement.queries--;
    this.#onEnd();
  }

  async #select(select: PlannedStandardSelect, run: Run): Promise<void> {
    const { readPoint, memory, meter } = run;
    const { clock, group, last } = this;
    const { scanned, encode } = this.request.plan;
    const running = new AbortController();
    // The first run reads the newest steps, like a plain SELECT. Other runs read the read point.
    const preferred = last && isAtOrAfter(readPoint.steps, last.steps) ? readPoint.steps : undefined;
    let timer: Timer | undefined;
    const options = {
      ...this.request.options,
      clock,
      memory,
      signal: running.signal,
      onWork: (steps: number) => meter.add("operatorStep", steps),
      ...group.readOptionsAt(preferred, (steps) => {
        run.steps = steps;
        timer ??= clock.setTimer(runMsMax, () => running.abort(runTimeRefusal()));
        meter.begin();
      }),
    };
    const positionOf = ({ name }: DataSource): number => scanned.findIndex((each) => each.name === name);
    let rowsReturned: number | undefined;
    this.#running = running;
    try {
      const batches = withScanReader(select, options, pullBatches, (read) => {
        run.recorder = new ReadRecorder(read, meter, (source) => group.lookupsOf(this, run.steps, positionOf(source)));
        return run.recorder.reader;
      });
      for await (const batch of batches) {
        for (const row of batch.map(encode)) {
          memory.add(bytesOfRow(row));
          run.rows.push(row);
        }
        if (run.rows.length > liveRowsMax) throw rowLimitRefusal();
      }
      running.signal.throwIfAborted();
      rowsReturned = run.rows.length;
    } catch (error) {
      throw error instanceof ReadLimitExceeded ? readLimitRefusal(error, select, this.last) : error;
    } finally {
      timer?.cancel();
      this.#running = undefined;
      this.#recordCost(select, run, rowsReturned);
    }
  }

  #recordCost(select: PlannedStandardSelect, { recorder, meter }: Run, rowsReturned: number | undefined): void {
    if (recorder === undefined) return;
    const { costMs, durationMs } = meter;
    const { sources } = recorder;
    const { statement } = this.request;
    this.#lastCostMs = costMs;
    statement.expect(costMs);
    statement.addRun(durationMs, recorder.count);
    statement.measure({
      runMs: durationMs,
      rowsRead: new Map(Array.from(sources, ([name, { count, rangeCount }]) => [name, count - rangeCount])),
      rowsReturned,
      plan: { select, indexesOf: (source) => sources.get(source.name)?.store?.indexes },
    });
  }

  /** Lets the group watch what the run has read, and sends the rows. */
  #complete(run: Run): void {
    const { rows, steps, recorder, readPoint } = run;
    this.group.requireCurrent();
    if (!isAtOrAfter(steps, this.last?.steps ?? steps) || !isAtOrAfter(steps, readPoint.steps))
      throw new Error("A view has lost its newest steps.");
    const { queryMemory } = this.request.options;
    this.#memory?.close();
    const sets = this.request.plan.scanned.map(({ name }) =>
      (recorder as ReadRecorder).readSetOf(name, { withLookups: queryMemory.hasRoomForCaches }),
    );
    this.#memory = queryMemory.openAccount();
    this.#memory.add(rows.reduce((sum, row) => sum + bytesOfRow(row), 0));
    for (const { ranges, lookups = [] } of sets)
      this.#memory.add(lookups.reduce((sum, each) => sum + bytesOfLookup(each), rangeBytes * ranges.length));
    const isTouched = this.group.watch(this, sets, steps, readPoint);
    this.finish(run, isTouched ? "due" : "current");
    if (isTouched) this.touch();
  }
}

const bytesOfRow = (row: string): number => entryBytes + 2 * row.length;
