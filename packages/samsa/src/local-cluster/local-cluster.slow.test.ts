/**
 * Clusters on one machine: three nodes started by `samsa start --brokers`, one of which is killed, and a node that
 * joins another one by `--join`.
 */
import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface, type Interface } from "node:readline";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { clientOptionsFromFile } from "@samsa/commands/connection";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { writeSecurityFiles } from "../security/secure-files.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { formatProperties } from "../settings/write-properties.ts";
import { resolveLocalCluster } from "./cluster-file.ts";
import { readSharedNodeSettings } from "./common-settings.ts";
import { localClusterNodeSettings } from "./node-settings.ts";

const newId = () => "lbHplrggQCCqJvuSEr6Fnw";

test("a local cluster's settings are valid and have three voters, or one voter if there are fewer than three nodes", () => {
  const rolesOf = (brokers: number) => {
    const cluster = resolveLocalCluster(undefined, { brokers, port: undefined }, newId);
    return Array.from({ length: brokers }, (_, index) => {
      const { config, warnings } = validateServerProperties(localClusterNodeSettings(cluster, index + 1, "/data"));
      assert.deepEqual(warnings, []);
      return config.list("process.roles").length;
    });
  };
  assert.deepEqual([1, 2, 3, 5].map(rolesOf), [[2], [2, 1], [2, 2, 2], [2, 2, 2, 1, 1]]);
});

test("a local cluster can grow, but a restart with fewer brokers or another port is rejected", () => {
  const three = resolveLocalCluster(undefined, { brokers: 3, port: 5000 }, newId);
  const five = resolveLocalCluster(three, { brokers: 5, port: undefined }, newId);
  assert.deepEqual(five, { ...three, brokers: 5 });
  for (const request of [
    { brokers: 2, port: undefined },
    { brokers: 3, port: 9092 },
    { brokers: 0, port: undefined },
  ])
    assert.throws(() => resolveLocalCluster(three, request, newId), { name: "StartError" });
  assert.throws(() => resolveLocalCluster(undefined, { brokers: 3, port: 65_000 }, newId), { name: "StartError" });
});

test("a configuration file sets listeners and security for all local nodes, each with its own address", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-common-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "server.properties");
  const written = {
    "node.id": "7",
    "process.roles": "broker,controller",
    listeners: "CLIENTS://:5000,NODES://127.0.0.1:6000,VOTES://127.0.0.1:7000",
    "advertised.listeners": "CLIENTS://kafka.example:5000,NODES://127.0.0.1:6000",
    "listener.security.protocol.map": "CLIENTS:SSL,NODES:PLAINTEXT,VOTES:PLAINTEXT",
    "inter.broker.listener.name": "NODES",
    "controller.listener.names": "VOTES",
    "controller.quorum.voters": "7@127.0.0.1:7000",
    "log.dirs": "/elsewhere",
    "ssl.keystore.location": "/node.p12",
  };
  writeFileSync(file, formatProperties(Object.entries(written)));
  const common = await readSharedNodeSettings(file);
  const cluster = resolveLocalCluster(undefined, { brokers: 3, port: undefined, fallbackPort: common.port }, newId);
  const settings = localClusterNodeSettings(cluster, 2, "/data/node-2", common);
  const { config } = validateServerProperties(settings);
  assert.deepEqual(config.list("listeners"), ["CLIENTS://:5001", "NODES://127.0.0.1:7001", "VOTES://127.0.0.1:6001"]);
  assert.deepEqual(config.list("advertised.listeners"), ["CLIENTS://kafka.example:5001", "NODES://127.0.0.1:7001"]);
  const kept = ["listener.security.protocol.map", "inter.broker.listener.name", "ssl.keystore.location"] as const;
  for (const key of kept) assert.equal(settings.get(key), written[key]);
  assert.deepEqual([config.number("node.id"), config.list("log.dirs")], [2, ["/data/node-2"]]);
  assert(!settings.has("controller.quorum.voters"));
});

interface Started {
  readonly process: ChildProcessWithoutNullStreams;
  readonly lines: Interface;
}

const main = join(import.meta.dirname, "..", "main.ts");

function start(directory: string, ...options: string[]): Started {
  const child = spawn(process.execPath, [main, "start", ...options], { cwd: directory });
  child.stderr.pipe(process.stderr);
  return { process: child, lines: createInterface(child.stdout) };
}

/** Resolves with the first line that contains the text. */
async function waitForLine({ lines, process: child }: Started, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    lines.on("line", (line) => line.includes(text) && resolve(line));
    child.on("exit", () => reject(new Error(`ended without saying ${text}`)));
  });
}

test("start --brokers 3 runs three nodes, restarts a killed node, stops all nodes, and resumes with their data", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-brokers-"));
  const port = await firstPortOfCluster();
  const brokers = [0, 1, 2].map((index) => `127.0.0.1:${port + index}`);
  const first = start(directory, "--brokers", "3", "--port", String(port));
  context.after(() => {
    first.process.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });
  assert((await waitForLine(first, "All nodes are ready")).includes(`bootstrap.servers=${brokers.join()}`));
  await using kafka = new Kafka({ brokers });
  const admin = kafka.admin();
  const [created] = await admin.topics.create([{ name: "orders", partitions: 1 }]);
  assert.equal(created?.replicationFactor, 3);
  const hasMinimum = async (): Promise<void> => {
    const keys = ["min.insync.replicas"];
    const [described] = await admin.configs.describe([{ type: "topic", name: "orders" }], { keys });
    assert.equal(described?.configs?.[0]?.value, "2");
  };
  // The broker that responds may not know the topic yet.
  await context.waitFor(hasMinimum, { timeout: 30_000 });
  // One power failure would hit all three replicas, so the leader syncs.
  await kafka.producer().send("orders", { value: "synced order" });
  const journals = globSync(join(directory, "**/.samsa_journal_0"));
  assert(journals.some((path) => readFileSync(path).includes("synced order")));
  const { clusterId } = await admin.cluster.describe();
  const [pid] = await nodePids(directory);
  const again = waitForLine(first, "Samsa is ready");
  process.kill(Number(pid), "SIGKILL");
  await again;
  first.process.kill("SIGTERM");
  const [code] = await once(first.process, "exit");
  assert.equal(code, 0);
  assert.deepEqual(await nodePids(directory), []);
  const second = start(directory, "--brokers", "3");
  context.after(() => second.process.kill("SIGKILL"));
  await waitForLine(second, "All nodes are ready");
  assert.equal((await admin.cluster.describe()).clusterId, clusterId);
  assert((await admin.topics.list()).some(({ name }) => name === "orders"));
  second.process.kill("SIGTERM");
  await once(second.process, "exit");
});

/** Each node leads some of the partitions, and some of those of the topic that records what is copied. */
async function copiesEachPartition(kafka: Kafka): Promise<void> {
  const configs = { "remote.storage.enable": "true", "segment.bytes": "1048576" };
  await kafka.admin().topics.create([{ name: "kept", partitions: 4, configs }]);
  const partitions = [0, 1, 2, 3];
  const producer = kafka.producer();
  const value = "v".repeat(300_000);
  for (let round = 0; round < 6; round++)
    await Promise.all(partitions.map((partition) => producer.send("kept", { value, partition })));
  const topicPartitions = partitions.map((partition) => ({ topic: "kept", partition }));
  for (let isCopied = false; !isCopied; await pause(100)) {
    const found = await kafka.admin().records.offsets(topicPartitions, "latest-tiered");
    isCopied = found.every(({ offset = -1 }) => offset >= 0);
  }
}

test("the configuration from samsa security init starts a secured cluster with remote storage in a directory", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-secured-"));
  const port = await firstPortOfCluster();
  await writeSecurityFiles({ directory: join(directory, "secure"), hosts: [], port });
  const settings = ["samsa.console.port=-1", "remote.log.manager.task.interval.ms=200"];
  const overrides = settings.flatMap((setting) => ["--override", setting]);
  const cluster = start(
    ...[directory, "secure/server.properties", "--brokers", "2", "--remote-storage", "store"],
    ...overrides,
  );
  context.after(() => {
    cluster.process.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });
  await waitForLine(cluster, "All nodes are ready");
  const options = await clientOptionsFromFile(join(directory, "secure/client.properties"));
  await using kafka = new Kafka({ ...options, brokers: `127.0.0.1:${port + 1}` });
  const admin = kafka.admin();
  await admin.topics.create([{ name: "orders", partitions: 1 }]);
  await kafka.producer().send("orders", { value: "1" });
  const [orders] = await admin.topics.describe(["orders"]);
  assert.deepEqual(orders?.partitions?.[0]?.inSyncReplicas.toSorted(), [1, 2]);
  await copiesEachPartition(kafka);
  // Clients that log in with a password need no certificate.
  await admin.users.alter([{ name: "shop", password: "secret", mechanism: "SCRAM-SHA-512" }]);
  const sasl = { mechanism: "SCRAM-SHA-512", username: "shop", password: "secret" } as const;
  const ca = typeof options.tls === "object" ? options.tls.ca : undefined;
  await using shop = new Kafka({ brokers: `127.0.0.1:${port + 2000}`, tls: { ca }, sasl });
  await shop.connect();
  cluster.process.kill("SIGTERM");
  assert.deepEqual(await once(cluster.process, "exit"), [0, null]);
});

test("after start --join adds a second node, new topics get two replicas, and so do old ones after the suggested reassignment", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-join-"));
  const port = await firstPortOfCluster();
  const [first, second] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 2}`];
  const single = start(directory, "--port", String(port));
  context.after(() => {
    single.process.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });
  await waitForLine(single, "Samsa is ready");
  await using kafka = new Kafka({ brokers: first });
  const admin = kafka.admin();
  await admin.topics.create([{ name: "orders", partitions: 1, replicationFactor: 1 }]);
  const toJoin = ["--join", first, "--controller", "--port", String(port + 2)];
  const taken = start(directory, ...toJoin);
  assert.deepEqual(await once(taken.process, "exit"), [1, null], "the directory is the other node's");
  const joining = start(directory, ...toJoin, "--override", "log.dirs=second");
  context.after(() => joining.process.kill("SIGKILL"));
  const advice = await waitForLine(joining, "To add replicas");
  assert.match(advice, new RegExp(`reassign --replication-factor 2 --internal --bootstrap-server ${first}$`));
  assert.deepEqual(
    (await admin.cluster.quorum()).voters.map(({ id }) => id),
    [1, 2],
  );
  const [requested] = await admin.topics.create([{ name: "asked" }]);
  assert.equal(requested?.replicationFactor, 2);
  await kafka
    .producer({ transactionalId: "t" })
    .transaction((transaction) => transaction.send("by-itself", { value: "1" }));
  const made = await admin.topics.describe(["by-itself", "__transaction_state"]);
  assert.deepEqual(
    made.map(({ partitions }) => partitions?.[0]?.replicas.length),
    [2, 2],
  );
  const [, command = ""] = / (reassign .*)$/.exec(advice) ?? [];
  const reassign = spawn(process.execPath, [main, ...command.split(" "), "--yes"], { stdio: "ignore" });
  assert.deepEqual(await once(reassign, "exit"), [0, null]);
  await using other = new Kafka({ brokers: second });
  const [orders] = await other.admin().topics.describe(["orders"]);
  assert.deepEqual(orders?.partitions?.[0]?.inSyncReplicas.toSorted(), [1, 2]);
  const elsewhere = start(directory, "--join", first, "--port", "1", "--override", "log.dirs=second");
  assert.deepEqual(await once(elsewhere.process, "exit"), [1, null], "it listens where it did before");
});

test("a node that joins with start --join inherits the Iceberg tables location, and warns of default.replication.factor=1", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-join-"));
  const port = await firstPortOfCluster();
  const single = start(
    directory,
    "--port",
    String(port),
    "--override",
    "default.replication.factor=1",
    "--tables",
    ".",
  );
  context.after(() => {
    single.process.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });
  await waitForLine(single, "Samsa is ready");
  const where = ["--join", `127.0.0.1:${port}`, "--port", String(port + 2)];
  const joining = start(directory, ...where, "--override", "log.dirs=second,third");
  context.after(() => joining.process.kill("SIGKILL"));
  const warning = await waitForLine(joining, "Node 1 creates new topics with one replica");
  assert(warning.includes("--override default.replication.factor=2 --override offsets.topic.replication.factor=2"));
  assert(
    readFileSync(join(directory, "second/server.properties"), "utf8").includes(`samsa.tables.location=${directory}\n`),
  );
});

/** Finds the processes by the directories in their titles. */
async function nodePids(directory: string): Promise<string[]> {
  const ps = spawn("ps", ["-eo", "pid=,args="]);
  const pids: string[] = [];
  for await (const line of createInterface(ps.stdout)) {
    const [, pid] = new RegExp(`^ *(\\d+) samsa node \\d ${directory}/`).exec(line) ?? [];
    if (pid !== undefined) pids.push(pid);
  }
  return pids;
}
