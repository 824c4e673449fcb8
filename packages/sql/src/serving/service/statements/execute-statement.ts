/**
 * Executes any statement but a query, and returns its result as an *entity*, the JSON object of the HTTP API.
 * `validateStatements` first tries a whole text on a scratch catalogue, so that an invalid text changes nothing.
 * `executeStatement` then runs one statement, and adds its warnings.
 *
 * A *definition* (CREATE, ALTER, DROP) takes effect when it is appended to the service's log of statements. In a
 * transaction it can be *deferred*, which means that it waits for COMMIT.
 */

import { Deadline } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { type IncrementalWork, runInSlices } from "../../../common/parser/incremental-work.ts";
import { StatementError, throwAsSqlError } from "../../../common/statement-error.ts";
import { applyStatement, createPlanContext, isCatalogueStatement } from "../../../engine/catalogue/apply-statement.ts";
import { type Catalogue, findSource } from "../../../engine/catalogue/catalogue.ts";
import type { CatalogueStatement } from "../../../engine/catalogue/catalogue-statement.ts";
import { idOfSearchIndex } from "../../../engine/catalogue/search-indexes.ts";
import { splitDrop } from "../../../engine/catalogue/split-drop.ts";
import { tablesWithNewCopies } from "../../../engine/catalogue/stored-tables.ts";
import { guaranteeOf } from "../../../engine/catalogue/view-tasks.ts";
import { withCompletedReplacements } from "../../../engine/catalogue/view-versions.ts";
import { expiredRowNotices } from "../../../engine/status/deleted-history.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import type { FunctionRegistry } from "../../../language/expressions/calls/registry.ts";
import { refusingAt } from "../../../language/postgresql/expressions/evaluation.ts";
import { allNodes } from "../../../language/postgresql/parser/nodes.ts";
import {
  isDialectSetting,
  isSettingEffective,
  sessionDialectOf,
  settingValueError,
  waitTimeoutOf,
} from "../../../language/settings/settings.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { checksWrites, type DataSource, extensionOffsetsOf } from "../../../language/sources/source.ts";
import { fetchWriterSchemas } from "../../../language/sources/writer-schemas.ts";
import type { DropSource } from "../../../language/statements/change-source.ts";
import type { InsertValues } from "../../../language/statements/insert.ts";
import { insertOfValues, type WriteRows } from "../../../language/statements/postgresql/write-rows.ts";
import { printStatement } from "../../../language/statements/print-statement.ts";
import {
  applySetting,
  propertyNameOf,
  type SetProperty,
  type UnsetProperty,
} from "../../../language/statements/settings.ts";
import { isQueryStatement, type Statement } from "../../../language/statements/statement.ts";
import type { StandardSelect } from "../../../language/statements/views.ts";
import { SchemaNotReady } from "../../../storage/formats/registry/subject.ts";
import type { SelectContext } from "../../reads/select/plan-select.ts";
import { evaluateInsertedValues, insertStatementToRecord } from "../../writes/insert-values.ts";
import { type PlannedWrite, planWrite, resolveInsert } from "../../writes/plan-write.ts";
import { logWithConstraints } from "../constraints/add-constraints.ts";
import { withTableLock } from "../constraints/whole-tables.ts";
import { addPrimaryKey } from "../copy/add-primary-key.ts";
import { dropPrimaryKey } from "../copy/drop-primary-key.ts";
import { fillColumns } from "../copy/fill-columns.ts";
import type { Session, StatementChange, StatementChangeListener } from "../engine.ts";
import type { CommandStatusEntity, Entity, KsqlEntityBody } from "../entities.ts";
import { executeIntrospection, isIntrospectionStatement } from "../introspection/introspect.ts";
import type { IntrospectionContext } from "../introspection/introspection-context.ts";
import { findNewQueryWarnings, findStatementWarnings } from "../problems/warnings.ts";
import { assertSchema } from "../schemas/assert-schema.ts";
import { PreparedSelect } from "../selects/prepared-select.ts";
import type { TransientQueries } from "../selects/transient-queries.ts";
import type { ExecutedStatement } from "../service-state.ts";
import { controlSession } from "../sessions/control-session.ts";
import { deferDefinition } from "../sessions/defer-definition.ts";
import { noteDroppedKey, removesKey } from "../sessions/dropped-keys.ts";
import { executeWriteStatement } from "../sessions/empty-tables.ts";
import { applyDeferred, withPlannedCatalogue } from "../sessions/planned-catalogue.ts";
import { changeSetting, checkedSetting, requireSessionScope, showSetting } from "../sessions/session-settings.ts";
import {
  type DeferredDefinition,
  requireWritableSession,
  stateOfSession,
  transactionStatusOf,
} from "../sessions/session-state.ts";
import { logWithUndo } from "../sessions/undo-additions.ts";
import { uncancellable, type WriteContext } from "../sessions/with-lease.ts";
import { StatementFailed } from "../statement-failed.ts";
import { findDroppedViewReaders } from "../views/view-readers.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../visible-state.ts";
import { assertTopic } from "./assert-topic.ts";
import { awaitIndex } from "./await-index.ts";
import { createConnector, dropConnector } from "./change-connectors.ts";
import { withAcknowledgement } from "./inserter.ts";
import { requireNoEffect } from "./require-no-effect.ts";
import { restartSequence } from "./restart-sequence.ts";

export interface StatementContext extends IntrospectionContext, Pick<WriteContext, "defaultDialect"> {
  /** For writes. It has the whole catalogue, whereas `state` has only what the user and the session see. */
  readonly writing: WriteContext;
  readonly transientQueries: TransientQueries;
  readonly onChange?: StatementChangeListener | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Set if a COMMIT runs the statement, which has waited for it. */
  readonly isDeferred?: boolean;
  /** The results so far. */
  readonly entities: readonly Entity[];
}

/** Throws StatementError for the first invalid statement, before any is executed. */
export function* validateStatements(
  statements: readonly Statement[],
  { state, session: own, functions, transientQueries, defaultDialect, written: text }: StatementContext,
): IncrementalWork<void> {
  const { deferred = [] } = stateOfSession(own).transaction ?? {};
  // The planned catalogue is for reads, so it still has the indexes that the transaction has dropped.
  let catalogue = applyDeferred((state.committed ?? state).catalogue, deferred);
  const session = new Map(own.properties);
  let number = state.applyOptions(session).number + deferred.length;
  const apply = (statement: CatalogueStatement): void => {
    catalogue = withCompletedReplacements(
      applyStatement(statement, catalogue, { ...state.applyOptions(session), number: number++ }),
      catalogue,
    );
  };
  for (const given of statements) {
    yield;
    const statement = resolveInsert(given, catalogue);
    if (transientQueries.terminatedBy(statement) !== undefined) continue;
    if (statement.type === "set") refusingAt(statement, () => requireSessionScope(statement));
    applySetting(statement, session, defaultDialect);
    if (statement.type === "drop source")
      for (const each of splitDrop(statement, catalogue, state.applyOptions(session))) apply(each);
    else if (isCatalogueStatement(statement)) apply(statement);
    else if (statement.type === "insert values") checkInsert(statement, catalogue, functions);
    else if (statement.type === "write rows")
      yield* planWithoutRows(statement, { text, catalogue, properties: session }, functions);
    else if (statement.type === "set" && sessionDialectOf(session).hasUtilityStatements)
      refusingAt(statement, () => checkedSetting(propertyNameOf(statement), statement.value.value));
    else if (statement.type === "set") {
      const invalidReason = settingValueError(statement.name.value, statement.value.value);
      if (invalidReason !== undefined) throw new StatementError(statement, invalidReason);
    } else if (statement.type === "copy")
      throw new StatementError(
        statement,
        "COPY is not supported here. Use PostgreSQL's protocol, or samsa psql.",
        "feature_not_supported",
      );
    else if (isQueryStatement(statement) && !callsSetval(statement))
      throw new StatementError(statement, "SELECT and PRINT are queries; send them to /query or /query-stream.");
  }
}

/** A dump restores a sequence with `SELECT setval(…)`. Such a SELECT runs here, and its rows are dropped. */
const callsSetval = (statement: Statement): boolean =>
  statement.type === "standard select" &&
  allNodes(statement.query).some((node) => node.type === "call" && node.name.name === "SETVAL");

async function runSetval(
  statement: StandardSelect,
  { writing, written: text, signal = new AbortController().signal }: StatementContext,
): Promise<StatementResult> {
  const remarks: string[] = [];
  const select = await PreparedSelect.create(statement, [], { ...writing, text, allowsSetval: true });
  for await (const _ of select.run([], { signal, onNotice: (notice) => remarks.push(notice) }));
  return { ...succeeded("sequence/execute", "Done."), remarks };
}

function checkInsert(statement: InsertValues, catalogue: Catalogue, functions: FunctionRegistry): void {
  const source = findSource(statement.into, catalogue);
  const check = checksWrites(source) ? evaluateInsertedValues : insertStatementToRecord;
  try {
    check(statement, source, createPlanContext(catalogue, functions));
  } catch (error) {
    // The values are right, and only their schema is missing yet.
    if (!(error instanceof SchemaNotReady)) throw error;
  }
}

export async function executeStatement(given: Statement, context: StatementContext): Promise<Entity> {
  const statement = resolveInsert(given, context.state.catalogue);
  const statementText = `${printStatement(statement)};`;
  try {
    if (statement.type === "alter table" && !context.isDeferred)
      noteDroppedKey(statement, context.state.catalogue, context.session);
    const deferred = await tryDefer(statement, context);
    if (deferred !== undefined) return { ...deferred, statementText, warnings: [] };
    const before = context.state.catalogue;
    const {
      remarks = [],
      notices = "notices" in statement ? (statement.notices ?? []) : [],
      ...result
    } = await resultOf(statement, context);
    const found = await findStatementWarnings(statement, context, before);
    const warnings = [...notices, ...remarks, ...found].map((message) => ({ message }));
    return { ...result, statementText, warnings };
  } catch (error) {
    // An invalid statement is reported with its position in the text.
    if (error instanceof StatementError) throwAsSqlError(context.written, error);
    const reason = messageOf(error);
    throw new StatementFailed(reason, statementText, context.entities, { cause: error });
  }
}

/** Returns undefined unless the statement waits for the COMMIT of the open transaction. */
async function tryDefer(statement: Statement, context: StatementContext): Promise<StatementResult | undefined> {
  const { session, writing, transientQueries } = context;
  if (!isCatalogueStatement(statement) || transientQueries.terminatedBy(statement) !== undefined) return undefined;
  requireWritableSession(session);
  if (transactionStatusOf(session) === "I") return undefined;
  const state = context.state.committed ?? context.state;
  const own: Session = { properties: new Map(session.properties), variables: session.variables };
  const later = { ...context, state, session: own, signal: undefined, isDeferred: true };
  const run: DeferredDefinition["run"] = async (heldLocks) => {
    const done = await executeStatement(statement, { ...later, writing: { ...writing, session: own, heldLocks } });
    return done.warnings.map(({ message }) => message);
  };
  const message = await deferDefinition(statement, state, writing, run);
  return message === undefined ? undefined : succeeded(commandIdOf(statement), message);
}

/** A result without its warnings. These are made of `remarks`, and of `notices`, which replace the statement's own. */
type StatementResult = KsqlEntityBody & { readonly notices?: readonly string[]; readonly remarks?: readonly string[] };

async function resultOf(statement: Statement, context: StatementContext): Promise<StatementResult> {
  const { state, session, transientQueries } = context;
  if (state.committed && isCatalogueStatement(statement))
    return resultOf(statement, { ...context, state: state.committed });
  const transientId = transientQueries.terminatedBy(statement);
  if (transientId !== undefined) {
    transientQueries.end(transientId);
    return succeeded(`terminate/${transientId}/execute`, "Query terminated.");
  }
  if (statement.type === "drop source" && statement.others !== undefined) return dropSeveral(statement, context);
  if (isCatalogueStatement(statement)) return executeDefinition(statement, context);
  if (isIntrospectionStatement(statement)) return executeIntrospection(statement, context);
  if (session.isKept && (statement.type === "set" || statement.type === "unset"))
    return setInTransaction(statement, session);
  switch (statement.type) {
    case "insert values":
      return insertValues(statement, context);
    case "write rows":
      return writeRows(statement, context);
    case "standard select":
      return runSetval(statement, context);
    case "without effect":
      requireNoEffect(statement, state.catalogue, context.writing.user);
      if (statement.restart !== undefined && (await restartSequence(statement.restart, context)))
        return { ...succeeded("sequence/execute", "ALTER SEQUENCE"), notices: [] };
      if (statement.failure !== undefined) throw new StatementError(statement, statement.failure);
      return succeeded("statement/skip", statement.status ?? "Skipped.");
    case "session control": {
      const remarks: string[] = [];
      const tag = await controlSession(statement, context.writing, (notice) => remarks.push(notice));
      return { ...succeeded("session/execute", tag), remarks };
    }
    case "show setting":
      return { "@type": "variables", variables: [showSetting(statement, session)] };
    case "set":
      if (statement.scope === "local") {
        const remarks: string[] = [];
        changeSetting(propertyNameOf(statement), statement.value.value, {
          session,
          isLocal: true,
          notify: (each) => remarks.push(each),
        });
        return { ...succeeded("property/set", "SET"), remarks };
      }
      applySetting(statement, session.properties);
      return succeeded("property/set", settingText(statement.name.value, statement.value.value));
    case "unset":
      applySetting(statement, session.properties, context.defaultDialect);
      return succeeded("property/unset", `${statement.name.value} was reset to its default.`);
    case "define":
      session.variables.set(statement.name.name, statement.value.value);
      return succeeded("variable/define", `${statement.name.name} is '${statement.value.value}' now.`);
    case "undefine":
      session.variables.delete(statement.name.name);
      return succeeded("variable/undefine", `${statement.name.name} was removed.`);
    case "assert topic":
      return assertTopic(statement, context);
    case "assert schema":
      return assertSchema(statement, { ...context, ...state.applyOptions(session.properties).formats });
    case "create connector":
      return createConnector(statement, context.sendToConnect);
    case "drop connector":
      return dropConnector(statement, context.sendToConnect);
    default:
      throw new StatementError(statement, `${printStatement(statement)} is not supported yet.`);
  }
}

/** Logs a statement that changes the catalogue, and waits until reads can use what it has added. */
async function executeDefinition(statement: CatalogueStatement, context: StatementContext): Promise<StatementResult> {
  const before = context.state.catalogue;
  const readers = statement.type === "drop source" ? await findDroppedViewReaders(statement, context) : [];
  const done = await changeCatalogue(statement, context).catch((error: unknown) => {
    context.onChange?.(changeOf(statement, true));
    throw error;
  });
  if (done.number === -1 && "isImported" in statement && done.warnings === undefined)
    return succeeded("statement/skip", "Index unchanged");
  if (statement.type.endsWith(" index") && (done.number === -1 || done.catalogue.sources === done.before.sources))
    return { ...succeeded("statement/skip", "Skipped."), remarks: done.warnings ?? [done.message] };
  if (done.number === -1) return { "@type": "warning_entity", message: done.message, remarks: done.warnings ?? [] };
  context.onChange?.(changeOf(statement, false));
  const ofQuery =
    statement.type === "create index"
      ? await awaitNewIndex(statement, done.number, context)
      : await findNewQueryWarnings(done.queryId, context, before);
  const ofCopy = await awaitCopies(before, done.catalogue, context);
  return { ...statusOf(statement, done), remarks: [...(done.warnings ?? []), ...ofQuery, ...ofCopy, ...readers] };
}

/** SET and RESET in a transaction. The dialect must stay, because the other dialects have no COMMIT. */
function setInTransaction(statement: SetProperty | UnsetProperty, session: Session): StatementResult {
  const [name, value] = [propertyNameOf(statement), statement.type === "set" ? statement.value.value : undefined];
  if (isDialectSetting(name)) throw new StatementError(statement, "The dialect cannot change in a transaction.");
  changeSetting(name, value, { session, isLocal: statement.scope === "local" });
  return succeeded("property/set", value === undefined ? "RESET" : "SET");
}

async function dropSeveral(statement: DropSource, context: StatementContext): Promise<StatementResult> {
  const { state, session } = context;
  const [{ catalogue }, options] = [state, state.applyOptions(session.properties)];
  const drops = splitDrop(statement, catalogue, options);
  const results: StatementResult[] = [];
  for (const each of drops) results.push(await resultOf(each, context));
  const last =
    results.findLast((result) => result["@type"] === "currentStatus") ?? succeeded("statement/skip", "Skipped.");
  const remarks = results.flatMap((result) =>
    result["@type"] === "warning_entity" ? result.message : (result.remarks ?? []),
  );
  return { ...last, remarks };
}

/**
 * A change that is only this simple for an empty table locks the table first. Otherwise an open transaction could still
 * commit the first rows, which would lack a default or have the former key.
 */
async function changeCatalogue(statement: CatalogueStatement, context: StatementContext): Promise<ExecutedStatement> {
  const { state, session, writing, signal = new AbortController().signal } = context;
  const source = ownTableOf(statement, state.catalogue);
  if (source?.kind !== "TABLE") return logChange(statement, context);
  if (statement.type === "alter table" && !context.isDeferred && removesKey(statement, state.catalogue, session))
    return dropPrimaryKey(statement, { ...writing, signal, source }, state.applyOptions(session.properties), (own) =>
      state.change(own, session.properties),
    );
  const outcome = applyStatement(statement, state.catalogue, state.applyOptions(session.properties));
  const dependsOnRows = outcome.emptyTopic ?? outcome.rekeyedTable ?? outcome.addedColumns?.notices[0];
  if (dependsOnRows === undefined || (await hasRecords(writing.kafka, source.topic)))
    return logChange(statement, context);
  return withTableLock({ ...writing, signal, source }, (heldLocks) =>
    logChange(statement, { ...context, writing: { ...writing, heldLocks } }),
  );
}

/** Returns the stream or table that the statement changes, if that owns its topic. */
function ownTableOf(statement: CatalogueStatement, { sources }: Catalogue): DataSource | undefined {
  const isOfTable = statement.type === "alter table" || (statement.type === "create source" && statement.isReplacing);
  const source = isOfTable ? sources.get(statement.name.name) : undefined;
  return source?.ownsTopic ? source : undefined;
}

/**
 * Logs the statement, and first rewrites the rows of a table that gets a key or a generated column. It waits until a
 * view is replaced, so that the next statement finds the new columns.
 */
async function logChange(
  statement: CatalogueStatement,
  { state, session: { properties }, signal, writing, onChange }: StatementContext,
): Promise<ExecutedStatement> {
  const checking = { ...writing, signal: signal ?? new AbortController().signal };
  const undo = async (own: CatalogueStatement, ofUndo: ReadonlyMap<string, string>): Promise<void> => {
    await state.change(own, ofUndo);
    onChange?.(changeOf(own, false));
  };
  const log = (): Promise<ExecutedStatement> =>
    logWithConstraints(statement, checking, () =>
      logWithUndo(statement, { ...writing, change: undo }, () => state.change(statement, properties)),
    );
  const source = ownTableOf(statement, state.catalogue);
  if (source !== undefined) {
    const nextOf = ({ sources }: Catalogue): DataSource => sources.get(source.name) as DataSource;
    const apply = (isUsed: boolean) =>
      applyStatement(statement, state.catalogue, { ...state.applyOptions(properties), hasRecords: isUsed });
    const first = apply(false);
    const isMigrated = first.emptyTopic !== undefined && (await hasRecords(writing.kafka, first.emptyTopic));
    const { catalogue, rekeyedTable, addedColumns } = isMigrated ? apply(true) : first;
    const access = { ...checking, source };
    if (rekeyedTable !== undefined)
      return addPrimaryKey(statement, nextOf(catalogue), { ...access, source: rekeyedTable }, log);
    if (addedColumns?.filledColumns.length)
      return fillColumns(addedColumns.filledColumns, nextOf(catalogue), access, log);
  }
  const done = await log();
  const query = done.catalogue.queries.get(done.queryId ?? "");
  if (query?.replacement === undefined || state.replacements === undefined) return done;
  const last = await state.replacements.awaitEnd(query, waitTimeoutOf(properties, Number.POSITIVE_INFINITY), signal);
  return { ...done, catalogue: state.catalogue, number: last };
}

/** Returns a notice if the wait has timed out. An import does not wait for its search indexes, as in `awaitSources`. */
async function awaitNewIndex(
  { searched, isImported }: Statement & { readonly type: "create index" },
  number: number,
  { state, session, world, signal, writing }: StatementContext,
): Promise<string[]> {
  if (searched && isImported) return [];
  const id = searched ? idOfSearchIndex(number) : number;
  const deadline = new Deadline(world.clock, waitTimeoutOf(session.properties), signal);
  const queries = () => [...state.queries.values(), ...(state.tables?.copies.values() ?? [])];
  if (await awaitIndex(id, queries, deadline, writing.forwardQuery)) return [];
  return ["The index is still being built. Reads use it when it is complete."];
}

/** A statement that gives a table a new copy or new columns returns when reads can have its columns, or else with a notice. */
async function awaitCopies(
  before: Catalogue,
  after: Catalogue,
  { state, session, world, signal }: StatementContext,
): Promise<string[]> {
  const deadline = new Deadline(world.clock, waitTimeoutOf(session.properties), signal);
  const changed = tablesWithNewCopies(before, after).filter(
    (table) =>
      before.sources.has(table.name) && extensionOffsetsOf(table, state.tables?.copyOf(table)?.target) === undefined,
  );
  const widened = [...after.sources.values()].filter(
    ({ name, stored }) =>
      stored?.addedColumns && stored.addedColumns !== before.sources.get(name)?.stored?.addedColumns,
  );
  const notices = await Promise.all(
    [...changed, ...widened].map(({ name }) => state.tables?.awaitCopy(name, deadline)),
  );
  return [...expiredRowNotices(before, after), ...notices.filter((notice) => notice !== undefined)];
}

function settingText(name: string, value: string): string {
  const text = `${name} is ${value} now.`;
  return isSettingEffective(name) ? text : `${text} It has no effect here.`;
}

async function insertValues(statement: InsertValues, context: StatementContext): Promise<StatementResult> {
  const { state, functions, writing } = context;
  const planContext = () => createPlanContext(state.catalogue, functions);
  const source = findSource(statement.into, state.catalogue);
  const inserted = succeeded(`insert/${statement.into.name}/create`, "Row inserted.");
  if (checksWrites(source)) {
    const { given, losses } = evaluateInsertedValues(statement, source, planContext());
    const written = await writeRows(insertOfValues(statement.into, [given]), context);
    return { ...inserted, remarks: [...losses, ...(written.remarks ?? [])] };
  }
  await fetchWriterSchemas(source);
  const { key, value, timestamp, losses } = insertStatementToRecord(statement, source, planContext());
  const producer = withAcknowledgement(writing.producer, writing.state.commits);
  await producer.send(source.topic, { key, value, ...(timestamp === undefined ? {} : { timestamp }) });
  return { ...inserted, remarks: losses };
}

function planWithoutRows(
  statement: WriteRows,
  context: Omit<SelectContext, "plan">,
  functions: FunctionRegistry,
  nowMs?: number,
): IncrementalWork<PlannedWrite> {
  const [returned] = statement.returning ?? [];
  if (returned !== undefined)
    throw new StatementError(returned, "RETURNING is only supported over PostgreSQL's protocol.");
  const plan = { ...createPlanContext(context.catalogue, functions, postgresqlVersion), nowMs };
  return planWrite(statement, { ...context, plan });
}

/** The message is PostgreSQL's command tag. */
async function writeRows(
  statement: WriteRows,
  { written, state, session, functions, writing }: StatementContext,
): Promise<StatementResult> {
  const startMs = stateOfSession(session).transaction?.startMs;
  const planWith = ({ catalogue }: CatalogueAndQueries): Promise<PlannedWrite> =>
    runInSlices(
      planWithoutRows(statement, { text: written, catalogue, properties: session.properties }, functions, startMs),
      writing.world.clock,
    );
  const plan = await planWith(state);
  const { user, state: newest } = writing;
  const remarks: string[] = [];
  const { tag } = await executeWriteStatement(statement, plan, {
    ...uncancellable(writing),
    onNotice: (notice) => remarks.push(notice),
    planAgain: async () => planWith(withPlannedCatalogue(await stateVisibleToUser(newest, user), session)),
  });
  return { ...succeeded(`${statement.action.command.toLowerCase()}/${plan.source.name}/execute`, tag), remarks };
}

function succeeded(commandId: string, message: string, queryId?: string, number = -1): CommandStatusEntity {
  return {
    "@type": "currentStatus",
    commandId,
    commandStatus: { status: "SUCCESS", message, queryId: queryId ?? null },
    commandSequenceNumber: number,
  };
}

function statusOf(
  statement: CatalogueStatement,
  { message, queryId, number, catalogue }: ExecutedStatement,
): CommandStatusEntity {
  const target = catalogue.sources.get(catalogue.queries.get(queryId ?? "")?.into ?? "");
  return {
    ...succeeded(commandIdOf(statement), message, queryId, number),
    ...(statement.type === "create view" && target && { guarantee: guaranteeOf(target, catalogue) }),
  };
}

function changeOf(statement: CatalogueStatement, hasFailed: boolean): StatementChange {
  return { commandId: commandIdOf(statement), statementText: `${printStatement(statement)};`, hasFailed };
}

/** ksqlDB's name of a statement: the kind of its object, the object and the action, as in `stream/ORDERS/create`. */
function commandIdOf(statement: CatalogueStatement): string {
  const [action] = statement.type.split(" ");
  switch (statement.type) {
    case "create source":
    case "alter source":
    case "alter table":
    case "drop source":
      return `${statement.kind.toLowerCase()}/${statement.name.name}/${action}`;
    case "create type":
    case "alter type":
    case "drop type":
      return `type/${statement.name.name}/${action}`;
    case "create view":
    case "create plain view":
      return `table/${statement.name.name}/create`;
    case "refresh view":
      return `table/${statement.name.name}/execute`;
    case "create index":
      return `index/${statement.name?.name ?? statement.on.name}/create`;
    case "alter index":
      return `index/${statement.name.name}/alter`;
    case "drop index":
      return `index/${statement.names[0]?.name}/drop`;
    case "insert select":
      return `stream/${statement.into.name}/create`;
    case "control query":
      return `${statement.action.toLowerCase()}/${statement.query === "ALL" ? "all" : statement.query.name}/execute`;
  }
}
