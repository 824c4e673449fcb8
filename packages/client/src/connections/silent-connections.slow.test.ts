/**
 * Devices sleep and change their networks, and nobody notifies the client that its connections are gone. When somebody
 * is there again, it replaces them. While a gateway is away, its clients do not crowd it.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createRealWorld, silentLogger, sleep, type World } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { FakeGateway } from "../testing/fake-gateway.ts";
import { text } from "../values/value-type.ts";

let node: RunningNode;
let gateway: FakeGateway;

before(async () => {
  node = await startNode({ topics: { prices: 2 }, properties: { "group.initial.rebalance.delay.ms": "0" } });
  gateway = await FakeGateway.open({ brokers: new Map([[1, node.bootstrapServers]]) });
});

after(async () => {
  await gateway?.close();
  await node?.stop();
});

/** A world whose network reports changes when the test says so. Two seconds have then passed. */
function watched(world: World): { readonly world: World; readonly return: () => void } {
  let passedMs = 0;
  const clock: World["clock"] = {
    nowMs: () => world.clock.nowMs() + passedMs,
    monotonicMs: () => world.clock.monotonicMs(),
    setTimer: (...timer) => world.clock.setTimer(...timer),
    defer: (callback) => world.clock.defer(callback),
  };
  const listeners = new Set<() => void>();
  const network: World["network"] = {
    listen: (...listening) => world.network.listen(...listening),
    addressOf: (host) => world.network.addressOf(host),
    connect: (...connecting) => world.network.connect(...connecting),
    watch(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  return {
    world: { ...world, clock, network },
    return: () => {
      passedMs += 2000;
      for (const listener of listeners) listener();
    },
  };
}

for (const group of [undefined, "readers"]) {
  test(`${group === undefined ? "a consumer without a group" : "a group member"} resumes within 5 seconds after a silent network outage`, async () => {
    const { world, return: comeBack } = watched(createRealWorld({ logger: silentLogger }));
    await using direct = new Kafka({ brokers: node.bootstrapServers });
    await using kafka = new Kafka({ brokers: gateway.url, world });
    const producer = direct.producer();
    const consumer = kafka.consumer({ topics: "prices", from: "earliest", value: text, ...(group && { group }) });
    const values: string[] = [];
    const reading = (async () => {
      for await (const { value } of consumer) values.push(value);
    })();
    const first = `first of ${group}`;
    await producer.send("prices", { value: first });
    while (!values.includes(first)) await new Promise((resolve) => setImmediate(resolve));
    gateway.silence();
    const second = `second of ${group}`;
    await producer.send("prices", { value: second });
    const startedMs = performance.now();
    comeBack();
    while (!values.includes(second)) await new Promise((resolve) => setImmediate(resolve));
    assert(performance.now() - startedMs < 5000, `it took ${performance.now() - startedMs} ms`);
    assert.equal(new Set(values).size, values.length, "each record once");
    await consumer.close({ timeoutMs: 2000 });
    await reading;
  });
}

test("reconnects to an unavailable gateway back off, and resume at once when the user returns to the page", async () => {
  const simulation = createSimulation({ seed: 1 });
  const eventsMax = 1_000_000;
  const { world, return: comeBack } = watched(simulation.world("page"));
  const triedMs: number[] = [];
  const connect: World["network"]["connect"] = () => {
    triedMs.push(simulation.nowMs);
    throw Object.assign(new Error("the WebSocket was not opened"), { code: "ERR_WEB_SOCKET_NOT_OPENED" });
  };
  const kafka = new Kafka({
    brokers: "wss://shop.example.org/kafka",
    world: { ...world, network: { ...world.network, connect } },
    timeoutMs: 600_000,
    logger: silentLogger,
  });
  const connecting = kafka.consumer({ topics: "prices" })[Symbol.asyncIterator]().next();
  connecting.catch(() => {});
  const minute = 60_000;
  const wait = (ms: number) => simulation.settle(sleep(world.clock, ms), { eventsMax });
  await wait(5 * minute);
  const inFirst5s = triedMs.filter((ms) => ms < (triedMs[0] ?? 0) + 5000).length;
  assert(inFirst5s >= 3 && inFirst5s <= 8, `${inFirst5s} attempts in five seconds`);
  const inLastMinute = triedMs.filter((ms) => ms > simulation.nowMs - minute).length;
  assert(inLastMinute >= 1 && inLastMinute <= 5, `${inLastMinute} attempts in the last minute`);
  const before = triedMs.length;
  comeBack();
  await wait(100);
  assert(triedMs.length > before, "it tries at once");
  await simulation.settle(kafka.close(), { eventsMax });
});
