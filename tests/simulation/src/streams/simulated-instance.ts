/** One instance of the application on its host, through all restarts. It must not stop by itself. */
import assert from "node:assert";
import type { World } from "@samsa/env";
import type { Simulation } from "@samsa/env/simulated";
import { type Application, KafkaError, StepError, type View } from "@samsa/streams";
import { runWithStateStorage } from "@samsa/streams/internals";
import { sleep } from "../cluster/node-faults.ts";
import type { Guarantee } from "./counted-work.ts";
import { applicationId, countingApplication, totalsStore } from "./counting-application.ts";
import { SimulatedDisk } from "./simulated-disk.ts";

export interface SimulatedInstanceOptions {
  readonly host: string;
  readonly brokers: readonly string[];
  readonly guarantee?: Guarantee | undefined;
  readonly commitIntervalMs?: number;
  /** Wraps the host's world. */
  readonly around?: (world: World) => World;
}

export class SimulatedInstance {
  readonly host: string;
  readonly disk: SimulatedDisk = new SimulatedDisk();
  starts = 0;
  readonly #simulation: Simulation;
  readonly #options: SimulatedInstanceOptions;
  #running: Promise<Application> | undefined;
  #isDead = false;
  /** Whether the next call will hang, or one hangs already, since the last start. */
  #hanging: "next" | "now" | undefined;
  /** The error with which the instance has stopped by itself. */
  #failure: { readonly error: unknown } | undefined;

  constructor(simulation: Simulation, options: SimulatedInstanceOptions) {
    this.#simulation = simulation;
    this.#options = options;
    this.host = options.host;
  }

  start(): void {
    if (this.#isDead) this.#simulation.restart(this.host);
    this.#isDead = false;
    this.starts++;
    this.#hanging = undefined;
    const { host, around = (world) => world, guarantee, ...options } = this.#options;
    const world = around(this.#simulation.world(host));
    const hangs = (): boolean => {
      if (this.#hanging !== "next") return false;
      this.#hanging = "now";
      return true;
    };
    const running = {
      ...options,
      ...(guarantee && { guarantee }),
      world,
      logger: world.logger,
      applicationId,
      requestTimeoutMs: 3000,
      connectTimeoutMs: 1000,
      startTimeoutMs: 60_000,
      rebalanceTimeoutMs: 10_000,
    };
    this.#running = runWithStateStorage(countingApplication(world, hangs), running, this.disk.storage(world));
    this.#running
      .then(({ ended }) => ended)
      .catch((error: unknown) => {
        // A supervisor restarts the instance, and the record is processed again.
        if (this.#hanging === "now" && error instanceof StepError) this.start();
        else this.#failure ??= { error };
      });
  }

  /** One of the next calls never settles. */
  hang(): void {
    this.#hanging ??= "next";
  }

  /**
   * Call this when no other instance is running, so that this one has all rows. Each query returns the last total, or
   * an error because the rows are still being restored. Resolves when all totals are available.
   */
  async verifyQueries(totals: ReadonlyMap<string, number>): Promise<void> {
    const application = await this.#running;
    assert(application !== undefined);
    const view: View<string, number> = { store: totalsStore };
    const rows = application.read(view);
    for (let isReady = false; !isReady;) {
      isReady = application.hasRows(view);
      for (const [word, total] of totals) {
        try {
          const found = (await rows.get(word)) ?? 0;
          assert(
            found >= total,
            `a row that is there is read: ${word} has ${found} of ${total} (${application.state})`,
          );
        } catch (error) {
          if (isReady || !KafkaError.is(error) || error.code !== "REBALANCE_IN_PROGRESS") throw error;
        }
      }
      await sleep({ world: this.#simulation.world(this.host) }, 1);
    }
  }

  kill(): void {
    this.#running = undefined;
    this.#isDead = true;
    this.#simulation.kill(this.host);
  }

  /** Rejects with the error if the application has stopped by itself. */
  async close(): Promise<void> {
    const application = await this.#running;
    await application?.close();
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}
