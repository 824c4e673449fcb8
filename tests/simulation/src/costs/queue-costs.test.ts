/** How the costs of a queue grow with its jobs. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { assertGrowth } from "@samsa/env/simulated";
import { OneNode } from "../client/one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1", "connections.max.idle.ms": "600000" });
const { simulation, sleep, until } = scene;
const { clock } = simulation.world("client");
const roundTripMs = 30;
const value = "v".repeat(1000);

before(async () => {
  await scene.start();
  simulation.network.conditions.latencyUs = { min: roundTripMs * 500, max: roundTripMs * 500 };
  simulation.network.conditions.windowBytes = 4 * 1024 * 1024;
});
after(() => scene.stop());

const times = <Result>(count: number, each: (index: number) => Promise<Result>) =>
  Promise.all(Array.from({ length: count }, (_, index) => each(index)));

test("adding takes a round trip for each 500 jobs of 1 KB", () =>
  scene.play(async () => {
    const queue = scene.kafka.queue("added");
    await queue.add(value);
    simulation.startCounting();
    await times(3000, () => queue.add(value));
    assert(simulation.costs("client").roundTrips <= 7, `${simulation.costs("client").roundTrips} round trips`);
  }));

test("delayed jobs that are due together are started at 75 jobs of 1 KB for each round trip", () =>
  scene.play(async () => {
    await using kafka = scene.connect({ logger: silentLogger });
    const queue = kafka.queue("due");
    let started = 0;
    void queue.work(() => started++, { concurrency: 400 });
    await queue.add(value, { delayMs: 200 });
    await until("the worker has its partitions", () => started === 1);
    // This is the time of one level, so each job is moved once.
    const dueMs = clock.nowMs() + 2100;
    await times(3000, () => queue.add(value, { delayMs: dueMs - clock.nowMs() }));
    await until("all jobs have started", () => started === 3001);
    const roundTrips = (clock.nowMs() - dueMs) / roundTripMs;
    assert(roundTrips < 40, `${roundTrips} round trips`);
  }));

// A job is fetched and claimed. The next job of a group also waits for the end of the last one.
for (const [kind, roundTripsMax] of [
  ["ids", 2.5],
  ["ordered", 4],
] as const)
  test(`a round of 100 scheduled jobs takes at most ${roundTripsMax} round trips (${kind})`, () =>
    scene.play(async () => {
      await using kafka = scene.connect({ logger: silentLogger });
      const queue = kafka.queue<number>(kind);
      const add = (index: number) =>
        queue.add(index, kind === "ids" ? { id: `${index}` } : { group: `${index % 100}` });
      let started = 0;
      await add(-1);
      void queue.work(() => started++, { concurrency: 100, groupConcurrency: 1 });
      await until("the worker is the scheduler", () => started === 1);
      const addedMs = clock.nowMs();
      await times(1000, add);
      await until("all jobs have started", () => started === 1001);
      const roundTrips = (clock.nowMs() - addedMs) / roundTripMs / 10;
      assert(roundTrips <= roundTripsMax, `${roundTrips} round trips`);
    }));

for (const compression of ["none", "lz4"] as const)
  test(`a worker downloads the same bytes for 100 jobs from a batch of ten times the size (${compression})`, async () => {
    const run = (jobs: number) =>
      scene.play(async () => {
        await using kafka = scene.connect({ logger: silentLogger });
        const queue = kafka.queue(`batch-${compression}-${jobs}`);
        let started = 0;
        void queue.work(() => sleep(++started % 50));
        await queue.add("first");
        await until("the worker has its partition", () => started === 1);
        const { random } = simulation.world("writer");
        await using writer = scene.connect({ world: simulation.world("writer") });
        const records = Array.from({ length: jobs }, () => ({ value: `"${random.bytes(100).toString("hex")}"` }));
        simulation.startCounting();
        await writer.producer({ compression }).send(queue.name, records);
        await until("the jobs have started", () => started > 100);
        return simulation.costs("client");
      });
    const { large } = await assertGrowth(150, run, { networkBytes: "constant" });
    assert(large.networkBytes < 100 * 1000, `${large.networkBytes} bytes`);
  });

for (const action of ["retry", "discard"] as const)
  test(`${action} of one dead job writes the same records beside ten times the dead jobs`, async () => {
    const remove = (jobs: number) =>
      scene.play(async () => {
        await using kafka = scene.connect();
        const queue = kafka.queue(`${action}-${jobs}`);
        await queue.add("first");
        const dead = Array.from({ length: jobs }, (_, index) => ({ value, headers: { "samsa.job.id": `${index}` } }));
        await scene.kafka.producer().send(`${queue.name}.dead`, dead);
        const before = kafka.statistics().recordsSent;
        assert.equal(await queue[action]("1"), 1);
        assert.equal((await queue.counts()).dead, jobs - 1);
        return { recordsSent: kafka.statistics().recordsSent - before };
      });
    await assertGrowth(100, remove, { recordsSent: "constant" });
  });
