/** Servers query each other with the same HTTP API as clients. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { forwardedForHeader } from "../http-security/forwarded-for-header.ts";
import { createQueryForwarder } from "./sql-requester.ts";

const { signal } = new AbortController();

async function responseOf(endpoint: string): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of createQueryForwarder({ forwardedFor: "there" })({
    endpoint,
    body: '{"sql":"SELECT 1;"}',
    signal,
  }))
    lines.push(line);
  return lines;
}

test("the SQL client streams response lines one by one, and an unreachable server is an error", async () => {
  const server = createServer(async (request, response) => {
    assert.deepEqual([request.method, request.url], ["POST", "/query-stream"]);
    assert.equal(request.headers[forwardedForHeader], "there");
    response.write('{"queryId":"1"}\n[1');
    response.end(`,"${await text(request)}"]\n`);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  assert.deepEqual(await responseOf(endpoint), ['{"queryId":"1"}', '[1,"{"sql":"SELECT 1;"}"]']);
  server.close();
  server.closeAllConnections();
  await once(server, "close");
  await assert.rejects(responseOf(endpoint));
});

test("the timeout ends the wait for a line, and does not run while the caller has one", async (context) => {
  const server = createServer((_, response) => response.write("[1]\n")).listen(0, "127.0.0.1");
  context.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const timers = new Set<() => void>();
  const setTimer = (_: number, expire: () => void) => {
    timers.add(expire);
    return { cancel: () => void timers.delete(expire) };
  };
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const lines = createQueryForwarder({ clock: { setTimer } })({ endpoint, body: "", signal })[Symbol.asyncIterator]();
  assert.deepEqual([(await lines.next()).value, timers.size], ["[1]", 0]);
  const second = lines.next();
  await context.waitFor(() => assert.equal(timers.size, 1), { timeout: 30_000 });
  for (const expire of timers) expire();
  await assert.rejects(second, /does not respond/);
});

test("a server without HTTPS sends no password to another machine", async () => {
  const request = { endpoint: "other.invalid:8088", body: "", signal: AbortSignal.abort() };
  const lines = createQueryForwarder({ authorization: "Basic YTpi" })(request);
  await assert.rejects(lines[Symbol.asyncIterator]().next(), /HTTPS/);
});
