/** The lines for other programs: the address, the login, and names that need quotes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildQuerySnippets } from "./query-snippets.ts";

const address = "http://localhost:8181";

test("without a login, the table page's query snippets name the catalog and the table", () => {
  const [duckdb = "", pandas = "", spark = ""] = buildQuerySnippets({
    address,
    table: "shop.orders-eu",
    userName: null,
  }).map(({ text }) => text);
  assert.match(duckdb, /ENDPOINT 'http:\/\/localhost:8181', AUTHORIZATION_TYPE 'none'/);
  assert.match(duckdb, /FROM samsa\.kafka\."shop\.orders-eu"/);
  assert.match(pandas, /uri="http:\/\/localhost:8181"\)/);
  assert.match(pandas, /\("kafka", "shop\.orders-eu"\)/);
  assert.match(spark, /--conf spark\.sql\.catalog\.samsa\.uri=http:\/\/localhost:8181 /);
  assert.match(spark, /FROM samsa\.kafka\.`shop\.orders-eu`/);
});

test("a user name is escaped in the SQL, Python and shell snippets", () => {
  const [duckdb = "", pandas = "", spark = ""] = buildQuerySnippets({
    address,
    table: "orders",
    userName: `o'n"il`,
  }).map(({ text }) => text);
  assert.match(duckdb, /CLIENT_ID 'o''n"il', CLIENT_SECRET 'PASSWORD', OAUTH2_SERVER_URI '.*\/v1\/oauth\/tokens'/);
  assert.match(pandas, /credential="o'n\\"il:PASSWORD"/);
  assert(spark.includes(`--conf 'spark.sql.catalog.samsa.credential=o'\\''n"il:PASSWORD'`), spark);
});
