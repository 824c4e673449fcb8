/** The API of kafkajs 2.2.4 on Samsa's client. `declarations.ts` has its published types. */

export * from "./api/errors.ts";
export {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  CompressionCodecs,
  CompressionTypes,
  ConfigResourceTypes,
  ConfigSource,
  logLevel,
  ResourcePatternTypes,
} from "./common/constants.ts";
export { AssignerProtocol, PartitionAssigners } from "./consumer/assigners.ts";
export { Kafka } from "./kafka.ts";
export { Partitioners } from "./producer/partitioners.ts";
