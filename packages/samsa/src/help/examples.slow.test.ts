/** Runs the example of each help against a node, which only the two variables name. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { Kafka, PermanentError, silentLogger } from "@samsa/client";
import { takesOption } from "@samsa/commands/calling";
import { type CallCommandOptions, callCommand } from "@samsa/commands/testing";
import { SimulatedCommands } from "@samsa/commands/testing-simulated";
import { Builder, run, text } from "@samsa/streams";
import { allClusterCommands } from "../cluster-commands.ts";
import { type RunningNode, startNode } from "../start/start-node.ts";
import { allExamples, type Example } from "./testing.ts";

/** These serve on a fixed port, or need a database or a store. `unused-input.test.ts` parses them. */
const onlyParsed =
  /^(start|dev|setup|restore-machine|deploy|console|gateway|registry|sql (server|schema)|connect (worker|copy|verify|repair|rewrite|snapshot)|remote-storage re.*)$/;
const ofFiles = /^(security|storage|dump-log|truncated-records|completion)/;
const ofThreeNodes = /^(cluster (remove|unregister)|quorum remove-controller)$/;
const ofStandby = /^standby/;
/** These need the result of an example that is listed after them. */
const late = [
  "security certificate",
  "storage info",
  "dump-log",
  "truncated-records",
  "health acknowledge",
  "connect remove",
  "standby",
];
const examples = (await allExamples()).toSorted((a, b) => late.indexOf(a.name) - late.indexOf(b.name));
const examplesOf = (pattern: RegExp): Example[] => examples.filter(({ name }) => pattern.test(name));

const directory = mkdtempSync(join(tmpdir(), "samsa-examples-"));
const files = {
  "admin.properties":
    "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=a;",
  "server.properties":
    "node.id=1\nprocess.roles=controller\nlisteners=CONTROLLER://127.0.0.1:9093\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=127.0.0.1:9093\nlog.dirs=data",
  "orders.txt": "a book\na lamp\n",
  "password.txt": "secret\n",
  "views.sql": "CREATE TABLE notes (id int PRIMARY KEY, note text);",
  "order.avsc": '"string"',
  "cluster.yaml": "topics:\n  applied:\n    partitions: 1\n",
  "plan.json": '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1]}]}',
  "tests/points.sql":
    "--@test: points\nCREATE STREAM points (x INT) WITH (KAFKA_TOPIC='points', VALUE_FORMAT='JSON');\nINSERT INTO points VALUES (3);\nASSERT VALUES points (x) VALUES (3);",
};

before(() => {
  process.chdir(directory);
  for (const name of ["tests", "backups"]) mkdirSync(name);
  for (const [name, content] of Object.entries(files)) writeFileSync(name, content);
});

after(() => {
  process.chdir(tmpdir());
  rmSync(directory, { recursive: true });
});

function nameCluster(address: string, file = ""): void {
  Object.assign(process.env, { SAMSA_BOOTSTRAP_SERVER: address, SAMSA_COMMAND_CONFIG: file });
}

/** Asserts that the command succeeds, and returns its output. */
async function samsa(line: string | readonly string[], options: CallCommandOptions = {}): Promise<string> {
  const args = typeof line === "string" ? line.split(" ") : line;
  const { code, output, stderr } = await callCommand(options, args, allClusterCommands);
  assert.equal(code, 0, `${args.join(" ")}: ${output}${stderr}`);
  return output.toString();
}

/** What the actions of a command can change, as text. */
async function stateOf([command = ""]: readonly string[]): Promise<string> {
  if (command === "backup") return readdirSync("backups").join();
  if (command === "connect") return JSON.parse(await samsa("connect --json"))[0].status.name;
  const lines: Readonly<Record<string, readonly string[]>> = {
    groups: ["groups reset-offsets billing --all-topics --to-current", "groups describe shipping --members"],
    "share-groups": ["share-groups describe workers"],
    "delete-records": ["offsets orders"],
    transactions: ["transactions describe-producers --topic refunds --partition 0"],
    streams: ["streams describe shop"],
    queues: ["queues dead mails"],
    "dead-letters": ["dead-letters", "offsets orders"],
    configs: ["configs describe topic orders"],
  };
  const hasOverview = /^(schemas|users|acls|tokens|features)$/.test(command);
  const shown = lines[command] ?? [hasOverview ? command : "topics describe --if-exists orders.* payments applied"];
  return (await Promise.all(shown.map((line) => samsa(line)))).join();
}

/** Creates what the examples name. */
async function populate(kafka: Kafka): Promise<void> {
  await samsa("topics create visits --table");
  await samsa("produce orders", { input: "a chair\n" });
  const builder = new Builder({ key: text, value: text });
  builder.table("visits", { store: "totals" });
  const shop = await run(builder, { applicationId: "shop", kafka, stateDirectory: directory });
  await shop.running();
  await shop.close();
  await samsa("topics create orders-dead");
  for (const [offset, error] of ["timeout", "no JSON"].entries()) {
    const origin = { "dead-letter.topic": "orders", "dead-letter.offset": `${offset}`, "dead-letter.error": error };
    await kafka.producer().send("orders-dead", { value: "a chair", headers: origin });
  }
  for (const group of ["groups reset-offsets billing", "share-groups reset-offsets workers"])
    await samsa(`${group} --topic orders --topic refunds --to-latest --execute`);
  await kafka
    .consumer({ group: "shipping", topics: "orders", from: "earliest", autoCommit: false })
    [Symbol.asyncIterator]()
    .next();
  const sent = Promise.withResolvers<unknown>();
  kafka
    .producer({ transactionalId: "checkout", transactionTimeoutMs: 600_000 })
    .transaction(async (transaction) => {
      sent.resolve(transaction.send("refunds", { value: "a lamp" }));
      await examplesEnded.promise;
    })
    .catch(sent.reject);
  await sent.promise;
}

const examplesEnded = Promise.withResolvers<void>();

async function addDeadJob(kafka: Kafka): Promise<string> {
  const mails = kafka.queue("mails");
  const id = await mails.add("to nobody");
  await mails.work((job) => {
    if (job.id !== id) return;
    void mails.close();
    throw new PermanentError("no such address");
  });
  return id;
}

function startFullNode(): Promise<RunningNode> {
  return startNode({
    ...{ registry: true, connect: true, sql: true, tables: true, logger: silentLogger },
    directory: join(directory, "data"),
    users: { admin: "a" },
    topics: { orders: 1, refunds: 1 },
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
      "allow.everyone.if.no.acl.found": "true",
      "delegation.token.secret.key": "the key of the tests",
      "group.initial.rebalance.delay.ms": "0",
      "samsa.connect.files": directory,
    },
  });
}

test("the examples for a node's files succeed", async () => {
  const cwd = mkdtempSync(join(directory, "unformatted-"));
  writeFileSync(join(cwd, "server.properties"), files["server.properties"]);
  for (const { args } of examplesOf(ofFiles))
    await assert.doesNotReject(
      promisify(execFile)(process.execPath, [join(import.meta.dirname, "../main.ts"), ...args], { cwd }),
    );
});

test("the examples for one node succeed, and with --dry-run they change nothing", async (t) => {
  await using node = await startFullNode();
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  using _ = { [Symbol.dispose]: examplesEnded.resolve };
  nameCluster(node.bootstrapServers, "admin.properties");
  await populate(kafka);
  const placeholders: Readonly<Record<string, (example: string) => Promise<string>>> = {
    JOB_ID: (name) =>
      name === "queues cancel"
        ? kafka.queue("mails").add("a reminder", { id: "reminder-7", delayMs: 3_600_000 })
        : addDeadJob(kafka),
    MEMBER_ID: async () => JSON.parse(await samsa("groups describe shipping --members --json"))[0].memberId,
    TOKEN_ID: async () => JSON.parse(await samsa("tokens --json"))[0].id,
  };
  for (const { command, name, args: words, inputFile } of examples) {
    if ([onlyParsed, ofFiles, ofThreeNodes, ofStandby].some((pattern) => pattern.test(name))) continue;
    await t.test(name, async () => {
      if (/^queues( redrive| empty)?$/.test(name)) await addDeadJob(kafka);
      if (name === "groups wait") await samsa("groups reset-offsets billing --all-topics --to-latest --execute");
      const args = await Promise.all(words.map((word) => placeholders[word]?.(name) ?? word));
      if (takesOption(command, "--dry-run")) {
        const state = await stateOf(args);
        await samsa([...args.filter((word) => word !== "--execute"), "--dry-run"]);
        assert.equal(await stateOf(args), state);
      }
      await samsa(args, { input: inputFile === undefined ? "" : readFileSync(inputFile) });
    });
  }
});

test("the dry runs in the examples for three nodes leave the brokers and the voters", () =>
  SimulatedCommands.run({ nodes: 3, isQuorumDynamic: true }, async (cluster) => {
    nameCluster(cluster.bootstrapServers.join());
    for (const { args } of examplesOf(ofThreeNodes)) await samsa(args, { world: cluster.simulation.world("client") });
    const admin = cluster.kafka.admin().cluster;
    assert.deepEqual([(await admin.describe()).brokers.length, (await admin.quorum()).voters.length], [3, 3]);
  }));

test("the examples for a standby follow and promote a topic, but not with --dry-run", async (t) => {
  await using primary = await startNode({ topics: { orders: 1 } });
  await using standby = await startNode();
  nameCluster(standby.bootstrapServers);
  const [follow = [], status = [], promote = [], overview = []] = examplesOf(ofStandby).map(({ args }) =>
    args.map((word) => word.replace("primary:9092", primary.bootstrapServers)),
  );
  const copied = t.waitFor(async () => assert.match(await samsa(status), /orders/), { timeout: 60_000 });
  await Promise.all([copied, samsa(follow, { interrupted: copied.catch(() => {}) })]);
  assert.match(await samsa(overview), /orders/);
  assert.match(await samsa([...promote, "--dry-run"]), /^Would promote orders/);
  assert.match(await samsa(promote), /^Promoted: orders/);
});
