/** Formats the results of DESCRIBE and EXPLAIN: a stream, table or query, with its columns and details. */
import type { DescribedQuery, FieldInfo, QueryInfo, SchemaInfo, SourceDescription } from "@samsa/sql/entities";
import { formatResultTable } from "./table.ts";
import { drawTopology } from "./topology.ts";

/** The width of the labels, with the gap after them. */
const factWidth = "Timestamp".length + 2;
const listIndent = 2;

export function formatSourceDescription(source: SourceDescription, room: number): string {
  const { name, type, topic, keyFormat, valueFormat, windowType, fields, postgresql } = source;
  const facts = source.extended
    ? [
        ["Topic", `${topic} (partitions: ${source.partitions}, replicas: ${source.replication})`],
        ["Formats", `key ${keyFormat}, value ${valueFormat}`],
        ["Timestamp", source.timestamp || "of the record"],
        ["Window", windowType ?? ""],
        ["Statement", source.statement],
      ]
    : [];
  return [
    `${postgresql?.kind ?? type} ${postgresql?.name ?? name}\n`,
    factLines(facts),
    "\n",
    postgresql
      ? formatResultTable(
          ["COLUMN", "TYPE", ""],
          postgresql.columns.map((each) => [each.name, each.type, each.details]),
          room,
        )
      : columnsTable(fields, room, type === "TABLE" ? "PRIMARY KEY" : "KEY"),
    titled("Indexes", source.view?.indexes.join("\n") ?? ""),
    queryList("Queries that write to it", source.writeQueries),
    queryList("Queries that read from it", source.readQueries),
    titled("Figures", source.statistics ?? ""),
    titled("Errors", source.extended ? source.errorStats : ""),
    source.extended || postgresql ? "" : `\nDESCRIBE ${name} EXTENDED; also shows its topic, queries and statistics.\n`,
  ].join("");
}

export function formatQueryDescription(query: DescribedQuery, room: number): string {
  const { id, statementText, sources, sinks, state, fields, topology, executionPlan } = query;
  const errors = (query.queryErrors ?? []).map(({ errorMessage }) => errorMessage);
  const tasks = query.tasksMetadata ?? [];
  const lag = tasks.reduce((sum, task) => sum + task.lag, 0);
  const settings = Object.entries(query.overriddenProperties ?? {}).map(([name, value]) => `${name}=${value}`);
  return [
    id === "" ? "" : `QUERY ${id}\n`,
    factLines([
      ["State", state ?? ""],
      ["Reads", sources.join(", ")],
      ["Writes", sinks.join(", ")],
      ["Settings", settings.join(", ")],
      ["Lag", tasks.length === 0 ? "" : `${lag} (tasks here: ${tasks.length})`],
      ["Statement", statementText],
    ]),
    "\n",
    columnsTable(fields, room, "KEY"),
    titled("Errors", errors.join("\n")),
    titled("Plan", executionPlan),
    titled("Topology", drawTopology(topology, room - listIndent) ?? topology),
  ].join("");
}

/** Formats a type, such as `STRUCT<CITY VARCHAR, TAGS ARRAY<VARCHAR>>`. */
export function formatSqlType({ type, fields, memberSchema, parameters }: SchemaInfo): string {
  if (type === "DECIMAL" && parameters !== undefined) return `DECIMAL(${parameters.precision}, ${parameters.scale})`;
  if (fields !== null && fields !== undefined)
    return `${type}<${fields.map(({ name, schema }) => `${name} ${formatSqlType(schema)}`).join(", ")}>`;
  if (memberSchema === null || memberSchema === undefined) return type === "STRING" ? "VARCHAR" : type;
  // Maps in JSON always have string keys.
  return `${type}<${type === "MAP" ? "VARCHAR, " : ""}${formatSqlType(memberSchema)}>`;
}

function columnsTable(fields: readonly FieldInfo[], room: number, keyName: string): string {
  const rows = fields.map(({ name, schema, type }) => [
    name,
    type === "KEY" ? keyName : (type ?? ""),
    formatSqlType(schema),
  ]);
  return formatResultTable(["COLUMN", "", "TYPE"], rows, room);
}

/** Omits facts without a value. */
function factLines(facts: readonly (readonly string[])[]): string {
  const known = facts.filter(([, value]) => value !== "");
  return known.map(([name = "", value = ""]) => `${name.padEnd(factWidth)}${indented(value, factWidth)}\n`).join("");
}

function queryList(title: string, queries: readonly QueryInfo[]): string {
  const lines = queries.map(({ id, state, queryString }) => `${id} (${state}): ${indented(queryString, listIndent)}`);
  return titled(title, lines.join("\n"));
}

function titled(title: string, text: string): string {
  return text.trim() === "" ? "" : `\n${title}:\n${indented(`\n${text.trimEnd()}`, listIndent).slice(1)}\n`;
}

function indented(text: string, by: number): string {
  return text.replaceAll("\n", `\n${" ".repeat(by)}`);
}
