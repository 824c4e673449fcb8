/** One node that serves Kafka's requests from logs, metadata and its controller. */

export type {
  AdvertisedListener,
  BrokerLifecycleConfig,
  CheckedSettings,
  CoreAddresses,
  CoreDirectory,
  Endpoint,
  FetchConfig,
  ListenerConfig,
  LogStoreConfig,
  MetadataLogConfig,
  NetworkConfig,
  NodeConfig,
  NodeRole,
  QuorumTimings,
  QuorumVoter,
  RemoteStorageConfig,
  TopicsConfig,
} from "./configuration/node-config.ts";
export { NodeStartError } from "./configuration/node-start-error.ts";
export { FaultInjector } from "./faults/fault-injector.ts";
export type { ProcessMetrics } from "./metrics/families/node-families.ts";
export { createNode, type KafkaNode, type NodeListener } from "./node/node.ts";
export type { RegisteredTableTopic } from "./topics/table-topic-registry.ts";
