/** How writes, boundaries and the brokers' own offsets change the progress of topics. An unchanged one keeps its object. */
import type { Kafka } from "@samsa/client";
import {
  Deadline,
  listStableEnds,
  partitionByKey,
  permittedTopics,
  type TableFault,
  type TopicProgress,
} from "@samsa/client/internals";
import type { RoutedRecord, StoredPosition } from "../send-records.ts";

export const unknownTopic: TopicProgress = { topicId: "", written: [], ends: null };

const listTimeoutMs = 2000;

export interface ListedTopic {
  readonly id: string;
  /** Undefined if a partition is offline. */
  readonly ends: readonly number[] | undefined;
}

export const isWhole = ({ written, ends }: TopicProgress): boolean => ends !== null && isSame(written, ends);

const isSame = (a: readonly number[], b: readonly number[]): boolean =>
  a === b || (a.length === b.length && a.every((offset, partition) => offset === b[partition]));

/** `stored`: the topic's records in one transaction, in their order. */
export function afterWrite(progress: TopicProgress, stored: readonly StoredPosition[]): TopicProgress {
  const written = [...progress.written];
  // The transaction's marker follows the last record.
  for (const { partition, offset } of stored) written[partition] = offset + 2;
  return { ...progress, written: Array.from(written, (offset) => offset ?? 0) };
}

/** Returns where the records land if nobody else writes their topics; undefined if a partition is not known. */
export function expectedPositions(
  records: readonly RoutedRecord[],
  topics: ReadonlyMap<string, TopicProgress>,
  { cluster }: Kafka,
): StoredPosition[] | undefined {
  const nextOffsets = new Map<string, number[]>();
  const positions: StoredPosition[] = [];
  for (const { topic, record } of records) {
    const count = cluster.metadata.topics.get(topic)?.partitions.length;
    const next = nextOffsets.get(topic) ?? [...(topics.get(topic)?.written ?? [])];
    const partition = record.partition ?? (count === 1 ? 0 : count && partitionByKey(record.key ?? null, count));
    const offset = typeof partition === "number" ? next[partition] : undefined;
    if (typeof partition !== "number" || offset === undefined) return undefined;
    positions.push({ topic, partition, offset });
    next[partition] = offset + 1;
    nextOffsets.set(topic, next);
  }
  return positions;
}

/** `completeMs`: that of the boundary before. */
export function afterBoundary(
  progress: TopicProgress,
  isCovered: boolean,
  completeMs: number,
  fault: TableFault | undefined,
): TopicProgress {
  const { topicId, written, ends } = progress;
  const hasSameFault = progress.fault?.kind === fault?.kind && progress.fault?.reason === fault?.reason;
  if (hasSameFault && (isCovered ? isWhole(progress) : ends === null)) return progress;
  if (isCovered && fault === undefined) return { topicId, written, ends: written };
  const lastMs = ends === null || progress.fault !== undefined ? (progress.completeMs ?? 0) : completeMs;
  return { topicId, written, ends: isCovered ? written : null, completeMs: lastMs, ...(fault && { fault }) };
}

/** At a boundary. `outdatedColumns`: defined if it covers the topic's other columns. */
export function withPartialBoundary(
  progress: TopicProgress,
  outdatedColumns: readonly string[] | undefined,
): TopicProgress {
  const { partial: before, ...rest } = progress;
  const partial = outdatedColumns && { ends: progress.written, outdatedColumns };
  if (JSON.stringify(partial) === JSON.stringify(before)) return progress;
  return partial === undefined ? rest : { ...rest, partial };
}

export function withList(
  progress: TopicProgress,
  list: "droppedColumns" | "newKey" | "descendants",
  names: TopicProgress[typeof list],
): TopicProgress {
  if (String(names) === String(progress[list])) return progress;
  const { [list]: _, ...rest } = progress;
  return names === undefined ? rest : { ...rest, [list]: names };
}

/** A table that is no longer read keeps its flag, because its topic keeps the rows. */
export function withRowSecurity(progress: TopicProgress, isEnabled: boolean | undefined): TopicProgress {
  if (isEnabled === undefined || isEnabled === (progress.hasRowSecurity ?? false)) return progress;
  const { hasRowSecurity: _, ...rest } = progress;
  return isEnabled ? { ...rest, hasRowSecurity: true } : rest;
}

/** Whether the topic was created again, or is shorter than what the connector has written. */
export function hasLostRecords(
  { topicId, written }: TopicProgress,
  { id, ends }: ListedTopic,
  isExact: boolean,
): boolean {
  if (ends === undefined) return false;
  return (
    (topicId !== "" && topicId !== id) ||
    (isExact && written.some((offset, partition) => offset > (ends[partition] ?? 0)))
  );
}

/** Takes in aborted records and those of other writers. `isExact`: no marker of the connector is on its way. */
export function afterListing(progress: TopicProgress, { id, ends }: ListedTopic, isExact: boolean): TopicProgress {
  if (ends === undefined) return progress;
  if (hasLostRecords(progress, { id, ends }, isExact))
    return withRowSecurity({ topicId: id, written: ends, ends: null }, progress.hasRowSecurity);
  // Readers must see the records of a writer that takes the table over.
  if (progress.fault?.kind === "removed" && progress.topicId === id) return progress;
  const length = Math.max(ends.length, progress.written.length);
  const written = Array.from({ length }, (_, at) => Math.max(ends[at] ?? 0, progress.written[at] ?? 0));
  return progress.topicId === id && isSame(written, progress.written)
    ? progress
    : { ...progress, topicId: id, written };
}

/** Omits the topics that do not exist, or that the connector may not write. */
export async function listTopics(kafka: Kafka, names: readonly string[]): Promise<ReadonlyMap<string, ListedTopic>> {
  const deadline = new Deadline(kafka.cluster.world.clock, listTimeoutMs);
  const existing = await deadline.within(permittedTopics(kafka, names, "WRITE"), "no topics were described");
  if (existing.size === 0) return new Map();
  const topics = [...(await kafka.cluster.uncachedMetadata([...existing], deadline)).topics.values()];
  const online = topics.filter(({ partitions }) => partitions.every(({ leader }) => leader >= 0));
  const ends = await listStableEnds(kafka, online, deadline);
  return new Map(topics.map(({ name, id }) => [name, { id, ends: ends.get(name) }]));
}
