/**
 * Turns the results of SHOW, DESCRIBE and EXPLAIN into rows of texts, for drivers. These statements return an *entity*,
 * which is the JSON object of the HTTP API.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { ShowStatement } from "../../../language/statements/show.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import type { Entity, QueryDescription } from "../entities.ts";

interface EntityTable {
  readonly names: readonly string[];
  readonly rowsOf: (entity: Entity) => Row[];
}

const sourceFields = ["name", "topic", "keyFormat", "valueFormat"];
const connectorFields = ["name", "type", "className", "state"];
/** The fields of each list's items. The other results have a row for each of their properties. */
const listFields: Partial<Record<ShowStatement["what"], readonly string[]>> = {
  STREAMS: sourceFields,
  TABLES: sourceFields,
  VIEWS: sourceFields,
  TOPICS: ["name", "replicaInfo"],
  QUERIES: ["id", "queryType", "state", "reason", "queryString"],
  FUNCTIONS: ["name", "type", "category"],
  PROPERTIES: ["name", "value"],
  CONNECTORS: connectorFields,
  "SOURCE CONNECTORS": connectorFields,
  "SINK CONNECTORS": connectorFields,
};

export const planColumns: readonly string[] = ["QUERY PLAN"];

export function planRowsOf(plan: string): Row[] {
  return plan
    .trimEnd()
    .split("\n")
    .map((line) => [line]);
}

/** The columns follow from the statement alone, since drivers ask for them first. */
export function entityTableOf(statement: Statement): EntityTable {
  if (statement.type === "explain")
    return {
      names: planColumns,
      rowsOf: (entity) => planRowsOf((entity as QueryDescription).queryDescription.executionPlan),
    };
  const fields = statement.type === "show" && !statement.isExtended ? listFields[statement.what] : undefined;
  if (fields === undefined) return { names: ["name", "value"], rowsOf: propertyRows };
  return {
    names: fields.map((field) => field.replace(/[A-Z]/g, "_$&").toLowerCase()),
    rowsOf: (entity) =>
      (Object.values(entity).find(Array.isArray) ?? []).map((item) => fields.map((field) => cellOf(item[field]))),
  };
}

function propertyRows(entity: Entity): Row[] {
  const { "@type": _type, statementText: _text, warnings: _warnings, ...body } = entity;
  const source = entity["@type"] === "sourceDescription" ? entity.sourceDescription : undefined;
  if (source?.postgresql === undefined) return Object.entries(body).map(([name, value]) => [name, cellOf(value)]);
  const details = (["topic", "statistics", "errorStats"] as const).filter((name) => source[name] !== "");
  return [
    ...source.postgresql.columns.map(({ name, type, details }) => [name, `${type} ${details}`.trim()]),
    ...(source.view?.indexes ?? []).map((index) => ["(index)", index]),
    ...details.map((name) => [`(${name})`, source[name]]),
  ];
}

function cellOf(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  return typeof value === "string" ? value : JSON.stringify(value);
}
