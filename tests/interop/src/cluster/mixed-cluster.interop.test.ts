/**
 * A broker of one kind joins a cluster whose controller is of the other kind: it gets partitions, leads them, and moves
 * its leaderships away when it stops. With plain connections, and with TLS everywhere.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { encryptNodes } from "../security/encrypted-nodes.ts";
import { type BrokerKind, freePorts, type NodeSetup, removeSetup, setUpNode, startBroker } from "../targets.ts";

const timeoutMs = 30_000;

/** A node that is only a broker; the controller is another node. */
async function setUpBroker(
  kind: BrokerKind,
  controller: string,
  properties: Record<string, string>,
): Promise<NodeSetup> {
  const [port] = await freePorts(1);
  const listeners = `PLAINTEXT://127.0.0.1:${port}`;
  const setup = await setUpNode({
    formatBy: kind,
    properties: {
      "process.roles": "broker",
      "node.id": "2",
      listeners,
      "advertised.listeners": listeners,
      "controller.quorum.voters": `1@${controller}`,
      ...properties,
    },
  });
  return { ...setup, bootstrap: `127.0.0.1:${port}` };
}

async function partitionsOf(kafka: Kafka, topic: string) {
  const [described] = await kafka.admin().topics.describe([topic]);
  assert(described?.partitions !== undefined, `${topic} is there`);
  return described.partitions;
}

for (const [first, second, isEncrypted] of [
  ["samsa", "apache-kafka", false],
  ["apache-kafka", "samsa", false],
  ["samsa", "apache-kafka", true],
  ["apache-kafka", "samsa", true],
] as const) {
  test(`a ${second} broker joins a cluster with a ${first} controller${isEncrypted ? " over TLS" : ""}`, async () => {
    const encrypted = isEncrypted ? await encryptNodes() : undefined;
    const { properties = {}, clientOptions = {} } = encrypted ?? {};
    const founder = await setUpNode({ formatBy: first, properties });
    const joining = await setUpBroker(second, founder.controller, properties);
    const controller = await startBroker(first, founder);
    const broker = await startBroker(second, joining);
    try {
      await using kafka = new Kafka({ brokers: founder.bootstrap, timeoutMs, ...clientOptions });
      await using byJoined = new Kafka({ brokers: joining.bootstrap, timeoutMs, ...clientOptions });
      for (const [name, through] of Object.entries({ founder: kafka, joined: byJoined })) {
        const [created] = await through.admin().topics.create([{ name, partitions: 4, replicationFactor: 2 }]);
        assert(created !== undefined && !("error" in created), JSON.stringify(created));
        const producer = through.producer();
        for (let key = 0; key < 20; key++) await producer.send(name, { key: String(key), value: `value ${key}` });
        const partitions = await partitionsOf(through, name);
        assert.deepEqual(new Set(partitions.map(({ leader }) => leader)), new Set([1, 2]));
        assert(partitions.every(({ inSyncReplicas }) => inSyncReplicas.length === 2));
      }
      await broker.stop();
      while ((await partitionsOf(kafka, "joined")).some(({ leader }) => leader !== 1)) await pause(100);
      const values = new Set<string>();
      for await (const { value } of kafka.consumer({ topics: "joined", from: "earliest" })) {
        values.add(String(value));
        if (values.size === 20) break;
      }
    } finally {
      await broker.kill();
      await controller.kill();
      removeSetup(joining);
      removeSetup(founder);
      encrypted?.remove();
    }
  });
}
