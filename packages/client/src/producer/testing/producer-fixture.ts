/** Two brokers of the model and a client, in the simulated world. */
import { sleep } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { Kafka } from "../../kafka.ts";
import type { KafkaOptions } from "../../kafka-options.ts";
import { FakeCluster } from "./fake-cluster.ts";

export interface ProducerFixture {
  readonly cluster: FakeCluster;
  readonly kafka: Kafka;
  readonly simulation: Simulation;
  readonly network: Simulation["network"];
  readonly sleep: (ms: number) => Promise<void>;
  /** Returns how many milliseconds the work took. */
  readonly timed: (work: Promise<unknown>) => Promise<number>;
}

export async function withProducerFixture(
  play: (producerFixture: ProducerFixture) => Promise<void>,
  options: Partial<KafkaOptions> = {},
): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("producer");
  const { clock } = world;
  const timed = async (work: Promise<unknown>): Promise<number> => {
    const startedMs = clock.monotonicMs();
    await work;
    return clock.monotonicMs() - startedMs;
  };
  const playing = async (): Promise<void> => {
    const cluster = await FakeCluster.start(simulation, 2);
    const kafka = new Kafka({ brokers: cluster.bootstrap, world, ...options });
    await play({ cluster, kafka, simulation, network: simulation.network, sleep: (ms) => sleep(clock, ms), timed });
  };
  await simulation.settle(playing(), { eventsMax: 1_000_000 });
}
