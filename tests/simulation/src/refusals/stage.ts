/** A small cluster, clients whose links refuse requests, and the time limits that are checked for all of them. */
import assert from "node:assert";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, type KafkaOptions } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { type Logger, silentLogger, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { PendingPromises } from "../pending.ts";
import type { RefusableName } from "./refusable-apis.ts";
import { Refusals } from "./refusals.ts";
import { refusingWorld } from "./refusing-world.ts";

/** The time limit for work that no fault affects. */
const healthyMs = 1000;
/** The time limit for affected work after a fault: longer than a request timeout and the delay before the retry. */
const recoveryMs = 5000;
const eventsMax = 2_000_000;
/** The virtual time of one run. */
const runMsMax = 60_000;
const faultsShown = 8;
const lookupsPerSecondMax = 10;
/** A start or an outage causes several metadata requests at once. */
const lookupWindowMs = 2000;
const lookups: ReadonlySet<RefusableName> = new Set<RefusableName>(["METADATA", "FIND_COORDINATOR"]);
const login = { mechanism: "PLAIN", username: "somebody", password: "secret" } as const;

const settings = {
  "offsets.topic.num.partitions": "3",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "transaction.state.log.num.partitions": "3",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": "500",
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "100",
  "group.consumer.min.session.timeout.ms": "3000",
  "group.consumer.session.timeout.ms": "3000",
  "group.consumer.min.heartbeat.interval.ms": "100",
  "group.consumer.heartbeat.interval.ms": "300",
};

export class FaultInjectionCluster {
  readonly simulation: Simulation;
  readonly cluster: SimulatedCluster;
  readonly refusals: Refusals;
  readonly logger: Logger;
  /** Partition → host of its leader. */
  readonly leaders = new Map<string, string>();
  readonly #pending = new PendingPromises();
  /** The violated invariants. */
  readonly #faults: string[] = [];
  readonly #requestTimes = new Map<string, number[]>();

  constructor(seed: number, logger: Logger, more: Readonly<Record<string, string>> = {}) {
    this.logger = this.#withTime(logger, "director");
    this.simulation = createSimulation({
      seed,
      logger: (host) => (host.startsWith("node-") ? silentLogger : this.#withTime(logger, host)),
    });
    const roles = { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"] } as const;
    this.cluster = new SimulatedCluster(this.simulation, { nodes: roles, settings: { ...settings, ...more } });
    this.refusals = new Refusals(() => this.simulation.nowMs, this.logger);
  }

  /** Runs to the end. Rejects with all violated invariants. */
  async play(scenes: Promise<void>): Promise<void> {
    let isOver = false;
    const ended = scenes.then(
      () => {},
      (error: unknown) =>
        void this.#faults.push(error instanceof Error ? (error.stack ?? error.message) : String(error)),
    );
    void ended.then(() => {
      isOver = true;
    });
    const end = await this.simulation.run({ eventsMax, forMs: runMsMax, until: () => isOver });
    if (!isOver)
      this.#faults.push(
        `every promise settles: ${this.#pending.left.join(", ")} at ${Math.round(this.nowMs)} ms (${end}) not yet`,
      );
    else if (this.#faults.length === 0 && (await this.simulation.run({ eventsMax })) !== "idle")
      this.#faults.push("every request ends: something happens after the stop");
    this.#checkLookupRate();
    const more = this.#faults.length - faultsShown;
    const lines = [...this.#faults.slice(0, faultsShown), ...(more > 0 ? [`and ${more} more`] : [])];
    if (lines.length > 0) throw new Error(lines.join("\n        "));
  }

  /** Records a violation and continues, so that one run can show several. */
  holds(condition: boolean, fault: string): void {
    if (condition) return;
    this.logger.error(`FAULT: ${fault}`);
    this.#faults.push(fault);
  }

  /** For work that must complete without an error. Never rejects. */
  watch(what: string, work: Promise<unknown>): Promise<void> {
    return this.#pending.watch(what, work, "").then(
      () => {},
      (error: unknown) => this.holds(false, `${what} does not fail: ${error}`),
    );
  }

  get director(): World {
    return this.simulation.world("director");
  }

  get nowMs(): number {
    return this.simulation.nowMs;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.director.clock.setTimer(ms, resolve));
  }

  /** A client without any faults. */
  observer(host = "observer"): Kafka {
    return this.#kafka(this.simulation.world(host), {});
  }

  client(host: string, options: Partial<KafkaOptions> = {}): Kafka {
    return this.#kafka(this.refusingWorld(host), { sasl: login, ...options });
  }

  refusingWorld(host: string): World {
    const times: number[] = [];
    this.#requestTimes.set(host, times);
    const onRequest = (name: RefusableName): void => {
      this.logger.debug(`${host} asks ${name}`);
      if (lookups.has(name)) times.push(this.nowMs);
    };
    return refusingWorld(this.simulation.world(host), this.refusals, { host, isKnown: false, onRequest });
  }

  #kafka(world: World, options: Partial<KafkaOptions>): Kafka {
    const brokers = this.cluster.bootstrapServers;
    const { logger } = world;
    return new Kafka({
      brokers,
      world,
      logger,
      timeoutMs: 30_000,
      requestTimeoutMs: 2000,
      connectTimeoutMs: 1000,
      ...options,
    });
  }

  /** `topics`: name → number of partitions. */
  async createTopics(kafka: Kafka, topics: Readonly<Record<string, number>>): Promise<void> {
    const requested = Object.entries(topics).map(([name, partitions]) => ({ name, partitions, replicationFactor: 1 }));
    for (const { error } of await kafka.admin().topics.create(requested)) assert.equal(error, undefined);
    for (const name of Object.keys(topics)) {
      const { partitions } = await kafka.cluster.topic(name, new Deadline(this.director.clock, 10_000));
      for (const { partition, leader } of partitions)
        this.leaders.set(`${name}-${partition}`, simulatedHostName(leader));
    }
  }

  /** Checks the time limit, which is extended by faults of these items and of the brokers that lead the partitions. */
  inTime(what: string, items: readonly string[], fromMs: number, toMs = this.nowMs): void {
    const hosts = items.flatMap((item) => this.leaders.get(item) ?? []);
    const faultMs = this.refusals.lastFaultMs([...items, ...hosts], { fromMs: fromMs - recoveryMs, toMs });
    const allowedMs = Math.max(fromMs + healthyMs, (faultMs ?? Number.NEGATIVE_INFINITY) + recoveryMs);
    const fault = faultMs === undefined ? "nothing was wrong" : `its trouble was over at ${Math.round(faultMs)} ms`;
    this.holds(
      toMs <= allowedMs,
      `what is healthy goes on, and what was refused recovers: ${what} took from ${Math.round(fromMs)} to ${Math.round(toMs)} ms, and ${fault}`,
    );
  }

  /** Checks the number of metadata requests of each client. */
  #checkLookupRate(): void {
    for (const [host, times] of this.#requestTimes) {
      let most = 0;
      let from = 0;
      for (const [index, atMs] of times.entries()) {
        while (atMs - (times[from] ?? atMs) >= lookupWindowMs) from++;
        most = Math.max(most, index - from + 1);
      }
      const isFew = most <= (lookupsPerSecondMax * lookupWindowMs) / 1000;
      this.holds(isFew, `the cluster is not asked too often: by ${host} ${most} times in ${lookupWindowMs} ms`);
    }
  }

  #withTime(logger: Logger, host: string): Logger {
    const prefix = (): string => `${Math.floor(this.simulation.nowMs)} ms, ${host}: `;
    const prefixed: Logger = {
      debug: (message, fields) => logger.debug(prefix() + message, fields),
      info: (message, fields) => logger.info(prefix() + message, fields),
      warn: (message, fields) => logger.warn(prefix() + message, fields),
      error: (message, fields) => logger.error(prefix() + message, fields),
      child: () => prefixed,
    };
    return prefixed;
  }
}

export function hostsOf({ cluster }: FaultInjectionCluster): string[] {
  return cluster.ids.map(simulatedHostName);
}
