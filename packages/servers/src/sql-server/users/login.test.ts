/** The HTTP API of a SQL server whose node requires a login: who is admitted, and as which user a request runs. */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { openSqlService } from "@samsa/sql";
import { startNode } from "samsa";
import { createClusterLogin } from "../../http-security/cluster-login.ts";
import { forwardedForHeader } from "../../http-security/forwarded-for-header.ts";
import { UserSessions } from "../../http-security/user-sessions.ts";
import { createSqlServer } from "../server.ts";
import { loadAcls } from "./load-acls.ts";
import { createAuthenticator } from "./login.ts";

const users = { server: "1", anna: "über:2" };

test("the SQL server runs requests as the logged-in user, and its health probes need no login", async (context) => {
  await using node = await startNode({
    users,
    topics: { orders: 1, secrets: 1 },
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:samsa-node;User:server",
    },
  });
  const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
  context.after(() => rm(stateDirectory, { recursive: true, force: true }));
  await using engine = await openSqlService({
    ...node.clientOptions,
    stateDirectory,
    readRules: loadAcls,
    logger: silentLogger,
  });
  const { clock } = createRealWorld({ logger: silentLogger });
  const sessions = new UserSessions({ clock, logIn: createClusterLogin(() => ({ brokers: node.bootstrapServers })) });
  const server = createSqlServer({ engine, authenticate: createAuthenticator(engine, sessions, { tls: undefined }) });
  const address = await server.listen({ host: "127.0.0.1", port: 0 });
  const request = async (path: string, ksql?: string, login?: string) => {
    const headers = login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString("base64")}` };
    const body = ksql === undefined ? {} : { method: "POST", body: JSON.stringify({ ksql }) };
    const response = await fetch(address + path, { ...body, headers });
    return { status: response.status, scheme: response.headers.get("www-authenticate"), text: await response.text() };
  };

  for (const probe of ["/", "/info", "/healthcheck"]) assert.equal((await request(probe)).status, 200, probe);
  for (const login of [undefined, "anna:wrong", "nobody:1", "anna"]) {
    const { status, scheme, text } = await request("/ksql", "SHOW TOPICS;", login);
    assert.deepEqual([status, scheme], [401, 'Basic realm="ksql", charset="UTF-8"']);
    assert.match(text, /"error_code":40100/);
  }
  const topicsOf = async (name: keyof typeof users) => {
    const { status, scheme, text } = await request("/ksql", "SHOW TOPICS;", `${name}:${users[name]}`);
    assert.deepEqual([status, scheme], [200, null]);
    return Array.from(text.matchAll(/"name":"(\w+)"/g), ([, topic]) => topic);
  };
  const forged = { authorization: `Basic ${btoa("server:1")}`, [forwardedForHeader]: "1 forged 127.0.0.1" };
  const { status } = await fetch(`${address}/ksql`, {
    method: "POST",
    body: '{"ksql":"SHOW TOPICS;"}',
    headers: forged,
  });
  assert.equal(status, 401, "no node vouches for the address");
  assert.deepEqual(await topicsOf("server"), ["orders", "secrets"]);
  assert.deepEqual(await topicsOf("anna"), []);
  const create = "CREATE STREAM orders (id INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');";
  assert.equal((await request("/ksql", create, "server:1")).status, 200);
  assert.match((await request("/status", undefined, "server:1")).text, /ORDERS/);
  assert.doesNotMatch((await request("/status", undefined, "anna:über:2")).text, /ORDERS/);
  await server.close();
  await sessions.close();
});
