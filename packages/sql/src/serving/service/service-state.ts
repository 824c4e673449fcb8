/**
 * The catalogue and the running queries of a service on this server, as replayed from the statement log. Every change
 * is written to the log first.
 *
 * The log has each CREATE with its inferred columns and formats, so replaying it needs neither records nor schemas. If
 * a newer release has written a statement that this server does not understand, it rejects new statements, because it
 * no longer knows the whole catalogue. Its queries continue.
 */

import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { toError } from "@samsa/env";
import type { ProblemSource } from "@samsa/health/problems";
import { applyStatement, isCatalogueStatement } from "../../engine/catalogue/apply-statement.ts";
import { type Catalogue, emptyCatalogue, findSource } from "../../engine/catalogue/catalogue.ts";
import type {
  ApplyStatementOptions,
  CatalogueStatement,
  StatementOutcome,
} from "../../engine/catalogue/catalogue-statement.ts";
import { refuseIgnoredClauses } from "../../engine/catalogue/ignored-clauses.ts";
import { requireOneTask } from "../../engine/catalogue/indexes.ts";
import { UnavailableSources } from "../../engine/catalogue/outdated-sources.ts";
import { hasCorrections, type PersistentQuery, parseStoredStatement } from "../../engine/catalogue/persistent-query.ts";
import { checkStoredPlan, viewFingerprintOf } from "../../engine/catalogue/plan-fingerprint.ts";
import { requireQualifiedTables } from "../../engine/catalogue/search-path.ts";
import { withoutReplacing } from "../../engine/catalogue/view-definition.ts";
import { sharedTablesOf } from "../../engine/catalogue/view-sharing.ts";
import { declaredTasksOf, withDefaultTasks } from "../../engine/catalogue/view-tasks.ts";
import {
  applyTransition,
  targetOfQuery,
  type ViewTransition,
  versionsOfView,
} from "../../engine/catalogue/view-versions.ts";
import { watchPermissions } from "../../engine/running/permission-watcher.ts";
import { QueryCleanup } from "../../engine/running/query-cleanup.ts";
import { type QueryEnvironment, RunningQuery } from "../../engine/running/running-query.ts";
import { StoredTables } from "../../engine/running/stored-tables.ts";
import { balanceViews } from "../../engine/running/view-balancer.ts";
import { hasRecords as topicHasRecords } from "../../engine/topics/topic-records.ts";
import { withStatementAuthor } from "../../engine/users/authorship.ts";
import type { AuthenticatedUser } from "../../engine/users/user.ts";
import type { FunctionRegistry } from "../../language/expressions/calls/registry.ts";
import type { PlainView } from "../../language/planning/plain-view.ts";
import { defaultFormats, isCustomSetting, viewTasksProperty } from "../../language/settings/settings.ts";
import { dialectOf, versionOf, versionOfSession } from "../../language/settings/statement-version.ts";
import { withStoredTimeZone } from "../../language/settings/time-zone.ts";
import { isStoredTable } from "../../language/sources/source.ts";
import { printStatement } from "../../language/statements/print-statement.ts";
import type { SchemaRegistry } from "../../storage/formats/registry/schema-registry.ts";
import { AcknowledgedCommits } from "../reads/commits/acknowledged-commits.ts";
import { type LoggedStatement, StatementLog } from "./log/statement-log.ts";
import { createStatementTopic } from "./log/statement-topic.ts";
import { reportProblems, type ServiceHost } from "./problems/problem-reports.ts";
import { InheritanceWatch } from "./selects/inheritance-watch.ts";
import { prepareStatement } from "./statements/prepare-statement.ts";
import { fetchExtensionOffsets } from "./topics/extended-tables.ts";
import { stopCompactionForStreams } from "./topics/streamed-tables.ts";
import { terminatedViewNames, terminatedViewTopics } from "./views/paused-inputs.ts";
import { requireOwnAccess } from "./views/view-access.ts";
import { requireAllRecords, requireTableHistory } from "./views/view-history.ts";
import { authorOfRebuild, type Rebuild, rebuildViews } from "./views/view-rebuilds.ts";
import { requireAdvancingSources, ViewReplacements, withoutNeedlessReplacement } from "./views/view-replacements.ts";

interface SqlServiceStateOptions {
  readonly functions: FunctionRegistry;
  readonly registry: SchemaRegistry;
  /** The topic of the statement log. */
  readonly topic: string;
  readonly environment: QueryEnvironment;
}

export interface ExecutedStatement extends StatementOutcome {
  /** The statement's offset in the log; -1 if there was nothing to do. */
  readonly number: number;
  /** The catalogue directly before it. */
  readonly before: Catalogue;
}

/** How long DELETE TOPIC waits for the queries that write to the topic to stop, also on other servers. */
const endingMsMax = 10_000;
const statusWaitMsMax = 5000;

export class SqlServiceState {
  readonly replacements: ViewReplacements;
  readonly tables: StoredTables;
  readonly commits: AcknowledgedCommits;
  /** The names of the streams, tables and views that were not created in PostgreSQL's dialect. */
  readonly ksqldbSources: Set<string> = new Set();
  /** The names of the views whose query was terminated. Every SELECT checks them. */
  terminatedViews: ReadonlySet<string> = new Set();
  readonly #options: SqlServiceStateOptions;
  readonly #log: StatementLog<StatementOutcome | Error>;
  readonly #running = new Map<string, RunningQuery>();
  readonly #closing = new AbortController();
  readonly #endings = new Set<Promise<void>>();
  readonly #cleanup: QueryCleanup;
  /** Queries that ended before this server started. */
  readonly #endedBefore = new Set<string>();
  readonly #unavailable = new UnavailableSources();
  /** The user-defined overloads that a plan calls although its statement in the log does not name them. */
  readonly #unloggedOverloads = new WeakMap<
    PersistentQuery["plan"],
    { readonly names: string; readonly areNew: boolean }
  >();
  readonly inheritance: InheritanceWatch = new InheritanceWatch();
  readonly #plainViewEnds = new Map<PlainView["create"], AbortController>();
  #catalogue: Catalogue = emptyCatalogue;
  #isReplayed = false;

  constructor(options: SqlServiceStateOptions) {
    const { topic, environment } = options;
    const { admin: kafka, world, logger } = environment;
    this.#options = options;
    this.commits = new AcknowledgedCommits(environment.epochs, environment.statusTopic, logger);
    this.#log = new StatementLog({
      topic: createStatementTopic(kafka, topic),
      clock: world.clock,
      logger,
      random: world.random,
      replay: (statement, number) =>
        statement.transition
          ? this.#replayTransition(statement.transition, statement.fingerprint)
          : this.#replay(statement, number),
    });
    this.replacements = new ViewReplacements({ state: this, log: this.#log, logger, signal: this.#closing.signal });
    const isInUse = (name: string): boolean =>
      [...this.#running.values()].some(({ view }) => view?.tail.topic === name);
    this.#cleanup = new QueryCleanup(environment, isInUse);
    this.tables = new StoredTables({
      environment,
      versions: this.replacements,
      lastStatement: () => this.#log.last,
      ended: (id, closed) => this.#cleanup.remove(id, closed),
    });
    void watchPermissions(environment, this.#running, this.#closing.signal);
  }

  /** A client with the credentials of the server. */
  get kafka(): Kafka {
    return this.#options.environment.admin;
  }

  get stateDirectory(): string {
    return this.#options.environment.stateDirectory;
  }

  /** The `host:port` by which the other servers reach this one. */
  get endpoint(): string | undefined {
    return this.#options.environment.viewEndpoint;
  }

  get epochs(): QueryEnvironment["epochs"] {
    return this.#options.environment.epochs;
  }

  get catalogue(): Catalogue {
    return this.#catalogue;
  }

  get queries(): ReadonlyMap<string, RunningQuery> {
    return this.#running;
  }

  async open(): Promise<void> {
    await this.#log.open();
    this.#isReplayed = true;
    this.#follow();
    for (const query of this.#running.values()) query.expectsOffsets = true;
    const { admin: kafka, world, logger, statusTopic } = this.#options.environment;
    const hasEndpoint = this.endpoint !== undefined;
    void balanceViews({ kafka, logger, hasEndpoint, queries: this.#running, signal: this.#closing.signal });
    void rebuildViews({
      state: this,
      refresh: (statement, properties, rebuild) => this.change(statement, properties, undefined, rebuild),
      clock: world.clock,
      logger,
      signal: this.#closing.signal,
    });
    this.#cleanup.removeLeftovers(this.#endedBefore).catch((error: unknown) => {
      if (this.#closing.signal.aborted) return;
      logger.warn("Could not search for leftover groups and topics of terminated queries", { error });
    });
    // The first SELECT must know the doubts. Each view reports a failure itself.
    if (this.tables.copies.size > 0 || [...this.#running.values()].some(({ watch }) => watch !== undefined))
      await new Deadline(world.clock, statusWaitMsMax).wait(statusTopic.load().catch(() => {}));
  }

  reportProblems(problems: ProblemSource, host: ServiceHost): void {
    void reportProblems(problems, host, this.#options.environment, this.#closing.signal);
  }

  get lastStatement(): number {
    return this.#log.last;
  }

  /** It aborts when the view is replaced or dropped. */
  endOf({ create }: PlainView): AbortSignal {
    const ending = this.#plainViewEnds.getOrInsertComputed(create, () => new AbortController());
    this.#endPlainViews();
    return ending.signal;
  }

  #endPlainViews(): void {
    for (const [create, ending] of this.#plainViewEnds)
      if (this.#catalogue.plainViews?.get(create.name.name)?.create !== create) {
        this.#plainViewEnds.delete(create);
        ending.abort(new Error(`The view ${create.name.written} was replaced or dropped.`));
      }
  }

  caughtUp(number: number): Promise<void> {
    return this.#log.caughtUp(number);
  }

  applyOptions(properties: ReadonlyMap<string, string>, number = this.#log.last + 1): ApplyStatementOptions {
    const { functions, registry } = this.#options;
    const version = versionOfSession(properties);
    const formats = { ...defaultFormats(properties), registry };
    return { functions, version, number, formats, properties };
  }

  /**
   * `user` is the authenticated user, if any. Rejects with StatementError if the statement is invalid, and with an Error
   * if the cluster refuses it.
   */
  async change(
    given: CatalogueStatement,
    ofSession: ReadonlyMap<string, string>,
    user?: AuthenticatedUser,
    rebuild?: Rebuild,
  ): Promise<ExecutedStatement> {
    requireQualifiedTables(given, ofSession, this.#catalogue);
    const properties = withStoredTimeZone(ofSession);
    const { environment, functions, registry } = this.#options;
    const { kafka } = this;
    const client = user?.kafka ?? kafka;
    let before = this.#catalogue;
    let checked: StatementOutcome = { catalogue: this.#catalogue, message: "" };
    const done = await this.#log.write(async () => {
      before = this.#catalogue;
      if (rebuild?.isDue() === false) return undefined;
      if (rebuild && !rebuild.running.target.stored) await requireAllRecords(kafka, rebuild.running.query);
      const apply = (own: CatalogueStatement, hasRecords = false) =>
        functions.recordOverloads(() => applyStatement(own, before, { ...this.applyOptions(properties), hasRecords }));
      const statement = given.type === "create view" ? withDefaultTasks(given) : given;
      let { result, overloads } = apply(statement);
      const hasRecords = result.emptyTopic !== undefined && (await topicHasRecords(client, result.emptyTopic));
      if (hasRecords) ({ result, overloads } = apply(statement, true));
      await requireOwnAccess(result, before, environment);
      checked = withoutNeedlessReplacement(statement, result, this);
      if (checked.catalogue === before) return undefined;
      this.#unavailable.check(statement);
      await refuseIgnoredClauses(statement, before, checked.catalogue, (topic) => topicHasRecords(client, topic));
      requireAdvancingSources(statement, checked, this.epochs);
      if (statement.type === "drop source" && statement.isImported) {
        const copied = [findSource(statement.name, before)].filter(isStoredTable);
        if (copied.length > 0) await requireTableHistory(kafka, copied, before, false);
      }
      if (statement.type === "create index") requireOneTask(statement, before);
      const author = rebuild && authorOfRebuild(rebuild, before, checked.catalogue);
      const prepared = await prepareStatement(checked, {
        kafka,
        readRules: environment.readRules,
        user,
        before,
        statementTopic: this.#options.topic,
      });
      const viewTasks = statement.type === "create view" ? declaredTasksOf(statement) : undefined;
      const { missingFields = {} } = checked.addedColumns ?? {};
      return {
        version: versionOfSession(properties),
        // The first version of a view replaces nothing.
        statement: printStatement(
          statement.type === "create view" && !before.sources.has(statement.name.name)
            ? withoutReplacing(statement)
            : statement,
        ),
        properties: {
          // An application's own settings can hold a token.
          ...Object.fromEntries([...properties].filter(([name]) => !isCustomSetting(name))),
          ...(viewTasks && { [viewTasksProperty]: String(viewTasks) }),
        },
        ...(overloads.length > 0 && { overloads }),
        ...prepared,
        spellsDefaultNames: true,
        ...(author && { author }),
        ...(hasRecords && { hasRecords }),
        ...(Object.keys(missingFields).length > 0 && { missingFields }),
        endOffsets: await fetchExtensionOffsets(kafka, statement, checked, before),
        connector: statement.type === "create source" ? statement.connector : undefined,
        schema: statement.type === "create source" ? statement.name.schema : undefined,
        keyRemoval: statement.type === "alter table" ? statement.keyRemoval : undefined,
        hasExactValues: true,
        fingerprint: viewFingerprintOf(checked, viewTasks),
        ...(hasCorrections(checked.catalogue.queries.get(checked.queryId ?? "")) && { hasCorrections: true }),
      };
    });
    if (done === undefined) return { ...checked, number: -1, before };
    const { outcome, number } = done;
    if (Error.isError(outcome)) throw outcome;
    for (const topic of outcome.cascadedTopics ?? []) await this.#deleteTopic(topic, client);
    if (outcome.deletedTopic !== undefined) {
      await this.#deleteTopic(outcome.deletedTopic, client);
      for (const subject of outcome.deletedSubjects ?? []) await registry.delete(subject);
    }
    // The logged text does not show that it is from a definition.
    const { message } = given.type === "create source" && given.isFromDefinition ? checked : outcome;
    const ofRows = outcome.addedColumns?.notices ?? [];
    const altered = ofRows.length > 0 && given.type === "alter table" && findSource(given.name, outcome.catalogue);
    const isEmpty = altered && !(await topicHasRecords(client, altered.topic).catch(() => true));
    const warnings = [
      ...(outcome.warnings ?? []).filter((each) => !isEmpty || !ofRows.includes(each)),
      ...(await stopCompactionForStreams(client, before, outcome.catalogue)),
    ];
    return { ...outcome, message, warnings, number, before };
  }

  /** Also stops the queries on this server. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.replacements.notify();
    await this.#log.close();
    this.#cleanup.close();
    await Promise.all([
      this.commits.close(),
      this.tables.close(),
      ...this.#endings,
      ...Array.from(this.#running.values(), (query) => query.close()),
    ]);
    await Promise.all([this.epochs.close(), this.#options.environment.statusTopic.close()]);
  }

  #replay(logged: LoggedStatement, number: number): StatementOutcome | Error {
    const { version, statement: text, author, fingerprint } = logged;
    const outcome = this.#apply(logged, number);
    if (Error.isError(outcome)) {
      this.#options.environment.logger.error(
        `Statement ${number} cannot be executed here: ${outcome.message}\n${text}`,
      );
      this.#catalogue = this.#unavailable.afterFailure(this.#catalogue, logged, number, outcome);
      if (this.#isReplayed) this.#follow();
      return outcome;
    }
    const changed = withStatementAuthor(author, this.#catalogue, checkStoredPlan(outcome, fingerprint).catalogue);
    for (const name of this.ksqldbSources) if (!changed.sources.has(name)) this.ksqldbSources.delete(name);
    if (!dialectOf({ version }).foldsToLowerCase)
      for (const name of changed.sources.keys()) if (!this.#catalogue.sources.has(name)) this.ksqldbSources.add(name);
    this.#adopt(this.#unavailable.afterSuccess(this.#catalogue, changed, logged));
    return outcome;
  }

  #replayTransition(transition: ViewTransition, fingerprint: string | undefined): StatementOutcome {
    const catalogue = this.#unavailable.afterTransition(applyTransition(transition, this.#catalogue), transition);
    const outcome = checkStoredPlan({ catalogue, message: "", queryId: transition.queryId }, fingerprint);
    this.#adopt(outcome.catalogue, transition.reason);
    return outcome;
  }

  #adopt(catalogue: Catalogue, cancelReason?: string): void {
    if (!this.#isReplayed) {
      const kept = idsOfApplications(catalogue);
      for (const id of idsOfApplications(this.#catalogue)) if (!kept.has(id)) this.#endedBefore.add(id);
    }
    this.#catalogue = catalogue;
    this.#endPlainViews();
    if (this.#isReplayed) this.#follow();
    this.replacements.notify(cancelReason);
  }

  /** Applies a logged statement to the catalogue, with the facts about the cluster that were logged with it. */
  #apply(logged: LoggedStatement, number: number): StatementOutcome | Error {
    const { properties, starts, topicIds, overloads = [], connector, schema } = logged;
    const options: ApplyStatementOptions = {
      ...this.applyOptions(new Map(Object.entries(properties)), number),
      starts: starts === undefined ? undefined : new Map(Object.entries(starts)),
      topicIds: topicIds === undefined ? undefined : new Map(Object.entries(topicIds)),
      historyStart: logged.historyStart,
      hasRecords: logged.hasRecords,
      missingFields: logged.missingFields ?? {},
      foreignKeys: logged.foreignKeys,
      endOffsets: logged.endOffsets,
      version: logged.version,
      keepsFunctions: !logged.hasCorrections,
      foldsDefaultNames: !logged.spellsDefaultNames,
      keepsInexactValues: !logged.hasExactValues,
      isReplayed: true,
    };
    try {
      options.functions.requireOverloads(overloads);
      const parsed = parseStoredStatement(logged);
      const statement = parsed?.type === "alter table" ? { ...parsed, keyRemoval: logged.keyRemoval } : parsed;
      if (statement === undefined || !isCatalogueStatement(statement))
        return new Error("the statement does not change a stream, a table, a type or a query");
      const { result, overloads: called } = options.functions.recordOverloads(() =>
        applyStatement(
          statement.type === "create source" && (connector || schema)
            ? { ...statement, ...(connector && { connector }), name: { ...statement.name, ...(schema && { schema }) } }
            : statement,
          this.#catalogue,
          options,
        ),
      );
      const names = called.filter((name) => !overloads.includes(name)).join(", ");
      const areNew = versionOf(options).logsOverloads;
      if (names !== "")
        for (const [id, { plan }] of result.catalogue.queries)
          if (plan !== this.#catalogue.queries.get(id)?.plan) this.#unloggedOverloads.set(plan, { names, areNew });
      return result;
    } catch (error) {
      return toError(error);
    }
  }

  /** Starts and stops queries to match the catalogue. */
  #follow(): void {
    const { queries, sources } = this.#catalogue;
    this.epochs.importedFrom = new Map(
      [...sources.values()].flatMap(({ topic, declaration }) =>
        declaration?.connector ? [[topic, declaration.connector]] : [],
      ),
    );
    this.epochs.sources = sources;
    this.inheritance.notify(this.#catalogue);
    this.epochs.terminatedTopics = terminatedViewTopics(this.#catalogue);
    this.terminatedViews = terminatedViewNames(this.#catalogue);
    for (const [id, running] of this.#running) {
      const query = queries.get(id);
      if (query === undefined) {
        this.#running.delete(id);
        const { into, retirement, lineage } = running.query;
        const isReplaced = retirement !== undefined && sources.has(into);
        const ending = this.#end(running, isReplaced ? this.replacements.drain(running) : undefined);
        // The versions of a view share a progress topic, which stays as long as the view does.
        for (const endedId of new Set([id, lineage?.progressQueryId ?? id]))
          if (endedId === id || versionsOfView(into, this.#catalogue).current === undefined)
            this.#cleanup.remove(
              endedId,
              running.tableSet ? ending.then(() => running.tableSet?.awaitLeft(id)) : ending,
            );
      } else if (query.plan === running.query.plan)
        running.follow(query, targetOfQuery(query, this.#catalogue) ?? running.target);
    }
    for (const [id, query] of queries) {
      const running = this.#running.get(id);
      const target = targetOfQuery(query, this.#catalogue);
      if (running?.query.plan === query.plan || target === undefined) continue;
      // The new query continues from where the old one has stopped.
      const before = running === undefined ? Promise.resolve() : this.#end(running);
      const [table] = sharedTablesOf(query);
      const set = table && this.tables.tableSetOf(table);
      const started = new RunningQuery(query, target, this.#options.environment, before, this.replacements, set);
      started.expectsOffsets = running?.expectsOffsets ?? false;
      this.#running.set(id, started);
      this.#reportUnloggedOverloads(started);
    }
    for (const { view, target } of this.#running.values())
      view?.setIndexes(sources.get(target.name)?.view?.indexes ?? []);
    this.tables.follow(this.#catalogue, [...this.#running.values()]);
  }

  #reportUnloggedOverloads({ query, problems }: RunningQuery): void {
    const { names, areNew } = this.#unloggedOverloads.get(query.plan) ?? {};
    if (names === undefined) return;
    const advice = "To keep that, create or replace the query again.";
    if (areNew) {
      const reason = `The query now calls the user-defined ${names}, unlike when it was created. ${advice}`;
      problems.note({ doing: "choosing functions", reason });
    } else
      this.#options.environment.logger.warn(
        `${query.id} calls the user-defined ${names}, but would call the built-in function on a server without it. Create or replace the query again to prevent that.`,
      );
  }

  #end(running: RunningQuery, drained?: Promise<void>): Promise<void> {
    const ending = (drained?.then(() => running.close()) ?? running.close()).finally(() =>
      this.#endings.delete(ending),
    );
    this.#endings.add(ending);
    return ending;
  }

  /** Waits for queries that still write to the topic, since they would create it again. */
  async #deleteTopic(name: string, kafka: Kafka): Promise<void> {
    await this.#cleanup.settled(endingMsMax);
    const [deleted] = await kafka.admin().topics.delete([name], { waitForQuota: "within-timeout" });
    if (deleted?.error !== undefined && deleted.error.code !== "UNKNOWN_TOPIC_OR_PARTITION") throw deleted.error;
  }
}

/** Those that can leave a group, topics or a directory behind. */
function idsOfApplications({ queries, sources }: Catalogue): Set<string> {
  const ids = new Set(queries.keys());
  for (const { stored } of [...sources.values(), ...[...queries.values()].flatMap(sharedTablesOf)])
    for (const copy of stored ? [stored, ...stored.formers.map((former) => former.stored)] : [])
      ids.add(copy.id).add(copy.set.id);
  return ids;
}
