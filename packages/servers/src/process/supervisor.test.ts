/**
 * These tests show that a node that dies is started again after a growing pause, that a node that cannot start ends the
 * others, and that a stop reaches all.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { type ExitStatus, type NodeProcess, NodeProcessSupervisor } from "./supervisor.ts";

class FakeNode implements NodeProcess {
  readonly id: number;
  readonly #ready = Promise.withResolvers<void>();
  readonly #ended = Promise.withResolvers<ExitStatus>();
  readonly ready = this.#ready.promise;
  readonly ended = this.#ended.promise;

  constructor(id: number) {
    this.id = id;
  }

  serve(): void {
    this.#ready.resolve();
  }

  end(code: number | null, signal: string | null = null): void {
    this.#ended.resolve({ code, signal });
  }

  stop(): void {
    this.end(0);
  }

  kill(): void {
    this.end(null, "SIGKILL");
  }
}

function supervise() {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("host");
  const started: FakeNode[] = [];
  const startedMs: number[] = [];
  const reported = { ready: 0, warnings: [] as string[] };
  const supervisor = new NodeProcessSupervisor({
    clock,
    logger: { ...silentLogger, warn: (message) => void reported.warnings.push(message) },
    nodes: [1, 2],
    nameOf: (id) => `Node ${id}`,
    start(id) {
      const node = new FakeNode(id);
      started.push(node);
      startedMs.push(clock.monotonicMs());
      return node;
    },
    allReady: () => void reported.ready++,
  });
  const run = supervisor.run();
  /** Runs the simulation until no events are left. */
  const settle = () => simulation.run({ eventsMax: 100 });
  return { settle, supervisor, started, startedMs, reported, run };
}

test("the supervisor restarts a crashing node after 1, 2 and 4 s, and leaves the other node running", async () => {
  const { settle, supervisor, started, startedMs, reported, run } = supervise();
  for (const node of started) node.serve();
  await settle();
  assert.equal(reported.ready, 1);
  for (const pauseMs of [1000, 2000, 4000]) {
    const beforeMs = startedMs.at(-1) ?? 0;
    started.at(-1)?.end(null, "SIGKILL");
    await settle();
    assert.equal((startedMs.at(-1) ?? 0) - beforeMs, pauseMs);
    started.at(-1)?.serve();
    await settle();
  }
  assert.deepEqual(
    started.map(({ id }) => id),
    [1, 2, 2, 2, 2],
  );
  assert.equal(reported.ready, 1);
  supervisor.stop();
  assert.equal(await run, true);
});

test("an abort names the limit of threads only before the process was ready", async () => {
  const { settle, supervisor, started, reported } = supervise();
  started[0]?.serve();
  await settle();
  for (const node of [...started]) node.end(null, "SIGABRT");
  await settle();
  assert.deepEqual(
    reported.warnings.map((line) => line.includes("UV_THREADPOOL_SIZE")),
    [false, true],
  );
  supervisor.stop();
});

test("a node that fails to start stops the other nodes and is not retried", async () => {
  const { settle, started, run } = supervise();
  started[0]?.serve();
  await settle();
  started[1]?.end(1);
  assert.equal(await run, false);
  assert.equal(started.length, 2);
});

test("stopping the supervisor cancels a pending restart", async () => {
  const { settle, supervisor, started, run } = supervise();
  for (const node of started) node.serve();
  await settle();
  started[0]?.end(1);
  supervisor.stop();
  assert.equal(await run, true);
  assert.equal(started.length, 2);
});

/** A process that answers probes, and ignores a stop. */
class FreezingNode extends FakeNode {
  isFrozen = false;

  probe(): boolean {
    return !this.isFrozen;
  }

  override stop(): void {}
}

test("a process that hangs is replaced after 30 s, and one that does not stop is killed at the deadline", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("host");
  const started: FreezingNode[] = [];
  const supervisor = new NodeProcessSupervisor({
    clock,
    logger: silentLogger,
    nodes: [1],
    nameOf: String,
    stopMsMax: 60_000,
    start(id) {
      started.push(new FreezingNode(id));
      started.at(-1)?.serve();
      return started.at(-1) as FreezingNode;
    },
    allReady() {},
  });
  let hasEnded = false;
  void supervisor.run().then(() => (hasEnded = true));
  const pass = (ms: number) => simulation.settle(sleep(clock, ms), { eventsMax: 1000 });
  await pass(301_000);
  (started[0] as FreezingNode).isFrozen = true;
  await pass(28_000);
  assert.equal(started.length, 1);
  await pass(5000);
  assert.equal(started.length, 2);
  supervisor.stop();
  await pass(59_000);
  assert.equal(hasEnded, false);
  await pass(2000);
  assert.equal(hasEnded, true);
});
