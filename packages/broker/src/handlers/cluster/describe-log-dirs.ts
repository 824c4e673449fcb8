/**
 * DescribeLogDirs (key 35): the log directories of this broker, the logs in them and their free space (KIP-113).
 * Versions 1 to 5.
 *
 * 2: flexible; 3: a top-level error; 4: total and usable bytes (KIP-827); 5: cordoned directories (KIP-1066). Without
 * topics every log is described.
 */
import { FileSystemError } from "@samsa/env";
import type { LogDirectory, PartitionLog } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import {
  type DescribeLogDirsRequest,
  describeLogDirsRequest,
} from "@samsa/protocol/messages/describe-log-dirs-request";
import { describeLogDirsResponse } from "@samsa/protocol/messages/describe-log-dirs-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const unknownOffsetLag = -1;

export const describeLogDirsHandler = defineHandler({
  name: "DESCRIBE_LOG_DIRS",
  request: describeLogDirsRequest,
  response: describeLogDirsResponse,
  versions: { lowest: 1, highest: 5 },
  authorize: () => [{ operation: "DESCRIBE", resource: clusterResource }],
  refuse: (_exchange, { errorCode: error }) => ({ errorCode: error }),
  async handle(exchange, services) {
    const isRequested = requestedPartitions(exchange.request);
    const { directories } = services.partitions.store;
    exchange.respond({
      errorCode: errorCode.NONE,
      results: await Promise.all(directories.map((directory) => describe(services, directory, isRequested))),
    });
  },
});

type IsRequested = (log: PartitionLog) => boolean;

function requestedPartitions({ topics }: DescribeLogDirsRequest): IsRequested {
  if (topics === null) return () => true;
  const requested = new Map(topics.map(({ topic, partitions }) => [topic, new Set(partitions)]));
  return (log) => requested.get(log.topic)?.has(log.partition) === true;
}

async function describe(services: NodeServices, directory: LogDirectory, isRequested: IsRequested) {
  const offline = { errorCode: errorCode.KAFKA_STORAGE_ERROR, logDir: directory.path };
  if (directory.state === "offline") return offline;
  try {
    const { totalBytes, usableBytes } = await services.world.files.space(directory.path);
    const topics = topicsIn(services, directory, isRequested);
    const isCordoned = directory.isCordoned && services.partitions.visible.features.canCordonDirectories;
    return { errorCode: errorCode.NONE, logDir: directory.path, topics, totalBytes, usableBytes, isCordoned };
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    return offline;
  }
}

function topicsIn(services: NodeServices, directory: LogDirectory, isRequested: IsRequested) {
  const byTopic = new Map<string, ReturnType<typeof partitionOf>[]>();
  const add = (log: PartitionLog, describeOne: typeof partitionOf): void => {
    if (!isRequested(log)) return;
    const partitions = byTopic.get(log.topic) ?? [];
    byTopic.set(log.topic, partitions);
    partitions.push(describeOne(services, log));
  };
  for (const log of directory.partitions.values()) add(log, partitionOf);
  for (const log of directory.futures.values()) add(log, futureOf);
  return Array.from(byTopic, ([name, partitions]) => ({ name, partitions }));
}

/** A log that belongs to no topic is not a replica, so it has no lag. */
function partitionOf(services: NodeServices, log: PartitionLog) {
  const isReplica = services.partitions.get(log.topic, log.partition)?.log === log;
  return {
    partitionIndex: log.partition,
    partitionSize: log.sizeInBytes,
    offsetLag: isReplica ? Math.max(0, log.highWatermark - log.logEndOffset) : unknownOffsetLag,
    isFutureKey: false,
  };
}

/** The future replica that is being moved here; its lag counts from the current replica. */
function futureOf(services: NodeServices, future: PartitionLog) {
  const log = services.partitions.get(future.topic, future.partition)?.log;
  return {
    partitionIndex: future.partition,
    partitionSize: future.sizeInBytes,
    offsetLag:
      log?.failure === undefined && log !== undefined ? log.logEndOffset - future.logEndOffset : unknownOffsetLag,
    isFutureKey: true,
  };
}
