/**
 * A live query that runs its SELECT again whenever a step *touches* it, which means that the step changes a key in a
 * range that the last run has read. Equal queries of a user share one instance. Its `QueryGroup` watches the ranges and
 * schedules the runs, and gives each run a *read point*: the steps of all its views at one epoch.
 *
 *     due ─▶ running ─▶ current ─▶ ended
 *      ▲────────┴──────────┘ a step has touched it, or now() has advanced
 */

import assert from "node:assert";
import type { ViewProgress } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import { entryBytes } from "../../common/values/value-bytes.ts";
import type { TrackedView } from "../../engine/epochs/tracked-view.ts";
import type { ResultProgress } from "../../live-client/protocol.ts";
import { assertTransition, type Transitions } from "../../live-client/transitions.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import type { PlannedStandardSelect } from "../reads/select/plan-select.ts";
import { pullBatches } from "../reads/select/pull.ts";
import { withScanReader } from "../reads/select/scan-rows.ts";
import { GroupResults } from "./group-results.ts";
import { bytesOfLookup } from "./kept-lookups.ts";
import { type GroupMember, isAtOrAfter, QueryGroup, type ReadPoint } from "./query-group.ts";
import { ReadLimitExceeded, ReadRecorder, type ReadSet } from "./read-set.ts";
import { readLimitRefusal, rowLimitRefusal, runMsMax, runTimeRefusal } from "./refusals.ts";
import type { RerunPlan } from "./rerun-plans.ts";
import type { RunMeter } from "./run-meter.ts";
import type { PacedRun, RunReason } from "./run-queues.ts";
import type { StatementCost } from "./statement-costs.ts";
import type { ChangeTimes } from "./statistics/change-times.ts";
import { type FollowOptions, liveRowsMax, type ResultListener, type Subscription } from "./subscription.ts";
import { viewOf } from "./view-progress.ts";

type State = "due" | "running" | "current" | "ended";

const transitions: Transitions<State> = {
  due: ["due", "running", "ended"],
  running: ["due", "current", "ended"],
  current: ["due", "ended"],
  ended: [],
};

/** One run, and what it has found so far. */
interface Run {
  readonly readPoint: ReadPoint;
  readonly memory: MemoryAccount;
  readonly meter: RunMeter;
  rows: string[];
  steps: readonly ViewProgress[];
  recorder?: ReadRecorder;
  /** The value of `now()`, or a time just before it. */
  nowMs: number;
  /** The timing of the first change that made this run necessary, for the statistics. */
  readonly change: ChangeTimes | undefined;
}

const rangeBytes = 3 * entryBytes;

export class RerunQuery implements GroupMember, PacedRun<ReadPoint> {
  readonly forwardQuery: QueryForwarder | undefined;
  readonly #plan: RerunPlan;
  readonly #statement: StatementCost;
  readonly #options: Omit<FollowOptions, "signal">;
  readonly #onEnd: () => void;
  readonly #clock: Clock;
  readonly #group: QueryGroup;
  readonly #results: GroupResults;
  #state: State = "due";
  #running: AbortController | undefined;
  /** Accounts for the rows and ranges that the query keeps between runs. */
  #memory: MemoryAccount | undefined;
  #lastCostMs: number | undefined;
  /** The timing of the first change that has touched the query since its last run began. */
  #change: ChangeTimes | undefined;

  /** Throws if a view is not running on this server yet. */
  constructor(plan: RerunPlan, statement: StatementCost, options: Omit<FollowOptions, "signal">, onEnd: () => void) {
    const views = plan.scanned.map((source) => viewOf(source, options.epochs));
    this.forwardQuery = options.forwardQuery;
    this.#plan = plan;
    this.#statement = statement;
    this.#options = options;
    this.#onEnd = onEnd;
    this.#clock = options.kafka.cluster.world.clock;
    this.#group = QueryGroup.of(views as [TrackedView], options.epochs);
    this.#results = new GroupResults(this.#group, plan, options.epochs, (error) => this.fail(error));
    this.#group.add(this);
    statement.queries++;
    this.#group.queues.add(this, "first");
  }

  get costMs(): number {
    return this.#lastCostMs ?? this.#statement.expectedCostMs;
  }

  /** A result has a warning if the query has waited long for its run. The query ends with its last subscription. */
  subscribe(listener: ResultListener): Subscription {
    assert(this.#state !== "ended", "a query that has ended is no longer shared");
    return this.#results.subscribe(listener);
  }

  touch(): void {
    this.#change ??= this.#group.lastChange;
    // A running query needs no notice, because `#finish` finds the changes that the run has missed.
    if (this.#state === "current" || this.#state === "due") this.#becomeDue("touched");
  }

  reportProgress(steps: readonly ViewProgress[], progress: ResultProgress): void {
    if (this.#state !== "current") this.#results.reportWait();
    else if (this.#plan.usesClock) this.#becomeDue("clock");
    else this.#results.reportProgress(steps, progress);
  }

  fail(error: unknown): void {
    if (this.#state === "ended") return;
    this.#become("ended");
    this.#running?.abort();
    this.#memory?.close();
    this.#group.delete(this);
    this.#group.queues.delete(this);
    this.#statement.queries--;
    this.#onEnd();
    this.#results.fail(error);
  }

  noteCost(costMs: number): void {
    this.#statement.expect(costMs);
  }

  async run(readPoint: ReadPoint, meter: RunMeter): Promise<void> {
    using memory = this.#options.queryMemory.openAccount();
    const run: Run = {
      readPoint,
      memory,
      meter,
      rows: [],
      steps: [],
      nowMs: this.#clock.nowMs(),
      change: this.#change,
    };
    this.#change = undefined;
    this.#become("running");
    try {
      await this.#plan.use((select) => this.#select(select, run));
      this.#finish(run);
    } catch (error) {
      this.fail(error);
    }
  }

  async #select(select: PlannedStandardSelect, run: Run): Promise<void> {
    const { readPoint, memory, meter } = run;
    const [clock, { views }, { last }] = [this.#clock, this.#group, this.#results];
    const running = new AbortController();
    // The first run reads the newest steps, like a plain SELECT, and so does a retry. Other runs read the read point.
    let preferred = last && isAtOrAfter(readPoint.steps, last.steps) ? readPoint.steps : undefined;
    let timer: { cancel(): void } | undefined;
    const options = {
      ...this.#options,
      clock,
      memory,
      signal: running.signal,
      onWork: (steps: number) => meter.add("operatorStep", steps),
      skipsCommitWait: true,
      preferredSteps: (own: readonly TrackedView[]) => preferred && own.map((view) => preferred?.[views.indexOf(view)]),
      onPinned: (steps: readonly (ViewProgress | undefined)[], own: readonly TrackedView[]): void => {
        this.#group.requireCurrent();
        preferred = undefined;
        run.steps = views.map((view) => steps[own.indexOf(view)] ?? assert.fail("The view has lost its steps."));
        timer ??= clock.setTimer(runMsMax, () => running.abort(runTimeRefusal()));
        meter.begin();
      },
    } as const;
    let rowsReturned: number | undefined;
    this.#running = running;
    try {
      const batches = withScanReader(select, options, (plan, read) => {
        run.recorder = new ReadRecorder(read, meter, ({ name }) =>
          this.#group.lookupsOf(
            this,
            run.steps,
            this.#plan.scanned.findIndex((each) => each.name === name),
          ),
        );
        return pullBatches(plan, run.recorder.reader, options);
      });
      for await (const batch of batches) {
        for (const row of batch.map(this.#plan.encode)) {
          memory.add(bytesOfRow(row));
          run.rows.push(row);
        }
        if (run.rows.length > liveRowsMax) throw rowLimitRefusal();
      }
      running.signal.throwIfAborted();
      rowsReturned = run.rows.length;
    } catch (error) {
      throw error instanceof ReadLimitExceeded ? readLimitRefusal(error, select, this.#results.last) : error;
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
    this.#lastCostMs = costMs;
    this.#statement.expect(costMs);
    this.#statement.addRun(durationMs, recorder.count);
    this.#statement.measure({
      runMs: durationMs,
      rowsRead: new Map(Array.from(sources, ([name, { count, rangeCount }]) => [name, count - rangeCount])),
      rowsReturned,
      plan: { select, indexesOf: (source) => sources.get(source.name)?.store?.indexes },
    });
  }

  #finish({ rows, steps, recorder, nowMs, change, readPoint }: Run): void {
    if (this.#state === "ended") return;
    const [group, before] = [this.#group, this.#results.last];
    group.requireCurrent();
    if (!isAtOrAfter(steps, before?.steps ?? steps) || !isAtOrAfter(steps, readPoint.steps))
      throw new Error("A view has lost its newest steps.");
    const { queryMemory } = this.#options;
    this.#memory?.close();
    const sets = this.#plan.scanned.map(
      ({ name }): ReadSet => (recorder as ReadRecorder).readSetOf(name, { withLookups: queryMemory.hasRoomForCaches }),
    );
    this.#memory = queryMemory.openAccount();
    this.#memory.add(rows.reduce((sum, row) => sum + bytesOfRow(row), 0));
    for (const { ranges, lookups = [] } of sets)
      this.#memory.add(lookups.reduce((sum, each) => sum + bytesOfLookup(each), rangeBytes * ranges.length));
    const state = group.watch(this, sets, steps, readPoint) ? "due" : "current";
    this.#become(state);
    if (state === "due") group.queues.add(this, "touched");
    this.#change = state === "due" ? (this.#change ?? group.lastChange) : undefined;
    if (change !== undefined && before !== undefined) this.#statement.measureDelay(change, nowMs);
    this.#results.publish({ rows, steps, nowMs }, state);
  }

  #become(state: State): void {
    assertTransition(transitions, this.#state, state);
    this.#state = state;
  }

  #becomeDue(reason: RunReason): void {
    const wasCurrent = this.#state === "current";
    this.#become("due");
    this.#group.queues.add(this, reason);
    if (wasCurrent) this.#results.outdate();
  }
}

const bytesOfRow = (row: string): number => entryBytes + 2 * row.length;
