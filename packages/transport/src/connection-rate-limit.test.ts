/** Connections above the allowed rate are all closed when the listener closes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createBufferPool, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { ConnectionCounts } from "./connection-admission.ts";
import type { ConnectionRateLimit } from "./connection-rate-limit.ts";
import { openFrameListener } from "./frame-listener.ts";

const eventsMax = 10_000;

/** Returns what happens to three connections if the listener closes after `openMs`. */
function closings(pace: ConnectionRateLimit, openMs: number): Promise<{ accepted: number; closed: number }> {
  const simulation = createSimulation({ seed: 1 });
  const server = simulation.world("server");
  const outcome = { accepted: 0, closed: 0 };
  const whole = async () => {
    const options = {
      host: "server",
      port: 0,
      pool: createBufferPool({ bytesMax: 1 << 20 }),
      frameBytesMax: 1 << 20,
      idleMsMax: Number.POSITIVE_INFINITY,
      limits: {
        connectionsMax: 100,
        listenerConnectionsMax: 100,
        connectionsPerAddressMax: 100,
        connectionsPerAddressOverrides: new Map<string, number>(),
      },
      counts: new ConnectionCounts(),
      isBetweenBrokers: false,
      pace,
    };
    const listener = await openFrameListener(server, options, () => {
      outcome.accepted++;
      return { busy: false, growing: () => undefined, frame: (frame) => frame.release(), drained() {}, closed() {} };
    });
    for (let count = 0; count < 3; count++)
      simulation
        .world("client")
        .network.connect(
          { host: "server", port: listener.port },
          { buffer: () => Buffer.alloc(10), received() {}, closed: () => void outcome.closed++ },
        );
    await sleep(server.clock, openMs);
    await listener.close();
    listener.destroyConnections();
    await sleep(server.clock, 100);
  };
  return simulation.settle(whole(), { eventsMax }).then(() => outcome);
}

test("a new connection waits until the connection rate throttle has ended", async () => {
  const pace = { letIn: () => 500, refusedMs: () => 0 };
  assert.deepEqual(await closings(pace, 700), { accepted: 2, closed: 3 });
  assert.deepEqual(await closings(pace, 1200), { accepted: 3, closed: 3 });
});

test("a connection above its IP address's connection rate is closed after its delay, or when the listener closes", async () => {
  for (const openMs of [200, 700])
    assert.deepEqual(await closings({ letIn: () => 0, refusedMs: () => 500 }, openMs), { accepted: 0, closed: 3 });
});
