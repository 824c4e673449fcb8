/**
 * A cluster of three nodes migrates from Apache Kafka to Samsa and back, node by node, in the same directories, while
 * clients write and read: no record is lost, and no client gets an error.
 */
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { CheckedPrograms } from "../our-client/checked-programs.ts";
import { RunningCluster } from "./running-cluster.ts";

const topic = "moved";
const partitions = 3;

test("a cluster migrates from Apache Kafka to Samsa and back, one node at a time", async (context) => {
  const cluster = await RunningCluster.start({ nodes: 3, kind: "apache-kafka" });
  const brokers = cluster.bootstrap;
  await using kafka = new Kafka({ brokers });
  let programs: CheckedPrograms | undefined;
  try {
    await kafka.admin().topics.create([{ name: topic, partitions, replicationFactor: 3 }]);
    programs = new CheckedPrograms({ brokers, topic, partitions, requestTimeoutMs: 5000, sessionTimeoutMs: 10_000 });
    await programs.goOn();
    for (const kind of ["samsa", "apache-kafka"] as const) {
      for (const id of cluster.ids) {
        await cluster.stop(id);
        await programs.goOn();
        await cluster.start(id, kind);
        await cluster.whenInSync(kafka, [topic, "__consumer_offsets"]);
        await programs.goOn();
      }
      context.diagnostic(`all three are ${kind}`);
    }
    context.diagnostic(await programs.endAndCompare(kafka));
  } finally {
    await programs?.kill();
    await cluster.close();
  }
});
