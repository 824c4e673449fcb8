/** The console of a node with users and a certificate, as other machines reach it: over HTTPS, with a login. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type RequestOptions, request } from "node:https";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { startNode } from "samsa";

test("a secured node serves the console to remote hosts over HTTPS with its own certificate", async (context) => {
  await using node = await startNode({
    users: { anna: "secret" },
    tls: true,
    consolePort: 0,
    topics: { orders: 1 },
    properties: { "samsa.console.host": "0.0.0.0" },
  });
  const address = new URL(node.consoleAddress ?? assert.fail("it has a page"));
  assert.equal(address.protocol, "https:");
  const ca = typeof node.clientOptions.tls === "object" ? String(node.clientOptions.tls.ca) : "";
  let cookie = "";

  async function send(operation: string, input: object): Promise<string> {
    const headers = { "content-type": "application/json", origin: address.origin, cookie };
    const options: RequestOptions = { method: "POST", ca, headers, agent: false };
    const requested = request(new URL(`/api/${operation}`, address), options).end(JSON.stringify(input));
    const [response] = await once(requested, "response");
    cookie = response.headers["set-cookie"]?.[0] ?? cookie;
    return text(response);
  }

  await context.test("users can log in to the console of a secured node", async () => {
    assert.match(await send("listTopics", {}), /NOT_SIGNED_IN/);
    assert.equal(await send("signIn", { name: "anna", password: "secret" }), '{"result":{"refusal":null}}');
    assert.match(cookie, /; Secure/);
    assert.match(await send("listTopics", {}), /"orders"/);
  });

  await context.test("a secured console redirects a plain HTTP request to HTTPS", async () => {
    const { status, headers } = await fetch(`http://${address.host}/topics?find=o`, { redirect: "manual" });
    assert.deepEqual([status, headers.get("location")], [307, `${address.origin}/topics?find=o`]);
  });

  await context.test("a secured node's monitoring endpoints need no client certificate", async () => {
    assert.equal((await fetch(`http://${address.host}/healthz`)).status, 200);
    assert.equal((await fetch(node.metricsAddress ?? "")).status, 401);
  });
});
