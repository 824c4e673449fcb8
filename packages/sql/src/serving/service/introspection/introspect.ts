/** Read-only statements: SHOW, DESCRIBE and EXPLAIN. */
import { findSource } from "../../../engine/catalogue/catalogue.ts";
import { type FunctionList, listPostgresqlFunctions } from "../../../language/postgresql/function-list.ts";
import { sessionDialectOf } from "../../../language/settings/settings.ts";
import type { DescribeFunctionOrConnector, DescribeStatement } from "../../../language/statements/describe.ts";
import type { ShowStatement } from "../../../language/statements/show.ts";
import type { ExplainStatement, Statement } from "../../../language/statements/statement.ts";
import type { KsqlEntityBody, SourceDescriptions } from "../entities.ts";
import { describePlainView, describeSources } from "./describe-sources.ts";
import { explainStatement } from "./explain.ts";
import type { IntrospectionContext } from "./introspection-context.ts";
import { describeConnector, showConnectorPlugins, showConnectors } from "./show-connectors.ts";
import { describeFunction, showFunctions } from "./show-functions.ts";
import { showProperties } from "./show-properties.ts";
import { showQueries } from "./show-queries.ts";
import { showSources, sourcesOfKind } from "./show-sources.ts";
import { showTopics } from "./show-topics.ts";
import { showTypes } from "./show-types.ts";
import { showVariables } from "./show-variables.ts";

export type IntrospectionStatement = ShowStatement | DescribeStatement | DescribeFunctionOrConnector | ExplainStatement;

const types: ReadonlySet<string> = new Set<IntrospectionStatement["type"]>([
  "show",
  "describe",
  "describe other",
  "explain",
]);

export function isIntrospectionStatement(statement: Statement): statement is IntrospectionStatement {
  return types.has(statement.type);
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
      return showSources("STREAM", isExtended, context);
    case "TABLES":
      return showSources("TABLE", isExtended, context);
    case "VIEWS":
      return showSources("VIEW", isExtended, context);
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
      return showVariables(session.variables);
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
    const sources = sourcesOfKind(what === "STREAMS" ? "STREAM" : "TABLE", context);
    return {
      "@type": "source_descriptions",
      sourceDescriptions: await describeSources(sources, statement, context),
    };
  }
  const view = context.state.catalogue.plainViews?.get(what.name);
  if (view !== undefined) return { "@type": "sourceDescription", sourceDescription: describePlainView(view) };
  const [sourceDescription] = await describeSources([findSource(what, context.state.catalogue)], statement, context);
  return { "@type": "sourceDescription", ...(sourceDescription === undefined ? {} : { sourceDescription }) };
}
