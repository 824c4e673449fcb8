/**
 * `samsa sql apply`: creates, replaces and drops objects until the service equals a file of CREATE statements:
 *
 *     source connectors ─▶ columns of tables ─▶ plan ─▶ its steps ─▶ the views catch up ─▶ sink connectors ─▶ drops
 *
 * A statement is *completed* when it has the columns and formats that the file leaves to inference. A *step* here is
 * one statement of the plan. Nothing is kept about a run. One that was interrupted is continued by the next.
 */

import { Deadline } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { SqlError } from "../../../common/parser/sql-error.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { withSource } from "../../../engine/catalogue/catalogue.ts";
import { formerCopyWarnings } from "../../../engine/catalogue/view-sharing.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import { type CreateConnector, configOf, resolveConnectorName } from "../../../language/statements/connectors.ts";
import { RepeatedNotices } from "../../../language/statements/postgresql/repeated-notices.ts";
import { applySetting } from "../../../language/statements/settings.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { awaitFresh, type FreshContext } from "../../reads/views/fresh-reads.ts";
import type { ApplyRequest } from "../engine.ts";
import { declareConnectorTables } from "../schemas/connector-tables.ts";
import { ConnectApi } from "../statements/connect-api.ts";
import { executeStatement, type StatementContext } from "../statements/execute-statement.ts";
import { requireNoEffect } from "../statements/require-no-effect.ts";
import type { ApplyEvent } from "./changes.ts";
import { changeOf, type InSession, isCreate, readDeclarations, withType } from "./declarations.ts";
import { openMigrationsOf } from "./declared-migrations.ts";
import { listsValues, withEarlierParts } from "./declared-sources.ts";
import { planChanges, type Step } from "./plan-changes.ts";
import { reportProgress } from "./progress.ts";

export type ApplyContext = StatementContext &
  ApplyRequest & {
    readonly principal: string | undefined;
    readonly epochs: FreshContext["epochs"];
    /** Expands an import, and adds the columns and formats that a CREATE leaves out. */
    readonly infer: (each: InSession) => Promise<Statement[]>;
  };

export async function* applyStatements(
  statements: readonly Statement[],
  context: ApplyContext,
): AsyncGenerator<ApplyEvent> {
  const properties = new Map(context.session.properties);
  for (const statement of statements) applySetting(statement, properties, context.defaultDialect);
  const notices = new RepeatedNotices();
  for await (const event of applyAll(statements, context))
    if (!("warning" in event && notices.shouldSkip(event.warning, properties))) yield event;
}

async function* applyAll(statements: readonly Statement[], context: ApplyContext): AsyncGenerator<ApplyEvent> {
  const { state, dryRun, drop } = context;
  const all = readDeclarations(statements, context.session.properties, context.defaultDialect);
  if (drop && all.length === 0) throw new Error("The text declares nothing, so it would drop everything.");
  const { SOURCE: sources = [], SINK: sinks = [] } = Object.groupBy(
    await findChangedConnectors(all, context),
    ({ statement }) => statement.kind,
  );
  yield* configureConnectors(sources, context);
  let steps: Step[];
  let completed: InSession[] = [];
  try {
    completed = await completeAll(all, context);
    requirePreparedDatabases(completed);
    // A table that the import has left out can explain an error of the plan.
    for (const { statement } of completed)
      if ("notices" in statement) yield* (statement.notices ?? []).map((warning) => ({ warning }));
    steps = planSteps(completed, context);
  } catch (error) {
    const needsDatabase = ({ statement }: InSession): boolean =>
      statement.type === "import schema" || (statement.type === "create source" && statement.columns.length === 0);
    if (!(dryRun && sources.length > 0 && all.some(needsDatabase) && error instanceof StatementError)) throw error;
    yield { warning: `Tables and views can only be checked once their connector runs: ${messageOf(error)}` };
    for (const { statement } of all.filter(isCreate))
      if (/source|view/.test(statement.type) && !state.catalogue.sources.has(statement.name.name))
        yield { change: changeOf("create", statement) };
    steps = [];
  }
  requireFreeNames(steps, context);
  for (const { statement } of withType("without effect", all))
    requireNoEffect(statement, state.catalogue, context.writing.user);
  const before = state.catalogue;
  // A view is only dropped when those that take its place have their rows and their sinks.
  const drops = steps.splice(lastDropsAt(steps));
  const planAgain = async (): Promise<Step[]> => planSteps(await completeAll(all, context), context);
  yield* runSteps(steps, context, () => planAgain().then((again) => again.slice(0, lastDropsAt(again))));
  if (!dryRun) await rememberConnectors(completed, context);
  // A table whose change the import has refused may never get its first rows, and the refusal is reported below.
  const isRefused = withType("without effect", completed).some(({ statement }) => statement.failure !== undefined);
  if (!dryRun) yield* awaitTables(isRefused ? steps : completed, context);
  if (!dryRun) yield* awaitViews(all, steps, context);
  yield* configureConnectors(sinks, context);
  yield* runSteps(drops, context, planAgain);
  yield* formerCopyWarnings(before, state.catalogue).map((warning) => ({ warning }));
  for (const { statement } of withType("without effect", completed)) {
    const failure = statement.failure ?? statement.missingTables;
    if (failure !== undefined) throw new StatementError(statement, failure);
  }
}

/** It runs before the plan, because a table that is replaced from an outdated topic would have NULL in new columns. */
function requirePreparedDatabases(completed: readonly InSession[]): void {
  for (const { statement } of withType("without effect", completed))
    if (statement.unprepared !== undefined) throw new StatementError(statement, statement.unprepared);
}

/** The plan cannot see the tables of others, so it would otherwise fail after a part of its steps. */
function requireFreeNames(steps: readonly Step[], { state }: ApplyContext): void {
  for (const { statement, change } of steps)
    if (
      (statement.type === "create source" || statement.type === "create view") &&
      state.isNameHidden?.(statement.name.name)
    )
      throw new StatementError(
        statement.name,
        `The name ${change.name} already exists, and belongs to another application or user. Choose another name, or import the tables INTO a schema of their own. No table was changed.`,
      );
}

const lastDropsAt = (steps: readonly Step[]): number =>
  steps.findLastIndex(({ change }) => change.action !== "drop") + 1;

function planSteps(completed: readonly InSession[], { state, drop, principal }: ApplyContext): Step[] {
  return planChanges(completed, {
    catalogue: state.catalogue,
    drop,
    principal,
    isStopped: (id) => state.queries.get(id)?.watch?.status.get("stop") !== undefined,
    optionsOf: (each) => state.applyOptions(each),
  });
}

async function completeAll(all: readonly InSession[], context: ApplyContext): Promise<InSession[]> {
  const completed: InSession[] = [];
  for (const each of all)
    for (const statement of await complete(each, all, context)) completed.push({ ...each, statement });
  return completed;
}

/** Records are only sampled again with OR REPLACE, since they would change what an unchanged statement means. */
async function complete(
  { statement, properties }: InSession,
  all: readonly InSession[],
  context: ApplyContext,
): Promise<Statement[]> {
  const { state, sendToConnect, kafka, world, infer } = context;
  const { catalogue } = state;
  if (statement.type === "import schema") return [statement, ...(await infer({ statement, properties }))];
  // The CREATE of its table adds the changes that are still open.
  if (statement.type === "alter table") return [{ ...statement, changes: [] }];
  if (statement.type !== "create source") return [statement];
  const old = catalogue.sources.get(statement.name.name);
  if (old === undefined) return infer({ statement, properties });
  const stated = withType("alter table", all).flatMap(({ statement: { name, changes } }) =>
    name.name === old.name ? changes : [],
  );
  const { alterations, renamed } = openMigrationsOf(statement, stated, old);
  const create = { ...statement, isReplacing: true, isIfNotExists: false };
  const listTopics = () => kafka.admin().topics.list();
  const found =
    statement.isReplacing && !listsValues(statement)
      ? await infer({ statement: create, properties })
      : await declareConnectorTables(create, {
          // A column that the file renames is not new, so the database need not have its new name yet.
          catalogue: alterations.length > 0 ? withSource(catalogue, renamed) : catalogue,
          applyOptions: state.applyOptions(properties),
          clock: world.clock,
          listTopics,
          sendToConnect: old.declaration && sendToConnect,
        });
  const dropped = stated.flatMap((change) => (change.type === "drop" ? change.name.name : []));
  return [
    ...found.map((each) => (each.type === "create source" ? withEarlierParts(each, renamed, dropped) : each)),
    ...alterations,
  ];
}

/** Programs that start together apply the same text. So a refused step is no error if a new plan is without it. */
async function* runSteps(
  planned: readonly Step[],
  context: ApplyContext,
  planAgain: () => Promise<Step[]>,
): AsyncGenerator<ApplyEvent> {
  let steps = [...planned];
  for (let step = steps.shift(), refusals = 0; step !== undefined; step = steps.shift())
    try {
      yield* runStep(step, context);
    } catch (error) {
      if (!(error instanceof SqlError) || ++refusals > planned.length) throw error;
      steps = await planAgain().catch(() => Promise.reject(error));
      const { action, kind, name } = step.change;
      if (steps.some(({ change }) => change.action === action && change.kind === kind && change.name === name))
        throw error;
    }
}

async function* runStep({ change, statement, properties }: Step, context: ApplyContext): AsyncGenerator<ApplyEvent> {
  context.signal.throwIfAborted();
  yield { change };
  if (context.dryRun) return;
  const before = context.state.catalogue;
  const session = { ...context.session, properties };
  const running = executeStatement(statement, { ...context, session, writing: { ...context.writing, session } });
  const { warnings } = yield* reportProgress(
    running,
    statement.type === "create view" ? statement.name.name : change.name,
    context,
  );
  // A later step can move the views to the table's new copy, so former copies are only reported at the end.
  const notices = "notices" in statement ? (statement.notices ?? []) : [];
  const reported = [...notices, ...formerCopyWarnings(before, context.state.catalogue)];
  for (const { message } of warnings) if (!reported.includes(message)) yield { warning: message };
}

/** Logs the connector of each table that was imported without it. Such a table is unchanged, and has no step. */
async function rememberConnectors(completed: readonly InSession[], { state }: ApplyContext): Promise<void> {
  for (const { statement, properties } of withType("create source", completed)) {
    const old = state.catalogue.sources.get(statement.name.name)?.declaration;
    if (old !== undefined && statement.connector !== undefined && old.connector !== statement.connector)
      await state.change({ ...statement, isReplacing: true, isIfNotExists: false }, properties);
  }
}

async function* awaitViews(
  all: readonly InSession[],
  steps: readonly Step[],
  context: ApplyContext,
): AsyncGenerator<ApplyEvent> {
  const { state, epochs, world, signal } = context;
  for (const { statement, properties } of withType("create view", all)) {
    const view = state.catalogue.sources.get(statement.name.name);
    const isChanged = withType("create view", steps).some((step) => step.statement.name === statement.name);
    const tracked = epochs.views.get(view?.topic ?? "");
    // An interrupted run can have left a view without its first rows.
    const lacksRows = tracked?.steps.length === 0 && !tracked.running.query.isPaused;
    // The wait fails with the reason, unless the table is back.
    const lacksTable = tracked?.running.watch?.sources.stopReason !== undefined;
    if (view === undefined || !(isChanged || lacksRows || lacksTable)) continue;
    const deadline = new Deadline(world.clock, waitTimeoutOf(properties, waitMsMax), signal);
    yield* reportProgress(awaitFresh([view], { epochs, queries: state.queries, deadline }), view.name, context);
  }
}

async function* awaitTables(all: readonly InSession[], context: ApplyContext): AsyncGenerator<ApplyEvent> {
  const { state, world, signal } = context;
  for (const { statement, properties } of withType("create source", all)) {
    const { name } = statement.name;
    const deadline = new Deadline(world.clock, waitTimeoutOf(properties, waitMsMax), signal);
    const reason = state.tables && (yield* reportProgress(state.tables.awaitCopy(name, deadline), name, context));
    if (reason !== undefined) throw new Error(reason);
  }
}

const waitMsMax = 24 * 60 * 60 * 1000;

interface ChangedConnector {
  readonly statement: CreateConnector;
  readonly action: "create" | "replace";
}

async function findChangedConnectors(
  all: readonly InSession[],
  { sendToConnect }: ApplyContext,
): Promise<ChangedConnector[]> {
  const declared = withType("create connector", all).map(({ statement }) => statement);
  const existing =
    declared[0] === undefined
      ? []
      : await new ConnectApi(declared[0], sendToConnect).configurations(declared[0].name.name);
  const names = existing.map(({ info }) => info.name);
  return declared.flatMap((given) => {
    const statement = { ...given, name: { ...given.name, name: resolveConnectorName(given.name, names) } };
    const old = existing.find(({ info }) => info.name === statement.name.name);
    const [config, stored] = [configOf(statement.properties), old?.info.config ?? {}];
    const isKept = (key: string): boolean => key in config || key === "name" || old?.defaults?.includes(key) === true;
    const isSame =
      old && Object.keys(stored).every(isKept) && Object.keys(config).every((key) => stored[key] === config[key]);
    return isSame ? [] : { statement, action: old === undefined ? "create" : "replace" };
  });
}

async function* configureConnectors(
  changed: readonly ChangedConnector[],
  { sendToConnect, dryRun, signal }: ApplyContext,
): AsyncGenerator<ApplyEvent> {
  for (const { statement, action } of changed) {
    signal.throwIfAborted();
    yield { change: changeOf(action, statement) };
    if (!dryRun)
      await new ConnectApi(statement, sendToConnect).configure(statement.name.name, configOf(statement.properties));
  }
}
