/** Reads the settings of a worker from the file with those of its connection. They have Kafka Connect's names. */
import { StartError } from "@samsa/commands/calling";
import { readProperties } from "@samsa/commands/properties";
import type { StorageTopics, StringMap } from "@samsa/connect";

export interface WorkerProperties {
  readonly groupId: string;
  readonly topics: StorageTopics;
  /** Undefined for the default. */
  readonly sessionTimeoutMs: number | undefined;
  /** `key.converter`, `value.converter`, `header.converter` and their settings. */
  readonly defaults: StringMap;
}

/** Throws `StartError` if a number is wrong. */
export function readWorkerProperties(file: string | undefined): WorkerProperties {
  const properties = file === undefined ? new Map<string, string>() : readProperties(file);
  const numberOf = (key: string): number | undefined => {
    const text = properties.get(key)?.trim();
    if (text === undefined || text === "" || text === "-1") return undefined;
    if (!/^\d{1,7}$/.test(text) || Number(text) === 0)
      throw new StartError(`${key}=${text} in ${file} is not a positive integer.`);
    return Number(text);
  };
  const topic = (kind: string, defaultName: string, defaultPartitions: number) => ({
    name: properties.get(`${kind}.storage.topic`)?.trim() || defaultName,
    partitions: numberOf(`${kind}.storage.partitions`) ?? defaultPartitions,
    replicationFactor: numberOf(`${kind}.storage.replication.factor`),
  });
  return {
    groupId: properties.get("group.id")?.trim() || "connect-cluster",
    sessionTimeoutMs: numberOf("session.timeout.ms"),
    topics: {
      // The order of its records counts.
      configs: { ...topic("config", "connect-configs", 1), partitions: 1 },
      offsets: topic("offset", "connect-offsets", 25),
      statuses: topic("status", "connect-status", 5),
    },
    defaults: Object.fromEntries(
      [...properties].filter(([key]) => /^(?:key|value|header)\.converter(?:\.|$)/.test(key)),
    ),
  };
}
