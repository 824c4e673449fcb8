/** Nodes with many producers, transactional ids or groups, in a simulated cluster. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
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

/** Each creates one entry with a new client, and rejects if the node keeps refusing it. */
const creators = {
  producers: async (kafka: Kafka): Promise<void> => {
    const producer = kafka.producer({ deliveryTimeoutMs: 3000 });
    await producer.send("orders", { value: "a", partition: 0 }).finally(() => producer.close());
  },
  "transactional-ids": async (kafka: Kafka, name: string): Promise<void> => {
    await kafka.admin().transactions.fence(name, { timeoutMs: 3000 });
  },
  groups: async (kafka: Kafka, name: string): Promise<void> => {
    const [outcome] = await kafka.admin().groups.alterOffsets(name, [{ ...orders, offset: 0 }], { timeoutMs: 3000 });
    if (outcome?.error !== undefined) throw outcome.error;
  },
};

/** Fills the limit of a kind, which holds about 50 entries, with a client that gets a new id for each. */
function withFullNode(kind: keyof typeof creators, work: (cluster: SimulatedCommands) => Promise<void>): Promise<void> {
  const heapBytesMax = { producers: 15_000, "transactional-ids": 80_000, groups: 260_000 }[kind];
  return SimulatedCommands.run({ nodes: 1, configure: (config) => ({ ...config, heapBytesMax }) }, async (cluster) => {
    await cluster.kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
    const create = (index: number): Promise<void> => createAs(cluster, kind, `leaky-${index}`);
    for (let index = 0; index < 45; index++) await create(index);
    const [high] = await cluster.findings("client-state-high");
    assert.match(high.cause, /^Node 1 has 45 .* The client "leaky-\*" at \S+ has created 100 % of the recent ones\.$/);
    await assert.rejects(async () => {
      for (let index = 45; index < 56; index++) await create(index);
    });
    await work(cluster);
  });
}

async function createAs(cluster: SimulatedCommands, kind: keyof typeof creators, name: string): Promise<void> {
  const world = cluster.simulation.world("client");
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, clientId: name, world, logger: silentLogger });
  await creators[kind](kafka, name).finally(() => kafka.close());
}

async function metricOf(cluster: SimulatedCommands, series: string): Promise<number> {
  const process = { idleShare: 1, cpuSeconds: 0, residentBytes: 0, openFiles: 0 };
  let page = "";
  for await (const piece of cluster.nodeOf(1).metrics(process) ?? []) page += piece;
  return Number(
    page
      .split("\n")
      .find((line) => line.startsWith(`${series} `))
      ?.slice(series.length),
  );
}

for (const kind of ["producers", "transactional-ids", "groups"] as const) {
  test(`at the limit of ${kind}, health names the client that is refused, and others use the reserve`, () =>
    withFullNode(kind, async (cluster) => {
      const [full] = await cluster.findings("client-state-full");
      assert.match(full.cause, /It refuses new ones\. The client "leaky-\*"/);
      assert((await metricOf(cluster, `samsa_client_state_refused_total{kind="${kind}"}`)) > 1, "the client retries");
      await createAs(cluster, kind, "billing");
      await assert.rejects(async () => {
        for (const letter of "abcdefgh") await createAs(cluster, kind, letter);
      });
      const limitBytes = await metricOf(cluster, `samsa_client_state_limit_bytes{kind="${kind}"}`);
      assert((await metricOf(cluster, `samsa_client_state_bytes{kind="${kind}"}`)) < limitBytes * 1.13);
      if (kind !== "producers") await createAs(cluster, kind, "leaky-0");
    }));
}

test("a producer that was refused at the limit stores its records once and in order when idle ones are evicted", () =>
  withFullNode("producers", async (cluster) => {
    const world = cluster.simulation.world("client");
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, clientId: "leaky-99", world, logger: silentLogger });
    const [before] = await kafka.admin().records.offsets([orders], "latest");
    const producer = kafka.producer({ deliveryTimeoutMs: 600_000 });
    const sent = [];
    for (const value of "abc") {
      sent.push(producer.send("orders", { value, partition: 0 }));
      await cluster.pause(100);
    }
    const offsets = (await Promise.all(sent)).map(({ offset }) => offset - (before?.offset ?? 0));
    assert.deepEqual(offsets, [0, 1, 2]);
    assert((await metricOf(cluster, "samsa_producers_evicted_total")) > 0);
    await kafka.close();
  }));

for (const kind of ["transactional-ids", "groups"] as const)
  test(`a node that loads more ${kind} than their share serves new ones, and the client logs a later refusal`, () => {
    let heapBytesMax = 1e9;
    return SimulatedCommands.run(
      { nodes: 1, configure: (config) => ({ ...config, heapBytesMax }) },
      async (cluster) => {
        await cluster.kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
        for (let index = 0; index < 80; index++) await creators[kind](cluster.kafka, `stored-${index}`);
        await cluster.stop(1);
        heapBytesMax = { "transactional-ids": 80_000, groups: 260_000 }[kind];
        await cluster.start();
        await cluster.pause(2000);
        for (let index = 0; index < 7; index++) await createAs(cluster, kind, `new-${index}`);
        await assert.rejects(async () => {
          for (let index = 7; index < 15; index++) await createAs(cluster, kind, `new-${index}`);
        });

        const warnings: string[] = [];
        const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
        const world = cluster.simulation.world("client");
        await using kafka = new Kafka({ brokers: cluster.bootstrapServers, clientId: "new-99", world, logger });
        if (kind === "groups") void kafka.consumer({ group: "late", topics: "orders" }).run(() => {});
        else
          kafka
            .admin()
            .transactions.fence("late", { timeoutMs: 45_000 })
            .catch(() => {});
        await cluster.pause(10_000);
        assert.match(warnings.join(), /^The cluster has no coordinator for the \w+ late; .* at their limit/);
        await cluster.pause(40_000);
        assert.equal(warnings.length, 1);
      },
    );
  });

test("deleted groups free their share of the limit", () =>
  withFullNode("groups", async (cluster) => {
    const { groups } = cluster.kafka.admin();
    await groups.delete((await groups.list()).map(({ groupId }) => groupId));
    assert.equal(await metricOf(cluster, 'samsa_client_state_bytes{kind="groups"}'), 0);
    await createAs(cluster, "groups", "leaky-99");
    await cluster.findings();
  }));
