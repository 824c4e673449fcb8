/**
 * Three Connect workers share the tasks of a source and a sink. One after the other is killed, frozen, disconnected from
 * all brokers or from a single one, or stopped, and brokers restart. Meanwhile, the work of the source is rebalanced.
 *
 * Invariants: while a worker is away, all tasks continue at the others, and if it misses a single broker, those of the
 * others continue; each record arrives once and in order; in the end
 * each task has one worker, the shares are even, and the states say so.
 */
import assert from "node:assert";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { KafkaError } from "@samsa/client";
import type { Worker } from "@samsa/connect";
import { type Logger, silentLogger, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { stepClocks } from "../clock-steps.ts";
import { sleep, until } from "../cluster/node-faults.ts";
import { OutsideSystem, parts } from "./outside-system.ts";
import { SimulatedWorker } from "./simulated-worker.ts";

const eventsMax = 40_000_000;
const strikes = 3;
const sinkTasks = 2;
const sessionTimeoutMs = 4000;
/** After the session has ended: the other workers stop nothing, and start the tasks of the lost one. */
const movedMs = 6000;

/** The faults that no other worker notices, except that one is missing. */
const awayAlone: ReadonlySet<string> = new Set(["killed", "stopped", "frozen", "without brokers"]);

const settings = {
  "min.insync.replicas": "2",
  "offsets.topic.replication.factor": "3",
  "offsets.topic.num.partitions": "3",
  "transaction.state.log.replication.factor": "3",
  "transaction.state.log.min.isr": "2",
  "transaction.state.log.num.partitions": "3",
  "default.replication.factor": "3",
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "1000",
  "replica.lag.time.max.ms": "5000",
};

export interface ConnectResult {
  readonly seed: number;
  readonly hash: string;
  readonly faults: readonly string[];
  readonly virtualMs: number;
  readonly records: number;
}

/** Rejects with the invariant that is violated. */
export function runConnectScenario(seed: number, options: { readonly logger?: Logger } = {}): Promise<ConnectResult> {
  return new ConnectScenario(seed, options.logger ?? silentLogger).run();
}

class ConnectScenario {
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #cluster: SimulatedCluster;
  readonly #logger: Logger;
  readonly #system = new OutsideSystem();
  readonly #workers: readonly SimulatedWorker[];
  readonly #faults: string[] = [];
  #sourceTasks = parts.length;

  constructor(seed: number, logger: Logger) {
    this.#seed = seed;
    const loggerOf = (host: string): Logger => {
      const at = () => `${Math.floor(this.#simulation.nowMs)} ms, ${host}: `;
      const own: Logger = {
        debug: (message, fields) => logger.debug(at() + message, fields),
        info: (message, fields) => logger.info(at() + message, fields),
        warn: (message, fields) => logger.warn(at() + message, fields),
        error: (message, fields) => logger.error(at() + message, fields),
        child: () => own,
      };
      return own;
    };
    this.#logger = loggerOf("director");
    this.#simulation = createSimulation({
      seed,
      logger: (host) => (host.startsWith("worker-") ? loggerOf(host) : silentLogger),
    });
    this.#cluster = new SimulatedCluster(this.#simulation, { nodes: 3, settings });
    const options = { brokers: this.#cluster.bootstrapServers, sessionTimeoutMs, system: this.#system };
    this.#workers = [1, 2, 3].map(
      (number) => new SimulatedWorker(this.#simulation, { ...options, host: `worker-${number}` }),
    );
  }

  async run(): Promise<ConnectResult> {
    const simulation = this.#simulation;
    await simulation.settle(this.#run(), { eventsMax });
    assert.equal(await simulation.run({ eventsMax }), "idle", "every request ends: nothing happens after the stop");
    return {
      seed: this.#seed,
      hash: simulation.traceHash(),
      faults: this.#faults,
      virtualMs: Math.floor(simulation.nowMs),
      records: [...this.#system.written.values()].flat().length,
    };
  }

  get #director(): World {
    return this.#simulation.world("director");
  }

  #sleep(ms: number): Promise<void> {
    return sleep({ world: this.#director }, ms);
  }

  async #until(what: string, holds: () => boolean): Promise<void> {
    await until({ world: this.#director }, holds).catch(async () => {
      const workers = await Promise.all(this.#workers.map(({ worker }) => worker));
      const tasks = workers.map(({ group, names }) => names.map((name) => [name, group.tasksOf(name)]));
      const { read, written } = this.#system;
      const counts = [...read].map(([part, count]) => `${part}: ${count}, ${written.get(part)?.length} written`);
      assert.fail(`not within a minute: ${what}\n${JSON.stringify({ tasks, counts })}`);
    });
  }

  async #run(): Promise<void> {
    await this.#cluster.start();
    await Promise.all(this.#workers.map((worker) => worker.start()));
    await this.#configure();
    await this.#until("everything is copied", () => this.#system.written.size === parts.length);
    for (let count = 0; count < strikes; count++) {
      await this.#strike();
      await this.#sleep(this.#director.random.integer(3000));
    }
    this.#logger.info("peace");
    await this.#everyTaskHasOneWorker();
    this.#system.isOver = true;
    // A batch may still be on its way.
    await this.#sleep(2000);
    const total = [...this.#system.read.values()].reduce((sum, count) => sum + count, 0);
    await this.#until("everything is written", () => [...this.#system.written.values()].flat().length >= total);
    this.#system.check();
    for (const worker of this.#workers) await worker.close();
    await this.#cluster.stopAll();
  }

  /** Changes go to the leader, as the REST API forwards them. */
  async #leader(): Promise<Worker> {
    await this.#until("a leader is elected", () => this.#workers.some(({ isLeader }) => isLeader));
    const leader = this.#workers.find(({ isLeader }) => isLeader);
    assert(leader !== undefined);
    return leader.worker;
  }

  async #configure(): Promise<void> {
    await this.#divide();
    const leader = await this.#leader();
    await this.#until("the source works", () => leader.storage.statuses.topics("counts").length > 0);
    await leader.configure("copy", {
      ...{ "connector.class": "collector", topics: "counts", "tasks.max": String(sinkTasks) },
    });
  }

  /** The tasks of the source share its parts in another way, so that all earlier tasks must have ended. */
  async #divide(): Promise<void> {
    const leader = await this.#leader();
    const creation = { "topic.creation.default.partitions": "3", "topic.creation.default.replication.factor": "3" };
    const own = { "connector.class": "counter", topic: "counts", "tasks.max": String(this.#sourceTasks) };
    try {
      await leader.configure("counts", { ...own, ...creation });
    } catch (error) {
      if (!KafkaError.is(error)) throw error;
      this.#logger.info(`The change is tried again: ${error.message}`);
      // The leader does not know yet that it was replaced. A user tries again, too.
      await this.#sleep(500);
      await this.#divide();
    }
  }

  /** One worker or broker is away for longer than a session. */
  async #strike(): Promise<void> {
    const { random } = this.#director;
    const { network } = this.#simulation;
    const worker = this.#workers[random.integer(this.#workers.length)];
    const broker = this.#cluster.ids[random.integer(this.#cluster.ids.length)] ?? 1;
    assert(worker !== undefined);
    if (random.integer(3) === 0) stepClocks(this.#simulation, [worker.host, simulatedHostName(broker)], random);
    const faults: readonly (readonly [name: string, begin: () => void | Promise<void>, end: () => unknown])[] = [
      ["killed", () => worker.kill(), () => worker.start()],
      ["stopped", () => worker.close(), () => worker.start()],
      ["frozen", () => worker.freeze(), () => worker.thaw()],
      ["without brokers", () => network.isolate(worker.host), () => network.healAll()],
      [
        `without node ${broker}`,
        () => network.partition(worker.host, simulatedHostName(broker)),
        () => network.healAll(),
      ],
      ["at a broker that restarts", () => this.#cluster.kill(broker), () => this.#cluster.start([broker])],
    ];
    const [name = "", begin, end] = faults[random.integer(faults.length)] ?? [];
    const isDivided = awayAlone.has(name) && random.integer(2) === 0;
    this.#faults.push(isDivided ? `${name}, and the work is divided anew` : name);
    this.#logger.info(`${worker.host} is ${name}`);
    await begin?.();
    if (isDivided) {
      // Often fewer than before: then nobody but the leader fences the last ones.
      this.#sourceTasks = 1 + (random.integer(2) === 0 ? 0 : random.integer(parts.length));
      await this.#divide();
    }
    await this.#sleep(sessionTimeoutMs + movedMs);
    const before = new Map(this.#system.read);
    await this.#sleep(5000);
    const waiting = await this.#waitingParts(worker, broker);
    for (const [part, count] of before) {
      const isGrown = (this.#system.read.get(part) ?? 0) > count;
      assert(isGrown || waiting.includes(part), `the task of part ${part} continues while a worker is ${name}`);
    }
    await end?.();
  }

  /** The parts whose tasks may have to wait for this broker. A member of the group keeps its tasks meanwhile. */
  async #waitingParts(worker: SimulatedWorker, broker: number): Promise<readonly string[]> {
    // Leaders and coordinators take a while to move to other brokers.
    if (!this.#cluster.isRunning(broker)) return [...this.#system.read.keys()];
    if (!this.#faults.at(-1)?.startsWith("without node")) return [];
    const tasks = (await worker.worker).group.tasksOf("counts");
    return parts.filter((_, index) => tasks.includes(index % this.#sourceTasks));
  }

  async #everyTaskHasOneWorker(): Promise<void> {
    const workers = await Promise.all(this.#workers.map(({ worker }) => worker));
    const tasksOf = ({ group }: Worker): readonly string[] => [
      ...group.tasksOf("counts").map((task) => `counts ${task}`),
      ...group.tasksOf("copy").map((task) => `copy ${task}`),
    ];
    const isShared = (): boolean => {
      const shares = workers.map(tasksOf);
      const sizes = shares.map(({ length }) => length);
      const isEven = Math.max(...sizes) - Math.min(...sizes) <= 1;
      const all = this.#sourceTasks + sinkTasks;
      return isEven && shares.flat().length === all && new Set(shares.flat()).size === all;
    };
    const isReported = (): boolean =>
      workers.every((worker) =>
        workers.every(({ storage, group }) =>
          tasksOf(worker).every((name) => {
            const [connector = "", task] = name.split(" ");
            const status = storage.statuses.tasks(connector).get(Number(task));
            return (
              group.leader !== undefined &&
              status?.state === "RUNNING" &&
              status.workerId === worker.group.own?.workerId
            );
          }),
        ),
      );
    await this.#until("each task has one worker", () => isShared() && isReported());
  }
}
