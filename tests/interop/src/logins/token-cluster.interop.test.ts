/**
 * Two Samsa nodes and an Apache Kafka, each both broker and controller, that authenticate to each other with OAuth
 * tokens. The tokens expire after some seconds, so every connection reauthenticates under load.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { startTokenProvider, tokenListeners } from "./token-provider.ts";

const lifetimeSeconds = 20;
const timeoutMs = 60_000;

test("Samsa and Apache Kafka nodes authenticate to each other with tokens, and again when the tokens expire", async () => {
  const provider = await startTokenProvider(lifetimeSeconds);
  const cluster = await RunningCluster.start({ nodes: 3, properties: tokenListeners(provider) });
  try {
    const sasl = { mechanism: "OAUTHBEARER", token: () => provider.token("shop") } as const;
    await using kafka = new Kafka({ brokers: cluster.bootstrap, sasl, timeoutMs });
    await kafka.admin().topics.create([{ name: "orders", partitions: 3, replicationFactor: 3 }]);
    const producer = kafka.producer();
    let sent = 0;
    const sendFor = async (ms: number) => {
      for (const endMs = performance.now() + ms; performance.now() < endMs; sent++)
        await producer.send("orders", { key: String(sent), value: String(sent) });
    };
    await cluster.stop(3);
    await cluster.start(3, "apache-kafka");
    await cluster.whenInSync(kafka, ["orders"]);
    await sendFor(1.5 * lifetimeSeconds * 1000);
    await cluster.whenInSync(kafka, ["orders"]);
    const read = new Set<string>();
    for await (const { value } of kafka.consumer({ topics: "orders", group: "all", from: "earliest" })) {
      read.add(String(value));
      if (read.size === sent) break;
    }
    assert(sent > 0);
  } finally {
    await cluster.close();
    provider.close();
  }
});
