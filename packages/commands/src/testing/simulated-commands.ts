/** Runs commands against a simulated cluster, into which a test injects faults. */
import assert from "node:assert/strict";
import { setImmediate as nextTurn } from "node:timers/promises";
import { SimulatedCluster, type SimulatedClusterOptions, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import type { HealthFinding } from "@samsa/health";
import { commandLinePrefix } from "../calling/invocation.ts";
import { callCommand } from "./call-command.ts";

const stepMs = 100;
const retryMs = 2000;
const waitMsMax = 180_000;

type NodeConfig = ReturnType<SimulatedCluster["configOf"]>;

export interface SimulatedCommandsOptions extends SimulatedClusterOptions {
  /** 1 by default. */
  readonly seed?: number;
  /** Changes the configuration of a node. */
  readonly configure?: (config: NodeConfig) => NodeConfig;
}

export class SimulatedCommands extends SimulatedCluster {
  readonly kafka: Kafka;
  readonly #configure: SimulatedCommandsOptions["configure"];

  private constructor(options: SimulatedCommandsOptions) {
    super(createSimulation({ seed: options.seed ?? 1 }), options);
    this.#configure = options.configure;
    this.kafka = new Kafka({ brokers: this.bootstrapServers, world: this.#world, logger: silentLogger });
  }

  /** Starts the cluster and runs `work`. Commands also load modules, so real time passes between the simulation's steps. */
  static async run(
    options: SimulatedCommandsOptions,
    work: (cluster: SimulatedCommands) => Promise<void>,
  ): Promise<void> {
    const cluster = new SimulatedCommands(options);
    let isSettled = false;
    const done = cluster
      .start()
      .then(() => work(cluster))
      .finally(() => {
        isSettled = true;
      });
    done.catch(() => {});
    while (!isSettled) {
      await cluster.simulation.run({ forMs: stepMs, eventsMax: 1_000_000, until: () => isSettled });
      await nextTurn();
    }
    await done;
  }

  get #world() {
    return this.simulation.world("client");
  }

  protected override configOf(...parameters: Parameters<SimulatedCluster["configOf"]>): NodeConfig {
    const config = super.configOf(...parameters);
    return this.#configure?.(config) ?? config;
  }

  filesOf(id: number): ReturnType<Simulation["files"]> {
    return this.simulation.files(simulatedHostName(id));
  }

  pause(ms: number): Promise<void> {
    return sleep(this.#world.clock, ms);
  }

  async samsa(...args: string[]): Promise<{ code: number; output: string; stderr: string }> {
    const ended = await callCommand({ brokers: this.bootstrapServers.join(), world: this.#world }, args);
    return { ...ended, output: ended.output.toString() };
  }

  /** Runs the command of a finding as it is printed. */
  async follow({ command }: HealthFinding, ...more: string[]): Promise<void> {
    const words =
      command?.slice(commandLinePrefix().length + 1).split(" ") ?? assert.fail("the finding has no command");
    const { code, stderr } = await callCommand({ world: this.#world }, [...words, ...more]);
    assert.equal(code, 0, stderr);
  }

  /** Waits until `samsa health` reports exactly these codes, and checks its exit code. */
  async findings(...codes: string[]): Promise<[HealthFinding, ...HealthFinding[]]> {
    const endMs = this.#world.clock.monotonicMs() + waitMsMax;
    for (;;) {
      const { code, output, stderr } = await this.samsa("health", "--json");
      assert.notEqual(output, "", stderr);
      const { ok, findings } = JSON.parse(output) as { ok: boolean; findings: [HealthFinding, ...HealthFinding[]] };
      const isHealthy = findings.every(({ severity }) => severity === "notice");
      assert.deepEqual([ok, code], [isHealthy, isHealthy ? 0 : 1]);
      if (findings.map((finding) => finding.code).join() === codes.join()) return findings;
      assert(this.#world.clock.monotonicMs() < endMs, `expected [${codes}]: ${JSON.stringify(findings, null, 1)}`);
      await this.pause(retryMs);
    }
  }
}
