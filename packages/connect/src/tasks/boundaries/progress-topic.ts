/** Creates and deletes the topic of a connector's boundaries. */
import { crc32 } from "node:zlib";
import { type Kafka, KafkaError, type Producer } from "@samsa/client";
import {
  createTopic,
  Deadline,
  parseSourceProgressTopic,
  permittedTopics,
  type SnapshotProgress,
  type SourceProgress,
  SourceProgressReader,
  sourceProgressKeys,
  sourceProgressTopic,
} from "@samsa/client/internals";
import type { TaskContext } from "../task-context.ts";

export const loadTimeoutMs = 30_000;

const compacted = { "cleanup.policy": "compact" };
/** Each reader begins at the start, so old records and their markers should go soon. */
const shortLived = { "segment.bytes": "4194304", "delete.retention.ms": "600000", "min.compaction.lag.ms": "0" };

/** Two groups of workers can have connectors with the same name, but not with the same transactional id. */
const ownerOf = (transactionalId: string): string => crc32(transactionalId).toString(16).padStart(8, "0");

export function progressTopicOf(transactionalId: string, topicPrefix: string): string {
  return sourceProgressTopic({ owner: ownerOf(transactionalId), topicPrefix });
}

/** Brokers log no denial for it. */
export async function mayUseProgressTopic(kafka: Kafka, name: string): Promise<boolean> {
  for (const operation of ["READ", "WRITE"] as const)
    if ((await permittedTopics(kafka, [name], operation, { includeMissing: true })).size === 0) return false;
  return true;
}

/** Creates the topic if it is missing. Returns why the connector cannot use it, if it cannot. */
export async function requireProgressTopic(kafka: Kafka, name: string): Promise<string | undefined> {
  if (!(await mayUseProgressTopic(kafka, name))) return `it lacks READ or WRITE on ${name}`;
  if ((await kafka.admin().topics.describe([name]))[0]?.error === undefined) return undefined;
  const create = (configs: Record<string, string>) => createTopic(kafka, { name, partitions: 1, configs });
  try {
    await create({ ...compacted, ...shortLived }).catch((error: unknown) => {
      // Hosted services refuse some settings.
      if (KafkaError.is(error) && ["POLICY_VIOLATION", "INVALID_CONFIG"].includes(error.code)) return create(compacted);
      throw error;
    });
    return undefined;
  } catch (error) {
    if (!KafkaError.is(error) || error.retriable || error.code === "TIMED_OUT") throw error;
    return error.message;
  }
}

interface Announcement {
  readonly transactionalId: string;
  readonly topicPrefix: string;
  readonly producer: Producer<Uint8Array | null, Uint8Array | null>;
}

interface ProgressContext extends Pick<TaskContext, "kafka" | "logger"> {
  readonly signal?: AbortSignal;
}

interface StoredProgress {
  readonly hasSource: boolean;
  /** Whether any of the source's tables has it. */
  readonly hasRowSecurity: boolean;
  readonly snapshot: SnapshotProgress | undefined;
}

/** Creates the topic if it is missing. Returns undefined if the connector cannot use it. */
export async function readProgressTopic(
  { kafka, logger, signal }: ProgressContext,
  name: string,
): Promise<StoredProgress | undefined> {
  if ((await requireProgressTopic(kafka, name)) !== undefined) return undefined;
  const deadline = new Deadline(kafka.cluster.world.clock, loadTimeoutMs, signal);
  // The client may still know the id of a deleted topic.
  kafka.cluster.removed(name);
  const reader = new SourceProgressReader(kafka, await kafka.cluster.topic(name, deadline), { logger });
  try {
    await reader.catchUp("end", deadline);
    return {
      hasSource: (reader.source ?? reader.awaitedConnector) !== undefined,
      hasRowSecurity: reader.topics.values().some(({ hasRowSecurity }) => hasRowSecurity),
      snapshot: reader.snapshot,
    };
  } finally {
    reader.close();
  }
}

/** Tells readers that the connector exists, unless its progress topic does that already. */
export async function announceSource(
  context: TaskContext,
  { transactionalId, topicPrefix, producer }: Announcement,
): Promise<void> {
  const name = progressTopicOf(transactionalId, topicPrefix);
  if ((await readProgressTopic(context, name))?.hasSource !== false) return;
  const connector = context.connectorName;
  const source: SourceProgress = { version: 1, connector, progressTopicId: "", completeMs: 0, completeOffset: 0 };
  const record = {
    partition: 0,
    key: Buffer.from(sourceProgressKeys.source),
    value: Buffer.from(JSON.stringify(source)),
  };
  await producer.transaction((transaction) => transaction.send(name, record));
}

/**
 * Withdraws the connector's boundaries, except those in the topic `kept`. Without DELETE, tombstones do it. They also do
 * it if a table has row-level security, because its rows outlast the connector, and SQL must still refuse them.
 */
export async function removeProgressTopics(
  context: ProgressContext,
  transactionalId: string,
  kept?: string,
): Promise<void> {
  const { kafka } = context;
  const { topics } = kafka.admin();
  for (const { name } of await topics.list()) {
    if (name === kept || parseSourceProgressTopic(name)?.owner !== ownerOf(transactionalId)) continue;
    const mayDelete = (await permittedTopics(kafka, [name], "DELETE")).has(name);
    const isObsolete = mayDelete && (await readProgressTopic(context, name))?.hasRowSecurity !== true;
    if (isObsolete && (await topics.delete([name]))[0]?.error === undefined) continue;
    if (!(await mayUseProgressTopic(kafka, name))) continue;
    await using producer = kafka.producer();
    for (const key of [sourceProgressKeys.source, sourceProgressKeys.snapshot])
      await producer.send(name, { partition: 0, key, value: null });
  }
}
