/** Completion in the SQL editor, and the files of results. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SqlRunState } from "../../../../server/live/run-sql.ts";
import type { SqlCompletionNames } from "../../../../server/sql-server.ts";
import { formatSqlResultFile, sqlResultFileName } from "./result-file.ts";
import { buildTopicQuery, sqlCompletions } from "./sql-completions.ts";

const names: SqlCompletionNames = {
  sources: [
    { name: "ORDERS", kind: "table", topic: "orders", columns: [{ name: "CITY", type: "STRING" }] },
    { name: "other one", kind: "stream", topic: "other", columns: [{ name: "cents", type: "BIGINT" }] },
  ],
  functions: ["CEIL"],
  keywords: ["CASE", "FROM", "ORDER"],
};

test("SQL completion offers the statement's columns, streams and tables after FROM, and nothing inside strings", () => {
  const at = (text: string) =>
    sqlCompletions(names, text.replace("|", ""), text.indexOf("|"), false).options.map((option) => option.text);
  assert.deepEqual(at("SELECT c| FROM orders; SELECT 1 FROM `other one`"), ["CITY", "CASE", "CEIL("]);
  assert.deepEqual(at("SELECT ce| FROM `other one`"), ["`cents`", "CEIL("]);
  assert.deepEqual(at("SELECT * FROM o|"), ["ORDERS", "`other one`"]);
  for (const text of ["SELECT 'c|", "-- c|", "SELECT * FROM orders|", "SELECT `cents`|"])
    assert.deepEqual(at(text), [], text);
});

test("the suggested SQL query for a topic uses the topic's stream, or creates a stream with an unused name", () => {
  assert.equal(buildTopicQuery(names, "other"), "SELECT * FROM `other one` EMIT CHANGES;");
  assert.match(
    buildTopicQuery(names, "Orders"),
    /^CREATE STREAM IF NOT EXISTS ORDERS_STREAM WITH \(KAFKA_TOPIC = 'Orders'\);/,
  );
});

const result: SqlRunState = {
  ...{ texts: [], warnings: [], isPush: false, rowCount: 2, keptCount: 2, status: "done", error: null },
  columns: ["ID", "=PRICE", "NOTE"],
  rows: [
    { values: ["9007199254740993", "-12.30", '"=1+1,\\"a\\"\\n"'], isDeletion: false },
    { values: ["2", "null", '""'], isDeletion: true },
  ],
};

test("saved SQL results keep all digits, distinguish NULL from an empty string, and contain no spreadsheet formulas", () => {
  assert.equal(
    formatSqlResultFile(result, "csv"),
    `"ID","'=PRICE","NOTE","'@deleted"\r\n9007199254740993,-12.30,"'=1+1,""a""\n",false\r\n2,,"",true\r\n`,
  );
  assert.equal(
    formatSqlResultFile(result, "jsonl"),
    '{"ID":9007199254740993,"=PRICE":-12.30,"NOTE":"=1+1,\\"a\\"\\n"}\n{"ID":2,"=PRICE":null,"NOTE":"","@deleted":true}\n',
  );
});

test("the file name of a saved SQL result says if rows are missing", () => {
  assert.equal(sqlResultFileName(result, "csv"), "result.csv");
  for (const status of ["limit", "stopped", "failed", "running"] as const)
    assert.equal(sqlResultFileName({ ...result, status }, "csv"), "result-incomplete-first-2-rows.csv");
  const push = { ...result, isPush: true, status: "stopped" } as const;
  assert.equal(sqlResultFileName(push, "jsonl"), "result.jsonl");
  assert.equal(sqlResultFileName({ ...push, rowCount: 5 }, "jsonl"), "result-incomplete-newest-2-of-5-rows.jsonl");
});
