/**
 * Up to three nodes for the benchmarks, each both broker and controller, in separate processes. Samsa formats the directories
 * for both kinds, so that both start with the same features.
 *
 * Invariant: all replicas of a created topic are in sync.
 */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { type BrokerKind, freePorts, type NodeSetup, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { Broker } from "./brokers.ts";
import { cpuSecondsOf } from "./cpu.ts";
import { fillLedPartitions, produceUntilAcknowledged } from "./raw-load.ts";

export const nodeIds: readonly number[] = [1, 2, 3];

const lookMs = 100;
/** Three JVMs that start at the same time on a busy machine need this long. */
const waitMsMax = 300_000;

/** By the address of their leader. */
export type PartitionsByLeader = ReadonlyMap<string, readonly number[]>;

/** The machine of a node, and its further settings. */
export interface NodePlacement {
  readonly host: string;
  /** Runs a command on that machine. */
  readonly commandPrefix: readonly string[];
  readonly properties: Readonly<Record<string, string>>;
}

const thisMachine: NodePlacement = { host: "127.0.0.1", commandPrefix: [], properties: {} };

interface Node {
  readonly setup: NodeSetup;
  readonly placement: NodePlacement;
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
    count: number = nodeIds.length,
    placements: readonly NodePlacement[] = [],
  ): Promise<NodeCluster> {
    const ids = nodeIds.slice(0, count);
    const ports = await freePorts(2 * nodeIds.length);
    const placementOf = (at: number): NodePlacement => placements[at % nodeIds.length] ?? thisMachine;
    const addressOf = (at: number) => `${placementOf(at).host}:${ports[at]}`;
    const voters = ids.map((id, at) => `${id}@${addressOf(nodeIds.length + at)}`).join();
    const setups = await Promise.all(
      ids.map(async (id, at) => {
        const properties = {
          "log.segment.delete.delay.ms": "100",
          "log.initial.task.delay.ms": "0",
          "node.id": String(id),
          "controller.quorum.voters": voters,
          listeners: `PLAINTEXT://${addressOf(at)},CONTROLLER://${addressOf(nodeIds.length + at)}`,
          "advertised.listeners": `PLAINTEXT://${addressOf(at)}`,
          ...placementOf(at).properties,
        };
        return { ...(await setUpNode({ formatBy: "samsa", properties })), bootstrap: addressOf(at) };
      }),
    );
    const started = setups.map(
      (setup, at): Node => ({ setup, placement: placementOf(at), broker: new Broker(kind, setup, placementOf(at)) }),
    );
    return new NodeCluster(kind, new Map(started.map((node, at) => [nodeIds[at] ?? 0, node])));
  }

  cpuSeconds(): number {
    return this.#sumOf((broker) => broker.cpuSeconds());
  }

  mainThreadCpuSeconds(): number {
    return this.#sumOf(({ pid }) => cpuSecondsOf(pid, pid));
  }

  residentMb(): number {
    return this.#sumOf((broker) => broker.memoryMb("VmRSS"));
  }

  #sumOf(part: (broker: Broker) => number): number {
    return Array.from(this.#nodes.values(), ({ broker }) => part(broker)).reduce((sum, each) => sum + each, 0);
  }

  /** Creates a topic with one partition on all nodes, led by `leader`. New nodes may not know each other yet. */
  async createTopic(name: string, leader: number): Promise<void> {
    const replicas = [leader, ...nodeIds.filter((id) => id !== leader)];
    await this.#create(name, [replicas]);
    await this.#untilInSync(name, leader);
  }

  /** Creates a topic whose partitions are on all nodes and have one record each. The nodes lead them in turn. */
  async createSpreadTopic(name: string, partitions: number): Promise<PartitionsByLeader> {
    const ids = [...this.#nodes.keys()];
    const assignments = Array.from({ length: partitions }, (_, index) =>
      ids.map((_, at) => ids[(index + at) % ids.length]!),
    );
    // A fenced broker would not become a leader.
    await this.#until("all brokers are ready", async () => {
      const { brokers } = await this.#kafka.admin().cluster.describe();
      return brokers.length === ids.length;
    });
    await this.#create(name, assignments);
    const leaders = Map.groupBy(
      assignments.keys(),
      (index) => this.#nodes.get(ids[index % ids.length]!)!.setup.bootstrap,
    );
    await Promise.all(Array.from(leaders, ([address, led]) => fillLedPartitions(address, name, led)));
    return leaders;
  }

  /** Resolves when its files are gone. */
  async removeTopic(name: string): Promise<void> {
    await this.deleteTopics([name]);
    const hasFiles = ({ setup }: Node): boolean =>
      readdirSync(setup.logDirectory).some((entry) => entry.startsWith(`${name}-`));
    await this.#until(`${name} is removed`, async () => ![...this.#nodes.values()].some(hasFiles));
  }

  async #create(name: string, assignments: number[][]): Promise<void> {
    const topic = { name, assignments, configs: { "min.insync.replicas": String(Math.min(2, this.#nodes.size)) } };
    await this.#until(`${name} is made`, async () => {
      const [created] = await this.#kafka.admin().topics.create([topic]);
      return created?.error === undefined || created.error.code === "TOPIC_ALREADY_EXISTS";
    });
  }

  async deleteTopics(names: readonly string[]): Promise<void> {
    await this.#kafka.admin().topics.delete(names);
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
    node.broker = new Broker(node.broker.kind, node.setup, node.placement);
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
