/** The file calls and the pool work of a simulated process share a fixed number of threads. */
import assert from "node:assert";
import { test } from "node:test";
import { completed } from "../file-system.ts";
import { createSimulation, type Simulation } from "./index.ts";

/** Returns a simulation whose host `node` has two threads, and whose paths below `/slow` take a second. */
function withSlowDirectory(): Simulation {
  const simulation = createSimulation({ seed: 1 });
  simulation.threads("node").threadCount = 2;
  simulation.files("node").delay({ under: "/slow", latencyMs: 1000 });
  return simulation;
}

async function secondsUntil(simulation: Simulation, promise: Promise<unknown>): Promise<number> {
  await simulation.settle(promise, { eventsMax: 100 });
  return Math.round(simulation.nowMs / 1000);
}

test("a slow directory delays no other call while a thread is free", async () => {
  const simulation = withSlowDirectory();
  const { files } = simulation.world("node");
  const slow = files.makeDirectory("/slow");
  assert.equal(await secondsUntil(simulation, files.makeDirectory("/fast")), 0);
  assert.equal(await secondsUntil(simulation, slow), 1);
  assert.equal(simulation.threads("node").longestWaitMs, 0);
});

test("slow calls that hold all threads delay file calls and pool work of their host only", async () => {
  const simulation = withSlowDirectory();
  const { files, threads } = simulation.world("node");
  for (let call = 0; call < 4; call++) void files.makeDirectory("/slow");
  const fast = files.makeDirectory("/fast");
  const computed = new Promise((resolve) => threads.run({ start: assert.fail as () => void, now: () => 1 }, resolve));
  assert.equal(await secondsUntil(simulation, simulation.world("other").files.makeDirectory("/slow")), 0);
  assert.equal(await secondsUntil(simulation, Promise.race([fast, computed])), 2);
  assert(simulation.threads("node").longestWaitMs >= 2000);
});

test("a call that waits for an overlapping write holds no thread", async () => {
  const simulation = withSlowDirectory();
  const { files } = simulation.world("node");
  const file = files.openNow("/slow", "write");
  const writes = [1, 2, 3].map(() => completed((done) => file.write([Buffer.alloc(1)], 0, done)));
  assert.equal(await secondsUntil(simulation, files.makeDirectory("/fast")), 0);
  assert.equal(await secondsUntil(simulation, Promise.all(writes)), 3);
});

test("a restarted process has all its threads", async () => {
  const simulation = withSlowDirectory();
  for (let call = 0; call < 4; call++) void simulation.world("node").files.makeDirectory("/slow");
  simulation.kill("node");
  assert.equal(await secondsUntil(simulation, simulation.restart("node").files.makeDirectory("/fast")), 0);
});
