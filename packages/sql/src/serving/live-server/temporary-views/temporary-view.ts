/**
 * A live query that reads too much to run its SELECT again after each change. Instead, it passes the changed rows of
 * its sources through the operators of a view. The view exists only in this server's memory, and ends with its last
 * subscriber. Its first update loads all rows. Its `QueryGroup` follows the sources' steps, and reports the changed
 * keys.
 */

import assert from "node:assert";
import type { ViewProgress } from "@samsa/client/internals";
import type { TimeSlice } from "@samsa/env";
import { StatementError } from "../../../common/statement-error.ts";
import { allNodes } from "../../../engine/dataflow/nodes.ts";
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
import { type ComputedRows, GroupQuery, type LastResult, type QueryRequest } from "../group-query.ts";
import type { ViewChanges } from "../key-changes.ts";
import { isAtOrAfter } from "../query-group.ts";
import { type ReadLimitRefusal, refusalWithoutStore } from "../refusals.ts";
import type { ResultListener, Subscription } from "../subscription.ts";
import { planTemporaryView } from "./plan-view.ts";
import type { WorkWithWaits } from "./source-rows.ts";
import { ViewCircuit } from "./view-circuit.ts";
import { temporaryViewLimits, ViewLimitExceeded, type ViewMemory } from "./view-limits.ts";

export interface ViewHost {
  readonly memory: ViewMemory;
  /** The time slice that all temporary views of a server share, so that they take turns. */
  readonly slice: TimeSlice;
  /** `workMs` is the time of the view's last update, or of its load if that was longer. */
  readonly onEnd: (error: unknown, workMs: number) => void;
}

/** How often the work yields between two checks of the clock and the memory. */
const yieldsPerCheck = 16;

export class TemporaryView extends GroupQuery {
  readonly #refusal: ReadLimitRefusal;
  readonly #host: ViewHost;
  readonly #ending = new AbortController();
  /** The options of the present subscribers. The view reads from other servers with the login of the first. */
  readonly #options = new Map<Subscription, QueryRequest["options"]>();
  readonly #memory: ReturnType<ViewMemory["openAccount"]>;
  #circuit: ViewCircuit;
  /** The working time of the load; undefined until the view is loaded. */
  #loadMs: number | undefined;
  /** The working time of the current update. */
  #workMs = 0;
  #restarts = 0;
  /** The ids of the indexes at its last update. */
  #indexes: readonly number[] | undefined;
  #wake: (() => void) | undefined;

  /** Throws if no view can compute the query, or if a source is not running on this server yet. */
  constructor(request: QueryRequest, refusal: ReadLimitRefusal, host: ViewHost) {
    super(request);
    this.#refusal = refusal;
    this.#host = host;
    this.#memory = host.memory.openAccount(() => (this.#loadMs === undefined ? "loading" : "following"));
    this.#circuit = this.#createCircuit(new Set());
    this.group.add(this);
    request.statement.views.add(this.#memory);
    this.#follow().catch((error: unknown) => {
      this.fail(error instanceof ViewLimitExceeded ? refusal.because(error.message) : error);
    });
  }

  override get forwardQuery(): QueryForwarder | undefined {
    return this.#readOptions.forwardQuery;
  }

  get #readOptions(): QueryRequest["options"] {
    return this.#options.values().next().value ?? this.request.options;
  }

  /** `last` is the result that the subscriber got before its query became a view. It must get no older rows. */
  join(listener: ResultListener, options: QueryRequest["options"], last: LastResult | undefined): Subscription {
    if (last !== undefined) this.takeOver(last);
    const subscription = this.subscribe(listener);
    this.#options.set(subscription, options);
    subscription.failure.promise.catch(() => this.#options.delete(subscription));
    return subscription;
  }

  advance(changes: readonly ViewChanges[]): void {
    const { scanned } = this.request.plan;
    for (const [at, own] of changes.entries()) this.#circuit.sources.get(scanned[at]?.name ?? "")?.note(own);
    if (changes.some((own) => own !== "none")) this.touch();
    this.#wake?.();
  }

  protected override schedule(): void {
    this.#wake?.();
  }

  protected override release(error: unknown): void {
    this.#wake?.();
    this.#ending.abort(error);
    this.#memory.close();
    this.request.statement.views.delete(this.#memory);
    this.#host.onEnd(error, Math.max(this.#workMs, this.#loadMs ?? 0));
  }

  #createCircuit(carried: ReadonlySet<string>): ViewCircuit {
    const { query, plan, options } = this.request;
    const context = { log: options.log, memory: this.#memory, clock: this.clock, signal: this.#ending.signal };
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
    const steps = this.group.readPoint?.steps;
    return steps && isAtOrAfter(steps, least ?? steps) ? steps : undefined;
  }

  async #follow(): Promise<never> {
    for (;;) {
      await this.#until(() => (this.state === "due" ? this.#stepsFrom(this.last?.steps) : undefined));
      this.begin();
      this.#workMs = 0;
      const computed = await this.#update();
      this.#ending.signal.throwIfAborted();
      this.group.requireCurrent();
      this.#loadMs ??= this.#workMs;
      // A subscriber can have brought newer rows meanwhile.
      if (!isAtOrAfter(computed.steps, this.last?.steps ?? computed.steps)) this.become("due");
      else this.finish(computed, isAtOrAfter(computed.steps, this.group.readPoint?.steps ?? []) ? "current" : "due");
    }
  }

  /** Reads at the group's steps, like the group's other queries, or at the newest steps if a store has lost those. */
  async #update(): Promise<ComputedRows> {
    const { readPoint } = this.group;
    assert(readPoint !== undefined, "no view is updated before its group has a common epoch");
    using memory = this.request.options.queryMemory.openAccount();
    let steps = readPoint.steps;
    let computed: ComputedRows | undefined;
    const options = {
      ...this.#readOptions,
      memory,
      signal: this.#ending.signal,
      ...this.group.readOptionsAt(steps, (pinned) => {
        if (!isAtOrAfter(pinned, steps)) throw new Error("A view has lost its newest steps.");
        steps = pinned;
      }),
    };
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
      const staysNoted = !isAtOrAfter(steps, this.group.readPoint?.steps ?? noted);
      for (const rows of this.#circuit.sources.values()) rows.takeNoted({ staysNoted });
    }
    const nowMs = Math.floor(this.clock.nowMs());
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
    const rows = await this.#work(this.#circuit.encodeRows(this.request.plan.encode));
    this.request.statement.addRun(this.#workMs, readCount);
    this.request.statement.measure({ runMs: this.#workMs, rowsRead, rowsReturned: rows.length });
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
    const isFinal = this.request.plan.usesClock || this.#restarts++ === rerunsMax;
    for (const error of errors) if (isFinal || isNeededError(error, plan.carried)) this.request.options.log(error);
    this.#memory.close();
    this.#circuit = this.#createCircuit(new Set([...plan.carried, ...errors.map(({ doing }) => doing)]));
    for (const [name, rows] of this.#circuit.sources) rows.takeOverNoted(sources.get(name));
    return true;
  }

  /** Lets the event loop run in between, and checks the limits. */
  async #work<Result>(work: WorkWithWaits<Result>): Promise<Result> {
    const [clock, { slice }, { signal }] = [this.clock, this.#host, this.#ending];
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
