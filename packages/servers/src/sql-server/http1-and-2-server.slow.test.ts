/** HTTP/1.1 and HTTP/2 on one port, as ksqlDB's clients use them: without TLS, and without an upgrade request. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type ClientHttp2Session, connect as connectHttp2, constants } from "node:http2";
import { connect } from "node:net";
import { test } from "node:test";
import { startTestSqlServer } from "./testing/test-sql-server.ts";

const createOrders = "CREATE STREAM orders (id BIGINT, city VARCHAR) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');";
const sql = "SELECT * FROM orders EMIT CHANGES;";

async function startQuery(session: ClientHttp2Session, statement = sql) {
  const request = session.request({ ":method": "POST", ":path": "/query-stream" });
  request.setEncoding("utf8");
  request.end(JSON.stringify({ sql: statement }));
  const [headers] = (await once(request, "response")) as [{ readonly ":status": number }];
  return { request, status: headers[":status"] };
}

test("the SQL server sends each row as its own HTTP chunk, even if many rows are buffered", async () => {
  await using server = await startTestSqlServer();
  await server.engine.execute(createOrders);
  const orders = await server.engine.inserter("orders");
  const rows = 500;
  for (let id = 0; id < rows; id++) await orders.insert({ id, city: "Oslo" });
  const session = connectHttp2(server.address);
  const { request } = await startQuery(session, `SELECT * FROM orders EMIT CHANGES LIMIT ${rows};`);
  const chunks = (await request.toArray()) as readonly string[];
  assert.equal(chunks.length, 1 + rows);
  assert.deepEqual(chunks.slice(1, 3), ['[0,"Oslo"]\n', '[1,"Oslo"]\n']);
  session.destroy();
});

test("the SQL server sends all insert acknowledgements, including those still buffered when the stream ends", async () => {
  await using server = await startTestSqlServer();
  await server.engine.execute(createOrders);
  const session = connectHttp2(server.address);
  const rows = 1000;
  for (let turn = 0; turn < 5; turn++) {
    const request = session.request({ ":method": "POST", ":path": "/inserts-stream" });
    request.setEncoding("utf8");
    request.end(`{"target":"orders"}\n${'{"id":1}\n'.repeat(rows)}`);
    const lines = ((await request.toArray()) as readonly string[]).join("").trimEnd().split("\n");
    assert.deepEqual(
      lines,
      Array.from({ length: rows }, (_, seq) => JSON.stringify({ status: "ok", seq })),
    );
  }
  session.destroy();
});

test("the SQL server limits the queries per connection, and cancelling a query frees its slot", async () => {
  await using server = await startTestSqlServer({ runningPerConnectionMax: 2 });
  await server.engine.execute(createOrders);
  const session = connectHttp2(server.address);
  const [first, second] = [await startQuery(session), await startQuery(session)];
  assert.deepEqual([first.status, second.status, (await startQuery(session)).status], [200, 200, 429]);
  assert.equal((await server.post("/query-stream", { sql: `${sql.slice(0, -1)} LIMIT 0;` })).status, 200);
  first.request.close(constants.NGHTTP2_CANCEL);
  while (server.engine.running.size > 1) await server.engine.untilChanged();
  assert.equal((await startQuery(session)).status, 200);
  session.destroy();
  await server.engine.untilNoneRuns();
});

test("a stopping SQL server notifies its clients and does not wait for idle connections", async () => {
  const server = await startTestSqlServer();
  await server.engine.execute(createOrders);
  const session = connectHttp2(server.address);
  const { request } = await startQuery(session);
  const { hostname, port } = new URL(server.address);
  const silent = connect(Number(port), hostname);
  await once(silent, "connect");
  const chunks = request.toArray();
  await server[Symbol.asyncDispose]();
  assert.match(String((await chunks).at(-1)), /The server is shutting down/);
  assert.equal(server.engine.running.size, 0);
});

test("the SQL server accepts an HTTP/1 request that arrives byte by byte, and closes a connection that sends nothing", async () => {
  await using server = await startTestSqlServer({ firstBytesMs: 20 });
  const { hostname, port } = new URL(server.address);
  const slow = connect({ host: hostname, port: Number(port), noDelay: true });
  for (const letter of "PUT") await new Promise((sent) => slow.write(letter, sent));
  slow.write(" /info HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}");
  const [response] = (await once(slow, "data")) as [Buffer];
  assert.match(response.toString(), /^HTTP\/1.1 404/);
  slow.destroy();
  const silent = connect(Number(port), hostname);
  await once(silent.resume(), "close");
});
