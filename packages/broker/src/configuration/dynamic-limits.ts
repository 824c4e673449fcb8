/**
 * The connection limits of a running node. They follow the dynamic broker configuration, as the settings of its logs
 * do.
 */
import type { World } from "@samsa/env";
import { type BrokerConfig, connectionsPerIpOverrides, listenerConnectionLimit } from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import type { EffectiveConfiguration } from "./effective-configuration.ts";
import type { ConnectionLimitsConfig, ListenerConfig } from "./node-config.ts";
import { NodeStartError } from "./node-start-error.ts";

interface LimitedListener {
  readonly config: Pick<ListenerConfig, "name">;
  setLimits(limits: ConnectionLimitsConfig, listenerConnectionsMax: number): void;
}

export class DynamicConnectionLimits {
  readonly #network: ConnectionLimitsConfig;
  readonly #configuration: EffectiveConfiguration;
  readonly #world: Pick<World, "network" | "logger">;
  /** The addresses of hosts with a limit of their own, by host name. A connection has only an address. */
  readonly #addresses = new Map<string, string>();
  #last: BrokerConfig | undefined;

  /** `network`: the limits if the metadata sets none. */
  constructor(options: {
    network: ConnectionLimitsConfig;
    configuration: EffectiveConfiguration;
    world: Pick<World, "network" | "logger">;
  }) {
    this.#network = options.network;
    this.#configuration = options.configuration;
    this.#world = options.world;
  }

  /**
   * Resolves the host names before the first connection. Rejects with `NodeStartError` if the file has an unknown
   * host.
   */
  async findHosts(): Promise<void> {
    await this.#find(this.#network.connectionsPerIpOverrides.keys());
  }

  update(image: MetadataImage, listeners: readonly LimitedListener[]): void {
    const broker = this.#configuration.at(image);
    if (broker === this.#last) return;
    this.#last = broker;
    this.#applyTo(broker, listeners);
    const hosts = [...this.#overridesOf(broker).keys()].filter((host) => !this.#addresses.has(host));
    if (hosts.length === 0) return;
    const found = this.#find(hosts).catch((error: Error) => this.#world.logger.error(error.message));
    void found.then(() => this.#last === broker && this.#applyTo(broker, listeners));
  }

  async #find(hosts: Iterable<string>): Promise<void> {
    for (const host of hosts) {
      try {
        this.#addresses.set(host, await this.#world.network.addressOf(host));
      } catch (error) {
        throw new NodeStartError(`max.connections.per.ip.overrides: unknown host ${host}`, { cause: error });
      }
    }
  }

  #applyTo(broker: BrokerConfig, listeners: readonly LimitedListener[]): void {
    const limits = this.#limitsOf(broker);
    for (const listener of listeners) {
      const own = listenerConnectionLimit(broker, listener.config.name, "max.connections");
      listener.setLimits(limits, own ?? Number.POSITIVE_INFINITY);
    }
  }

  #overridesOf(broker: BrokerConfig): ReadonlyMap<string, number> {
    return broker.isSet("max.connections.per.ip.overrides")
      ? connectionsPerIpOverrides(broker)
      : this.#network.connectionsPerIpOverrides;
  }

  #limitsOf(broker: BrokerConfig): ConnectionLimitsConfig {
    const network = this.#network;
    return {
      connectionsMax: broker.isSet("max.connections") ? broker.number("max.connections") : network.connectionsMax,
      connectionsPerIpMax: broker.isSet("max.connections.per.ip")
        ? broker.number("max.connections.per.ip")
        : network.connectionsPerIpMax,
      connectionsPerIpOverrides: new Map(
        [...this.#overridesOf(broker)].map(([host, limit]) => [this.#addresses.get(host) ?? host, limit]),
      ),
    };
  }
}
