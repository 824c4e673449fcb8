/**
 * Three nodes whose listeners all require authentication, with sessions that expire every few seconds: records are
 * replicated, one node is replaced and returns, also as an Apache Kafka, and a user that is added on one node can log
 * in to each.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { nodePassword, securedSettings } from "./secured-settings.ts";

const loginMsMax = 3000;
const timeoutMs = 60_000;

test("nodes authenticate and re-authenticate to each other without disturbing clients", async () => {
  const cluster = await RunningCluster.start({
    nodes: 3,
    properties: { ...securedSettings(), "connections.max.reauth.ms": String(loginMsMax) },
  });
  try {
    const sasl = { mechanism: "PLAIN", username: "shop", password: nodePassword } as const;
    await using kafka = new Kafka({ brokers: cluster.bootstrap, sasl, timeoutMs });
    const admin = kafka.admin();
    await admin.topics.create([{ name: "orders", partitions: 3, replicationFactor: 3 }]);
    const producer = kafka.producer();
    let sent = 0;
    const sendFor = async (ms: number) => {
      for (const endMs = performance.now() + ms; performance.now() < endMs; sent++)
        await producer.send("orders", { key: String(sent), value: String(sent) });
    };
    await sendFor(3 * loginMsMax);
    for (const kind of ["samsa", "apache-kafka"] as const) {
      await cluster.stop(3);
      await sendFor(loginMsMax);
      await cluster.start(3, kind);
      await cluster.whenInSync(kafka, ["orders"]);
      await sendFor(loginMsMax);
    }
    await admin.users.alter([{ name: "mia", mechanism: "SCRAM-SHA-512", password: "pencil" }]);
    for (const brokers of cluster.bootstrap.split(",")) {
      const login = { mechanism: "SCRAM-SHA-512", username: "mia", password: "pencil" } as const;
      await using one = new Kafka({ brokers, sasl: login, timeoutMs });
      assert.equal((await one.admin().cluster.describe()).brokers.length, 3);
    }
    const read = new Set<string>();
    for await (const { value } of kafka.consumer({ topics: "orders", group: "all", from: "earliest" })) {
      read.add(String(value));
      if (read.size === sent) break;
    }
  } finally {
    await cluster.close();
  }
});
