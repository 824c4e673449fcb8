/** CREATE and DROP CONNECTOR, which a Connect worker carries out. */

import type { Literal, WithClauseProperty } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { CreateConnector, DropConnector } from "../../../language/statements/connectors.ts";
import type { CreatedConnector, DroppedConnector, WarningEntity } from "../entities.ts";
import { ConnectApi, type ConnectRequestSender, missingConnectorErrorText } from "./connect-api.ts";

export async function createConnector(
  statement: CreateConnector,
  send: ConnectRequestSender | undefined,
): Promise<CreatedConnector | WarningEntity> {
  const { name, isIfNotExists, properties } = statement;
  const api = new ConnectApi(statement, send);
  if (isIfNotExists && (await api.names()).includes(name.name))
    return { "@type": "warning_entity", message: `The connector ${name.name} exists already.` };
  return { "@type": "connector_info", info: await api.create(name.name, configOf(properties)) };
}

export async function dropConnector(
  statement: DropConnector,
  send: ConnectRequestSender | undefined,
): Promise<DroppedConnector | WarningEntity> {
  const { name, isIfExists } = statement;
  const api = new ConnectApi(statement, send);
  const names = await api.names();
  if (!names.includes(name.name)) {
    const message = missingConnectorErrorText(name.name, names);
    if (!isIfExists) throw new StatementError(name, message);
    return { "@type": "warning_entity", message };
  }
  await api.delete(name.name);
  return { "@type": "drop_connector", connectorName: name.name };
}

export function configOf(properties: readonly WithClauseProperty[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    properties.flatMap(({ name: { name }, value }) => {
      const text = textOf(value);
      // Without quotes the name is in capital letters, which no setting of Connect has.
      return text === undefined ? [] : [[/[a-z]/.test(name) ? name : name.toLowerCase(), text]];
    }),
  );
}

function textOf(value: Literal): string | undefined {
  switch (value.type) {
    case "text":
      return value.value;
    case "number":
      return value.digits;
    case "boolean":
      return String(value.value);
    case "null":
      return undefined;
  }
}
