/** Brokers compare their defaults for topics. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { SimulatedCluster } from "../simulated/index.ts";
import type { NodeConfig } from "./node-config.ts";

const ownSettings: Readonly<Record<number, readonly [string, string][]>> = {
  1: [["log.retention.hours", "2"]],
  2: [
    ["log.retention.ms", "7200000"],
    ["log.cleanup.policy", "compact"],
  ],
};

class DifferingCluster extends SimulatedCluster {
  protected override configOf(id: number): NodeConfig {
    const config = super.configOf(id);
    return {
      ...config,
      comparesDefaults: true,
      properties: new Map([...config.properties, ...(ownSettings[id] ?? [])]),
    };
  }
}

test("two brokers with different topic defaults both log the differing keys, after the start and after a dynamic change", async () => {
  const differences: string[] = [];
  const warn = (message: string): void =>
    void differences.push(...(/records: (.*)\. Give/.exec(message)?.slice(1) ?? []));
  const logger: Logger = { ...silentLogger, warn, child: () => logger };
  const simulation = createSimulation({ seed: 1, logger: () => logger });
  const cluster = new DifferingCluster(simulation, { nodes: 2 });
  const settle = <T>(promise: Promise<T>): Promise<T> => simulation.settle(promise, { eventsMax: 100_000 });
  const logged = async (): Promise<string[]> => {
    await simulation.run({ eventsMax: 100_000, forMs: 6000 });
    return differences.splice(0).sort();
  };
  await settle(cluster.start());
  assert.deepEqual(await logged(), [
    "cleanup.policy is compact on node 2 and delete on node 1",
    "cleanup.policy is delete on node 1 and compact on node 2",
  ]);
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: simulation.world("client") });
  const set = { "log.cleanup.policy": "delete", "log.retention.ms": "-1" };
  await settle(kafka.admin().configs.alter([{ type: "broker", name: "2", set }]));
  assert.deepEqual(await logged(), [
    "retention.ms is -1 on node 2 and 7200000 on node 1",
    "retention.ms is 7200000 on node 1 and -1 on node 2",
  ]);
  await settle(kafka.close());
  await settle(cluster.stopAll());
});
