/**
 * Three nodes for the benchmarks, each both broker and controller, in separate processes. Samsa formats the directories
 * for both kinds, so that both start with the same features.
 *
 * Invariant: all replicas of a created topic are in sync.
 */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { type BrokerKind, freePorts, type NodeSetup, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { Broker, type BrokerOptions, withoutSyncs } from "./brokers.ts";
import { produceUntilAcknowledged } from "./raw-load.ts";

export const nodeIds: readonly number[] = [1, 2, 3];

const lookMs = 100;
/** Three JVMs that start at the same time on a busy machine need this long. */
const waitMsMax = 300_000;

interface Node {
  readonly setup: NodeSetup;
  broker: Broker;
}

export class NodeCluster implements AsyncDisposable {
  readonly kind: BrokerKind;
  readonly bootstrap: string;
  readonly #kafka: Kafka;
  readonly #nodes: ReadonlyMap<number, Node>;

  private constructor(kind: BrokerKind, nodes: ReadonlyMap<number, Node>) {
    this.kind = kind;
    this.#nodes = nodes;
    this.bootstrap = Array.from(nodes.values(), ({ setup }) => setup.bootstrap).join();
    this.#kafka = new Kafka({ brokers: this.bootstrap });
  }

  static async start(
    kind: BrokerKind,
    settings: Readonly<Record<string, string>> = {},
    options: BrokerOptions = {},
  ): Promise<NodeCluster> {
    const ports = await freePorts(2 * nodeIds.length);
    const addressOf = (at: number) => `127.0.0.1:${ports[at]}`;
    const voters = nodeIds.map((id, at) => `${id}@${addressOf(nodeIds.length + at)}`).join();
    const setups = await Promise.all(
      nodeIds.map(async (id, at) => {
        const properties = {
          "log.segment.delete.delay.ms": "100",
          "log.initial.task.delay.ms": "0",
          "node.id": String(id),
          "controller.quorum.voters": voters,
          listeners: `PLAINTEXT://${addressOf(at)},CONTROLLER://${addressOf(nodeIds.length + at)}`,
          "advertised.listeners": `PLAINTEXT://${addressOf(at)}`,
          // Replicas on one machine stand in for those on three.
          ...withoutSyncs,
          ...settings,
        };
        return { ...(await setUpNode({ formatBy: "samsa", properties })), bootstrap: addressOf(at) };
      }),
    );
    const started = setups.map((setup): Node => ({ setup, broker: new Broker(kind, setup, options) }));
    const cluster = new NodeCluster(kind, new Map(started.map((node, at) => [nodeIds[at] ?? 0, node])));
    // A topic whose first replica is still fenced gets another leader, and keeps it for minutes.
    await cluster.#until("all nodes serve clients", async () => {
      const { brokers } = await cluster.#kafka.admin().cluster.describe();
      return brokers.length === nodeIds.length;
    });
    return cluster;
  }

  get brokers(): Broker[] {
    return Array.from(this.#nodes.values(), ({ broker }) => broker);
  }

  cpuSeconds(): number {
    return this.#sumOf((broker) => broker.cpuSeconds());
  }

  residentMb(): number {
    return this.#sumOf((broker) => broker.memoryMb("VmRSS"));
  }

  #sumOf(part: (broker: Broker) => number): number {
    return this.brokers.map(part).reduce((sum, each) => sum + each, 0);
  }

  /** Creates a topic with one partition on all nodes, led by `leader`. */
  async createTopic(name: string, leader: number): Promise<void> {
    const replicas = [leader, ...nodeIds.filter((id) => id !== leader)];
    await this.#create(name, [replicas]);
    await this.#untilInSync(name, leader);
  }

  /** Resolves when their files are gone. */
  async removeTopics(names: readonly string[]): Promise<void> {
    await this.#kafka.admin().topics.delete(names);
    const hasFiles = ({ setup }: Node): boolean =>
      readdirSync(setup.logDirectory).some((entry) => names.some((name) => entry.startsWith(`${name}-`)));
    await this.#until(`${names.join()} are removed`, async () => ![...this.#nodes.values()].some(hasFiles));
  }

  async #create(name: string, assignments: number[][]): Promise<void> {
    const topic = { name, assignments, configs: { "min.insync.replicas": "2" } };
    await this.#until(`${name} is made`, async () => {
      const [created] = await this.#kafka.admin().topics.create([topic]);
      return created?.error === undefined || created.error.code === "TOPIC_ALREADY_EXISTS";
    });
  }

  /** Returns the node that leads the quorum, or one that does not. */
  async nodeThat(leadsQuorum: boolean): Promise<number> {
    const { leaderId } = await this.#kafka.admin().cluster.quorum();
    return leadsQuorum ? leaderId : (nodeIds.find((id) => id !== leaderId) ?? 0);
  }

  /** Kills the topic's leader and returns the seconds until another node acknowledges a record. */
  async killLeader(topic: string, id: number): Promise<number> {
    const node = this.#nodes.get(id);
    assert(node !== undefined);
    const others = Array.from(this.#nodes.values()).filter((each) => each !== node);
    await produceUntilAcknowledged(node.setup.bootstrap, topic, 0, () => {});
    const startedMs = performance.now();
    const killed = node.broker.kill();
    let isOver = false;
    const goOn = () => {
      assert(!isOver, "another node has taken the record");
      assert(performance.now() - startedMs < waitMsMax, `nobody took the place of node ${id}`);
    };
    await Promise.any(others.map(({ setup }) => produceUntilAcknowledged(setup.bootstrap, topic, 0, goOn)));
    const seconds = (performance.now() - startedMs) / 1000;
    isOver = true;
    await killed;
    return seconds;
  }

  /** Starts a killed node; resolves when its replica of the topic is in sync. */
  async startAgain(id: number, topic: string): Promise<void> {
    const node = this.#nodes.get(id);
    assert(node !== undefined);
    node.broker = new Broker(node.broker.kind, node.setup);
    await this.#untilInSync(topic);
  }

  async #untilInSync(name: string, leader?: number): Promise<void> {
    await this.#until(`${name} is in sync`, async () => {
      const [described] = await this.#kafka.admin().topics.describe([name]);
      const partition = described?.partitions?.[0];
      const isLed = leader === undefined || partition?.leader === leader;
      return isLed && partition?.inSyncReplicas.length === nodeIds.length;
    });
  }

  async #until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + waitMsMax;
    let lastError: unknown;
    while (performance.now() < deadlineMs) {
      for (const { broker } of this.#nodes.values()) broker.assertRuns();
      try {
        if (await isSo()) return;
      } catch (error) {
        lastError = error;
      }
      await sleep(lookMs);
    }
    throw new Error(`${what}: not within ${waitMsMax} ms`, { cause: lastError });
  }

  /** The last node would wait for the others if it was stopped cleanly. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#kafka.close();
    await Promise.all(Array.from(this.#nodes.values(), ({ broker }) => broker.kill()));
    for (const { setup } of this.#nodes.values()) removeSetup(setup);
  }
}
