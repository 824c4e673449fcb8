/** How long an admin waits for a broker that does not respond. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { Kafka } from "../kafka.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import type { AdminOptions } from "./admin.ts";

test("brokerTimeoutMs shortens the wait for an unreachable broker", async () => {
  const durationMs = async (options: AdminOptions): Promise<number> => {
    const simulation = createSimulation({ seed: 1 });
    const limit = { eventsMax: 100_000 };
    const broker = new ScriptedBroker(simulation.world("broker")).on(metadataRequest, metadataResponse, () => ({
      brokers: ["broker", "unreachable"].map((host, index) => ({ nodeId: index + 1, host, port: 9092 })),
    }));
    await simulation.settle(broker.listen(), limit);
    simulation.world("unreachable");
    const kafka = new Kafka({ brokers: "broker", world: simulation.world("client"), logger: silentLogger });
    const startedMs = simulation.nowMs;
    await simulation.settle(kafka.admin(options).configs.describe([{ type: "broker", name: "2" }]), limit);
    const tookMs = simulation.nowMs - startedMs;
    await simulation.settle(kafka.close(), limit);
    return tookMs;
  };
  const limitedMs = await durationMs({ brokerTimeoutMs: 500 });
  assert(limitedMs < (await durationMs({})));
});
