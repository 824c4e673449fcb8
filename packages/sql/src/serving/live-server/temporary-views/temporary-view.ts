/**
 * A live query that reads too much to run its SELECT again after each change. Instead, it passes the changed rows of
 * its sources through the operators of a view. The view exists only in this server's memory, and ends with its last
 * subscriber. Its first update loads all rows. Its `QueryGroup` follows the sources' steps, and reports the changed
 * keys.
 *
 *     due ─▶ updating ─▶ current ─▶ ended
 *      ▲────────┴───────────┘ its group has taken a step, or now() has advanced
 */

import assert from "node:assert";
import type { ViewProgress } from "@samsa/client/internals";
import type { Clock, TimeSlice } from "@samsa/env";
import { StatementError } from "../../../common/statement-error.ts";
import { allNodes } from "../../../engine/dataflow/nodes.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import type { ResultProgress, SqlText } from "../../../live-client/protocol.ts";
import { assertTransition, type Transitions } from "../../../live-client/transitions.ts";
import { pathsOf } from "../../reads/access/feeds.ts";
import { adviseIndexes } from "../../reads/access/index-advice.ts";
import type { IndexesOf } from "../../reads/access/plan-feeds.ts";
import type { StoreReader } from "../../reads/access/store-reader.ts";
import type { QueryForwarder } from "../../reads/pull/forward-query.ts";
import { isNeededError, rerunsMax } from "../../reads/select/needed-errors.ts";
import { planReads } from "../../reads/select/plan-reads.ts";
import type { PlannedStandardSelect } from "../../reads/select/plan-select.ts";
import type { ScanReader } from "../../reads/select/pull.ts";
import { withScanReader } from "../../reads/select/scan-rows.ts";
import { isWait } from "../../reads/select/waits.ts";
import { type ComputedRows, GroupResults, type LastResult } from "../group-results.ts";
import type { ViewChanges } from "../key-changes.ts";
import { type GroupMember, isAtOrAfter, QueryGroup } from "../query-group.ts";
import { type ReadLimitRefusal, refusalWithoutStore } from "../refusals.ts";
import type { RerunPlan } from "../rerun-plans.ts";
import type { StatementCost } from "../statement-costs.ts";
import type { ChangeTimes } from "../statistics/change-times.ts";
import type { FollowOptions, ResultListener, Subscription } from "../subscription.ts";
import { viewOf } from "../view-progress.ts";
import { planTemporaryView } from "./plan-view.ts";
import type { WorkWithWaits } from "./source-rows.ts";
import { ViewCircuit } from "./view-circuit.ts";
import { temporaryViewLimits, ViewLimitExceeded, type ViewMemory } from "./view-limits.ts";

type State = "due" | "updating" | "current" | "ended";

const transitions: Transitions<State> = {
  due: ["updating", "ended"],
  updating: ["due", "current", "ended"],
  current: ["due", "ended"],
  ended: [],
};

/** A query as one user has subscribed to it. */
export interface ViewRequest {
  readonly query: SqlText;
  readonly plan: RerunPlan;
  readonly statement: StatementCost;
  readonly options: Omit<FollowOptions, "signal">;
}

export interface ViewHost {
  readonly memory: ViewMemory;
  /** The time slice that all temporary views of a server share, so that they take turns. */
  readonly slice: TimeSlice;
  /** `workMs` is the time of the view's last update, or of its load if that was longer. */
  readonly onEnd: (error: unknown, workMs: number) => void;
}

/** How often the work yields between two checks of the clock and the memory. */
const yieldsPerCheck = 16;

export class TemporaryView implements GroupMember {
  readonly #request: ViewRequest;
  readonly #refusal: ReadLimitRefusal;
  readonly #host: ViewHost;
  readonly #clock: Clock;
  readonly #group: QueryGroup;
  readonly #results: GroupResults;
  readonly #ending = new AbortController();
  /** The options of the present subscribers. The view reads from other servers with the login of the first. */
  readonly #options = new Map<Subscription, ViewRequest["options"]>();
  readonly #memory: ReturnType<ViewMemory["openAccount"]>;
  #circuit: ViewCircuit;
  #state: State = "due";
  /** The working time of the load; undefined until the view is loaded. */
  #loadMs: number | undefined;
  /** The working time of the current update. */
  #workMs = 0;
  #restarts = 0;
  /** The ids of the indexes at its last update. */
  #indexes: readonly number[] | undefined;
  /** The timing of the first change since the last update began. */
  #change: ChangeTimes | undefined;
  #wake: (() => void) | undefined;

  /** Throws if no view can compute the query, or if a source is not running on this server yet. */
  constructor(request: ViewRequest, refusal: ReadLimitRefusal, host: ViewHost) {
    const { plan, statement, options } = request;
    const views = plan.scanned.map((source) => viewOf(source, options.epochs));
    this.#request = request;
    this.#refusal = refusal;
    this.#host = host;
    this.#clock = options.kafka.cluster.world.clock;
    this.#memory = host.memory.openAccount(() => (this.#loadMs === undefined ? "loading" : "following"));
    this.#circuit = this.#createCircuit(new Set());
    this.#group = QueryGroup.of(views as [TrackedView], options.epochs);
    this.#results = new GroupResults(this.#group, plan, options.epochs, (error) => this.fail(error));
    this.#group.add(this);
    statement.views.add(this.#memory);
    this.#follow().catch((error: unknown) => {
      this.fail(error instanceof ViewLimitExceeded ? refusal.because(error.message) : error);
    });
  }

  get forwardQuery(): QueryForwarder | undefined {
    return this.#readOptions.forwardQuery;
  }

  get #readOptions(): ViewRequest["options"] {
    return this.#options.values().next().value ?? this.#request.options;
  }

  /** `last` is the result that the subscriber got before its query became a view. It must get no older rows. */
  subscribe(listener: ResultListener, options: ViewRequest["options"], last: LastResult | undefined): Subscription {
    assert(this.#state !== "ended", "a view that has ended is no longer shared");
    if (last !== undefined && this.#results.takeOver(last) && this.#state === "current") this.#become("due");
    const subscription = this.#results.subscribe(listener);
    this.#options.set(subscription, options);
    subscription.failure.promise.catch(() => this.#options.delete(subscription));
    return subscription;
  }

  advance(changes: readonly ViewChanges[]): void {
    const { scanned } = this.#request.plan;
    for (const [at, own] of changes.entries()) this.#circuit.sources.get(scanned[at]?.name ?? "")?.note(own);
    if (changes.some((own) => own !== "none")) {
      this.#change ??= this.#group.lastChange;
      this.touch();
    }
    this.#wake?.();
  }

  touch(): void {
    if (this.#state !== "current") return;
    this.#become("due");
    this.#results.outdate();
  }

  reportProgress(steps: readonly ViewProgress[], progress: ResultProgress): void {
    if (this.#state !== "current") this.#results.reportWait();
    else if (this.#request.plan.usesClock) this.touch();
    else this.#results.reportProgress(steps, progress);
  }

  fail(error: unknown): void {
    if (this.#state === "ended") return;
    this.#become("ended");
    this.#ending.abort(error);
    this.#memory.close();
    this.#request.statement.views.delete(this.#memory);
    this.#group.delete(this);
    this.#host.onEnd(error, Math.max(this.#workMs, this.#loadMs ?? 0));
    this.#results.fail(error);
  }

  #become(state: State): void {
    assertTransition(transitions, this.#state, state);
    this.#state = state;
    this.#wake?.();
  }

  #createCircuit(carried: ReadonlySet<string>): ViewCircuit {
    const { query, plan, options } = this.#request;
    const context = { log: options.log, memory: this.#memory, clock: this.#clock, signal: this.#ending.signal };
    try {
      return new ViewCircuit(planTemporaryView(query, plan.context, carried), context);
    } catch (error) {
      if (!(error instanceof StatementError)) throw error;
      throw this.#refusal.because(`no view can compute it: ${error.message.replace(/\.$/, "")}`);
    }
  }

  /** Rejects when the view has ended. */
  async #until<Result>(find: () => Result | undefined): Promise<Result> {
    for (;;) {
      this.#ending.signal.throwIfAborted();
      const found = find();
      if (found !== undefined) return found;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Returns the group's steps, unless they are before `least`. */
  #stepsFrom(least: readonly ViewProgress[] | undefined): readonly ViewProgress[] | undefined {
    const steps = this.#group.readPoint?.steps;
    return steps && isAtOrAfter(steps, least ?? steps) ? steps : undefined;
  }

  async #follow(): Promise<never> {
    const [group, results] = [this.#group, this.#results];
    for (;;) {
      await this.#until(() => (this.#state === "due" ? this.#stepsFrom(results.last?.steps) : undefined));
      this.#become("updating");
      this.#workMs = 0;
      const [change, startMs] = [this.#change, this.#clock.nowMs()];
      this.#change = undefined;
      const computed = await this.#update();
      this.#ending.signal.throwIfAborted();
      group.requireCurrent();
      this.#loadMs ??= this.#workMs;
      // A subscriber can have brought newer rows meanwhile.
      const isNewest = isAtOrAfter(computed.steps, results.last?.steps ?? computed.steps);
      const state = isNewest && isAtOrAfter(computed.steps, group.readPoint?.steps ?? []) ? "current" : "due";
      this.#become(state);
      if (state === "current") this.#change = undefined;
      if (isNewest && change !== undefined) this.#request.statement.measureDelay(change, startMs);
      if (isNewest) results.publish(computed, state);
    }
  }

  /** Reads at the group's steps, like the group's other queries, or at the newest steps if a store has lost those. */
  async #update(): Promise<ComputedRows> {
    const { views, readPoint } = this.#group;
    assert(readPoint !== undefined, "no view is updated before its group has a common epoch");
    using memory = this.#request.options.queryMemory.openAccount();
    let preferred: readonly ViewProgress[] | undefined = readPoint.steps;
    let steps = readPoint.steps;
    let computed: ComputedRows | undefined;
    const options = {
      ...this.#readOptions,
      memory,
      signal: this.#ending.signal,
      skipsCommitWait: true,
      preferredSteps: (own: readonly TrackedView[]) => preferred && own.map((view) => preferred?.[views.indexOf(view)]),
      onPinned: (pinned: readonly (ViewProgress | undefined)[], own: readonly TrackedView[]): void => {
        this.#group.requireCurrent();
        const next = views.map((view) => pinned[own.indexOf(view)] ?? assert.fail("The view has lost its steps."));
        if (!isAtOrAfter(next, steps)) throw new Error("A view has lost its newest steps.");
        [preferred, steps] = [undefined, next];
      },
    } as const;
    for (const rows of this.#circuit.sources.values()) rows.takeNoted({ staysNoted: false });
    const compute = (select: PlannedStandardSelect, read: ScanReader): AsyncIterable<ComputedRows> =>
      this.#compute(storesOf(select, read), steps, readPoint.steps);
    for await (const each of withScanReader(this.#circuit.plan.select, options, compute)) computed = each;
    this.#ending.signal.throwIfAborted();
    return computed ?? assert.fail("The update has no rows.");
  }

  /** `taken` are the steps up to which the changed keys were taken. */
  async *#compute(
    stores: ReadonlyMap<string, StoreReader>,
    steps: readonly ViewProgress[],
    taken: readonly ViewProgress[],
  ): AsyncGenerator<ComputedRows, void, undefined> {
    this.#endIfIndexed(stores);
    if (!isAtOrAfter(taken, steps)) {
      const noted = await this.#until(() => this.#stepsFrom(steps));
      const staysNoted = !isAtOrAfter(steps, this.#group.readPoint?.steps ?? noted);
      for (const rows of this.#circuit.sources.values()) rows.takeNoted({ staysNoted });
    }
    const nowMs = Math.floor(this.#clock.nowMs());
    const storeOf = (name: string): StoreReader => stores.get(name) ?? assert.fail(`${name} is not open.`);
    let readCount = 0;
    const rowsRead = new Map<string, number>();
    do {
      await this.#work(this.#circuit.refresh(storeOf, nowMs));
      for (const [name, own] of this.#circuit.sources) {
        const { rows, ranges } = own.takeReadCounts();
        readCount += rows + ranges;
        rowsRead.set(name, (rowsRead.get(name) ?? 0) + rows);
      }
    } while (this.#restartsForErrors());
    const rows = await this.#work(this.#circuit.encodeRows(this.#request.plan.encode));
    this.#request.statement.addRun(this.#workMs, readCount);
    this.#request.statement.measure({ runMs: this.#workMs, rowsRead, rowsReturned: rows.length });
    yield { rows, steps, nowMs };
  }

  /** The view ends once the indexes exist that its runs lacked, and its subscribers start again with runs. */
  #endIfIndexed(stores: ReadonlyMap<string, StoreReader>): void {
    const ids = [...stores.values()].flatMap((store) => store.indexes.map(({ id }) => id));
    const added = ids.filter((id) => this.#indexes?.includes(id) === false);
    this.#indexes = ids;
    if (added.length === 0) return;
    const { select } = this.#circuit.plan;
    const indexesOf: IndexesOf = ({ name }) => stores.get(name)?.indexes;
    const paths = pathsOf(planReads(select, indexesOf).feed);
    const hasNewSearch = paths.some(({ search }) => search?.indexes.some(({ id }) => added.includes(id)));
    if (hasNewSearch || (this.#refusal.lacksIndexes && adviseIndexes(select, indexesOf).length === 0))
      throw new Error("The live query starts again with its new indexes.");
  }

  /**
   * Like a SELECT, the view fails only for an error that its result needs. So it loads again, with a plan that carries
   * the errors of these expressions as values. The clock's operators cannot carry them.
   */
  #restartsForErrors(): boolean {
    const { errors, plan, sources } = this.#circuit;
    if (errors.length === 0) return false;
    const isFinal = this.#request.plan.usesClock || this.#restarts++ === rerunsMax;
    for (const error of errors) if (isFinal || isNeededError(error, plan.carried)) this.#request.options.log(error);
    this.#memory.close();
    this.#circuit = this.#createCircuit(new Set([...plan.carried, ...errors.map(({ doing }) => doing)]));
    for (const [name, rows] of this.#circuit.sources) rows.takeOverNoted(sources.get(name));
    return true;
  }

  /** Lets the event loop run in between, and checks the limits. */
  async #work<Result>(work: WorkWithWaits<Result>): Promise<Result> {
    const [clock, { slice }, { signal }] = [this.#clock, this.#host, this.#ending];
    const { workMsMax } = temporaryViewLimits;
    signal.throwIfAborted();
    try {
      for (let [yields, startMs] = [1, clock.monotonicMs()]; ; yields++) {
        const { done, value } = work.next();
        const wait = !done && isWait(value) ? value : undefined;
        if (!done && wait === undefined && yields % yieldsPerCheck > 0) continue;
        this.#circuit.account();
        if (!done && wait === undefined && !slice.isOver) continue;
        this.#workMs += clock.monotonicMs() - startMs;
        if (done) return value;
        if (this.#workMs > workMsMax) throw new ViewLimitExceeded(`it takes more than ${workMsMax / 1000} seconds`);
        await (wait ?? slice.pause());
        signal.throwIfAborted();
        startMs = clock.monotonicMs();
      }
    } finally {
      work.return(undefined as Result);
    }
  }
}

/** By the names of their sources. Throws if one has no store that this server can read. */
function storesOf({ root }: PlannedStandardSelect, read: ScanReader): Map<string, StoreReader> {
  const stores = new Map<string, StoreReader>();
  for (const node of allNodes(root)) {
    if (node.type !== "scan") continue;
    const store = read.storeOf?.(node.source);
    if (store === undefined) throw refusalWithoutStore(node.source);
    stores.set(node.source.name, store);
  }
  return stores;
}
