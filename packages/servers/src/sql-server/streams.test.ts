/** Streamed responses: their formats, how they end, and that no query keeps running without a client. */
import assert from "node:assert/strict";
import { connect } from "node:net";
import { test } from "node:test";
import { toRawJsonNumber } from "@samsa/values";
import { startTestSqlServer } from "./testing/test-sql-server.ts";

const createOrders = "CREATE STREAM orders (id BIGINT, city VARCHAR) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');";
const delimited = { accept: "application/vnd.ksqlapi.delimited.v1" };

async function startWithOrders(limits: Parameters<typeof startTestSqlServer>[0] = {}) {
  const server = await startTestSqlServer(limits);
  await server.engine.execute(createOrders);
  const { inserter } = server.engine;
  const orders = await inserter.call(server.engine, "orders");
  return { server, orders, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

test("the SQL server returns query results as one JSON array or as delimited lines", async () => {
  await using started = await startWithOrders();
  const { server, orders } = started;
  await orders.insert({ id: 9007199254740993n, city: "Oslo" });
  const request = (path: string, body: object, headers = {}) => server.text(path, body, headers);
  assert.equal(
    await request("/query", { ksql: "SELECT * FROM orders EMIT CHANGES LIMIT 1;" }),
    '[{"header":{"queryId":"query_1","schema":"`ID` BIGINT, `CITY` STRING"}},\n' +
      '{"row":{"columns":[9007199254740993,"Oslo"]}},\n{"finalMessage":"Limit Reached"}]\n',
  );
  const sql = "SELECT * FROM orders;";
  assert.match(await request("/query", { ksql: sql }), /"finalMessage":"Query Completed"\}\]\n$/);
  const header = (id: string) => `{"queryId":"${id}","columnNames":["ID","CITY"],"columnTypes":["BIGINT","STRING"]}`;
  assert.equal(await request("/query-stream", { sql }), `${header("query_3")}\n[9007199254740993,"Oslo"]\n`);
  assert.equal(
    await request("/query-stream", { sql }, { accept: "application/json" }),
    `[${header("query_4")},\n[9007199254740993,"Oslo"]]\n`,
  );
});

test("a query over a SQL table returns the key columns, and returns tombstones on /query but not on /query-stream", async () => {
  await using server = await startTestSqlServer();
  const { engine } = server;
  await engine.execute("CREATE TABLE t (id INT PRIMARY KEY, v INT) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');");
  const rows = engine.streams.get("T")?.rows;
  rows?.push({ columns: [1, 5] }, { columns: [1, null], isDeletion: true }, { columns: [2, 6] });
  const request = (path: string, text: string) => server.text(path, { ksql: text, sql: text });
  const first = (schema: string, id: number) => `[{"header":{"queryId":"query_${id}","schema":"${schema}"}},\n`;
  assert.equal(
    await request("/query", "SELECT * FROM t LIMIT 1;"),
    `${first("`ID` INTEGER KEY, `V` INTEGER", 1)}{"row":{"columns":[1,5]}}]\n`,
    "a look-up has no message at its end: clients take each item for a row",
  );
  assert.equal(
    await request("/query", "SELECT * FROM t EMIT CHANGES LIMIT 2;"),
    `${first("`ID` INTEGER, `V` INTEGER", 2)}{"row":{"columns":[1,5]}},\n` +
      '{"row":{"columns":[1,null],"tombstone":true}},\n{"finalMessage":"Limit Reached"}]\n',
  );
  const lines = await request("/query-stream", "SELECT * FROM t EMIT CHANGES LIMIT 3;");
  assert.deepEqual(lines.split("\n").slice(1), ["[1,5]", "[2,6]", ""]);
});

test("on request, the SQL server reports the errors of single rows in each response format", async () => {
  await using started = await startWithOrders();
  const { server } = started;
  const { engine } = server;
  const query = engine.query.bind(engine);
  const problems = { count: 2, summary: "2 errors", listen() {} };
  engine.query = async (...given) => ({ ...(await query(...given)), problems });
  const body = { ksql: "SELECT * FROM orders;", sql: "SELECT * FROM orders;" };
  assert.doesNotMatch(await server.text("/query", body), /warning/);
  assert.deepEqual(JSON.parse(await server.text("/query?warnings=true", body))[1], { warning: "2 errors" });
  assert.match(await server.text("/query-stream?warnings=true", body), /\n\{"warning":"2 errors"\}\n$/);
  const array = await server.text("/query-stream?warnings=true", body, { accept: "application/json" });
  assert.deepEqual(JSON.parse(array)[1], { warning: "2 errors" });
});

test('the "limit reached" message is sent only if the LIMIT was reached', async () => {
  await using started = await startWithOrders();
  const { server, orders } = started;
  await orders.insert({ id: 1, city: "Oslo" });
  const ended = (text: string) => server.text("/query", { ksql: text });
  assert.match(await ended("SELECT * FROM orders LIMIT 1;"), /"Limit Reached"/);
  assert.match(await ended("SELECT * FROM orders LIMIT 2;"), /"Query Completed"/);
  assert.match(await ended("SELECT * FROM orders WHERE city <> 'no limit';"), /"Query Completed"/);
});

test("the SQL server returns the output of PRINT as text lines, and refuses a request for JSON", async () => {
  await using started = await startWithOrders();
  const { server, orders } = started;
  await orders.insert({ id: 1, city: "Oslo" });
  const print = "PRINT 'ORDERS' LIMIT 1;";
  for (const [path, body] of [
    ["/query-stream", { sql: print }],
    ["/query", { ksql: print }],
  ] as const)
    assert.equal(await server.text(path, body), "value: 1, Oslo\n");
  assert.equal((await server.post("/query-stream", { sql: print }, { accept: "application/json" })).status, 406);
  assert.equal(server.engine.running.size, 0);
});

test("a push query runs until it is closed or its client disconnects", async () => {
  await using started = await startWithOrders();
  const { server, orders } = started;
  const sql = "SELECT * FROM orders EMIT CHANGES;";
  const closed = await server.lines("/query-stream", { sql });
  const { queryId } = JSON.parse((await closed.next()).value) as { readonly queryId: string };
  for (const id of [1, 2]) {
    await orders.insert({ id, city: "Oslo" });
    assert.equal((await closed.next()).value, `[${id},"Oslo"]`);
  }
  assert.equal((await server.post("/close-query", { queryId })).status, 200);
  assert.equal((await closed.next()).done, true);
  assert.equal((await server.post("/close-query", { queryId })).status, 400);
  const rows = await server.lines("/query", { ksql: sql });
  const [{ header }] = JSON.parse(`${(await rows.next()).value.slice(0, -1)}]`) as [{ header: { queryId: string } }];
  await server.post("/close-query", header);
  for (const _ of [1, 2]) await rows.next();
  assert.equal((await rows.next()).value, '{"finalMessage":"Query Completed"}]');
  const leaves = new AbortController();
  await (await server.lines("/query-stream", { sql }, leaves.signal)).next();
  assert.equal(server.engine.running.size, 1);
  leaves.abort();
  await server.engine.untilNoneRuns();
});

test("a client that does not read applies backpressure to its query, which is eventually closed", async () => {
  await using started = await startWithOrders({ slowClientMs: 50 });
  const { server, orders } = started;
  const city = "x".repeat(100_000);
  const rows = 1000;
  for (let id = 0; id < rows; id++) await orders.insert({ id, city });
  const { hostname, port } = new URL(server.address);
  const socket = connect(Number(port), hostname);
  const body = JSON.stringify({ sql: "SELECT * FROM orders EMIT CHANGES;" });
  socket.write(`POST /query-stream HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  // The client reads nothing at all.
  await server.engine.untilOneRuns();
  await server.engine.untilNoneRuns();
  assert(server.engine.given < rows, `${server.engine.given} rows have left`);
  socket.destroy();
});

test("the SQL server stores and acknowledges inserted rows in order, and returns an error for an invalid row", async () => {
  await using started = await startWithOrders({ insertsInFlightMax: 2 });
  const { server } = started;
  const rows = [
    '{"id":9007199254740993,"city":"Oslo"}',
    "",
    '{"id":1,"ci',
    '{"__proto__":1,"id":2,"city":3}',
    '{"ID":4}',
  ];
  const lines = (await server.text("/inserts-stream", `{"target":"orders"}\n${rows.join("\n")}`)).trim().split("\n");
  const acknowledged = lines.map((line) => JSON.parse(line) as { readonly message?: string });
  assert.deepEqual(acknowledged[0], { status: "ok", seq: 0 });
  assert.match(acknowledged[1]?.message ?? "", /The row is not valid JSON/);
  assert.match(acknowledged[2]?.message ?? "", /too many columns/);
  assert.deepEqual(acknowledged[3], { status: "ok", seq: 3 });
  assert.deepEqual(
    server.engine.streams.get("ORDERS")?.rows.map(({ columns }) => columns),
    [
      [toRawJsonNumber("9007199254740993"), "Oslo"],
      [4, null],
    ],
  );
  const asArray = await server.text("/inserts-stream", '{"target":"orders"}\n{"id":1}\n{"id":2}', {
    accept: "application/json",
  });
  assert.deepEqual(JSON.parse(asArray), [
    { status: "ok", seq: 0 },
    { status: "ok", seq: 1 },
  ]);
});

test("an oversized line ends the SQL server's insert stream with an error", async () => {
  await using started = await startWithOrders({ bodyBytesMax: 100 });
  const { server } = started;
  const text = await server.text("/inserts-stream", `{"target":"orders"}\n{"id":1}\n${"x".repeat(200_000)}`);
  const [first = "", second = ""] = text.split("\n");
  assert.deepEqual(JSON.parse(first), { status: "ok", seq: 0 });
  assert.equal((JSON.parse(second) as { readonly error_code: number }).error_code, 41300);
});

test("concurrent SQL queries are limited per server and per connection", async () => {
  await using started = await startWithOrders({ runningMax: 1 });
  const { server } = started;
  const sql = "SELECT * FROM orders EMIT CHANGES;";
  const first = await server.lines("/query-stream", { sql });
  const { queryId } = JSON.parse((await first.next()).value) as { readonly queryId: string };
  const refused = await server.post("/query-stream", { sql }, delimited);
  assert.deepEqual([refused.status, (refused.body as { readonly error_code: number }).error_code], [429, 42900]);
  await server.post("/close-query", { queryId });
  await first.next();
  assert.equal((await server.post("/query-stream", { sql: "SELECT * FROM nobody;" })).status, 400);
  assert.equal(
    await server.text("/query-stream", { sql: `${sql.slice(0, -1)} LIMIT 0;` }).then((text) => text.split("\n").length),
    2,
  );
});

test("a row inserted through the SQL server keeps the digits of its numbers, and is refused if it is not UTF-8", async () => {
  await using started = await startWithOrders();
  const { server } = started;
  const city = "[1.10,1e400,9007199254740993]";
  const body = Buffer.from(`{"target":"orders"}\n{"city":"K\xf6ln"}\n{"id":1,"city":${city}}`, "latin1");
  const response = await fetch(`${server.address}/inserts-stream`, {
    method: "POST",
    body,
    headers: { "content-type": "application/json" },
  });
  assert.match(await response.text(), /The row is not valid UTF-8.*\n\{"status":"ok","seq":1\}/);
  assert.equal(JSON.stringify(server.engine.streams.get("ORDERS")?.rows[0]?.columns), `[1,${city}]`);
});
