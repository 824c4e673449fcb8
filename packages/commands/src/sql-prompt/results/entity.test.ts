/** The readable results of DESCRIBE, EXPLAIN and similar statements. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entity, FieldInfo, QueryInfo, SourceDescription } from "@samsa/sql/entities";
import { formatKsqlEntity } from "./entity.ts";

const base = { statementText: "", warnings: [] };
const plain = (type: string) => ({ type, fields: null, memberSchema: null });
const fields: readonly FieldInfo[] = [
  { name: "ID", schema: plain("BIGINT"), type: "KEY" },
  {
    name: "HOME",
    schema: { type: "STRUCT", fields: [{ name: "CITY", schema: plain("STRING") }], memberSchema: null },
  },
  { name: "PRICE", schema: { ...plain("DECIMAL"), parameters: { precision: 6, scale: 2 } } },
  { name: "TAGS", schema: { type: "MAP", fields: null, memberSchema: plain("INTEGER") } },
];
const query: QueryInfo = {
  id: "CTAS_T_1",
  queryString: "CREATE TABLE T AS\nSELECT 1;",
  sinks: ["T"],
  sinkKafkaTopics: ["T"],
  state: "RUNNING",
  queryType: "PERSISTENT",
};
const source: SourceDescription = {
  name: "T",
  windowType: null,
  readQueries: [],
  writeQueries: [query],
  fields,
  type: "TABLE",
  timestamp: "",
  statistics: "",
  errorStats: "",
  extended: false,
  keyFormat: "KAFKA",
  valueFormat: "JSON",
  topic: "t",
  partitions: 1,
  replication: 1,
  statement: "CREATE TABLE T …;",
};

const linesOf = (entity: Entity) => formatKsqlEntity(entity, 80).split("\n");

test("at the SQL prompt, DESCRIBE shows columns with their types, and EXTENDED adds the topic, queries and statistics", () => {
  const short = linesOf({ ...base, "@type": "sourceDescription", sourceDescription: source });
  assert.deepEqual(short.slice(0, 7), [
    "TABLE T",
    "",
    "COLUMN               TYPE",
    "ID      PRIMARY KEY  BIGINT",
    "HOME                 STRUCT<CITY VARCHAR>",
    "PRICE                DECIMAL(6, 2)",
    "TAGS                 MAP<VARCHAR, INTEGER>",
  ]);
  const long = linesOf({ ...base, "@type": "sourceDescription", sourceDescription: { ...source, extended: true } });
  for (const line of ["Topic      t (partitions: 1, replicas: 1)", "  CTAS_T_1 (RUNNING): CREATE TABLE T AS"])
    assert(long.includes(line), line);
});

test("at the SQL prompt, EXPLAIN draws the query's topology", () => {
  const topology = "Source: A (topics: [a])\n --> B\nProcessor: B (stores: [])\n --> none\n <-- A";
  const queryDescription = {
    id: "CTAS_T_1",
    statementText: "CREATE TABLE T …;",
    fields,
    sources: ["A"],
    sinks: ["T"],
    topology,
    executionPlan: " > [ PROJECT ]\n",
    overriddenProperties: {},
    state: "RUNNING",
    queryType: "PERSISTENT",
  } as const;
  const lines = linesOf({ ...base, "@type": "queryDescription", queryDescription });
  assert.deepEqual(lines.slice(-3), ["Topology:", "  [a] ─▶ B", ""]);
  const other = linesOf({
    ...base,
    "@type": "queryDescription",
    queryDescription: { ...queryDescription, topology: "?" },
  });
  assert.equal(other.at(-2), "  ?", "a text of another form is shown as it is");
});

test("the SQL prompt shows a failed query with its error and its lag", () => {
  const listed = linesOf({ ...base, "@type": "queries", queries: [{ ...query, state: "ERROR", reason: "No topic." }] });
  assert.match(listed[1] ?? "", /ERROR: No topic\./);
  const described = linesOf({
    ...base,
    "@type": "query_descriptions",
    queryDescriptions: [
      {
        id: "CTAS_T_1",
        statementText: "CREATE TABLE T …;",
        fields,
        sources: ["A"],
        sinks: ["T"],
        topology: "",
        executionPlan: "",
        overriddenProperties: {},
        state: "ERROR",
        queryType: "PERSISTENT",
        queryErrors: [{ timestamp: 1, errorMessage: "No topic.", type: "SYSTEM" }],
        tasksMetadata: [{ taskId: "0_1", lag: 7 }],
      },
    ],
  });
  for (const line of ["Lag        7 (tasks here: 1)", "  No topic."]) assert(described.includes(line), line);
});

test("the SQL prompt prints a message for an empty list, and an error for a failed statement", () => {
  assert.deepEqual(linesOf({ ...base, "@type": "queries", queries: [] }), ["No running queries.", ""]);
  const commandStatus = { status: "ERROR", message: "The topic is gone.", queryId: null } as const;
  const failed: Entity = { ...base, "@type": "currentStatus", commandId: "", commandStatus, commandSequenceNumber: 1 };
  assert.throws(() => formatKsqlEntity(failed, 80), { message: "The topic is gone." });
});
