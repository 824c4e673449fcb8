/** What a user is told without a permission, and that the ACLs of the manual are enough. */

import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, before, type TestContext, test } from "node:test";
import { Kafka, type KafkaOptions } from "@samsa/client";
import { callCommand } from "@samsa/commands/testing";
import { type Logger, silentLogger } from "@samsa/env";
import { type Application, Builder, run, text } from "@samsa/streams";
import { type RunningNode, startNode } from "../start/start-node.ts";

const warnings: string[] = [];
const logger: Logger = { ...silentLogger, warn: (line) => void warnings.push(line), child: () => logger };
const patience = { timeout: 60_000 };
const users = { admin: "secret", reader: "secret", app: "secret", shop: "secret" };
const folder = mkdtempDisposableSync(`${tmpdir()}/samsa-refusals-`);
let node: RunningNode;

function optionsOf(username: string): KafkaOptions {
  return { brokers: node.bootstrapServers, sasl: { mechanism: "PLAIN", username, password: "secret" }, logger };
}

/** Returns the messages of the command. */
async function samsa(user: string, line: string): Promise<string> {
  const file = `${folder.path}/${user}.properties`;
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="secret";`;
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n`);
  const args = [...line.split(" "), "--command-config", file];
  return (await callCommand({ brokers: node.bootstrapServers, input: "x\n" }, args)).stderr;
}

async function allow(user: string, options: string): Promise<void> {
  assert.equal(await samsa("admin", `acls add --allow User:${user} ${options}`), "");
}

function startCounting(user: string): Promise<Application> {
  const builder = new Builder({ key: text, value: text });
  builder
    .stream<string, string>(`${user}.in`)
    .groupBy((value) => value)
    .count({ store: "counts" })
    .toStream()
    .mapValues(String)
    .to(`${user}.out`);
  return run(builder, {
    ...optionsOf(user),
    applicationId: `${user}.count`,
    stateDirectory: folder.path,
    startTimeoutMs: 60_000,
  });
}

async function assertCounts(t: TestContext, user: string): Promise<void> {
  await using kafka = new Kafka(optionsOf("admin"));
  await kafka.producer().send(`${user}.in`, { key: "k", value: "x" });
  const counts: string[] = [];
  void kafka
    .consumer({ topics: [`${user}.out`], from: "earliest" })
    .run(({ value }) => void counts.push(String(value)));
  await t.waitFor(() => assert.deepEqual(counts, ["1"]), patience);
}

before(async () => {
  node = await startNode({
    users,
    topics: { hidden: 1, seen: 1, "app.in": 1, "app.out": 1, "shop.in": 1, "shop.out": 1 },
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:samsa-node;User:admin",
    },
  });
  await allow("reader", "--operation DESCRIBE --topic seen --topic missing --group seen");
});

after(async () => {
  await node?.stop();
  folder.remove();
});

test("a refused command names the operation and the resource", async () => {
  for (const [line, message] of Object.entries({
    "consume hidden --until-end": /READ the topic hidden/,
    "consume missing --until-end": /Topic missing does not exist/,
    "consume seen --from-beginning": /seen.*READ on the topic/,
    "consume seen --group other": /other.*READ on the group/,
    "produce seen": /CLUSTER_AUTHORIZATION_FAILED.*WRITE on the topic seen/,
    "produce hidden": /hidden.*WRITE/,
    "topics describe hidden": /DESCRIBE the topic hidden/,
    "offsets hidden": /DESCRIBE the topic hidden/,
    "queues dead hidden": /DESCRIBE the topic hidden/,
    "groups describe other": /DESCRIBE the group other/,
    "topics create new": /new.*CREATE on the topic/,
    "topics delete seen": /seen.*DELETE on the topic/,
    "configs alter topic seen retention.ms=1": /seen.*_CONFIGS on the topic/,
    "acls list": /DESCRIBE on the cluster/,
  }))
    assert.match(await samsa("reader", line), message, line);
});

test("a refused transaction names its id, and keeps its error code", async () => {
  await using kafka = new Kafka(optionsOf("reader"));
  await assert.rejects(
    kafka.producer({ transactionalId: "pay" }).transaction((each) => each.send("seen", { value: "x" })),
    { code: "TRANSACTIONAL_ID_AUTHORIZATION_FAILED", message: /pay.*WRITE on the transactional id/ },
  );
});

test("a streams application prints the ACL for its transactions, warns of those that it waits for, and runs once it has them", async (t) => {
  const prefixed = "--resource-pattern-type prefixed";
  await allow("app", "--operation READ --group app.count");
  await allow("app", "--operation WRITE --topic app.out");
  await allow("app", "--operation READ --topic app.in");
  const refusal = await startCounting("app").then(() => assert.fail("it has started"), String);
  assert.equal(await samsa("admin", refusal.split("Run: samsa ")[1] ?? refusal), "");
  await samsa("admin", "acls remove --allow User:app --operation READ --topic app.in --force");
  await allow("app", `--operation READ --operation WRITE --operation DELETE --topic app.count- ${prefixed}`);
  const starting = startCounting("app");
  await t.waitFor(() => assert.match(warnings.join(), /READ on the topic app\.in/), patience);
  await allow("app", "--operation READ --topic app.in");
  await using _application = await starting;
  await t.waitFor(() => assert.match(warnings.join(), /CREATE on topics app\.count-/), patience);
  await allow("app", `--operation CREATE --topic app.count- ${prefixed}`);
  await assertCounts(t, "app");
});

test("--owner is enough for an exactly-once application and a queue", async (t) => {
  await allow("shop", "--owner shop.");
  await using _application = await startCounting("shop");
  await assertCounts(t, "shop");
  await using kafka = new Kafka(optionsOf("shop"));
  const queue = kafka.queue("shop.mails");
  await queue.add("hello", { delayMs: 1 });
  await new Promise((resolve) => void queue.work(resolve));
});
