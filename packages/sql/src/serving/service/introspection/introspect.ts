/** Read-only statements: SHOW, DESCRIBE and EXPLAIN. */

import type { Dialect } from "../../../common/dialects.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { printPostgresqlType } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import { findSource } from "../../../engine/catalogue/catalogue.ts";
import { type FunctionList, listPostgresqlFunctions } from "../../../language/postgresql/function-list.ts";
import { normalizeSettingName, sessionDialectOf, sessionSettings } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { DescribeFunctionOrConnector, DescribeStatement } from "../../../language/statements/describe.ts";
import type { ShowStatement } from "../../../language/statements/show.ts";
import type { ExplainStatement, Statement } from "../../../language/statements/statement.ts";
import type {
  KsqlEntityBody,
  PropertiesEntity,
  SourceDescriptions,
  SourceInfo,
  SourcesEntity,
  TypesEntity,
} from "../entities.ts";
import { describePlainView, describeSources } from "./describe-sources.ts";
import { explainStatement } from "./explain.ts";
import type { IntrospectionContext } from "./introspection-context.ts";
import { showQueries } from "./query-info.ts";
import { toSchemaInfo } from "./schema-info.ts";
import { describeConnector, showConnectorPlugins, showConnectors } from "./show-connectors.ts";
import { describeFunction, showFunctions } from "./show-functions.ts";
import { showTopics } from "./show-topics.ts";

export type IntrospectionStatement = ShowStatement | DescribeStatement | DescribeFunctionOrConnector | ExplainStatement;

export function isIntrospectionStatement(statement: Statement): statement is IntrospectionStatement {
  return ["show", "describe", "describe other", "explain"].includes(statement.type);
}

/** Rejects with StatementError if the object does not exist, and with an Error if no broker responds. */
export async function executeIntrospection(
  statement: IntrospectionStatement,
  context: IntrospectionContext,
): Promise<KsqlEntityBody> {
  switch (statement.type) {
    case "show":
      return show(statement, context);
    case "describe":
      return describe(statement, context);
    case "describe other":
      if (statement.kind === "CONNECTOR") return describeConnector(statement, context);
      return describeFunction(statement.name, functionsOf(context));
    case "explain":
      return { "@type": "queryDescription", queryDescription: explainStatement(statement, context) };
  }
}

function functionsOf({ functions, session }: IntrospectionContext): FunctionList {
  return sessionDialectOf(session.properties).hasExtendedFunctions ? listPostgresqlFunctions(functions) : functions;
}

async function show(statement: ShowStatement, context: IntrospectionContext): Promise<KsqlEntityBody> {
  const { isExtended } = statement;
  const { kafka, state, session } = context;
  switch (statement.what) {
    case "STREAMS":
    case "TABLES":
    case "VIEWS":
      return showSources(statement.what, isExtended, context);
    case "TOPICS":
      return showTopics(statement, kafka);
    case "QUERIES":
      return showQueries(isExtended, context);
    case "FUNCTIONS":
      return showFunctions(functionsOf(context));
    case "TYPES":
      return showTypes(state.catalogue.types, sessionDialectOf(session.properties));
    case "PROPERTIES":
      return showProperties(session.properties);
    case "VARIABLES":
      return { "@type": "variables", variables: Array.from(session.variables, ([name, value]) => ({ name, value })) };
    case "CONNECTORS":
      return showConnectors(statement, context);
    case "SOURCE CONNECTORS":
      return showConnectors(statement, context, "source");
    case "SINK CONNECTORS":
      return showConnectors(statement, context, "sink");
    case "CONNECTOR PLUGINS":
      return showConnectorPlugins(statement, context);
  }
}

async function describe(statement: DescribeStatement, context: IntrospectionContext): Promise<SourceDescriptions> {
  const { what } = statement;
  if (typeof what === "string") {
    const sources = listSources(what, context);
    return { "@type": "source_descriptions", sourceDescriptions: await describeSources(sources, statement, context) };
  }
  const view = context.state.catalogue.plainViews?.get(what.name);
  if (view !== undefined) return { "@type": "sourceDescription", sourceDescription: describePlainView(view) };
  const [sourceDescription] = await describeSources([findSource(what, context.state.catalogue)], statement, context);
  return { "@type": "sourceDescription", ...(sourceDescription === undefined ? {} : { sourceDescription }) };
}

/** Lists all properties, with their values in the session. */
function showProperties(session: ReadonlyMap<string, string>): PropertiesEntity {
  const given = new Map(Array.from(session, ([name, value]) => [normalizeSettingName(name), value]));
  return {
    "@type": "properties",
    properties: Array.from(sessionSettings, ([name, setting]) => ({
      name,
      scope: "KSQL",
      value: given.get(name) ?? setting.default ?? null,
      editable: true,
    })),
    overwrittenProperties: [...given.keys()],
  };
}

/** Lists the types of CREATE TYPE. */
function showTypes(types: ReadonlyMap<string, SqlType>, dialect: Dialect): TypesEntity {
  const entryOf = ([name, type]: [string, SqlType]) =>
    dialect.hasPostgresqlTypeNames
      ? [defaultSpelling(name), { type: printPostgresqlType(type), fields: null, memberSchema: null }]
      : [name, toSchemaInfo(type)];
  return { "@type": "type_list", types: Object.fromEntries(Array.from(types, entryOf)) };
}

async function showSources(
  listed: "STREAMS" | "TABLES" | "VIEWS",
  isExtended: boolean,
  context: IntrospectionContext,
): Promise<SourcesEntity | SourceDescriptions> {
  const sources = listSources(listed, context);
  if (isExtended) {
    const sourceDescriptions = await describeSources(sources, { isExtended }, context);
    return { "@type": "source_descriptions", sourceDescriptions };
  }
  if (listed === "STREAMS") return { "@type": "streams", streams: sources.map(sourceInfo) };
  const tables = sources.map((source) => ({
    ...sourceInfo(source),
    isWindowed: source.window !== undefined,
    ...(source.stored && { stored: { name: defaultSpelling(source.name), set: source.stored.set.name.toLowerCase() } }),
  }));
  // A plain view has no topic.
  const plain = Array.from((listed === "VIEWS" && context.state.catalogue.plainViews?.keys()) || [], (name) => {
    return { type: "TABLE", name, topic: "", keyFormat: "", valueFormat: "", isWindowed: false } as const;
  });
  return { "@type": "tables", tables: [...tables, ...plain] };
}

/** In alphabetical order. A view is a table too. */
function listSources(listed: "STREAMS" | "TABLES" | "VIEWS", { state }: IntrospectionContext): DataSource[] {
  const kind = listed === "STREAMS" ? "STREAM" : "TABLE";
  return [...state.catalogue.sources.values()]
    .filter((source) => source.kind === kind && (listed !== "VIEWS" || source.view))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

function sourceInfo({ kind, name, topic, keyFormat, valueFormat }: DataSource): SourceInfo {
  return { type: kind, name, topic, keyFormat: keyFormat.name, valueFormat: valueFormat.name };
}
