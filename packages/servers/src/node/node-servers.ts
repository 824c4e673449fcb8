/**
 * The servers of one node: starts them after the node, reports their state, and stops them before the node.
 *
 * Invariant: when `start` resolves, each required server accepts requests.
 */

import type { KafkaNode, NodeConfig } from "@samsa/broker";
import type { ServerDescription } from "@samsa/client/connections";
import { sleep } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { coreOfBroker, countNodes } from "@samsa/metadata/node-brokers";
import { consoleServer } from "../console/definition.ts";
import type { BrokerView, RemoteBrokerView } from "../cores/broker-view.ts";
import type { ServersOfNode } from "../cores/core-messages.ts";
import type { KnownCores } from "../cores/known-cores.ts";
import type { NodeChannel } from "../cores/node-channel.ts";
import { watchAllBrokers } from "../cores/watch-all-brokers.ts";
import { type ServerAddress, serverAddressKeys } from "../definition/define-server.ts";
import type { SiblingServerUrls } from "../definition/messages.ts";
import { serverDefinitions } from "../server-table.ts";
import { type TablesSettings, tablesServer } from "../tables-server/definition.ts";
import { familiesOfCore } from "../watching/metric-families.ts";
import type { MonitoringOptions } from "../watching/monitoring-server.ts";
import { ProcessMonitor } from "../watching/process-monitor.ts";
import { formatSamples } from "../watching/server-metrics.ts";
import { type MemoryPlan, planMemory } from "./memory-plan.ts";
import { type SiblingServers, type SidecarEnvironment, SidecarServer } from "./node-server.ts";
import { type PlannedServer, planServers } from "./server-plan.ts";

export interface SidecarServersOptions extends Pick<SidecarEnvironment, "world" | "config" | "log" | "howToSet"> {
  /** Names of servers, or `all`. */
  readonly requested: readonly string[];
  /** The folder for files of the servers. */
  readonly folder: string;
  /** For the first broker of a node that can have several cores. */
  readonly cores?: FurtherBrokersOfNode | undefined;
  /** For a further broker, which runs only the server that writes its tables. */
  readonly ofNode?: { readonly channel: NodeChannel; readonly siblingToken: string } | undefined;
}

export interface FurtherBrokersOfNode {
  /** The brokers that share the node's memory, with the first one. */
  readonly coreCount: number;
  /** Grows while the node starts. */
  readonly brokers: readonly RemoteBrokerView[];
  /** Undefined if the node has one broker. */
  readonly directory: KnownCores | undefined;
  shareServers(servers: ServersOfNode): void;
}

const siblingTokenBytes = 32;
/** The nodes of a new cluster start together, and the servers' topics should get replicas on all of them. */
const otherBrokers = { waitMsMax: 10_000, pollMs: 100 };

export class SidecarServers {
  /** The token by which the servers of one node know each other. */
  readonly siblingToken: string;
  readonly #memory: MemoryPlan;
  readonly #options: SidecarServersOptions;
  readonly #planned: readonly PlannedServer[];
  readonly #servers = new Map<string, SidecarServer>();
  #isReady = false;
  #isStopping = false;
  readonly #siblings: SiblingServers = {
    urlsOf: async (name) => {
      const channel = this.#options.ofNode?.channel;
      if (channel === undefined) return this.#servers.get(name)?.urlsForSiblings();
      await channel.whenServersHaveStarted();
      return channel.servers?.urls.get(name);
    },
    listening: () =>
      this.#options.ofNode?.channel.servers?.listening ??
      [...this.#servers].flatMap(([name, { isListening }]) => (isListening ? [name] : [])),
    listeningChanged: () => {
      for (const server of this.#servers.values()) server.sendListeningServers(this.#siblings.listening());
      if (this.#isReady) void this.#shareWithFurtherBrokers();
    },
  };

  /** Throws `StartError` for an invalid setting. */
  constructor(options: SidecarServersOptions) {
    this.#options = options;
    this.siblingToken = options.ofNode?.siblingToken ?? options.world.random.bytes(siblingTokenBytes).toString("hex");
    this.#planned = planServers(options.config, options.requested, options.folder);
    this.#memory = this.#planMemory();
    if (this.#memory.warning !== undefined) options.world.logger.warn(this.#memory.warning);
  }

  /** Counts the chosen servers, and the one that has started on demand. */
  #planMemory(onDemand?: string): MemoryPlan {
    const names = this.#planned
      .filter(({ definition, isRequired, isRequested }) => isRequired || isRequested || definition.name === onDemand)
      .map(({ definition }) => definition.name);
    const { config, cores } = this.#options;
    return planMemory(config.layers.fixed, names, { brokers: cores?.coreCount ?? 1 });
  }

  /** For the node's `World`. The node shares its memory with the servers. */
  get memoryScale(): number {
    return this.#memory.scale;
  }

  /**
   * Opens the console's port before the node starts, so that `/healthz` responds while the node waits for its quorum. If
   * that fails, `start` tries again and reports it. The caller must call `stop` if the node does not start.
   */
  async openHealthPort(node: KafkaNode): Promise<void> {
    this.#createServers(node);
    await this.#servers.get(consoleServer.name)?.attachIfPossible();
  }

  #createServers(node: KafkaNode): void {
    if (this.#servers.size > 0) return;
    const { world } = this.#options;
    const environment: SidecarEnvironment = {
      ...this.#options,
      world: { ...world, memoryScale: this.memoryScale },
      node,
      watched: this.watched(node),
      siblingToken: this.siblingToken,
      siblings: this.#siblings,
      otherCores: this.#options.cores?.directory ?? this.#options.ofNode?.channel.cores,
      furtherBrokers: this.#options.cores?.brokers ?? [],
    };
    this.#options.ofNode?.channel.serve(this.#viewOf(node), this.#siblings.listeningChanged);
    for (const planned of this.#planned)
      this.#servers.set(planned.definition.name, new SidecarServer(planned, environment));
  }

  /** Rejects with `StartError` if a required server cannot start; the caller must then call `stop`. */
  async start(node: KafkaNode): Promise<void> {
    this.#createServers(node);
    for (const { warning } of this.#planned) if (warning !== undefined) this.#options.world.logger.warn(warning);
    const servers = [...this.#servers.values()];
    for (const server of servers) await server.attach();
    if (this.#planned.some(({ definition, isRequired }) => isRequired && definition.actsAsNode))
      await this.#waitForBrokers(node);
    await Promise.all(servers.map((server) => server.startWithNode()));
    this.#warnOfMissing(node);
    this.#isReady = true;
    await this.#shareWithFurtherBrokers();
  }

  async #shareWithFurtherBrokers(): Promise<void> {
    const urls = new Map<string, SiblingServerUrls>();
    for (const name of tablesServer.uses ?? []) {
      const found = await this.#servers.get(name)?.urlsForSiblings();
      if (found !== undefined) urls.set(name, found);
    }
    this.#options.cores?.shareServers({ urls, listening: this.#siblings.listening() });
  }

  /** Warns at the start, and when the cluster gets its first table, which can be after this node has joined. */
  #warnOfMissing(node: KafkaNode): void {
    const { world, config, ofNode } = this.#options;
    if (!config.list("process.roles").includes("broker") || ofNode !== undefined) return;
    const warned = new Set([this.#memory.warning]);
    let hasTables = false;
    node.tables.follow((tables) => {
      if (hasTables) return;
      hasTables = tables.length > 0;
      const memory = hasTables ? this.#planMemory(tablesServer.name) : this.#memory;
      for (const warning of [...this.#missing(node), memory.warning]) {
        if (warning !== undefined && !warned.has(warning)) world.logger.warn(warning);
        warned.add(warning);
      }
    });
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    const servers = [...this.#servers.values()];
    await Promise.all(servers.map((server) => server.close()));
  }

  /** Also if no setting names it, as with `--all`. Undefined if the node writes no tables. */
  get tablesLocation(): string | undefined {
    const planned = this.#planned.find(({ definition }) => definition.name === tablesServer.name);
    return (planned?.settings as TablesSettings | undefined)?.place;
  }

  /** The configured address of the console, whose port has the health checks; undefined if it is disabled. */
  get healthAddress(): ServerAddress | undefined {
    return this.#planned.find(({ definition }) => definition.name === consoleServer.name)?.address;
  }

  /** The configured addresses of the servers without which the start fails. */
  get requiredAddresses(): readonly ServerAddress[] {
    return this.#planned.flatMap(({ isRequired, address }) => (isRequired && address.port > 0 ? [address] : []));
  }

  /** The URLs of the servers that listen, by name. */
  get urls(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#servers.values()].flatMap(({ urls }) => urls));
  }

  /** What the node needs to respond to clients, and to the servers of other nodes. */
  get forNode(): Pick<NodeConfig, "describeServers" | "requestServer"> {
    return {
      describeServers: () => this.describe(),
      requestServer: async ({ server, text }) => this.#servers.get(server)?.request(text),
    };
  }

  describe(): readonly ServerDescription[] {
    return this.#planned.flatMap(
      ({ definition: { name } }): readonly ServerDescription[] =>
        this.#servers.get(name)?.describe() ?? [{ name, state: "starting", url: null, requiresLogin: false }],
    );
  }

  /** Returns the node with the metrics and the readiness of its servers and of its further brokers. */
  watched(node: KafkaNode): MonitoringOptions["node"] {
    return watchAllBrokers(this.#withServers(node), this.#options.cores?.brokers ?? []);
  }

  /** What the node's process reads from this further broker. */
  #viewOf(node: KafkaNode): BrokerView {
    const watched = this.#withServers(node);
    const monitor = new ProcessMonitor();
    const brokerId = this.#options.config.number("node.id");
    const core = coreOfBroker(brokerId);
    // A removed broker runs until its node restarts, and the other brokers serve the node's clients meanwhile.
    const isRemoved = () => this.#isReady && node.inspect()?.image.cluster.brokers.has(brokerId) === false;
    return {
      async metrics(page) {
        const pieces = page === "node" ? watched.metrics(await monitor.look()) : watched.clientMetrics();
        return pieces && familiesOfCore(pieces, core);
      },
      reasonsAgainstReadiness: (options) => (isRemoved() ? [] : node.reasonsAgainstReadiness(options)),
      inspectAcquired: (groupId, topic) => node.inspectAcquired(groupId, topic),
      inspectSegments: (topic) => node.inspectSegments(topic),
      inspectStored: (topic) => node.inspectStored(topic),
    };
  }

  /** A server that restarts later does not make the node unready, because a load balancer would remove a working broker. */
  #withServers(node: KafkaNode): MonitoringOptions["node"] {
    const servers = this.#servers;
    async function* withServers(pieces: AsyncIterable<string>): AsyncIterable<string> {
      yield* pieces;
      for (const server of servers.values()) yield server.metrics ?? "";
      yield formatSamples((await Promise.all(Array.from(servers.values(), (server) => server.samples()))).flat());
    }
    return {
      metrics(metrics) {
        const pieces = node.metrics(metrics);
        return pieces && withServers(pieces);
      },
      clientMetrics: () => node.clientMetrics(),
      reasonsAgainstReadiness: (options) => {
        const reasons = node.reasonsAgainstReadiness(options);
        return reasons.length > 0 || this.#isReady ? reasons : ["The node's servers are starting."];
      },
    };
  }

  async #waitForBrokers(node: KafkaNode): Promise<void> {
    const { world, config } = this.#options;
    const endMs = world.clock.monotonicMs() + otherBrokers.waitMsMax;
    const nodes = () => countNodes(node.inspect()?.image.cluster.aliveBrokers() ?? []);
    while (nodes() < config.number("default.replication.factor") && world.clock.monotonicMs() < endMs) {
      if (this.#isStopping) return;
      await sleep(world.clock, otherBrokers.pollMs);
    }
  }

  #missing(node: KafkaNode): readonly string[] {
    const { config } = this.#options;
    if (this.#isStopping) return [];
    return serverDefinitions
      .filter((server) => !this.#servers.has(server.name))
      .filter((server) => server.runsWithoutPort === true || !isDisabled(config, serverAddressKeys(server).port))
      .flatMap((server) => server.missing?.(node) ?? []);
  }
}

function isDisabled(config: BrokerConfig, portKey: string): boolean {
  return config.layers.fixed.get(portKey)?.trim() === "-1";
}
