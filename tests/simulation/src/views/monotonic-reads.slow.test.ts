/** No SELECT has older rows than an earlier one on any server, while one of the service's topics fails. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulatedClientPort, simulatedHostName } from "@samsa/broker/simulated";
import type { Kafka, Producer } from "@samsa/client";
import { sleep } from "@samsa/env";
import { WritingServers } from "./writing-servers.ts";

/** It leads only the topic that fails. */
const spareId = 2;
const spare = simulatedHostName(spareId);
const tableOf = (name: string, isStored: boolean): string => `CREATE TABLE ${name} (id int PRIMARY KEY, n int)
  WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON', PARTITIONS = 1, STORED = ${isStored})`;
const statements = {
  "stored table": [
    tableOf("t", true),
    tableOf("idle", true),
    tableOf("other", false),
    "CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM other",
  ],
  view: [
    ...["s", "u"].map((name) => tableOf(name, false)),
    "CREATE MATERIALIZED VIEW t AS SELECT id, n FROM s",
    "CREATE MATERIALIZED VIEW idle AS SELECT id, n FROM u",
  ],
};
type Kind = keyof typeof statements;
const kinds = Object.keys(statements) as Kind[];
const queries = { single: "SELECT n FROM t", join: "SELECT t.n FROM t JOIN idle USING (id)" };
const olderRows = /the rows can be older than those of earlier reads/;

/** The server `one` has all tasks. */
class Scene {
  readonly servers = new WritingServers(1);
  readonly network = this.servers.simulation.network;
  readonly #kafka: Kafka = this.servers.client();
  readonly #producer: Producer<string, string> = this.#kafka.producer();
  readonly #topics: readonly [changing: string, idle: string];
  n = 0;

  constructor(kind: Kind) {
    this.#topics = kind === "view" ? ["s", "u"] : ["t", "idle"];
  }

  static play(kind: Kind, failing: RegExp, work: (scene: Scene) => Promise<void>): Promise<void> {
    const scene = new Scene(kind);
    return scene.servers.play(async (servers) => {
      servers.kill("two");
      await scene.#kafka.admin().topics.create(scene.#topics.map((name) => ({ name, partitions: 1 })));
      await servers.define(...statements[kind]);
      await scene.#producer.send(scene.#topics[1], { key: "1", value: "{}" });
      await scene.count();
      await servers.start("two");
      await servers.cluster.join(spareId);
      await scene.#moveToSpare(failing);
      await scene.sleep(2000);
      for (let round = 0; round < 5; round++) await scene.count();
      await scene.expectCurrent("two");
      await work(scene);
    });
  }

  async #moveToSpare(failing: RegExp): Promise<void> {
    const { topics, partitions } = this.#kafka.admin();
    const names = (await topics.list()).map(({ name }) => name).filter((name) => failing.test(name));
    assert(names.length > 0);
    await partitions.reassign(names.map((topic) => ({ topic, partition: 0, replicas: [spareId] })));
    while ((await partitions.reassignments()).length > 0) await this.sleep(50);
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.servers.clock, ms);
  }

  async write(): Promise<void> {
    await this.#producer.send(this.#topics[0], { key: "1", value: JSON.stringify({ n: ++this.n }) });
  }

  /** Returns when the server has shown the next value. */
  async count(host = "one"): Promise<void> {
    await this.write();
    const endMs = this.servers.simulation.nowMs + 20_000;
    for (; (await this.read(host, queries.join)) !== String(this.n); await this.sleep(10))
      assert(this.servers.simulation.nowMs < endMs, `${host} does not show ${this.n}`);
  }

  /** Returns the value, and then the warnings. */
  async read(host: string, query = queries.single): Promise<string> {
    const warnings: string[] = [];
    const rows = await this.servers.connect(host, (text) => warnings.push(text))(query);
    return [...rows, ...warnings].join(" ");
  }

  async expectCurrent(host: string, withinMs = 3000): Promise<void> {
    for (const query of Object.values(queries).reverse()) {
      const startMs = this.servers.simulation.nowMs;
      assert.equal(await this.read(host, query), String(this.n), `${query} on ${host}`);
      assert(this.servers.simulation.nowMs - startMs < withinMs, `${query} on ${host} has waited`);
    }
  }
}

for (const kind of kinds) {
  const scenario = (title: string, failing: RegExp, work: (scene: Scene) => Promise<void>): void =>
    void test(title.replace("KIND", kind), () => Scene.play(kind, failing, work));

  scenario(
    "a server that cannot read the progress topic gets a KIND's last step from its owner",
    /-progress/,
    async (scene) => {
      scene.network.partition("two", spare);
      await scene.count();
      await scene.expectCurrent("two");
      await scene.count();
      scene.servers.cluster.kill(spareId);
      scene.network.healAll();
      await scene.expectCurrent("two");
    },
  );

  scenario(
    "a server gets a KIND's step from its owner while the commit's marker is late",
    /-progress/,
    async (scene) => {
      // The table is idle then, so its next step is a transaction.
      if (kind === "stored table") await scene.sleep(12_000);
      scene.network.blockPort(simulatedHostName(1), spare, simulatedClientPort);
      await scene.count();
      await scene.expectCurrent("two");
    },
  );

  scenario(
    "a server that cannot read the epochs gets that of a KIND's last step from its owner",
    /_epochs/,
    async (scene) => {
      scene.network.partition("two", spare);
      await scene.count();
      await scene.expectCurrent("two");
    },
  );

  scenario(
    "a read of a KIND waits for the progress topic's leader if the owner has died with it",
    /-progress/,
    async (scene) => {
      scene.network.partition("two", spare);
      await scene.count();
      scene.servers.kill("one");
      const reading = scene.read("two");
      await scene.sleep(5000);
      scene.network.healAll();
      assert.equal(await reading, String(scene.n));
    },
  );

  scenario("a read of a KIND warns after 15 s without the progress topic and the owner", /-progress/, async (scene) => {
    scene.network.partition("two", spare);
    await scene.count();
    scene.servers.isCut = true;
    assert.match(await scene.read("two"), olderRows);
    const startMs = scene.servers.simulation.nowMs;
    assert.match(await scene.read("two"), olderRows);
    assert(scene.servers.simulation.nowMs - startMs < 5000, "only the first read waits");
  });

  scenario("the former owner of a KIND warns while it is cut off from the brokers", /-progress/, async (scene) => {
    scene.network.isolate("one");
    scene.servers.isCut = true;
    for (
      const hasTask = (): boolean => scene.servers.hasTableTask("two") || scene.servers.hasViewTask("two");
      !hasTask();
    )
      await scene.sleep(10);
    await scene.count("two");
    assert.match(await scene.read("one"), olderRows);
  });
}

test("a server that has forgotten the epoch of a late step gets it from the owner", () =>
  Scene.play("stored table", /TABLES.*-progress/, async (scene) => {
    for (let round = 0; round < 2; round++) {
      scene.network.partition("two", spare);
      await scene.count();
      const { n } = scene;
      scene.servers.cluster.kill(spareId);
      await scene.write();
      for (let epoch = 0; epoch < 40; epoch++) {
        await scene.servers.connect("one")(`INSERT INTO other VALUES (${40 * round + epoch}, 0)`);
        await scene.sleep(110);
      }
      scene.network.heal("two", spare);
      scene.network.partition("one", spare);
      await scene.servers.cluster.start([spareId]);
      await scene.sleep(3000);
      assert.equal(await scene.read("two", queries.join), String(n));
      scene.network.healAll();
      await scene.count();
    }
  }));

test("a REPEATABLE READ transaction waits for the epoch of the last step if a source and the epochs are offline", () =>
  Scene.play("stored table", /_epochs|^t$/, async (scene) => {
    scene.network.partition("two", spare);
    await scene.count();
    const connection = scene.servers.connect("two");
    await connection("BEGIN ISOLATION LEVEL REPEATABLE READ");
    const reading = connection(queries.single);
    await scene.sleep(12_000);
    scene.network.healAll();
    assert.deepEqual(await reading, [String(scene.n)]);
  }));

test("an owner without the response to a step's record shows that step once another server has", () =>
  Scene.play("stored table", /-progress/, async (scene) => {
    scene.network.partition(spare, "one", { oneWay: true });
    await scene.count("two");
    await scene.expectCurrent("one");
  }));

test("a read waits for the late marker of a dead owner's commit", () =>
  Scene.play("view", /-progress/, async (scene) => {
    scene.network.blockPort(simulatedHostName(1), spare, simulatedClientPort);
    await scene.count();
    scene.servers.kill("one");
    const reading = scene.read("two");
    await scene.sleep(4000);
    scene.network.healAll();
    assert.equal(await reading, String(scene.n));
  }));

test("the next owner of a stored table reads all epochs before it repeats the last steps", () =>
  Scene.play("stored table", /_epochs|^t$/, async (scene) => {
    await scene.sleep(2500);
    scene.network.partition("two", spare);
    await scene.count();
    scene.servers.kill("one");
    await scene.sleep(20_000);
    const reading = scene.read("two");
    await scene.sleep(1000);
    scene.network.healAll();
    assert.match(await reading, new RegExp(`^${scene.n}\\b`));
  }));

test("a read of a small view does not wait for the undecided transaction of its dead owner", () =>
  Scene.play("view", /-progress/, async (scene) => {
    scene.network.partition(spare, "one", { oneWay: true });
    await scene.write();
    await scene.sleep(500);
    scene.servers.kill("one");
    scene.n--;
    await scene.expectCurrent("two", 5000);
  }));

test("after the crash of a single server, a table that fails is read at its checkpoint with a warning", () =>
  Scene.play("stored table", /_epochs/, async (scene) => {
    const { servers } = scene;
    servers.kill("two");
    await scene.sleep(15_000);
    for (let round = 0; round < 30; round++) await scene.count();
    servers.kill("one");
    scene.network.partition("one", spare);
    await servers.start("one");
    await scene.sleep(45_000);
    const rows = await scene.read("one");
    assert.match(rows, olderRows);
    assert(Number.parseInt(rows, 10) > scene.n - 30, rows);
    scene.network.healAll();
    while ((await scene.read("one")) !== String(scene.n)) await scene.sleep(1000);
  }));

test("after the crash of a single server, a read waits for a replay that takes half a minute", () =>
  Scene.play("stored table", /^t$/, async (scene) => {
    const { servers } = scene;
    servers.kill("two");
    await scene.sleep(15_000);
    for (let round = 0; round < 30; round++) await scene.count();
    servers.kill("one");
    await servers.start("one");
    while (!servers.hasTableTask("one", "t")) await scene.sleep(0.1);
    scene.network.partition("one", spare);
    const reading = scene.read("one");
    await scene.sleep(30_000);
    scene.network.healAll();
    assert.equal(await reading, String(scene.n));
  }));
