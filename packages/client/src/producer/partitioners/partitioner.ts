/**
 * Chooses the partition of a record that specifies none: with the partitioner of Java's producer or of another client,
 * or with the application's own function.
 */
import { murmur2, murmur2PartitionForKey } from "@samsa/protocol";
import type { WritableValue } from "@samsa/protocol/records";
import { crc32 } from "./crc32.ts";
import { kafkajsLegacyHash } from "./kafkajs-legacy-hash.ts";

/** The record for which a partitioner chooses a partition. */
export interface PartitionChoice {
  readonly topic: string;
  /** The serialized key, as a string or bytes. */
  readonly key: WritableValue;
  readonly value: WritableValue;
  readonly partitionCount: number;
}

/** Returns the number of a partition, or undefined to use the default partitioner. */
export type Partitioner = (choice: PartitionChoice) => number | undefined;

/** The partitioners of other clients, which put a key into the same partition as these do. */
export type PartitionerName =
  "kafkajs" | "kafkajs-legacy" | "consistent_random" | "consistent" | "murmur2_random" | "platformatic";

/**
 * The partitioners of other clients, so that keys stay on their partitions when a service switches clients. Records
 * without a key are spread over the partitions; only `consistent` keeps them on one.
 */
const partitioners: Readonly<Record<PartitionerName, Partitioner>> = {
  /** The default of kafkajs since its version 2. */
  kafkajs: byKey(murmur2PartitionForKey),
  /** The default of kafkajs before version 2. Later versions call it `LegacyPartitioner`. */
  "kafkajs-legacy": byKey((key, partitionCount) => (kafkajsLegacyHash(key) & 0x7fffffff) % partitionCount),
  /** The default of librdkafka, and so of the clients built on it. An empty key counts as none. */
  consistent_random: ({ key, partitionCount }) =>
    key === null || key.length === 0 ? undefined : crc32(bytesOf(key)) % partitionCount,
  /** A partitioner of librdkafka that also keeps records without a key on one partition. */
  consistent: ({ key, partitionCount }) => crc32(bytesOf(key)) % partitionCount,
  /** A partitioner of librdkafka that chooses the same partition as Java's producer. */
  murmur2_random: byKey(murmur2PartitionForKey),
  /** The default of @platformatic/kafka: Java's hash, of which it keeps the highest bit. */
  platformatic: byKey((key, partitionCount) => (murmur2(key) >>> 0) % partitionCount),
};

export const partitionerNames = Object.keys(partitioners) as readonly PartitionerName[];

/** Undefined stands for the default partitioner. */
export function resolvePartitioner(partitioner: Partitioner | PartitionerName | undefined): Partitioner | undefined {
  return typeof partitioner === "string" ? partitioners[partitioner] : partitioner;
}

/** Chooses the partition of a key as Java's producer does; undefined without a key. */
export function partitionByKey(key: WritableValue, partitionCount: number): number | undefined {
  return key === null ? undefined : murmur2PartitionForKey(bytesOf(key), partitionCount);
}

function byKey(partitionOf: (key: Uint8Array, partitionCount: number) => number): Partitioner {
  return ({ key, partitionCount }) => (key === null ? undefined : partitionOf(bytesOf(key), partitionCount));
}

const noBytes = Buffer.alloc(0);

function bytesOf(key: WritableValue): Uint8Array {
  return typeof key === "string" ? Buffer.from(key) : (key ?? noBytes);
}
