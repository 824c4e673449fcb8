/**
 * A whole diskless node is killed with its disk deleted, or frozen while a twin takes over. Nothing that a client was
 * told or shown is lost. `SAMSA_SEEDS=50` runs more seeds.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { type Kafka, text } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { seedsOf } from "@samsa/env/seeds";
import { configResourceType } from "@samsa/protocol";
import { alterConfigsRequest } from "@samsa/protocol/messages/alter-configs-request";
import { alterConfigsResponse } from "@samsa/protocol/messages/alter-configs-response";
import { DisklessNodes, hosts } from "./diskless-nodes.ts";

const seeds = seedsOf(1);
const limits = { eventsMax: 5_000_000, forMs: 3_600_000 };
const orders = { topic: "orders", partition: 0 };
const faults = ["refused", "unavailable", "cut short", "unanswered"] as const;

function simulated(title: string, body: (nodes: DisklessNodes) => Promise<void>): void {
  test(title, async () => {
    const nodes = new DisklessNodes(1);
    await nodes.simulation.settle(body(nodes), limits);
  });
}

async function offsetAt(kafka: Kafka, topic: string, at: "earliest" | "latest" | "earliest-local"): Promise<number> {
  const [found] = await kafka.admin().records.offsets([{ topic, partition: 0 }], at);
  assert.ifError(found?.error);
  return found?.offset ?? -1;
}

/** Appends an end mark, and returns the values before it by offset. */
async function readAll(kafka: Kafka, topic: string): Promise<Map<number, string>> {
  const end = await kafka.producer().send(topic, { key: "end", value: "end" });
  const values = new Map<number, string>();
  for await (const { offset, value } of kafka.consumer({ topics: topic, from: "earliest", value: text })) {
    if (offset === end.offset) break;
    values.set(offset, value);
  }
  return values;
}

simulated("each kind of change survives if the diskless node is killed right after its response", async (nodes) => {
  const { kafka } = nodes;
  const admin = kafka.admin();
  const restart = async () => {
    nodes.kill("one");
    await nodes.start("one");
  };
  const tiering = async (name: string) => {
    const [described] = await admin.configs.describe([{ type: "topic", name }], { keys: ["remote.storage.enable"] });
    return described?.configs?.[0]?.value;
  };
  await nodes.start("one");
  await admin.topics.create([
    { name: "orders" },
    { name: "stock", configs: { "cleanup.policy": "compact" } },
    { name: "local", configs: { "remote.storage.enable": "false" } },
  ]);
  await restart();
  assert.deepEqual(await Promise.all(["orders", "stock", "local"].map(tiering)), ["true", "false", "false"]);
  for (const [index, acks] of ([1, -1] as const).entries()) {
    await kafka.producer({ acks }).send("local", [{ value: "a" }, { value: "b" }]);
    await restart();
    assert.equal(await offsetAt(kafka, "local", "latest"), 2 * index + 2, `acks=${acks}`);
  }
  await admin.records.delete([{ topic: "local", partition: 0, offset: 3 }]);
  await restart();
  assert.equal(await offsetAt(kafka, "local", "earliest"), 3);
  await kafka.producer({ transactionalId: "t" }).transaction((each) => each.send("orders", { value: "committed" }));
  await restart();
  assert.deepEqual([...(await readAll(kafka, "orders")).values()], ["committed"]);
  await admin.groups.alterOffsets("billing", [{ ...orders, offset: 1 }]);
  await restart();
  assert.deepEqual(
    (await admin.groups.offsets("billing")).map(({ offset }) => offset),
    [1],
  );
  await admin.shareGroups.alterOffsets("workers", [{ ...orders, offset: 0 }]);
  void kafka.producer({ acks: 0 }).send("orders", { value: "shared" });
  let shown = -1;
  for await (const { offset, value } of kafka.shareConsumer({ group: "workers", topics: "orders", value: text })) {
    if (value !== "shared") continue;
    shown = offset;
    await restart();
    break;
  }
  assert.equal((await readAll(kafka, "orders")).get(shown), "shared");
  await admin.topics.delete(["stock"]);
  await restart();
  assert(!(await admin.topics.list()).some(({ name }) => name === "stock"));
});

simulated(
  "while a diskless node's object store is down, producers get a retriable error, and stored records are read",
  async (nodes) => {
    const { kafka, bucket } = nodes;
    const { node, directory } = await nodes.start("one");
    await kafka.admin().topics.create([{ name: "orders" }]);
    await kafka.producer().send("orders", { value: "stored" });
    await nodes.sleep(15_000);
    const { lastObject } = directory.world.journal.status();
    await nodes.sleep(70_000);
    assert.equal(directory.world.journal.status().lastObject, lastObject, "an idle node writes no journal");

    const producers = ["a", "b"].map(() => kafka.producer());
    await Promise.all(producers.map((producer) => producer.send("orders", { value: "before" })));
    const commit = (offset: number) => kafka.admin().groups.alterOffsets("billing", [{ ...orders, offset }]);
    await commit(1);
    bucket.faultOf = () => "unavailable";
    const committing = commit(2);
    await nodes.sleep(1000);
    const shown = await kafka
      .admin()
      .groups.offsets("billing", { timeoutMs: 3000 })
      .catch(() => []);
    assert(!shown.some(({ offset }) => offset === 2), "an offset that is not stored is not shown");
    const waiting = producers.map((producer, index) => producer.send("orders", { value: `waiting ${index}` }));
    const creation = kafka.admin().topics.create([{ name: "late" }]);
    await nodes.sleep(40_000);
    const refused = kafka.producer({ acks: 1, deliveryTimeoutMs: 6000 }).send("orders", { value: "refused" });
    await assert.rejects(refused, /in-sync|NOT_ENOUGH_REPLICAS/);
    assert.equal(await offsetAt(kafka, "orders", "latest"), 3);
    for await (const { value } of kafka.consumer({ topics: "orders", from: "earliest", value: text }))
      if (value === "before") break;
    assert.deepEqual(node.reasonsAgainstReadiness(), []);
    bucket.faultOf = () => undefined;
    assert.deepEqual((await Promise.all(waiting)).map(({ offset }) => offset).sort(), [3, 4]);
    await Promise.all([creation, committing]);
    assert.equal((await readAll(kafka, "orders")).size, 5);
  },
);

simulated("a diskless node keeps a topic tiered if AlterConfigs omits remote.storage.enable", async (nodes) => {
  const { node } = await nodes.start("one");
  await nodes.kafka.admin().topics.create([{ name: "orders", configs: { "segment.ms": "60000" } }]);
  const configs = [{ name: "remote.log.delete.on.disable", value: "true" }];
  const { responses } = await nodes.kafka.cluster.send(
    "any",
    { request: alterConfigsRequest, response: alterConfigsResponse },
    () => ({ resources: [{ resourceType: configResourceType.topic, resourceName: "orders", configs }] }),
    { deadline: new Deadline(nodes.kafka.cluster.world.clock, 10_000) },
  );
  assert.equal(responses[0]?.errorCode, 0);
  await nodes.sleep(1000);
  const properties = node.inspect()?.image.configurations.properties(configResourceType.topic, "orders");
  assert.deepEqual(Object.fromEntries(properties ?? []), {
    "remote.log.delete.on.disable": "true",
    "remote.storage.enable": "true",
  });
});

simulated("a diskless node refuses a directory of a cluster that had other brokers", async (nodes) => {
  const ordinary = await nodes.startOrdinary();
  await nodes.startOtherBroker();
  nodes.simulation.kill("other");
  await ordinary.stop();
  await assert.rejects(nodes.start("one"), /cannot be part of a cluster, but its metadata also lists the brokers 2/);
});

simulated("a diskless node accepts neither another broker nor another voter", async (nodes) => {
  await nodes.start("one");
  const endpoints = [{ name: "CONTROLLER", host: "other", port: 9093 }];
  const voter = { id: 2, directoryId: "otherotherotherotherow", endpoints };
  await assert.rejects(nodes.kafka.admin().cluster.addVoter(voter), /accepts no other voters/);
  await assert.rejects(nodes.startOtherBroker(), /rejected the registration of broker 2/);
});

/** The records that were acknowledged or fetched. */
class Clients {
  readonly produced = new Map(["orders", "loose", "stock"].map((topic) => [topic, new Map<number, string>()]));
  readonly committed: string[] = [];
  latest = 0;
  groupOffset = 0;
  #isOver = false;
  readonly #nodes: DisklessNodes;
  readonly #running: Promise<unknown>;

  constructor(nodes: DisklessNodes) {
    this.#nodes = nodes;
    const { kafka } = nodes;
    const idempotent = kafka.producer();
    const loose = kafka.producer({ acks: 1 });
    const unacknowledged = kafka.producer({ acks: 0 });
    const transactional = kafka.producer({ transactionalId: "t" });
    const padded = (count: number) => `${count} `.padEnd(200, "v");
    void this.#follow("loose");
    this.#running = Promise.all([
      this.#repeat(async (count) => {
        this.#note("orders", (await idempotent.send("orders", { value: padded(count) })).offset, padded(count));
      }),
      this.#repeat(async (count) => {
        this.#note("loose", (await loose.send("loose", { value: `${count}` })).offset, `${count}`);
      }),
      this.#repeat((count) => unacknowledged.send("loose", { value: `unacknowledged ${count}` }).catch(() => {})),
      this.#repeat(async (count) => {
        const { offset } = await idempotent.send("stock", { key: `${count % 5}`, value: padded(count) });
        this.#note("stock", offset, padded(count));
      }),
      this.#repeat(async (count) => {
        await transactional.transaction((each) =>
          each.send("payments", [{ value: `${count}a` }, { value: `${count}b` }]),
        );
        this.committed.push(`${count}a`, `${count}b`);
      }),
      this.#repeat(async (count) => {
        const [outcome] = await kafka.admin().groups.alterOffsets("billing", [{ ...orders, offset: count }]);
        if (outcome?.error === undefined) this.groupOffset = count;
      }),
      this.#repeat(async () => {
        this.latest = Math.max(this.latest, await offsetAt(kafka, "loose", "latest"));
      }),
    ]);
  }

  #note(topic: string, offset: number, value: string): void {
    const produced = this.produced.get(topic)!;
    assert.equal(produced.get(offset) ?? value, value, `offset ${offset} of ${topic} was used twice`);
    produced.set(offset, value);
  }

  async #follow(topic: string): Promise<void> {
    const options = { topics: topic, from: "earliest", isolation: "read_uncommitted", value: text } as const;
    for await (const { offset, value } of this.#nodes.kafka.consumer(options)) this.#note(topic, offset, value);
  }

  async #repeat(step: (count: number) => Promise<unknown>): Promise<void> {
    for (let count = 0; !this.#isOver; count++) {
      await step(count);
      await this.#nodes.sleep(40);
    }
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }
}

async function runSeed(nodes: DisklessNodes): Promise<void> {
  const { kafka, simulation, bucket } = nodes;
  const { random } = simulation.world("director");
  let running = await nodes.start("one");
  const small = { "internal.segment.bytes": "2048" };
  await kafka
    .admin()
    .topics.create([
      ...["orders", "loose", "payments"].map((name) => ({ name, configs: small })),
      { name: "stock", configs: { ...small, "cleanup.policy": "compact" } },
    ]);
  const clients = new Clients(nodes);
  for (let round = 0; round < 4; round++) {
    // A refused request stops a start, and is retried by a running node.
    bucket.faultOf = () => (random.integer(50) === 0 ? faults[random.integer(faults.length)] : undefined);
    await nodes.sleep(2000 + random.integer(2000));
    bucket.faultOf = () => (random.integer(50) === 0 ? faults[1 + random.integer(faults.length - 1)] : undefined);
    const old = running;
    const next = hosts.find((host) => host !== old.host) ?? "one";
    const way = (["kill", "freeze", "deploy"] as const)[(round + random.integer(2)) % 3];
    if (way === "kill") nodes.kill(old.host);
    if (way === "freeze") simulation.freeze(old.host);
    const latest = clients.latest;
    running = await nodes.start(next);
    assert((running.node.inspect()?.partitions.find(({ topic }) => topic === "loose")?.logEndOffset ?? 0) >= latest);
    if (way === "kill") continue;
    await nodes.sleep(random.integer(2000));
    simulation.thaw(old.host);
    assert.match((await old.node.stopped)?.message ?? "", /Another node has taken over/);
    await old.directory.close();
    nodes.kill(old.host);
  }
  bucket.faultOf = () => undefined;
  await clients.stop();
  nodes.kill(running.host);
  await nodes.start(running.host);

  for (const topic of ["orders", "loose"]) {
    const values = await readAll(kafka, topic);
    for (const [offset, value] of clients.produced.get(topic)!)
      if (value !== "end") assert.equal(values.get(offset), value, `offset ${offset} of ${topic}`);
    if (topic === "orders") assert.equal(values.size, clients.produced.get(topic)?.size);
  }
  const stock = await readAll(kafka, "stock");
  for (const [offset, value] of [...clients.produced.get("stock")!].slice(-5)) assert.equal(stock.get(offset), value);
  assert.deepEqual([...(await readAll(kafka, "payments")).values()], clients.committed);
  assert.equal((await kafka.admin().groups.offsets("billing"))[0]?.offset, clients.groupOffset);
  assert(
    clients.committed.length > 4 && stock.size < clients.produced.get("stock")!.size,
    "transactions and compaction ran",
  );
  assert((await offsetAt(kafka, "orders", "earliest-local")) > 0, "copied segments have left the directory");
}

test("a diskless node loses no acknowledged or consumed record in kills, freezes and deployments", async () => {
  for (const seed of seeds) {
    const nodes = new DisklessNodes(seed);
    await nodes.simulation
      .settle(runSeed(nodes), limits)
      .catch((cause: unknown) => assert.fail(new Error(`seed ${seed}`, { cause })));
  }
});
