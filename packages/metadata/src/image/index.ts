/** The immutable cluster image and its delta: everything that readers of metadata need. */
export { type Acl, AclIndex } from "./acl-index.ts";
export { dynamicPropertiesOfBroker, propertiesForCore } from "./broker-properties.ts";
export type {
  BrokerRegistration,
  ClusterDelta,
  ControllerRegistration,
  Endpoint,
  FeatureRange,
} from "./cluster-image.ts";
export { ClusterImage } from "./cluster-image.ts";
export { type ConfigurationChange, ConfigurationsImage } from "./configurations-image.ts";
export { FeaturesImage } from "./features-image.ts";
export { MetadataDelta } from "./metadata-delta.ts";
export { emptyMetadataImage, imageToRecords, type MetadataImage, type MetadataProvenance } from "./metadata-image.ts";
export { directoryIdOfReplica, lostDirectoryId, noLeader, type PartitionImage } from "./partition-image.ts";
export type { SecurityImage } from "./security-image.ts";
export { SortedMap } from "./sorted-map.ts";
export type { TopicDelta, TopicsDelta } from "./topics-delta.ts";
export { type TopicImage, TopicsImage } from "./topics-image.ts";
