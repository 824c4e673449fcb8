/**
 * The brokers that a node runs beside its first one, each in its own process (docs/internals/cores.md).
 *
 * Invariants: a broker that the cluster knows is started, whatever the number of cores is now; a broker whose folder is
 * missing never starts empty if it had the only copy of a partition, unless the whole node starts empty.
 */
import assert from "node:assert";
import type { CoreAddresses, KafkaNode } from "@samsa/broker";
import { commandLinePrefix, StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import type { World } from "@samsa/env";
import { readMetaProperties } from "@samsa/log";
import { type BrokerConfig, readListeners } from "@samsa/metadata/configuration";
import type { MetadataImage, PartitionImage } from "@samsa/metadata/image";
import { brokerIdOfCore, coreOfBroker, directoryOfCore, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { storedRecordFiles } from "@samsa/raft";
import {
  type FurtherBrokersOfNode,
  memoryBytesOfFurtherBroker,
  memorySetting,
  type SidecarServers,
  tablesLocationKey,
} from "@samsa/servers";
import { FurtherBrokerProcess, KnownCores, type ServersOfNode } from "@samsa/servers/cores";
import { locallyReachableHost } from "@samsa/servers/machine-name";
import { metadataLogDirectory } from "../settings/node-config.ts";
import { corePortStepKey } from "../settings/samsa-keys.ts";
import type { CorePlan } from "./core-plan.ts";
import { settingsOfCore } from "./core-settings.ts";

export interface FurtherBrokersOptions {
  readonly config: BrokerConfig;
  readonly plan: CorePlan;
  readonly hasDefaultListeners: boolean;
  /** The options of `samsa start` for the log. */
  readonly logArguments: readonly string[];
}

const bootstrapKey = "controller.quorum.bootstrap.servers";

export class FurtherBrokers implements FurtherBrokersOfNode {
  readonly brokers: FurtherBrokerProcess[] = [];
  /** For the first broker. */
  readonly directory: KnownCores | undefined;
  /** Those of all running brokers, by their ids. */
  readonly #addresses = new Map<number, CoreAddresses>();
  readonly #world: World;
  readonly #options: FurtherBrokersOptions;
  readonly #nodeId: number;
  #state: "first broker starts" | "running" | "stopping" = "first broker starts";
  /** The node is new or replaces a lost one, so no folder can come back. */
  #startsEmpty = false;

  constructor(world: World, options: FurtherBrokersOptions) {
    this.#world = world;
    this.#options = options;
    this.#nodeId = options.config.number("node.id");
    const hasOthers = options.plan.coreCount > 1 || options.plan.coresWithFolder.length > 0;
    this.directory = hasOthers ? new KnownCores((own) => this.#setAddresses(this.#nodeId, own)) : undefined;
  }

  get coreCount(): number {
    return this.#options.plan.coreCount;
  }

  get coresWithoutBroker(): number {
    return this.#options.plan.coresWithoutBroker;
  }

  /**
   * Starts the brokers that have a folder, while the first broker starts. They all recover their logs at the same time,
   * and after a crash the controller lets no broker register until it has heard from the others.
   */
  async startStored(servers: SidecarServers): Promise<void> {
    const { config } = this.#options;
    this.#startsEmpty = (await storedRecordFiles(this.#world, metadataLogDirectory(config))).length === 0;
    const { listeners, controllerListenerNames } = readListeners(config);
    const isPortUnknown = listeners.some(({ name, port }) => controllerListenerNames.includes(name) && port === 0);
    if (isPortUnknown) return;
    for (const core of this.#options.plan.furtherCores) if (this.#hasFolder(core)) await this.#start(core, servers, []);
  }

  /** Call this when the first broker runs. Resolves when all brokers serve clients. Rejects with `StartError`. */
  async startOthers(node: KafkaNode, servers: SidecarServers): Promise<void> {
    const image = node.inspect()?.image;
    if (this.#state === "stopping" || image === undefined) return;
    this.#state = "running";
    for (const core of new Set([...this.#options.plan.furtherCores, ...this.#coresKnownTo(image)])) {
      const isStarted = this.brokers.some(({ brokerId }) => coreOfBroker(brokerId) === core);
      if (!isStarted && this.#mayStart(core, image)) await this.#start(core, servers, node.listeners);
    }
    await Promise.all(this.brokers.map((broker) => this.#waitForStart(broker)));
  }

  shareServers(servers: ServersOfNode): void {
    for (const broker of this.brokers) broker.shareServers(servers);
  }

  /** Call this before the first broker stops, because its controller moves the leaders of the others. */
  async stop(): Promise<void> {
    this.#state = "stopping";
    await Promise.all(this.brokers.map((broker) => broker.stop()));
  }

  /** Logs the addresses that clients need, and the brokers that run only because the cluster knows them. */
  logBrokers(node: KafkaNode): void {
    if (this.brokers.length === 0) return;
    const { logger } = this.#world;
    const ids = [this.#nodeId, ...this.brokers.map(({ brokerId }) => brokerId)].toSorted((a, b) => a - b);
    const endpoints = ids.flatMap((id) => node.inspect()?.image.cluster.broker(id)?.endPoints ?? []);
    const addresses = Array.from(
      Map.groupBy(endpoints, ({ name }) => name),
      ([name, ofListener]) => [`${name}.cores`, ofListener.map(formatAddress).join()],
    );
    logger.info(`The node uses ${ids.length} cores, and clients need the port of each`, Object.fromEntries(addresses));
    for (const id of ids.filter((each) => coreOfBroker(each) > this.#options.plan.requestedCount))
      logger.info(
        `Core ${coreOfBroker(id)} keeps its broker, which may have partitions. To give it up, run this command and restart the node: ${commandLinePrefix()} cluster remove ${id}`,
      );
  }

  #setAddresses(brokerId: number, addresses: CoreAddresses | undefined): void {
    if (addresses === undefined) this.#addresses.delete(brokerId);
    else this.#addresses.set(brokerId, addresses);
    this.#shareAddresses();
  }

  #shareAddresses(): void {
    const othersOf = (own: number) => [...this.#addresses].flatMap(([id, addresses]) => (id === own ? [] : addresses));
    this.directory?.update(othersOf(this.#nodeId));
    for (const broker of this.brokers) broker.shareOtherCores(othersOf(broker.brokerId));
  }

  #hasFolder(core: number): boolean {
    return this.#options.plan.coresWithFolder.includes(core);
  }

  /** An unregistered broker may still have replicas. */
  #coresKnownTo(image: MetadataImage): number[] {
    const ids = new Set(image.cluster.brokers.keys());
    for (const { replicas } of partitionsOf(image)) for (const id of replicas) ids.add(id);
    return [...ids].filter((id) => id !== this.#nodeId && nodeOfBroker(id) === this.#nodeId).map(coreOfBroker);
  }

  /** An empty broker would become the leader of its partitions, and consumers would take them for empty. */
  #mayStart(core: number, image: MetadataImage): boolean {
    if (this.#startsEmpty || this.#hasFolder(core)) return true;
    const id = brokerIdOfCore(this.#nodeId, core);
    const onlyCopies = [...partitionsOf(image)].filter(
      ({ replicas, isr, elr }) => replicas.includes(id) && [...isr, ...elr].every((other) => other === id),
    );
    if (onlyCopies.length === 0) return true;
    const folder = directoryOfCore(metadataLogDirectory(this.#options.config), core);
    this.#world.logger.error(
      `Broker ${id} of core ${core} is not started, because ${folder} is missing, and no other broker is in sync for ${onlyCopies.length} of its partitions. Put the folder back and restart the node. If the folder is lost, create an empty one instead, which gives up these records`,
    );
    return false;
  }

  async #start(core: number, servers: SidecarServers, ownListeners: KafkaNode["listeners"]): Promise<void> {
    const { config, hasDefaultListeners, logArguments } = this.#options;
    const clusterId = (await readMetaProperties(this.#world, metadataLogDirectory(config)))?.clusterId;
    assert(clusterId !== undefined, "the first broker's directory must be formatted");
    if (this.#state === "stopping") return;
    const settings = settingsOfCore(config, core);
    settings.set(memorySetting.key, String(memoryBytesOfFurtherBroker(servers.memoryScale)));
    if (servers.tablesLocation !== undefined) settings.set(tablesLocationKey, servers.tablesLocation);
    const controller = ownListeners.find(({ name }) => name === config.list("controller.listener.names")[0]);
    if (controller !== undefined && config.list(bootstrapKey).some((address) => address.endsWith(":0")))
      settings.set(bootstrapKey, formatAddress({ host: locallyReachableHost(controller.host), port: controller.port }));
    const { siblingToken } = servers;
    const { coreCount, coresWithoutBroker } = this;
    const brokerId = brokerIdOfCore(this.#nodeId, core);
    this.brokers.push(
      new FurtherBrokerProcess({
        world: this.#world,
        brokerId,
        logArguments,
        setup: { settings, clusterId, coreCount, coresWithoutBroker, hasDefaultListeners, siblingToken },
        // A broker gives up after a minute without a controller, but the node's controller waits for its quorum.
        retriesFirstStart: () => this.#state === "first broker starts",
        addressesChanged: (addresses) => this.#setAddresses(brokerId, addresses),
      }),
    );
    this.#shareAddresses();
  }

  async #waitForStart({ brokerId, started }: FurtherBrokerProcess): Promise<void> {
    if ((await started) || this.#state === "stopping") return;
    throw new StartError(
      `The broker of core ${coreOfBroker(brokerId)} could not start, for the reason above. If its port is in use, set ${corePortStepKey} to another distance between the ports of two cores.`,
    );
  }
}

function* partitionsOf({ topics }: MetadataImage): Iterable<PartitionImage> {
  for (const { partitions } of topics.byName.values()) yield* partitions.values();
}
