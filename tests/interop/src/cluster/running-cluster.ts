/**
 * Several nodes, each both broker and controller, that can be killed, stopped and restarted, also as the other kind of
 * broker.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import {
  type BrokerKind,
  brokerUnderTest,
  freePorts,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";

/** Longer timeouts for busy machines, where nodes would otherwise count as failed. */
export const longTimeoutSettings: Readonly<Record<string, string>> = {
  "controller.quorum.fetch.timeout.ms": "10000",
  "controller.quorum.election.timeout.ms": "5000",
  "controller.quorum.request.timeout.ms": "10000",
  "broker.session.timeout.ms": "30000",
};

const pollMs = 100;
const inSyncMsMax = 120_000;

interface Node {
  readonly setup: NodeSetup;
  broker: RunningBroker;
}

export interface ClusterOptions {
  readonly nodes: number;
  readonly kind?: BrokerKind;
  /** The nodes that run another broker than the one under test. */
  readonly kinds?: ReadonlyMap<number, BrokerKind>;
  readonly properties?: Readonly<Record<string, string>>;
  /** Properties that differ between nodes. */
  readonly propertiesOf?: (id: number) => Readonly<Record<string, string>>;
  /** The version of Apache Kafka. */
  readonly kafkaVersion?: string;
  /** Additional options of `storage format`. */
  readonly formatArgs?: readonly string[];
  readonly logLevel?: NodeSetup["logLevel"];
  /** The release that formats the nodes, and runs them until their first restart. */
  readonly samsaProgram?: string;
  /** The address at which clients reach the broker on that port, if there is a proxy. */
  readonly addressOf?: (port: number) => Promise<string>;
}

export class RunningCluster {
  readonly ids: readonly number[];
  readonly bootstrap: string;
  readonly #nodes: ReadonlyMap<number, Node>;

  private constructor(nodes: ReadonlyMap<number, Node>, bootstrap: string) {
    this.#nodes = nodes;
    this.ids = [...nodes.keys()];
    this.bootstrap = bootstrap;
  }

  /** Every internal topic has a replica on each of three nodes. */
  static async start(options: ClusterOptions): Promise<RunningCluster> {
    const { nodes: count, kind = brokerUnderTest, addressOf = async (port) => `127.0.0.1:${port}` } = options;
    const ids = Array.from({ length: count }, (_, index) => index + 1);
    const kindOf = (id: number) => options.kinds?.get(id) ?? kind;
    const ports = await freePorts(2 * count);
    const addresses = await Promise.all(ports.slice(0, count).map(addressOf));
    const controller = (index: number) => `127.0.0.1:${ports[count + index]}`;
    const replicas = String(Math.min(3, count));
    const setups: NodeSetup[] = [];
    for (const [index, id] of ids.entries()) {
      const properties = {
        "node.id": String(id),
        "controller.quorum.voters": ids.map((voter, at) => `${voter}@${controller(at)}`).join(),
        listeners: `PLAINTEXT://127.0.0.1:${ports[index]},CONTROLLER://${controller(index)}`,
        "advertised.listeners": `PLAINTEXT://${addresses[index]}`,
        "offsets.topic.num.partitions": "3",
        "offsets.topic.replication.factor": replicas,
        "transaction.state.log.num.partitions": "3",
        "transaction.state.log.replication.factor": replicas,
        "transaction.state.log.min.isr": String(Math.min(2, count)),
        "share.coordinator.state.topic.replication.factor": replicas,
        "min.insync.replicas": String(Math.min(2, count)),
        ...options.properties,
        ...options.propertiesOf?.(id),
      };
      const { formatArgs = [], logLevel = "info", kafkaVersion } = options;
      setups.push(
        await setUpNode({
          formatBy: kindOf(id),
          properties,
          formatArgs,
          logLevel,
          samsaProgram: options.samsaProgram,
          ...(kafkaVersion && { kafkaVersion }),
        }),
      );
    }
    const starts = setups.map((setup, at) => startBroker(kindOf(at + 1), setup));
    const brokers = await Promise.all(starts).catch(async (error) => {
      // The nodes that did start would keep the test's process alive.
      for (const start of await Promise.allSettled(starts)) if (start.status === "fulfilled") await start.value.kill();
      throw error;
    });
    const nodes = ids.map((id, at) => [id, { setup: setups[at], broker: brokers[at] } as Node] as const);
    return new RunningCluster(new Map(nodes), addresses.join());
  }

  #node(id: number): Node {
    const node = this.#nodes.get(id);
    assert(node !== undefined, `there is no node ${id}`);
    return node;
  }

  async kill(id: number): Promise<void> {
    await this.#node(id).broker.kill();
  }

  /** Stops the node cleanly: its partitions get new leaders first. */
  async stop(id: number): Promise<void> {
    await this.#node(id).broker.stop();
  }

  async start(id: number, kind: BrokerKind = brokerUnderTest, samsaProgram?: string): Promise<void> {
    const node = this.#node(id);
    node.broker = await startBroker(kind, { ...node.setup, samsaProgram });
  }

  /** Changes the node's server.properties; takes effect at its next start. */
  configure(id: number, change: (settings: ReadonlyMap<string, string>) => Readonly<Record<string, string>>): void {
    const { configFile } = this.#node(id).setup;
    const settings = new Map(
      readFileSync(configFile, "utf8")
        .split("\n")
        .filter((line) => line !== "")
        .map((line): [string, string] => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]),
    );
    const changed = new Map([...settings, ...Object.entries(change(settings))]);
    writeFileSync(configFile, Array.from(changed, ([key, value]) => `${key}=${value}\n`).join(""));
  }

  /** The node's output since its last start. */
  output(id: number): string {
    return this.#node(id).broker.daemon.output();
  }

  /** The node's data directory. */
  logDirectory(id: number): string {
    return this.#node(id).setup.logDirectory;
  }

  /** Resolves when every partition of the topics has all its replicas in sync. */
  async whenInSync(kafka: Kafka, topics: readonly string[]): Promise<void> {
    const endMs = Date.now() + inSyncMsMax;
    for (;;) {
      const described = await kafka.admin().topics.describe([...topics]);
      const partitions = described.flatMap((topic) => (topic.error === undefined ? topic.partitions : []));
      const behind = partitions.filter(({ replicas, inSyncReplicas }) => inSyncReplicas.length < replicas.length);
      if (partitions.length > 0 && behind.length === 0) return;
      assert(Date.now() < endMs, `not in sync within ${inSyncMsMax} ms: ${JSON.stringify(behind)}`);
      await sleep(pollMs);
    }
  }

  async close(): Promise<void> {
    // Killed, not stopped: during a clean stop the last node would wait for the others.
    await Promise.all(Array.from(this.#nodes.values(), ({ broker }) => broker.kill()));
    for (const { setup } of this.#nodes.values()) removeSetup(setup);
  }
}
