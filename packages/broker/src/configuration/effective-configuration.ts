/**
 * The configuration in effect on this node. What the metadata sets for this broker takes precedence, then what it sets
 * for all brokers, then the node's file.
 *
 * Recorded configuration may be invalid for this broker. A controller's listener validates only names and types, and a
 * metadata log from Apache Kafka may contain what is not built here. As in Kafka, a key with an invalid value is
 * ignored. While the rest is invalid as a whole, the previous configuration stays in effect; at a start that is the
 * file. An error is logged, and nothing fails.
 *
 * Invariant: the configuration in effect is always valid; the file was validated before the node was created.
 */
import type { Logger } from "@samsa/env";
import {
  BrokerConfig,
  type BrokerConfigLayers,
  brokerConfigError,
  type DynamicConfigScope,
  dynamicConfigErrorsByKey,
  findUnsupportedFeatures,
} from "@samsa/metadata/configuration";
import { dynamicPropertiesOfBroker, type MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { NodeConfig } from "./node-config.ts";

const noKeys: ReadonlyMap<string, string> = new Map();

export class EffectiveConfiguration {
  readonly #nodeId: number;
  readonly #logger: Logger;
  /** The layers in the newest image, valid or not. */
  #layers: BrokerConfigLayers;
  #inForce: BrokerConfig;

  constructor(options: { config: Pick<NodeConfig, "nodeId" | "properties">; logger: Logger }) {
    const { nodeId, properties } = options.config;
    this.#nodeId = nodeId;
    this.#logger = options.logger;
    this.#layers = { fixed: properties, clusterWide: noKeys, perBroker: noKeys };
    this.#inForce = BrokerConfig.ofFile(properties);
  }

  /** The configuration in effect for the newest image that `at` has seen. */
  get current(): BrokerConfig {
    return this.#inForce;
  }

  /**
   * Images must be passed in their order. Returns the same object until a valid change of the brokers' configuration,
   * which is rare.
   */
  at({ configurations }: MetadataImage): BrokerConfig {
    const clusterWide = configurations.properties(configResourceType.broker, "");
    const perBroker = dynamicPropertiesOfBroker(configurations, this.#nodeId);
    if (clusterWide !== this.#layers.clusterWide || perBroker !== this.#layers.perBroker) {
      this.#layers = { ...this.#layers, clusterWide, perBroker };
      this.#apply();
    }
    return this.#inForce;
  }

  #apply(): void {
    const clusterWide = this.#possibleKeys(this.#layers.clusterWide, "cluster-wide");
    const perBroker = this.#possibleKeys(this.#layers.perBroker, "per-broker");
    const whole = new BrokerConfig({ ...this.#layers, clusterWide, perBroker });
    const isFileAlone = clusterWide.size === 0 && perBroker.size === 0;
    const problem = isFileAlone ? undefined : wholeError(whole);
    if (problem === undefined) this.#inForce = whole;
    else this.#logger.error(`Dynamic configuration could not be applied, the previous one stays in effect: ${problem}`);
  }

  #possibleKeys(layer: ReadonlyMap<string, string>, level: DynamicConfigScope): ReadonlyMap<string, string> {
    const errors = dynamicConfigErrorsByKey(layer, level);
    const possible = new Map<string, string>();
    for (const [name, text] of layer) {
      const problem = errors.get(name) ?? this.#unbuiltReason(name, text);
      if (problem === undefined) possible.set(name, text);
      else this.#logger.error(`${name} in the dynamic configuration is ignored: ${problem}`);
    }
    return possible;
  }

  #unbuiltReason(name: string, text: string): string | undefined {
    const perBroker = new Map([[name, text]]);
    const config = new BrokerConfig({ fixed: this.#layers.fixed, clusterWide: noKeys, perBroker });
    return findUnsupportedFeatures(config).find(({ key }) => key === name)?.reason;
  }
}

/** Validates keys in combination, and whether they require a feature that is not built. */
function wholeError(config: BrokerConfig): string | undefined {
  return brokerConfigError(config) ?? findUnsupportedFeatures(config)[0]?.reason;
}
