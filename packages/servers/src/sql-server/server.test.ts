/** ksqlDB's HTTP API, as curl and ksqlDB's clients use it: each route, the rejected requests, and their error codes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SqlEngine } from "@samsa/sql";
import { startTestSqlServer } from "./testing/test-sql-server.ts";

const createOrders = "CREATE STREAM orders (id BIGINT, city VARCHAR) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');";

test("the SQL server executes statements, and reports their status on request", async () => {
  await using server = await startTestSqlServer();
  const { status, type, body } = await server.post("/ksql", { ksql: createOrders, streamsProperties: {} });
  assert.deepEqual([status, type], [200, "application/vnd.ksql.v1+json"]);
  const [created] = body as [{ readonly commandId: string; readonly commandStatus: object }];
  assert.equal(created.commandId, "stream/ORDERS/create");
  assert.deepEqual((await server.get("/status/stream/ORDERS/create")).body, created.commandStatus);
  assert.deepEqual((await server.get("/status")).body, { commandStatuses: { "stream/ORDERS/create": "SUCCESS" } });
  assert.equal((await server.get("/status/stream/NOBODY/create")).status, 404);
});

test("the error of a failed SQL statement includes its text and the results of earlier statements", async () => {
  await using server = await startTestSqlServer();
  const failed = (await server.post("/ksql", { ksql: `${createOrders} DROP STREAM x;` })) as {
    readonly status: number;
    readonly body: { readonly entities: readonly unknown[] };
  };
  const { entities, ...failure } = failed.body;
  assert.equal(failed.status, 400);
  assert.equal(entities.length, 1);
  assert.deepEqual(failure, {
    "@type": "statement_error",
    error_code: 40001,
    message: "This test engine does not support that.",
    statementText: "DROP STREAM x",
  });
  const { body } = await server.post("/ksql", { ksql: "SHOW STRAMS;" });
  assert.match((body as { readonly message: string }).message, /^Line 1, column 6/);
  assert.equal((body as { readonly error_code: number }).error_code, 40001);
});

test("a SQL statement that cannot be executed gets a client error with the cause, never a server error", async () => {
  await using server = await startTestSqlServer({ bodyBytesMax: 1000, catchUpMs: 1 });
  const refused: readonly (readonly [path: string, body: unknown, code: number, message: RegExp])[] = [
    ["/ksql", { ksql: "SELECT * FROM orders;" }, 40002, /query-stream/],
    ["/ksql", { ksql: "SHOW TOPICS;", commandSequenceNumber: 7 }, 50301, /Statement 7/],
    ["/ksql", {}, 40000, /must have the string field "ksql"/],
    ["/ksql", { ksql: 5 }, 40000, /must have the string field "ksql"/],
    ["/ksql", { ksql: "SHOW TOPICS;", streamsProperties: [] }, 40000, /"streamsProperties" must be a JSON object/],
    ["/ksql", { ksql: "SHOW TOPICS;", streamsProperties: { a: {} } }, 40000, /"a" must be a string/],
    ["/ksql", "{", 40000, /The body is not valid JSON/],
    ["/ksql", "[]", 40000, /The body must be a JSON object/],
    ["/ksql", "", 40000, /The body is empty/],
    ["/ksql", { ksql: " ".repeat(1000) }, 41300, /too large/],
    ["/query", { ksql: "SELECT * FROM nobody;" }, 40001, /NOBODY does not exist/],
    ["/query-stream", { sql: "SELECT" }, 40001, /Line 1/],
    ["/query-stream", { ksql: "SELECT * FROM nobody;" }, 40000, /must have the string field "sql"/],
    ["/close-query", { queryId: "nobody" }, 40000, /Query nobody is not running/],
    ["/inserts-stream", { target: "nobody" }, 40000, /nobody does not exist/],
    ["/inserts-stream", "", 40000, /The first line is empty/],
    ["/ksql/terminate", { deleteTopicList: "bar" }, 40000, /must be an array/],
    ["/ksql/terminate", { deleteTopicList: ["bar("] }, 40001, /'bar\(' is not a valid regular expression/],
    ["/nothing", {}, 40400, /POST \/nothing does not exist/],
  ];
  for (const [path, body, code, message] of refused) {
    const response = await server.post(path, body);
    const failure = response.body as { readonly error_code: number; readonly message: string };
    assert.equal(failure.error_code, code, `${path} ${JSON.stringify(body)}: ${failure.message}`);
    assert.equal(response.status, Math.floor(code / 100));
    assert.match(failure.message, message);
  }
});

test("the SQL server reports its info and health", async () => {
  await using server = await startTestSqlServer();
  const info = { version: "0.29.0", kafkaClusterId: "a-cluster", ksqlServiceId: "default_", serverStatus: "RUNNING" };
  assert.deepEqual((await server.get("/info")).body, { KsqlServerInfo: info });
  assert.deepEqual((await server.get("/")).body, { KsqlServerInfo: info });
  const { clusterStatus } = (await server.get("/clusterStatus")).body as { readonly clusterStatus: object };
  assert.deepEqual(Object.keys(clusterStatus), [server.address.replace("http://", "")]);
  assert.equal((await server.get("/is_valid_property/auto.offset.reset")).body, true);
  assert.equal((await server.get("/is_valid_property/ksql.service.id")).status, 400);
  assert.equal((await server.get("/healthcheck")).status, 200);
  server.engine.isKafkaThere = false;
  const { status, body } = await server.get("/healthcheck");
  const details = { metastore: { isHealthy: true }, kafka: { isHealthy: false } };
  assert.deepEqual([status, body], [503, { isHealthy: false, details }]);
});

test("the SQL server rejects cross-origin POST requests, and selects the response format by the Accept header", async () => {
  await using server = await startTestSqlServer();
  const show = { ksql: "SHOW TOPICS;" };
  for (const origin of ["http://example.org", "null", server.address])
    assert.equal((await server.post("/ksql", show, { origin })).status, 403);
  for (const [accept, type] of [
    ["application/json", "application/json"],
    ["application/vnd.ksql.v1+json; q=0.9, application/json; q=0.5", "application/vnd.ksql.v1+json"],
    ["application/json, text/plain, */*", "application/json"],
  ] as const)
    assert.equal((await server.post("/ksql", show, { accept })).type, type);
  for (const accept of ["application/vnd.ksql.v1+protobuf", "application/json;q=0"])
    assert.equal((await server.post("/ksql", show, { accept })).status, 406);
});

test("the SQL server refuses a request body that is not UTF-8", async () => {
  await using server = await startTestSqlServer();
  // The replacement character has as many bytes as this incomplete one.
  const body = Buffer.from('{"ksql": "SHOW STREAMS; -- \xf0\x9f\x98"}', "latin1");
  const response = await fetch(`${server.address}/ksql`, { method: "POST", body });
  assert.equal(response.status, 400);
  assert.match(await response.text(), /The body is not valid UTF-8/);
});

test("the SQL server keeps all digits of a number in sessionVariables", async (context) => {
  await using server = await startTestSqlServer();
  const execute = context.mock.method(server.engine as SqlEngine, "execute");
  const variables = '{"a": 9007199254740993, "b": 0.12345678901234567891, "c": 5.0}';
  await server.post("/ksql", `{"ksql": "SHOW STREAMS;", "sessionVariables": ${variables}}`);
  const values = execute.mock.calls[0]?.arguments[1].variables.values();
  assert.deepEqual([...(values ?? [])], ["9007199254740993", "0.12345678901234567891", "5"]);
});
