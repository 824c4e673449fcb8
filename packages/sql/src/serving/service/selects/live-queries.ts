/**
 * Serves `samsa/live` for one user: plans and starts each live query, and does so again after any failure. A query
 * follows its sources in one of three ways:
 *
 *     LivePlan         it only filters and sorts one view, and is given that view's changed rows
 *     RerunPlan        it *runs* its SELECT again when a step changes what it has read
 *     temporary view   a run has read too much, so operators in memory keep the result instead
 *
 * Only a SELECT can tell whether it needs a view's failed rows, so a `LivePlan` that may need some gives way to runs.
 *
 * Equal queries share their work. A result's *frontier* is the advancing range of epochs at which its rows still hold.
 */

import { KafkaError } from "@samsa/client";
import type { SourceFault } from "@samsa/client/internals";
import { foregroundSliceMs, messageOf, sleep, TimeSlice } from "@samsa/env";
import { SqlError } from "../../../common/parser/sql-error.ts";
import { sqlStateOf } from "../../../common/parser/sql-state.ts";
import { withSqlErrors } from "../../../common/statement-error.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { type Catalogue, emptyCatalogue } from "../../../engine/catalogue/catalogue.ts";
import { valuesOfScope } from "../../../engine/records/error-scopes.ts";
import { QueryErrorLog } from "../../../engine/running/query-error-log.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { dialectSetting } from "../../../language/settings/settings.ts";
import { dialectOf } from "../../../language/settings/statement-version.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { withoutFrontier } from "../../../live-client/frontier.ts";
import {
  type Failure,
  type FreshEpoch,
  failureOf,
  LiveError,
  type LiveResult,
  type LiveSource,
  type QueryText,
  type ResultRows,
  type SqlText,
  type Update,
} from "../../../live-client/protocol.ts";
import { createRowEncoder } from "../../live-server/encode-rows.ts";
import { type QueryRequest, staleAfterMs } from "../../live-server/group-query.ts";
import { isLivePlan, type LivePlan, mayMatch, planLiveQuery } from "../../live-server/live-plan.ts";
import { parseSelect, type WrittenSelect } from "../../live-server/parse-select.ts";
import { CostlyQueryError, ReadLimitRefusal } from "../../live-server/refusals.ts";
import { type PlanningContext, type RerunPlan, RerunPlans } from "../../live-server/rerun-plans.ts";
import { RerunQuery } from "../../live-server/rerun-query.ts";
import { type StatementCost, StatementCosts } from "../../live-server/statement-costs.ts";
import { StatementUse } from "../../live-server/statistics/statement-use.ts";
import { failureWithoutValues, nameOfLabel, textWithoutValues } from "../../live-server/statistics/without-values.ts";
import { followView, type RowsListener } from "../../live-server/subscriber.ts";
import {
  type FollowOptions,
  liveRowsMax,
  type ResultListener,
  runSubscription,
  Subscriptions,
} from "../../live-server/subscription.ts";
import { TemporaryViews } from "../../live-server/temporary-views/temporary-views.ts";
import { followChanges } from "../../live-server/view-changes.ts";
import { type PlannedStandardSelect, sessionPlanContext } from "../../reads/select/plan-select.ts";
import type { SharedChanges } from "../../reads/select/push.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";
import { findViewWarning } from "../problems/query-problems.ts";
import {
  failuresSince,
  findExposedTable,
  findNeededRows,
  findWrongResult,
  inputNamesOf,
  type WrongResult,
  WrongResultError,
  wrongResultError,
} from "../problems/wrong-results.ts";
import { failingAtErrors } from "../sessions/row-error-log.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../visible-state.ts";
import { awaitFreshEpoch } from "./fresh-epochs.ts";
import { LiveReports } from "./live-reports.ts";
import { PreparedSelect } from "./prepared-select.ts";
import type { SelectOptions } from "./start-select.ts";

interface PlannedQuery {
  readonly plan: LivePlan | RerunPlan;
  readonly sources: readonly DataSource[];
  readonly cost: StatementCost;
  readonly catalogueVersion: number;
}

const queriesMax = 50_000;
const retryMs = { first: 100, max: 5000, refused: 30_000, wrong: 2000, costly: 5000 };
/** How long checks of permissions and views are cached, because thousands of queries start together after a restart. */
const checkValidMs = 1000;
const properties: ReadonlyMap<string, string> = new Map([[dialectSetting, "postgresql"]]);
/** A run that waits for a view holds up other runs, so its query fails and is tried again instead. */
const rerunProperties: ReadonlyMap<string, string> = new Map(properties).set("samsa.wait.timeout.ms", "100");
/** A missing table, or a missing type such as an enum. */
const missingObjectStates: ReadonlySet<string> = new Set(["42P01", "42704"]);
/** The costs of the statements of all users of a server. */
const statementCosts = new WeakMap<SqlServiceDependencies["state"], StatementCosts>();
const temporaryViews = new WeakMap<SqlServiceDependencies["state"], TemporaryViews>();

/** Ends a run that needs failed rows. Users can share a query, so each subscription writes its own message. */
class NeededRowsError extends Error {
  readonly wrong: WrongResult;

  constructor(wrong: WrongResult) {
    super("The query needs rows with errors.");
    this.wrong = wrong;
  }
}

export class LiveQueries implements LiveSource {
  readonly reports: LiveReports;
  readonly #parts: SqlServiceDependencies;
  /** An expression that fails ends a live query, as it ends a SELECT. */
  readonly #options: Omit<FollowOptions, "signal">;
  /** For the queries that run their SELECT, or have a temporary view. */
  readonly #runOptions: Omit<FollowOptions, "signal">;
  readonly #rerunOptions: Omit<FollowOptions, "signal">;
  readonly #closing = new AbortController();
  readonly #running = new Set<AbortController>();
  readonly #checks = new Map<string, unknown>();
  readonly #slice: TimeSlice;
  readonly #costs: StatementCosts;
  readonly #views: TemporaryViews;
  /** The running queries that equal subscriptions share, by their JSON. */
  readonly #reruns = new Map<string, RerunQuery>();
  readonly #subscribers = new Map<string, Subscriptions>();
  readonly #plans = new RerunPlans();
  /** Replace a `LivePlan` that may need failed rows. They are kept apart, so that similar queries keep their own. */
  readonly #checkingPlans = new RerunPlans();
  /** The last catalogue that a query was planned with, and its number. */
  #catalogue: { readonly value: Catalogue | undefined; readonly version: number } = { value: undefined, version: 0 };
  #lastPlanning: Promise<unknown> = Promise.resolve();

  constructor(parts: SqlServiceDependencies) {
    const { kafka, state, user, forwardQuery, logger } = parts;
    const { clock } = parts.world;
    this.#parts = parts;
    this.#slice = new TimeSlice(clock, foregroundSliceMs);
    this.#costs = statementCosts.get(state) ?? new StatementCosts(clock);
    statementCosts.set(state, this.#costs);
    this.reports = new LiveReports(parts, this.#costs);
    this.#views = temporaryViews.get(state) ?? new TemporaryViews(clock, parts.memory);
    temporaryViews.set(state, this.#views);
    this.#options = {
      kafka,
      properties,
      forwardQuery,
      isForwarded: false,
      queries: state.queries,
      epochs: state.epochs,
      queryMemory: parts.memory,
      log: failingAtErrors(new QueryErrorLog("A live query", { clock, logger }).note),
      authorize: user && ((topic) => this.#check(`read ${topic}`, () => requirePermissions(user, { reads: [topic] }))),
    };
    this.#runOptions = {
      ...this.#options,
      checkResult: (pinned) =>
        pinned &&
        findNeededRows(pinned, state)?.then((wrong) => {
          if (wrong !== undefined) throw new NeededRowsError(wrong);
        }),
    };
    this.#rerunOptions = { ...this.#runOptions, properties: rerunProperties };
  }

  /** Aborts when the service closes, or the user's login ends. */
  get ended(): AbortSignal {
    return this.#closing.signal;
  }

  follow(given: QueryText, listener: (update: Update) => void): () => void {
    const { label, ...query } = given as SqlText;
    const ending = new AbortController();
    if (this.ended.aborted) listener({ error: "unavailable", message: "The SQL service is closed." });
    else if (this.#running.size >= queriesMax)
      listener({ error: "invalid", message: `A user can have ${queriesMax} live queries on a server.` });
    else {
      this.#running.add(ending);
      const use = new StatementUse(nameOfLabel(label), this.#parts.world.clock);
      void this.#run(query, use, listener, ending.signal);
    }
    return () => {
      this.#running.delete(ending);
      ending.abort();
    };
  }

  async read(query: QueryText, isFresh: boolean, signal: AbortSignal = this.ended): Promise<ResultRows> {
    const session = { properties: propertiesOf(query).set("samsa.fresh", String(isFresh)), variables: new Map() };
    using memory = this.#parts.memory.openAccount();
    try {
      const { statement, text } = parseSelect(query);
      const { exact } = query as SqlText;
      const context = { ...this.#parts, session, text };
      const select = await PreparedSelect.create(statement, [], context);
      const fields = select.columns.map(({ name, type }) => ({ written: name, type }));
      const { columns, encode } = createRowEncoder(fields, exact);
      const rows: string[] = [];
      let faults: readonly SourceFault[] | undefined;
      const onFresh = (found: readonly SourceFault[]): void => {
        faults = found;
      };
      for await (const batch of select.run([], { signal, onFresh }))
        for (const row of batch.map(encode)) {
          memory.add(entryBytes + 2 * row.length);
          rows.push(row);
        }
      return { columns, rows, warning: findViewWarning(select.sources, this.#parts.state.epochs, faults) };
    } catch (thrown) {
      signal.throwIfAborted();
      const { error, message } = this.#classify(thrown);
      throw new LiveError(error, message);
    }
  }

  async freshEpochs(queries: readonly QueryText[], signal: AbortSignal): Promise<FreshEpoch[]> {
    const session = { properties: new Map(properties), variables: new Map() };
    /** Queries with the same sources share their wait. */
    const waits = new Map<string, Promise<FreshEpoch>>();
    const epochs: (FreshEpoch | Promise<FreshEpoch>)[] = [];
    for (const query of queries)
      try {
        if (this.#slice.isOver) await this.#slice.pause();
        signal.throwIfAborted();
        const { statement, text } = parseSelect(query);
        const { sources } = await PreparedSelect.create(statement, [], { ...this.#parts, session, text });
        const topics = sources.map(({ topic }) => topic);
        await Promise.all(topics.map((topic) => this.#options.authorize?.(topic)));
        const wait = waits.get(topics.join()) ?? awaitFreshEpoch(sources, this.#parts.state, signal).catch(classify);
        waits.set(topics.join(), wait);
        epochs.push(wait);
      } catch (error) {
        // The subscription reports a query that is wrong or denied.
        const failure = this.#classify(error);
        epochs.push(failure.error === "unavailable" ? failure : null);
      }
    return Promise.all(epochs);
  }

  /** Returns undefined if the push query needs its own operators, or no state at all. */
  changesOf(
    select: PlannedStandardSelect,
    text: string,
    state: CatalogueAndQueries,
    given: SelectOptions,
  ): SharedChanges | undefined {
    if (select.kind !== "push" || select.isAppendOnly || !isLivePlan(select)) return undefined;
    const options = { ...this.#options, ...given, checkResult: undefined, properties: new Map(given.properties) };
    return followChanges(() => this.#plan({ statement: select.statement, text }, state, options), options);
  }

  close(): void {
    this.#closing.abort();
    for (const ending of this.#running) ending.abort();
  }

  async #run(
    query: SqlText,
    use: StatementUse,
    listener: (update: Update) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.#parts.world;
    let last: LiveResult | undefined;
    /** Set while the listener still has rows from before a failure that was not reported to it. */
    let staleTimer: { cancel(): void } | undefined;
    const send = (update: Update): void => {
      staleTimer?.cancel();
      [last, staleTimer] = ["error" in update ? undefined : update, undefined];
      listener(update);
    };
    const warn = (): void => last && send({ ...last, warning: last.warning ?? "view-stale" });
    for (let failures = 1; !signal.aborted; failures++) {
      const refusal = new AbortController();
      try {
        const planned = await this.#planInTurn(query, signal).catch((error: unknown) => {
          if (!signal.aborted) use.moveTo(this.#costs.of(this.reports.unplanned(query)));
          throw error;
        });
        use.moveTo(planned.cost);
        const [{ sources }, { state }] = [planned, this.#parts];
        const names = sources.map(({ name }) => name);
        const [warningKey, wrongKey] = [`warning ${names}`, `wrong ${names}`];
        const findWarning = () => findViewWarning(sources, state.epochs);
        const findWrong = () => findWrongResult(sources, state, () => true);
        const inputs = inputNamesOf(sources, state);
        const atStart = findWrong();
        if (atStart !== undefined) refusal.abort(atStart);
        const ends = [signal, refusal.signal, ...planned.plan.plainViews.map((view) => state.endOf(view))];
        using watched = state.inheritance.watch(sources);
        if (watched !== undefined) ends.push(watched.ended);
        await this.#follow(query, planned, AbortSignal.any(ends), {
          publish: (result) => {
            // Only the verdict that the sources are right is cached, so that a repaired view is served at once.
            const wrong =
              (this.#check(wrongKey, findWrong) && findWrong()) ??
              // A cached verdict would let the first hidden rows through.
              findExposedTable(inputs, state);
            if (wrong !== undefined) return refusal.abort(wrong);
            if (!("use" in planned.plan) && this.#mayNeedFailedRows(planned.plan, result.epochs?.[0]))
              return refusal.abort(new Error("A view has rows with errors, so the query starts again."));
            failures = 0;
            use.noteResult();
            send({ ...result, warning: this.#check(warningKey, findWarning) ?? result.warning });
          },
          leaveFrontier: () => {
            if (last?.frontier !== undefined && !signal.aborted) send(withoutFrontier(last));
          },
        });
      } catch (thrown) {
        const isRefused = refusal.signal.aborted && thrown === refusal.signal.reason && !Error.isError(thrown);
        const wrong =
          thrown instanceof NeededRowsError ? thrown.wrong : isRefused ? (thrown as WrongResult) : undefined;
        const error = wrong === undefined ? thrown : await this.#errorOf(wrong);
        const failure = this.#classify(error);
        const isPassing = failure.error === "unavailable";
        // The first retry is not worth a message: it usually finds a replaced view.
        if (!signal.aborted && (failures > 0 || !isPassing)) {
          use.noteFailure(failure.error, failureWithoutValues(error, failure, query));
          send(failure);
        }
        // A temporary view can take long to load again.
        else staleTimer ??= clock.setTimer(staleAfterMs, warn);
        const isCostly = error instanceof CostlyQueryError;
        const delayMs = Math.min(
          (isCostly ? retryMs.costly : 0) + retryMs.first * 2 ** failures,
          wrong ? retryMs.wrong : isPassing && !isCostly ? retryMs.max : retryMs.refused,
        );
        await sleep(clock, delayMs, { signal });
      }
    }
    staleTimer?.cancel();
    use.moveTo(undefined);
  }

  /** Never rejects. */
  async #errorOf(wrong: WrongResult): Promise<unknown> {
    const { state, user } = this.#parts;
    const visible = this.#check("reasons", () => stateVisibleToUser(state, user));
    return wrongResultError(
      wrong,
      await visible.catch(() => ({ catalogue: emptyCatalogue, mayReadInputOf: () => false })),
    );
  }

  async #follow(query: SqlText, planned: PlannedQuery, signal: AbortSignal, listener: ResultListener): Promise<never> {
    const { plan, sources, cost, catalogueVersion } = planned;
    const options = { ...this.#options, signal };
    cost.subscribers++;
    try {
      if ("use" in plan)
        return await this.#followRuns({ query, plan, statement: cost, options: this.#runOptions }, options, listener);
      const subscribe = () => this.#subscriptionsOf(query, plan, cost, catalogueVersion).add(listener);
      return await runSubscription(sources, options, subscribe);
    } catch (error) {
      if (error instanceof CostlyQueryError) cost.refusals++;
      throw error;
    } finally {
      cost.subscribers--;
    }
  }

  /** A temporary view takes over when a run reads too much. A view holds up no run, so it can wait for its sources. */
  async #followRuns(request: QueryRequest, options: FollowOptions, listener: ResultListener): Promise<never> {
    const { sources } = request.plan;
    const start = () => this.#views.join(request, listener) ?? this.#rerunOf(request).subscribe(listener);
    try {
      return await runSubscription(sources, options, start);
    } catch (error) {
      if (!(error instanceof ReadLimitRefusal)) throw error;
      return runSubscription(sources, options, () => this.#views.takeOver(request, error, listener));
    }
  }

  /** Equal queries follow the view only once. Each subscription checks the permissions for itself. */
  #subscriptionsOf(query: SqlText, plan: LivePlan, cost: StatementCost, catalogueVersion: number): Subscriptions {
    const key = JSON.stringify([catalogueVersion, query]);
    const known = this.#subscribers.get(key);
    if (known !== undefined) return known;
    const ending = new AbortController();
    const shared = new Subscriptions((error) => {
      this.#subscribers.delete(key);
      ending.abort(error);
    });
    const { columns, encode } = createRowEncoder(plan.fields, query.exact);
    const listener: RowsListener<string> = {
      encode,
      statement: cost,
      rowsMax: () => liveRowsMax,
      publish: (rows, progress) => shared.publish({ columns, rows, ...progress }),
      leaveFrontier: () => shared.leaveFrontier(),
    };
    const options = { ...this.#options, authorize: undefined, signal: ending.signal };
    followView(plan, listener, options).catch((error: unknown) => shared.end(error));
    this.#subscribers.set(key, shared);
    return shared;
  }

  #rerunOf(request: QueryRequest): RerunQuery {
    const key = JSON.stringify(request.query);
    const onEnd = () => this.#reruns.delete(key);
    const rerun = this.#reruns.getOrInsertComputed(
      key,
      () => new RerunQuery({ ...request, options: this.#rerunOptions }, onEnd),
    );
    return rerun;
  }

  /** Other requests are served while thousands of queries are planned. */
  async #planInTurn(query: SqlText, signal: AbortSignal): Promise<PlannedQuery> {
    const { state, user } = this.#parts;
    const visible = user === undefined ? state : await this.#check("list", () => stateVisibleToUser(state, user));
    const planning = this.#lastPlanning.then(async () => {
      if (this.#slice.isOver) await this.#slice.pause();
      signal.throwIfAborted();
      const written = parseSelect(query);
      const plan = this.#choosePlan(query, written, visible);
      const [kind, sources] = "use" in plan ? (["runs", plan.sources] as const) : (["rows", [plan.source]] as const);
      const cost = this.#costs.of({ text: textWithoutValues(written.text, written.tokens), kind, sources });
      return { plan, sources, cost, catalogueVersion: this.#catalogue.version };
    });
    this.#lastPlanning = planning.catch(() => {});
    return planning;
  }

  /** A query that takes one view row by row needs no runs. */
  #choosePlan(query: SqlText, written: WrittenSelect, visible: CatalogueAndQueries): LivePlan | RerunPlan {
    const { catalogue } = this.#parts.state;
    if (catalogue !== this.#catalogue.value)
      this.#catalogue = { value: catalogue, version: this.#catalogue.version + 1 };
    const { version } = this.#catalogue;
    const own = query.timeZone === undefined ? properties : propertiesOf(query);
    try {
      const plan =
        this.#plans.find(query, version) ?? this.#plan(written, visible, { ...this.#options, properties: own });
      if ("use" in plan || !this.#mayNeedFailedRows(plan)) return plan;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return this.#plans.create(query, version, this.#contextOf(visible, own));
    }
    const plans = this.#checkingPlans;
    return plans.find(query, version) ?? plans.create(query, version, this.#contextOf(visible, own));
  }

  #mayNeedFailedRows({ source, equalities }: LivePlan, epoch = Number.POSITIVE_INFINITY): boolean {
    const failures = failuresSince(epoch, source, this.#parts.state);
    return failures.some(({ scope }) => mayMatch(equalities, valuesOfScope(source, scope)));
  }

  #plan(
    { statement, text }: WrittenSelect,
    visible: CatalogueAndQueries,
    options: Omit<FollowOptions, "signal">,
  ): LivePlan {
    const context = { ...this.#contextOf(visible, options.properties), text };
    return withSqlErrors(text, () => planLiveQuery(statement, context, options.log));
  }

  #contextOf({ catalogue }: CatalogueAndQueries, given: ReadonlyMap<string, string>): PlanningContext {
    const plan = sessionPlanContext(catalogue, this.#parts.functions, given);
    return { catalogue, properties: given, plan: { ...plan, showsScales: dialectOf(plan).hasExactTypes } };
  }

  #classify(error: unknown): Failure {
    const isMissing = error instanceof SqlError && missingObjectStates.has(sqlStateOf(error));
    if (!isMissing || this.#parts.firstImport.state !== "awaited") return classify(error);
    return { error: "unavailable", message: `The database's tables have not been imported yet. ${messageOf(error)}` };
  }

  #check<Result>(key: string, run: () => Result): Result {
    if (!this.#checks.has(key)) {
      this.#checks.set(key, run());
      this.#parts.world.clock.setTimer(checkValidMs, () => this.#checks.delete(key), { background: true });
    }
    return this.#checks.get(key) as Result;
  }
}

function propertiesOf(query: QueryText): Map<string, string> {
  const own = new Map(properties);
  return "sql" in query && query.timeZone !== undefined ? own.set("timezone", query.timeZone) : own;
}

function classify(error: unknown): Failure {
  if (error instanceof LiveError) return failureOf(error);
  const [state, message] = [sqlStateOf(error), messageOf(error)];
  if (state === "42501") return { error: "denied", message };
  // The SQLSTATE classes 21 and 22 are errors of values.
  const isInvalid =
    error instanceof SqlError ||
    error instanceof WrongResultError ||
    /^2[12]/.test(state) ||
    (KafkaError.is(error) && error.code === "BAD_OPTION");
  return { error: isInvalid ? "invalid" : "unavailable", message };
}
