/** The responses to monitoring requests, on the console's port and on a separate one. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { startNode } from "samsa";

async function send(address: string, headers: Readonly<Record<string, string>> = {}) {
  const requested = request(address, { headers, agent: false }).end();
  const [response] = await once(requested, "response");
  return {
    status: response.statusCode as number,
    type: String(response.headers["content-type"]),
    body: await text(response),
  };
}

test("the console port serves health and metrics without starting the console process", async () => {
  await using node = await startNode({ consolePort: 0, topics: { orders: 2 } });
  const address = node.consoleAddress ?? assert.fail("it has a page");
  assert.equal(node.metricsAddress, `${address}/metrics`);
  const metrics = await send(node.metricsAddress);
  assert.equal(metrics.status, 200);
  assert.match(metrics.type, /^text\/plain; version=0\.0\.4/);
  assert.match(metrics.body, /^kafka_log_log_logendoffset\{topic="orders",partition="1"\} 0$/m);
  assert.match(metrics.body, /^process_resident_memory_bytes \d+$/m);
  assert.deepEqual(await send(`${address}/healthz`), { status: 200, type: "text/plain; charset=utf-8", body: "ok\n" });
  const ready = await send(`${address}/readyz`, { accept: "application/json" });
  assert.deepEqual([ready.status, JSON.parse(ready.body)], [200, { ok: true, reasons: [] }]);
  assert.equal((await send(`${address}/healthz`, { host: "foreign.example" })).status, 403);
});

test("the reference lists each metric of a node with its labels", async () => {
  const reference = readFileSync(new URL("../../../../docs/reference/metrics.md", import.meta.url), "utf8");
  const rows = reference.replaceAll("`", "").matchAll(/^\| (\w+) \| \w+ \| (.*?) \|/gm);
  const listed = new Map(Array.from(rows, ([, name, labels]) => [name, labels]));
  await using node = await startNode({ metricsPort: 0, topics: { orders: 1 } });
  const { body } = await send(node.metricsAddress ?? assert.fail("it has metrics"));
  assert.match(body, /^kafka_log_log_size\{/m);
  for (const [sample, name = ""] of body.matchAll(/^(\w+).*/gm)) {
    const labels = sample.match(/\w+(?==")/g) ?? [];
    const isTotal = labels.length === 0 && name.includes("_brokertopicmetrics_");
    assert.equal(listed.get(name), isTotal ? "topic" : labels.join(", "), sample);
  }
});

test("a request for /metrics on a connection that has already loaded a console page gets a redirect", async () => {
  await using node = await startNode({ consolePort: 0 });
  const { hostname, port } = new URL(node.consoleAddress ?? "");
  const connection = connect(Number(port), hostname);
  const both = ["/introduction", "/metrics"].map((path) => `GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`);
  // Sent in two parts, the first of which is already forwarded to the console's process.
  connection.write(both[0] ?? "");
  await once(connection, "data");
  connection.write(both[1] ?? "");
  assert.match(await text(connection), /HTTP\/1\.1 307 [\s\S]*location: \/metrics/i);
  assert.equal((await fetch(node.metricsAddress ?? "")).status, 200);
});

test("the dedicated metrics port serves health and metrics, and nothing else", async () => {
  await using node = await startNode({ metricsPort: 0 });
  assert.equal(node.consoleAddress, undefined);
  const address = node.metricsAddress ?? assert.fail("it has metrics");
  assert.equal((await send(address)).status, 200);
  assert.equal((await send(new URL("/", address).href)).status, 404);
});

test("on a node with authentication, metrics require the token and the liveness check does not", async () => {
  const users = { shop: "secret" };
  const properties = { "samsa.metrics.token": "a-token" };
  await using node = await startNode({ metricsPort: 0, users, properties });
  const address = node.metricsAddress ?? assert.fail("it has metrics");
  assert.equal((await send(address)).status, 401);
  assert.equal((await send(address, { authorization: "Bearer another" })).status, 401);
  assert.equal((await send(address, { authorization: "Bearer a-token" })).status, 200);
  for (const path of ["/healthz", "/readyz"]) assert.equal((await send(new URL(path, address).href)).status, 200);
  await using without = await startNode({ metricsPort: 0, users });
  assert.match((await send(without.metricsAddress ?? "")).body, /samsa\.metrics\.token/);
});
