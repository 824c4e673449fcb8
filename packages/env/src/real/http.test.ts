/** The HTTP client against servers on this machine. `forward-request.test.ts` of the servers covers TLS. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { silentLogger } from "../logger.ts";
import { keepHttpConnectionsAlive } from "./http-keep-alive.ts";
import { createRealWorld } from "./world.ts";

const { http } = createRealWorld({ logger: silentLogger });

async function serve(context: TestContext, respond: RequestListener) {
  const server = createServer(respond).listen(0, "127.0.0.1");
  context.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return { server, request: { method: "GET", url, responseBytesMax: 100 } };
}

test("an HTTP request sends its body, headers and URL credentials, and a redirect is not followed", async (context) => {
  const { request } = await serve(context, async (received, response) => {
    const { authorization, tenant } = received.headers;
    const name = Buffer.from(String(tenant), "latin1").toString();
    response.writeHead(307, { location: "/next" }).end(`${authorization} ${name} ${await text(received)}`);
  });
  Object.assign(request.url, { username: "a", password: "b" });
  const response = await http.request({ ...request, method: "DELETE", headers: { tenant: "東" }, body: "é" });
  assert.deepEqual([response.status, response.headers.location], [307, "/next"]);
  assert.equal(response.body.toString(), "Basic YTpi 東 é");
});

test("an HTTP response body that is too large or incomplete is an error, with and without Content-Length", async (context) => {
  const { request } = await serve(context, ({ url = "" }, response) => {
    if (url.includes("declared")) response.setHeader("content-length", url.includes("large") ? 101 : 50);
    if (url.includes("large")) response.write("x".repeat(101));
    else response.write("x", () => response.destroy());
  });
  for (const length of ["declared", "chunked"]) {
    const get = (path: string) => http.request({ ...request, url: new URL(`${path}-${length}`, request.url) });
    await assert.rejects(get("large"), /larger than 100 bytes/);
    await assert.rejects(get("cut"), { code: "ECONNRESET" });
  }
});

test("timeoutMs and idleTimeoutMs apply while an HTTP request waits for the headers and while it reads the body", async (context) => {
  const { request } = await serve(context, ({ url }, response) => url === "/body" && response.write("x"));
  for (const path of ["headers", "body"])
    for (const timeout of [{ timeoutMs: 50 }, { idleTimeoutMs: 50 }])
      await assert.rejects(http.request({ ...request, ...timeout, url: new URL(path, request.url) }), {
        name: "TimeoutError",
        message: "no response within 50 ms",
      });
});

test("an HTTP stream yields chunks as they arrive, and an abort or an early end closes its connection", async (context) => {
  let closed: Promise<unknown> | undefined;
  const { request } = await serve(context, (_, response) => {
    closed = once(response, "close");
    response.write("first");
  });
  const stopping = new AbortController();
  const chunks = (await http.stream({ ...request, signal: stopping.signal })).body[Symbol.asyncIterator]();
  assert.equal(String((await chunks.next()).value), "first");
  stopping.abort(new Error("stopped"));
  await assert.rejects(chunks.next(), /stopped/);
  await closed;
  await assert.rejects(http.stream({ ...request, signal: stopping.signal }), /stopped/);
  for await (const _ of (await http.stream(request)).body) break;
  await closed;
});

test("HTTP requests of a pool share its connections, and other requests get their own connections", async (context) => {
  const { server, request } = await serve(context, (_, response) => response.end());
  let connections = 0;
  server.on("connection", () => connections++);
  const pool = { connectionsMax: 1 };
  await Promise.all([1, 2, 3].map(() => http.request({ ...request, pool })));
  assert.equal(connections, 1);
  for (const _ of [1, 2]) await http.request(request);
  assert.equal(connections, 3);
});

test("an HTTP pool closes a connection that was unused for idleMsMax", async (context) => {
  const { server, request } = await serve(context, (_, response) => response.end());
  server.keepAliveTimeout = 0;
  const closed = once(server, "connection").then(([socket]) => once(socket, "close"));
  await http.request({ ...request, pool: { connectionsMax: 1, idleMsMax: 20 } });
  await closed;
});

test("a server keeps idle connections for 75 s, and for 5 s once half of its connections are open", async (context) => {
  const { server, request } = await serve(context, (_, response) => response.end());
  keepHttpConnectionsAlive(server).maxConnections = 4;
  for (const seconds of [75, 75, 5]) {
    const { headers } = await http.request({ ...request, pool: { connectionsMax: 1 } });
    assert.equal(headers["keep-alive"], `timeout=${seconds}`);
  }
});
