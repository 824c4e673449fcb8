/** HTTP between simulated hosts has the faults of their network. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation, serveSimulatedHttp } from "./index.ts";

test("a simulated HTTP request gets its response, times out in a network partition, and is refused after a kill", async () => {
  const simulation = createSimulation({ seed: 1 });
  const settle = <Result>(work: Promise<Result>) => simulation.settle(work, { eventsMax: 10_000 });
  await settle(
    serveSimulatedHttp(simulation.world("server").network, 80, async ({ method, path, body }) => ({
      status: 201,
      headers: { location: `${method} ${path}` },
      body,
    })),
  );
  const body = Buffer.alloc(100_000, "\né");
  const request = { method: "PUT", url: new URL("http://server/a?b"), body, timeoutMs: 5000 };
  const send = () => settle(simulation.world("client").http.request({ ...request, responseBytesMax: body.length }));
  assert.deepEqual(await send(), { status: 201, headers: { location: "PUT /a?b" }, body });
  simulation.network.partition("client", "server");
  await assert.rejects(send(), { name: "TimeoutError" });
  simulation.network.healAll();
  simulation.kill("server");
  await assert.rejects(send(), { code: "ECONNREFUSED" });
});
