/**
 * One Apache Kafka and two Samsa nodes with SASL_SSL on every listener, under load from Java's client, librdkafka and
 * Samsa's own. Changes of users and ACLs on a node of one kind apply on the other, whichever kind has the active
 * controller. Certificates are replaced without errors in any client.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka, KafkaError, silentLogger } from "@samsa/client";
import { longTimeoutSettings, RunningCluster } from "../cluster/running-cluster.ts";
import { CheckedPrograms } from "../our-client/checked-programs.ts";
import { run } from "../processes.ts";
import { type BrokerKind, samsaCommand } from "../targets.ts";
import { AnonymousClientLoad } from "./anonymous-client-load.ts";
import { newSecret, SecuredNodes, type User } from "./secured-nodes.ts";

const kinds: ReadonlyMap<number, BrokerKind> = new Map([
  [1, "apache-kafka"],
  [2, "samsa"],
  [3, "samsa"],
]);
const samsaIds = [2, 3];
const timeoutMs = 60_000;
const pollMs = 200;
const partitions = 3;
const ownTopic = "shop-own";
const anonymousTopic = "shop-strangers";
const shop: User = { name: "shop", password: newSecret() };

let nodes: SecuredNodes;
let cluster: RunningCluster;
let admin: Kafka;
let programs: CheckedPrograms;
let anonymous: AnonymousClientLoad;

before(async () => {
  nodes = await SecuredNodes.create([...kinds.keys()]);
  cluster = await RunningCluster.start({
    nodes: kinds.size,
    kinds,
    formatArgs: nodes.formatArgs,
    logLevel: "debug",
    properties: longTimeoutSettings,
    propertiesOf: (id) => nodes.settings(id, ["PLAINTEXT", "CONTROLLER"]),
  });
  admin = as(nodes.admin, cluster.bootstrap);
  await admin
    .admin()
    .topics.create([ownTopic, anonymousTopic].map((name) => ({ name, partitions, replicationFactor: 3 })));
  await admin.admin().users.alter([{ ...shop, mechanism: "SCRAM-SHA-512" }]);
  const all = { principal: "User:shop", operation: "ALL", patternType: "PREFIXED" } as const;
  await admin.admin().acls.create([
    { ...all, resourceType: "TOPIC", resourceName: "shop-" },
    { ...all, resourceType: "GROUP", resourceName: "readers" },
  ]);
  for (const address of cluster.bootstrap.split(","))
    await until(
      `shop is let in at ${address}`,
      async () => (await outcomeOf(shop, address, anonymousTopic)) === "served",
    );
  const security = nodes.clientOptions(shop);
  const times = { requestTimeoutMs: 5000, sessionTimeoutMs: 10_000 };
  programs = new CheckedPrograms({ brokers: cluster.bootstrap, topic: ownTopic, partitions, ...times, security });
  anonymous = new AnonymousClientLoad({
    bootstrap: cluster.bootstrap,
    topic: anonymousTopic,
    javaFile: nodes.clientFile(shop),
    librdkafkaFile: nodes.librdkafkaFile(shop),
  });
  await allGoOn();
});

after(async () => {
  await programs?.kill();
  await anonymous?.kill();
  await admin?.close();
  await cluster?.close();
  nodes?.remove();
});

function as(user: User, brokers: string): Kafka {
  return new Kafka({ brokers, timeoutMs, ...nodes.clientOptions(user), logger: silentLogger });
}

async function allGoOn(): Promise<void> {
  await Promise.all([programs.goOn(), anonymous.goOn()]);
}

/** Restarts the active controller until a node of that kind is elected. */
async function letLead(kind: BrokerKind): Promise<void> {
  const { leaderId } = await admin.admin().cluster.quorum();
  if (kinds.get(leaderId) === kind) return;
  await cluster.stop(leaderId);
  await cluster.start(leaderId, kinds.get(leaderId));
  await cluster.whenInSync(admin, [ownTopic, anonymousTopic, "__consumer_offsets"]);
  await letLead(kind);
}

/** Changes reach the other nodes a moment later. */
async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const endMs = Date.now() + timeoutMs;
  while (!(await holds())) {
    assert(Date.now() < endMs, `${what}: not within ${timeoutMs} ms`);
    await pause(pollMs);
  }
}

/** Returns `served` or the error's code. */
async function outcomeOf(user: User, brokers: string, topic: string): Promise<string> {
  await using kafka = as(user, brokers);
  try {
    await kafka.producer().send(topic, { value: "1" });
    return "served";
  } catch (error) {
    if (KafkaError.is(error)) return error.code;
    throw error;
  }
}

for (const kind of ["samsa", "apache-kafka"] as const) {
  test(`users and ACLs changed on one node apply on the other nodes, with a ${kind} controller`, async () => {
    await letLead(kind);
    const addresses = cluster.bootstrap.split(",");
    for (const [at, there] of [
      [0, 1],
      [1, 0],
    ] as const) {
      const [here = "", other = ""] = [addresses[at], addresses[there]];
      await using kafka = as(nodes.admin, here);
      const { acls, topics, users } = kafka.admin();
      const topic = `mia-${kind}-${at}`;
      const mia: User = { name: topic, password: newSecret() };
      const expectOutcome = (outcome: string, user = mia) =>
        until(
          `${user.name} is told ${outcome} at ${other}`,
          async () => (await outcomeOf(user, other, topic)) === outcome,
        );
      await topics.create([{ name: topic, partitions: 1, replicationFactor: 3 }]);
      await expectOutcome("SASL_AUTHENTICATION_FAILED");
      await users.alter([{ ...mia, mechanism: "SCRAM-SHA-512" }]);
      await expectOutcome("TOPIC_AUTHORIZATION_FAILED");
      const rule = {
        principal: `User:${topic}`,
        operation: "WRITE",
        resourceType: "TOPIC",
        resourceName: topic,
      } as const;
      await acls.create([rule]);
      await expectOutcome("served");
      const changed = { ...mia, password: newSecret() };
      await users.alter([{ ...changed, mechanism: "SCRAM-SHA-512" }]);
      await expectOutcome("SASL_AUTHENTICATION_FAILED");
      await expectOutcome("served", changed);
      await acls.delete([rule]);
      await expectOutcome("TOPIC_AUTHORIZATION_FAILED", changed);
    }
    await allGoOn();
  });
}

test("certificates of a mixed Samsa and Apache Kafka cluster are replaced without client errors", async () => {
  const ports = [...kinds.keys()].map((id) => Number(cluster.bootstrap.split(",")[id - 1]?.split(":")[1]));
  for (let round = 0; round < 2; round++) {
    const before = await Promise.all(ports.map((port) => nodes.shownSerial(port)));
    for (const [id, kind] of kinds) {
      await nodes.renew(id);
      // Samsa notices the changed file by itself.
      if (kind === "samsa") continue;
      const set = { "listener.name.plaintext.ssl.keystore.location": nodes.keystore(id) };
      const [altered] = await admin.admin().configs.alter([{ type: "broker", name: String(id), set }]);
      assert.ifError(altered?.error);
    }
    for (const [at, port] of ports.entries())
      await until(
        `node ${at + 1} shows its new certificate`,
        async () => (await nodes.shownSerial(port)) !== before[at],
      );
    await allGoOn();
    // Forces new connections, also between nodes.
    const [leader = 0] = (await admin.admin().cluster.describe()).brokers.map(({ id }) => id).slice(round + 1);
    await cluster.stop(leader);
    await allGoOn();
    await cluster.start(leader, kinds.get(leader));
    await cluster.whenInSync(admin, [ownTopic, anonymousTopic, "__consumer_offsets"]);
  }
});

test("no secret appears in logs, responses, dumps or process lists of a secured mixed cluster", async () => {
  const search = nodes.secretSearch([shop]);
  const file = nodes.clientFile(nodes.admin);
  const { stdout: processes } = await run("ps", ["-eo", "args"]);
  search.mustNotBeIn("the process list", processes.toString());
  for (const id of samsaIds) search.mustNotBeIn(`the log of node ${id}`, cluster.output(id));
  // Only one node of each kind, because each command takes seconds.
  for (const id of [1, 2]) {
    const connection = ["--bootstrap-server", cluster.bootstrap.split(",")[id - 1] ?? "", "--command-config", file];
    const metadata = join(cluster.logDirectory(id), "__cluster_metadata-0", "00000000000000000000.log");
    for (const args of [
      ["configs", "describe", "--broker", String(id), "--all", "--json", ...connection],
      ["users", "--json", ...connection],
      ["dump-log", "--cluster-metadata-decoder", "--files", metadata],
    ]) {
      const { stdout, stderr } = await run(...samsaCommand(args));
      assert(stdout.length > 0, stderr);
      search.mustNotBeIn(`${args[0]} at node ${id}`, `${stdout}${stderr}`);
    }
  }
});

test("clients of the secured mixed cluster lose no record", async (context) => {
  context.diagnostic(await programs.endAndCompare(admin));
  context.diagnostic(await anonymous.endAndCompare());
});
