/** What the owner of a prefix may do at the servers of a node, and what the audit topic has afterwards. */
import assert from "node:assert/strict";
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { after, before, type TestContext, test } from "node:test";
import type { AuditEvent } from "@samsa/broker/audit-event";
import { Kafka } from "@samsa/client";
import { findMissingPermission, ownerMarkerPrefix } from "@samsa/client/internals";
import { type Logger, silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";

/** It differs from the address of the servers. Only Linux has it without configuration. */
const localAddress = process.platform === "linux" ? "127.0.0.2" : "127.0.0.1";
const schema = { schema: '"string"' };
const lines: string[] = [];
const events: AuditEvent[] = [];
let node: RunningNode;
let kafka: Kafka;
let cookie = "";

function send(user: string, method: string, url: string, body?: object): Promise<{ status: number; body: string }> {
  const headers = {
    "content-type": "application/json",
    ...(url.includes("/api/") && { origin: new URL(url).origin, cookie }),
  };
  return new Promise((resolve, reject) => {
    request(url, { method, headers, localAddress, auth: `${user}:secret`, agent: false }, async (response) => {
      cookie = response.headers["set-cookie"]?.[0]?.split(";")[0] ?? cookie;
      resolve({ status: response.statusCode ?? 0, body: await text(response) });
    })
      .on("error", reject)
      .end(body && JSON.stringify(body));
  });
}

async function statusOf(...call: Parameters<typeof send>): Promise<number> {
  return (await send(...call)).status;
}

function assertEvents(t: TestContext, subject: string, expected: readonly string[]): Promise<void> {
  return t.waitFor(
    () => {
      const found = events.filter((event) => event.subject === subject);
      assert.deepEqual(
        found.map(({ user, operation, result }) => `${user} ${operation} ${result}`),
        expected,
      );
      for (const { address } of found) assert.equal(address, localAddress);
    },
    { timeout: 30_000 },
  );
}

before(async () => {
  const logger: Logger = { ...silentLogger, info: (line) => void lines.push(line), child: () => logger };
  node = await startNode({
    ...{ registry: true, connect: true, sql: true, console: true, logger },
    users: { admin: "secret", shop: "secret", writer: "secret", all: "secret" },
    topics: { "shop.orders": 1, "bank.pay": 1, "planned.seen": 1, _audit: 1 },
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:samsa-node;User:admin",
      "samsa.audit.topic": "_audit",
    },
  });
  kafka = new Kafka(node.clientOptions);
  const acl = { resourceType: "TOPIC", patternType: "PREFIXED", operation: "ALL", resourceName: "shop." } as const;
  await kafka.admin().acls.create([
    { ...acl, principal: "User:shop" },
    { ...acl, principal: "User:shop", resourceName: `${ownerMarkerPrefix}shop.`, operation: "ALTER" },
    { ...acl, principal: "User:shop", resourceName: "planned", operation: "DESCRIBE" },
    { ...acl, principal: "User:writer" },
    { ...acl, principal: "User:all", resourceName: "*", patternType: "LITERAL" },
  ]);
  void kafka
    .consumer({ topics: ["_audit"], from: "earliest" })
    .run(({ value }) => void events.push(JSON.parse(String(value))));
  for (const [name, topics] of Object.entries({ out: "shop.orders", "shop.both": "shop.orders,bank.pay" })) {
    // The topics are empty, so no request is sent.
    const config = { "connector.class": "http", topics, url: `http://shop:hunter2@127.0.0.1:${node.port}` };
    assert.equal(await statusOf("admin", "POST", `${node.connectAddress}/connectors`, { name, config }), 201);
  }
  await send("shop", "POST", `${node.consoleAddress}/api/signIn`, { name: "shop", password: "secret" });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

test("lists show an owner its own connectors and subjects, and log no denials", async () => {
  await send("admin", "POST", `${node.registryAddress}/subjects/bank.pay-value/versions`, schema);
  assert.equal((await send("shop", "GET", `${node.registryAddress}/subjects`)).body, "[]");
  for (const list of ["listGroups", "listOpenTransactions", "readHealth", "findLateGroups", "readThroughput"])
    assert.equal(await statusOf("shop", "POST", `${node.consoleAddress}/api/${list}`, {}), 200);
  assert.equal(
    await statusOf("shop", "POST", `${node.consoleAddress}/api/measureTopics`, { topics: ["planned.seen"] }),
    200,
  );
  assert.match(
    (await send("shop", "POST", `${node.consoleAddress}/api/readTopicSizes`, {})).body,
    /CLUSTER_AUTHORIZATION_FAILED/,
  );
  for (const { body } of [
    await send("shop", "GET", `${node.connectAddress}/connectors?expand=info`),
    await send("shop", "POST", `${node.consoleAddress}/api/listConnectors`, {}),
    await send("shop", "POST", `${node.sqlAddress}/ksql`, { ksql: "SHOW CONNECTORS;" }),
  ]) {
    assert.match(body, /"out"/);
    assert.doesNotMatch(body, /shop\.both|hunter2/);
  }
  assert.deepEqual(
    lines.filter((line) => line.includes("Denied")),
    [],
  );
  assert.equal(await statusOf("shop", "GET", `${node.registryAddress}/subjects/bank.pay-value/versions`), 403);
  assert.match(lines.join("\n"), /shop is Denied.*bank\.pay/);
});

test("only an owner operates a connector, and only an administrator changes it", async (t) => {
  const url = `${node.connectAddress}/connectors/out`;
  assert.equal(await statusOf("shop", "PUT", `${node.connectAddress}/connectors/shop.both/pause`), 403);
  for (const user of ["writer", "all"]) assert.equal(await statusOf(user, "PUT", `${url}/pause`), 403);
  assert.equal(await statusOf("shop", "PUT", `${url}/pause`), 202);
  assert.match((await send("shop", "POST", `${url}/verifications`, {})).body, /does not run/);
  await send("shop", "POST", `${url}/verifications`, { repair: true });
  await send("shop", "PATCH", `${url}/config`, { "tasks.max": "hunter2" });
  await send("shop", "POST", `${node.consoleAddress}/api/changeConnector`, { connector: "out", action: "resume" });
  for (const user of ["shop", "admin"])
    await send(user, "POST", `${node.sqlAddress}/ksql`, { ksql: "DROP CONNECTOR `out`;" });
  await assertEvents(t, "connector:out", [
    "User:admin CreateConnector SUCCESS",
    "User:writer PauseConnector FORBIDDEN",
    "User:all PauseConnector FORBIDDEN",
    "User:shop PauseConnector SUCCESS",
    "User:shop RepairCopies FORBIDDEN",
    "User:shop ConfigureConnector FORBIDDEN",
    "User:shop ResumeConnector SUCCESS",
    "User:shop DeleteConnector FORBIDDEN",
    "User:admin DeleteConnector SUCCESS",
  ]);
  assert.doesNotMatch(JSON.stringify(events), /hunter2/);
});

test("an owner registers a subject with a record name, and a known schema is no change", async (t) => {
  const subject = "shop.orders-com.acme.Order";
  const url = `${node.registryAddress}/subjects/${subject}`;
  for (const user of ["writer", "shop", "shop"]) await send(user, "POST", `${url}/versions`, schema);
  assert.equal((await send("shop", "GET", `${node.registryAddress}/subjects`)).body, `["${subject}"]`);
  await send("shop", "DELETE", url);
  await assertEvents(t, `subject:${subject}`, [
    "User:writer RegisterSchema FORBIDDEN",
    "User:shop RegisterSchema SUCCESS",
    "User:shop DeleteSubject SUCCESS",
  ]);
});

test("statements and changes in the console have the address of the user", async (t) => {
  const ksql = `CREATE STREAM a (note VARCHAR) WITH (KAFKA_TOPIC='shop.new', PARTITIONS=1, VALUE_FORMAT='JSON');
    CREATE STREAM b WITH (KAFKA_TOPIC='bank.b') AS SELECT * FROM a WHERE note = 'hunter2';`;
  await send("shop", "POST", `${node.sqlAddress}/ksql`, { ksql });
  await send("shop", "POST", `${node.consoleAddress}/api/deleteTopic`, { topic: "shop.new" });
  await assertEvents(t, "stream:A", ["User:shop ExecuteStatement SUCCESS"]);
  await assertEvents(t, "stream:B", ["User:shop ExecuteStatement FAILED"]);
  await assertEvents(t, "topic:shop.new", ["User:shop CreateTopics SUCCESS", "User:shop DeleteTopics SUCCESS"]);
  assert.match(events.find(({ subject }) => subject === "stream:B")?.details ?? "", /'bank\.b'.*'\[hidden\]'/);
});

test("READ on a missing topic needs its ACL", async () => {
  await using shop = new Kafka({
    brokers: node.bootstrapServers,
    sasl: { mechanism: "PLAIN", username: "shop", password: "secret" },
  });
  const required = ["shop.planned", "planned"].map((name) => ({ name, operation: "READ" }) as const);
  assert.deepEqual(await findMissingPermission(shop, required), required[1]);
});

test("a topic that a producer creates is recorded with its user", async (t) => {
  await kafka.producer().send("automatic", { value: "x" });
  const usersOf = (): string[] => events.filter(({ subject }) => subject === "topic:automatic").map(({ user }) => user);
  await t.waitFor(() => assert.deepEqual(usersOf(), ["User:admin"]), { timeout: 30_000 });
});

test("a node without ACLs and audit settings logs only deletions", async () => {
  const logged: string[] = [];
  const audit: Logger = { ...silentLogger, info: (line) => void logged.push(line) };
  const logger: Logger = { ...silentLogger, child: (name) => (name === "samsa.audit" ? audit : logger) };
  await using open = await startNode({ logger });
  await using client = new Kafka(open.clientOptions);
  await client.admin().topics.create([{ name: "old" }]);
  await client.admin().topics.delete(["old"]);
  assert.deepEqual(logged, ["DeleteTopics"]);
});
