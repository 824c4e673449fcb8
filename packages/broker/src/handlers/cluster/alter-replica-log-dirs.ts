/**
 * AlterReplicaLogDirs (key 34): moves replicas of this broker to other log directories, while they are in use
 * (KIP-113). Versions 1 and 2; 2: flexible.
 *
 * The response shows that the move has begun; DescribeLogDirs shows its progress. Naming the directory that has the
 * replica already cancels a move. For a partition that is not here, the directory is remembered, and the partition is
 * created there later.
 */
import { FileSystemError } from "@samsa/env";
import { fitsFutureDirectoryName, LogDirectoryError } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import {
  type AlterReplicaLogDirsRequest,
  alterReplicaLogDirsRequest,
} from "@samsa/protocol/messages/alter-replica-log-dirs-request";
import { alterReplicaLogDirsResponse } from "@samsa/protocol/messages/alter-replica-log-dirs-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

interface RequestedMove {
  readonly topic: string;
  readonly partitionIndex: number;
  readonly path: string;
}

export const alterReplicaLogDirsHandler = defineHandler({
  name: "ALTER_REPLICA_LOG_DIRS",
  request: alterReplicaLogDirsRequest,
  response: alterReplicaLogDirsResponse,
  versions: { lowest: 1, highest: 2 },
  authorize: () => [{ operation: "ALTER", resource: clusterResource }],
  refuse({ request }, { errorCode: error }) {
    const byTopic = Map.groupBy(oncePerPartition(request), ({ topic }) => topic);
    const partitionsOf = (requested: readonly RequestedMove[]) =>
      requested.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error }));
    return {
      results: Array.from(byTopic, ([topicName, requested]) => ({ topicName, partitions: partitionsOf(requested) })),
    };
  },
  async handle(exchange, services) {
    const results = new Map<string, { partitionIndex: number; errorCode: number }[]>();
    for (const requested of oncePerPartition(exchange.request)) {
      const partitions = results.get(requested.topic) ?? [];
      results.set(requested.topic, partitions);
      partitions.push({ partitionIndex: requested.partitionIndex, errorCode: await move(services, requested) });
    }
    exchange.respond({
      results: Array.from(results, ([topicName, partitions]) => ({ topicName, partitions })),
    });
  },
});

/** When a partition is named more than once, the last entry counts. */
function oncePerPartition({ dirs }: AlterReplicaLogDirsRequest): RequestedMove[] {
  const requested = new Map<string, RequestedMove>();
  for (const { path, topics } of dirs) {
    for (const { name: topic, partitions } of topics) {
      for (const partitionIndex of partitions) {
        requested.set(`${partitionIndex} ${topic}`, { topic, partitionIndex, path });
      }
    }
  }
  return [...requested.values()];
}

async function move(services: NodeServices, { topic, partitionIndex, path }: RequestedMove): Promise<number> {
  const { partitions } = services;
  if (!fitsFutureDirectoryName(topic, partitionIndex)) return errorCode.INVALID_TOPIC_EXCEPTION;
  const target = partitions.store.directories.find((directory) => directory.path === path);
  if (target === undefined) return errorCode.LOG_DIR_NOT_FOUND;
  if (target.state === "offline") return errorCode.KAFKA_STORAGE_ERROR;
  if (target.isCordoned) return errorCode.INVALID_REPLICA_ASSIGNMENT;
  const isFailed = partitions.get(topic, partitionIndex)?.log.failure !== undefined;
  if (isFailed || partitions.isOffline(topic, partitionIndex)) return errorCode.KAFKA_STORAGE_ERROR;
  try {
    if (await partitions.move(topic, partitionIndex, target)) return errorCode.NONE;
  } catch (error) {
    if (!(error instanceof FileSystemError || error instanceof LogDirectoryError)) throw error;
    services.world.logger.warn(`${topic}-${partitionIndex} cannot be moved to ${path}`, { error });
    return errorCode.KAFKA_STORAGE_ERROR;
  }
  const isKnown = partitions.visible.topics.topic(topic)?.partitions.get(partitionIndex) !== undefined;
  return isKnown ? errorCode.REPLICA_NOT_AVAILABLE : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
}
