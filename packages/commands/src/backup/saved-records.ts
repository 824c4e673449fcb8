/** Reads the records of a backup: for the checks before a restore, and for the topics of the registry and of Connect. */
import { isAbortMarker, iterateStoredBatches, readRecords, recordBatch } from "@samsa/protocol/records";
import type { BackupLocation } from "./backup-location.ts";
import type { TopicBackup, TopicMetadata } from "./manifest.ts";

interface TextRecord {
  readonly key: string;
  readonly value: string | null;
}

const readOptions = { decompressedBytesMax: 256 * 1024 * 1024 };
/** The keys of Kafka Connect's topic with configurations. */
const connectKey = /^(?:(?:connector|target-state|tasks?|commit|restart-connector|logger-cluster)-|session-key$)/;

/** Yields the batches of the topic's first partition. */
async function* savedBatches(location: BackupLocation, topic: TopicBackup): AsyncGenerator<Buffer> {
  for (const object of topic.partitions[0]?.objects ?? []) yield await location.readRecords(object, topic.name);
}

async function* committedRecords(log: AsyncIterable<Buffer>): AsyncGenerator<TextRecord> {
  const open = new Map<number, TextRecord[]>();
  for await (const batches of log) {
    for (const { bytes, isLegacy } of iterateStoredBatches(batches)) {
      if (isLegacy) continue;
      const producerId = recordBatch.producerId(bytes, 0);
      const records = readRecords(bytes, 0, readOptions);
      if (recordBatch.isControl(bytes, 0)) {
        if (records[0] !== undefined && !isAbortMarker(records[0].key)) yield* open.get(producerId) ?? [];
        open.delete(producerId);
        continue;
      }
      const texts = records.map(({ key, value }) => ({ key: key?.toString() ?? "", value: value?.toString() ?? null }));
      if (!recordBatch.isTransactional(bytes, 0)) yield* texts;
      else open.set(producerId, (open.get(producerId) ?? []).concat(texts));
    }
  }
}

/** The latest value of each key, in the order in which they were written. */
export async function readLatestBackupValuesByKey(
  location: BackupLocation,
  topic: TopicBackup,
): Promise<Map<string, string>> {
  const latest = new Map<string, string>();
  for await (const { key, value } of committedRecords(savedBatches(location, topic))) {
    latest.delete(key);
    if (value !== null) latest.set(key, value);
  }
  return latest;
}

export function readRunningConnectorNames(location: BackupLocation, topic: TopicBackup): Promise<string[]> {
  return runningConnectorNames(topic, savedBatches(location, topic));
}

/** The connectors that were running. Connect's topic is recognised by its records, because it can have any name. */
export async function runningConnectorNames(topic: TopicMetadata, log: AsyncIterable<Buffer>): Promise<string[]> {
  if (!topic.isCompacted || topic.partitionCount > 1) return [];
  const connectors = new Set<string>();
  const halted = new Set<string>();
  let isConnect = /connect.*config/i.test(topic.name);
  for await (const { key, value } of committedRecords(log)) {
    isConnect ||= connectKey.test(key);
    if (!isConnect) return [];
    const [, kind, name = ""] = /^(connector|target-state)-(.+)$/s.exec(key) ?? [];
    if (kind === "connector" && value?.includes('"connector.class"')) connectors.add(name);
    else if (kind === "connector") connectors.delete(name);
    if (kind === "target-state" && /"(?:PAUSED|STOPPED)"/.test(value ?? "")) halted.add(name);
    else if (kind === "target-state" || value === null) halted.delete(name);
  }
  return [...connectors].filter((name) => !halted.has(name));
}
