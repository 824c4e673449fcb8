/**
 * Collects what the live queries of a server cost, for reports and for scheduling. A *statement* here stands for all
 * queries that differ only in their values. A *run* is one execution of a query's SELECT. A query that only filters and
 * sorts one view needs no runs after its load, and a query that reads too much becomes a temporary view in memory.
 */
import type { Clock } from "@samsa/env";
import type { DataSource } from "../../language/sources/source.ts";
import { adviseIndexes } from "../reads/access/index-advice.ts";
import type { IndexesOf } from "../reads/access/plan-feeds.ts";
import { adviseSearchIndexes } from "../reads/search/search-advice.ts";
import type { PlannedStandardSelect } from "../reads/select/plan-select.ts";
import type { ChangeTimes } from "./statistics/change-times.ts";
import { outlinePlan } from "./statistics/outline-plan.ts";
import type { LiveStatement, MeasuredStatement, Measurement, PlanStep, SourceState } from "./statistics/report.ts";
import { Samples } from "./statistics/samples.ts";
import type { StatementUse } from "./statistics/statement-use.ts";

export interface StatementIdentity extends Pick<MeasuredStatement, "text" | "kind"> {
  /** A user sees the statement only with the permission to read all of these. */
  readonly sources: readonly DataSource[];
  /** The user of a statement that could not be planned. That user sees the statement even if it names no source. */
  readonly principal?: string | undefined;
}

/** A run, the update of a temporary view, or the load of a query without runs. */
export interface MeasuredRun {
  readonly runMs: number;
  /** By the names of the sources. */
  readonly rowsRead: ReadonlyMap<string, number>;
  /** Undefined if the run has failed. */
  readonly rowsReturned: number | undefined;
  /** The update of a temporary view has no plan here. */
  readonly plan?: { readonly select: PlannedStandardSelect; readonly indexesOf: IndexesOf };
}

interface ExplainedRun {
  /** The ids of the built indexes of each source, by its name. */
  readonly indexes: ReadonlyMap<string, readonly number[]>;
  readonly rowsRead: number;
  readonly plan: readonly PlanStep[];
  readonly advice: readonly string[];
}

/** Beyond this number of statements, those without subscribers are forgotten. */
const statementsMax = 1000;
const namesMax = 10;
const loadWindowMs = 60_000;
/** How long a statement is still reported after its last subscriber has left. */
const closedMsMax = 600_000;
/** The number of consecutive costly runs that make a statement costly. One user with many rows should not. */
const expectedRuns = 3;

export class StatementCost {
  /** The number of subscribers that have a plan and do not wait for a retry. */
  subscribers = 0;
  /** The different queries that run, apart from temporary views. */
  queries = 0;
  refusals = 0;
  /** The memory of each temporary view. */
  readonly views: Set<{ readonly bytes: number }> = new Set();
  readonly identity: StatementIdentity;
  readonly #clock: Clock;
  readonly #uses = new Set<StatementUse>();
  /** The names under which the statement was subscribed to, least recently used first. */
  readonly #names = new Set<string>();
  readonly #samples = new Map<Measurement, Samples>();
  readonly #rowsBySource = new Map<string, Samples>();
  #leftMs = Number.NEGATIVE_INFINITY;
  #failure: { readonly message: string; readonly atMs: number } | undefined;
  #lastCostsMs: number[] = Array(expectedRuns).fill(0);
  #total = { runs: 0, ms: 0, rows: 0 };
  #recent = { ms: 0, atMs: Number.NEGATIVE_INFINITY };
  #explained: ExplainedRun | undefined;

  constructor(identity: StatementIdentity, clock: Clock) {
    this.identity = identity;
    this.#clock = clock;
  }

  /** The expected cost of the first run of a further query. */
  get expectedCostMs(): number {
    return Math.min(...this.#lastCostsMs);
  }

  get isActive(): boolean {
    return this.subscribers > 0 || this.#clock.monotonicMs() - this.#recent.atMs < loadWindowMs;
  }

  get isUsed(): boolean {
    return this.#uses.size > 0;
  }

  get isReported(): boolean {
    return this.isUsed || this.#clock.monotonicMs() - this.#leftMs < closedMsMax;
  }

  enter(use: StatementUse): void {
    this.#uses.add(use);
    if (use.name === undefined) return;
    this.#names.delete(use.name);
    if (this.#names.add(use.name).size > namesMax) this.#names.delete(this.#names.keys().next().value as string);
  }

  leave(use: StatementUse): void {
    this.#uses.delete(use);
    this.#leftMs = this.#clock.monotonicMs();
  }

  noteFailure(message: string): void {
    this.#failure = { message, atMs: this.#clock.monotonicMs() };
  }

  expect(costMs: number): void {
    this.#lastCostsMs = [...this.#lastCostsMs.slice(1), costMs];
  }

  /** `readCount` includes the ranges. */
  addRun(runMs: number, readCount: number): void {
    const { runs, ms, rows } = this.#total;
    this.#total = { runs: runs + 1, ms: ms + runMs, rows: rows + readCount };
    this.#recent = { ms: this.#recentMs + runMs, atMs: this.#clock.monotonicMs() };
  }

  add(measurement: Measurement, value: number): void {
    samplesOf(this.#samples, measurement).add(value);
  }

  measure({ runMs, rowsRead, rowsReturned, plan }: MeasuredRun): void {
    const sum = [...rowsRead.values()].reduce((all, rows) => all + rows, 0);
    if (plan !== undefined) this.#explain(plan.select, plan.indexesOf, sum);
    this.add("runMs", runMs);
    this.add("rowsRead", sum);
    if (rowsReturned !== undefined) this.add("rowsReturned", rowsReturned);
    for (const [name, rows] of rowsRead) samplesOf(this.#rowsBySource, name).add(rows);
  }

  /** Called when the result with this change is sent. `startMs` is the wall time at which its run began. */
  measureDelay({ madeMs, seenMs }: ChangeTimes, startMs?: number): void {
    this.add("delayMs", this.#clock.nowMs() - madeMs);
    this.add("sourceDelayMs", seenMs - madeMs);
    if (startMs !== undefined) this.add("waitMs", startMs - seenMs);
  }

  describe(): Omit<LiveStatement, "kind"> & Pick<MeasuredStatement, "kind"> {
    const { runs, ms, rows } = this.#total;
    return {
      text: this.identity.text,
      kind: this.identity.kind,
      subscribers: this.subscribers,
      temporaryViews: this.views.size,
      temporaryViewBytes: [...this.views].reduce((sum, { bytes }) => sum + bytes, 0),
      runs,
      runMs: runs && ms / runs,
      rowsRead: runs && Math.round(rows / runs),
      load: this.#recentMs / loadWindowMs,
      refusals: this.refusals,
      advice: this.#explained?.advice ?? [],
    };
  }

  /** `stateOf` returns a source as it is now, with the ids of its declared indexes. */
  report(stateOf: (source: DataSource) => SourceState & { readonly indexes: readonly number[] }): MeasuredStatement {
    const [nowMs, failure] = [this.#clock.monotonicMs(), this.#failure];
    const byState = Map.groupBy(this.#uses, ({ state }) => state);
    const state = (["failed", "loading", "live"] as const).find((each) => byState.has(each));
    const worst = (state && byState.get(state)) ?? [];
    const sinceMs = worst.reduce((least, use) => Math.min(least, use.sinceMs), state ? nowMs : this.#leftMs);
    const spreadOf = (measurement: Measurement) => this.#samples.get(measurement)?.spread ?? null;
    return {
      names: [...this.#names].sort(),
      ...this.describe(),
      subscribers: this.#uses.size,
      state: state ?? "closed",
      stateMs: Math.round(nowMs - sinceMs),
      stateSubscribers: worst.length,
      inputs: this.queries + this.views.size,
      lastFailure: failure ? { message: failure.message, agoMs: Math.round(nowMs - failure.atMs) } : null,
      plan: this.#explained?.plan ?? [],
      sources: (this.identity.kind === "unplanned" ? [] : this.identity.sources).map((source) => {
        const [{ indexes, ...own }, built] = [stateOf(source), this.#explained?.indexes.get(source.name)];
        const hasNewIndex = indexes.some((id) => built?.includes(id) === false);
        return { ...own, hasNewIndex, rowsRead: this.#rowsBySource.get(source.name)?.spread ?? null };
      }),
      recent: {
        firstResultMs: spreadOf("firstResultMs"),
        delayMs: spreadOf("delayMs"),
        sourceDelayMs: spreadOf("sourceDelayMs"),
        waitMs: spreadOf("waitMs"),
        runMs: spreadOf("runMs"),
        rowsRead: spreadOf("rowsRead"),
        rowsReturned: spreadOf("rowsReturned"),
      },
    };
  }

  /** Records the plan. Values can change it, so it is recorded again after the rare run that reads much more. */
  #explain(select: PlannedStandardSelect, indexesOf: IndexesOf, rowsRead: number): void {
    const last = this.#explained;
    const idsOf = (source: DataSource): number[] => (indexesOf(source) ?? []).map(({ id }) => id);
    const hasSameIndexes = select.sources.every((each) => `${idsOf(each)}` === `${last?.indexes.get(each.name)}`);
    if (last !== undefined && hasSameIndexes && rowsRead <= 4 * last.rowsRead) return;
    // The figures from before an index would hide its effect.
    if (last !== undefined && !hasSameIndexes) for (const all of [this.#samples, this.#rowsBySource]) all.clear();
    this.#explained = {
      indexes: new Map(select.sources.map((source) => [source.name, idsOf(source)])),
      rowsRead,
      plan: outlinePlan(select, indexesOf),
      advice: [...adviseSearchIndexes(select, indexesOf), ...adviseIndexes(select, indexesOf)],
    };
  }

  get #recentMs(): number {
    return this.#recent.ms * Math.exp((this.#recent.atMs - this.#clock.monotonicMs()) / loadWindowMs);
  }
}

function samplesOf<Key>(all: Map<Key, Samples>, key: Key): Samples {
  return all.get(key) ?? (all.set(key, new Samples()).get(key) as Samples);
}

export class StatementCosts {
  readonly #clock: Clock;
  readonly #statements = new Map<string, StatementCost>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get all(): StatementCost[] {
    return [...this.#statements.values()];
  }

  of(identity: StatementIdentity): StatementCost {
    const { kind, sources, text, principal } = identity;
    const key = JSON.stringify([kind, sources.map(({ name, topic }) => [name, topic]), text, principal]);
    const known = this.#statements.get(key);
    if (known !== undefined) return known;
    if (this.#statements.size >= statementsMax) this.#forgetOldest();
    const cost = new StatementCost(identity, this.#clock);
    this.#statements.set(key, cost);
    return cost;
  }

  /** Checks two old statements for each new statement, so unused statements are removed faster than they are added. */
  #forgetOldest(): void {
    const [first, second] = this.#statements;
    for (const [key, cost] of [first, second].filter((entry) => entry !== undefined)) {
      this.#statements.delete(key);
      if (cost.isUsed) this.#statements.set(key, cost);
    }
  }
}
