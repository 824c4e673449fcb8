/**
 * A topic is a table, together with a random choice of other features, while brokers restart and both object stores are
 * away at times. Its rows and its fetched records equal its committed records.
 */
import assert from "node:assert/strict";
import { Deadline, fetchOnce } from "@samsa/client/internals";
import type { Logger, Random } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { type CommittedRecord, CommittedRecords } from "./committed-records.ts";
import { type Features, randomFeatures, topicConfigs } from "./features.ts";
import { LakeCluster } from "./lake-cluster.ts";

const topic = "orders";
const partitions = [0, 1].map((partition) => ({ topic, partition }));
const keysPerPartition = 15;
const eventsMax = 3_000_000;
/** The longest time after which the store carries out a write that has timed out. */
const lateMsMax = 20_000;

export interface CombinationsOptions {
  readonly logger?: Logger;
  /** Replaces a part of the seed's choice. */
  readonly features?: Partial<Features>;
}

export function runCombinationsScenario(
  seed: number,
  { logger, features }: CombinationsOptions = {},
): Promise<Features & { readonly records: number }> {
  const simulation = createSimulation({ seed, ...(logger && { logger: () => logger }) });
  const chosen = { ...randomFeatures(simulation.world("director").random), ...features };
  return simulation.settle(new CombinationsScenario(simulation, chosen).play(), { eventsMax }).then(
    (records) => ({ ...chosen, records }),
    (error: unknown) => {
      throw new Error(`seed ${seed} with ${JSON.stringify(chosen)}: ${Error.isError(error) ? error.stack : error}`);
    },
  );
}

class CombinationsScenario {
  readonly #features: Features;
  readonly #random: Random;
  readonly #lake: LakeCluster;
  #committed: CommittedRecords;
  #sent = 0;

  constructor(simulation: Simulation, features: Features) {
    this.#features = features;
    this.#random = simulation.world("director").random;
    this.#lake = new LakeCluster(simulation);
    this.#committed = new CommittedRecords(features);
  }

  async play(): Promise<number> {
    const { recreation, compaction, tiering, joining, recovery } = this.#features;
    await this.#lake.start();
    await this.#createTopic();
    await this.#round();
    if (recreation !== "none") await this.#recreate();
    if (compaction && tiering) await this.#startTiering();
    await this.#round();
    if (joining) await Promise.all([this.#join(), this.#produce()]);
    if (recovery) await this.#recover();
    await this.#round();
    await this.#check();
    await this.#lake.stop();
    return this.#committed.count;
  }

  async #createTopic(): Promise<void> {
    const configs = topicConfigs(this.#features, { isCompacted: this.#features.compaction });
    const created = await this.#lake.kafka
      .admin()
      .topics.create([{ name: topic, partitions: partitions.length, configs }]);
    assert.equal(created[0]?.error, undefined);
  }

  /** Retention and compaction have the time to remove what the table does not have. */
  async #round(): Promise<void> {
    const lake = this.#lake;
    const fault = (["tables", "tables", "remote storage", "restart"] as const)[this.#random.integer(4)];
    if (fault === "tables") lake.tableStore.oneOf = 1;
    if (fault === "remote storage") lake.remoteStorage.faultOf = () => "unavailable";
    const restarted = lake.cluster.ids[this.#random.integer(lake.cluster.ids.length)] ?? 1;
    await Promise.all([this.#produce(), fault === "restart" && lake.restart(restarted)]);
    await lake.sleep(this.#random.integer(6000));
    lake.tableStore.oneOf = 0;
    lake.remoteStorage.faultOf = () => undefined;
  }

  async #produce(): Promise<void> {
    const random = this.#random;
    const producer = this.#lake.kafka.producer(this.#features.transactions ? { transactionalId: "shop" } : {});
    const aborted = new Error("aborted");
    for (let left = 10 + random.integer(15); left > 0; left--) {
      const records: CommittedRecord[] = [];
      const sendSome = async (sender: Pick<typeof producer, "send">): Promise<void> => {
        for (let count = 1 + random.integer(6); count > 0; count--) {
          const partition = random.integer(partitions.length);
          const key = `${partition}-${random.integer(keysPerPartition)}`;
          const n = random.integer(8) === 0 ? null : this.#sent++;
          const value = n === null ? null : JSON.stringify({ n, text: "x".repeat(40) });
          const { offset } = await sender.send(topic, { partition, key, value });
          records.push({ partition, offset, key, n });
        }
      };
      try {
        if (!this.#features.transactions) await sendSome(producer);
        else
          await producer.transaction(async (transaction) => {
            await sendSome(transaction);
            if (random.integer(4) === 0) throw aborted;
          });
        this.#committed.add(records);
      } catch (error) {
        if (error !== aborted) throw error;
      }
      await this.#lake.sleep(random.integer(200));
    }
    await producer.close();
  }

  /** The old table stays as it is, and reports why, until it is replaced. */
  async #recreate(): Promise<void> {
    const lake = this.#lake;
    const isStopped = this.#features.recreation === "stopped";
    await this.#check();
    const old = this.#committed;
    if (isStopped) lake.killWriters();
    await lake.kafka.admin().topics.delete([topic]);
    await this.#createTopic();
    this.#committed = new CommittedRecords(this.#features);
    await this.#produce();
    if (isStopped) lake.startWriters();
    await this.#produce();
    for (const id of lake.cluster.ids) {
      const state = await lake.tablesAt(id).state(topic);
      assert.match(state?.problem ?? "", /belongs to a deleted topic of the same name/);
      assert.deepEqual([state?.isRefused, state?.lag], [true, null]);
    }
    old.checkRows(await lake.rowsOf(topic));
    await lake.tablesAt(1 + this.#random.integer(2)).rebuild(topic);
  }

  async #startTiering(): Promise<void> {
    const { configs } = this.#lake.kafka.admin();
    for (const set of [{ "cleanup.policy": "delete" }, topicConfigs(this.#features, { isCompacted: false })])
      assert.equal((await configs.alter([{ type: "topic", name: topic, set }]))[0]?.error, undefined);
  }

  async #join(): Promise<void> {
    const lake = this.#lake;
    const admin = lake.kafka.admin();
    await lake.join(3);
    const moved = await admin.partitions.reassign(partitions.map((each) => ({ ...each, replicas: [3] })));
    for (const { error } of moved) assert.equal(error, undefined);
    await lake.until("the partitions have moved", async () => (await admin.partitions.reassignments()).length === 0);
  }

  /** The table may be ahead of the copies or behind them. */
  async #recover(): Promise<void> {
    const lake = this.#lake;
    await lake.until("each partition has a copy", async () => {
      const copied = await lake.kafka.admin().records.offsets(partitions, "latest-tiered");
      if (copied.every(({ offset = -1 }) => offset >= 0)) return true;
      await this.#produce();
      return false;
    });
    await this.#round();
    await lake.loseDisks();
    await lake.sleep(lateMsMax);
    const properties = (await lake.versionOf(topic))?.metadata.properties ?? {};
    const tableEnds = partitions.map(({ partition }) => Number(properties[`samsa.offset.${partition}`] ?? 0));
    await lake.start();
    // The new records may pass the table's offsets before a writer looks.
    const isStopped = this.#random.integer(2) === 0;
    if (isStopped) lake.killWriters();
    this.#committed.truncate(await lake.recover(topic), tableEnds);
    await this.#produce();
    if (isStopped) lake.startWriters();
  }

  /** No reader makes the commits. */
  async #check(): Promise<void> {
    const lake = this.#lake;
    const admin = lake.kafka.admin();
    await lake.until("no transaction is open", async () => {
      const stable = await admin.records.offsets(partitions, "latest", { isolation: "read_committed" });
      const ends = await admin.records.offsets(partitions, "latest");
      return ends.every(({ offset }, index) => offset === stable[index]?.offset);
    });
    await lake.until("the table catches up", async () => (await lake.tablesAt(1).state(topic))?.lag === 0);
    this.#committed.checkRows(await lake.rowsOf(topic));
    const state = await lake.tablesAt(1).state(topic);
    assert.equal(state?.missedRecords, 0);
    if (!this.#features.recovery) assert.deepEqual(state?.warnings, []);
    for (const { partition } of partitions)
      await lake.until(`${topic}-${partition} is readable`, () => this.#checkFetched(partition));
  }

  /** Resolves to false if retention has deleted the records meanwhile, or if the broker returns none. */
  async #checkFetched(partition: number): Promise<boolean> {
    const { kafka } = this.#lake;
    const offsetAt = async (at: "earliest" | "latest") =>
      (await kafka.admin().records.offsets([{ topic, partition }], at))[0]?.offset ?? Number.NaN;
    const [start, end] = [await offsetAt("earliest"), await offsetAt("latest")];
    const fetched: CommittedRecord[] = [];
    for (let offset = start; offset < end;) {
      const options = {
        deadline: new Deadline(kafka.cluster.world.clock, 30_000),
        isReadCommitted: true,
        bytesMax: 1e6,
      };
      const read = await fetchOnce(kafka.cluster, { topic, partition, offset }, options).catch(() => undefined);
      if (read === undefined) return false;
      for (let taken = read.records.take(); taken.length > 0; taken = read.records.take())
        for (const { offset: at, key, value } of taken)
          fetched.push({ partition, offset: at, key: String(key), n: value && JSON.parse(String(value)).n });
      if (read.records.nextOffset === offset) return false;
      offset = read.records.nextOffset;
    }
    this.#committed.checkFetched(partition, start, fetched);
    return true;
  }
}
