/** Dead connections are replaced within seconds. Slow brokers, slow links and pauses replace none. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import { ConnectionPool, type ConnectionPurpose } from "./connections.ts";
import type { RequestKind } from "./request-kinds.ts";

const fetchApi = { request: fetchRequest, response: fetchResponse, highestVersion: 12 };
const produceApi = { request: produceRequest, response: produceResponse };
const requestTimeoutMs = 30_000;
const slowLink = { latencyUs: { min: 250_000, max: 250_000 }, windowBytes: 16_384 };

class Scene {
  readonly simulation: Simulation = createSimulation({ seed: 1 });
  readonly warnings: string[] = [];
  readonly pool: ConnectionPool = new ConnectionPool(this.simulation.world("client"), {
    clientId: "client",
    connectTimeoutMs: 10_000,
    requestTimeoutMs,
    tls: undefined,
    authenticate: undefined,
    logger: { ...silentLogger, warn: (message) => void this.warnings.push(message) },
  });
  readonly broker: ScriptedBroker = this.addBroker("broker");
  /** How much longer than necessary a Fetch or Produce request takes. */
  delayMs = 0;
  records: Buffer = Buffer.alloc(0);

  addBroker(host: string): ScriptedBroker {
    const world = this.simulation.world(host);
    return new ScriptedBroker(world)
      .on(fetchRequest, fetchResponse, async ({ maxWaitMs }) => {
        await sleep(world.clock, maxWaitMs + this.delayMs);
        return { responses: [{ topic: "orders", partitions: [{ partitionIndex: 0, records: this.records }] }] };
      })
      .on(produceRequest, produceResponse, () => sleep(world.clock, this.delayMs).then(() => ({})));
  }

  connect(purpose: ConnectionPurpose, host = "broker") {
    return this.pool.to({ host, port: 9092 }, purpose);
  }

  async fetch(maxWaitMs = 500): Promise<void> {
    await (await this.connect("fetches of consumer 1")).call(fetchApi, () => ({ maxWaitMs }));
  }

  async produce(kind: RequestKind = "slow"): Promise<void> {
    const topicData = [{ partitionData: [{ index: 0, records: this.records }] }];
    await (await this.connect("records of producer 1")).call(produceApi, () => ({ acks: -1, topicData }), { kind });
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.simulation.world("director").clock, ms);
  }

  forget(): void {
    this.simulation.network.forgetConnections("client");
  }

  /** Returns how long the call took to time out. */
  async timeoutOf(call: Promise<void>): Promise<number> {
    const startedMs = this.simulation.nowMs;
    await assert.rejects(call, { code: "TIMED_OUT", retriable: true });
    return this.simulation.nowMs - startedMs;
  }

  get connectionsOpened(): number {
    return this.simulation.costs("client").connectionsOpened;
  }
}

function scenario(title: string, play: (scene: Scene) => Promise<void>): void {
  test(title, async () => {
    const scene = new Scene();
    const playing = async (): Promise<void> => {
      await scene.broker.listen();
      scene.simulation.startCounting();
      await play(scene);
      await scene.pool.close();
    };
    await scene.simulation.settle(playing(), { eventsMax: 100_000 });
  });
}

scenario("a fetch on a forgotten connection fails within three seconds, and the next one succeeds", async (scene) => {
  await scene.fetch();
  scene.forget();
  assert((await scene.timeoutOf(scene.fetch())) < 3000);
  await scene.fetch();
  assert.equal(scene.warnings.length, 1);
});

scenario("one dead connection also replaces the idle ones, to all brokers", async (scene) => {
  await scene.addBroker("other").listen();
  const idle = [await scene.connect("commits"), await scene.connect("requests", "other")];
  await scene.produce();
  scene.forget();
  assert((await scene.timeoutOf(scene.produce())) < 3000);
  await scene.sleep(1500);
  assert(idle.every(({ isOver }) => isOver));
});

scenario("a dead connection to another broker shortens the wait of an idempotent write", async (scene) => {
  await scene.addBroker("other").listen();
  await scene.connect("requests", "other");
  await scene.produce();
  scene.forget();
  assert((await scene.timeoutOf(scene.produce())) < 4000);
});

scenario("a dead connection to another broker ends the long wait of a fetch", async (scene) => {
  await scene.addBroker("other").listen();
  const other = await scene.connect("requests", "other");
  const waiting = scene.timeoutOf(scene.fetch(25_000));
  await scene.sleep(100);
  scene.forget();
  await scene.timeoutOf(other.ping());
  assert((await waiting) < 5000);
});

scenario("an idempotent write on the only connection fails within ten seconds", async (scene) => {
  await scene.produce();
  scene.forget();
  assert((await scene.timeoutOf(scene.produce())) < 10_000);
});

scenario("a request that is not idempotent keeps its timeout, and later ones get a new connection", async (scene) => {
  await scene.connect("requests");
  await scene.produce();
  scene.forget();
  const waiting = scene.timeoutOf(scene.produce("not idempotent"));
  await scene.sleep(3000);
  await scene.produce("not idempotent");
  assert((await waiting) >= requestTimeoutMs);
});

scenario("a request that is not idempotent keeps its timeout beside an idempotent one", async (scene) => {
  await scene.connect("requests");
  await scene.produce();
  scene.forget();
  const waitsMs = await Promise.all(
    [scene.produce(), scene.produce("not idempotent")].map((call) => scene.timeoutOf(call)),
  );
  assert(
    waitsMs.every((ms) => ms >= requestTimeoutMs),
    String(waitsMs),
  );
});

for (const stallMs of [4000, 25_000])
  scenario(`a broker that logs in at once while requests wait ${stallMs} ms gets one new connection`, async (scene) => {
    await scene.connect("requests");
    await scene.fetch();
    scene.broker.stallAfterLogin(stallMs);
    await scene.fetch();
    assert.deepEqual([scene.connectionsOpened, scene.warnings], [3, []]);
  });

scenario(
  "replacements back off if the new connections are silent too, and are quick again after a calm",
  async (scene) => {
    const loseFetch = async (): Promise<number> => {
      await scene.fetch();
      scene.forget();
      return scene.timeoutOf(scene.fetch());
    };
    const waitsMs: number[] = [];
    for (let round = 0; round < 6; round++) waitsMs.push(await loseFetch());
    assert(Number(waitsMs[1]) < 4000 && Number(waitsMs[5]) > 15_000, String(waitsMs));
    await scene.sleep(90_000);
    assert((await loseFetch()) < 4000 && (await loseFetch()) < 4000);
  },
);

scenario("a single silent fetch connection among working ones is replaced within fifteen seconds", async (scene) => {
  const witness = await scene.connect("requests");
  await scene.fetch();
  scene.delayMs = 600_000;
  assert((await scene.timeoutOf(scene.fetch())) < 15_000);
  assert(!witness.isRetired);
});

scenario("a broker that takes 25 seconds for writes and 8 for fetches loses no connection", async (scene) => {
  await scene.connect("requests");
  scene.delayMs = 25_000;
  await scene.produce();
  scene.delayMs = 8000;
  await scene.fetch();
  assert.equal(scene.connectionsOpened, 3);
});

scenario("a broker that takes 20 seconds for every fetch completes most of them", async (scene) => {
  scene.delayMs = 20_000;
  let completed = 0;
  for (let fetches = 0; fetches < 12; fetches++)
    await scene.fetch().then(
      () => completed++,
      () => {},
    );
  assert(completed >= 8, `${completed} of 12`);
});

scenario("a fetch that waits for records for 20 seconds starts no check", async (scene) => {
  await scene.fetch(20_000);
  assert.equal(scene.broker.count("ApiVersions"), 1);
});

for (const [host, pauseMs] of [
  ["broker", 1700],
  ["broker", 4000],
  ["broker", 20_000],
  ["client", 60_000],
] as const) {
  scenario(`a pause of the ${host} for ${pauseMs} ms fails no request`, async (scene) => {
    await scene.fetch();
    const fetching = scene.fetch();
    if (host === "client") await scene.sleep(1);
    scene.simulation.freeze(host);
    await scene.sleep(pauseMs);
    scene.simulation.thaw(host);
    await fetching;
    assert.deepEqual(scene.warnings, []);
  });
}

scenario("a response that arrives slowly outlasts the request timeout", async (scene) => {
  Object.assign(scene.simulation.network.conditions, slowLink);
  scene.records = Buffer.alloc(2_000_000);
  await scene.fetch();
  assert(scene.simulation.nowMs > requestTimeoutMs * 1.5);
  assert.equal(scene.connectionsOpened, 1);
});

scenario("a response that stops halfway times out", async (scene) => {
  Object.assign(scene.simulation.network.conditions, slowLink, { retransmissionMs: 600_000 });
  scene.records = Buffer.alloc(2_000_000);
  const waiting = scene.timeoutOf(scene.fetch());
  await scene.sleep(10_000);
  scene.simulation.network.partition("broker", "client", { oneWay: true });
  assert((await waiting) < 11_000 + requestTimeoutMs);
});

scenario("a request that leaves slowly is not replaced", async (scene) => {
  Object.assign(scene.simulation.network.conditions, slowLink);
  scene.records = Buffer.alloc(700_000);
  await scene.produce();
  assert(scene.simulation.nowMs > 15_000);
  assert.equal(scene.connectionsOpened, 1);
});
