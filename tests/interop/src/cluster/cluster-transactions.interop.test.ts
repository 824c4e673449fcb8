/**
 * Transactions over the partitions of three nodes, by Java's and librdkafka's producers, while their coordinator is
 * killed, during a transaction or its commit. With read_committed each committed transaction is read completely and
 * once, and nothing of aborted ones.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { brokerUnderTest } from "../targets.ts";
import { TransactionalProducerProcess } from "../transactions/transactors.ts";
import { RunningCluster } from "./running-cluster.ts";

const partitions = [0, 1, 2];
const ampleMs = 60_000;

let cluster: RunningCluster;
let kafka: Kafka;

before(async () => {
  const properties = { "broker.heartbeat.interval.ms": "500", "broker.session.timeout.ms": "3000" };
  cluster = await RunningCluster.start({ nodes: 3, properties });
  kafka = new Kafka({ brokers: cluster.bootstrap });
});

after(async () => {
  await kafka?.close();
  await cluster?.close();
});

/** Returns the node that coordinated the id. */
async function killCoordinator(transactionalId: string): Promise<number> {
  const listed = await kafka.admin().transactions.list();
  const coordinator = listed.find((each) => each.transactionalId === transactionalId)?.coordinator;
  assert(coordinator !== undefined, `nobody coordinates ${transactionalId}`);
  await cluster.kill(coordinator);
  return coordinator;
}

/** Restarts the node and waits until all replicas are in sync, so that another node can be killed. */
async function restart(id: number, topic: string): Promise<void> {
  await cluster.start(id);
  await cluster.whenInSync(kafka, [topic, "__transaction_state"]);
}

async function committedValues(topic: string, count: number): Promise<string[]> {
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", value: text });
  const values: string[] = [];
  for await (const { value } of consumer) if (values.push(value) === count) break;
  return values.toSorted();
}

for (const name of ["Java", "librdkafka"] as const) {
  test(`a transactional producer of ${name} commits and aborts while its coordinator is killed (${brokerUnderTest})`, async () => {
    const topic = `by-${name}`;
    await kafka.admin().topics.create([{ name: topic, partitions: partitions.length, replicationFactor: 3 }]);
    const client = new TransactionalProducerProcess(name, cluster.bootstrap);
    await client.take("open", "writer", topic, ampleMs);
    const begin = async (round: string) => {
      await client.take("begin", "writer");
      for (const partition of partitions)
        await client.take("send", "writer", topic, partition, `${round}-${partition}`);
    };
    await begin("undisturbed");
    await client.take("commit", "writer");

    await begin("killed-within");
    const first = await killCoordinator(topic);
    await client.take("commit", "writer");
    await restart(first, topic);

    await begin("killed-at-commit");
    const [second] = await Promise.all([killCoordinator(topic), client.take("commit", "writer")]);
    await begin("aborted");
    await client.take("abort", "writer");
    await restart(second, topic);

    await begin("last");
    await client.take("commit", "writer");
    await client.end();
    const rounds = ["killed-at-commit", "killed-within", "last", "undisturbed"];
    const expected = rounds.flatMap((round) => partitions.map((partition) => `${round}-${partition}`));
    assert.deepEqual(await committedValues(topic, expected.length), expected);
  });
}
