/** The `cluster` that assigners get, and from which tracers read the id of the cluster. */
import type { Cluster } from "../api/cluster.ts";
import { KafkaJSNotImplemented } from "../api/errors.ts";
import { specialOffsets } from "../common/constants.ts";
import { cachedPartitionMetadata, listPartitionOffsets, readPartitionMetadata, requestMetadata } from "./metadata.ts";
import type { ClientSession } from "./session.ts";

export type KafkaJSCluster = Cluster & {
  readonly brokerPool: { readonly metadata: { readonly clusterId: string | null } | undefined };
};

export function createKafkaJSCluster(session: ClientSession): KafkaJSCluster {
  const metadata = () => session.client?.cluster.metadata;
  const findTopicPartitionMetadata = (name: string) => {
    const topic = metadata()?.topics.get(name);
    return topic === undefined ? [] : [...cachedPartitionMetadata(topic)];
  };
  const addMultipleTargetTopics = (topics: string[]) =>
    session.call(async (cluster, deadline) => {
      for (const topic of topics) cluster.trackTopic(topic);
      await cluster.refresh(deadline);
    });
  const defaultOffset = ({ fromBeginning = false }) =>
    fromBeginning ? specialOffsets.earliest : specialOffsets.latest;
  const refuse = (name: string): never => {
    throw new KafkaJSNotImplemented(`cluster.${name} is not supported`);
  };
  return {
    brokerPool: {
      get metadata() {
        return metadata();
      },
    },
    findTopicPartitionMetadata,
    findLeaderForPartitions(topic, partitions) {
      const byLeader: Record<string, number[]> = {};
      for (const { partitionId, leader } of findTopicPartitionMetadata(topic))
        if (partitions.includes(partitionId)) byLeader[leader] = [...(byLeader[leader] ?? []), partitionId];
      return byLeader;
    },
    getNodeIds: () => [...(metadata()?.brokers.keys() ?? [])],
    async metadata({ topics = [] }: { readonly topics?: string[] } = {}) {
      const response = await requestMetadata(session, topics);
      return {
        brokers: response.brokers.map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack: rack as string })),
        topicMetadata: response.topics.map((topic) => ({
          topic: topic.name ?? "",
          topicErrorCode: topic.errorCode,
          partitionMetadata: readPartitionMetadata(topic),
        })),
      };
    },
    refreshMetadata: () => addMultipleTargetTopics([]),
    // A tracer calls this before a send, which must not connect a disconnected producer.
    refreshMetadataIfNecessary: async () => (session.client?.cluster.isOld ? addMultipleTargetTopics([]) : undefined),
    addTargetTopic: (topic) => addMultipleTargetTopics([topic]),
    addMultipleTargetTopics,
    defaultOffset,
    fetchTopicsOffset: (queries) =>
      Promise.all(
        queries.map(async ({ topic, partitions, ...start }) => {
          const numbers = partitions.map(({ partition }) => partition);
          return {
            topic,
            partitions: await listPartitionOffsets(
              session,
              topic,
              numbers,
              start.fromTimestamp ?? defaultOffset(start),
            ),
          };
        }),
      ),
    connect: async () => void (await session.connect()),
    isConnected: () => session.client !== undefined,
    disconnect: async () => refuse("disconnect"),
    removeBroker: () => refuse("removeBroker"),
    findBroker: async () => refuse("findBroker"),
    findControllerBroker: async () => refuse("findControllerBroker"),
    findGroupCoordinator: async () => refuse("findGroupCoordinator"),
    findGroupCoordinatorMetadata: async () => refuse("findGroupCoordinatorMetadata"),
  };
}
