/**
 * A `@samsa/streams` application on a cluster: its instances are killed, stopped and disconnected, their disks lose
 * state or return to an old copy, brokers restart, and messages are late.
 *
 * Invariants: with exactly-once every record counts once, in the outputs, the changelogs and the committed offsets;
 * with at-least-once none is lost. No instance stops by itself, and every request settles.
 */
import assert from "node:assert";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { type Logger, silentLogger, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { stepClocks } from "../clock-steps.ts";
import { sleep, until } from "../cluster/node-faults.ts";
import { compareWork, everythingIsDone, expectedWork, type Guarantee, writeEvents } from "./counted-work.ts";
import { partitionsOf } from "./counting-application.ts";
import { SimulatedInstance } from "./simulated-instance.ts";

const eventsMax = 40_000_000;
const strikes = 8;
const events = 200;
/** The time to complete everything after the last fault. */
const recoveryMsMax = 120_000;

const settings = {
  "min.insync.replicas": "2",
  "offsets.topic.replication.factor": "3",
  "offsets.topic.num.partitions": "2",
  "transaction.state.log.replication.factor": "3",
  "transaction.state.log.min.isr": "2",
  "transaction.state.log.num.partitions": "2",
  "default.replication.factor": "3",
  "group.streams.initial.rebalance.delay.ms": "0",
  "group.streams.assignment.interval.ms": "0",
  "group.streams.min.session.timeout.ms": "1000",
  "group.streams.session.timeout.ms": "4000",
  "group.streams.min.heartbeat.interval.ms": "100",
  "group.streams.heartbeat.interval.ms": "500",
  "replica.lag.time.max.ms": "5000",
};

export interface StreamsResult {
  readonly seed: number;
  readonly hash: string;
  readonly guarantee: string;
  readonly instances: number;
  readonly starts: number;
  readonly virtualMs: number;
  readonly events: number;
  readonly copies: number;
}

export interface StreamsScenarioOptions {
  readonly logger?: Logger;
  /** By default the instances set none. */
  readonly guarantee?: Guarantee;
}

/** Rejects with the invariant that is violated. */
export function runStreamsScenario(seed: number, options: StreamsScenarioOptions = {}): Promise<StreamsResult> {
  return new StreamsScenario(seed, options).run();
}

class StreamsScenario {
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #cluster: SimulatedCluster;
  readonly #guarantee: Guarantee;
  readonly #instances: SimulatedInstance[];
  readonly #logger: Logger;
  #copies = 0;

  constructor(seed: number, { logger = silentLogger, guarantee }: StreamsScenarioOptions) {
    this.#seed = seed;
    const loggerOf = (host: string): Logger =>
      withTime(logger, () => `${Math.floor(this.#simulation.nowMs)} ms, ${host}: `);
    this.#logger = loggerOf("director");
    this.#simulation = createSimulation({
      seed,
      logger: (host) => (host.startsWith("instance-") ? loggerOf(host) : silentLogger),
    });
    this.#cluster = new SimulatedCluster(this.#simulation, { nodes: 3, settings });
    const { random } = this.#director;
    this.#guarantee = guarantee ?? "exactly-once";
    const simulation = this.#simulation;
    const hasDefaultInterval = random.integer(3) === 1;
    const otherIntervalMs = 100 + random.integer(1500);
    const interval = hasDefaultInterval ? {} : { commitIntervalMs: otherIntervalMs };
    const brokers = this.#cluster.bootstrapServers;
    this.#instances = Array.from(
      { length: 2 + random.integer(2) },
      (_, index) =>
        new SimulatedInstance(simulation, { host: `instance-${index + 1}`, brokers, guarantee, ...interval }),
    );
  }

  async run(): Promise<StreamsResult> {
    const simulation = this.#simulation;
    await simulation.settle(this.#run(), { eventsMax });
    assert.equal(await simulation.run({ eventsMax }), "idle", "every request ends: nothing happens after the stop");
    return {
      seed: this.#seed,
      hash: simulation.traceHash(),
      guarantee: this.#guarantee,
      instances: this.#instances.length,
      starts: this.#instances.reduce((sum, { starts }) => sum + starts, 0),
      virtualMs: Math.floor(simulation.nowMs),
      events,
      copies: this.#copies,
    };
  }

  get #director(): World {
    return this.#simulation.world("director");
  }

  #sleep(ms: number): Promise<void> {
    return sleep({ world: this.#director }, ms);
  }

  #client(host: string): Kafka {
    const world = this.#simulation.world(host);
    return new Kafka({
      brokers: this.#cluster.bootstrapServers,
      world,
      requestTimeoutMs: 3000,
      connectTimeoutMs: 1000,
      timeoutMs: 120_000,
    });
  }

  async #run(): Promise<void> {
    await this.#cluster.start();
    const kafka = this.#client("administrator");
    const requested = Object.entries(partitionsOf).map(([name, partitions]) => ({
      name,
      partitions,
      replicationFactor: 3,
    }));
    for (const { error } of await kafka.admin().topics.create(requested)) assert.equal(error, undefined);
    for (const instance of this.#instances) instance.start();
    const writing = writeEvents(this.#client("producer"), this.#director, { events, pauseMsMax: 200 });
    await this.#strike();
    this.#logger.info("peace");
    await writing;
    this.#logger.info("everything is written");
    await until({ world: this.#director }, () => this.#cluster.isWhole);
    const expected = await expectedWork(kafka);
    await everythingIsDone(kafka, expected, recoveryMsMax);
    this.#logger.info("everything is done");
    for (const instance of this.#instances) await instance.close();
    this.#copies = await compareWork(kafka, expected, this.#guarantee);
    await this.#readWhileRestoring(expected.totals);
    await kafka.close();
    await this.#cluster.stopAll();
  }

  /** One instance restarts alone and without its disk. */
  async #readWhileRestoring(totals: ReadonlyMap<string, number>): Promise<void> {
    const [instance] = this.#instances;
    assert(instance !== undefined);
    // Until then, the group may still have members that were killed.
    await this.#sleep(2 * Number(settings["group.streams.session.timeout.ms"]));
    instance.disk.loseAll();
    instance.start();
    await instance.verifyQueries(totals);
    await instance.close();
  }

  async #strike(): Promise<void> {
    const { random } = this.#director;
    for (let count = 0; count < strikes; count++) {
      await this.#sleep(200 + random.integer(4000));
      await this.#one();
    }
  }

  async #one(): Promise<void> {
    const { random } = this.#director;
    const { network } = this.#simulation;
    const instance = this.#instances[random.integer(this.#instances.length)];
    const broker = this.#cluster.ids[random.integer(this.#cluster.ids.length)] ?? 1;
    assert(instance !== undefined);
    if (random.integer(3) === 0) stepClocks(this.#simulation, [instance.host, simulatedHostName(broker)], random);
    const kind = random.integer(9);
    this.#logger.info(`fate ${kind} of ${instance.host} or node ${broker}`);
    switch (kind) {
      case 0:
      case 1:
        instance.kill();
        if (random.integer(3) === 0) instance.disk.loseSome(this.#director);
        if (random.integer(3) === 0) instance.disk.goBack(this.#director);
        await this.#sleep(random.integer(8000));
        return instance.start();
      case 2:
        await instance.close();
        await this.#sleep(random.integer(3000));
        return instance.start();
      case 3:
        this.#cluster.kill(broker);
        await this.#sleep(random.integer(8000));
        return this.#cluster.start([broker]);
      case 4:
        await this.#cluster.stop(broker);
        return this.#cluster.start([broker]);
      case 5:
        for (const id of random.integer(2) === 0 ? this.#cluster.ids : [broker])
          network.partition(instance.host, simulatedHostName(id));
        await this.#sleep(random.integer(10_000));
        return network.healAll();
      case 6:
        return instance.hang();
      case 7:
        // Like a processing step that takes longer than the session timeout.
        this.#simulation.freeze(instance.host);
        await this.#sleep(random.integer(8000));
        return this.#simulation.thaw(instance.host);
      default: {
        const normal = { ...network.conditions };
        Object.assign(network.conditions, { latencyUs: { min: 20_000, max: 300_000 }, splitProbability: 0.2 });
        await this.#sleep(random.integer(5000));
        Object.assign(network.conditions, normal);
      }
    }
  }
}

/** Puts the current result of `prefix` before each line. */
function withTime(logger: Logger, prefix: () => string): Logger {
  const prefixed: Logger = {
    debug() {},
    info: (message, fields) => logger.info(prefix() + message, fields),
    warn: (message, fields) => logger.warn(prefix() + message, fields),
    error: (message, fields) => logger.error(prefix() + message, fields),
    child: () => prefixed,
  };
  return prefixed;
}
