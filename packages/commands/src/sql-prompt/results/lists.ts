/** Converts the results of SHOW to tables. */
import type { Entity } from "@samsa/sql/entities";
import { formatSqlType } from "./description.ts";

interface List {
  readonly titles: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The text for an empty list. */
  readonly none: string;
}

/** Returns undefined if the result is not a list. */
export function formatKsqlEntityList(entity: Entity): List | undefined {
  switch (entity["@type"]) {
    case "streams":
    case "tables":
      return {
        titles: ["NAME", "TOPIC", "KEY", "VALUE", ""],
        rows: (entity.streams ?? entity.tables ?? []).map(({ name, topic, keyFormat, valueFormat, ...others }) => {
          const isWindowed = "isWindowed" in others && others.isWindowed === true;
          return [name, topic, keyFormat, valueFormat, isWindowed ? "windowed" : ""];
        }),
        none: `No ${entity["@type"]}.`,
      };
    case "queries":
      return {
        titles: ["QUERY", "TYPE", "STATE", "WRITES", "STATEMENT"],
        rows: entity.queries.map(({ id, queryType, state, reason, sinks, queryString }) => {
          // Statements are shown in one line.
          const statement = queryString.replaceAll(/\s+/g, " ");
          return [id, queryType, reason === undefined ? state : `${state}: ${reason}`, sinks.join(", "), statement];
        }),
        none: "No running queries.",
      };
    case "function_names":
      return {
        titles: ["FUNCTION", "TYPE", "CATEGORY"],
        rows: entity.functions.map(({ name, type, category }) => [name, type, category]),
        none: "No functions.",
      };
    case "kafka_topics":
    case "kafka_topics_extended": {
      const isExtended = entity["@type"] === "kafka_topics_extended";
      return {
        titles: ["TOPIC", "PARTITIONS", "REPLICAS", ...(isExtended ? ["CONSUMERS", "GROUPS"] : [])],
        rows: entity.topics.map(({ name, replicaInfo, consumerCount, consumerGroupCount }) => [
          name,
          String(replicaInfo.length),
          [...new Set(replicaInfo)].join(", "),
          ...(isExtended ? [String(consumerCount), String(consumerGroupCount)] : []),
        ]),
        none: "No topics.",
      };
    }
    case "type_list":
      return {
        titles: ["NAME", "TYPE"],
        rows: Object.entries(entity.types).map(([name, schema]) => [name, formatSqlType(schema)]),
        none: "No user-defined types.",
      };
    case "properties":
      return {
        titles: ["PROPERTY", "SCOPE", "VALUE"],
        rows: entity.properties.map(({ name, scope, value }) => [name, scope, value ?? ""]),
        none: "No properties.",
      };
    case "variables":
      return {
        titles: ["VARIABLE", "VALUE"],
        rows: entity.variables.map(({ name, value }) => [name, value]),
        none: "No variables. DEFINE name = 'value'; creates one.",
      };
    case "connector_list":
      return {
        titles: ["CONNECTOR", "TYPE", "CLASS", "STATE"],
        rows: entity.connectors.map(({ name, type, className, state }) => [name, type, className, state]),
        none: "No connectors.",
      };
    case "connector_plugins_list":
      return {
        titles: ["CLASS", "TYPE", "VERSION"],
        rows: entity.connectorsPlugins.map(({ className, type, version }) => [className, type, version]),
        none: "No connectors can be created.",
      };
    default:
      return undefined;
  }
}
