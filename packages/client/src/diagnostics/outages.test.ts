/** Which failed connections count as an outage. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { ConnectionPool } from "../connections/connections.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import { ClientActivityRecorder } from "./activity.ts";

test("a consumer that closes while it connects is no outage, but a refused connection is", async () => {
  const simulation = createSimulation({ seed: 1 });
  Object.assign(simulation.network.conditions, { latencyUs: { min: 10_000, max: 10_000 } });
  const world = simulation.world("client");
  const activity = new ClientActivityRecorder("client", world.clock, silentLogger);
  const settings = { clientId: "client", connectTimeoutMs: 1000, requestTimeoutMs: 1000, activity };
  const pool = new ConnectionPool(world, { ...settings, tls: undefined, authenticate: undefined });
  const play = async (): Promise<void> => {
    await new ScriptedBroker(simulation.world("broker")).listen();
    const opening = pool.to({ host: "broker", port: 9092 }, "fetches of consumer 1");
    await sleep(world.clock, 25);
    pool.endOf("consumer 1");
    await assert.rejects(opening);
    assert.equal(activity.outages.cause?.message, undefined);
    await assert.rejects(pool.to({ host: "broker", port: 9093 }));
    assert.match(String(activity.outages.cause), /broker:9093/);
    await pool.close();
  };
  await simulation.settle(play(), { eventsMax: 10_000 });
});
