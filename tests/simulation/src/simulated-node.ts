/**
 * The node under test on its simulated host, through all restarts: formatted once, then started, stopped, killed or
 * without power, and started again.
 *
 * Invariants: the host runs one process at a time; each process has its own buffer pool, which overwrites released
 * buffers; a node that has stopped, even by itself, holds no buffer; the next process finds the same cluster metadata
 * as the last one had.
 */
import { createNode, type KafkaNode, type NodeConfig } from "@samsa/broker";
import {
  formatSimulatedNode,
  simulatedClientPort,
  simulatedControllerPort,
  simulatedNodeConfig,
} from "@samsa/broker/simulated";
import { type BufferPool, createBufferPool } from "@samsa/env";
import type { Simulation } from "@samsa/env/simulated";
import type { MetadataImage } from "@samsa/metadata/image";
import { randomUuid } from "@samsa/protocol";
import {
  acknowledgedTopicsAreKept,
  everyPartitionIsServed,
  noBufferHeld,
  sameImageAfterRestart,
} from "./invariants.ts";
import type { PendingPromises } from "./pending.ts";

const nodeId = 1;
const pooledBytesMax = 1_048_576;

/** What happens to unsynced data in a power failure. */
export type UnsyncedDataOutcome = "random" | "lost" | "kept";

/** The topics as clients know them, to compare with the image after each start. */
export interface KnownTopics {
  readonly confirmed: ReadonlyMap<string, string | undefined>;
  readonly undecided: ReadonlySet<string>;
}

export interface SimulatedNodeOptions {
  readonly host: string;
  readonly directories: readonly string[];
  readonly pending: PendingPromises;
  /** Broker configuration, by Kafka's keys. */
  readonly settings?: Readonly<Record<string, string>>;
}

interface Life {
  readonly node: KafkaNode;
  readonly pool: BufferPool;
  stopped: boolean;
}

export class SimulatedNode {
  readonly host: string;
  readonly directories: readonly string[];
  knownTopics: KnownTopics = { confirmed: new Map(), undecided: new Set() };
  /** Whether the node has logged that it is stopping because of a fault. */
  isFailing = false;
  starts = 0;
  readonly #simulation: Simulation;
  readonly #pending: PendingPromises;
  readonly #settings: Readonly<Record<string, string>>;
  #life: Life | undefined;
  #isRunning = true;
  #lastImage: MetadataImage | undefined;

  constructor(simulation: Simulation, options: SimulatedNodeOptions) {
    this.#simulation = simulation;
    this.#settings = options.settings ?? {};
    this.host = options.host;
    this.directories = options.directories;
    this.#pending = options.pending;
  }

  get address(): { host: string; port: number } {
    return { host: this.host, port: simulatedClientPort };
  }

  get topicNames(): string[] {
    return Array.from(this.#life?.node.inspect()?.image.topics.byName.values() ?? [], ({ name }) => name);
  }

  get hasStopped(): boolean {
    return this.#life?.stopped === true;
  }

  /** Like `samsa storage format --standalone`. */
  async format(): Promise<void> {
    const world = this.#simulation.world(this.host);
    const clusterId = randomUuid(world.random.bytes(16));
    await formatSimulatedNode(world, this.#config, { clusterId, isStandalone: true });
  }

  get #config(): NodeConfig {
    const { host, directories } = this;
    const settings = this.#settings;
    return simulatedNodeConfig({
      nodeId,
      host,
      directories,
      settings,
      bootstrapServers: [{ host, port: simulatedControllerPort }],
    });
  }

  /**
   * Starts the node, in a new process if the last one has ended. Rejects if the node cannot start; never settles if the
   * process ends before that.
   */
  async start(): Promise<void> {
    if (!this.#isRunning) this.#simulation.restart(this.host);
    this.#isRunning = true;
    this.isFailing = false;
    this.starts++;
    const pool = createBufferPool({ bytesMax: pooledBytesMax, poison: true });
    const world = this.#simulation.world(this.host);
    const creating = createNode(world, this.#config, { pool });
    const node = await this.#pending.watch("createNode", creating, this.host);
    const life: Life = { node, pool, stopped: false };
    this.#life = life;
    void node.stopped.then(() => {
      life.stopped = true;
    });
    try {
      await this.#pending.watch("start of the node", node.start(), this.host);
    } catch (error) {
      noBufferHeld(pool, "after a failed start");
      throw error;
    }
    const view = node.inspect();
    if (view === undefined) throw new Error("a started node can be looked at");
    this.#checkImage(view.image);
    everyPartitionIsServed(view.image, view.partitions);
  }

  #checkImage(image: MetadataImage): void {
    const { confirmed, undecided } = this.knownTopics;
    if (this.#lastImage !== undefined) sameImageAfterRestart(this.#lastImage, image, undecided);
    acknowledgedTopicsAreKept(image, confirmed, undecided);
  }

  /** Stops the node cleanly; the process keeps running. */
  async stop(): Promise<void> {
    this.#rememberImage();
    if (this.#life === undefined) return;
    await this.#pending.watch("stop of the node", this.#life.node.stop(), this.host);
    noBufferHeld(this.#life.pool, "after a stop");
  }

  /** Starts a clean stop without waiting for it. */
  beginStop(): void {
    this.#rememberImage();
    if (this.#life !== undefined) void this.#pending.watch("stop of the node", this.#life.node.stop(), this.host);
  }

  kill(): void {
    this.#end();
    this.#simulation.kill(this.host);
  }

  crash(unsynced: UnsyncedDataOutcome): void {
    this.#end();
    this.#simulation.crash(this.host, { unsynced });
  }

  #rememberImage(): void {
    this.#lastImage = this.#life?.node.inspect()?.image ?? this.#lastImage;
  }

  /** A process that stopped itself must not hold any buffers either. Promises of an ended process never settle. */
  #end(): void {
    this.#rememberImage();
    if (this.#life?.stopped === true) noBufferHeld(this.#life.pool, "after the node had stopped");
    this.#life = undefined;
    this.#isRunning = false;
    this.#pending.forget(this.host);
  }
}
