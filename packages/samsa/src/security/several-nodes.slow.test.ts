/** Logins and groups in a secured cluster of three nodes, whose users reach any of them. */
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import { Kafka, type KafkaOptions } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { clientOptionsFromFile } from "@samsa/commands/connection";
import { readProperties } from "@samsa/commands/properties";
import { silentLogger } from "@samsa/env";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { errorCode } from "@samsa/protocol";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { startNode } from "../start/start-node.ts";
import { writeSecurityFiles } from "./secure-files.ts";

describe("a secured cluster", { skip: process.platform !== "linux" }, async () => {
  const open = new AsyncDisposableStack();
  after(() => open.disposeAsync());
  const directory = mkdtempSync(join(tmpdir(), "samsa-several-"));
  open.defer(() => rmSync(directory, { recursive: true }));
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const keys = pathToFileURL(join(directory, "keys"));
  writeFileSync(keys, JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] }));
  const hosts = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
  const port = await firstPortOfCluster();
  await writeSecurityFiles({ directory, hosts: [], nodes: hosts, port });
  const audit: string[] = [];
  const logger = {
    ...silentLogger,
    info: (...line: unknown[]) => void audit.push(JSON.stringify(line)),
    child: () => logger,
  };
  const nodes = await Promise.all(
    hosts.map(async (host, index) => {
      const properties = {
        ...Object.fromEntries(readProperties(join(directory, `node-${index + 1}/server.properties`))),
        "listener.name.users.sasl.enabled.mechanisms": "SCRAM-SHA-512,OAUTHBEARER",
        "listener.name.users.oauthbearer.sasl.server.callback.handler.class":
          "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
        "sasl.oauthbearer.jwks.endpoint.url": keys.href,
        "sasl.oauthbearer.allow.unverified.issuer": "true",
        "org.apache.kafka.sasl.oauthbearer.allowed.urls": keys.href,
        "samsa.oauthbearer.groups.claim": "groups",
        "samsa.console.behind.proxy": String(index === 0),
        "controller.quorum.voters": "",
        "samsa.console.host": host,
        "samsa.tables.location": join(directory, "tables"),
      };
      const hasServers = index < 2;
      return open.use(await startNode({ properties, logger, console: hasServers, tables: hasServers }));
    }),
  );
  const adminOptions = await clientOptionsFromFile(join(directory, "client.properties"));
  const admin = open.use(new Kafka({ ...adminOptions, brokers: `127.0.0.1:${port}` })).admin();
  await admin.users.alter([{ name: "shop", password: "secret", mechanism: "SCRAM-SHA-512" }]);
  const rule = { resourceType: "TOPIC", patternType: "PREFIXED", operation: "ALL" } as const;
  await admin.acls.create([
    { ...rule, resourceName: "pay.", principal: "Group:pay" },
    { ...rule, resourceName: "pay.", principal: "Group:guests", permissionType: "DENY" },
    { ...rule, resourceName: "shop.", principal: "User:shop" },
    { ...rule, resourceName: "own.", principal: "User:mia" },
    { ...rule, resourceName: "own.pay", principal: "Group:guests", permissionType: "DENY" },
  ]);

  const clientOf = (sasl: NonNullable<KafkaOptions["sasl"]>): Kafka => {
    const tls = { ca: readFileSync(join(directory, "ca.pem")) };
    return open.use(new Kafka({ brokers: `127.0.0.1:${port + 2}`, tls, sasl, logger: silentLogger }));
  };
  const clientWith = (claims: object): Kafka => {
    const iat = Math.floor(Date.now() / 1000);
    const text = [{ alg: "RS256" }, { sub: "mia", iat, exp: iat + 600, ...claims }]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    const token = `${text}.${sign("sha256", Buffer.from(text), privateKey).toString("base64url")}`;
    return clientOf({ mechanism: "OAUTHBEARER", token: () => token });
  };
  const memberOf = (...groups: readonly string[]): Kafka => clientWith({ groups });
  const page = (node: number, operation: string, headers: Record<string, string>, input: object = {}) => {
    const origin = nodes[node]?.consoleAddress ?? "";
    // A load balancer has one port for all nodes, and the cookie's name has the port.
    const cookie = (headers.cookie ?? "").replace(/\d+=/, `${new URL(origin).port}=`);
    return fetch(`${origin}/api/${operation}`, {
      method: "POST",
      headers: { ...headers, cookie, origin, "content-type": "application/json" },
      body: JSON.stringify(input),
    });
  };
  const signIn = async (node: number, headers: Record<string, string> = {}) => {
    const response = await page(node, "signIn", headers, { name: "shop", password: "secret" });
    return { cookie: response.headers.getSetCookie()[0]?.split(";")[0] ?? assert.fail(await response.text()) };
  };

  test("a group's ACL applies to requests that any broker forwards, and a DENY for another group wins", async () => {
    const api = { request: createTopicsRequest, response: createTopicsResponse };
    for (const [groups, expected] of [
      [["staff", "pay"], errorCode.NONE],
      [["pay", "guests"], errorCode.TOPIC_AUTHORIZATION_FAILED],
      [["staff"], errorCode.TOPIC_AUTHORIZATION_FAILED],
    ] as const) {
      const { cluster } = memberOf(...groups);
      for (const broker of [1, 2, 3]) {
        const topics = [{ name: `pay.${broker}`, numPartitions: 1, replicationFactor: 1 }];
        const deadline = new Deadline(cluster.world.clock, 30_000);
        const response = await cluster.send({ broker }, api, () => ({ topics, timeoutMs: 30_000 }), { deadline });
        assert.equal(response.topics[0]?.errorCode, expected, `${groups} at ${broker}`);
      }
    }
  });

  test("a token without the claim escapes no DENY for a group, at any broker or by a delegation token", async () => {
    const api = { request: createTopicsRequest, response: createTopicsResponse };
    const user = clientWith({});
    const { cluster } = user;
    for (const broker of [1, 2, 3]) {
      const names = [`own.pay.${broker}`, `own.notes.${broker}`];
      const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }));
      const deadline = new Deadline(cluster.world.clock, 30_000);
      const response = await cluster.send({ broker }, api, () => ({ topics, timeoutMs: 30_000 }), { deadline });
      assert.deepEqual(
        names.map((name) => response.topics.find((topic) => topic.name === name)?.errorCode),
        [errorCode.TOPIC_AUTHORIZATION_FAILED, errorCode.NONE],
      );
    }
    await assert.rejects(user.admin().tokens.create(), { code: "DELEGATION_TOKEN_AUTHORIZATION_FAILED" });
  });

  test("a delegation token inherits no groups", async (t) => {
    await admin.topics.create([{ name: "pay.salaries" }]);
    const member = memberOf("pay").admin();
    const namesFor = async (user: typeof member) =>
      (await user.topics.list()).map(({ name }) => name).filter((name) => name.startsWith("pay."));
    await t.waitFor(async () => assert((await namesFor(member)).includes("pay.salaries")), { timeout: 30_000 });
    const { id, hmac } = await member.tokens.create();
    const sasl = { mechanism: "SCRAM-SHA-512", username: id, password: hmac, tokenAuth: true } as const;
    assert.deepEqual(await t.waitFor(() => namesFor(clientOf(sasl).admin()), { timeout: 30_000 }), []);
  });

  test("a member of a group with a DENY can neither create nor renew a delegation token, but can expire one", async () => {
    const { hmac } = await memberOf("pay").admin().tokens.create();
    const { tokens } = memberOf("pay", "guests").admin();
    const refusal = { code: "DELEGATION_TOKEN_AUTHORIZATION_FAILED" };
    await assert.rejects(tokens.create(), refusal);
    await assert.rejects(tokens.renew(hmac), refusal);
    await tokens.expire(hmac);
  });

  test("a console session is valid on another node, and signing out on either ends it on both", async () => {
    for (const node of [0, 1]) {
      const session = await signIn(0);
      const statuses = () => Promise.all([0, 1].map(async (each) => (await page(each, "listTopics", session)).status));
      assert.deepEqual(await statuses(), [200, 200]);
      await page(node, "signOut", session);
      assert.deepEqual(await statuses(), [401, 401]);
    }
  });

  test("a token of the catalog is valid on another node, and an altered one is not", async () => {
    const body = "grant_type=client_credentials&client_id=shop&client_secret=secret";
    const issued = await fetch(`${nodes[0]?.tablesAddress}/v1/oauth/tokens`, { method: "POST", body });
    const { access_token: token } = (await issued.json()) as { readonly access_token: string };
    const statusOf = async (bearer: string) =>
      (await fetch(`${nodes[1]?.tablesAddress}/v1/namespaces`, { headers: { authorization: `Bearer ${bearer}` } }))
        .status;
    assert.deepEqual([await statusOf(token), await statusOf(`${token.slice(0, -8)}00000000`)], [200, 401]);
  });

  test("on each node, a session without a readable address escapes no DENY for a host, and keeps other access", async () => {
    await admin.acls.create([
      { ...rule, resourceName: "shop.denied", principal: "User:shop", host: "10.0.0.9", permissionType: "DENY" },
      { ...rule, resourceName: "proxy.", principal: "User:shop", host: "127.0.0.1" },
    ]);
    for (const node of [0, 1]) {
      const names = ["shop.denied", "proxy.only", "shop.open"].map((name) => `${name}.${node}`);
      await admin.topics.create(names.map((name) => ({ name })));
      const session = await signIn(0, node === 0 ? { "x-forwarded-for": "unknown" } : {});
      const areRefused = names.map(async (topic) =>
        /not authorized/.test(await (await page(node, "deleteTopic", session, { topic })).text()),
      );
      assert.deepEqual(await Promise.all(areRefused), [true, true, false]);
    }
  });

  test("only with samsa.console.behind.proxy does an audit event have the proxy's last entry", async (t) => {
    for (const [node, address] of [
      [0, "10.0.0.9"],
      [1, "127.0.0."],
    ] as const) {
      const topic = `shop.${node}`;
      await admin.topics.create([{ name: topic }]);
      await page(node, "deleteTopic", await signIn(node, { "x-forwarded-for": "10.0.0.1, 10.0.0.9:50123" }), { topic });
      const lineOf = () => audit.find((line) => line.includes("DeleteTopics") && line.includes(topic)) ?? assert.fail();
      assert((await t.waitFor(lineOf, { timeout: 30_000 })).includes(address), lineOf());
    }
  });
});
