/** Compaction removes a deletion while a reader is away. The reader must not keep the deleted row. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, nullable } from "@samsa/client";
import { silentLogger, type World } from "@samsa/env";
import { type Application, Builder, text } from "@samsa/streams";
import { SimulatedDisk } from "./simulated-disk.ts";
import { applicationId, StreamsNode } from "./streams-node.ts";

const changelog = `${applicationId}-rows-changelog`;
const dayMs = 86_400_000;

function driverOf(node: StreamsNode) {
  const producer = node.kafka.producer({ value: nullable(text) });
  const put = (key: string, value: string | null, partition = 0) => producer.send("rows", { key, value, partition });
  const retain = (name: string, ms: number) => {
    const eager = { "cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0" };
    return node.kafka
      .admin()
      .configs.alter([{ type: "topic", name, set: { ...eager, "delete.retention.ms": `${ms}` } }]);
  };
  return {
    node,
    put,
    retain,
    /** Deletes the row `gone`, and lets compaction pass that deletion several times. */
    async deleteAndCompact(topic: string, retentionMs: number): Promise<void> {
      await retain(topic, retentionMs);
      await put("filler", "");
      await node.sleep(6000);
      await put("gone", null);
      for (let round = 0; round < 10; round++) {
        await node.sleep(1000);
        await put("filler", `${round}`);
      }
      await node.sleep(1000);
      const keys: string[] = [];
      for await (const { key } of node.kafka.consumer({ topics: topic, from: "earliest", until: "end" }))
        keys.push(String(key));
      assert.equal(keys.includes("gone"), retentionMs === dayMs);
    },
  };
}

function scenario(title: string, play: (driver: ReturnType<typeof driverOf>) => Promise<void>, settings = {}): void {
  test(title, () =>
    StreamsNode.with(
      { rows: 2 },
      async (node) => {
        const driver = driverOf(node);
        await node.kafka.admin().configs.alter([{ type: "topic", name: "rows", set: { "cleanup.policy": "compact" } }]);
        await driver.put("gone", "1");
        await driver.put("kept", "1");
        await driver.put("other", "1", 1);
        await play(driver);
      },
      { "log.cleaner.backoff.ms": "200", ...settings },
    ),
  );
}

const builder = new Builder({ key: text, value: text });
const { view } = builder.stream("rows").toTable({ store: "rows" });

async function keysOf(application: Application): Promise<string> {
  const store = application.read(view);
  const keys = ["filler", "gone", "kept", "other"];
  const rows = await Promise.all(keys.map((key) => store.get(key)));
  return keys.filter((_, index) => (rows[index] ?? null) !== null).join();
}

async function runUntilCurrent(node: StreamsNode, host: string, disk: SimulatedDisk, warnings: string[] = []) {
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message), child: () => logger };
  const application = await node.run(
    host,
    () => builder,
    { logger },
    (world: World) => disk.storage(world),
  );
  await application.running();
  await node.kafka.admin().groups.caughtUp(applicationId);
  return application;
}

scenario(
  "stored state is restored if its changelog has lost a deletion, also after the setting was raised again",
  async (driver) => {
    const { node } = driver;
    const disk = new SimulatedDisk();
    await (await runUntilCurrent(node, "one", disk)).close();
    const other = await runUntilCurrent(node, "two", new SimulatedDisk());
    await driver.deleteAndCompact(changelog, 1000);
    await other.close();
    await driver.retain(changelog, dayMs);
    assert.equal(await keysOf(await runUntilCurrent(node, "one", disk)), "filler,kept,other");
  },
);

scenario("stored state that lacks no record is kept, however short its changelog keeps deletions", async (driver) => {
  const { node } = driver;
  const [disk, warnings] = [new SimulatedDisk(), [] as string[]];
  const first = await runUntilCurrent(node, "one", disk);
  await driver.deleteAndCompact(changelog, 1000);
  await first.close();
  await node.sleep(60_000);
  assert.equal(await keysOf(await runUntilCurrent(node, "one", disk, warnings)), "filler,kept,other");
  assert.deepEqual(warnings, []);
});

scenario(
  "a standby that was paused while its changelog lost a deletion is restored",
  async (driver) => {
    const { node } = driver;
    const active = await runUntilCurrent(node, "one", new SimulatedDisk());
    const standby = await runUntilCurrent(node, "two", new SimulatedDisk());
    await node.until("the stores are copied", () => standby.standbys.some(({ copied }) => copied > 0));
    const [paused, other] = standby.standbys.some(({ name }) => name === "0_0") ? [standby, active] : [active, standby];
    const host = paused === standby ? "two" : "one";
    await node.sleep(2000);
    // Its session outlasts the pause.
    node.simulation.freeze(host);
    await driver.deleteAndCompact(changelog, 1000);
    node.simulation.thaw(host);
    await node.sleep(2000);
    await other.close();
    await node.until("it has both tasks", () => paused.tasks.length === 2);
    assert.equal(await keysOf(paused), "filler,kept,other");
  },
  { "group.streams.num.standby.replicas": "1", "group.streams.session.timeout.ms": "45000" },
);

scenario("a global table that was paused while its topic lost a deletion drops only that row", async (driver) => {
  const { node } = driver;
  await node.createTopic("clicks", 0);
  const application = await node.run("one", () => {
    const global = new Builder({ key: text, value: text });
    global.globalTable("rows", { store: "rows" });
    global.stream("clicks").forEach(() => {});
    return global;
  });
  await application.running();
  assert.equal(await keysOf(application), "gone,kept,other");
  node.simulation.freeze("one");
  await driver.deleteAndCompact("rows", 1000);
  node.simulation.thaw("one");
  await node.sleep(5000);
  assert.equal(await keysOf(application), "filler,kept,other");
});

for (const [retentionMs, outcome] of [
  [1000, "loads its rows again"],
  [dayMs, "continues"],
] as const)
  scenario(`kafka.table ${outcome} after a pause if deletions are kept for ${retentionMs} ms`, async (driver) => {
    const { node } = driver;
    const { host, port } = node.node.address;
    const world = node.simulation.world("reader");
    await using kafka = new Kafka({ brokers: `${host}:${port}`, world, logger: silentLogger });
    await using table = await kafka.table("rows");
    const row = table.rows.get("kept");
    const deleted: unknown[] = [];
    const following = (async () => {
      for await (const change of table.changes()) if (change.row === undefined) deleted.push(change.key);
    })();
    node.simulation.freeze("reader");
    await driver.deleteAndCompact("rows", retentionMs).finally(() => node.simulation.thaw("reader"));
    await table.caughtUp();
    assert.deepEqual([...table.rows.keys()].sort(), ["filler", "kept", "other"]);
    assert.equal(table.rows.get("kept") === row, outcome === "continues");
    await node.sleep(100);
    await table.close();
    await following;
    assert.deepEqual(deleted, ["gone"]);
  });
