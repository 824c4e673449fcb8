/** `samsa restore` into a simulated cluster that loses power after the groups and the schemas are written. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, mock, type TestContext, test } from "node:test";
import { simulatedHostName } from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { type Cluster, Deadline } from "@samsa/client/internals";
import { createRealWorld, silentLogger } from "@samsa/env";
import { zeroUuid } from "@samsa/protocol";
import { restoreRecordsRequest } from "@samsa/protocol/messages/restore-records-request";
import { startNode } from "samsa";
import { StartError } from "../calling/start-error.ts";
import { callCommand } from "../testing/call-command.ts";
import { SimulatedCommands, type SimulatedCommandsOptions } from "../testing/simulated-commands.ts";
import { requireAllSucceeded } from "./backup-client.ts";
import { BackupLocation } from "./backup-location.ts";

const location = mkdtempSync(join(tmpdir(), "samsa-restore-"));
const settings = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
};
const schemasTopic = { name: "_schemas", partitions: 1, configs: { "cleanup.policy": "compact" } };
const position = { topic: "orders", partition: 0, offset: 1 };

after(() => rmSync(location, { recursive: true }));
before(async () => {
  await using node = await startNode({ properties: settings, topics: { orders: 1 } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const admin = kafka.admin();
  const producer = kafka.producer<string, string>();
  await admin.topics.create([schemasTopic]);
  const version = { subject: "orders-value", version: 1 };
  await producer.send("_schemas", {
    key: JSON.stringify({ keytype: "SCHEMA", ...version, magic: 1 }),
    value: JSON.stringify({ ...version, id: 1, schema: '"string"', deleted: false }),
  });
  for (const key of ["a", "b"]) await producer.send("orders", { key, value: key });
  requireAllSucceeded(await admin.groups.alterOffsets("billing", [position]));
  requireAllSucceeded(await admin.shareGroups.alterOffsets("workers", [position]));
  const { code, stderr } = await callCommand({ brokers: node.bootstrapServers }, ["backup", location]);
  assert.equal(code, 0, stderr);
});

/** A command in a simulation reads the simulated disk of its host, so the backup is copied there. */
function runWithBackup(
  options: SimulatedCommandsOptions,
  work: (cluster: SimulatedCommands) => Promise<void>,
): Promise<void> {
  return SimulatedCommands.run(options, async (cluster) => {
    const saved = readdirSync(location, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    for (const host of ["client", "operator"])
      for (const { parentPath, name } of saved) {
        const { files } = cluster.simulation.world(host);
        await files.makeDirectory(parentPath);
        await files.replace(join(parentPath, name), readFileSync(join(parentPath, name)));
      }
    await work(cluster);
  });
}

const segmentOf = (cluster: SimulatedCommands, id: number, topic: string) =>
  cluster.filesOf(id).content(`/data/${topic}-0/00000000000000000000.log`)?.toString() ?? "";

/** Cuts the command off from the cluster at its first flush, until `meanwhile` has finished. */
async function restore(cluster: SimulatedCommands, meanwhile: () => Promise<void>) {
  const { network } = cluster.simulation;
  const caller = { brokers: cluster.bootstrapServers.join(), world: cluster.simulation.world("operator") };
  const restored = callCommand(caller, ["restore", location, "--timeout", "90000"]);
  const { encode } = restoreRecordsRequest;
  await new Promise<void>((resolve) => {
    const cutOff: typeof encode = (...parameters) => {
      for (const id of cluster.ids) network.partition("operator", simulatedHostName(id));
      resolve();
      encode(...parameters);
    };
    mock.method(restoreRecordsRequest, "encode", cutOff, { times: 1 });
  });
  await meanwhile();
  network.healAll();
  return restored;
}

async function losePower(cluster: SimulatedCommands): Promise<void> {
  for (const id of cluster.ids) {
    cluster.kill(id);
    cluster.simulation.restart(simulatedHostName(id));
    cluster.simulation.crash(simulatedHostName(id), { unsynced: "lost" });
  }
  await cluster.start();
}

async function assertRestored(cluster: SimulatedCommands): Promise<void> {
  const admin = cluster.kafka.admin();
  const [committed] = await admin.groups.offsets("billing");
  const [shared] = await admin.shareGroups.offsets("workers").catch(() => []);
  const hasSchema = cluster.ids.some((id) => segmentOf(cluster, id, "_schemas").includes("orders-value"));
  assert.deepEqual([committed?.offset, shared?.startOffset, hasSchema], [1, 1, true]);
}

type Sent = Parameters<Cluster["send"]>;

/** Returns "flush", "deletion", "opening", or else the name of the request. */
function stepOf([, { request }, messageOf]: Sent): string {
  const message = request.name.startsWith("Restore") ? JSON.stringify(messageOf(0)) : "";
  if (message.includes("topicIdsToDelete")) return "deletion";
  if (message.includes("topicsToOpen")) return "opening";
  return message.includes(`"${zeroUuid}"`) ? "flush" : request.name;
}

/** Interrupts a restore at a step. Resolves with a function that delivers the request, as a broker that hung does. */
async function holdBack(context: TestContext, cluster: SimulatedCommands, step: string) {
  const held: Sent[] = [];
  beforeRequests(context, cluster, (name, sent) => {
    if (name !== step) return;
    held.push(sent);
    throw new StartError("interrupted");
  });
  assert.equal((await cluster.samsa("restore", location)).code, 1);
  context.mock.restoreAll();
  const [, api, messageOf] = held[0] ?? assert.fail(`the restore had no ${step}`);
  const client = cluster.kafka.cluster;
  return async () => {
    await client.send("any", api, messageOf, { deadline: new Deadline(client.world.clock, 30_000) });
    await cluster.pause(1000);
  };
}

/** Each request waits for `action`. */
function beforeRequests(
  context: TestContext,
  { kafka }: SimulatedCommands,
  action: (step: string, sent: Sent) => unknown,
): void {
  const prototype: Cluster = Object.getPrototypeOf(kafka.cluster);
  const { send } = prototype;
  context.mock.method(prototype, "send", async function (this: Cluster, ...parameters: Parameters<typeof send>) {
    await action(stepOf(parameters), parameters);
    return send.apply(this, parameters);
  });
}

for (const [nodes, when] of [
  [1, "meanwhile"],
  [3, "meanwhile"],
  [3, "afterwards"],
] as const) {
  test(`a restore into a cluster of ${nodes} keeps offsets and schemas if all nodes lose power ${when}`, () =>
    runWithBackup({ nodes, settings }, async (cluster) => {
      const admin = cluster.kafka.admin();
      requireAllSucceeded(await admin.topics.create([{ ...schemasTopic, replicationFactor: nodes }]));
      const { code, stderr } = await restore(cluster, async () => {
        if (when === "meanwhile") await losePower(cluster);
      });
      assert.equal(code, 0, stderr);
      if (when === "afterwards") await losePower(cluster);
      await assertRestored(cluster);
    }));
}

test("a restore keeps offsets and schemas if the power fails twice just before they are flushed", (context) =>
  runWithBackup({ nodes: 1, settings }, async (cluster) => {
    requireAllSucceeded(await cluster.kafka.admin().topics.create([schemasTopic]));
    let failures = 0;
    let isWritten = false;
    beforeRequests(context, cluster, async (name) => {
      if (name === "OffsetCommitRequest") isWritten = true;
      if (name !== "flush" || !isWritten || failures === 2) return;
      isWritten = false;
      failures++;
      await losePower(cluster);
    });
    const { code, stderr } = await cluster.samsa("restore", location);
    assert.deepEqual([code, failures], [0, 2], stderr);
    await assertRestored(cluster);
  }));

for (const request of ["flush", "RestoreMetadataRequest", "opening"]) {
  test(`a restore succeeds if a broker is killed just before the first ${request}`, (context) =>
    runWithBackup({ nodes: 3, settings }, async (cluster) => {
      const areAllRunning = () => cluster.ids.every((id) => cluster.isRunning(id));
      // The restored topics have only one replica.
      const isSpare = (id: number) => cluster.inspect(id)?.partitions.every(({ topic }) => topic.startsWith("__"));
      beforeRequests(context, cluster, (name) => {
        if (name === request && areAllRunning())
          cluster.kill(cluster.ids.find(isSpare) ?? assert.fail("no spare broker"));
      });
      const { code, stderr } = await cluster.samsa("restore", location);
      assert.deepEqual([code, areAllRunning()], [0, false], stderr);
    }));
}

test("restored topics stay if a broker that hung handles the deletion of an earlier attempt", (context) =>
  runWithBackup({ nodes: 3, settings }, async (cluster) => {
    await holdBack(context, cluster, "flush");
    const deliver = await holdBack(context, cluster, "deletion");
    const { code, stderr } = await cluster.samsa("restore", location);
    assert.equal(code, 0, stderr);
    await deliver();
    await assertRestored(cluster);
  }));

test("a repeated restore succeeds if a broker that hung handles the opening of an earlier attempt", (context) =>
  runWithBackup({ nodes: 1, settings }, async (cluster) => {
    const deliver = await holdBack(context, cluster, "opening");
    beforeRequests(context, cluster, (name) => name === "flush" && deliver());
    const { code, stderr } = await cluster.samsa("restore", location);
    assert.equal(code, 0, stderr);
    await assertRestored(cluster);
  }));

test("a repeated restore keeps new records if an earlier attempt opens the topics before their deletion", (context) =>
  runWithBackup({ nodes: 1, settings }, async (cluster) => {
    const deliver = await holdBack(context, cluster, "opening");
    beforeRequests(context, cluster, async (name) => {
      if (name !== "deletion") return;
      await deliver();
      await cluster.kafka.producer<string, string>().send("orders", { key: "c", value: "acknowledged" });
    });
    const { stderr } = await cluster.samsa("restore", location);
    assert.match(segmentOf(cluster, 1, "orders"), /acknowledged/);
    assert.match(stderr, /Another restore has finished/);
    await assertRestored(cluster);
  }));

test("a restore succeeds with a warning if a broker hangs after the topics were opened", (context) =>
  runWithBackup({ nodes: 1, settings }, async (cluster) => {
    let previous = "";
    beforeRequests(context, cluster, (name) => {
      if (previous === "opening") cluster.simulation.freeze(simulatedHostName(1));
      previous = name;
    });
    const { code, stderr } = await cluster.samsa("restore", location);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /The topics are open, but/);
  }));

for (const group of ["billing", "workers"]) {
  for (const isLost of [false, true]) {
    const result = isLost ? "fails if its offsets are lost" : "succeeds";
    test(`a restore during which group ${group} gets a member ${result}`, () =>
      runWithBackup({ nodes: 1, settings }, async (cluster) => {
        const { kafka } = cluster;
        const admin = kafka.admin();
        const { code, stderr } = await restore(cluster, async () => {
          // A single node has synced the offsets, so a power failure alone loses none.
          await losePower(cluster);
          if (isLost) assert.ifError((await admin.groups.delete([group]))[0]?.error);
          const options = { topics: "orders", group };
          const consumer = group === "billing" ? kafka.consumer(options) : kafka.shareConsumer(options);
          void consumer[Symbol.asyncIterator]().next();
          while (!(await admin.groups.list()).some(({ state }) => /stable/i.test(state))) await cluster.pause(100);
        });
        assert.equal(code, isLost ? 1 : 0, stderr);
        if (isLost) assert.match(stderr, /has lost restored offsets/);
      }));
  }
}

test("a restore of 1,001 topics opens all with one request, so that an interruption leaves none behind", (context) =>
  runWithBackup({ nodes: 1, settings }, async (cluster) => {
    const world = createRealWorld({ logger: silentLogger });
    const manifest = (await new BackupLocation(world, location).readManifest(1)) ?? assert.fail("no manifest");
    const topic = manifest.topics[0] ?? assert.fail("no topic");
    const topics = Array.from({ length: 1001 }, (_, index) => ({ ...topic, name: `t${index}`, partitions: [] }));
    context.mock.method(BackupLocation.prototype, "readManifest", async () => ({ ...manifest, topics }));
    let openings = 0;
    beforeRequests(context, cluster, (name) => {
      if (name === "opening" && ++openings > 1) throw new StartError("interrupted");
    });
    const { code, stderr } = await cluster.samsa("restore", location);
    assert.deepEqual([code, stderr.includes("may not know")], [0, false], stderr);
  }));

test("a cluster that has its own audit events gets the saved ones in another topic", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-restore-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const properties = { ...settings, "samsa.audit.topic": "_audit" };
  const runAfterEvent = async (command: string): Promise<string> => {
    await using node = await startNode({ properties });
    const call = (...args: string[]) => callCommand({ brokers: node.bootstrapServers }, args);
    await call("topics", "create", `before-${command}`);
    await t.waitFor(async () => assert.equal((await call("offsets", "_audit")).code, 0), { timeout: 30_000 });
    const { code, stderr } = await call(command, folder);
    assert.equal(code, 0, stderr);
    await using kafka = new Kafka({ brokers: node.bootstrapServers });
    const names = (await kafka.admin().topics.list()).map(({ name }) => name);
    return names
      .filter((name) => !name.startsWith("__"))
      .toSorted()
      .join();
  };
  assert.equal(await runAfterEvent("backup"), "_audit,before-backup");
  assert.match(await runAfterEvent("restore"), /^_audit,_audit-\d+,before-backup,before-restore$/);
});
