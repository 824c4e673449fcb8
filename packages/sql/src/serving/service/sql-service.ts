/**
 * A server of a service: executes statements and runs queries.
 *
 *     statement ─▶ checked against the catalogue ─▶ log/ ─▶ replayed by each server ─▶ queries start and end
 *
 * - `statements/` and `selects/` execute statements, and start, prepare and list queries. `copy/` executes COPY.
 * - `sessions/` has the transaction and the settings of a session, and the statements of drivers besides SELECT.
 * - `views/` and `topics/` do what creating, replacing and dropping need besides the catalogue.
 * - `schemas/` infers formats and columns, imports a connector's tables, checks columns, and registers schemas.
 * - `introspection/` answers SHOW, DESCRIBE and EXPLAIN, and `problems/` finds warnings and the problems of queries.
 * - `apply/` makes the service equal to a file of statements. It plans the changes on a copy of the catalogue.
 */

import type { SourceFault } from "@samsa/client/internals";
import { foregroundSliceMs, TimeSlice, withLineFeeds } from "@samsa/env";
import type { ProblemSource } from "@samsa/health/problems";
import { runInSlices, wrapWork } from "../../common/parser/incremental-work.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import { StatementError, throwAsSqlError, withSqlErrors } from "../../common/statement-error.ts";
import { type SqlType, varcharType } from "../../common/values/sql-type.ts";
import { createPlanContext } from "../../engine/catalogue/apply-statement.ts";
import type { Catalogue } from "../../engine/catalogue/catalogue.ts";
import { QueryErrorLog } from "../../engine/running/query-error-log.ts";
import { replaceTypeLookup } from "../../engine/system-catalog/type-lookup.ts";
import { fetchNewestRecords } from "../../engine/topics/newest-records.ts";
import { requirePermissions } from "../../engine/users/require-permissions.ts";
import type { AuthenticatedUser } from "../../engine/users/user.ts";
import { createUserProducer } from "../../engine/users/user-producer.ts";
import type { SelectStatement } from "../../language/ksqldb/parser/select.ts";
import {
  dialectNameOf,
  dialectSetting,
  isFreshRead,
  isVariableSubstitutionEnabled,
  sessionDialectOf,
  skipsBadRecords,
} from "../../language/settings/settings.ts";
import { dialectOf } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { isTransactionEnd } from "../../language/statements/postgresql/session-control.ts";
import { printStatement } from "../../language/statements/print-statement.ts";
import type { PrintStatement } from "../../language/statements/print-topic.ts";
import { type ParseOptions, parseStatementsInSlices } from "../../language/statements/read-statements.ts";
import { applySetting } from "../../language/statements/settings.ts";
import type { Statement } from "../../language/statements/statement.ts";
import { printTopic } from "../reads/print-topic.ts";
import { isForwardedRequest, type QueryForwarder } from "../reads/pull/forward-query.ts";
import { chooseDialect, type PlannedStandardSelect, sessionPlanContext } from "../reads/select/plan-select.ts";
import { awaitSwitches } from "../reads/select/replaced-views.ts";
import { pendingColumnsOf } from "../reads/views/table-columns.ts";
import { decodeLeaseRequest, leaseRequestProperty } from "../writes/lease-messages.ts";
import { applyStatements } from "./apply/apply-statements.ts";
import type { ApplyEvent } from "./apply/changes.ts";
import { withMergedAlterations, withoutPsqlLines } from "./apply/dumped-schema.ts";
import { awaitViewOrSink } from "./await-sources.ts";
import { prepareExport } from "./copy/prepare-export.ts";
import { prepareLoad } from "./copy/prepare-load.ts";
import type { SqlServiceDependencies } from "./dependencies.ts";
import type {
  ApplyRequest,
  PreparedStatement,
  PrintResult,
  QueryResult,
  Session,
  SqlEngine,
  StatementChangeListener,
  WaitLimits,
} from "./engine.ts";
import type { Entity } from "./entities.ts";
import type { ServiceHost } from "./problems/problem-reports.ts";
import { createQueryProblemSource, findReadWarnings } from "./problems/query-problems.ts";
import { createResultCheck } from "./problems/wrong-results.ts";
import { declareConnectorTables } from "./schemas/connector-tables.ts";
import { inferSourceColumns } from "./schemas/infer-source.ts";
import { LiveQueries } from "./selects/live-queries.ts";
import { liveReportProperty } from "./selects/live-reports.ts";
import { PreparedSelect } from "./selects/prepared-select.ts";
import { type SelectOptions, startSelect, startStandardSelect } from "./selects/start-select.ts";
import { TransientQueries, type TransientQuery } from "./selects/transient-queries.ts";
import type { SqlServiceState } from "./service-state.ts";
import { ownRowsOptions } from "./sessions/own-writes.ts";
import { withPlannedCatalogue } from "./sessions/planned-catalogue.ts";
import { prepareCommand } from "./sessions/prepare-command.ts";
import { failingAtErrors } from "./sessions/row-error-log.ts";
import { checkedSetting } from "./sessions/session-settings.ts";
import { endSession, requireUsableSession, transactionStatusOf } from "./sessions/session-state.ts";
import { queryInTransaction } from "./sessions/transaction-query.ts";
import {
  groupTransactions,
  isImplied,
  retryTransaction,
  type Written,
  withWholeTransactions,
} from "./sessions/whole-transactions.ts";
import { BatchedInserts } from "./statements/batched-inserts.ts";
import type { ConnectRequestSender } from "./statements/connect-api.ts";
import { executeStatement, type StatementContext, validateStatements } from "./statements/execute-statement.ts";
import { createRowInserter, type ListInserter, withAcknowledgement } from "./statements/inserter.ts";
import { substituteVariables } from "./variables.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "./visible-state.ts";

export class SqlService implements SqlEngine {
  readonly serviceId: string;
  readonly clusterId: string;
  readonly live: LiveQueries;
  readonly #parts: SqlServiceDependencies;
  readonly #transientQueries = new TransientQueries();

  constructor(parts: SqlServiceDependencies) {
    this.#parts = parts;
    this.serviceId = parts.serviceId;
    this.clusterId = parts.clusterId;
    this.live = new LiveQueries(parts);
  }

  async execute(text: string, session: Session, onChange?: StatementChangeListener): Promise<readonly Entity[]> {
    return this.executeWritten(await this.#parse(text, session), session, onChange);
  }

  /** A transaction ends with the text unless the session `isKept`, because the caller may never send another. */
  async executeWritten(
    written: Written,
    session: Session,
    onChange?: StatementChangeListener,
  ): Promise<readonly Entity[]> {
    if (session.isKept) {
      if (!written.statements.slice(0, 1).some(isTransactionEnd)) requireUsableSession(session);
      return this.#execute(written, session, onChange);
    }
    try {
      const statements = withWholeTransactions(written, session.properties, this.#parts.defaultDialect);
      return await this.#execute({ ...written, statements }, session, onChange);
    } finally {
      await endSession(session);
    }
  }

  async #execute(
    { text, tokens, statements: given }: Written,
    session: Session,
    onChange?: StatementChangeListener,
    signal?: AbortSignal,
  ): Promise<readonly Entity[]> {
    const entities: Entity[] = [];
    const state = withPlannedCatalogue(await this.#visibleState(), session);
    const statements = await this.#withInferredColumns(given, state, session).catch((error: unknown) =>
      throwAsSqlError(text, error),
    );
    const context: StatementContext = { ...this.#contextOf(text, state, session), tokens, entities, onChange, signal };
    const { clock } = this.#parts.world;
    const validation = wrapWork(validateStatements(statements, context), (resume) => withSqlErrors(text, resume));
    await runInSlices(validation, clock);
    const slice = new TimeSlice(clock, foregroundSliceMs);
    for (const group of groupTransactions(statements)) {
      const { length } = entities;
      await retryTransaction(group, context.writing, async () => {
        entities.length = length;
        for (const statement of group) {
          if (slice.isOver) await slice.pause();
          const entity = await executeStatement(statement, context);
          if (!isImplied(statement) || entity.warnings.length > 0) entities.push(entity);
        }
      });
    }
    if (given.some(({ type }) => type === "import schema")) this.#parts.firstImport.state = "not awaited";
    return entities;
  }

  async *apply(given: string, session: Session, request: ApplyRequest): AsyncGenerator<ApplyEvent> {
    if (dialectNameOf(session.properties) === undefined) session.properties.set(dialectSetting, "postgresql");
    const { text, statements } = await this.#parse(withoutPsqlLines(withLineFeeds(given)), session);
    const state = await this.#visibleState();
    try {
      yield* applyStatements(withMergedAlterations(statements), {
        ...this.#contextOf(text, state, session),
        ...request,
        principal: this.#parts.user?.principal,
        epochs: this.#parts.state.epochs,
        infer: ({ statement, properties }) => this.#withInferredColumns([statement], state, { ...session, properties }),
      });
    } catch (error) {
      throwAsSqlError(text, error);
    }
  }

  async query(
    text: string,
    session: Session,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<QueryResult | PrintResult> {
    const liveReport = session.properties.get(liveReportProperty);
    if (liveReport !== undefined) return this.live.reports.serve(liveReport);
    if (transactionStatusOf(session) !== "I")
      return queryInTransaction(await this.prepare((await this.#parse(text, session)).text, session), signal);
    const forwardedWrite = session.properties.get(leaseRequestProperty);
    if (forwardedWrite === undefined) return this.runQuery(await this.#parse(text, session), session, signal);
    const rows = this.#parts.writer.served.serve(decodeLeaseRequest(forwardedWrite), this.#parts, signal);
    const columns = [{ name: "reply", type: varcharType, isKey: false }];
    return { type: "rows", kind: "pull", queryId: "write", columns, isTable: false, rows };
  }

  async prepare(
    given: string,
    session: Session,
    parameterTypes: readonly (SqlType | undefined)[] = [],
  ): Promise<PreparedStatement> {
    const text = replaceTypeLookup(given);
    const [statement, second] = await parseStatementsInSlices(text, this.#parts.world.clock, { dialect: "postgresql" });
    if (statement === undefined || second !== undefined)
      throw new SqlError(text, 0, "exactly one statement can be prepared");
    if (!isTransactionEnd(statement)) requireUsableSession(session);
    const context = { ...this.#parts, session, text };
    if (statement.type === "standard select")
      return PreparedSelect.create(statement, parameterTypes, { ...context, allowsSetval: true });
    if (statement.type === "copy")
      return statement.rows.direction === "out"
        ? prepareExport(statement, statement.rows.query, context)
        : prepareLoad(statement, statement.rows, context);
    return prepareCommand(statement, parameterTypes, {
      ...context,
      execute: ({ onChange, signal }) => this.#execute({ text, statements: [statement] }, session, onChange, signal),
    });
  }

  /** Runs one SELECT or PRINT. Rejects with an SqlError if it is invalid. */
  async runQuery(written: Written, session: Session, signal: AbortSignal): Promise<QueryResult | PrintResult> {
    const { text, tokens, statements } = written;
    const [statement, second] = statements;
    const state = await this.#visibleState();
    if (second === undefined && (statement?.type === "select" || statement?.type === "standard select")) {
      const { user, functions } = this.#parts;
      const { catalogue } = state;
      const context = {
        text,
        tokens,
        catalogue,
        principal: user?.principal,
        properties: session.properties,
        plan: {
          ...sessionPlanContext(catalogue, functions, session.properties),
          isPendingColumn: pendingColumnsOf(this.#parts.state.epochs, session.properties, statement.emit === undefined),
          showsScales: sessionDialectOf(session.properties).hasExactTypes,
        },
      };
      if (user !== undefined && statement.type === "select")
        await requirePermissions(user, { reads: sourcesOf(statement, catalogue).map(({ topic }) => topic) });
      const select = withSqlErrors(text, () => chooseDialect(statement, context));
      if (user !== undefined && "root" in select)
        await requirePermissions(user, { reads: select.sources.map(({ topic }) => topic) });
      if ("root" in select && (await awaitSwitches(select, this.#parts.state, session.properties, signal)))
        return this.runQuery(written, session, signal);
      return withSqlErrors(text, () => this.#select(select, { state, session, signal, text }));
    }
    const topics = statement?.type === "print topic" ? await this.#parts.kafka.admin().topics.list() : [];
    return withSqlErrors(text, () => {
      if (statement === undefined)
        throw new StatementError({ at: { start: 0, end: 0 } }, "The text contains no statement.");
      if (second !== undefined) throw new StatementError(second, "Only one query is allowed at a time.");
      if (statement.type === "write rows" && statement.action.command === "SELECT")
        throw new StatementError(
          statement,
          "FOR UPDATE needs a transaction of samsa psql, or PostgreSQL's protocol.",
          "feature_not_supported",
        );
      if (statement.type !== "print topic")
        throw new StatementError(statement, "This statement is not a query. Only SELECT and PRINT return rows.");
      const names = topics.map(({ name }) => name);
      return this.#print(statement, names, state, signal);
    });
  }

  /**
   * Returns the same service for an authenticated user. `forwardQuery` and `sendToConnect` send requests to other servers and
   * to the Connect worker with the user's credentials.
   */
  as(user: AuthenticatedUser, forwardQuery: QueryForwarder, sendToConnect?: ConnectRequestSender): SqlService {
    const { kafka } = user;
    return new SqlService({
      ...this.#parts,
      kafka,
      producer: createUserProducer(user),
      forwardQuery,
      sendToConnect,
      user,
    });
  }

  get problems(): ProblemSource {
    return createQueryProblemSource(() => this.#visibleState(), this.#parts.user, this.#parts.expiringTables);
  }

  /** Lets `samsa health` see the problems of a server that no node runs. */
  reportProblems(host: ServiceHost): void {
    const { state } = this.#parts;
    state.reportProblems(
      createQueryProblemSource(async () => state, undefined),
      host,
    );
  }

  /** For the metrics: the copies of the stored tables, by their ids. */
  get tableCopies(): SqlServiceState["tables"]["copies"] {
    return this.#parts.state.tables.copies;
  }

  get ksqldbSources(): ReadonlySet<string> {
    return this.#parts.state.ksqldbSources;
  }

  get runningQueries(): SqlServiceState["queries"] {
    return this.#parts.state.queries;
  }

  wait(name: string, limits: WaitLimits): Promise<readonly string[]> {
    return awaitViewOrSink(name, limits, this.#parts);
  }

  closeQuery(queryId: string): boolean {
    return this.#transientQueries.end(queryId);
  }

  async inserter(target: string): Promise<ListInserter> {
    const { producer, world, logger, functions } = this.#parts;
    const { note: log } = new QueryErrorLog("INSERT", { clock: world.clock, logger });
    return createRowInserter(target, {
      state: await this.#visibleState(),
      producer: withAcknowledgement(producer, this.#parts.state.commits),
      log,
      functions,
      openBatches: (table, report) => new BatchedInserts(table, this.#parts, report),
    });
  }

  caughtUp(commandSequenceNumber: number): Promise<void> {
    return this.#parts.state.caughtUp(commandSequenceNumber);
  }

  /** For a user, ends only the user's queries, since the service and the client belong to the caller. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#transientQueries.endAll();
    this.live.close();
    if (this.#parts.user !== undefined) return;
    this.#parts.writer.tables.close();
    await this.#parts.state.close();
    await this.#parts.stateLock?.release();
    await this.#parts.kafka.close();
  }

  /** Gives a session without a dialect that of the server. Returns how its next text is parsed. */
  resolveDialect({ properties }: Session): ParseOptions {
    const { defaultDialect } = this.#parts;
    if (defaultDialect !== undefined && dialectNameOf(properties) === undefined)
      properties.set(dialectSetting, defaultDialect);
    const dialect = dialectNameOf(properties);
    // An unknown name would give ksqlDB's results.
    if (dialect !== undefined) checkedSetting(dialectSetting, dialect);
    return { dialect, defaultDialect };
  }

  async #parse(given: string, session: Session): Promise<Written> {
    const options = this.resolveDialect(session);
    const text = isVariableSubstitutionEnabled(session.properties)
      ? substituteVariables(given, session.variables, options)
      : given;
    return { text, statements: await parseStatementsInSlices(text, this.#parts.world.clock, options) };
  }

  /** Completes each CREATE and expands each import. A SET before a statement applies to it. */
  async #withInferredColumns(
    given: readonly Statement[],
    state: CatalogueAndQueries,
    session: Session,
  ): Promise<Statement[]> {
    const properties = new Map(session.properties);
    const recordsOf = (topic: string) => fetchNewestRecords(this.#parts.kafka, topic);
    const { sendToConnect, kafka, world } = this.#parts;
    const ofConnectors = { sendToConnect, clock: world.clock, listTopics: () => kafka.admin().topics.list() };
    const sources = new Map(state.catalogue.sources);
    const catalogue = { ...state.catalogue, sources };
    const statements: Statement[] = [];
    const slice = new TimeSlice(world.clock, foregroundSliceMs);
    for (const statement of given) {
      if (slice.isOver) await slice.pause();
      applySetting(statement, properties, this.#parts.defaultDialect);
      const applyOptions = state.applyOptions(properties);
      const { formats, version } = applyOptions;
      const context = { catalogue, formats, version, recordsOf };
      if (dialectOf(context).hasStandardDdl && statement.type === "drop source")
        for (const { name } of [statement.name, ...(statement.others ?? [])]) sources.delete(name);
      const declared = dialectOf(context).hasStandardDdl
        ? await declareConnectorTables(statement, { ...ofConnectors, catalogue, applyOptions })
        : [statement];
      for (const each of declared) statements.push(await inferSourceColumns(each, context));
    }
    return statements;
  }

  #contextOf(text: string, state: CatalogueAndQueries, session: Session): StatementContext {
    return {
      ...this.#parts,
      state,
      session,
      written: text,
      entities: [],
      transientQueries: this.#transientQueries,
      countLiveQueries: (source) => this.live.reports.countOf(source),
      writing: { ...this.#parts, session },
    };
  }

  #visibleState(): Promise<CatalogueAndQueries> {
    return stateVisibleToUser(this.#parts.state, this.#parts.user);
  }

  #select(select: SelectStatement | PlannedStandardSelect, { state, session, signal, text }: Selecting): QueryResult {
    const { properties } = session;
    const { kafka, functions, logger, world } = this.#parts;
    const statement = "root" in select ? select.statement : select;
    const kind = statement.emit === undefined ? "pull" : "push";
    const query = this.#newQuery(statement, kind === "pull" ? "query" : "transient");
    const problems = new QueryErrorLog(query.id, { clock: world.clock, logger });
    const isStrict = sessionDialectOf(properties).hasStrictReads;
    const isFresh = kind === "pull" && isFreshRead(properties);
    const warn = (sources: readonly DataSource[], faults?: readonly SourceFault[]): void => {
      const { epochs } = this.#parts.state;
      for (const error of findReadWarnings(sources, state, epochs, faults, { withRows: isStrict }))
        problems.inherit(error);
    };
    if ("root" in select && !isFresh) warn(select.sources);
    const memory = this.#parts.memory.openAccount();
    const isForwarded = isForwardedRequest(properties);
    const options: SelectOptions = {
      kafka,
      properties,
      memory,
      isForwarded,
      clock: world.clock,
      signal: AbortSignal.any([signal, query.ending.signal]),
      log: isStrict ? failingAtErrors(problems.note, () => skipsBadRecords(properties)) : problems.note,
      checkResult: isForwarded
        ? undefined
        : createResultCheck("root" in select ? select.sources : sourcesOf(select, state.catalogue), this.#parts),
      onFresh: warn,
      queries: state.queries,
      epochs: this.#parts.state.epochs,
      commits: kind === "pull" && !isForwarded ? this.#parts.state.commits : undefined,
      extendedReads: kind === "pull" ? () => ownRowsOptions({ ...this.#parts, session }, "all tables") : undefined,
      forwardQuery: isForwarded ? undefined : this.#parts.forwardQuery,
    };
    const { rows, ...result } =
      "root" in select
        ? startStandardSelect(select, options, (own) => this.live.changesOf(select, text, state, own))
        : startSelect(select, createPlanContext(state.catalogue, functions), options);
    return {
      type: "rows",
      kind,
      queryId: query.id,
      ...result,
      rows: this.#transientQueries.follow(query, rows, memory),
      problems,
    };
  }

  #print(
    print: PrintStatement,
    topics: readonly string[],
    state: CatalogueAndQueries,
    signal: AbortSignal,
  ): PrintResult {
    const query = this.#newQuery(print, "print");
    const until = AbortSignal.any([signal, query.ending.signal]);
    const { kafka } = this.#parts;
    const { registry } = state.applyOptions(new Map()).formats;
    const memory = this.#parts.memory.openAccount();
    const lines = printTopic(print, topics, { kafka, registry, signal: until, memory });
    return { type: "lines", queryId: query.id, lines: this.#transientQueries.follow(query, lines, memory) };
  }

  #newQuery(statement: Statement, prefix: "query" | "transient" | "print"): TransientQuery {
    return {
      id: `${prefix}_${this.#parts.world.random.bytes(8).toString("hex")}`,
      statementText: `${printStatement(statement)};`,
      isPush: prefix !== "query",
      ending: new AbortController(),
    };
  }
}

interface Selecting {
  readonly text: string;
  readonly state: CatalogueAndQueries;
  readonly session: Session;
  readonly signal: AbortSignal;
}

function sourcesOf({ from, joins }: SelectStatement, { sources }: Catalogue): DataSource[] {
  return [from, ...joins.map(({ source }) => source)].flatMap(({ name }) => sources.get(name.name) ?? []);
}
