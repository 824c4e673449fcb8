/** The live queries and one-off reads of one user. A query is planned again after each failure, and for a replaced view. */

import { KafkaError } from "@samsa/client";
import type { SourceFault } from "@samsa/client/internals";
import { foregroundSliceMs, messageOf, sleep, TimeSlice } from "@samsa/env";
import { createPlanContext } from "../../catalogue/apply-statement.ts";
import { createRowEncoder } from "../../live/encode-rows.ts";
import { isLivePlan, type LivePlan, planLiveQuery } from "../../live/live-plan.ts";
import { type FollowOptions, followView, liveRowsMax } from "../../live/subscriber.ts";
import { followChanges } from "../../live/view-changes.ts";
import { withoutFrontier } from "../../live-client/frontier.ts";
import {
  type Failure,
  type FreshEpoch,
  failureOf,
  LiveError,
  type LiveResult,
  type LiveSource,
  type QueryText,
  type ResultRows,
  type Update,
  type ViewWarning,
} from "../../live-client/protocol.ts";
import { SqlError } from "../../parser/sql-error.ts";
import { sqlStateOf } from "../../parser/sql-state.ts";
import type { PlannedStandardSelect } from "../../reads/select/plan-select.ts";
import type { SharedChanges } from "../../reads/select/push.ts";
import { QueryErrorLog } from "../../running/query-error-log.ts";
import { dialectSetting } from "../../settings/settings.ts";
import { versionOfSession } from "../../settings/statement-version.ts";
import { withSqlErrors } from "../../statement-error.ts";
import { type Parameter, parseSqlTemplate } from "../../statements/template.ts";
import type { StandardSelect } from "../../statements/views.ts";
import { requirePermissions } from "../../users/require-permissions.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../../users/visible-state.ts";
import { entryBytes } from "../../values/value-bytes.ts";
import { findViewWarning } from "../problems/query-problems.ts";
import type { SqlServiceDependencies } from "../sql-service.ts";
import { awaitFreshEpoch } from "./fresh-epochs.ts";
import { PreparedSelect } from "./prepared-select.ts";
import { distinctNames, type SelectOptions } from "./start-select.ts";

interface WrittenSelect {
  readonly statement: StandardSelect;
  readonly text: string;
}

const queriesMax = 50_000;
const retryMs = { first: 100, max: 5000, refused: 30_000 };
/** Thousands of queries start together after a restart, and share their checks of permissions and views for this time. */
const checkValidMs = 1000;
const properties: ReadonlyMap<string, string> = new Map([[dialectSetting, "postgresql"]]);

export class LiveQueries implements LiveSource {
  readonly #parts: SqlServiceDependencies;
  readonly #options: Omit<FollowOptions, "signal">;
  readonly #closing = new AbortController();
  readonly #running = new Set<AbortController>();
  readonly #checks = new Map<string, unknown>();
  readonly #slice: TimeSlice;
  #lastPlanning: Promise<unknown> = Promise.resolve();

  constructor(parts: SqlServiceDependencies) {
    const {
      kafka,
      state,
      user,
      forwardQuery,
      logger,
      world: { clock },
    } = parts;
    this.#parts = parts;
    this.#slice = new TimeSlice(clock, foregroundSliceMs);
    this.#options = {
      kafka,
      properties,
      forwardQuery,
      isForwarded: false,
      queries: state.queries,
      epochs: state.epochs,
      queryMemory: parts.memory,
      log: new QueryErrorLog("A live query", { clock, logger }).note,
      authorize: user && ((topic) => this.#check(`read ${topic}`, () => requirePermissions(user, { reads: [topic] }))),
    };
  }

  /** It aborts when the service closes, or the user's login ends. */
  get ended(): AbortSignal {
    return this.#closing.signal;
  }

  follow(query: QueryText, listener: (update: Update) => void): () => void {
    const ending = new AbortController();
    if (this.ended.aborted) listener({ error: "unavailable", message: "The SQL service is closed." });
    else if (this.#running.size >= queriesMax)
      listener({ error: "invalid", message: `A user can have ${queriesMax} live queries on a server.` });
    else {
      this.#running.add(ending);
      void this.#run(query, listener, { ...this.#options, signal: ending.signal });
    }
    return () => {
      this.#running.delete(ending);
      ending.abort();
    };
  }

  async read(query: QueryText, isFresh: boolean, signal: AbortSignal = this.ended): Promise<ResultRows> {
    const session = { properties: new Map(properties).set("samsa.fresh", String(isFresh)), variables: new Map() };
    const memory = this.#parts.memory.openAccount();
    try {
      const { statement, text } = parseSelect(query);
      const select = await PreparedSelect.create(statement, [], { ...this.#parts, session, text });
      const { columns, encode } = encoderOf(select.columns.map(({ name, type }) => ({ written: name, type })));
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
      return { columns, rows, warning: findViewWarning(select.sources, this.#parts.state, faults) };
    } catch (thrown) {
      signal.throwIfAborted();
      const { error, message } = classify(thrown);
      throw new LiveError(error, message);
    } finally {
      memory.close();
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
        const failure = classify(error);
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
    const options = { ...this.#options, ...given, properties: new Map(given.properties) };
    return followChanges(() => this.#plan({ statement: select.statement, text }, state, options), options);
  }

  close(): void {
    this.#closing.abort();
    for (const ending of this.#running) ending.abort();
  }

  async #run(query: QueryText, listener: (update: Update) => void, options: FollowOptions): Promise<void> {
    const { signal } = options;
    for (let failures = 1; !signal.aborted; failures++)
      try {
        const plan = await this.#planInTurn(query, options);
        const { columns, encode } = encoderOf(plan.fields);
        let last: LiveResult | undefined;
        await followView(
          plan,
          {
            encode,
            rowsMax: () => liveRowsMax,
            publish: (rows, progress) => {
              failures = 0;
              last = { columns, rows, warning: this.#warningOf(plan), ...progress };
              listener(last);
            },
            hold: () => {
              if (last?.frontier === undefined || signal.aborted) return;
              last = withoutFrontier(last);
              listener(last);
            },
          },
          options,
        );
      } catch (error) {
        const failure = classify(error);
        const isPassing = failure.error === "unavailable";
        // The first retry is not worth a message: it usually finds a replaced view.
        if (!signal.aborted && (failures > 0 || !isPassing)) listener(failure);
        const delayMs = Math.min(retryMs.first * 2 ** failures, isPassing ? retryMs.max : retryMs.refused);
        await sleep(this.#parts.world.clock, delayMs, { signal });
      }
  }

  /** Other requests are served while thousands of queries are planned. */
  async #planInTurn(query: QueryText, options: FollowOptions): Promise<LivePlan> {
    const { state, user } = this.#parts;
    const visible = user === undefined ? state : await this.#check("list", () => stateVisibleToUser(state, user));
    const planning = this.#lastPlanning.then(async () => {
      if (this.#slice.isOver) await this.#slice.pause();
      options.signal.throwIfAborted();
      return this.#plan(parseSelect(query), visible, options);
    });
    this.#lastPlanning = planning.catch(() => {});
    return planning;
  }

  #plan({ statement, text }: WrittenSelect, { catalogue }: CatalogueAndQueries, options: FollowOptions): LivePlan {
    const plan = createPlanContext(catalogue, this.#parts.functions, versionOfSession(options.properties));
    const context = { text, catalogue, plan, properties: options.properties };
    return withSqlErrors(text, () => planLiveQuery(statement, context, options.log));
  }

  #warningOf({ source }: LivePlan): ViewWarning | undefined {
    return this.#check(`warning ${source.name}`, () => findViewWarning([source], this.#parts.state));
  }

  #check<Result>(key: string, run: () => Result): Result {
    if (!this.#checks.has(key)) {
      this.#checks.set(key, run());
      this.#parts.world.clock.setTimer(checkValidMs, () => this.#checks.delete(key), { background: true });
    }
    return this.#checks.get(key) as Result;
  }
}

function parseSelect(query: QueryText): WrittenSelect {
  if (!("sql" in query)) throw new LiveError("invalid", "A SQL server has no named queries. Use connectSql.");
  const { text, statements } = parseSqlTemplate(query.sql, query.values as Parameter[], { dialect: "postgresql" });
  const [statement, second] = statements;
  if (statement?.type === "standard select" && statement.emit === undefined && second === undefined)
    return { statement, text };
  throw new LiveError("invalid", "The query must be one SELECT, without EMIT.");
}

function encoderOf(fields: LivePlan["fields"]): ReturnType<typeof createRowEncoder> {
  const names = distinctNames(fields.map(({ written }) => written));
  return createRowEncoder(fields.map(({ type }, index) => ({ name: names[index] as string, type })));
}

function classify(error: unknown): Failure {
  if (error instanceof LiveError) return failureOf(error);
  const [state, message] = [sqlStateOf(error), messageOf(error)];
  if (state === "42501") return { error: "denied", message };
  // These classes are errors of values.
  const isInvalid =
    error instanceof SqlError || /^2[12]/.test(state) || (KafkaError.is(error) && error.code === "BAD_OPTION");
  return { error: isInvalid ? "invalid" : "unavailable", message };
}
