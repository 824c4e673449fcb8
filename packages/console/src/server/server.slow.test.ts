/** Which requests the console's server accepts and rejects, over real connections. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type IncomingMessage, type OutgoingHttpHeaders, request } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { brotliCompressSync } from "node:zlib";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { apiOperations } from "./operations/index.ts";
import { createConsoleServer } from "./server.ts";

const pagesDirectory = mkdtempSync(join(tmpdir(), "samsa-pages-"));
writeFileSync(join(pagesDirectory, "index.html"), '<title>Samsa</title><script src="./assets/page.js"></script>');
writeFileSync(join(pagesDirectory, "introduction.html"), '<a href="./">Samsa</a>');
mkdirSync(join(pagesDirectory, "assets"));
writeFileSync(join(pagesDirectory, "assets/page.js.br"), brotliCompressSync("start();"));
after(() => rmSync(pagesDirectory, { recursive: true }));

/** No cluster is running at the address: the server must reject requests before it contacts the cluster. */
async function serve(options: { readonly isReadOnly?: boolean; readonly allowedHosts?: readonly string[] } = {}) {
  const kafka = new Kafka({ brokers: "127.0.0.1:1" });
  const { isReadOnly = false, allowedHosts = [] } = options;
  const { clock } = createRealWorld({ logger: silentLogger });
  const context = { kafka, admin: kafka.admin(), clock, bootstrapServers: "", inside: undefined, isReadOnly };
  const server = await createConsoleServer({ context, pagesDirectory, allowedHosts });
  await server.listen({ host: "127.0.0.1", port: 0 });
  const { port } = server.server.address() as AddressInfo;
  return {
    port,
    send: (headers: OutgoingHttpHeaders, { method = "GET", path = "/", body = "" } = {}) =>
      new Promise<IncomingMessage>((resolve, reject) => {
        const requested = request({ port, host: "127.0.0.1", method, path, headers, agent: false }, (response) =>
          resolve(response.resume()),
        );
        requested.on("upgrade", (response, socket) => {
          socket.destroy();
          resolve(response);
        });
        requested.on("error", reject);
        requested.end(body);
      }),
    [Symbol.asyncDispose]: async () => {
      await server.close();
      await kafka.close();
    },
  };
}

const json = { "content-type": "application/json" };
/** The input is invalid for the operation, so a validation error means that the request was let through. */
const write = { method: "POST", path: "/api/listTopics", body: '"no input"' };
const letThrough = 400;
const refused = 403;

test("the console accepts IP addresses and known host names, and rejects other Host headers", async () => {
  await using console = await serve({ allowedHosts: ["Console.example.org", "proxy.example.org:8443"] });
  const known = ["localhost", "LocalHost:9080", "127.0.0.1", "192.168.1.5:80", "[::1]:9080", "[::1]"];
  for (const host of [...known, "console.example.org", "CONSOLE.example.org:80", "proxy.example.org"])
    assert.equal((await console.send({ host })).statusCode, 200, host);
  const foreign = [
    "evil.example",
    "127.0.0.1.evil.example",
    "localhost.evil.example:9080",
    "localhost:9080@evil",
    "::1",
  ];
  for (const host of [...foreign, "[evil]", "example.org"])
    assert.equal((await console.send({ host })).statusCode, refused, host);
});

test("the console decompresses a script that is stored compressed, and serves it as JavaScript", async () => {
  await using console = await serve();
  const response = await fetch(`http://127.0.0.1:${console.port}/assets/page.js`);
  assert.equal(response.headers.get("content-type"), "text/javascript; charset=utf-8");
  assert.equal(await response.text(), "start();");
});

test("the console's pages refer to their scripts by relative URLs, so they work under a proxy's path prefix", async () => {
  await using console = await serve();
  const textAt = async (path: string) => (await fetch(`http://127.0.0.1:${console.port}${path}`)).text();
  const scriptAt = async (path: string) => /src="(.*)"/.exec(await textAt(path))?.[1];
  assert.equal(await scriptAt("/"), "./assets/page.js");
  assert.equal(await scriptAt("/topics?find=a/b"), "./assets/page.js");
  assert.equal(await scriptAt("/topics/orders/settings"), "../../assets/page.js");
  for (const group of ["a%5Cb", "a%2Fb", ":..", "%00"])
    assert.equal(await scriptAt(`/groups/${group}`), "../assets/page.js");
  assert.equal(await textAt("/introduction"), '<a href="./">Samsa</a>');
  assert.equal(
    (await console.send({ host: "localhost" }, { path: "/assets/page-of-an-older-release.js" })).statusCode,
    404,
  );
});

test("API requests are accepted only from the console's own origin", async () => {
  await using console = await serve({ allowedHosts: ["console.example.org", "proxy.example.org:8443"] });
  const status = async (host: string, origin?: string) =>
    (await console.send({ host, ...json, ...(origin === undefined ? {} : { origin }) }, write)).statusCode;
  assert.equal(await status("localhost:9080", "http://localhost:9080"), letThrough);
  assert.equal(await status("LOCALHOST:9080", "http://localhost:9080"), letThrough);
  assert.equal(await status("[::1]:9080", "http://[::1]:9080"), letThrough);
  // Behind a TLS proxy, which may or may not forward the host name.
  assert.equal(await status("console.example.org", "https://console.example.org"), letThrough);
  assert.equal(await status("127.0.0.1:9080", "https://console.example.org"), letThrough);
  assert.equal(await status("127.0.0.1:9080", "https://proxy.example.org:8443"), letThrough);
  for (const origin of [
    undefined,
    "null",
    "http://localhost:3000",
    "http://evil.example",
    "file://",
    "http://localhost",
  ])
    assert.equal(await status("localhost:9080", origin), refused, `from ${origin}`);
  assert.equal(await status("127.0.0.1:9080", "https://console.example.org:3000"), refused);
});

test("a WebSocket is accepted only from the console's own origin, and a rejected one leaves no connection", async () => {
  await using console = await serve();
  const follow = (origin: string) =>
    console.send(
      {
        host: "localhost",
        origin,
        connection: "Upgrade",
        upgrade: "websocket",
        "sec-websocket-version": "13",
        "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
      },
      { path: "/live" },
    );
  assert.equal((await follow("http://localhost")).statusCode, 101);
  const response = await follow("http://localhost:3000");
  assert.equal(response.statusCode, refused);
  // Closing the server at the end of the test waits for each connection.
});

test("another site can link to the console, but cannot embed it or load its resources", async () => {
  await using console = await serve();
  const status = async (site: string, mode: string) =>
    (await console.send({ host: "localhost", "sec-fetch-site": site, "sec-fetch-mode": mode })).statusCode;
  assert.equal(await status("cross-site", "navigate"), 200);
  assert.equal(await status("none", "navigate"), 200);
  assert.equal(await status("same-origin", "no-cors"), 200);
  assert.equal(await status("cross-site", "no-cors"), refused);
  assert.equal(await status("same-site", "cors"), refused);
});

test("every response has a Content-Security-Policy that forbids foreign scripts", async () => {
  await using console = await serve();
  for (const path of ["/", "/topics/orders", "/no-such-file.js"]) {
    const { headers } = await console.send({ host: "localhost" }, { path });
    const policy = String(headers["content-security-policy"]);
    assert.match(policy, /default-src 'none'; script-src 'self';/);
    assert.doesNotMatch(policy, /unsafe/);
    assert.equal(headers["x-content-type-options"], "nosniff");
  }
});

test("the console refuses an oversized request body before reading the body", async () => {
  await using console = await serve();
  const headers = { host: "localhost", origin: "http://localhost", ...json, "content-length": 17 * 1024 * 1024 };
  const response = console.send(headers, write);
  assert.equal((await response).statusCode, 413);
});

test("a read-only console rejects every write operation, whatever its input", async () => {
  await using console = await serve({ isReadOnly: true });
  const headers = { host: "localhost", origin: "http://localhost", ...json };
  for (const [name, { access }] of Object.entries(apiOperations)) {
    const response = await console.send(headers, { method: "POST", path: `/api/${name}`, body: '"no input"' });
    assert.equal(response.statusCode, access === "write" ? refused : letThrough, name);
  }
});
