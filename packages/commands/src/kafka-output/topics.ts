/** The output formats of kafka-topics.sh, kafka-get-offsets.sh and kafka-log-dirs.sh. */
import type { Admin, TopicPartition } from "@samsa/client";
import { compareTopicPartitions } from "../terminal/by-partition.ts";
import { joinLines } from "./kafka-lines.ts";

interface DescribedTopic {
  readonly name: string;
  readonly id: string;
  readonly partitions: Awaited<ReturnType<Admin["topics"]["list"]>>[number]["partitions"];
  /** Settings that differ from Kafka's defaults. */
  readonly changedConfigs: Readonly<Record<string, string>>;
}

export function formatTopicDescriptions(topics: readonly DescribedTopic[]): string {
  return joinLines(
    topics.flatMap(({ name, id, partitions, changedConfigs }) => {
      const configs = Object.entries(changedConfigs).map(([key, value]) => `${key}=${value}`);
      const replicas = partitions[0]?.replicas.length ?? 0;
      return [
        `Topic: ${name}\tTopicId: ${id}\tPartitionCount: ${partitions.length}\tReplicationFactor: ${replicas}\tConfigs: ${configs.join()}`,
        ...partitions.map(
          (each) =>
            `\tTopic: ${name}\tPartition: ${each.partition}\tLeader: ${each.leader < 0 ? "none" : each.leader}` +
            `\tReplicas: ${each.replicas.join()}\tIsr: ${each.inSyncReplicas.join()}\tElr: N/A\tLastKnownElr: N/A`,
        ),
      ];
    }),
  );
}

export function formatPartitionOffsets(
  offsets: readonly (TopicPartition & { readonly offset: number | null })[],
): string {
  return joinLines(
    offsets
      .filter(({ offset }) => offset !== null)
      .map(({ topic, partition, offset }) => `${topic}:${partition}:${offset}`),
  );
}

type LogDirectory = Extract<
  Awaited<ReturnType<Admin["logDirs"]["describe"]>>[number],
  { readonly directories: unknown }
>["directories"][number];
type DescribedDirectory = Extract<LogDirectory, { readonly replicas: unknown }>;

export function formatLogDirectories(
  brokerIds: readonly number[],
  directories: readonly (Pick<DescribedDirectory, "path" | "replicas"> & { readonly broker: number })[],
): string {
  const brokers = Map.groupBy(directories, ({ broker }) => broker);
  return joinLines([
    "Querying brokers for log directories information",
    `Received log directory information from brokers ${brokerIds.join()}`,
    JSON.stringify({
      brokers: Array.from(brokers, ([broker, all]) => ({
        broker,
        logDirs: all.map(({ path, replicas }) => ({
          partitions: replicas
            .toSorted(compareTopicPartitions)
            .map(({ topic, partition, sizeInBytes, offsetLag, isFuture }) => ({
              partition: `${topic}-${partition}`,
              size: sizeInBytes,
              offsetLag,
              isFuture,
            })),
          error: null,
          logDir: path,
        })),
      })),
      version: 1,
    }),
  ]);
}
