/** Diskless nodes with the same id on two hosts, which share a bucket. Each start has an empty disk. */
import { createNode, type KafkaNode } from "@samsa/broker";
import {
  formatSimulatedNode,
  simulatedClientPort,
  simulatedControllerPort,
  simulatedNodeConfig,
} from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { type DisklessDirectory, openDisklessDirectory } from "@samsa/diskless";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation, SimulatedBucket, type Simulation } from "@samsa/env/simulated";

export const hosts = ["one", "two"] as const;
type Host = (typeof hosts)[number];

const clusterId = "disklessdisklessdiskle";
const settings = {
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "500",
  "log.local.retention.bytes": "1",
  "log.retention.check.interval.ms": "500",
  "log.cleaner.backoff.ms": "1000",
  "group.initial.rebalance.delay.ms": "0",
  ...Object.fromEntries(
    ["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"].flatMap((topic) => [
      [`${topic}.num.partitions`, "1"],
      [`${topic}.replication.factor`, "1"],
    ]),
  ),
  "transaction.state.log.min.isr": "1",
  "share.coordinator.state.topic.min.isr": "1",
};

export interface RunningDisklessNode {
  readonly host: Host;
  readonly node: KafkaNode;
  readonly directory: DisklessDirectory;
}

export class DisklessNodes {
  readonly simulation: Simulation;
  readonly bucket: SimulatedBucket = new SimulatedBucket();
  readonly kafka: Kafka;

  constructor(seed: number) {
    this.simulation = createSimulation({ seed });
    const brokers = hosts.map((host) => `${host}:${simulatedClientPort}`);
    const world = this.simulation.world("client");
    this.kafka = new Kafka({ brokers, world, logger: silentLogger, timeoutMs: 120_000, requestTimeoutMs: 5000 });
  }

  sleep(delayMs: number): Promise<void> {
    return sleep(this.simulation.world("client").clock, delayMs);
  }

  /** Kills the host's process, and deletes its disk. */
  kill(host: Host): void {
    this.simulation.kill(host);
    this.simulation.files(host).empty();
    this.simulation.restart(host);
  }

  /** Starts an ordinary broker whose controller is the node on the first host. */
  async startOtherBroker(): Promise<void> {
    const world = this.simulation.world("other");
    const voters = [{ nodeId: 1, host: hosts[0], port: simulatedControllerPort }];
    const config = simulatedNodeConfig({ nodeId: 2, host: "other", roles: ["broker"], voters });
    await formatSimulatedNode(world, config, { clusterId });
    await (await createNode(world, config)).start();
  }

  /** Starts a node on the first host that is not diskless. */
  async startOrdinary(): Promise<KafkaNode> {
    const [host] = hosts;
    const world = this.simulation.world(host);
    const config = simulatedNodeConfig({
      nodeId: 1,
      host,
      voters: [{ nodeId: 1, host, port: simulatedControllerPort }],
    });
    await formatSimulatedNode(world, config, { clusterId });
    const node = await createNode(world, config);
    await node.start();
    return node;
  }

  async start(host: Host): Promise<RunningDisklessNode> {
    const own = this.simulation.world(host);
    const directory = await openDisklessDirectory(own, {
      ...{ store: this.bucket.from(own.clock), prefix: "", directory: "/data" },
      ...{ intervalMs: 100, checkpointObjects: 20, beforeFence: async () => {} },
    });
    const { world } = directory;
    const voters = [{ nodeId: 1, host, port: simulatedControllerPort }];
    const base = simulatedNodeConfig({ nodeId: 1, host, voters, settings });
    const config = {
      ...base,
      metadataLog: { ...base.metadataLog, idleIntervalMsMax: 0 },
      remoteStorage: { open: () => directory.store, prefix: "", topic: { partitions: 1 } },
    };
    if ((await world.files.status("/data/meta.properties")) === undefined)
      await formatSimulatedNode(world, config, { clusterId });
    const node = await createNode(world, config);
    await node.start();
    return { host, node, directory };
  }
}
