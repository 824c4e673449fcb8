/**
 * A whole cluster in one process: nodes on the hosts of one simulation, which can be stopped, killed and restarted.
 *
 * ```ts
 * const cluster = new SimulatedCluster(createSimulation({ seed: 1 }), { nodes: 3 });
 * await cluster.start();
 * ```
 *
 * Nothing happens unless the simulation runs: `simulation.settle(…)`.
 *
 * Invariants: one process runs on each host at a time; each has a buffer pool of its own that overwrites released
 * buffers; a node that has stopped holds no buffer.
 */
import assert from "node:assert";
import type { BufferPool, World } from "@samsa/env";
import { createBufferPool, type Simulation } from "@samsa/env/simulated";
import { randomUuid } from "@samsa/protocol";
import type { InitialVoter } from "@samsa/raft";
import type { NodeConfig, NodeRole } from "../configuration/node-config.ts";
import { createNode, type KafkaNode } from "../node/node.ts";
import type { NodeInspection } from "../node/node-view.ts";
import { formatSimulatedNode } from "./format-simulated-node.ts";
import { simulatedClientPort, simulatedControllerPort, simulatedNodeConfig } from "./simulated-node-config.ts";

const pooledBytesMax = 1_048_576;
const combined: readonly NodeRole[] = ["broker", "controller"];

export interface SimulatedClusterOptions {
  /** The number of combined nodes, or the roles of each node by its id. */
  readonly nodes: number | Readonly<Record<number, readonly NodeRole[]>>;
  /** The voters are in the log, so that a controller with an empty disk is not a voter until it has replaced its old one. */
  readonly isQuorumDynamic?: boolean;
  /** Returns the rack of a node. Nodes have none by default. */
  readonly rackOf?: (id: number) => string;
  /** Kafka configuration for all nodes. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Where all brokers copy tiered topics to. */
  readonly remoteStorage?: NodeConfig["remoteStorage"];
}

interface Life {
  readonly node: KafkaNode;
  readonly pool: BufferPool;
}

export class SimulatedCluster {
  readonly simulation: Simulation;
  readonly clusterId: string;
  readonly #options: SimulatedClusterOptions;
  readonly #roles: Map<number, readonly NodeRole[]>;
  readonly #voters: NodeConfig["quorumVoters"];
  /** Only of a dynamic quorum. */
  readonly #initialVoters: readonly InitialVoter[];
  /** Nodes whose first disk was replaced. */
  readonly #replaced = new Set<number>();
  readonly #lives = new Map<number, Life>();
  readonly #formatted = new Set<number>();
  /** Nodes whose last process has ended. */
  readonly #dead = new Set<number>();

  constructor(simulation: Simulation, options: SimulatedClusterOptions) {
    const { nodes } = options;
    const roles =
      typeof nodes === "number" ? Array.from({ length: nodes }, (_, at) => [at + 1, combined] as const) : [];
    this.simulation = simulation;
    this.#options = options;
    this.#roles = new Map(
      typeof nodes === "number" ? roles : Object.entries(nodes).map(([id, each]) => [Number(id), each]),
    );
    this.#voters = [...this.#roles]
      .filter(([, each]) => each.includes("controller"))
      .map(([nodeId]) => ({ nodeId, host: simulatedHostName(nodeId), port: simulatedControllerPort }));
    this.clusterId = randomUuid(simulation.world("cluster").random.bytes(16));
    this.#initialVoters = (options.isQuorumDynamic === true ? this.#voters : []).map(({ nodeId, ...address }) => ({
      nodeId,
      directoryId: randomUuid(simulation.world("cluster").random.bytes(16)),
      endpoints: [{ name: "CONTROLLER", ...address }],
    }));
  }

  get ids(): readonly number[] {
    return [...this.#roles.keys()];
  }

  get brokerIds(): readonly number[] {
    return this.ids.filter((id) => this.#roles.get(id)?.includes("broker"));
  }

  /** Each broker's `host:port`, for clients. */
  get bootstrapServers(): string[] {
    return this.brokerIds.map((id) => `${simulatedHostName(id)}:${simulatedClientPort}`);
  }

  /** Starts the given nodes, by default all that do not run. Resolves when all serve clients. */
  async start(ids: readonly number[] = this.ids.filter((id) => !this.#lives.has(id))): Promise<void> {
    await Promise.all(ids.map((id) => this.startNode(id)));
  }

  /** Starts a new node that the cluster does not know yet. */
  join(id: number, roles: readonly NodeRole[] = ["broker"]): Promise<void> {
    assert(!this.#roles.has(id), `node ${id} is new`);
    this.#roles.set(id, roles);
    return this.startNode(id);
  }

  /** `around` wraps the world of the node's host. */
  protected async startNode(id: number, around: (world: World) => World = (world) => world): Promise<void> {
    assert(!this.#lives.has(id), `node ${id} is not running`);
    if (this.#dead.delete(id)) this.simulation.restart(simulatedHostName(id));
    const world = around(this.simulation.world(simulatedHostName(id)));
    const config = this.configOf(id);
    const initialVoters = this.#replaced.has(id) ? [] : this.#initialVoters;
    if (!this.#formatted.has(id))
      await formatSimulatedNode(world, config, { clusterId: this.clusterId, initialVoters });
    this.#formatted.add(id);
    const pool = createBufferPool({ bytesMax: pooledBytesMax, regionBytes: 4 << 20, poison: true });
    const node = await createNode(world, config, { pool });
    this.#lives.set(id, { node, pool });
    await node.start();
  }

  /** Stops the node cleanly; its process still exists. */
  async stop(id: number): Promise<void> {
    const life = this.#lives.get(id);
    if (life === undefined) return;
    await life.node.stop();
    assert.strictEqual(life.pool.outstanding, 0, `node ${id} holds no buffer when it has stopped`);
    if (this.#lives.get(id) === life) this.#lives.delete(id);
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.#lives.keys()].map((id) => this.stop(id)));
  }

  kill(id: number): void {
    this.#lives.delete(id);
    if (this.#dead.has(id)) return;
    this.#dead.add(id);
    this.simulation.kill(simulatedHostName(id));
  }

  /** Unsynced data is lost, completely or in part. */
  losePower(id: number, options?: Parameters<Simulation["crash"]>[1]): void {
    this.#lives.delete(id);
    if (this.#dead.has(id)) return;
    this.#dead.add(id);
    this.simulation.crash(simulatedHostName(id), options);
  }

  /**
   * Replaces the disk of a node that was killed or has lost power with an empty one, which is formatted at the next
   * start.
   */
  loseDisk(id: number): void {
    assert(this.#dead.has(id), `node ${id} is not running`);
    this.simulation.files(simulatedHostName(id)).empty();
    this.#formatted.delete(id);
    this.#replaced.add(id);
  }

  isRunning(id: number): boolean {
    return this.#lives.has(id);
  }

  /** Undefined unless the node serves clients. */
  inspect(id: number): NodeInspection | undefined {
    return this.#lives.get(id)?.node.inspect();
  }

  /** The topics that are tables, as a running node sees them. */
  tablesOf(id: number): KafkaNode["tables"] {
    return this.nodeOf(id).tables;
  }

  nodeOf(id: number): KafkaNode {
    const life = this.#lives.get(id);
    assert(life !== undefined, `node ${id} is running`);
    return life.node;
  }

  /** Whether every replica of every partition is in sync, according to the nodes. */
  get isWhole(): boolean {
    return this.ids.every((id) => {
      const view = this.inspect(id);
      if (view === undefined) return false;
      for (const { partitions } of view.image.topics.byName.values())
        for (const { isr, replicas } of partitions.values()) if (isr.length < replicas.length) return false;
      return true;
    });
  }

  protected configOf(id: number, roles = this.#roles.get(id) ?? combined, host = simulatedHostName(id)): NodeConfig {
    const { rackOf, settings, remoteStorage } = this.#options;
    const config = simulatedNodeConfig({
      nodeId: id,
      host,
      roles,
      ...(this.#initialVoters.length > 0 ? { bootstrapServers: this.#voters } : { voters: this.#voters }),
      ...(rackOf === undefined ? {} : { rack: rackOf(id) }),
      ...(settings === undefined ? {} : { settings }),
    });
    return remoteStorage === undefined || !roles.includes("broker") ? config : { ...config, remoteStorage };
  }
}

export function simulatedHostName(id: number): string {
  return `node-${id}`;
}
