/**
 * Samsa's brokers join a node of either kind, which stays the active controller. The balancer fills them and replaces a
 * lost one, and `samsa cluster remove` removes them, running or dead. The tests build on each other.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { type Daemon, run, startDaemon } from "../processes.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";

const recordCount = 120;
const waitMsMax = 120_000;
let setup: NodeSetup;
let first: RunningBroker;
let kafka: Kafka;
const daemons: Daemon[] = [];

before(async () => {
  setup = await setUpNode({ quorum: "standalone", formatBy: "samsa", properties: { "samsa.balancer.enable": "true" } });
  first = await startBroker(brokerUnderTest, setup);
  kafka = new Kafka({ brokers: setup.bootstrap });
});

after(async () => {
  await kafka.close();
  for (const daemon of daemons) daemon.process.kill("SIGTERM");
  await Promise.all(daemons.map((daemon) => daemon.ended()));
  await first.kill();
  removeSetup(setup);
});

const commandOf = (call: string) => samsaCommand([...call.split(" "), "--bootstrap-server", setup.bootstrap]);
const output = async (call: string) => (await run(...commandOf(call))).stdout.toString();
const refusal = async (call: string) => (await run(...commandOf(call), { exitCodes: [1] })).stderr;

async function joinNodes(name: string, options: readonly string[], readyLine: RegExp): Promise<Daemon> {
  const port = await firstPortOfCluster();
  const overrides = [`log.dirs=${join(setup.directory, name)}`, "samsa.console.port=-1"];
  const args = ["start", "--join", setup.bootstrap, "--port", `${port}`, ...options];
  const daemon = startDaemon(...samsaCommand([...args, ...overrides.flatMap((each) => ["--override", each])]));
  daemons.push(daemon);
  await daemon.printed(readyLine, waitMsMax);
  return daemon;
}

async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadlineMs = Date.now() + waitMsMax;
  while (!(await holds())) {
    assert(Date.now() < deadlineMs, `${what}: not in time\n${daemons.map((daemon) => daemon.output()).join("\n")}`);
    await sleep(200);
  }
}

/** The number of replicas on each of the brokers 1 to 4. */
async function replicaCounts(): Promise<string> {
  const [orders] = await kafka.admin().topics.describe(["orders"]);
  const replicas = orders?.partitions?.flatMap((partition) => partition.replicas) ?? [];
  return [1, 2, 3, 4].map((id) => replicas.filter((each) => each === id).length).join();
}

async function throttles(): Promise<string[]> {
  const resources = [{ type: "topic", name: "orders" } as const, { type: "broker", name: "1" } as const];
  const configs = (await kafka.admin().configs.describe(resources)).flatMap((each) => each.configs ?? []);
  return configs
    .filter(({ name, source }) => /throttled/.test(name) && /^DYNAMIC/.test(source))
    .map(({ name }) => name);
}

async function configureBalancer(set: Record<string, string>): Promise<void> {
  const prefixed = Object.fromEntries(Object.entries(set).map(([key, value]) => [`samsa.balancer.${key}`, value]));
  const [outcome] = await kafka.admin().configs.alter([{ type: "broker", name: "", set: prefixed }]);
  assert.equal(outcome?.error, undefined);
}

const voters = async () => (await kafka.admin().cluster.quorum()).voters.map(({ id }) => id);
const registered = async () =>
  (await kafka.admin().cluster.describe({ includeFenced: true })).brokers.map(({ id }) => id);

test("samsa start --join --brokers adds several brokers, of which one becomes a voter", async () => {
  await joinNodes("large", ["--brokers", "2", "--controller"], /now a voter/);
  assert.deepEqual(await registered(), [1, 2, 3]);
  assert.deepEqual(await voters(), [1, 2]);
  await kafka.admin().topics.create([{ name: "orders", assignments: Array.from({ length: 6 }, () => [1, 2]) }]);
  const producer = kafka.producer();
  for (let at = 0; at < recordCount; at++)
    await producer.send("orders", { value: `${at}`.padEnd(100_000), partition: at % 6 });
  assert.match(await output("reassign --balance"), /^4 replicas are copied/m);
});

test("the balancer moves replicas to a new broker, replaces them when that broker is lost, and removes its throttles", async () => {
  const fourth = await joinNodes("small", [], /Samsa is ready/);
  await configureBalancer({ "interval.ms": "500", "heal.after.ms": "2000" });
  await until("the replicas are balanced", async () => (await replicaCounts()) === "3,3,3,3");
  fourth.process.kill("SIGKILL");
  await until("the replicas are replaced", async () => (await replicaCounts()) === "4,4,4,0");
  await until("the throttles are removed", async () => (await throttles()).length === 0);
});

test("samsa cluster remove unregisters a dead broker, and fails for an unknown broker", async () => {
  assert.equal(await output("cluster remove 4"), "Node 4 is removed.\n");
  assert.match(await refusal("cluster remove 4"), /^Node 4 is not in the cluster/);
});

test("samsa cluster remove resumes after a kill, and takes a running node out of all replica sets and the quorum", async () => {
  const interrupted = startDaemon(...commandOf("cluster remove 2 --throttle 1"));
  daemons.push(interrupted);
  await until("the copies have begun", async () => {
    const inProgress = await kafka.admin().partitions.reassignments();
    return inProgress.some(({ removing }) => removing.includes(2));
  });
  interrupted.process.kill("SIGKILL");
  assert.deepEqual(await voters(), [1, 2]);
  assert.match(await output("cluster remove 2"), /^Node 2 is removed\. Stop it/m);
  assert.deepEqual([await replicaCounts(), await voters(), await registered()], ["6,0,6,0", [1], [1, 3]]);
  await until("the throttles are removed", async () => (await throttles()).length === 0);
});

test("samsa cluster remove refuses to remove the only voter, and refuses a loss of replicas unless the user accepts the loss", async () => {
  assert.match(await refusal("cluster remove 1"), /^Controller 1 is the only voter/);
  assert.match(await refusal("cluster remove 3"), /^No other broker can take .*--replication-factor 1\./);
  assert.equal(await replicaCounts(), "6,0,6,0");
  await output("cluster remove 3 --replication-factor 1");
  assert.match(await refusal("cluster unregister --id 1"), /^orders-\d would have no leader/);
  const values = new Set<string>();
  for await (const { value } of kafka.consumer({ topics: "orders", from: "earliest", value: text }))
    if (values.add(value).size === recordCount) break;
  assert.equal((await kafka.admin().cluster.quorum()).leaderId, 1);
});
