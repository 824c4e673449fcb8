/**
 * A seeded simulation: slow backups run while jobs are retried, delayed, redriven, recurring and delivered from an
 * outbox. Half of the added jobs have a group. Then the cluster is lost, and each backup is restored into a new one.
 *
 * Invariant: each job that was unfinished at the time of a backup runs after its restore.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { type Job, Kafka } from "@samsa/client";
import { callCommand } from "@samsa/commands/testing";
import { SimulatedCommands } from "@samsa/commands/testing-simulated";
import { noSecretProviders, PluginRegistry, Worker } from "@samsa/connect";
import { source } from "@samsa/connect/connector";
import { createTestPlugin, type InternalSourceContext } from "@samsa/connect/testing";
import { silentLogger, type World } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";

const backupCount = 2;
const settings = {
  "offsets.topic.num.partitions": "2",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
  "group.initial.rebalance.delay.ms": "0",
};
/** A backup reads the offsets of groups within this time after its timestamp. */
const snapshotMsMax = 500;
const tickMs = 3000;
const recurring = { tick: { cron: `*/${tickMs / 1000} * * * * *` } };
/** The simulated disk has the backups. The command also creates their folder on the real one. */
const location = mkdtempSync(join(tmpdir(), "samsa-jobs-"));
after(() => rmSync(location, { recursive: true }));

interface OutboxRow {
  readonly id: string;
  readonly dueAtMs: number;
}

/** Starts a Connect worker with a source that delivers these rows as jobs, in place of PostgreSQL's. */
async function startOutbox(world: World, brokers: string[], rows: readonly OutboxRow[]): Promise<Worker> {
  const scope = { topicPrefix: "shop", patterns: ["mails"], tableTopics: () => [] };
  const connector = source({
    config: {},
    async *read(context) {
      const outbox = (context as InternalSourceContext).outbox ?? assert.fail();
      for (; !context.signal.aborted; await context.sleep(1000)) {
        const first = Number(outbox.position?.position ?? 0);
        const job = { kind: "job", topic: "mails", key: null, value: Buffer.from("{}"), headers: null };
        const messages = rows
          .slice(first)
          .map((row, index) => ({ ...row, ...job, position: `${first + index + 1}`, refusal: undefined }));
        const last = messages.at(-1);
        if (last !== undefined) await outbox.commit(messages, last, { scope, keep: assert.fail as () => never });
      }
      yield* [];
    },
  });
  const topic = (name: string) => ({ name: `connect-${name}`, partitions: 1, replicationFactor: 1 });
  const unused = (): never => assert.fail();
  const worker = new Worker({
    connection: { brokers },
    world,
    plugins: new PluginRegistry([createTestPlugin("outbox", connector)], "1"),
    secrets: noSecretProviders,
    defaults: {},
    groupId: "connect-cluster",
    topics: { configs: topic("configs"), offsets: topic("offsets"), statuses: topic("status") },
    access: { allowedPath: unused, allowedAddress: unused, openObjectStore: unused },
  });
  await worker.open();
  worker.join({ workerId: "connect", url: "http://connect:8083" });
  return worker;
}

class Shop {
  /** When `add` has resolved, by the job's id. */
  readonly addedMs = new Map<string, number>();
  readonly finishedMs = new Map<string, number>();
  readonly rows: OutboxRow[] = [];
  readonly #cluster: SimulatedCommands;
  readonly #world: World;
  redriven = 0;

  constructor(cluster: SimulatedCommands) {
    this.#cluster = cluster;
    this.#world = cluster.simulation.world("shop");
  }

  /** It runs until its host is killed. */
  async start(): Promise<void> {
    const world = this.#world;
    const { clock, random } = world;
    const brokers = this.#cluster.bootstrapServers;
    const connect = () => new Kafka({ brokers, world, logger: silentLogger });
    const mails = connect().queue("mails");
    const handler = ({ id }: Job<unknown>): void => {
      if (random.integer(4) > 0) throw new Error("The provider is down.");
      if (!this.finishedMs.has(id)) this.finishedMs.set(id, clock.nowMs());
    };
    for (const queue of [mails, connect().queue("mails")])
      void queue.work(handler, { attempts: 3, backoffMs: 2000, recurring });
    const repeat = async (pauseMsMax: number, step: () => Promise<unknown>): Promise<never> => {
      for (;;) {
        await step();
        await new Promise<void>((resolve) => void clock.setTimer(random.integer(pauseMsMax), resolve));
      }
    };
    const delayMs = (): number => random.integer(2) * random.integer(12_000);
    const add = () => mails.add({}, { delayMs: delayMs(), ...(random.integer(2) === 0 && { group: "acme" }) });
    void repeat(1500, async () => this.addedMs.set(await add(), clock.nowMs()));
    void repeat(2000, async () =>
      this.rows.push({ id: `row-${this.rows.length}`, dueAtMs: clock.nowMs() + delayMs() }),
    );
    void repeat(6000, async () => {
      this.redriven += await mails.redrive().catch((error: Error) => {
        assert.match(error.message, /a running backup has yet to copy/);
        return 0;
      });
    });
    await (await startOutbox(world, brokers, this.rows)).configure("shop", { "connector.class": "outbox" });
  }

  /** The outbox and the schedule also make up for the jobs since the backup. */
  unfinishedAt(backupMs: number, lostMs: number): string[] {
    const ticks = [...this.finishedMs.keys()].filter((id) => id.startsWith("tick@"));
    const due: string[] = [];
    for (let at = Date.parse(ticks.toSorted()[0]?.slice("tick@".length) ?? ""); at < lostMs; at += tickMs)
      due.push(`tick@${new Date(at).toISOString()}`);
    assert(due.includes(ticks[0] ?? ""), "the ids of recurring jobs are known");
    const added = [...this.addedMs].filter(([, atMs]) => atMs < backupMs).map(([id]) => id);
    return [...added, ...due, ...this.rows.map(({ id }) => id)].filter(
      (id) => (this.finishedMs.get(id) ?? Number.POSITIVE_INFINITY) > backupMs + snapshotMsMax,
    );
  }
}

for (const seed of seedsOf(1))
  test(`each job that was unfinished at a backup runs after its restore (seed ${seed})`, () =>
    SimulatedCommands.run({ seed, nodes: 1, settings }, async (cluster) => {
      const { simulation, kafka } = cluster;
      const world = simulation.world("client");
      const samsa = async (at: SimulatedCluster, ...args: string[]) => {
        const brokers = at.bootstrapServers.join();
        const { code, output, stderr } = await callCommand({ brokers, world }, [...args, location, "--json"]);
        assert.equal(code, 0, stderr);
        return JSON.parse(output.toString());
      };
      // The backup copies this queue before the other one, and then has to wait for its quota.
      const quota = { entity: { clientId: "samsa-backup" }, set: { consumer_byte_rate: 10_000 } };
      await kafka.admin().quotas.alter([quota]);
      const archive = kafka.queue("archive");
      await archive.add("x".repeat(200_000));
      const shop = new Shop(cluster);
      await shop.start();
      const backups: { readonly backup: number; readonly timestamp: number }[] = [];
      while (backups.length < backupCount) {
        await cluster.pause(8000 + world.random.integer(5000));
        await archive.add("A changed partition of this size is copied again.");
        const backup = await samsa(cluster, "backup");
        assert.deepEqual(backup.warnings, []);
        assert(world.clock.nowMs() - backup.timestamp > 6000, "the backup outlasts the workers' pauses");
        backups.push(backup);
      }
      assert(shop.redriven > 0, "dead jobs were redriven");
      simulation.kill("shop");
      cluster.kill(1);
      const lostMs = world.clock.nowMs();

      for (const { backup, timestamp } of backups) {
        const restored = new SimulatedCluster(simulation, {
          nodes: { [10 + backup]: ["broker", "controller"] },
          settings,
        });
        await restored.start();
        await samsa(restored, "restore", "--backup", `${backup}`);
        const missing = new Set(shop.unfinishedAt(timestamp, lostMs));
        const host = `shop-${backup}`;
        const brokers = restored.bootstrapServers;
        const mails = new Kafka({ brokers, world: simulation.world(host), logger: silentLogger }).queue("mails");
        await mails.redrive();
        void mails.work(({ id }) => missing.delete(id), { recurring });
        await (await startOutbox(simulation.world(host), brokers, shop.rows)).setTarget("shop", "STARTED");
        for (let seconds = 0; seconds < 60 && missing.size > 0; seconds++) await cluster.pause(1000);
        assert.deepEqual([...missing], [], `backup ${backup}`);
        simulation.kill(host);
        restored.kill(10 + backup);
      }
    }));
