/**
 * Prepares any statement but SELECT for a driver: finds the types of its parameters and result columns, and returns the
 * function that executes it. Each execution ends with PostgreSQL's command *tag*, such as `INSERT 0 3`.
 */

import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { postgresqlDialect } from "../../../common/dialects.ts";
import { runInSlices, wrapWork } from "../../../common/parser/incremental-work.ts";
import { readTokens } from "../../../common/parser/lexer.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { withSqlErrors } from "../../../common/statement-error.ts";
import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { QueryParameters } from "../../../language/expressions/parameters.ts";
import { allNodes, parameterIndexOf } from "../../../language/postgresql/parser/nodes.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { isTransactionEnd, needsTransaction } from "../../../language/statements/postgresql/session-control.ts";
import type { WriteRows } from "../../../language/statements/postgresql/write-rows.ts";
import { propertyNameOf, type SetProperty, type UnsetProperty } from "../../../language/statements/settings.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import type { StandardSelect } from "../../../language/statements/views.ts";
import { sessionPlanContext } from "../../reads/select/plan-select.ts";
import { type PlannedWrite, planWrite, resolveInsert } from "../../writes/plan-write.ts";
import type { PreparedStatement, QueryResultColumn, Session, StatementRunOptions } from "../engine.ts";
import type { Entity } from "../entities.ts";
import { explainWithParameters } from "../introspection/explain.ts";
import { isIntrospectionStatement } from "../introspection/introspect.ts";
import { ChangedColumnsError } from "./changed-columns.ts";
import { controlSession } from "./control-session.ts";
import { executeWriteStatement } from "./empty-tables.ts";
import { entityTableOf, planColumns, planRowsOf } from "./entity-rows.ts";
import { catalogueOfSession, plannedCatalogueOf } from "./planned-catalogue.ts";
import { changeDriverSetting, requireSessionScope, showSetting } from "./session-settings.ts";
import { requireUsableSession, stateOfSession } from "./session-state.ts";
import type { WriteContext } from "./with-lease.ts";

interface CommandContext extends WriteContext {
  /** What the statement was parsed from. */
  readonly text: string;
  readonly execute: (options: StatementRunOptions) => Promise<readonly Entity[]>;
}

interface Command extends Partial<Omit<PreparedStatement, "run">> {
  readonly execute: (
    options: StatementRunOptions,
    values: Row,
  ) => Promise<{ readonly tag: string; readonly rows?: readonly Row[] }>;
}

type GivenTypes = readonly (SqlType | undefined)[];

export async function prepareCommand(
  given: Statement,
  types: GivenTypes,
  context: CommandContext,
): Promise<PreparedStatement> {
  const statement =
    given.type === "insert select"
      ? resolveInsert(given, plannedCatalogueOf(context.state.catalogue, context.session))
      : given;
  const {
    execute,
    revalidate = () => undefined,
    columns,
    parameterTypes = new QueryParameters(types).types,
  } = await commandOf(statement, types, context);
  return {
    parameterTypes,
    columns,
    revalidate,
    needsTransaction: needsTransaction(statement),
    async *run(values, options) {
      if (!isTransactionEnd(statement)) requireUsableSession(context.session);
      const { tag, rows = [] } = await execute(options, values);
      if (columns !== undefined && rows.length > 0) yield rows;
      return tag;
    },
  };
}

const isParameter = (node: ReturnType<typeof allNodes>[number]): boolean =>
  node.type === "call" && parameterIndexOf(node) !== undefined;

/** EXPLAIN with parameters shows the plan for the values of each execution. */
async function prepareExplain(select: StandardSelect, types: GivenTypes, context: CommandContext): Promise<Command> {
  const { functions, text, session } = context;
  const explain = async (parameters: QueryParameters): Promise<string> => {
    const catalogue = await catalogueOfSession(context);
    const { properties } = session;
    const plan = { ...sessionPlanContext(catalogue, functions, properties, postgresqlVersion), parameters };
    return withSqlErrors(text, () => explainWithParameters(select, { text, properties, catalogue, plan }));
  };
  const inferring = new QueryParameters(types);
  await explain(inferring);
  const parameterTypes = inferring.types;
  return {
    parameterTypes,
    columns: planColumns.map(textColumn),
    execute: async (_, values) => ({
      tag: "EXPLAIN",
      rows: planRowsOf(await explain(new QueryParameters(parameterTypes, values))),
    }),
  };
}

async function prepareWrite(statement: WriteRows, types: GivenTypes, context: CommandContext): Promise<Command> {
  const { state, functions, text, session } = context;
  const { properties } = session;
  const slice = new TimeSlice(context.world.clock, foregroundSliceMs);
  const planWith = async (parameters: QueryParameters, catalogue: Catalogue): Promise<PlannedWrite> => {
    slice.begin();
    parameters.transactionStartMs = stateOfSession(session).transaction?.startMs;
    const plan = { ...createPlanContext(catalogue, functions, postgresqlVersion), parameters };
    const planning = wrapWork(planWrite(statement, { text, properties, catalogue, plan }), (resume) =>
      withSqlErrors(text, resume),
    );
    const planned = await runInSlices(planning, context.world.clock);
    if (slice.isOver) await slice.pause();
    return planned;
  };
  const columnsOf = ({ columns }: PlannedWrite) => columns?.map(({ name, type }) => ({ name, type, isKey: false }));
  const preparedAt = state.catalogue;
  const [inferring, catalogue] = [new QueryParameters(types), await catalogueOfSession(context)];
  const first = await planWith(inferring, catalogue);
  const parameterTypes = inferring.types;
  const columns = first.columns && columnsOf(await planWith(new QueryParameters(parameterTypes), catalogue));
  // Planning again costs little beside the requests of a write.
  const planAgain = async (values: Row): Promise<PlannedWrite> => {
    const plan = await planWith(new QueryParameters(parameterTypes, values), await catalogueOfSession(context));
    if (JSON.stringify(columnsOf(plan)) !== JSON.stringify(columns)) throw new ChangedColumnsError();
    return plan;
  };
  return {
    parameterTypes,
    columns,
    revalidate: (values) => (columns === undefined || state.catalogue === preparedAt ? undefined : planAgain(values)),
    execute: async ({ signal, onNotice }, values) =>
      executeWriteStatement(statement, await planAgain(values), {
        ...context,
        signal,
        onNotice,
        planAgain: () => planAgain(values),
      }),
  };
}

const textColumn = (name: string): QueryResultColumn => ({ name, type: varcharType, isKey: false });

function commandOf(statement: Statement, types: GivenTypes, context: CommandContext): Command | Promise<Command> {
  const { session } = context;
  const explained = statement.type === "explain" ? statement.what : undefined;
  if (explained?.type === "standard select" && allNodes(explained.query).some(isParameter))
    return prepareExplain(explained, types, context);
  switch (statement.type) {
    case "write rows":
      return prepareWrite(statement, types, context);
    case "session control":
      return { execute: async ({ onNotice }) => ({ tag: await controlSession(statement, context, onNotice) }) };
    case "show setting":
      return {
        columns: [textColumn(showSetting(statement, session).name)],
        execute: async () => ({ tag: "SHOW", rows: [[showSetting(statement, session).value]] }),
      };
    case "set":
    case "unset":
      return { execute: async ({ onNotice }) => ({ tag: executeSet(statement, session, onNotice) }) };
    case "print topic":
      throw conditionError("feature_not_supported", "PRINT is not supported here. Use samsa psql.");
  }
  const table = isIntrospectionStatement(statement) ? entityTableOf(statement) : undefined;
  return {
    columns: table?.names.map(textColumn),
    async execute(options) {
      const { onNotice } = options;
      const entities = await context.execute(options);
      for (const entity of entities) {
        // The message of an ALTER without an effect is only its tag.
        if (entity["@type"] === "warning_entity" && !/^ALTER \w+$/.test(entity.message)) onNotice?.(entity.message);
        for (const { message } of entity.warnings)
          if (!stateOfSession(session).notices.shouldSkip(message, session.properties)) onNotice?.(message);
      }
      return { tag: commandTagOf(context.text), rows: entities.flatMap((entity) => table?.rowsOf(entity) ?? []) };
    },
  };
}

function executeSet(
  statement: SetProperty | UnsetProperty,
  session: Session,
  notify: StatementRunOptions["onNotice"],
): string {
  const [name, value] = [propertyNameOf(statement), statement.type === "set" ? statement.value.value : undefined];
  requireSessionScope(statement);
  changeDriverSetting(name, value, { session, notify, isLocal: statement.scope === "local" });
  return value === undefined ? "RESET" : "SET";
}

/** Returns the statement's verb, and for a definition also the kind of its object, as in `CREATE TABLE`. */
function commandTagOf(text: string): string {
  const words = readTokens(text, postgresqlDialect).filter(
    ({ kind, value }) => kind === "word" && !["OR", "REPLACE", "UNIQUE", "SOURCE", "SINK"].includes(value),
  );
  const [verb = "", kind, last] = words.map(({ value }) => value);
  if (verb === "INSERT") return "INSERT 0 0";
  if (verb === "SELECT") return "SELECT 0";
  if (!["CREATE", "ALTER", "DROP", "REFRESH", "IMPORT"].includes(verb)) return verb;
  return kind === "MATERIALIZED" || kind === "FOREIGN" ? `${verb} ${kind} ${last}` : `${verb} ${kind}`;
}
