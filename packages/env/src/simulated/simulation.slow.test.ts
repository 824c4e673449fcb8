/** The simulation as a whole: the same seed produces the same trace, and every kind of fault occurs. */
import assert from "node:assert";
import { test } from "node:test";
import type { Connection, ConnectionOwner } from "../network.ts";
import type { World } from "../world.ts";
import { CostCounter } from "./costs.ts";
import { createSimulation, faultKinds, type Simulation } from "./index.ts";
import { SeededPrng } from "./prng.ts";
import { SimulationTimeline } from "./timeline.ts";

const eventsMax = 100_000;

/** Returns each received byte after writing it to a file. */
async function startEcho(world: World): Promise<void> {
  await world.files.makeDirectory("/data");
  const file = await world.files.open("/data/log", "write");
  await world.files.syncDirectory("/data");
  await world.files.open(`/data/unsynced-${world.random.integer(2 ** 32)}`, "create");
  let position = await file.size();
  const accept = (connection: Connection): ConnectionOwner => {
    const buffer = Buffer.alloc(700);
    return {
      buffer: () => buffer,
      received(length) {
        const bytes = Buffer.from(buffer.subarray(0, length));
        const at = position;
        position += length;
        connection.pause();
        const responded = (): void => {
          connection.write([bytes]);
          connection.resume();
        };
        if (world.random.integer(10) > 0) file.write([bytes], at, responded);
        else file.sync(() => responded());
      },
      closed() {},
    };
  };
  await world.network.listen({ host: "0.0.0.0", port: 9092 }, accept);
}

/** Sends and receives in a loop, and reconnects when the connection fails. */
function startClient(world: World, server: string, progress: { responseBytes: number }): void {
  const buffer = Buffer.alloc(3000);
  const connect = (): void => {
    let waitingFor = 0;
    const connection = world.network.connect(
      { host: server, port: 9092 },
      {
        opened: () => send(),
        buffer: () => buffer,
        received(length) {
          progress.responseBytes += length;
          waitingFor -= length;
          if (waitingFor === 0) send();
        },
        closed: () => void world.clock.setTimer(20, connect),
      },
    );
    const send = (): void => {
      waitingFor = 1 + world.random.integer(4000);
      connection.write([world.random.bytes(waitingFor)]);
    };
    world.clock.setTimer(3000, () => connection.destroy(new Error("took too long")));
  };
  connect();
}

function bringEverythingAbout(simulation: Simulation): void {
  const { conditions } = simulation.network;
  conditions.delayProbability = 0.02;
  conditions.dropProbability = 0.005;
  conditions.splitProbability = 0.2;
  conditions.refuseProbability = 0.1;
  conditions.windowBytes = 1500;
  const disk = simulation.files("server");
  disk.conditions.slowProbability = 0.01;
  disk.fail({ operations: ["write"], probability: 0.02, under: "/data/" });
  disk.fail({ operations: ["sync"], probability: 0.02, under: "/data/" });
}

async function churn(seed: number): Promise<{ hash: string; simulation: Simulation; responseBytes: number }> {
  const simulation = createSimulation({ seed });
  const progress = { responseBytes: 0 };
  await simulation.settle(startEcho(simulation.world("server")), { eventsMax });
  for (const name of ["one", "two"]) startClient(simulation.world(name), "server", progress);
  bringEverythingAbout(simulation);
  await simulation.run({ eventsMax: 2000 });
  simulation.network.isolate("two");
  await simulation.run({ eventsMax: 500 });
  simulation.network.healAll();
  await simulation.run({ eventsMax: 500 });
  simulation.kill("server");
  await simulation.run({ eventsMax: 50 });
  const restarted = simulation.restart("server");
  simulation.files("server").failNext("open");
  await assert.rejects(simulation.settle(restarted.files.open("/data/log", "read"), { eventsMax }), { code: "EIO" });
  await simulation.settle(startEcho(restarted), { eventsMax });
  await simulation.run({ eventsMax: 1000 });
  simulation.crash("server");
  await simulation.run({ eventsMax: 50 });
  const world = simulation.restart("server");
  await simulation.settle(startEcho(world), { eventsMax });
  const file = await simulation.settle(world.files.open("/full", "write"), { eventsMax });
  simulation.files("server").failNext("read");
  assert.throws(() => file.readNow(Buffer.alloc(1), 0), { code: "EIO" });
  simulation.files("server").capacityBytes = 0;
  assert.throws(() => file.writeNow([Buffer.alloc(5000)], 0), { code: "ENOSPC", written: 0 });
  return { hash: simulation.traceHash(), simulation, responseBytes: progress.responseBytes };
}

test("a simulation's trace depends only on its seed, and every kind of fault occurs", async () => {
  const totals = new Map(faultKinds.map((kind) => [kind, 0]));
  const hashes = new Set<string>();
  const seeds = 8;
  for (let seed = 1; seed <= seeds; seed++) {
    const [first, second] = [await churn(seed), await churn(seed)];
    assert.equal(first.hash, second.hash);
    assert.deepEqual(first.simulation.faultCounts, second.simulation.faultCounts);
    assert.equal(first.simulation.nowMs, second.simulation.nowMs);
    assert.ok(first.responseBytes > 10_000);
    hashes.add(first.hash);
    for (const kind of faultKinds) totals.set(kind, (totals.get(kind) ?? 0) + first.simulation.faultCounts[kind]);
  }
  assert.equal(hashes.size, seeds);
  const missing = faultKinds.filter((kind) => totals.get(kind) === 0);
  assert.deepEqual(missing, []);
});

test("two concurrent simulations do not affect each other", async () => {
  const alone = await churn(3);
  const [one, other] = await Promise.all([churn(3), churn(4)]);
  assert.equal(one.hash, alone.hash);
  assert.notEqual(other.hash, alone.hash);
});

test("the trace of a simulation changes if a single random number differs", async () => {
  const hashes = [];
  for (const draws of [1, 2]) {
    const simulation = createSimulation({ seed: 1 });
    const { clock, random } = simulation.world("host");
    clock.setTimer(1, () => {
      for (let count = 0; count < draws; count++) random.integer(10);
    });
    clock.setTimer(2, () => {});
    await simulation.run({ eventsMax });
    hashes.push(simulation.traceHash());
  }
  assert.notEqual(hashes[0], hashes[1]);
});

test("all promise callbacks of a simulated event run before the next event", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("host");
  const order: string[] = [];
  const longChain = async (name: string): Promise<void> => {
    for (let turn = 0; turn < 500; turn++) await null;
    order.push(`${name}'s chain`);
  };
  for (const name of ["first", "second"]) {
    clock.setTimer(1, () => {
      order.push(name);
      void longChain(name);
    });
  }
  assert.equal(await simulation.step(), true);
  assert.deepEqual(order, ["first", "first's chain"]);
  assert.equal(await simulation.step(), true);
  assert.deepEqual(order, ["first", "first's chain", "second", "second's chain"]);
  assert.equal(await simulation.step(), false);
});

test("simulated timers fire by due time and then in creation order, and cancelled timers never fire", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("host");
  const startMs = clock.nowMs();
  const order: string[] = [];
  const note = (name: string) => (): void => void order.push(`${name} at ${clock.nowMs() - startMs}`);
  clock.setTimer(20, note("late"));
  clock.setTimer(10, () => {
    note("a")();
    clock.defer(note("deferred"));
  });
  clock.setTimer(10, note("b"));
  clock.setTimer(Number.POSITIVE_INFINITY, note("never"));
  const cancelled = clock.setTimer(15, note("cancelled"));
  cancelled.cancel();
  cancelled.cancel();
  assert.deepEqual(order, []);
  assert.equal(await simulation.run({ eventsMax }), "idle");
  assert.deepEqual(order, ["a at 10", "b at 10", "deferred at 10", "late at 20"]);
  assert.equal(clock.monotonicMs(), 20);
});

test("simulation.run returns why it ended: event limit, condition met, time limit or no more events", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("host");
  let ticks = 0;
  const tick = (): void => {
    ticks++;
    clock.setTimer(10, tick);
  };
  tick();
  assert.equal(await simulation.run({ eventsMax: 5 }), "events");
  assert.equal(ticks, 6);
  assert.equal(await simulation.run({ eventsMax, until: () => ticks === 10 }), "until");
  assert.equal(await simulation.run({ eventsMax, forMs: 25 }), "time");
  assert.equal(simulation.nowMs, 115);
  assert.equal(ticks, 12);
  assert.equal(await simulation.run({ eventsMax, untilMs: 120 }), "time");
  assert.deepEqual([simulation.nowMs, ticks], [120, 13]);
  assert.equal(await simulation.run({ eventsMax, untilMs: 20 }), "time", "a moment in the past");
  assert.deepEqual([simulation.nowMs, ticks], [120, 13]);
  simulation.kill("host");
  assert.equal(await simulation.run({ eventsMax }), "idle");
  assert.equal(ticks, 13);
});

test("a frozen simulated host runs nothing, and runs all due events in order when it resumes", async () => {
  const simulation = createSimulation({ seed: 1 });
  const progress = { responseBytes: 0 };
  await simulation.settle(startEcho(simulation.world("server")), { eventsMax });
  startClient(simulation.world("client"), "server", progress);
  const { clock } = simulation.world("client");
  const begun = clock.monotonicMs();
  const rung: [name: string, atMs: number][] = [];
  for (const [name, delayMs] of [
    ["late", 300],
    ["later", 400],
    ["early", 200],
  ] as const)
    clock.setTimer(delayMs, () => rung.push([name, clock.monotonicMs() - begun]));
  await simulation.run({ eventsMax, forMs: 100 });
  assert(progress.responseBytes > 0);
  simulation.freeze("client");
  await simulation.run({ eventsMax, forMs: 10 });
  const { responseBytes } = progress;
  await simulation.run({ eventsMax, forMs: 240 });
  assert.deepEqual([progress.responseBytes, rung], [responseBytes, []]);
  simulation.thaw("client");
  await simulation.run({ eventsMax, forMs: 100 });
  assert(progress.responseBytes > responseBytes, "it reads on");
  assert.deepEqual(rung, [
    ["early", 350],
    ["late", 350],
    ["later", 400],
  ]);
});

test("the simulation's settle() returns a promise's outcome, and fails if no more events are pending", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { files } = simulation.world("host");
  assert.deepEqual(await simulation.settle(files.list("/"), { eventsMax }), []);
  await assert.rejects(simulation.settle(files.list("/none"), { eventsMax }), { code: "ENOENT" });
  await assert.rejects(simulation.settle(new Promise(() => {}), { eventsMax }), /not settled .* idle/);
});

test("a simulated process that has ended gets no more events and has no more effects", async () => {
  const simulation = createSimulation({ seed: 1 });
  const old = simulation.world("host");
  const file = await simulation.settle(old.files.open("/file", "write"), { eventsMax });
  const events: string[] = [];
  const record = (what: string) => (): void => void events.push(what);
  old.clock.setTimer(1, record("timer"));
  file.write([Buffer.from("x")], 0, record("write"));
  simulation.kill("host");
  assert.throws(() => simulation.kill("host"), assert.AssertionError);
  const world = simulation.restart("host");
  assert.equal(simulation.world("host"), world);
  old.clock.setTimer(1, record("timer of the dead"));
  old.clock.defer(record("deferred by the dead"));
  old.files.list("/").then(record("list of the dead"), record("list of the dead failed"));
  old.network.listen({ host: "", port: 1 }, () => assert.fail()).then(record("listen of the dead"), record("failed"));
  const owner = { buffer: () => Buffer.alloc(1), received() {}, closed: record("closed of the dead") };
  old.network.connect({ host: "host", port: 1 }, owner).write([Buffer.from("x")], record("write of the dead"));
  assert.throws(() => file.writeNow([Buffer.from("y")], 5), { code: "EIO" });
  await simulation.run({ eventsMax });
  assert.deepEqual(events, []);
});

test("the simulation does not retain many cancelled timers until they are due", () => {
  const timeline = new SimulationTimeline(new SeededPrng(1));
  const process = { host: "host", alive: true, counter: new CostCounter() };
  const order: number[] = [];
  for (let count = 0; count < 50_000; count++) {
    const event = timeline.schedule(process, "timer", 1_000_000 + ((count * 7919) % 50_000), () =>
      order.push(timeline.nowUs),
    );
    if (count % 100 !== 0) event.cancel();
  }
  assert.ok(timeline.length < 5000);
  while (timeline.takeNext());
  assert.equal(order.length, 500);
  assert.deepEqual(
    order,
    order.toSorted((a, b) => a - b),
  );
});
