/** Restores a partition into a simulated cluster whose brokers lose records meanwhile, as in a power failure. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulatedHostName } from "@samsa/broker/simulated";
import { unfinishedRestoreKey } from "@samsa/metadata/configuration";
import { buildRecordBatch } from "@samsa/protocol/records";
import { SimulatedCommands } from "../testing/simulated-commands.ts";
import { BackupClient, requireAllSucceeded } from "./backup-client.ts";
import { checkRestoredPartition, restorePartition } from "./restore-partition.ts";

for (const [loss, baseOffset] of Object.entries({ "a closed segment": 2, "its last segment": 4 })) {
  for (const nodes of [1, 3]) {
    test(`a restore with replication factor ${nodes} fails if a written partition has lost ${loss}`, () =>
      SimulatedCommands.run({ nodes }, async (cluster) => {
        const { simulation } = cluster;
        const client = new BackupClient(cluster.kafka, { bootstrapServer: "", timeout: 60_000 });
        const configs = { [unfinishedRestoreKey]: "backup", "internal.segment.bytes": "2048" };
        const [topic] = requireAllSucceeded(
          await client.admin.topics.create([{ name: "t", replicationFactor: nodes, configs }]),
        );
        const objects = [1, 2, 3, 4, 5, 6].map((endOffset) => ({ key: "", endOffset, sizeInBytes: 0, crc: 0 }));
        const position = { topic: "t", topicId: topic?.id ?? "", partition: 0, startOffset: 0, endOffset: 6 };
        const saved = { ...position, lastBatch: "", objects, connectorsToPause: [] };
        const records = [{ timestamp: 1, key: null, value: Buffer.alloc(900) }];
        const location = {
          readRecords: async ({ endOffset }: { endOffset: number }) =>
            buildRecordBatch({ baseOffset: endOffset - 1, records }),
        };
        const context = { client, location, transfer: { add() {} }, usedProducerIds: 0 };
        const { endOffset } = await restorePartition(context, saved);
        await checkRestoredPartition(client, saved, endOffset);

        for (const id of cluster.ids) {
          cluster.kill(id);
          const { files } = simulation.restart(simulatedHostName(id));
          files.openNow(`/data/t-0/${`${baseOffset}`.padStart(20, "0")}.log`, "write").truncateNow(0);
          files.openNow("/data/recovery-point-offset-checkpoint", "write").truncateNow(0);
          simulation.crash(simulatedHostName(id), { unsynced: "kept" });
        }
        await cluster.start();
        while (!cluster.isWhole) await cluster.pause(100);
        await assert.rejects(checkRestoredPartition(client, saved, endOffset), /has lost restored records/);
      }));
  }
}

for (const [nodes, moment] of [
  [1, "after"],
  [3, "before"],
  [3, "after"],
] as const) {
  test(`a partition with replication factor ${nodes} keeps its start offset if its leader is killed ${moment} the check`, () =>
    SimulatedCommands.run({ nodes }, async (cluster) => {
      const client = new BackupClient(cluster.kafka, { bootstrapServer: "", timeout: 60_000 });
      const configs = { [unfinishedRestoreKey]: "backup" };
      const [topic] = requireAllSucceeded(
        await client.admin.topics.create([{ name: "t", replicationFactor: nodes, configs }]),
      );
      const objects = [{ key: "", endOffset: 3, sizeInBytes: 0, crc: 0 }];
      const position = { topic: "t", topicId: topic?.id ?? "", partition: 0, startOffset: 2, endOffset: 3 };
      const saved = { ...position, lastBatch: "", objects, connectorsToPause: [] };
      const records = [1, 2, 3].map((timestamp) => ({ timestamp, key: null, value: null }));
      const location = { readRecords: async () => buildRecordBatch({ baseOffset: 0, records }) };
      await restorePartition({ client, location, transfer: { add() {} }, usedProducerIds: 0 }, saved);
      if (moment === "after") await checkRestoredPartition(client, saved, 3);
      cluster.kill(await client.leaderOf(saved, client.deadline()));
      if (moment === "before") await checkRestoredPartition(client, saved, 3);
      else if (nodes === 1) await cluster.start();

      const set = { [unfinishedRestoreKey]: "", "retention.ms": "-1" };
      requireAllSucceeded(await client.admin.configs.alter([{ type: "topic", name: "t", set }]));
      const [earliest] = await client.admin.records.offsets([{ topic: "t", partition: 0 }], "earliest");
      assert.equal(earliest?.offset, 2);
    }));
}

test("each replica has a restored partition after a power failure", () =>
  SimulatedCommands.run({ nodes: 3 }, async (cluster) => {
    const client = new BackupClient(cluster.kafka, { bootstrapServer: "", timeout: 60_000 });
    const configs = { [unfinishedRestoreKey]: "backup" };
    const [topic] = requireAllSucceeded(
      await client.admin.topics.create([{ name: "t", replicationFactor: 3, configs }]),
    );
    const objects = [{ key: "", endOffset: 1, sizeInBytes: 0, crc: 0 }];
    const position = { topic: "t", topicId: topic?.id ?? "", partition: 0, startOffset: 0, endOffset: 1 };
    const saved = { ...position, lastBatch: "", objects, connectorsToPause: [] };
    const batch = buildRecordBatch({ baseOffset: 0, records: [{ timestamp: 1, key: null, value: null }] });
    const location = { readRecords: async () => batch };
    await restorePartition({ client, location, transfer: { add() {} }, usedProducerIds: 0 }, saved);
    for (const id of cluster.ids) {
      cluster.simulation.crash(simulatedHostName(id), { unsynced: "lost" });
      // A start would let the replica copy the batch from another one, so the test looks at its files.
      const paths = ["/data/t-0/00000000000000000000.log", "/data/.samsa_journal_0"];
      const fromChecksum = batch.subarray(17);
      assert(paths.some((path) => cluster.filesOf(id).content(path)?.includes(fromChecksum)));
    }
  }));

test("a restore with a start offset finishes while a live follower is out of sync", () =>
  SimulatedCommands.run({ nodes: { 1: ["broker"], 2: ["broker"], 3: ["controller"] } }, async (cluster) => {
    const client = new BackupClient(cluster.kafka, { bootstrapServer: "", timeout: 60_000 });
    const configs = { [unfinishedRestoreKey]: "backup", "min.insync.replicas": "1" };
    const [topic] = requireAllSucceeded(
      await client.admin.topics.create([{ name: "t", assignments: [[1, 2]], configs }]),
    );
    cluster.simulation.network.partition(simulatedHostName(1), simulatedHostName(2));
    const position = { topic: "t", topicId: topic?.id ?? "", partition: 0, startOffset: 3, endOffset: 3 };
    const saved = { ...position, lastBatch: "", objects: [], connectorsToPause: [] };
    const location = { readRecords: () => assert.fail("the partition is empty") };
    const restored = await restorePartition({ client, location, transfer: { add() {} }, usedProducerIds: 0 }, saved);
    assert.equal(restored.endOffset, 3);
  }));
