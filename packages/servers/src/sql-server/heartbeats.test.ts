/** Load balancers close a response that is silent, so idle streams get heartbeats. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:http2";
import { test } from "node:test";
import { startTestSqlServer } from "./testing/test-sql-server.ts";

const createOrders = "CREATE STREAM orders (id BIGINT, city VARCHAR) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');";
const sql = "SELECT * FROM orders EMIT CHANGES LIMIT 1;";
const parseLines = (text: string): unknown[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

for (const [path, accept, parse, items] of [
  ["/query-stream", "application/vnd.ksqlapi.delimited.v1", parseLines, 2],
  ["/query-stream", "application/json", JSON.parse, 2],
  ["/query", "application/json", JSON.parse, 3],
] as const)
  test(`an idle query at ${path} sends whitespace through a proxy, and its response stays valid ${accept}`, async () => {
    await using server = await startTestSqlServer({ heartbeatMs: 5 });
    await server.engine.execute(createOrders);
    const headers = { accept, "x-forwarded-for": "127.0.0.1" };
    const request = { method: "POST", headers, body: JSON.stringify({ sql, ksql: sql }) };
    let text = "";
    let isInserted = false;
    for await (const chunk of (await fetch(`${server.address}${path}`, request)).body ?? []) {
      text += Buffer.from(chunk).toString();
      if (isInserted || !/\s{3}$/.test(text)) continue;
      isInserted = true;
      await (await server.engine.inserter("orders")).insert({ id: 1, city: "Oslo" });
    }
    assert.equal(parse(text).length, items);
  });

for (const path of ["/query", "/query-stream"])
  test(`an idle query at ${path} without a proxy sends whitespace only with heartbeats=true`, async () => {
    await using server = await startTestSqlServer({ heartbeatMs: 5 });
    await server.engine.execute(createOrders);
    const url = `${server.address}${path}`;
    const request = { method: "POST", body: JSON.stringify({ sql, ksql: sql }) };
    const direct = await fetch(url, request);
    const withHeartbeats = await fetch(`${url}?heartbeats=true`, request);
    let text = "";
    for await (const chunk of withHeartbeats.body ?? []) {
      text += Buffer.from(chunk).toString();
      if (/\s{3}$/.test(text)) break;
    }
    await (await server.engine.inserter("orders")).insert({ id: 1, city: "Oslo" });
    assert.match(await direct.text(), /},?\n\S*\[1,"Oslo"]/);
  });

test("an idle query over HTTP/2 sends PING frames, and each chunk stays one item", async () => {
  await using server = await startTestSqlServer({ heartbeatMs: 5 });
  await server.engine.execute(createOrders);
  const session = connect(server.address);
  const request = session.request({ ":method": "POST", ":path": "/query-stream" }).setEncoding("utf8");
  const chunks = request.end(JSON.stringify({ sql })).toArray();
  for (const _ of [1, 2]) await once(session, "ping");
  await (await server.engine.inserter("orders")).insert({ id: 1, city: "Oslo" });
  assert.deepEqual((await chunks).slice(1), ['[1,"Oslo"]\n']);
  session.destroy();
});
