/** Formats the results of statements other than queries for users. */

import { autoDialect, type Dialect } from "@samsa/sql/dialects";
import type { ConnectorDescription, Entity, FunctionDescription } from "@samsa/sql/entities";
import { StartError } from "../../calling/start-error.ts";
import { formatTimestamp } from "../../terminal/time.ts";
import { formatQueryDescription, formatSourceDescription } from "./description.ts";
import { formatKsqlEntityList } from "./lists.ts";
import { withPostgresqlNames } from "./postgresql-names.ts";
import { formatResultTable } from "./table.ts";

/** Throws `StartError` if the result is a failure. `room`: the width of a line. */
export function formatKsqlEntity(entity: Entity, room: number): string {
  switch (entity["@type"]) {
    case "currentStatus": {
      const { status, message } = entity.commandStatus;
      if (status === "ERROR") throw new StartError(message);
      return entity.guarantee === undefined ? `${message}\n` : `${message}\n${entity.guarantee}\n`;
    }
    case "sourceDescription":
    case "source_descriptions": {
      const { sourceDescription: one, sourceDescriptions: several = one === undefined ? [] : [one] } = entity;
      return several.map((source) => formatSourceDescription(source, room)).join("\n") || "None.\n";
    }
    case "queryDescription":
      return formatQueryDescription(entity.queryDescription, room);
    case "query_descriptions":
      return (
        entity.queryDescriptions.map((query) => formatQueryDescription(query, room)).join("\n") ||
        "No running queries.\n"
      );
    case "describe_function":
      return describeFunction(entity);
    case "assert_topic":
    case "assert_schema": {
      const what = entity["@type"] === "assert_topic" ? `The topic ${entity.topicName ?? ""}` : "The schema";
      return `${what} ${entity.exists ? "exists" : "does not exist"}.\n`;
    }
    case "connector_info":
      return `The connector ${entity.info.name} was created.\n`;
    case "drop_connector":
      return `The connector ${entity.connectorName} was deleted.\n`;
    case "connector_description":
      return describeConnector(entity, room);
    case "warning_entity":
      return `${entity.message}\n`;
    default: {
      const list = formatKsqlEntityList(entity);
      // ksqlDB's own server has additional result types.
      if (list === undefined) return `${JSON.stringify(entity, undefined, 2)}\n`;
      return list.rows.length === 0 ? `${list.none}\n` : formatResultTable(list.titles, list.rows, room);
    }
  }
}

function describeFunction({ name, type, description, functions }: FunctionDescription): string {
  const forms = functions.map(({ arguments: parameters, returnType, description: details }) => {
    const list = parameters.map((each) => `${each.name} ${each.type}${each.isVariadic ? " …" : ""}`.trim());
    const detailText = details === "" || details === description ? "" : `\n    ${details}`;
    return `\n  ${name}(${list.join(", ")}) → ${returnType}${detailText}\n`;
  });
  return `${name} (${type.toLowerCase()})\n${description}\n${forms.join("")}`;
}

function describeConnector(
  { status, connectorClass, sources, topics, completeMs }: ConnectorDescription,
  room: number,
): string {
  const { name, type, connector, tasks } = status;
  const rows = [
    ["connector", connector.state, connector.trace ?? ""],
    ...tasks.map(({ id, state, trace }) => [`task ${id}`, state, trace ?? ""]),
  ];
  const described = sources.map((source) => `\n${formatSourceDescription(source, room)}`).join("");
  const written = topics.length === 0 ? "" : `topics: ${topics.join(", ")}\n`;
  const complete = completeMs === undefined ? "" : `complete up to: ${formatTimestamp(Number(completeMs))}\n`;
  return `${name} (${type}, ${connectorClass})\n${written}${complete}\n${formatResultTable(["", "STATE", "REASON"], rows, room)}${described}`;
}

/** Servers of other versions may omit fields: then the result is shown as JSON. */
export function formatKsqlEntityOrJson(entity: unknown, room: number, dialect: Dialect = autoDialect): string {
  try {
    return formatKsqlEntity(
      dialect.foldsToLowerCase ? withPostgresqlNames(entity as Entity) : (entity as Entity),
      room,
    );
  } catch (error) {
    if (Error.isError(error) && error.name !== "TypeError") throw error;
    return `${JSON.stringify(entity, undefined, 2)}\n`;
  }
}
