/**
 * Clients whose connections are closed, and whose brokers are down for a while or return at another address: calls that
 * can wait do not fail, retries are limited, and every call settles.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { text } from "@samsa/client";
import { silentLogger, type World } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { follow, OneNode, type TextConsumer } from "./one-node.ts";

const scene = new OneNode();
const { node, simulation, sleep, until } = scene;

before(() => scene.start());
after(() => scene.stop());

/** The client's world, with a list of its connection attempts. */
function counting(): { readonly world: World; readonly attemptsMs: number[] } {
  const world = simulation.world("client");
  const attemptsMs: number[] = [];
  const network: World["network"] = {
    listen: (...listening) => world.network.listen(...listening),
    addressOf: (host) => world.network.addressOf(host),
    connect(...connecting) {
      attemptsMs.push(simulation.nowMs);
      return world.network.connect(...connecting);
    },
  };
  return { world: { ...world, network }, attemptsMs };
}

test("the client reconnects without errors after the broker closes idle connections", () =>
  scene.play(async () => {
    await scene.createTopic("idle", 0);
    const kafka = scene.connect();
    const plain = kafka.producer();
    const unacked = kafka.producer({ acks: 0 });
    const transactional = kafka.producer({ transactionalId: "idle" });
    for (let round = 0; round < 2; round++) {
      const startedMs = simulation.nowMs;
      await plain.send("idle", { value: "plain" });
      await unacked.send("idle", { value: "unheard" });
      await transactional.transaction((transaction) => transaction.send("idle", { value: "transactional" }));
      await kafka.admin().topics.list();
      assert(simulation.nowMs - startedMs < 200, `round ${round} took ${simulation.nowMs - startedMs} ms`);
      await sleep(12_000);
    }
    const read: string[] = [];
    for await (const { value } of kafka.consumer({ topics: "idle", from: "earliest", value: text }))
      if (read.push(value) === 6) break;
    assert.equal(kafka.statistics().requestsFailed, 0);
    assert.equal(new Set(read).size, 3);
    await kafka.close();
  }));

test("while the group and transaction coordinators are unavailable, client calls wait and then continue", () =>
  scene.play(async () => {
    await scene.createTopic("unfound", 2);
    const kafka = scene.connect();
    const send = kafka.cluster.send.bind(kafka.cluster);
    let isFound = false;
    kafka.cluster.send = async (...args) => {
      const response = await send(...args);
      if (args[1].request.name !== "FindCoordinatorRequest" || isFound) return response;
      const { coordinators } = response as { coordinators: object[] };
      for (const each of coordinators) Object.assign(each, { errorCode: errorCode.COORDINATOR_NOT_AVAILABLE });
      return response;
    };
    const readers = (["classic", "consumer"] as const).map((protocol) =>
      follow(
        kafka.consumer({ group: `unfound-${protocol}`, protocol, topics: "unfound", from: "earliest", value: text }),
      ),
    );
    const producer = kafka.producer({ transactionalId: "unfound" });
    const writing = producer.transaction((transaction) => transaction.send("unfound", { value: "written" }));
    await sleep(40_000);
    isFound = true;
    await until("all is read", () => readers.every(({ read }) => read.length === 3), 5000);
    await writing;
    await kafka.close();
    await Promise.all(readers.map(({ over }) => over));
  }));

const closings: Record<string, (consumer: TextConsumer, take: (value: string) => Promise<void>) => Promise<void>> = {
  async "in a loop"(consumer, take) {
    for await (const { value } of consumer) await take(value);
  },
  async "in a loop over batches"(consumer, take) {
    for await (const records of consumer.batches({ recordsMax: 1 })) for (const { value } of records) await take(value);
  },
  "in a handler of `run`": (consumer, take) => consumer.run(({ value }) => take(value), { concurrency: 1 }),
};

for (const [where, read] of Object.entries(closings)) {
  test(`the whole client can be closed ${where}`, () =>
    scene.play(async () => {
      const topic = `closed-${Object.keys(closings).indexOf(where)}`;
      await scene.createTopic(topic, 5);
      const kafka = scene.connect();
      await kafka.producer().send(topic, { value: "last" });
      const startedMs = simulation.nowMs;
      const taken: string[] = [];
      await read(kafka.consumer({ group: topic, topics: topic, from: "earliest", value: text }), async (value) => {
        if (taken.push(value) === 3) await kafka.close();
      });
      await kafka.close();
      assert(simulation.nowMs - startedMs < 2000, `it took ${simulation.nowMs - startedMs} ms`);
      assert.deepEqual(taken, ["0", "1", "2"]);
    }));
}

for (const protocol of ["classic", "consumer"] as const) {
  for (const callback of ["onAssigned", "onRevoked", "onBadRecord"] as const) {
    test(`a consumer can be closed in ${callback} (${protocol})`, () =>
      scene.play(async () => {
        const topic = `closed-${callback}-${protocol}`;
        await scene.createTopic(topic, 2);
        const options = { group: topic, protocol, topics: topic, sessionTimeoutMs: 1000, from: "earliest" } as const;
        let closedMs = 0;
        const close = async (): Promise<void> => {
          closedMs ||= simulation.nowMs;
          await consumer.close();
        };
        const consumer: TextConsumer = scene.kafka.consumer({
          ...options,
          value: { ...text, decode: () => assert.fail("a bad record") },
          onBadRecord: callback === "onBadRecord" ? close : "skip",
          ...(callback === "onBadRecord" ? {} : { [callback]: close }),
        });
        const reading = (async () => {
          for await (const _ of consumer);
        })();
        if (callback === "onRevoked") {
          await until("it reads", () => consumer.assignment.length === 1);
          consumer.subscribe("closed-0");
        }
        await reading;
        await consumer.close();
        assert(simulation.nowMs - closedMs < 2000, `it took ${simulation.nowMs - closedMs} ms`);
      }));
  }
}

test("while no broker is reachable, a client retries a few times a second, logs the outage, and then recovers", () =>
  scene.play(async () => {
    await scene.createTopic("away", 2);
    const { world, attemptsMs } = counting();
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
    const kafka = scene.connect({ world, logger });
    const readers = (["classic", "consumer"] as const).map((protocol) =>
      follow(kafka.consumer({ group: `away-${protocol}`, protocol, topics: "away", from: "earliest", value: text })),
    );
    await until("they read", () => readers.every(({ read }) => read.length === 2));
    await node.stop();
    node.kill();
    const sending = kafka.producer().send("away", { value: "waiting" });
    const unacked = kafka.producer({ acks: 0, deliveryTimeoutMs: 5000 }).send("away", { value: "in vain" });
    const awayMs = simulation.nowMs;
    await assert.rejects(unacked, { code: "TIMED_OUT" });
    await sleep(30_000);
    const perSecond = attemptsMs.filter((ms) => ms >= awayMs).length / 30;
    await node.start();
    await sending;
    await until("they read on", () => readers.every(({ read }) => read.includes("waiting")), 5000);
    assert(perSecond < 10, `${perSecond} attempts in a second`);
    assert.equal(
      warnings.filter((warning) => warning.startsWith("No broker is reachable")).length,
      1,
      warnings.join("\n"),
    );
    await kafka.close();
    await Promise.all(readers.map(({ over }) => over));
  }));

test("a connection that is reset during its setup is retried", () =>
  scene.play(async () => {
    const kafka = scene.connect();
    simulation.network.refuseNext("node", 1);
    await kafka.connect();
    await kafka.close();
  }));

test("producers continue when their topic is recreated with fewer partitions", () =>
  scene.play(async () => {
    const kafka = scene.connect();
    const plain = kafka.producer();
    const transactional = kafka.producer({ transactionalId: "again" });
    for (const partitions of [3, 1, 2]) {
      await scene.createTopic("again", 0, { partitions });
      const startedMs = simulation.nowMs;
      for (let number = 0; number < 6; number++) {
        await plain.send("again", { key: `${number}`, value: "plain" });
        await plain.send("again", { value: "without a key" });
        await transactional.transaction((transaction) => transaction.send("again", { value: "transactional" }));
      }
      assert(simulation.nowMs - startedMs < 2000, `it took ${simulation.nowMs - startedMs} ms`);
      const ends = Array.from({ length: partitions }, (_, partition) => ({ topic: "again", partition }));
      const read: string[] = [];
      for await (const { value } of kafka.consumer({ partitions: ends, from: "earliest", value: text }))
        if (read.push(value) === 18) break;
      await kafka.admin().topics.delete(["again"]);
    }
    await kafka.close();
  }));

test("a producer that is not authorized for InitProducerId fails each call at once", () =>
  scene.play(async () => {
    await scene.createTopic("forbidden", 0);
    const kafka = scene.connect();
    const send = kafka.cluster.send.bind(kafka.cluster);
    kafka.cluster.send = async (...args) => {
      const response = await send(...args);
      if (args[1].request.name === "InitProducerIdRequest")
        Object.assign(response as object, { errorCode: errorCode.CLUSTER_AUTHORIZATION_FAILED });
      return response;
    };
    const plain = kafka.producer();
    const transactional = kafka.producer({ transactionalId: "forbidden" });
    const refused = { code: "CLUSTER_AUTHORIZATION_FAILED" };
    const startedMs = simulation.nowMs;
    for (let round = 0; round < 3; round++) {
      await assert.rejects(plain.send("forbidden", { value: "in vain" }), refused);
      await assert.rejects(
        transactional.transaction(() => assert.fail("it has begun")),
        refused,
      );
    }
    assert(simulation.nowMs - startedMs < 500, `it took ${simulation.nowMs - startedMs} ms`);
    await kafka.close();
  }));
