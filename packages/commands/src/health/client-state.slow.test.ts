/** Nodes with many producers, transactional ids or groups, in a simulated cluster. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertGrowth } from "@samsa/env/simulated";
import { SimulatedCommands } from "../testing/simulated-commands.ts";

const orders = { topic: "orders", partition: 0 };

async function runShortLivedProducers({ kafka }: SimulatedCommands, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    const producer = kafka.producer();
    await producer.send("orders", { value: "a", partition: 0 });
    await producer.close();
  }
}

test("health, find-hanging and a search by id transfer no more bytes for ten times the producers", async () => {
  const measure = async (count: number): Promise<{ health: number; hanging: number; byId: number }> => {
    const costs = { health: 0, hanging: 0, byId: 0 };
    await SimulatedCommands.run({ nodes: 1 }, async (cluster) => {
      const { kafka, simulation } = cluster;
      const { topics, transactions } = kafka.admin();
      await topics.create([{ name: "orders", partitions: 1 }]);
      await runShortLivedProducers(cluster, count);
      const bytesOf = async (work: () => Promise<unknown>): Promise<number> => {
        simulation.startCounting();
        await work();
        return simulation.costs("client").networkBytes;
      };
      await kafka.producer({ transactionalId: "billing" }).transaction(async (transaction) => {
        await transaction.send("orders", { value: "b", partition: 0 });
        const [open] = await transactions.producers([orders], { onlyOpenTransactions: true });
        assert.deepEqual(
          open?.producers?.map(({ transactionStartOffset }) => transactionStartOffset),
          [count],
        );
        const producerIds = open?.producers?.map(({ producerId }) => producerId) ?? [];
        costs.health = await bytesOf(() => cluster.findings());
        costs.hanging = await bytesOf(() => cluster.samsa("transactions", "find-hanging", "--topic", "orders"));
        costs.byId = await bytesOf(async () =>
          assert.deepEqual(await transactions.producers([orders], { producerIds }), [open]),
        );
      });
      assert.equal((await transactions.producers([orders]))[0]?.producers?.length, count + 1);
    });
    return costs;
  };
  const { small, large } = await assertGrowth(20, measure, { hanging: "constant", byId: "constant" });
  // The settings in the other responses would hide the producers from a ratio.
  assert(large.health - small.health < 1000, `${small.health} and ${large.health} bytes`);
});
