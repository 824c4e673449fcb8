/**
 * Faults in a simulated cluster: `samsa health` names each cause and nothing else, and the cluster is healthy after the
 * printed command or advice. The interop suite `health` has the faults that need real processes.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Deadline, stalledMemberTag } from "@samsa/client/internals";
import { SimulatedBucket } from "@samsa/env/simulated";
import { streamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { callCommand } from "../testing/call-command.ts";
import { SimulatedCommands, type SimulatedCommandsOptions } from "../testing/simulated-commands.ts";

const combined = ["broker", "controller"] as const;
const oneController = { 1: combined, 2: ["broker"], 3: ["broker"] } as const;
const settings = { "samsa.disk.reserve.bytes": "-1" };
const safe = { "min.insync.replicas": "2" };

/** The cluster has the topic `orders` on nodes 1 to 3, and no finding before and after `inject`. */
function fault(
  title: string,
  inject: (cluster: SimulatedCommands) => Promise<void>,
  options: Partial<SimulatedCommandsOptions> = {},
): void {
  test(title, () =>
    SimulatedCommands.run(
      { nodes: oneController, ...options, settings: { ...settings, ...options.settings } },
      async (cluster) => {
        await create(cluster, "orders", [1, 2, 3], { ...safe, "segment.bytes": "1048576" });
        await cluster.findings();
        await inject(cluster);
        await cluster.findings();
      },
    ),
  );
}

async function create({ kafka }: SimulatedCommands, name: string, replicas: number[], configs = {}): Promise<void> {
  const [created] = await kafka.admin().topics.create([{ name, assignments: [replicas], configs }]);
  assert.equal(created?.error, undefined);
}

async function succeed(cluster: SimulatedCommands, line: string): Promise<string> {
  const { code, output, stderr } = await cluster.samsa(...line.split(" "));
  assert.equal(code, 0, stderr);
  return output;
}

/** Each record has 250 kB. */
async function produce({ kafka }: SimulatedCommands, topic: string, count: number): Promise<void> {
  await using producer = kafka.producer({ deliveryTimeoutMs: 5000 });
  for (let sent = 0; sent < count; sent++) await producer.send(topic, { value: Buffer.alloc(250_000) });
}

fault(
  "samsa health reports a killed broker as one finding, and the commands cluster, log-dirs and topics show the outage too",
  async (cluster) => {
    cluster.kill(3);
    await cluster.pause(10_000);
    const [{ cause, nodes, severity }] = await cluster.findings("node-down");
    assert.deepEqual([nodes, severity], [[3], "warning"]);
    assert.match(cause, /^Node 3 \(node-3:\d+\) is down.* At min.insync.replicas.*: 1 partition of orders\.$/);
    assert.match((await cluster.samsa("health")).output, /^WARNING node-down\n {2}Node 3 /);
    assert.equal(await succeed(cluster, "health --ignore node-down"), "The cluster is healthy.\n");
    assert.match(await succeed(cluster, "cluster"), /^ *3 +node-3 .* fenced$/m);
    assert.match((await cluster.samsa("log-dirs")).stderr, /^Broker 3 is down/);
    await succeed(cluster, "topics --under-replicated");
    assert.equal((await cluster.samsa("topics", "--under-replicated", "--exit-code")).code, 1);
    await cluster.start();
  },
);

fault(
  "samsa health says if replacing a lost broker needs another broker or disk space, and its printed command removes the broker",
  async (cluster) => {
    await produce(cluster, "orders", 4);
    cluster.kill(3);
    await cluster.pause(10_000);
    const [{ advice }] = await cluster.findings("node-down");
    assert.match(advice, /No other broker can take 1 partition of orders: add one with --join\./);
    cluster.filesOf(4).capacityBytes = 1_000_000;
    await cluster.join(4);
    assert.match(
      (await cluster.findings("node-down"))[0].advice,
      /No other broker has room for 9[\d.]+ KiB in 1 partition/,
    );
    cluster.filesOf(4).capacityBytes = 1e9;
    const [finding] = await cluster.findings("node-down");
    assert.match(finding.advice, /If it is lost for good, remove it:$/);
    await cluster.follow(finding);
  },
);

fault(
  "samsa health reports a broker that is cut off from the cluster as down, although that broker's metadata shows no fault",
  async (cluster) => {
    for (const other of ["node-1", "node-2"]) cluster.simulation.network.partition("node-3", other);
    await cluster.pause(12_000);
    const world = cluster.simulation.world("client");
    const call = (...args: string[]) => callCommand({ brokers: "node-3:9092", world }, ["health", ...args]);
    assert.match(String((await call()).output), /^WARNING node-down\n {2}Node 3 /);
    assert.match(String((await call("--without", "2")).output), /^1 partition of orders would fall below/);
    cluster.simulation.network.healAll();
  },
);

fault("samsa health reports a topic whose restore has not finished", async (cluster) => {
  await succeed(cluster, "configs alter topic orders samsa.restore.unfinished=backup");
  assert.deepEqual((await cluster.findings("restore-unfinished"))[0].topics, ["orders"]);
  await succeed(cluster, "configs alter topic orders --delete-config samsa.restore.unfinished");
});

fault(
  "samsa health reports a broker that only the client cannot reach, and does not suggest removing the broker",
  async (cluster) => {
    cluster.simulation.network.partition("client", "node-3");
    const [{ cause, command }] = await cluster.findings("node-down");
    assert.match(cause, /^Node 3 .* does not respond/);
    assert.equal(command, null);
    cluster.simulation.network.healAll();
  },
);

fault(
  "samsa health names the offline nodes if the quorum is lost, and reports the cluster as unreachable if all nodes are down",
  async (cluster) => {
    for (const id of [2, 3]) cluster.kill(id);
    const [{ nodes }] = await cluster.findings("no-quorum", "node-down", "node-down");
    assert.deepEqual(nodes, [2, 3]);
    cluster.kill(1);
    await cluster.findings("cluster-unreachable");
    await cluster.start();
  },
  { nodes: 3 },
);

fault(
  "samsa health reports an offline dedicated controller as a lagging voter, and says that the other voters must not stop",
  async (cluster) => {
    cluster.kill(4);
    assert.deepEqual((await cluster.findings("voter-lagging"))[0].nodes, [4]);
    const { code, output } = await cluster.samsa("health", "--without", "2");
    assert.equal(code, 1);
    assert.equal(output, "The quorum needs 2 of its 3 voters, and 1 would remain. Down or not caught up: node 4.\n");
    await succeed(cluster, "health --without 3");
    await cluster.start();
  },
  { nodes: { 1: combined, 2: combined, 3: ["broker"], 4: ["controller"] } },
);

fault(
  "samsa health reports a follower that cannot reach its leader as out of sync, and --without --wait waits for its return",
  async (cluster) => {
    await create(cluster, "paid", [2, 3, 1], safe);
    cluster.simulation.network.partition("node-2", "node-3");
    await produce(cluster, "orders", 1);
    const findings = await cluster.findings("link-failed", "link-failed", "replicas-out-of-sync");
    assert.deepEqual(
      findings.map(({ nodes, topics }) => `${nodes}: ${topics}`),
      ["2,3: orders,paid", "3,2: orders,paid", "3: paid"],
    );
    assert.equal((await cluster.samsa("health", "--without", "2", "--wait", "3")).code, 1);
    const waiting = cluster.samsa("health", "--without", "2", "--wait");
    await cluster.pause(3000);
    cluster.simulation.network.healAll();
    assert.deepEqual(await waiting, {
      code: 0,
      output: "Node 2 may stop.\n",
      stderr: "Waiting: 1 partition of paid would fall below min.insync.replicas. Not in sync: node 3.",
    });
    assert.equal((await cluster.samsa("health", "--without", "7")).stderr, "The cluster has no node 7.");
  },
);

fault("a partition whose last leader returns with an empty disk gets a leader without an operator", async (cluster) => {
  await create(cluster, "paid", [2, 3]);
  await cluster.stop(3);
  await produce(cluster, "paid", 1);
  cluster.kill(2);
  cluster.loseDisk(2);
  await cluster.pause(10_000);
  await cluster.start();
});

fault(
  "samsa health names the eligible replica that a partition awaits, its command elects a running one, and the next one reads the truncated records",
  async (cluster) => {
    await cluster.join(4);
    await create(cluster, "paid", [2, 3, 4]);
    for (const id of [4, 3]) await cluster.stop(id);
    await produce(cluster, "paid", 1);
    await cluster.stop(2);
    await cluster.start([3]);
    const findings = await cluster.findings("node-down", "node-down", "min-insync-replicas-1", "election-waiting");
    // A script that ignores only the node's code must still succeed.
    await succeed(cluster, "health --ignore node-down");
    const waiting = findings.find(({ code }) => code === "election-waiting") ?? assert.fail();
    assert.deepEqual([waiting.nodes, waiting.topics], [[2], ["paid"]]);
    assert.match(waiting.cause, /waits for node 2, which had all committed records/);
    await cluster.follow(waiting);
    await cluster.findings("node-down", "node-down", "min-insync-replicas-1");
    await cluster.start();
    await succeed(cluster, "configs alter --topic=paid min.insync.replicas=2");
    const [{ command }] = await cluster.findings("records-truncated");
    assert.match(command ?? "", / truncated-records \/data$/);
    const { files } = cluster.simulation.world("node-2");
    for (const name of await files.list("/data")) if (name.includes(".truncated.")) await files.remove(`/data/${name}`);
  },
);

fault("samsa health prints one command for all partitions that await the same node", async (cluster) => {
  await cluster.join(4);
  const topics = ["paid", "sent"];
  for (const name of topics) await create(cluster, name, [2, 4]);
  await create(cluster, "other", [3, 4]);
  for (const id of [4, 3, 2]) await cluster.stop(id);
  await cluster.start([4]);
  const both = await cluster.findings("node-down", "node-down", "election-waiting", "election-waiting");
  const named = both.find(({ code, nodes }) => code === "election-waiting" && nodes.includes(2)) ?? assert.fail();
  assert.deepEqual(named.topics, topics);
  await cluster.start([3]);
  const [, all = assert.fail()] = await cluster.findings("node-down", "election-waiting");
  assert.match(named.command ?? "", / unclean paid:0 sent:0 /);
  assert.match(all.command ?? "", / unclean --all-topic-partitions /);
  await cluster.follow(all);
  await cluster.findings("node-down");
  await cluster.start();
});

fault(
  "samsa health prints a command that replicates single-replica partitions, and --without names them without waiting",
  async (cluster) => {
    await create(cluster, "paid", [2], safe);
    assert.match(await succeed(cluster, "health --without 2 --wait"), /1 partition of paid would have no leader/);
    await cluster.follow((await cluster.findings("single-replicas"))[0], "--yes");
  },
);

fault(
  "a min.insync.replicas that requires all replicas, or only one replica, is corrected by the commands that samsa health prints",
  async (cluster) => {
    await create(cluster, "two", [1, 2], safe);
    await cluster.follow((await cluster.findings("no-spare-replica"))[0], "--yes");
    await create(cluster, "three", [1, 2, 3], { "min.insync.replicas": "3" });
    await cluster.follow((await cluster.findings("no-spare-replica"))[0]);
    await create(cluster, "lax", [1, 2, 3]);
    await cluster.follow((await cluster.findings("min-insync-replicas-1"))[0]);
  },
);

fault(
  "samsa health reports a failed log directory as one finding until the node restarts with a working disk",
  async (cluster) => {
    await create(cluster, "paid", [1, 2, 3], safe);
    await cluster.pause(1000);
    const failure = cluster.filesOf(3).fail({ operations: ["write"], code: "EIO", under: "/second" });
    await produce(cluster, "paid", 1);
    const [{ cause }] = await cluster.findings("log-directory-offline");
    assert.match(cause, /^The log directory \/second of node 3 has failed\. At min.*paid/);
    await cluster.stop(3);
    failure.remove();
    await cluster.start();
  },
  { configure: (config) => ({ ...config, logDirectories: ["/data", "/second"] }) },
);

fault(
  "samsa health reports the time until a disk is full, and the retention that it suggests frees space",
  async (cluster) => {
    cluster.filesOf(3).capacityBytes = 8_000_000;
    await produce(cluster, "orders", 27);
    const [finding] = await cluster.findings("disk-low");
    assert.match(finding.cause, /^The disk of \/data on node 3 is full in \d/);
    await cluster.follow(finding);
  },
  { settings: { "log.retention.check.interval.ms": "5000" } },
);

fault(
  "when all disks fill, producers are refused and the quorum survives, and the retention that samsa health suggests frees space",
  async (cluster) => {
    for (const id of cluster.ids) cluster.filesOf(id).capacityBytes = 8_000_000;
    await assert.rejects(produce(cluster, "orders", 40), /disk is full/);
    const [finding] = await cluster.findings("disk-full", "disk-full", "disk-full");
    await cluster.follow(finding);
    await cluster.findings();
    await produce(cluster, "orders", 1);
  },
  { nodes: 3, settings: { "samsa.disk.reserve.bytes": "1000000" } },
);

fault(
  "if brokers differ in their retention, the command that samsa health prints sets the longest retention",
  async (cluster) => {
    await succeed(cluster, "configs alter broker 2 log.retention.ms=3600000");
    const [shorter] = await cluster.findings("settings-differ");
    assert.match(shorter.cause, /^log.retention.ms is 604800000 on nodes 1, 3, and 3600000 on node 2\./);
    await cluster.follow(shorter);
    await cluster.findings();
    await succeed(cluster, "configs alter broker 2 log.retention.ms=-1");
    const [longer] = await cluster.findings("settings-differ");
    assert.match(longer.command ?? "", /--broker-defaults log.retention.ms=-1 /);
    await cluster.follow(longer);
  },
);

fault(
  "a reassignment to a node that is down is cancelled by the command that samsa health prints",
  async (cluster) => {
    await cluster.stop(4);
    await cluster.kafka.admin().partitions.reassign([{ topic: "orders", partition: 0, replicas: [1, 2, 4] }]);
    const [, stalled] = await cluster.findings("node-down", "reassignment-stalled");
    await cluster.follow(stalled ?? assert.fail());
    await cluster.findings("node-down");
    await cluster.start();
  },
  { nodes: { ...oneController, 4: ["broker"] } },
);

fault(
  "samsa health reports a throttle that outlives or stalls its reassignment, and its printed commands remove the throttle",
  async (cluster) => {
    const throttle = async () => {
      await succeed(cluster, "configs alter broker 4 follower.replication.throttled.rate=1");
      await succeed(cluster, "configs alter topic orders follower.replication.throttled.replicas=0:4");
    };
    await throttle();
    await cluster.follow((await cluster.findings("throttle-forgotten"))[0]);
    await cluster.findings();
    await produce(cluster, "orders", 10);
    await throttle();
    await cluster.kafka.admin().partitions.reassign([{ topic: "orders", partition: 0, replicas: [1, 2, 4] }]);
    const [stalled] = await cluster.findings("reassignment-stalled");
    assert.match(stalled.cause, /because it takes [\d.]+ d with follower.replication.throttled.rate=1\.$/);
    await cluster.follow(stalled);
  },
  { nodes: { ...oneController, 4: ["broker"] } },
);

fault(
  "samsa health prints a command that aborts a hanging transaction, and does not report a normal open transaction",
  async (cluster) => {
    const { kafka, simulation } = cluster;
    const timestamp = simulation.world("client").clock.nowMs() - 3_600_000;
    const sent = Promise.withResolvers<unknown>();
    void kafka.producer({ transactionalId: "billing" }).transaction(async (transaction) => {
      sent.resolve(await transaction.send("orders", { value: "a", timestamp }));
      await new Promise(() => {});
    });
    await sent.promise;
    assert.equal(
      await succeed(cluster, "health --ignore single-replicas,no-spare-replica,min-insync-replicas-1"),
      "The cluster is healthy.\n",
    );
    await kafka.admin().topics.delete(["__transaction_state"]);
    await cluster.follow((await cluster.findings("transaction-hanging"))[0]);
  },
);

fault("samsa health names the one streams application that is stalled, until it leaves", async (cluster) => {
  const connections = cluster.kafka.cluster;
  const api = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse };
  const send = (groupId: string, fields: object) =>
    connections.send({ group: groupId }, api, () => ({ groupId, memberId: "member", ...fields }), {
      deadline: new Deadline(connections.world.clock, 30_000),
    });
  const join = async (groupId: string, clientTags: readonly object[]) => {
    const topology = { epoch: 0, subtopologies: [{ subtopologyId: "0", sourceTopics: ["orders"] }] };
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
    const fields = { memberEpoch: 0, rebalanceTimeoutMs: 30_000, processId: "process", topology, ...tasks, clientTags };
    assert.equal((await send(groupId, fields)).errorCode, 0);
  };
  await cluster.kafka.admin().groups.offsets("totals");
  await cluster.kafka.admin().configs.alter([{ type: "topic", name: "__consumer_offsets", set: safe }]);
  await join("totals", []);
  await join("billing", [stalledMemberTag]);
  const [{ cause }] = await cluster.findings("application-stalled");
  assert.match(cause, /^The streams application billing makes no progress on \S+, because/);
  await send("billing", { memberEpoch: -1 });
});

const bucket = new SimulatedBucket();

fault(
  "samsa health reports why remote storage refuses uploads, until uploads succeed again",
  async (cluster) => {
    await succeed(cluster, "configs alter --broker-defaults min.insync.replicas=2");
    await succeed(cluster, "configs alter topic orders remote.storage.enable=true");
    bucket.faultOf = () => "refused";
    await produce(cluster, "orders", 6);
    const [{ cause }] = await cluster.findings("remote-storage-lagging");
    assert.match(cause, /^Node 1 cannot copy .* of orders to remote storage.*refused/);
    bucket.faultOf = () => undefined;
  },
  {
    settings: { "remote.log.storage.system.enable": "true", "remote.log.manager.task.interval.ms": "2000" },
    remoteStorage: { open: ({ clock }) => bucket.from(clock), prefix: "", topic: { partitions: 1 } },
  },
);

test("samsa health rejects an unknown --ignore code, and requires the option --without for --wait", () =>
  SimulatedCommands.run({ nodes: 1 }, async (cluster) => {
    assert.match((await cluster.samsa("health", "--ignore", "node-dwon")).stderr, /did you mean node-down\?/);
    assert.equal((await cluster.samsa("health", "--wait")).stderr, "--wait requires --without.");
  }));

for (const remedy of ["its command", "another node"])
  test(`samsa health fails while groups lack their topic, until ${remedy} has ended that`, () =>
    SimulatedCommands.run(
      { nodes: oneController, settings: { ...settings, ...safe, "offsets.topic.replication.factor": "4" } },
      async (cluster) => {
        const [finding] = await cluster.findings("internal-topic-missing");
        assert.match(finding.cause, /__consumer_offsets .* needs 4 replicas, and the cluster has 3 nodes/);
        const { groups } = cluster.kafka.admin();
        await assert.rejects(groups.offsets("billing", { timeoutMs: 2000 }));
        await (remedy === "its command" ? cluster.follow(finding) : cluster.join(4));
        await cluster.findings();
        assert.deepEqual(await groups.offsets("billing"), []);
      },
    ));

fault(
  "samsa health fails after a failed first backup, until one succeeds or its setting is deleted",
  async (cluster) => {
    const fail = async () => assert.equal((await cluster.samsa("backup", "ftp://nowhere")).code, 1);
    await fail();
    const [{ advice }] = await cluster.findings("backup-failed");
    await succeed(cluster, /"samsa (.*)"/.exec(advice)?.[1] ?? "");
    await cluster.findings();
    await fail();
    await cluster.findings("backup-failed");
    await succeed(cluster, "backup /backups");
    await fail();
  },
);

fault("samsa health fails for a corrupt batch, until the printed command has removed it", async (cluster) => {
  await create(cluster, "alone", [2]);
  for (const [topic, options, others] of [
    ["alone", [], ["single-replicas"]],
    ["orders", ["--yes"], ["no-spare-replica"]],
  ] as const) {
    await produce(cluster, topic, 1);
    await cluster.pause(10_000);
    cluster.filesOf(2).flipBit(`/data/${topic}-0/${"0".repeat(20)}.log`, 1000);
    const [finding] = await cluster.findings("records-corrupt", ...(topic === "alone" ? others : []));
    await cluster.follow(finding, ...options);
    await cluster.findings(...others);
    await succeed(cluster, `topics delete ${topic}`);
  }
});
