/**
 * A queue with ids, groups, priorities, delays, rates and pauses. Its workers are killed, stopped, frozen and cut off,
 * above all the scheduler's. Responses are lost or late, and the node restarts.
 *
 * Then all workers are killed, and after a while new ones finish the jobs.
 *
 * Invariants: those of `job-checks.ts`; no job stays running without its worker; all jobs end.
 */
import assert from "node:assert/strict";
import { Kafka, type Queue } from "@samsa/client";
import { type Logger, silentLogger, sleep, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { PendingPromises } from "../pending.ts";
import { errorsAfterAppend } from "../refusals/random-faults.ts";
import { Refusals } from "../refusals/refusals.ts";
import { refusingWorld } from "../refusals/refusing-world.ts";
import { SimulatedNode } from "../simulated-node.ts";
import { Adder, createHandler, pick, queueName } from "./job-application.ts";
import { jobChecks } from "./job-checks.ts";
import { JobHistory, type Limits, type Stall, type Task } from "./job-history.ts";

const nodeHost = "node";
const adderHosts = ["adder-a", "adder-b"];
const workerCount = 3;
const schedulerTopic = `${queueName}.scheduler`;
/** The manual promises that a job is no longer shown as running after 45 seconds. */
const silenceMs = 46_000;
const finishMsMax = 300_000;
const hourMs = 3_600_000;

const settings = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
  "group.initial.rebalance.delay.ms": "0",
};

export interface JobsResult {
  readonly limits: Limits;
  readonly adds: number;
  readonly runs: number;
  readonly cancelled: number;
  readonly dead: number;
  readonly virtualMs: number;
}

/** Rejects with the invariants that are violated. */
export function runJobsScenario(seed: number, options: { readonly logger?: Logger } = {}): Promise<JobsResult> {
  return new JobsScenario(seed, options.logger ?? silentLogger).run();
}

class JobsScenario {
  readonly #simulation: Simulation;
  readonly #logger: Logger;
  readonly #director: World;
  readonly #node: SimulatedNode;
  readonly #history = new JobHistory();
  readonly #limits: Limits;
  readonly #concurrency: number;
  /** The workers that no fault is busy with. */
  readonly #workers = new Map<string, Kafka>();
  readonly #refusals = new Map<string, Refusals>();
  readonly #operator: Kafka;
  readonly #queue: Queue<Task>;
  #startedWorkers = 0;
  #skippedMs = 0;
  #restarting: Promise<void> | undefined;

  constructor(seed: number, logger: Logger) {
    this.#simulation = createSimulation({ seed });
    this.#logger = logger;
    this.#director = this.#simulation.world("director");
    const pending = new PendingPromises();
    this.#node = new SimulatedNode(this.#simulation, { host: nodeHost, directories: ["/data"], pending, settings });
    this.#limits = {
      groupConcurrency: seed % 4 === 0 ? 2 : 1,
      ...(seed % 3 === 1 && { rate: { jobs: 5, perMs: 1000 } }),
      ...(seed % 3 === 2 && { groupRate: { jobs: 3, perMs: 1500 } }),
    };
    this.#concurrency = pick(this.#director.random, [2, 4, 10]);
    this.#operator = this.#connect("operator");
    this.#queue = this.#operator.queue<Task>(queueName);
  }

  async run(): Promise<JobsResult> {
    await this.#simulation.settle(this.#play(), { eventsMax: 5_000_000 });
    const failures: string[] = [];
    for (const check of jobChecks)
      try {
        check(this.#history, this.#limits);
      } catch (error) {
        failures.push(`${check.name}: ${(error as Error).message}`);
      }
    assert(failures.length === 0, failures.join("\n"));
    const { adds, runs, cancels, dead } = this.#history;
    return {
      limits: this.#limits,
      adds: adds.length,
      runs: runs.length,
      cancelled: cancels.filter(({ outcome }) => outcome === "will not start").length,
      dead: dead.size,
      virtualMs: Math.floor(this.#simulation.nowMs),
    };
  }

  async #play(): Promise<void> {
    await this.#node.format();
    await this.#node.start();
    let isOver = false;
    for (let count = 0; count < workerCount; count++) this.#startWorker();
    const adders = adderHosts.map((host) => new Adder(this.#simulation, host, this.#connect(host), this.#history));
    await Promise.all([...adders.map((adder) => adder.run(() => isOver)), this.#disturb().then(() => (isOver = true))]);
    for (const host of this.#workers.keys()) this.#kill(host);
    await this.#sleep(silenceMs);
    assert(!(await this.#readStates()).has("running"), "a job stays running without a worker");
    // After a day the scheduler deletes the records before its checkpoint.
    this.#skippedMs = pick(this.#director.random, [0, 25 * hourMs]);
    for (const host of [nodeHost, "operator"]) this.#simulation.skewClock(host, this.#skippedMs);
    for (const _ of [1, 2]) this.#startWorker();
    await this.#untilFinished();
    for (const { value } of await this.#queue.deadJobs({ jobsMax: 10_000 }))
      this.#history.dead.add((JSON.parse(String(value)) as Task).serial);
    const unfinished = (await this.#readStates()).intersection(new Set(["waiting", "delayed", "running"]));
    assert.deepEqual([...unfinished], [], "jobs are shown as unfinished");
  }

  async #untilFinished(): Promise<void> {
    const endMs = this.#simulation.nowMs + finishMsMax;
    // The counts of several topics are not from one moment.
    for (let emptyInARow = 0; emptyInARow < 2; await this.#sleep(5000)) {
      const { pending, delayed } = await this.#queue.counts();
      emptyInARow = pending + delayed === 0 ? emptyInARow + 1 : 0;
      assert(this.#simulation.nowMs < endMs, `${pending} pending and ${delayed} delayed jobs do not end`);
    }
  }

  async #readStates(): Promise<Set<string | undefined>> {
    const ids = new Set(this.#history.adds.flatMap(({ id }) => id ?? []));
    return new Set(await Promise.all(Array.from(ids, async (id) => (await this.#queue.get(id))?.state)));
  }

  /** The faults overlap, except for those of the node. */
  async #disturb(): Promise<void> {
    const { random } = this.#director;
    const faults = [
      () => this.#withWorker("is killed", (host) => this.#replace(host)),
      () => this.#withWorker("stops", (host, kafka) => this.#replace(host, kafka)),
      () => this.#withWorker("freezes", (host, kafka) => this.#stall(host, kafka, "freeze")),
      () => this.#withWorker("is cut off", (host, kafka) => this.#stall(host, kafka, "partition")),
      () => this.#spoilResponses(),
      () => this.#restartNode(),
    ].flatMap((fault) => [fault, fault]);
    faults.push(
      () => this.#pause(),
      () => this.#causeCheckpoint(),
    );
    const lasting: Promise<unknown>[] = [];
    await this.#sleep(6000);
    while (faults.length > 0) {
      await this.#sleep(random.integer(6000));
      const starts = this.#node.starts;
      lasting.push(Promise.resolve(faults.splice(random.integer(faults.length), 1)[0]?.()));
      await this.#restarting;
      if (this.#node.starts > starts) await this.#sleep(5000);
    }
    await Promise.all(lasting);
  }

  #restartNode(): void {
    const { random } = this.#director;
    const way = pick(random, ["stops", "is killed", "loses power"] as const);
    this.#log(`the node ${way}`);
    const stalls = [...this.#refusals.keys()].map((host) => this.#beginStall(host));
    this.#restarting = (async () => {
      if (way === "stops") await this.#node.stop();
      if (way === "loses power") this.#node.crash("random");
      else this.#node.kill();
      await this.#sleep(random.integer(1500));
      await this.#node.start();
      // A connection that only waits for a response does not notice a power failure.
      for (const stall of stalls) stall.toMs = this.#simulation.nowMs + (way === "loses power" ? 45_000 : 0);
    })();
  }

  /** Takes the scheduler's worker in two of three cases. */
  async #withWorker(what: string, fault: (host: string, kafka: Kafka) => Promise<void>): Promise<void> {
    const { random } = this.#director;
    const [group] = await this.#operator.admin().groups.describe([schedulerTopic]);
    const elected = group?.members?.find(({ partitions }) => partitions.length > 0)?.clientId ?? "";
    const isElected = this.#workers.has(elected) && random.integer(3) > 0;
    const host = isElected ? elected : [...this.#workers.keys()][random.integer(Math.max(1, this.#workers.size))];
    const kafka = this.#workers.get(host ?? "");
    if (host === undefined || kafka === undefined) return;
    this.#log(`${host}${host === elected ? ", the scheduler," : ""} ${what}`);
    this.#workers.delete(host);
    await fault(host, kafka);
  }

  /** With `kafka`, the worker first stops, and leaves its handlers little time. */
  async #replace(host: string, kafka?: Kafka): Promise<void> {
    if (kafka !== undefined) {
      const timeoutMs = pick(this.#director.random, [200, 10_000]);
      // The jobs that it hands over are no longer its own.
      if (timeoutMs < 1000) this.#beginStall(host);
      await kafka.close({ timeoutMs }).catch(() => {});
    }
    this.#kill(host);
    await this.#sleep(this.#director.random.integer(2000));
    this.#startWorker();
  }

  #kill(host: string): void {
    this.#simulation.kill(host);
    this.#workers.delete(host);
    this.#beginStall(host);
    for (const run of this.#history.runs)
      if (run.host === host && run.outcome === "running")
        Object.assign(run, { outcome: "killed", toMs: this.#simulation.nowMs });
  }

  /** The durations outlast nothing, the election's session, and a job's lock. */
  async #stall(host: string, kafka: Kafka, way: "freeze" | "partition"): Promise<void> {
    const simulation = this.#simulation;
    const stall = this.#beginStall(host);
    if (way === "freeze") simulation.freeze(host);
    else simulation.network.partition(host, nodeHost);
    await this.#sleep(pick(this.#director.random, [700, 2000, 14_000, 35_000]));
    if (way === "freeze") simulation.thaw(host);
    else simulation.network.heal(host, nodeHost);
    this.#log(`${host} continues`);
    stall.toMs = simulation.nowMs;
    this.#workers.set(host, kafka);
  }

  #beginStall(host: string): Stall {
    const stall = { host, fromMs: this.#simulation.nowMs, toMs: Number.POSITIVE_INFINITY };
    this.#history.stalls.push(stall);
    return stall;
  }

  /** The node handles the requests, but each client gets an error, a late response, or none. */
  #spoilResponses(): void {
    const { random } = this.#director;
    this.#log("responses are spoilt");
    for (const host of [...adderHosts, ...this.#workers.keys()]) {
      const refusals = this.#refusals.get(host) as Refusals;
      const error = pick(random, errorsAfterAppend);
      refusals.refuse({ apis: ["PRODUCE"], item: `${queueName}*`, error, forMs: 1000, times: 2, isAfterWork: true });
      refusals.endanger("PRODUCE", pick(random, ["lost", { lateMs: random.integer(1000) }] as const));
      refusals.endanger("FETCH", pick(random, ["lost", { lateMs: random.integer(1000) }] as const));
      this.#beginStall(host).toMs = this.#simulation.nowMs + 2000;
    }
  }

  async #pause(): Promise<void> {
    await this.#queue.pause();
    this.#log("the queue is paused");
    const fromMs = this.#simulation.nowMs;
    await this.#sleep(4000);
    this.#history.pauses.push({ fromMs, toMs: this.#simulation.nowMs });
    await this.#queue.resume();
  }

  /** Large jobs that never run make the scheduler's log long. */
  async #causeCheckpoint(): Promise<void> {
    const ballast = this.#operator.queue<string>(queueName);
    for (let count = 0; count < 6; count++) {
      await ballast.add("x".repeat(800_000), { id: "ballast", delayMs: hourMs });
      await ballast.cancel("ballast");
    }
  }

  #startWorker(): void {
    const host = `worker-${++this.#startedWorkers}`;
    const kafka = this.#connect(host);
    this.#simulation.skewClock(host, this.#skippedMs);
    this.#workers.set(host, kafka);
    void kafka.queue<Task>(queueName).work(createHandler(this.#simulation, host, this.#history), {
      ...this.#limits,
      concurrency: this.#concurrency,
      attempts: 3,
      backoffMs: 300,
      onDead: ({ value }) => void this.#history.reportedDead.add(Number(value?.serial)),
    });
  }

  #connect(host: string): Kafka {
    const refusals = new Refusals(() => this.#simulation.nowMs, silentLogger);
    this.#refusals.set(host, refusals);
    const world = refusingWorld(this.#simulation.world(host), refusals, { host, isKnown: false, onRequest() {} });
    return new Kafka({
      brokers: `${nodeHost}:${this.#node.address.port}`,
      clientId: host,
      world,
      logger: silentLogger,
    });
  }

  #log(message: string): void {
    this.#logger.info(`${Math.round(this.#simulation.nowMs)} ms: ${message}`);
  }

  #sleep(ms: number): Promise<void> {
    return sleep(this.#director.clock, ms);
  }
}
