/** Nodes with two cores, as real processes with default settings. */
import assert from "node:assert/strict";
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";

const main = join(import.meta.dirname, "..", "main.ts");
const secondBroker = 9_000_102;
/** The default step would leave the block of ports that a test owns. */
const portStep = 10;
const patient = { timeout: 60_000, interval: 200 };

function temporaryFolder(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "samsa-cores-"));
  context.after(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

function startSamsa(context: TestContext, folder: string, port: number, ...options: string[]) {
  const settings = [`samsa.cores.port.step=${portStep}`, `samsa.console.port=${port + 5}`];
  const args = ["start", "--port", `${port}`, ...settings.flatMap((each) => ["--override", each]), ...options];
  const child = spawn(process.execPath, [main, ...args], { cwd: folder });
  const exited = once(child, "exit");
  let log = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (log += chunk));
  context.after(() => {
    child.kill("SIGKILL");
    if (!context.passed) console.error(log);
  });
  return {
    pid: child.pid,
    log: () => log,
    exited,
    logged: (part: string) => context.waitFor(() => assert(log.includes(part), log), patient),
    async end(signal: NodeJS.Signals = "SIGTERM") {
      child.kill(signal);
      return (await exited)[0];
    },
  };
}

function samsa(port: number, ...args: string[]): Promise<{ code: number; output: string }> {
  return new Promise((resolve) =>
    execFile(process.execPath, [main, ...args, "--bootstrap-server", `127.0.0.1:${port}`], (error, stdout, stderr) =>
      resolve({ code: Number(error?.code ?? 0), output: stdout + stderr }),
    ),
  );
}

/** The process of a node's further broker. */
function furtherBrokerOf(node: { readonly pid: number | undefined } | undefined): number {
  const processes = execFileSync("ps", ["-eo", "ppid=,pid=,args="], { encoding: "utf8" });
  return Number(new RegExp(`^ *${node?.pid} +(\\d+) samsa broker `, "m").exec(processes)?.[1]);
}

async function readValues(kafka: Kafka, topic: string): Promise<Set<string>> {
  const values = new Set<string>();
  await using consumer = kafka.consumer({ topics: topic, value: text, from: "earliest", until: "end" });
  for await (const { value } of consumer) values.add(String(value));
  return values;
}

const numbered = (count: number) => Array.from({ length: count }, (_, at) => ({ key: `${at}`, value: `${at}` }));

test("a single node gains a core, restarts its broker, serves its data with fewer cores, and gives the core up", async (context) => {
  const [folder, port] = [temporaryFolder(context), await firstPortOfCluster()];
  const start = async (...options: string[]) => {
    const started = startSamsa(context, folder, port, ...options);
    await started.logged("Samsa is ready");
    return started;
  };
  const get = (path: string) => fetch(`http://127.0.0.1:${port + 5}${path}`);
  await using kafka = new Kafka({ brokers: `127.0.0.1:${port}` });
  const admin = kafka.admin();
  const leaders = async () =>
    (await admin.topics.list()).find(({ name }) => name === "orders")?.partitions.map(({ leader }) => leader);

  let node = await start();
  await admin.topics.create([{ name: "orders", partitions: 4 }]);
  await kafka.producer().send("orders", numbered(100));
  await samsa(port, "configs", "alter", "--broker-defaults", "samsa.balancer.interval.ms=200");
  await node.end();

  node = await start("--cores", "2");
  assert(node.log().includes(`PLAINTEXT.cores=127.0.0.1:${port},127.0.0.1:${port + portStep}`), node.log());
  assert.equal(node.log().match(/Samsa is ready/g)?.length, 1);
  await context.waitFor(
    async () => assert.deepEqual((await leaders())?.toSorted(), [1, 1, secondBroker, secondBroker]),
    patient,
  );
  const [created] = await admin.topics.create([{ name: "later" }]);
  assert.equal(created?.replicationFactor, 1);
  assert.deepEqual(await samsa(port, "health").then(({ code }) => code), 0);

  const metrics = await (await get("/metrics")).text();
  assert.equal(metrics.match(/^# TYPE process_cpu_seconds_total /gm)?.length, 1);
  assert.match(metrics, /^process_cpu_seconds_total\{core="1"\} .*\nprocess_cpu_seconds_total\{core="2"\} /m);

  await samsa(port, "configs", "alter", "broker", "1", "log.cleaner.backoff.ms=1234");
  await context.waitFor(async () => {
    const [described] = await admin.configs.describe([{ type: "broker", name: `${secondBroker}` }], {
      keys: ["log.cleaner.backoff.ms"],
    });
    assert.equal(described?.configs?.[0]?.value, "1234");
  }, patient);

  const frozen = furtherBrokerOf(node);
  process.kill(frozen, "SIGSTOP");
  const [readiness, health] = await Promise.all([get("/readyz"), samsa(port, "health")]);
  process.kill(frozen, "SIGKILL");
  assert.deepEqual([readiness.status, await readiness.text()], [503, "Core 2: The broker does not respond.\n"]);
  assert.match(
    health.output,
    new RegExp(`does not respond at 127.0.0.1:${port + portStep}|fenced its broker ${secondBroker}`),
  );
  await node.logged(`Broker ${secondBroker} of core 2 exited by SIGKILL`);
  await context.waitFor(async () => assert.equal((await get("/readyz")).status, 200), patient);
  assert.equal((await readValues(kafka, "orders")).size, 100);

  // The further broker must not outlive its node, or the next start would find its directory locked.
  await node.end("SIGKILL");
  node = await start();
  assert.match(node.log(), /Core 2 keeps its broker/);
  assert.equal((await readValues(kafka, "orders")).size, 100);
  assert.equal(await node.end(), 0);

  renameSync(join(folder, "data/cores"), join(folder, "cores"));
  node = await start("--cores", "2");
  assert.match(node.log(), /core 2 is not started, because .*cores.2 is missing/);
  assert.equal((await leaders())?.filter((leader) => leader === -1).length, 2);
  await node.end();
  renameSync(join(folder, "cores"), join(folder, "data/cores"));

  node = await start();
  const removal = await samsa(port, "cluster", "remove", `${secondBroker}`);
  assert.equal(removal.code, 0, removal.output);
  await node.logged("This broker was removed from the cluster");
  await context.waitFor(async () => assert.equal((await get("/readyz?caught-up")).status, 200), patient);
  await node.end();
  node = await start();
  assert.equal((await admin.cluster.describe({ includeFenced: true })).brokers.length, 1);
  assert.equal((await readValues(kafka, "orders")).size, 100);
  await node.end();
});

test("the cores of a node reach each other without the ACLs, the login and the addresses that other nodes need", async (context) => {
  const [folder, port] = [temporaryFolder(context), await firstPortOfCluster()];
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="wrong"';
  const settings = [
    `listeners=USERS://127.0.0.1:${port},NODES://127.0.0.1:${port + 1},CONTROLLER://127.0.0.1:${port + 2}`,
    // Nothing listens at the advertised port of NODES.
    `advertised.listeners=USERS://127.0.0.1:${port},NODES://127.0.0.1:${port + 3}`,
    "listener.security.protocol.map=USERS:PLAINTEXT,NODES:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
    `controller.quorum.bootstrap.servers=127.0.0.1:${port + 2}`,
    "inter.broker.listener.name=NODES",
    "sasl.enabled.mechanisms=PLAIN",
    "sasl.mechanism.inter.broker.protocol=PLAIN",
    `listener.name.nodes.plain.sasl.jaas.config=${jaas} user_node="right";`,
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found=true",
  ].flatMap((each) => ["--override", each]);
  const node = startSamsa(context, folder, port, "--cores", "2", ...settings);
  await node.logged("Samsa is ready");
  const allowing = ["acls", "add", "--allow-principal", "User:backup", "--operation", "DESCRIBE", "--cluster"];
  assert.equal((await samsa(port, ...allowing)).code, 0);
  process.kill(furtherBrokerOf(node), "SIGKILL");
  await using kafka = new Kafka({ brokers: `127.0.0.1:${port}` });
  const admin = kafka.admin();
  await node.logged("restarting it");
  await context.waitFor(
    async () => assert.equal((await fetch(`http://127.0.0.1:${port + 5}/readyz`)).status, 200),
    patient,
  );
  await admin.topics.create([{ name: "orders", partitions: 4 }]);
  const leaders = (await admin.topics.list())
    .find(({ name }) => name === "orders")
    ?.partitions.map(({ leader }) => leader);
  assert.deepEqual(new Set(leaders), new Set([1, secondBroker]));
  // The coordinator of a transaction writes its markers to both cores.
  await kafka.producer({ transactionalId: "orders" }).transaction((each) => each.send("orders", numbered(100)));
  await context.waitFor(async () => assert.equal((await readValues(kafka, "orders")).size, 100), patient);
  // The users of the node get none of the rights of its cores.
  for (const each of [port, port + portStep])
    assert.match((await samsa(each, ...allowing)).output, /authoriz|permission/i);
});

test("a node does not start if the port of a core is in use", async (context) => {
  const [folder, port] = [temporaryFolder(context), await firstPortOfCluster()];
  await using other = createServer().listen(port + portStep, "127.0.0.1");
  await once(other, "listening");
  const node = startSamsa(context, folder, port, "--cores", "2");
  assert.deepEqual(await node.exited, [1, null]);
  assert.match(node.log(), new RegExp(`${port + portStep}: the port is in use[^]*samsa.cores.port.step`));
});

test("a node that replaces a lost one starts all its brokers, also one that had the only replica of a partition", async (context) => {
  const [port, joiningPort] = [await firstPortOfCluster(), await firstPortOfCluster()];
  const start = async (at: number, ...options: string[]) => {
    const started = startSamsa(context, temporaryFolder(context), at, ...options);
    await started.logged("Samsa is ready");
    return started;
  };
  const first = await start(port);
  const lost = await start(joiningPort, "--join", `127.0.0.1:${port}`, "--cores", "2");
  await using kafka = new Kafka({ brokers: `127.0.0.1:${port}` });
  const admin = kafka.admin();
  const further = 9_000_202;
  await admin.topics.create([
    { name: "scratch", assignments: [[further]] },
    { name: "orders", assignments: [[further, 1]] },
  ]);
  await kafka.producer().send("orders", numbered(100));
  await lost.end("SIGKILL");

  const replacement = await start(joiningPort, "--join", `127.0.0.1:${port}`, "--replace", "2");
  assert.doesNotMatch(replacement.log(), /is not started/);
  await context.waitFor(async () => {
    const topics = await admin.topics.describe(["scratch", "orders"]);
    const inSync = topics.map(({ partitions }) => partitions?.[0]?.inSyncReplicas.toSorted());
    assert.deepEqual(inSync, [[further], [1, further]]);
  }, patient);
  assert.equal((await readValues(kafka, "orders")).size, 100);
  await replacement.end();
  await first.end();
});

test("three nodes with two cores lose no acknowledged record when a broker or a whole node is killed", async (context) => {
  const ports = [await firstPortOfCluster(), await firstPortOfCluster(), await firstPortOfCluster()] as const;
  const folder = temporaryFolder(context);
  const start = async (index: 0 | 1 | 2) => {
    const own = join(folder, `${index}`);
    mkdirSync(own, { recursive: true });
    const joining = index === 0 ? [] : ["--join", `127.0.0.1:${ports[0]}`, "--controller"];
    const started = startSamsa(context, own, ports[index], "--cores", "2", ...joining);
    await started.logged("Samsa is ready");
    return started;
  };
  const nodes = [await start(0), await start(1)];
  await nodes[1]?.logged("is now a voter");
  nodes.push(await start(2));
  await nodes[2]?.logged("is now a voter");
  await using kafka = new Kafka({ brokers: ports.map((port) => `127.0.0.1:${port}`) });
  const admin = kafka.admin();
  assert.deepEqual((await admin.cluster.quorum()).voters.map(({ id }) => id).toSorted(), [1, 2, 3]);
  await admin.topics.create([{ name: "orders", partitions: 12 }]);
  const partitions = async () => (await admin.topics.list()).find(({ name }) => name === "orders")?.partitions ?? [];
  const allInSync = () =>
    context.waitFor(async () => {
      const inSyncNodes = (await partitions()).map(({ inSyncReplicas }) => inSyncReplicas.map(nodeOfBroker).toSorted());
      assert.deepEqual(inSyncNodes, Array(12).fill([1, 2, 3]));
    }, patient);
  await allInSync();

  const producer = kafka.producer();
  const acknowledged: string[] = [];
  let isWriting = true;
  const writing = (async () => {
    for (let next = 0; isWriting; next += 20) {
      const values = Array.from({ length: 20 }, (_, at) => `${next + at}`);
      await producer.send(
        "orders",
        values.map((value) => ({ key: value, value })),
      );
      acknowledged.push(...values);
    }
  })();
  const writesContinue = () => {
    const count = acknowledged.length;
    return Promise.race([writing, context.waitFor(() => assert(acknowledged.length > count + 200), patient)]);
  };
  await writesContinue();
  process.kill(furtherBrokerOf(nodes[1]), "SIGKILL");
  await nodes[1]?.logged("exited by SIGKILL");
  await writesContinue();
  await allInSync();

  await nodes[0]?.end("SIGKILL");
  await writesContinue();
  const whileDown = await samsa(ports[1], "health", "--without", "2");
  assert.match(whileDown.output, /12 partitions of orders would fall below min.insync.replicas/);
  const { output } = await samsa(ports[1], "health", "--json");
  assert.equal(output.match(/"node-down"/g)?.length, 1, output);
  await start(0);
  await allInSync();
  isWriting = false;
  await writing;
  const stored = await readValues(kafka, "orders");
  assert.deepEqual(
    acknowledged.filter((value) => !stored.has(value)),
    [],
  );

  const refused = await samsa(ports[0], "cluster", "remove", "3");
  assert.match(refused.output, /No other broker can take the replica/);
  const removal = await samsa(ports[0], "cluster", "remove", "3", "--replication-factor", "2");
  assert.equal(removal.code, 0, removal.output);
  await context.waitFor(async () => {
    const { brokers } = await admin.cluster.describe({ includeFenced: true });
    assert.deepEqual(brokers.map(({ id }) => nodeOfBroker(id)).toSorted(), [1, 1, 2, 2]);
  }, patient);
});
