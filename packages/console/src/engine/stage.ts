/**
 * The tools of a chapter: the simulation and its cluster, clients on their own hosts, and explanations for the user.
 */

import { SimulatedCluster, type SimulatedClusterOptions } from "@samsa/broker/simulated";
import { Kafka, type KafkaOptions } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import type { EventExplanation } from "./frame.ts";

/** The network latency is long enough to watch the messages. */
const latencyUs = { min: 40_000, max: 60_000 };
const lookAgainMs = 5;

export class SimulationEnvironment {
  readonly simulation: Simulation;
  readonly cluster: SimulatedCluster;
  readonly done = new Set<string>();
  readonly outcomes: Record<string, string> = {};
  explanation: EventExplanation | undefined;
  explanationCount = 0;

  constructor(seed: number, options: SimulatedClusterOptions) {
    this.simulation = createSimulation({ seed });
    Object.assign(this.simulation.network.conditions, { latencyUs });
    this.cluster = new SimulatedCluster(this.simulation, options);
  }

  /** Creates a client on this host. The host is created on first use. */
  client(host: string, options: Partial<KafkaOptions> = {}): Kafka {
    return new Kafka({
      brokers: this.cluster.bootstrapServers,
      world: this.simulation.world(host),
      clientId: host,
      ...options,
    });
  }

  /** Waits in virtual time. */
  sleep(ms: number): Promise<void> {
    return sleep(this.simulation.world("stage").clock, ms);
  }

  /** Resolves when the condition holds. It is polled, so it must be cheap. */
  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.sleep(lookAgainMs);
  }

  explain(text: string, more: Omit<EventExplanation, "text"> = {}): void {
    this.explanation = { text, ...more };
    this.explanationCount++;
  }

  /** Explains what has just happened in the middle of an action. The page continues when the user tells it to. */
  async pause(text: string, more: Omit<EventExplanation, "text" | "isPause"> = {}): Promise<void> {
    this.explain(text, { ...more, isPause: true });
    // What happens next belongs to another frame.
    await this.sleep(1);
  }

  /** Marks a task as done. `outcome` is the name of the guess that was right, if the task asks for one. */
  finish(task: string, outcome?: string): void {
    this.done.add(task);
    if (outcome !== undefined) this.outcomes[task] = outcome;
  }
}
