/** A single node syncs a transaction at its commit, and aborts it if the power fails before. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { assertGrowth, type Costs } from "@samsa/env/simulated";
import { follow, numbers, OneNode } from "../client/one-node.ts";

const group = { groupId: "importers", generation: -1, memberId: "", instanceId: null };

async function onNode<Result>(partitions: number, task: (scene: OneNode) => Promise<Result>): Promise<Result> {
  const scene = new OneNode();
  await scene.start();
  return scene.play(async () => {
    await scene.createTopic("rows", 0, { partitions });
    return task(scene);
  });
}

async function committedRows({ kafka }: OneNode): Promise<string[]> {
  const options = { topics: "rows", from: "earliest", until: "end", isolation: "read_committed", value: text } as const;
  const { read, over } = follow(kafka.consumer(options));
  await over;
  return read.sort();
}

/** Counts the second transaction, with its markers. */
function costsOfTransaction(sends: number, partitions: number): Promise<Costs> {
  return onNode(partitions, async ({ kafka, simulation, sleep }) => {
    const producer = kafka.producer({ transactionalId: "import" });
    for (const _ of ["first", "second"]) {
      simulation.startCounting();
      await producer.transaction(async (transaction) => {
        for (let sent = 0; sent < sends; sent++) {
          await transaction.send("rows", { value: "row", partition: sent % partitions });
          await transaction.commitOffsets(group, [{ topic: "rows", partition: 0, offset: 0 }]);
        }
      });
      await sleep(100);
    }
    return simulation.costs("node");
  });
}

test("a transaction's syncs do not grow with its sends and offsets", async () => {
  await assertGrowth(4, (sends) => costsOfTransaction(sends, 2), { fileSyncs: "constant" });
});

test("a transaction with an offset costs four syncs, in any number of partitions", async () => {
  for (const partitions of [1, 4, 8]) assert.equal((await costsOfTransaction(8, partitions)).fileSyncs, 4);
});

test("a transaction that lost records in a power failure cannot commit, and blocks no partition", () =>
  onNode(2, async (scene) => {
    const producer = scene.kafka.producer({ transactionalId: "import" });
    const interrupted = producer.transaction(async (transaction) => {
      await transaction.send("rows", { value: "lost", partition: 0 });
      await transaction.send("rows", { value: "kept", partition: 1 });
      // This syncs the second partition, but not its addition to the transaction.
      await scene.kafka.producer().send("rows", { value: "plain", partition: 1 });
      scene.node.crash("lost");
      await scene.node.start();
    });
    await assert.rejects(interrupted, { code: "INVALID_TXN_STATE", message: /power failure/ });
    await producer.transaction((transaction) => transaction.send("rows", { value: "next", partition: 0 }));
    await scene.sleep(100);
    assert.deepEqual(await committedRows(scene), ["next", "plain"]);
  }));

test("a transaction continues after a kill, and is whole after a power failure that follows its commit", () =>
  onNode(4, async (scene) => {
    await scene.kafka.producer({ transactionalId: "import" }).transaction(async (transaction) => {
      for (const value of numbers(0, 4)) await transaction.send("rows", { value, partition: Number(value) });
      scene.node.kill();
      await scene.node.start();
      await transaction.send("rows", { value: "4", partition: 0 });
    });
    scene.node.crash("lost");
    await scene.node.start();
    await scene.sleep(1000);
    assert.deepEqual(await committedRows(scene), numbers(0, 5));
  }));

test("a send after a transaction's timeout fails it with an error that names the timeout", () =>
  onNode(1, async ({ kafka, sleep }) => {
    const producer = kafka.producer({ transactionalId: "import", transactionTimeoutMs: 1000 });
    const late = producer.transaction(async (transaction) => {
      await transaction.send("rows", { value: "early" });
      await sleep(12_000);
      await transaction.send("rows", { value: "late" });
    });
    await assert.rejects(late, { code: "INVALID_PRODUCER_EPOCH", message: /exceeded transactionTimeoutMs: 1000 ms/ });
  }));
