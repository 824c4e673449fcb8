/**
 * Warns if another broker has other defaults for topics. Each replica applies those of its own broker, so the records
 * that a topic keeps would depend on its leader.
 */

import type { Timer, World } from "@samsa/env";
import { configSource, readTopicConfigDefaults, topicConfigSynonyms } from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import { coreOfBroker } from "@samsa/metadata/node-brokers";
import { configResourceType, errorCode } from "@samsa/protocol";
import { describeConfigsRequest } from "@samsa/protocol/messages/describe-configs-request";
import { describeConfigsResponse } from "@samsa/protocol/messages/describe-configs-response";
import type { ConnectionSecurity } from "../other-nodes/connection-options.ts";
import { InterBrokerClient } from "../other-nodes/inter-broker-client.ts";
import type { EffectiveConfiguration } from "./effective-configuration.ts";
import type { NodeConfig } from "./node-config.ts";

const api = { request: describeConfigsRequest, response: describeConfigsResponse };
const brokerKeys = [...topicConfigSynonyms.values()].flat().map(({ name }) => name);
/** By then the other broker serves requests, and has the same dynamic settings. */
const delayMs = 5000;

export class TopicDefaultsMismatchWarning {
  readonly #world: World;
  readonly #nodeId: number;
  readonly #configuration: EffectiveConfiguration;
  readonly #brokers: InterBrokerClient;
  /** By broker: its epoch and the dynamic settings with which it was compared last. */
  readonly #compared = new Map<number, string>();
  #image: MetadataImage;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(
    world: World,
    config: NodeConfig,
    parts: {
      readonly configuration: EffectiveConfiguration;
      readonly security: ConnectionSecurity;
      readonly image: MetadataImage;
    },
  ) {
    this.#world = world;
    this.#nodeId = config.nodeId;
    this.#configuration = parts.configuration;
    this.#image = parts.image;
    this.#brokers = new InterBrokerClient(world, config, {
      subject: "defaults",
      image: () => this.#image,
      security: parts.security,
    });
  }

  /** Called for each image that has become visible. */
  update(image: MetadataImage): void {
    const isChanged = image.cluster !== this.#image.cluster || image.configurations !== this.#image.configurations;
    this.#image = image;
    if (!isChanged || this.#isClosed) return;
    this.#brokers.metadataChanged();
    this.#timer?.cancel();
    this.#timer = this.#world.clock.setTimer(delayMs, () => this.#compareChanged(), { background: true });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    return this.#brokers.close();
  }

  #compareChanged(): void {
    const { cluster, configurations } = this.#image;
    for (const { id, epoch, fenced } of cluster.brokers.values()) {
      // A further broker has the settings of its node.
      if (coreOfBroker(id) > 1) continue;
      if (fenced || id === this.#nodeId) continue;
      const layers = ["", id, this.#nodeId].map((name) =>
        configurations.properties(configResourceType.broker, `${name}`),
      );
      const state = JSON.stringify([epoch, layers.map((layer) => [...layer])]);
      if (this.#compared.get(id) === state) continue;
      this.#compared.set(id, state);
      this.#compare(id).catch((error: unknown) => {
        this.#compared.delete(id);
        this.#world.logger.debug(`The defaults for topics of node ${id} are unknown`, { error });
      });
    }
  }

  async #compare(id: number): Promise<void> {
    const other = await requestTopicDefaults(this.#brokers, id);
    const differences = [...readTopicConfigDefaults(this.#configuration.current)]
      .filter(([key, value]) => other.get(key) !== value)
      .map(
        ([key, value]) =>
          `${key} is ${value || "empty"} on node ${this.#nodeId} and ${other.get(key) || "empty"} on node ${id}`,
      );
    if (differences.length === 0) return;
    this.#world.logger.warn(
      `The defaults for topics differ, so their replicas may keep different records: ${differences.join("; ")}. Give all nodes the same settings`,
    );
  }
}

/** Returns the broker's defaults by the keys of topics. Rejects if there is no valid response. */
export async function requestTopicDefaults(
  brokers: InterBrokerClient,
  id: number,
): Promise<ReadonlyMap<string, string>> {
  const resource = { resourceType: configResourceType.broker, resourceName: `${id}`, configurationKeys: brokerKeys };
  const [result] = (await brokers.call(id, "requests", api, { resources: [resource] })).results;
  if (result?.errorCode !== errorCode.NONE) throw new Error(result?.errorMessage ?? "no result");
  const settings = result.configs.flatMap(({ name, value, configSource: source }) =>
    value === null || source === configSource.default ? [] : [[name, value] as const],
  );
  return readTopicConfigDefaults(new Map(settings));
}
