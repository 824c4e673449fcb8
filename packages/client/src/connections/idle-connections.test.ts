/** A firewall forgets idle connections without notifying anybody, so the client closes them before. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { Kafka } from "../kafka.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";

test("the client closes a connection after three idle minutes without delaying the next request, and keeps busy connections open", async () => {
  const simulation = createSimulation({ seed: 1 });
  const eventsMax = 100_000;
  const broker = new ScriptedBroker(simulation.world("broker")).on(metadataRequest, metadataResponse, () => ({
    brokers: [{ nodeId: 1, host: "broker", port: 9092 }],
  }));
  await simulation.settle(broker.listen(), { eventsMax });
  const kafka = new Kafka({ brokers: "broker", world: simulation.world("client") });
  const send = async () => {
    const startedMs = simulation.nowMs;
    await simulation.settle(kafka.admin().topics.list(), { eventsMax });
    return simulation.nowMs - startedMs;
  };
  for (let minute = 0; minute < 6; minute++) {
    await send();
    await simulation.run({ eventsMax, forMs: 60_000 });
  }
  assert.equal(broker.count("ApiVersions"), 1, "one connection was enough");
  await simulation.run({ eventsMax, forMs: 180_000 });
  // This is four minutes after the last use.
  broker.forgetConnections();
  assert((await send()) < 1000);
  assert.equal(broker.count("ApiVersions"), 2);
  await simulation.settle(kafka.close(), { eventsMax });
});
