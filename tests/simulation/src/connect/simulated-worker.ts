/** One Connect worker on its host, through all restarts. */
import { type ConnectorPlugin, PluginRegistry, Worker } from "@samsa/connect";
import { ConfigurationRefused } from "@samsa/connect/connector";
import type { Simulation } from "@samsa/env/simulated";
import type { OutsideSystem } from "./outside-system.ts";

export interface SimulatedWorkerOptions {
  readonly host: string;
  readonly brokers: readonly string[];
  readonly sessionTimeoutMs: number;
  readonly system: OutsideSystem;
  /** Of the worker's topics; 3 by default. */
  readonly replicationFactor?: number;
  /** Besides those of the system. */
  readonly plugins?: readonly ConnectorPlugin[];
}

export class SimulatedWorker {
  readonly host: string;
  readonly #simulation: Simulation;
  readonly #options: SimulatedWorkerOptions;
  #running: Promise<Worker> | undefined;
  #worker: Worker | undefined;
  #isDead = false;
  #isFrozen = false;

  constructor(simulation: Simulation, options: SimulatedWorkerOptions) {
    this.#simulation = simulation;
    this.#options = options;
    this.host = options.host;
  }

  /** Resolves when the worker has joined its group. Brokers may be away at the moment. */
  start(): Promise<Worker> {
    if (this.#isDead) this.#simulation.restart(this.host);
    this.#isDead = false;
    this.#running = this.#start();
    return this.#running;
  }

  async #start(): Promise<Worker> {
    const { host, brokers, sessionTimeoutMs, system, replicationFactor = 3 } = this.#options;
    const topic = (name: string) => ({ name, partitions: 1, replicationFactor });
    const plugins = Object.entries({ counter: system.source, collector: system.sink }).map(([name, connector]) => ({
      ...{ name, type: connector.type, version: "1", replaces: [] },
      load: async () => connector,
    }));
    const none = async (): Promise<never> => {
      throw new ConfigurationRefused("There is nothing else here.");
    };
    const worker = new Worker({
      connection: { brokers, requestTimeoutMs: 3000, connectTimeoutMs: 1000, timeoutMs: 120_000 },
      world: this.#simulation.world(host),
      plugins: new PluginRegistry([...plugins, ...(this.#options.plugins ?? [])], "1"),
      secrets: { env: () => undefined, file: async () => undefined },
      defaults: {},
      groupId: "connect-cluster",
      topics: {
        configs: topic("connect-configs"),
        offsets: topic("connect-offsets"),
        statuses: topic("connect-status"),
      },
      sessionTimeoutMs,
      access: { allowedPath: none, allowedAddress: () => ({ host: "", port: 0 }), openObjectStore: none },
    });
    await worker.open();
    worker.join({ workerId: host, url: `http://${host}:8083` });
    this.#worker = worker;
    return worker;
  }

  /** A frozen worker sends no responses. */
  get isLeader(): boolean {
    return !this.#isFrozen && this.#worker?.group.leader === "self";
  }

  freeze(): void {
    this.#isFrozen = true;
    this.#simulation.freeze(this.host);
  }

  thaw(): void {
    this.#isFrozen = false;
    this.#simulation.thaw(this.host);
  }

  get worker(): Promise<Worker> {
    return this.#running ?? Promise.reject(new Error(`${this.host} is not running`));
  }

  kill(): void {
    this.#running = undefined;
    this.#worker = undefined;
    this.#isDead = true;
    this.#simulation.kill(this.host);
  }

  async close(): Promise<void> {
    this.#worker = undefined;
    await (await this.#running)?.close();
    this.#running = undefined;
  }
}
