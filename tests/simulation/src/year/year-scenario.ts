/**
 * The events of a year in a cluster that nobody operates: brokers join, die, return with an empty disk and fill up, also
 * the one with the balancer, and also during its moves. Each week has one event. The quiet time in between is left out,
 * and the balancer's times are shorter: an interval of half a second, and healing after five seconds.
 *
 * Invariants: the cluster heals after each event; nothing acknowledged is lost; under steady load the moves end, and
 * leave no throttle.
 */
import assert from "node:assert";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import type { Kafka } from "@samsa/client";
import { type Logger, silentLogger, sleep, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { balancerBatchKey, type PartitionMove, parseBalancerMoveBatch } from "@samsa/metadata/balancing";
import type { MetadataImage, PartitionImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import { connect, readUntil, topic, type Written, write } from "../cluster/clients.ts";
import { acknowledgedIsKept } from "../cluster/invariants/acknowledged-is-kept.ts";

const eventsMax = 200_000_000;
const partitions = 6;
const archive = { name: "archive", partitions: 6, recordsOf: (partition: number) => 6 + 2 * partition };
const diskBytes = 16 * 2 ** 20;
const voters = [1, 2, 3];
const healMsMax = 180_000;
/** Longer than the balancer waits after a broker has come or gone. */
const quietMs = 3500;
const balancerSettings = {
  "samsa.balancer.enable": "true",
  "samsa.balancer.interval.ms": "500",
  "samsa.balancer.heal.after.ms": "5000",
  "samsa.balancer.throttle.bytes.per.second": "200000",
};
const events = ["return empty", "interrupt", "die", "fill up", "heal and return", "join"] as const;

export interface YearOptions {
  readonly weeks?: number;
  readonly logger?: Logger;
}

/** Rejects with the invariant that is violated. The first weeks have each kind of event once. */
export function runYearScenario(
  seed: number,
  { weeks = 52, logger = silentLogger }: YearOptions = {},
): Promise<object> {
  return new YearScenario(seed, logger).run(weeks);
}

class YearScenario {
  readonly #simulation: Simulation;
  readonly #cluster: SimulatedCluster;
  readonly #director: World;
  readonly #kafka: Kafka;
  readonly #written: Written = { acknowledged: [], sent: new Set(), refused: 0 };
  /** The brokers that have not died for good. */
  #brokers = [1, 2, 3, 4];
  #event = "start";

  constructor(seed: number, logger: Logger) {
    const named = (host: string): Logger => (host.startsWith("node-") ? logger.child(host) : silentLogger);
    this.#simulation = createSimulation({ seed, logger: named });
    this.#director = this.#simulation.world("director");
    const combined = ["broker", "controller"] as const;
    this.#cluster = new SimulatedCluster(this.#simulation, {
      nodes: { 1: combined, 2: combined, 3: combined, 4: ["broker"] },
      isQuorumDynamic: true,
      settings: {
        "min.insync.replicas": "2",
        "replica.fetch.max.bytes": "30000",
        "replica.lag.time.max.ms": "5000",
        "broker.session.timeout.ms": "4000",
        "broker.heartbeat.interval.ms": "1000",
      },
    });
    this.#kafka = connect(this.#simulation.world("client"), this.#cluster.bootstrapServers);
  }

  async run(weeks: number): Promise<object> {
    await this.#simulation.settle(this.#run(weeks), { eventsMax });
    const { acknowledged, refused } = this.#written;
    return { virtualMs: Math.floor(this.#simulation.nowMs), acknowledged: acknowledged.length, refused };
  }

  async #run(weeks: number): Promise<void> {
    for (const id of this.#brokers) this.#simulation.files(simulatedHostName(id)).capacityBytes = diskBytes;
    await this.#cluster.start();
    const world = this.#simulation.world("client");
    const kafka = this.#kafka;
    await this.#createTopics(kafka);
    let isOver = false;
    const writing = write(kafka, { name: "a", world, partitions, isOver: () => isOver }, this.#written);
    for (let week = 0; week < weeks; week++) {
      const event = events[week] ?? this.#oneOf(events);
      this.#event = `week ${week + 1}, ${event}`;
      await this.#strike(event, kafka, week === 0);
      await this.#until("all replicas are in sync", () => this.#isWhole);
      await this.#untilQuiet(quietMs);
    }
    await this.#untilQuiet((1 + weeks / 4) * quietMs);
    isOver = true;
    await writing;
    await this.#check(kafka);
    await kafka.close();
    for (const id of this.#brokers) this.#cluster.kill(id);
  }

  async #createTopics(kafka: Kafka): Promise<void> {
    const admin = kafka.admin();
    const topics = [{ name: topic, partitions }, archive].map((each) => ({
      ...{ name: each.name, partitions: each.partitions, replicationFactor: 3 },
    }));
    const outcomes = [
      ...(await admin.topics.create(topics)),
      ...(await admin.configs.alter([{ type: "broker", name: "", set: balancerSettings }])),
    ];
    for (const { error } of outcomes) assert.equal(error, undefined);
    const producer = kafka.producer();
    for (let partition = 0; partition < archive.partitions; partition++)
      for (let at = 0; at < archive.recordsOf(partition); at++)
        await producer.send(archive.name, { partition, value: `${partition}@${at}`.padEnd(20_000) });
  }

  #strike(event: (typeof events)[number], kafka: Kafka, isFirst: boolean): Promise<void> {
    // The balancer runs on broker 1.
    const id = isFirst || this.#director.random.integer(3) === 0 ? 1 : this.#oneOf(this.#brokers);
    const canGrow = this.#brokers.length < 6;
    if (event === "fill up") return this.#fillUp(id);
    if (event === "return empty") return this.#crashAndReturn(id, "empty", () => this.#pause(6000));
    if (event === "heal and return")
      return this.#crashAndReturn(id, this.#oneOf(["own", "empty"] as const), () => this.#untilHealed(id));
    if (!canGrow || (event === "die" && this.#brokers.length > 4)) return this.#die(kafka);
    return this.#join(event === "interrupt");
  }

  async #join(isInterrupted: boolean): Promise<void> {
    const id = Math.max(...this.#cluster.ids) + 1;
    this.#simulation.files(simulatedHostName(id)).capacityBytes = diskBytes;
    await this.#cluster.join(id);
    this.#brokers.push(id);
    await this.#until(`broker ${id} gets replicas`, () => this.#replicasOn(id) > 0);
    if (isInterrupted) await this.#crashAndReturn(this.#oneOf([1, id]), "own", () => this.#pause(7000));
  }

  async #die(kafka: Kafka): Promise<void> {
    const id = this.#oneOf(this.#brokers.filter((each) => !voters.includes(each)));
    this.#crash(id);
    this.#brokers = this.#brokers.filter((each) => each !== id);
    if (this.#director.random.integer(2) === 0) await kafka.admin().cluster.unregister(id);
    await this.#untilHealed(id);
  }

  async #crashAndReturn(id: number, disk: "own" | "empty", away: () => Promise<void>): Promise<void> {
    this.#crash(id);
    await away();
    if (disk === "empty") this.#cluster.loseDisk(id);
    await this.#cluster.start([id]);
    await this.#until(`all voters fetch after the return of node ${id}`, () => this.#hasAllVoters());
  }

  /** Another program leaves less of the disk than the balancer tolerates. */
  async #fillUp(id: number): Promise<void> {
    const { files } = this.#simulation.world(simulatedHostName(id));
    const usableBytes = async () => (await files.space("/data")).usableBytes;
    const before = this.#replicasOn(id, archive.name);
    await files.replace("/ballast", Buffer.alloc((await usableBytes()) - Math.floor(0.145 * diskBytes)));
    await this.#until(`replicas leave the disk of broker ${id}`, () =>
      this.#moves.some((move) => move.reason === "disk-space" && !move.after.includes(id)),
    );
    await this.#untilQuiet(quietMs);
    assert(this.#replicasOn(id, archive.name) <= before, `${this.#event}: the full disk has got replicas`);
    assert((await usableBytes()) > 0.145 * diskBytes, `${this.#event}: the disk has no more room than before`);
    await files.remove("/ballast");
  }

  #crash(id: number): void {
    if (this.#director.random.integer(2) === 0) this.#cluster.kill(id);
    else this.#cluster.losePower(id);
  }

  async #check(kafka: Kafka): Promise<void> {
    const settings = [...this.#image.configurations.resources()]
      .filter(
        ({ resourceType, resourceName: name }) =>
          resourceType !== configResourceType.broker || this.#brokers.includes(Number(name)),
      )
      .flatMap(({ properties }) => [...properties.keys()]);
    assert.deepEqual(settings, [], "no throttle is left");
    for (const id of this.#brokers) assert(this.#replicasOn(id) > 0, `broker ${id} has replicas`);
    const all = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
    const count = (await kafka.admin().records.offsets(all, "latest")).reduce((sum, end) => sum + (end.offset ?? 0), 0);
    const log = await readUntil(kafka, topic, {}, ({ size }) => size === count);
    acknowledgedIsKept(this.#written.acknowledged, log, this.#written.sent);
    const ends = await kafka.admin().records.offsets(
      all.map((each) => ({ ...each, topic: archive.name })),
      "latest",
    );
    const expected = all.map(({ partition }) => archive.recordsOf(partition));
    assert.deepEqual(
      ends.map(({ offset }) => offset),
      expected,
    );
    const archived = await readUntil(kafka, archive.name, {}, ({ size }) => size === expected.reduce((a, b) => a + b));
    for (const [position, value] of archived) assert.equal(value.trim(), position);
  }

  /** The newest image of all running nodes. */
  get #image(): MetadataImage {
    const images = this.#brokers.flatMap((id) => this.#cluster.inspect(id)?.image ?? []);
    return images.reduce((a, b) => (a.provenance.lastContainedOffset >= b.provenance.lastContainedOffset ? a : b));
  }

  #partitions(name?: string): PartitionImage[] {
    const topics = [...this.#image.topics.byName.values()].filter((each) => name === undefined || each.name === name);
    return topics.flatMap((each) => [...each.partitions.values()]);
  }

  #replicasOn(id: number, name?: string): number {
    return this.#partitions(name).filter(({ replicas }) => replicas.includes(id)).length;
  }

  get #moves(): readonly PartitionMove[] {
    const clusterWide = this.#image.configurations.properties(configResourceType.broker, "");
    return parseBalancerMoveBatch(clusterWide.get(balancerBatchKey)).moves;
  }

  get #isWhole(): boolean {
    return this.#partitions().every(({ replicas, isr }) => replicas.length === 3 && isr.length === 3);
  }

  async #hasAllVoters(): Promise<boolean> {
    const { voters: described } = await this.#kafka.admin().cluster.quorum();
    const nowMs = this.#director.clock.nowMs();
    return described.filter(({ lastFetchTimestamp }) => nowMs - lastFetchTimestamp < 1000).length === voters.length;
  }

  #untilHealed(id: number): Promise<void> {
    return this.#until(`the replicas of broker ${id} are replaced`, () => this.#replicasOn(id) === 0);
  }

  #untilQuiet(forMs: number): Promise<void> {
    let movedMs = this.#simulation.nowMs;
    return this.#until("the moves end", () => {
      if (this.#moves.length > 0) movedMs = this.#simulation.nowMs;
      return this.#simulation.nowMs - movedMs > forMs;
    });
  }

  async #until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const startedMs = this.#simulation.nowMs;
    while (!(await holds())) {
      assert(this.#simulation.nowMs - startedMs < healMsMax, `${this.#event}: ${what}, but not in time`);
      await sleep(this.#director.clock, 200);
    }
  }

  #pause(msMax: number): Promise<void> {
    return sleep(this.#director.clock, this.#director.random.integer(msMax));
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#director.random.integer(items.length)] ?? assert.fail("there is nothing to choose");
  }
}
