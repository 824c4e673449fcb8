/** The JSON format in which Kafka's tool stores reassignments. */
import type { Admin, TopicPartition } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import { readJsonList } from "../cluster-command/json-file.ts";
import type { PartitionReplicas } from "./placement.ts";

type ReplicaDirectory = Parameters<Admin["logDirs"]["move"]>[0][number];

interface Written extends PartitionReplicas {
  readonly log_dirs?: readonly string[];
}

const anyDirectory = "any";

export interface ReassignmentFile {
  readonly partitions: readonly PartitionReplicas[];
  /** Replicas with a specific log directory. */
  readonly directories: readonly ReplicaDirectory[];
}

/** Throws `StartError`. */
export function readReassignmentFile(file: string): ReassignmentFile {
  const written = readJsonList(file, {
    list: "partitions",
    isItem: isWritten,
    fields: "topic, partition and replicas",
  });
  const seen = new Set<string>();
  for (const { topic, partition, replicas, log_dirs: directories } of written) {
    const name = `${topic}-${partition}`;
    if (seen.has(name)) throw new StartError(`${file} lists ${name} twice.`);
    seen.add(name);
    if (new Set(replicas).size < replicas.length)
      throw new StartError(`${file}: the replicas of ${name} contain a broker twice.`);
    if (directories !== undefined && directories.length !== replicas.length)
      throw new StartError(`${file}: ${name} has ${directories.length} log_dirs, but ${replicas.length} replicas.`);
  }
  return {
    partitions: written.map(({ topic, partition, replicas }) => ({ topic, partition, replicas })),
    directories: written.flatMap(({ topic, partition, replicas, log_dirs: directories = [] }) =>
      directories
        .map((path, index) => ({ topic, partition, broker: replicas[index] ?? -1, path }))
        .filter(({ path }) => path !== anyDirectory),
    ),
  };
}

/** Throws `StartError`. */
export function readTopicsToMoveFile(file: string): string[] {
  const topics = readJsonList(file, { list: "topics", isItem: isTopic, fields: "topic" });
  return topics.map(({ topic }) => topic);
}

/**
 * Returns one line, with the keys in Kafka's order. `directoryOf` returns the log directory of a replica; by default
 * the broker chooses.
 */
export function formatReassignmentJson(
  partitions: readonly PartitionReplicas[],
  directoryOf: (partition: TopicPartition, broker: number) => string | undefined = () => undefined,
): string {
  return JSON.stringify({
    version: 1,
    partitions: partitions.map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas,
      log_dirs: replicas.map((broker) => directoryOf({ topic, partition }, broker) ?? anyDirectory),
    })),
  });
}

function isWritten(value: unknown): value is Written {
  if (typeof value !== "object" || value === null) return false;
  const { topic, partition, replicas, log_dirs: directories = [] } = value as Partial<Written>;
  return (
    Array.isArray(directories) &&
    directories.every((path) => typeof path === "string") &&
    typeof topic === "string" &&
    Number.isInteger(partition) &&
    Array.isArray(replicas) &&
    replicas.length > 0 &&
    replicas.every((broker) => Number.isInteger(broker))
  );
}

function isTopic(value: unknown): value is { readonly topic: string } {
  return typeof value === "object" && value !== null && "topic" in value && typeof value.topic === "string";
}
