/** CREATE and DROP CONNECTOR, which a Connect worker carries out. */

import { StatementError } from "../../../common/statement-error.ts";
import {
  type CreateConnector,
  configOf,
  type DropConnector,
  resolveConnectorName,
} from "../../../language/statements/connectors.ts";
import type { CreatedConnector, DroppedConnector, WarningEntity } from "../entities.ts";
import { ConnectApi, type ConnectRequestSender, missingConnectorErrorText } from "./connect-api.ts";

export async function createConnector(
  statement: CreateConnector,
  send: ConnectRequestSender | undefined,
): Promise<CreatedConnector | WarningEntity> {
  const { isIfNotExists, properties } = statement;
  const api = new ConnectApi(statement, send);
  const names = await api.names();
  const name = resolveConnectorName(statement.name, names);
  if (isIfNotExists && names.includes(name))
    return { "@type": "warning_entity", message: `The connector ${name} exists already.` };
  return { "@type": "connector_info", info: await api.create(name, configOf(properties)) };
}

export async function dropConnector(
  statement: DropConnector,
  send: ConnectRequestSender | undefined,
): Promise<(DroppedConnector & { readonly remarks: readonly string[] }) | WarningEntity> {
  const { isIfExists } = statement;
  const api = new ConnectApi(statement, send);
  const names = await api.names();
  const name = resolveConnectorName(statement.name, names);
  if (!names.includes(name)) {
    const message = missingConnectorErrorText(name, names);
    if (!isIfExists) throw new StatementError(statement.name, message);
    return { "@type": "warning_entity", message };
  }
  return { "@type": "drop_connector", connectorName: name, remarks: await api.delete(name) };
}
