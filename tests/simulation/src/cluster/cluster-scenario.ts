/**
 * A cluster with producers, transactions and a group, while nodes are killed, lose power and are disconnected, and
 * partitions are reassigned.
 *
 * The invariants are in `invariants/`, one file each. Two runs of a seed have the same trace hash.
 */
import assert from "node:assert";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { type Kafka, KafkaError } from "@samsa/client";
import { type Logger, silentLogger, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { noLeader } from "@samsa/metadata/image";
import { stepClocks } from "../clock-steps.ts";
import { PendingPromises } from "../pending.ts";
import {
  connect,
  read,
  readUntil,
  runTransactions,
  topic,
  transactionalTopic,
  type Written,
  write,
} from "./clients.ts";
import { acknowledgedIsKept } from "./invariants/acknowledged-is-kept.ts";
import { SeenRecords } from "./invariants/consumers-never-go-back.ts";
import { OneLeaderPerEpoch } from "./invariants/one-leader-per-epoch.ts";
import { type ReplicaContent, replicasAgree } from "./invariants/replicas-agree.ts";
import { type TransactionEnd, transactionsAreWhole } from "./invariants/transactions-are-whole.ts";
import { injectFault, shuffled, sleep, until } from "./node-faults.ts";
import { randomTopology, type Topology } from "./topology.ts";

const eventsMax = 40_000_000;
const strikes = 8;
const partitions = 3;
const looksEveryMs = 50;
/** How long the operator waits for a leader before an unclean election. */
const timeoutMs = 20_000;
/** The time to complete everything after the last fault. */
const recoveryMsMax = 120_000;
const clientHosts = ["producer-a", "producer-b", "producer-of-transactions", "reader-1", "reader-2"];
/** The largest error of the nodes' clocks at the start. */
const clockErrorMsMax = 20_000;

export interface ClusterResult {
  readonly seed: number;
  readonly hash: string;
  readonly controllers: number;
  readonly brokers: number;
  readonly virtualMs: number;
  readonly acknowledged: number;
  readonly refused: number;
  readonly read: number;
  readonly transactions: number;
  /** How often the operator had to start unclean elections. */
  readonly elections: number;
}

/** Rejects with the invariant that is violated. */
export function runClusterScenario(seed: number, options: { readonly logger?: Logger } = {}): Promise<ClusterResult> {
  return new ClusterScenario(seed, options.logger ?? silentLogger).run();
}

class ClusterScenario {
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #cluster: SimulatedCluster;
  readonly #topology: Topology;
  /** Whether every record is flushed before it is acknowledged. */
  readonly #isDurable: boolean;
  readonly #leaders = new OneLeaderPerEpoch();
  readonly #seen = new SeenRecords();
  readonly #transactions = new Map<string, TransactionEnd>();
  readonly #written: Written = { acknowledged: [], sent: new Set(), refused: 0 };
  readonly #pending = new PendingPromises();
  #lastTransaction = "";
  #elections = 0;
  #isWritten = false;
  #isOver = false;

  constructor(seed: number, logger: Logger) {
    this.#seed = seed;
    const named = (host: string): Logger => (host.startsWith("node-") ? logger.child(host) : silentLogger);
    this.#simulation = createSimulation({ seed, logger: named });
    const { random } = this.#director;
    this.#topology = randomTopology(random);
    this.#isDurable = random.integer(2) === 0;
    this.#cluster = new SimulatedCluster(this.#simulation, {
      nodes: this.#topology.nodes,
      rackOf,
      settings: this.#settings,
    });
    for (const id of this.#cluster.ids)
      this.#simulation.skewClock(simulatedHostName(id), random.integer(2 * clockErrorMsMax) - clockErrorMsMax);
  }

  async run(): Promise<ClusterResult> {
    const simulation = this.#simulation;
    await simulation.settle(this.#run(), { eventsMax });
    assert.deepEqual(this.#pending.left, [], "every request ends");
    assert.equal(await simulation.run({ eventsMax }), "idle", "every request ends: nothing happens after the stop");
    return {
      seed: this.#seed,
      hash: simulation.traceHash(),
      controllers: this.#topology.controllers,
      brokers: this.#topology.brokers,
      virtualMs: Math.floor(simulation.nowMs),
      acknowledged: this.#written.acknowledged.length,
      refused: this.#written.refused,
      read: this.#seen.size,
      transactions: this.#transactions.size,
      elections: this.#elections,
    };
  }

  /** With these settings, a power failure of one node loses no acknowledged record. */
  get #settings(): Readonly<Record<string, string>> {
    const replicas = String(this.#topology.replicas);
    const inSync = String(Math.ceil(this.#topology.replicas / 2));
    return {
      "min.insync.replicas": inSync,
      "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
      "offsets.topic.replication.factor": replicas,
      "offsets.topic.num.partitions": "2",
      "transaction.state.log.replication.factor": replicas,
      "transaction.state.log.min.isr": inSync,
      "transaction.state.log.num.partitions": "2",
      "group.initial.rebalance.delay.ms": "0",
      "group.consumer.min.session.timeout.ms": "1000",
      "group.consumer.session.timeout.ms": "6000",
      "group.consumer.min.heartbeat.interval.ms": "100",
      "group.consumer.heartbeat.interval.ms": "500",
      "replica.lag.time.max.ms": "5000",
      ...(this.#isDurable ? { "log.flush.interval.messages": "1" } : {}),
    };
  }

  get #director(): World {
    return this.#simulation.world("director");
  }

  #client(host: string): Kafka {
    return connect(this.#simulation.world(host), this.#cluster.bootstrapServers);
  }

  async #run(): Promise<void> {
    await this.#cluster.start();
    const admin = this.#client("administrator");
    const replicationFactor = this.#topology.replicas;
    for (const name of [topic, transactionalTopic]) {
      const [created] = await admin.admin().topics.create([{ name, partitions, replicationFactor }]);
      assert.equal(created?.error, undefined);
    }
    const watching = this.#watch();
    const producers = [this.#produce("a"), this.#produce("b"), this.#transact()];
    const protocol = this.#director.random.integer(2) === 0 ? "classic" : "consumer";
    const readers = ["reader-1", "reader-2"].map((host) => this.#consume(host, protocol));
    // They can fail long before they are awaited.
    for (const work of [watching, ...producers, ...readers]) work.catch(() => {});
    await this.#strike(admin);
    this.#isWritten = true;
    await this.#within("the producers", Promise.all(producers));
    await this.#within("the readers", Promise.all(readers), () => `they have not seen ${this.#unseen.slice(0, 5)}`);
    await until({ world: this.#director }, () => this.#cluster.isWhole);
    await this.#within("the comparison", this.#compare(admin));
    await admin.close();
    this.#isOver = true;
    await watching;
    await this.#cluster.stopAll();
  }

  /** Offsets of acknowledged records that no consumer has read yet. */
  get #unseen(): string[] {
    return this.#written.acknowledged.map(({ position }) => position).filter((position) => !this.#seen.has(position));
  }

  async #within(what: string, work: Promise<unknown>, state = (): string => ""): Promise<void> {
    let isDone = false;
    const settled = (): void => {
      isDone = true;
    };
    work.then(settled, settled);
    const startedMs = this.#simulation.nowMs;
    while (!isDone && this.#simulation.nowMs - startedMs < recoveryMsMax) await sleep({ world: this.#director }, 100);
    assert(isDone, `every request ends: ${what} took more than two minutes of peace; ${state()}`);
    await work;
  }

  async #produce(name: string): Promise<void> {
    const kafka = this.#client(`producer-${name}`);
    const world = this.#simulation.world(`producer-${name}`);
    const writing = write(kafka, { name, world, partitions, isOver: () => this.#isWritten }, this.#written);
    await this.#pending.watch(`writing of ${name}`, writing, name);
    await kafka.close();
  }

  async #transact(): Promise<void> {
    const host = "producer-of-transactions";
    const kafka = this.#client(host);
    const options = { world: this.#simulation.world(host), partitions, isOver: () => this.#isWritten };
    this.#lastTransaction = await this.#pending.watch(
      "transactions",
      runTransactions(kafka, options, this.#transactions),
      host,
    );
    await kafka.close();
  }

  async #consume(host: string, protocol: "classic" | "consumer"): Promise<void> {
    const kafka = this.#client(host);
    const isDone = () => this.#isWritten && this.#unseen.length === 0;
    const reading = read(kafka, { world: this.#simulation.world(host), protocol, isDone }, this.#seen);
    await this.#pending.watch(`reading of ${host}`, reading, host);
    await kafka.close();
  }

  async #strike(admin: Kafka): Promise<void> {
    const cluster = this.#cluster;
    const simulation = this.#simulation;
    const { conditions } = simulation.network;
    const normal = { ...conditions };
    await injectFault(
      {
        world: this.#director,
        nodes: cluster.ids,
        brokersAlone: this.#topology.brokersAlone,
        isDurable: this.#isDurable,
        awayMax: Math.floor((Math.min(this.#topology.controllers, this.#topology.replicas) - 1) / 2),
        kill: (id) => cluster.kill(id),
        losePower: (id) => cluster.losePower(id),
        loseDisk: (id) => cluster.loseDisk(id),
        copyDisk: (id) => simulation.files(simulatedHostName(id)).copy(),
        stop: (id) => cluster.stop(id),
        start: (id) => cluster.start([id]),
        cut: (from, to, oneWay) =>
          simulation.network.partition(simulatedHostName(from), simulatedHostName(to), { oneWay }),
        slow: () => Object.assign(conditions, slowNetwork),
        stepClocks: () =>
          stepClocks(simulation, [...cluster.ids.map(simulatedHostName), ...clientHosts], this.#director.random),
        heal: () => {
          simulation.network.healAll();
          Object.assign(conditions, normal);
        },
        isWhole: () => cluster.isWhole,
        electLeaders: () => this.#electLeaders(admin),
        reassign: () => this.#reassign(admin),
      },
      strikes,
    );
  }

  async #electLeaders(kafka: Kafka): Promise<void> {
    const isLed = (): boolean => {
      const images = this.#cluster.ids.flatMap((id) => this.#cluster.inspect(id)?.image.topics ?? []);
      const partitions = images
        .flatMap(({ byName }) => [...byName.values()])
        .flatMap((each) => [...each.partitions.values()]);
      return partitions.every(({ leader }) => leader !== noLeader);
    };
    const startedMs = this.#simulation.nowMs;
    while (!isLed() && this.#simulation.nowMs - startedMs < timeoutMs) await sleep({ world: this.#director }, 100);
    if (isLed()) return;
    this.#elections++;
    await kafka.admin().partitions.electLeaders(null, { election: "unclean" });
  }

  /** Gives each partition other replicas, or the same ones in another order, and then elects the preferred leaders. */
  async #reassign(kafka: Kafka): Promise<void> {
    const { brokerIds } = this.#cluster;
    const { random } = this.#director;
    const all = [topic, transactionalTopic].flatMap((name) =>
      Array.from({ length: partitions }, (_, partition) => {
        const replicas = shuffled(brokerIds, random).slice(0, this.#topology.replicas);
        return { topic: name, partition, replicas };
      }),
    );
    try {
      await kafka.admin().partitions.reassign(all);
      await sleep({ world: this.#director }, random.integer(3000));
      await kafka.admin().partitions.electLeaders(null);
    } catch (error) {
      // The controller may be unavailable for longer than the client's timeout.
      if (!KafkaError.is(error)) throw error;
    }
  }

  /** Checks all nodes periodically. */
  async #watch(): Promise<void> {
    while (!this.#isOver) {
      for (const id of this.#cluster.ids) {
        for (const { topic: name, partition, leaderEpoch, isLeader } of this.#cluster.inspect(id)?.partitions ?? [])
          if (isLeader) this.#leaders.seen(`${name}-${partition}`, leaderEpoch, id);
      }
      await sleep({ world: this.#director }, looksEveryMs);
    }
  }

  /** Reads everything once through the replicas in each broker's rack, which must agree. */
  async #compare(kafka: Kafka): Promise<void> {
    const all = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
    const ends = await kafka.admin().records.offsets(all, "latest");
    const count = ends.reduce((sum, end) => sum + (end.error === undefined ? end.offset : 0), 0);
    const logs: ReplicaContent[] = [];
    for (const nodeId of this.#cluster.brokerIds) {
      const records = await readUntil(kafka, topic, { rack: rackOf(nodeId) }, ({ size }) => size === count);
      logs.push({ nodeId, records });
    }
    replicasAgree(logs);
    const log = logs[0]?.records ?? new Map();
    acknowledgedIsKept(this.#written.acknowledged, log, this.#written.sent);
    this.#seen.compare(log);
    let lastSeen = 0;
    const committed = await readUntil(kafka, transactionalTopic, {}, (_, value) => {
      if (value.startsWith(`${this.#lastTransaction}/`)) lastSeen++;
      return lastSeen === partitions;
    });
    transactionsAreWhole(this.#transactions, [...committed.values()], partitions);
  }
}

function rackOf(id: number): string {
  return `rack-${id}`;
}

const slowNetwork = { latencyUs: { min: 20_000, max: 300_000 }, splitProbability: 0.2 };
