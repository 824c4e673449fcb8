/** Requests for the leaders of partitions, with a broker whose responses are scripted. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { Kafka } from "../../kafka.ts";
import { ScriptedBroker } from "../../testing/scripted-broker.ts";

test("a call that times out between its retries names the partition's error", async () => {
  const simulation = createSimulation({ seed: 1 });
  const limit = { eventsMax: 100_000 };
  const broker = new ScriptedBroker(simulation.world("broker")).on(metadataRequest, metadataResponse, () => ({
    brokers: [{ nodeId: 1, host: "broker", port: 9092 }],
    topics: [{ name: "t", partitions: [{ partitionIndex: 0, leaderId: -1 }] }],
  }));
  await simulation.settle(broker.listen(), limit);
  const kafka = new Kafka({ brokers: "broker", world: simulation.world("client"), logger: silentLogger });
  const offsets = kafka.admin().records.offsets([{ topic: "t", partition: 0 }], "latest", { timeoutMs: 3000 });
  await assert.rejects(simulation.settle(offsets, limit), { code: "TIMED_OUT", message: /t-0 has no leader/ });
  await simulation.settle(kafka.close(), limit);
});
