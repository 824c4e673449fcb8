/** Logins at a node's HTTP servers. OAuth tokens have their own listener here, which alone uses TLS. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { generateKeyPairSync, sign } from "node:crypto";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { generateNodeCertificate } from "../start/initial-certificate.ts";
import { loginSettingsForUsers } from "../start/initial-users.ts";
import { startNode } from "../start/start-node.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-http-logins-"));
const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const classes = "org.apache.kafka.common.security.oauthbearer";

function write(name: string, text: string): string {
  writeFileSync(join(directory, "new"), text);
  renameSync(join(directory, "new"), join(directory, name));
  return join(directory, name);
}

function tokenOf(claims: object = {}, seconds = 600): string {
  const iat = Math.floor(Date.now() / 1000);
  const text = [
    { alg: "RS256" },
    { sub: "1f3a", upn: "shop", iss: "login", aud: "kafka", iat, exp: iat + seconds, ...claims },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${sign("sha256", Buffer.from(text), privateKey).toString("base64url")}`;
}

const keys = pathToFileURL(write("keys", JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] }))).href;
const node = await startNode({
  logger: silentLogger,
  registry: true,
  sql: true,
  connect: true,
  tables: true,
  properties: {
    ...Object.fromEntries(loginSettingsForUsers({ admin: "secret", shop: "secret" }, { port: 0, isEncrypted: false })),
    ...Object.fromEntries((await generateNodeCertificate()).settings),
    listeners: "SASL_PLAINTEXT://127.0.0.1:0,TOKENS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
    "listener.security.protocol.map": "SASL_PLAINTEXT:SASL_PLAINTEXT,TOKENS:SASL_SSL,CONTROLLER:SASL_PLAINTEXT",
    "listener.name.tokens.sasl.enabled.mechanisms": "OAUTHBEARER",
    "listener.name.tokens.oauthbearer.sasl.server.callback.handler.class": `${classes}.OAuthBearerValidatorCallbackHandler`,
    "sasl.oauthbearer.jwks.endpoint.url": keys,
    "org.apache.kafka.sasl.oauthbearer.allowed.urls": keys,
    "sasl.oauthbearer.expected.issuer": "login",
    "sasl.oauthbearer.expected.audience": "kafka",
    "sasl.oauthbearer.sub.claim.name": "upn",
    "samsa.oauthbearer.groups.claim": "groups",
    "sasl.oauthbearer.clock.skew.seconds": "0",
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:samsa-node;User:admin",
  },
});
const kafka = new Kafka({
  brokers: `127.0.0.1:${node.port}`,
  sasl: { mechanism: "PLAIN", username: "admin", password: "secret" },
});
after(async () => {
  await kafka.close();
  await node.stop();
  rmSync(directory, { recursive: true });
});
await kafka.admin().topics.create([{ name: "orders" }, { name: "local" }]);
const rule = { principal: "User:shop", operation: "ALL", resourceType: "TOPIC" } as const;
await kafka.admin().acls.create([
  { ...rule, resourceName: "orders" },
  { ...rule, resourceName: "local", host: "127.0.1.7" },
]);

function statusOf(
  url: string,
  authorization: string,
  localAddress = "127.0.0.1",
  body?: string,
): Promise<number | undefined> {
  const options = {
    method: body === undefined ? "GET" : "POST",
    headers: { authorization },
    localAddress,
    agent: false,
  };
  return new Promise((resolve, reject) => {
    request(url, options, (response) => resolve(response.resume().statusCode))
      .on("error", reject)
      .end(body);
  });
}

test("each server accepts a valid token, and refuses expired, foreign, altered and opaque ones", async () => {
  const valid = tokenOf({ upn: "admin" });
  const altered = valid.replace(/[^.]+$/, tokenOf().split(".")[2] ?? "");
  const tokens = [valid, tokenOf({}, -1), tokenOf({ iss: "other" }), tokenOf({ aud: "other" }), altered, "opaque"];
  for (const url of [
    `${node.registryAddress}/subjects`,
    `${node.connectAddress}/connectors`,
    `${node.sqlAddress}/is_valid_property/auto.offset.reset`,
    `${node.tablesAddress}/v1/namespaces`,
  ])
    assert.deepEqual(
      await Promise.all(tokens.map((token) => statusOf(url, `bearer ${token}`))),
      [200, 401, 401, 401, 401, 401],
      url,
    );
});

test("an ACL for one host holds for tokens and passwords at more addresses than the registry keeps", {
  skip: process.platform !== "linux",
}, async () => {
  const url = `${node.registryAddress}/subjects/local-value/versions`;
  for (const [login, count] of [
    [`Bearer ${tokenOf()}`, 10],
    [`Basic ${btoa("shop:secret")}`, 210],
  ] as const)
    for (let first = 1; first < count; first += 10) {
      const hosts = Array.from({ length: 10 }, (_, at) => first + at);
      const statuses = hosts.map((host) =>
        statusOf(url, login, `127.0.1.${host}`, JSON.stringify({ schema: '"int"' })),
      );
      assert.deepEqual(
        await Promise.all(statuses),
        hosts.map((host) => (host === 7 ? 200 : 403)),
      );
    }
});

test("commands send their OAuth token, and a query continues with the renewed one", async (t) => {
  const file = pathToFileURL(write("token", tokenOf())).href;
  const config = write(
    "client.properties",
    `security.protocol=SASL_SSL
sasl.mechanism=OAUTHBEARER
sasl.jaas.config=${classes}.OAuthBearerLoginModule required;
sasl.login.callback.handler.class=${classes}.OAuthBearerLoginCallbackHandler
sasl.oauthbearer.token.endpoint.url=${file}
org.apache.kafka.sasl.oauthbearer.allowed.urls=${file}`,
  );
  const main = join(import.meta.dirname, "../main.ts");
  const samsa = (...args: readonly string[]): Promise<string> =>
    new Promise((resolve) =>
      execFile(
        process.execPath,
        [main, ...args, "--command-config", config],
        { signal: t.signal },
        (_, stdout, stderr) => resolve(stdout + stderr),
      ),
    );
  const sql = (text: string): Promise<string> =>
    samsa("sql", `${node.sqlAddress}`, "--dialect", "ksqldb", "--execute", text);
  const register = (subject: string): Promise<string> =>
    samsa("schemas", "register", subject, write("int.avsc", '"int"'), "--registry", `${node.registryAddress}`);
  assert.match(await register("orders-value"), /version 1/);
  assert.match(await register("pay-value"), /User:shop has no permission/);
  await sql("CREATE STREAM orders (city VARCHAR) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');");

  write("token", tokenOf({}, 10));
  const renewal = setInterval(() => write("token", tokenOf({}, 10)), 2000);
  t.after(() => clearInterval(renewal));
  const query = sql("SET 'auto.offset.reset'='earliest'; SELECT city FROM orders EMIT CHANGES LIMIT 1;");
  // This one expires after the token with which the query starts.
  const later = `Bearer ${tokenOf({}, 16)}`;
  await t.waitFor(async () => assert.equal(await statusOf(`${node.registryAddress}/subjects`, later), 401), {
    timeout: 60_000,
    interval: 250,
  });
  await kafka.producer().send("orders", { value: '{"city":"Oslo"}' });
  assert.match(await query, /Oslo/);
  clearInterval(renewal);
  write("token", tokenOf({}, -1));
  assert.match(await sql("SHOW STREAMS;"), /The token has expired/);
});

test("a persistent query needs one group with all its permissions, and stops without that group's ACL", async (t) => {
  const admin = kafka.admin();
  await admin.topics.create(["pay.in", "pay.out", "own"].map((name) => ({ name })));
  const ofGroup = { ...rule, principal: "Group:pay", resourceName: "pay.", patternType: "PREFIXED" } as const;
  await admin.acls.create([ofGroup, { ...rule, resourceName: "own" }]);
  const run = async (ksql: string, login: object = { groups: ["staff", "pay"] }): Promise<string> => {
    const headers = { authorization: `Bearer ${tokenOf(login)}` };
    return (await fetch(`${node.sqlAddress}/ksql`, { method: "POST", headers, body: JSON.stringify({ ksql }) })).text();
  };
  await run("CREATE STREAM pay (salary INT) WITH (KAFKA_TOPIC='pay.in', VALUE_FORMAT='JSON');");
  const copyTo = (name: string, topic: string) =>
    run(`CREATE STREAM ${name} WITH (KAFKA_TOPIC='${topic}') AS SELECT * FROM pay;`);
  assert.match(await copyTo("private", "own"), /the user or a single group needs all its permissions/);
  assert.match(await copyTo("shared", "pay.out"), /Created query/);
  await admin.acls.delete([ofGroup]);
  const hasStopped = async () =>
    assert.match(await run("SHOW QUERIES;", { upn: "admin" }), /Group:pay has no permission/);
  await t.waitFor(hasStopped, { timeout: 60_000, interval: 250 });
});

test("a later DENY for a group stops the persistent queries of its members and of authors with unknown groups, and no others", async (t) => {
  const admin = kafka.admin();
  await admin.topics.create(["in", "guest", "unknown", "staff"].map((name) => ({ name: `hr.${name}` })));
  await admin.acls.create([{ ...rule, principal: "User:*", resourceName: "hr.", patternType: "PREFIXED" }]);
  const run = async (ksql: string, login: object): Promise<string> => {
    const headers = { authorization: `Bearer ${tokenOf(login)}` };
    return (await fetch(`${node.sqlAddress}/ksql`, { method: "POST", headers, body: JSON.stringify({ ksql }) })).text();
  };
  await run("CREATE STREAM hr (salary INT) WITH (KAFKA_TOPIC='hr.in', VALUE_FORMAT='JSON');", { upn: "admin" });
  for (const [upn, groups] of [["staff", ["staff"]], ["guest", ["staff", "guests"]], ["unknown"]] as const) {
    const statement = `CREATE STREAM of_${upn} WITH (KAFKA_TOPIC='hr.${upn}') AS SELECT * FROM hr;`;
    assert.match(await run(statement, { upn, groups }), /Created query/);
  }
  await admin.acls.create([{ ...rule, principal: "Group:guests", resourceName: "hr.in", permissionType: "DENY" }]);
  const haveStopped = async () => {
    const stopped = (await run("SHOW QUERIES;", { upn: "admin" })).match(
      /User:\w+(?= has no permission to READ the topic hr)/g,
    );
    assert.deepEqual(new Set(stopped), new Set(["User:guest", "User:unknown"]));
  };
  await t.waitFor(haveStopped, { timeout: 20_000, interval: 250 });
});
