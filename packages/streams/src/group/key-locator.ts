/**
 * Finds the instance that has the row of a key. Instances send their endpoints to the group, which distributes them to
 * all members together with their partitions.
 */
import { KafkaError } from "@samsa/client";
import { type Cluster, murmur2PartitionForKey } from "@samsa/client/internals";
import type { StreamsGroupHeartbeatResponseEndpointToPartitions } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { resolveTopicName } from "../graph/internal-topics.ts";
import { parentStepNames, type Topology } from "../graph/topology.ts";
import { serializeValue } from "../records/record-bytes.ts";
import type { View } from "../runtime/queries.ts";

export class KeyLocator {
  readonly #topology: Topology;
  readonly #applicationId: string;
  readonly #cluster: Cluster;
  #endpoints: readonly StreamsGroupHeartbeatResponseEndpointToPartitions[] = [];

  constructor(topology: Topology, applicationId: string, cluster: Cluster) {
    this.#topology = topology;
    this.#applicationId = applicationId;
    this.#cluster = cluster;
  }

  update(endpoints: readonly StreamsGroupHeartbeatResponseEndpointToPartitions[]): void {
    this.#endpoints = endpoints;
  }

  /** Returns null if the owner has no endpoint or is not known yet. */
  addressOf<Key>(view: View<Key, unknown>, key: Key): string | null {
    const { topic } = this.#origin(view);
    const [partition] = this.partitionsOf(view, key);
    if (partition === undefined) return null;
    const owner = this.#endpoints.find(({ activePartitions }) =>
      activePartitions.some((active) => active.topic === topic && active.partitions.includes(partition)),
    );
    return owner === undefined ? null : `${owner.userEndpoint.host}:${owner.userEndpoint.port}`;
  }

  /**
   * Returns the partition of the key, or without a key all partitions of the store. The list is empty while their
   * number is unknown.
   */
  partitionsOf<Key>(view: View<Key, unknown>, key?: Key): readonly number[] {
    const { definition, topic } = this.#origin(view);
    const partitions = this.#cluster.metadata.topics.get(topic)?.partitions ?? [];
    if (key === undefined || partitions.length === 0) return [...partitions.keys()];
    const bytes = serializeValue(definition.key, key, () => `a key of the store ${view.store}`);
    // All windows of a key are in the same partition.
    return [murmur2PartitionForKey(bytes.subarray(0, definition.groupBytes(bytes)), partitions.length)];
  }

  #origin({ store }: View<unknown, unknown>) {
    const definition = this.#topology.stores.get(store);
    const topic = this.#topicBefore(store);
    if (definition !== undefined && topic !== undefined) return { definition, topic };
    throw new KafkaError("BAD_OPTION", `the application has no store ${store}`);
  }

  /**
   * Returns one of the topics whose records reach the store without another topic in between. All of them have the same
   * number of partitions.
   */
  #topicBefore(store: string): string | undefined {
    const { steps } = this.#topology;
    const before = steps.filter((step) => step.kind === "processor" && step.stores.includes(store));
    for (const step of before) {
      if (step.kind === "source") return resolveTopicName(this.#topology, this.#applicationId, step.topics[0] ?? "");
      // This list grows during the iteration, because parents are added after their children.
      before.push(...steps.filter(({ name }) => parentStepNames(step).includes(name)));
    }
    return undefined;
  }
}
