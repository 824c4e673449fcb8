/** SHOW CONNECTORS, SHOW CONNECTOR PLUGINS and DESCRIBE CONNECTOR. */

import { StatementError } from "../../../common/statement-error.ts";
import { resolveConnectorName } from "../../../language/statements/connectors.ts";
import type { DescribeFunctionOrConnector } from "../../../language/statements/describe.ts";
import type { ShowStatement } from "../../../language/statements/show.ts";
import type { ConnectorDescription, ConnectorPlugins, ConnectorStateInfo, ConnectorsEntity } from "../entities.ts";
import { ConnectApi, missingConnectorErrorText } from "../statements/connect-api.ts";
import { describeSources } from "./describe-sources.ts";
import type { IntrospectionContext } from "./introspection-context.ts";

/** `type`: only sources or sinks. */
export async function showConnectors(
  statement: ShowStatement,
  { sendToConnect }: IntrospectionContext,
  type?: "source" | "sink",
): Promise<ConnectorsEntity> {
  const all = await new ConnectApi(statement, sendToConnect).all();
  const connectors = all
    .filter(({ info }) => type === undefined || info.type === type)
    .map(({ info, status }) => ({
      name: info.name,
      type: info.type,
      className: info.config["connector.class"] ?? "",
      state: summaryOf(status),
    }));
  return { "@type": "connector_list", connectors };
}

/** In ksqlDB's words, which scripts may parse. */
function summaryOf({ connector: { state }, tasks }: ConnectorStateInfo): string {
  if (state !== "RUNNING") return state;
  const running = tasks.filter((task) => task.state === "RUNNING").length;
  return `${tasks.length > 0 && running === 0 ? "WARNING" : "RUNNING"} (${running}/${tasks.length} tasks RUNNING)`;
}

export async function showConnectorPlugins(
  statement: ShowStatement,
  { sendToConnect }: IntrospectionContext,
): Promise<ConnectorPlugins> {
  const plugins = await new ConnectApi(statement, sendToConnect).plugins();
  const connectorsPlugins = plugins.map(({ class: className, type, version }) => ({ className, type, version }));
  return { "@type": "connector_plugins_list", connectorsPlugins };
}

export async function describeConnector(
  statement: DescribeFunctionOrConnector,
  context: IntrospectionContext,
): Promise<ConnectorDescription> {
  const api = new ConnectApi(statement, context.sendToConnect);
  const names = await api.names();
  const name = resolveConnectorName(statement.name, names);
  if (!names.includes(name)) throw new StatementError(statement.name, missingConnectorErrorText(name, names));
  const { info, status, topics } = await api.describe(name);
  const sources = [...context.state.catalogue.sources.values()].filter(({ topic }) => topics.includes(topic));
  const completeMs = info.type === "sink" ? await api.completeMs(name) : undefined;
  return {
    "@type": "connector_description",
    connectorClass: info.config["connector.class"] ?? "",
    ...(completeMs !== undefined && { completeMs }),
    status,
    sources: await describeSources(sources, { isExtended: false }, context),
    topics,
  };
}
