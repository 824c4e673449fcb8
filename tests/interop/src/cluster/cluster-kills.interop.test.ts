/**
 * Real nodes under load. Five of them keep every record while two, chosen at random, are killed together; three are
 * stopped and started one by one, and no client notices.
 *   SAMSA_CLUSTER_KILLS=50 for more; SAMSA_SEED draws the same nodes again.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { testSeed as seed } from "@samsa/env/seeds";
import { createRandom } from "../../../crash/src/random.ts";
import { CheckedPrograms } from "../our-client/checked-programs.ts";
import { brokerUnderTest } from "../targets.ts";
import { RunningCluster } from "./running-cluster.ts";

const partitions = 5;
const rounds = Number(process.env.SAMSA_CLUSTER_KILLS ?? 5);

async function underLoad(
  nodes: number,
  topic: string,
  disturb: (cluster: RunningCluster, programs: CheckedPrograms, kafka: Kafka) => Promise<void>,
): Promise<string> {
  const cluster = await RunningCluster.start({
    nodes,
    properties: {
      "min.insync.replicas": String(Math.ceil(nodes / 2)),
      "offsets.topic.replication.factor": String(nodes),
    },
  });
  const brokers = cluster.bootstrap;
  await using kafka = new Kafka({ brokers });
  let programs: CheckedPrograms | undefined;
  try {
    await kafka.admin().topics.create([{ name: topic, partitions, replicationFactor: nodes }]);
    programs = new CheckedPrograms({ brokers, topic, partitions, requestTimeoutMs: 5000, sessionTimeoutMs: 10_000 });
    await programs.goOn();
    await disturb(cluster, programs, kafka);
    return await programs.endAndCompare(kafka);
  } finally {
    await programs?.kill();
    await cluster.close();
  }
}

test(`a cluster of five nodes survives ${rounds} rounds of killing two (${brokerUnderTest}, seed ${seed})`, async (context) => {
  const random = createRandom(seed);
  const topic = "killed";
  const seen = await underLoad(5, topic, async (cluster, programs, kafka) => {
    for (let round = 0; round < rounds; round++) {
      const first = random.pick(cluster.ids);
      const victims = [first, random.pick(cluster.ids.filter((id) => id !== first))];
      await Promise.all(victims.map((id) => cluster.kill(id)));
      await programs.goOn();
      await Promise.all(victims.map((id) => cluster.start(id)));
      await cluster.whenInSync(kafka, [topic, "__consumer_offsets"]);
      await programs.goOn();
    }
  });
  context.diagnostic(seen);
});

test(`a rolling restart of three nodes causes no client errors (${brokerUnderTest})`, async (context) => {
  const topic = "restarted";
  const seen = await underLoad(3, topic, async (cluster, programs, kafka) => {
    for (const id of cluster.ids) {
      await cluster.stop(id);
      await programs.goOn();
      await cluster.start(id);
      await cluster.whenInSync(kafka, [topic, "__consumer_offsets"]);
      await programs.goOn();
    }
    assert.doesNotMatch(String(programs.reader), /not committed/);
  });
  context.diagnostic(seen);
});
