/**
 * One run: a whole node and its clients in a simulated world, with every fault that the simulation supports, while the
 * invariants are checked. It runs in any JavaScript engine: nothing here or below uses Node's own APIs.
 *
 * Invariant: the seed determines everything; two runs of a seed have the same trace hash.
 */
import { createBufferPool, type Logger, type World } from "@samsa/env";
import { createSimulation, type FaultKind, type Simulation } from "@samsa/env/simulated";
import type { Compression } from "@samsa/protocol/records";
import { randomApiVersions } from "./apis.ts";
import { LogAuditor } from "./auditor.ts";
import { Client } from "./client.ts";
import { FaultSchedule } from "./fault-schedule.ts";
import { type ClientGate, openGate } from "./gate.ts";
import { everyFaultWasInjected, everythingIsRead, noBufferHeld, nothingLeftHanging } from "./invariants.ts";
import { PendingPromises } from "./pending.ts";
import { runIdempotentProducer, runPlainProducer } from "./producer.ts";
import { Reader } from "./reader.ts";
import { SimulatedNode } from "./simulated-node.ts";
import { TopicChurnClient } from "./topic-churn-client.ts";
import { Workload, type WorkloadCounts } from "./workload.ts";

const nodeHost = "node";
const clientHosts = ["producers", "readers"] as const;
const eventsMax = 5_000_000;
const clientPoolBytes = 4_194_304;
const clientTimeoutMs = 2000;

export interface ScenarioResult {
  readonly seed: number;
  /** The hash of all events. */
  readonly hash: string;
  /** How often each fault has occurred. */
  readonly counts: Readonly<Record<FaultKind, number>>;
  readonly workload: Readonly<WorkloadCounts>;
  readonly starts: number;
  readonly virtualMs: number;
}

export interface ScenarioOptions {
  /** Where the node's log lines go. */
  readonly logger?: Logger;
  /** The producers' codec. Worker threads validate some compressed batches, and die at random. */
  readonly compression?: Compression;
}

/** Rejects with the invariant that is violated. */
export async function runScenario(seed: number, options: ScenarioOptions = {}): Promise<ScenarioResult> {
  const scenario = new Scenario(seed, options);
  return scenario.run();
}

class Scenario {
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #pending = new PendingPromises();
  readonly #pool = createBufferPool({ bytesMax: clientPoolBytes, poison: true });
  readonly #clients: Client[] = [];
  readonly #workload: Workload;
  readonly #node: SimulatedNode;

  constructor(seed: number, options: ScenarioOptions) {
    this.#seed = seed;
    this.#simulation = createSimulation({ seed, logger: (host) => this.#loggerOf(host, options.logger) });
    const { random } = this.#director;
    this.#workload = new Workload(random, randomApiVersions(random), options.compression);
    const directories = random.integer(2) === 0 ? ["/data"] : ["/data", "/more-data"];
    this.#node = new SimulatedNode(this.#simulation, { host: nodeHost, directories, pending: this.#pending });
  }

  async run(): Promise<ScenarioResult> {
    const simulation = this.#simulation;
    const workload = this.#workload;
    const node = this.#node;
    await simulation.settle(this.#run(), { eventsMax });
    nothingLeftHanging(this.#pending, await simulation.run({ eventsMax }));
    noBufferHeld(this.#pool, "by the clients");
    everyFaultWasInjected(simulation.faultCounts);
    return {
      seed: this.#seed,
      hash: simulation.traceHash(),
      counts: { ...simulation.faultCounts },
      workload: { ...workload.counts },
      starts: node.starts,
      virtualMs: Math.floor(simulation.nowMs),
    };
  }

  /** The host that causes the faults and has none itself. */
  get #director(): World {
    return this.#simulation.world("director");
  }

  async #run(): Promise<void> {
    const simulation = this.#simulation;
    const workload = this.#workload;
    const node = this.#node;
    const auditor = new LogAuditor(workload, this.#client("readers", "auditor", openGate));
    const administrator = new TopicChurnClient(workload, this.#client("producers", "administrator"));
    const reader = new Reader(workload, this.#client("readers", "reader"));
    const rereader = new LogAuditor(workload, this.#client("readers", "rereader"));
    const sleep = (delayMs: number) =>
      new Promise<void>((resolve) => void this.#director.clock.setTimer(delayMs, resolve));
    const disturbances = new FaultSchedule({ simulation, node, workload, auditor, clientHosts, sleep });

    await node.format();
    await node.start();
    node.knownTopics = administrator;
    workload.gate.open();
    await administrator.createWorkloadTopics();
    const writing = Promise.all([
      runPlainProducer(workload, this.#client("producers", "plain")),
      runIdempotentProducer(workload, this.#client("producers", "idempotent-1")),
      runIdempotentProducer(workload, this.#client("producers", "idempotent-2")),
      administrator.run(),
    ]);
    const reading = Promise.all([reader.run(), rereader.rereadUntilEnd()]);
    // The first violated invariant ends the run.
    await Promise.race([writing, reading, this.#disturb(disturbances)]);
    workload.endOfWriting = true;
    await writing;
    workload.endOfReading = true;
    await reading;
    await this.#finish(disturbances, auditor, reader);
  }

  /** Runs every fault scenario once, in an order that the seed determines. */
  async #disturb(disturbances: FaultSchedule): Promise<void> {
    const left = [...disturbances.all];
    await disturbances.work({ min: 50, max: 300 });
    while (left.length > 0) {
      const [next] = left.splice(this.#workload.random.integer(left.length), 1);
      await next?.();
      await disturbances.work({ min: 5, max: 400 });
    }
    await disturbances.bringAboutTheRest();
  }

  /** Reads and checks everything again, before and after a clean restart. */
  async #finish(disturbances: FaultSchedule, auditor: LogAuditor, reader: Reader): Promise<void> {
    const node = this.#node;
    const workload = this.#workload;
    await auditor.audit();
    for (const ledger of workload.partitions) {
      everythingIsRead(ledger.name, reader.positionOf(ledger), ledger.acknowledgedEnd);
    }
    workload.gate.close();
    await node.stop();
    for (const ledger of workload.partitions) ledger.flushed();
    node.kill();
    await disturbances.bringUp();
    for (const client of this.#clients) await client.close();
    await node.stop();
  }

  #client(
    host: (typeof clientHosts)[number],
    name: string,
    gate: Pick<ClientGate, "pass"> = this.#workload.gate,
  ): Client {
    const pool = this.#pool;
    const pending = this.#pending;
    const { address } = this.#node;
    const world = this.#simulation.world(host);
    const client = new Client({ world, pool, address, name, gate, pending, timeoutMs: clientTimeoutMs });
    this.#clients.push(client);
    return client;
  }

  /** Detects from the node's log lines that it is stopping itself. */
  #loggerOf(host: string, lines: Logger | undefined): Logger {
    const note = (message: string): void => {
      if (host === nodeHost && message.startsWith("The node shuts down because of an error"))
        this.#node.isFailing = true;
    };
    const logger: Logger = {
      debug: (message, fields) => lines?.debug(message, fields),
      info: (message, fields) => lines?.info(message, fields),
      warn: (message, fields) => lines?.warn(message, fields),
      error(message, fields) {
        note(message);
        lines?.error(message, fields);
      },
      child: () => logger,
    };
    return logger;
  }
}
