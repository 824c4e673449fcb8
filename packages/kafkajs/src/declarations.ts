/** The published types of the package. `npm run pack` bundles the declarations of this file; nothing runs it. */
import type { Admin, AdminConfig } from "./api/admin.ts";
import type { Logger, Untyped } from "./api/basics.ts";
import type { KafkaConfig } from "./api/configuration.ts";
import type {
  Consumer,
  ConsumerConfig,
  ISerializer,
  MemberAssignment,
  MemberMetadata,
  PartitionAssigner,
} from "./api/consumer.ts";
import type { CompressionTypes } from "./api/enums.ts";
import type { ICustomPartitioner, Producer, ProducerConfig } from "./api/producer.ts";

export * from "./api/admin.ts";
export * from "./api/basics.ts";
export * from "./api/cluster.ts";
export * from "./api/configuration.ts";
export * from "./api/consumer.ts";
export * from "./api/enums.ts";
export * from "./api/errors.ts";
export * from "./api/events.ts";
export * from "./api/producer.ts";

/** Creates the producers, consumers and admin clients of one cluster. Each has its own connections. */
export declare class Kafka {
  constructor(config: KafkaConfig);
  producer(config?: ProducerConfig): Producer;
  consumer(config: ConsumerConfig): Consumer;
  admin(config?: AdminConfig): Admin;
  logger(): Logger;
}

export type DefaultPartitioner = ICustomPartitioner;
export type LegacyPartitioner = ICustomPartitioner;

/** The default hashes keys as Java's producer does; the legacy one as kafkajs did before version 2. */
export declare const Partitioners: Record<
  "DefaultPartitioner" | "JavaCompatiblePartitioner" | "LegacyPartitioner",
  ICustomPartitioner
>;

export declare const PartitionAssigners: { roundRobin: PartitionAssigner };

/** Encodes and decodes what the members of a group write for each other. */
export declare const AssignerProtocol: {
  MemberMetadata: ISerializer<MemberMetadata>;
  MemberAssignment: ISerializer<MemberAssignment>;
};

/** All codecs are built in. Those that a program assigns here are not used. */
export declare const CompressionCodecs: Record<Exclude<CompressionTypes, CompressionTypes.None>, () => Untyped>;
