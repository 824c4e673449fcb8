/**
 * Two topics are tables while their leaders change, writers are killed and frozen, and the store has faults. Retention
 * deletes whatever it may. `orders` has a row for each committed record, `customers` the latest row of each key.
 */
import assert from "node:assert/strict";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import type { Logger, Random } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { readSnapshotRows, readTableRows } from "@samsa/lake/testing";
import { LossyStore } from "./lossy-store.ts";
import { SimulatedWriter, warehouseIn } from "./simulated-writer.ts";

const partitions = 3;
const keys = 12;
const rounds = 6;
const eventsMax = 3_000_000;
const waitMsMax = 180_000;
const lateMsMax = 30_000;
const settings = { "log.retention.check.interval.ms": "500", "transaction.state.log.num.partitions": "1" };
const configs = { "min.insync.replicas": "2", "internal.segment.bytes": "1024", "retention.bytes": "1" };

export interface TablesResult {
  readonly rows: number;
  readonly leaders: number;
  readonly faults: number;
  readonly hash: string;
}

export function runTablesScenario(seed: number, { logger }: { readonly logger?: Logger } = {}): Promise<TablesResult> {
  const simulation = createSimulation({ seed, ...(logger && { logger: () => logger }) });
  return simulation.settle(new TablesScenario(simulation).play(), { eventsMax });
}

class TablesScenario {
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #cluster: SimulatedCluster;
  readonly #store: LossyStore;
  readonly #writers: ReadonlyMap<number, SimulatedWriter>;
  readonly #kafka: Kafka;
  /** The committed records of each partition of `orders`, which are numbered from 0. */
  readonly #orderCounts = new Array<number>(partitions).fill(0);
  readonly #customers = new Map<string, number>();
  readonly #leaders = new Set<number>();
  #isLoaded = true;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    const world = simulation.world("client");
    this.#random = world.random;
    const cluster = new SimulatedCluster(simulation, { nodes: 3, settings });
    this.#cluster = cluster;
    this.#store = new LossyStore(simulation);
    this.#writers = new Map(
      cluster.ids.map((id) => [id, new SimulatedWriter(cluster, id, (clock) => this.#store.from(clock))]),
    );
    this.#kafka = new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
  }

  async play(): Promise<TablesResult> {
    await this.#start();
    this.#store.oneOf = 15 + this.#random.integer(40);
    const disturbed = async () => {
      for (let round = 0; round < rounds; round++) await this.#disturb(round);
      this.#isLoaded = false;
    };
    await Promise.all([disturbed(), this.#sendOrders(), this.#sendCustomers(), this.#readMeanwhile()]);
    this.#store.oneOf = 0;
    // No reader requests the last records.
    await this.#until("the tables catch up", async () => (await this.#missing()) === undefined);
    await this.#until("retention deletes what the table has", () => this.#isRetained());
    // A late request delays its writer, whose readers then get what is there.
    await this.#sleep(lateMsMax);
    await this.#readAtEachNode();
    for (const writer of this.#writers.values()) await writer.close();
    await this.#kafka.close();
    await this.#cluster.stopAll();
    return {
      rows: this.#orderCounts.reduce((sum, count) => sum + count),
      leaders: this.#leaders.size,
      faults: this.#store.faultCount,
      hash: this.#simulation.traceHash(),
    };
  }

  async #start(): Promise<void> {
    await this.#cluster.start();
    for (const writer of this.#writers.values()) {
      writer.followNode();
      writer.start();
    }
    const topic = (name: string, own: Record<string, string> = {}) => ({
      ...{ name, partitions, replicationFactor: 3 },
      configs: { ...configs, "samsa.table.name": name, ...own },
    });
    const topics = [topic("orders"), topic("customers", { "samsa.table.latest": "true" })];
    for (const { error } of await this.#kafka.admin().topics.create(topics)) assert.equal(error, undefined);
  }

  /** The victim is always the node that writes `orders`. Every second time its partitions get other leaders. */
  async #disturb(round: number): Promise<void> {
    await this.#sleep(3000 + this.#random.integer(5000));
    const id = this.#leader();
    this.#leaders.add(id);
    const writer = this.#writers.get(id);
    assert(writer !== undefined);
    // A writer that is spared or frozen takes itself for the only one, while the next leader's is at work.
    const fault = (["killed", "frozen", "spared"] as const)[this.#random.integer(3)];
    if (fault === "killed") writer.kill();
    if (fault === "frozen") this.#simulation.freeze(writer.host);
    const isNodeDown = round % 2 === 0;
    if (isNodeDown) {
      if (this.#random.integer(2) === 0) await this.#cluster.stop(id);
      this.#cluster.kill(id);
      await this.#until("another node leads", () => ![id, -1].includes(this.#leader()));
    }
    await this.#sleep(this.#random.integer(8000));
    if (fault === "killed") writer.start();
    if (fault === "frozen") this.#simulation.thaw(writer.host);
    if (!isNodeDown) return;
    await this.#cluster.start([id]);
    writer.followNode();
    await this.#until("all replicas are in sync", () => this.#cluster.isWhole);
  }

  #leader(): number {
    const [view] = this.#cluster.ids.flatMap((id) => this.#cluster.inspect(id) ?? []);
    return view?.image.topics.topic("orders")?.partitions.get(0)?.leader ?? -1;
  }

  /** In transactions, some of which are aborted. New fields appear meanwhile. */
  async #sendOrders(): Promise<void> {
    const producer = this.#kafka.producer({ transactionalId: "shop" });
    const aborted = new Error("aborted");
    while (this.#isLoaded) {
      const partition = this.#random.integer(partitions);
      const first = this.#orderCounts[partition] ?? 0;
      const count = 1 + this.#random.integer(6);
      const isAborted = this.#random.integer(6) === 0;
      try {
        await producer.transaction(async (transaction) => {
          for (let n = first; n < first + count; n++)
            await transaction.send("orders", { partition, value: JSON.stringify({ n, [`field${n >> 5}`]: "x" }) });
          if (isAborted) throw aborted;
        });
        this.#orderCounts[partition] = first + count;
      } catch (error) {
        if (error !== aborted) throw error;
      }
      await this.#sleep(this.#random.integer(800));
    }
  }

  async #sendCustomers(): Promise<void> {
    const producer = this.#kafka.producer();
    for (let n = 0; this.#isLoaded; n++) {
      const key = `c${this.#random.integer(keys)}`;
      const isDeleted = this.#random.integer(8) === 0;
      await producer.send("customers", { key, value: isDeleted ? null : JSON.stringify({ n }) });
      if (isDeleted) this.#customers.delete(key);
      else this.#customers.set(key, n);
      await this.#sleep(this.#random.integer(600));
    }
  }

  /** Readers make any node commit. What they get may be behind, but it has no gap and nothing twice. */
  async #readMeanwhile(): Promise<void> {
    const warehouse = warehouseIn(this.#store.real);
    while (this.#isLoaded) {
      await this.#sleep(this.#random.integer(4000));
      const writer = this.#writers.get(1 + this.#random.integer(this.#writers.size));
      const load = async (table: string) => writer?.tables.loadForReader(table);
      const loads = Promise.all([load("orders"), load("customers")]).catch(() => undefined);
      const [orders, customers] = (await Promise.race([loads, this.#sleep(10_000)])) ?? [];
      if (orders !== undefined) orderCountsIn(await readSnapshotRows(warehouse, orders.metadata));
      if (customers !== undefined) customersIn(await readSnapshotRows(warehouse, customers.metadata));
    }
  }

  async #readAtEachNode(): Promise<void> {
    const producer = this.#kafka.producer();
    for (const writer of this.#writers.values()) {
      const n = this.#orderCounts[0] ?? 0;
      await producer.send("orders", { partition: 0, value: JSON.stringify({ n }) });
      this.#orderCounts[0] = n + 1;
      const { metadata } = await writer.tables.loadForReader("orders");
      const counts = orderCountsIn(await readSnapshotRows(warehouseIn(this.#store.real), metadata));
      assert.deepEqual(counts, this.#orderCounts, `a reader of ${writer.host} has the last acknowledged record`);
    }
  }

  /** Returns the name of a table that differs from its topic. */
  async #missing(): Promise<string | undefined> {
    const warehouse = warehouseIn(this.#store.real);
    if (String(orderCountsIn(await readTableRows(warehouse, "orders"))) !== String(this.#orderCounts)) return "orders";
    const customers = customersIn(await readTableRows(warehouse, "customers"));
    return String([...customers].sort()) === String([...this.#customers].sort()) ? undefined : "customers";
  }

  #isRetained(): boolean {
    const logs = this.#cluster.ids.flatMap((id) => this.#cluster.inspect(id)?.partitions ?? []);
    return logs.every(({ topic, sizeInBytes }) => topic !== "orders" || sizeInBytes <= 2048);
  }

  #sleep(ms: number): Promise<undefined> {
    return new Promise((resolve) => void this.#simulation.world("client").clock.setTimer(ms, () => resolve(undefined)));
  }

  async #until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = this.#simulation.nowMs + waitMsMax; !(await holds()); await this.#sleep(1000))
      assert(this.#simulation.nowMs < endMs, what);
  }
}

type Rows = readonly Readonly<Record<string, unknown>>[];

/** Checks that the rows of each partition are its first committed records, each once. */
function orderCountsIn(rows: Rows): number[] {
  return Array.from({ length: partitions }, (_, partition) => {
    const own = rows.filter((row) => row.kafka_partition === partition);
    const numbers = own.toSorted((a, b) => Number(a.kafka_offset) - Number(b.kafka_offset)).map(({ n }) => Number(n));
    assert.deepEqual(numbers, [...numbers.keys()], `each record of orders-${partition} is one row`);
    return numbers.length;
  });
}

function customersIn(rows: Rows): ReadonlyMap<string, number> {
  const customers = new Map(rows.map(({ kafka_key, n }) => [String(kafka_key), Number(n)]));
  assert.equal(customers.size, rows.length, "each key has one row");
  return customers;
}
