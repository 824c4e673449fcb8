/** After a restart, a broker has the same host name but may have another IP address, as in Kubernetes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { World } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { Kafka } from "../kafka.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";

for (const end of ["kill", "crash"] as const) {
  test(`the client resolves a broker's host name again after the broker's ${end}`, async () => {
    const simulation = createSimulation({ seed: 1 });
    const eventsMax = 100_000;
    const world = simulation.world("client");
    let hostName = "first-place";
    const start = () => {
      const broker = new ScriptedBroker(simulation.world(hostName)).on(metadataRequest, metadataResponse, () => ({
        brokers: [{ nodeId: 1, host: "broker", port: 9092 }],
      }));
      return simulation.settle(broker.listen(), { eventsMax });
    };
    const network: World["network"] = {
      listen: (...listening) => world.network.listen(...listening),
      addressOf: () => world.network.addressOf(hostName),
      connect: ({ host, port }, owner) =>
        world.network.connect({ host: host === "broker" ? hostName : host, port }, owner),
    };
    await start();
    const kafka = new Kafka({ brokers: "broker", world: { ...world, network }, requestTimeoutMs: 5000 });
    await simulation.settle(kafka.admin().topics.list(), { eventsMax });
    simulation[end](hostName);
    hostName = "second-place";
    await start();
    const startedMs = simulation.nowMs;
    await simulation.settle(kafka.admin().topics.list(), { eventsMax });
    assert(simulation.nowMs - startedMs < 6000, `it took ${simulation.nowMs - startedMs} ms`);
    await simulation.settle(kafka.close(), { eventsMax });
  });
}
