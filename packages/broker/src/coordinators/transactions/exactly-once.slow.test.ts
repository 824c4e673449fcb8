/**
 * Two copiers of one group read a topic and write each record twice, in transactions, while brokers are stopped, killed
 * and lose power one after the other: readers of committed records get each copy once. `SAMSA_SEED=7` changes the order
 * of events.
 */

import assert from "node:assert";
import { test } from "node:test";
import { type Consumer, Kafka, text } from "@samsa/client";
import { sleep } from "@samsa/env";
import { testSeed as seed } from "@samsa/env/seeds";
import { brokerAndControllerRoles, TestCluster } from "../../node/test-cluster.ts";

const brokers = [1, 2, 3];
const rounds = 3;
const recordsPerRound = 30;
const faults = ["stops", "is killed", "loses power"] as const;

class Copying {
  readonly #kafka: Kafka;
  readonly #readers = new Set<Consumer<Buffer | null, string>>();
  readonly #failing = new Set(Array.from({ length: rounds }, (_, round) => `${round}-10`));
  #isOver = false;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Starts again after each fatal error of a producer or a reader. */
  async run(transactionalId: string): Promise<void> {
    while (!this.#isOver) {
      const producer = this.#kafka.producer({ transactionalId });
      const reader = this.#kafka.consumer({
        topics: "in",
        group: "g",
        from: "earliest",
        value: text,
        autoCommit: false,
      });
      this.#readers.add(reader);
      try {
        for await (const record of reader) {
          const { partition, value } = record;
          await producer.transaction(async (transaction) => {
            void transaction.send("out", { partition, value });
            void transaction.send("out", { partition: (partition + 1) % 3, value: `${value}'` });
            await transaction.commit(record);
            // A fault seldom falls between the offsets and the end of a transaction.
            if (this.#failing.delete(value)) throw new Error("The copier has crashed.");
          });
        }
      } catch {
        // The next attempt continues where the last transaction was committed.
      }
      this.#readers.delete(reader);
      await Promise.allSettled([reader.close(), producer.close()]);
    }
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(Array.from(this.#readers, (reader) => reader.close()));
  }
}

async function write(kafka: Kafka, round: number): Promise<string[]> {
  const producer = kafka.producer();
  const values = Array.from({ length: recordsPerRound }, (_, index) => `${round}-${index}`);
  for (const [index, value] of values.entries()) await producer.send("in", { partition: index % 3, value });
  await producer.close();
  return values;
}

test(`a transactional consume-produce loop writes each record exactly once despite broker failures (seed ${seed})`, async () => {
  const cluster = new TestCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    seed,
  );
  const world = cluster.simulation.world("client");
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world, timeoutMs: 120_000 });
    const configs = { "min.insync.replicas": "2" };
    const both = ["in", "out"].map((name) => ({ name, partitions: 3, replicationFactor: 3, configs }));
    await kafka.admin().topics.create(both);
    const copying = new Copying(kafka);
    const copiers = ["x", "y"].map((transactionalId) => copying.run(transactionalId));
    const sent: string[] = [];
    for (let round = 0; round < rounds; round++) {
      const writing = write(kafka, round);
      await sleep(world.clock, world.random.integer(60));
      const victim = 1 + world.random.integer(brokers.length);
      const fault = faults[world.random.integer(faults.length)];
      if (fault === "stops") await cluster.stop(victim);
      else if (fault === "is killed") cluster.kill(victim);
      else cluster.losePower(victim);
      await cluster.start([victim]);
      sent.push(...(await writing));
      await cluster.until(() => cluster.isWhole);
    }
    const expected = sent.flatMap((value) => [value, `${value}'`]).toSorted();
    const copies: string[] = [];
    for await (const { value } of kafka.consumer({ topics: "out", from: "earliest", value: text }))
      if (copies.push(value) === expected.length) break;
    assert.deepEqual(copies.toSorted(), expected);
    await copying.end();
    await Promise.all(copiers);
    await kafka.close();
    await cluster.stopAll();
  });
  assert.deepEqual(cluster.errors, []);
});
