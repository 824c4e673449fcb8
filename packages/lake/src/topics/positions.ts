/**
 * Where a table continues in each partition of its topic. An offset alone does not show that: after a recovery, an
 * unclean election or a power failure, the log is shorter and other records get the same offsets. A data directory that is
 * restored from a copy also uses leader epochs again, so a position has the CRC of its last batch, too.
 *
 * Invariant: the table has the records that the leader of a position's epoch had below its offset, except those that it
 * counts as missed.
 */
import { LakeError } from "../lake-error.ts";
import { committedOffsetsOf, type TableMetadata } from "../table/table-metadata.ts";

export interface PartitionPosition {
  readonly offset: number;
  /** -1 if it is unknown. */
  readonly leaderEpoch: number;
  /** That of the batch with the previous offset; undefined if it is unknown. */
  readonly crc?: number | undefined;
}

/** By partition. */
export type PartitionPositions = ReadonlyMap<number, PartitionPosition>;

/** What the leader of this epoch has: committed records from `start` up to `end` (exclusive). */
export interface PartitionOffsetRange {
  readonly start: number;
  readonly end: number;
  readonly leaderEpoch: number;
}

export type OffsetRangesByPartition = ReadonlyMap<number, PartitionOffsetRange>;

/** Numbers of offsets. Not every offset has a record. */
export interface LostOffsetCounts {
  /** Deleted from the topic before they were in the table. */
  readonly missed: number;
  /** In the table, but truncated from the topic. */
  readonly truncated: number;
}

/** A table compared with its topic. The losses are those that the table does not count yet. */
export interface TableProgress extends LostOffsetCounts {
  /** The next offset of each partition. */
  readonly offsets: ReadonlyMap<number, number>;
  /** The end of each partition's committed records. */
  readonly ends: ReadonlyMap<number, number>;
  /** The partitions with records that the table does not have. */
  readonly behind: PartitionPositions;
  /** The positions that differ from those in the table. */
  readonly moved: PartitionPositions;
  readonly lag: number;
}

/** The value is `EPOCH@OFFSET[@CRC]`. A writer of an earlier release changes only the offset; then the rest is unknown. */
const epochPrefix = "samsa.leader.epoch.";
const missedProperty = "samsa.missed.records";
const truncatedProperty = "samsa.truncated.records";
const initialOffsetsProperty = "samsa.initial.offsets";

/**
 * The log start offsets for an empty table. Records can be deleted before its first commit: by DeleteRecords, or by a
 * broker that has not heard of a rebuild yet.
 */
export function initialOffsetProperties(starts: ReadonlyMap<number, number>): Record<string, string> {
  return { [initialOffsetsProperty]: JSON.stringify([...starts]) };
}

/** Whether the table has read nothing yet, and its topic had lost records by then. A commit can have only offsets. */
export function beginsAfterDeletedRecords(metadata: TableMetadata): boolean {
  const starts: [number, number][] = JSON.parse(metadata.properties[initialOffsetsProperty] ?? "[]");
  const committed = committedOffsetsOf(metadata);
  const hasRead = starts.some(([partition, offset]) => (committed.get(partition) ?? 0) > offset);
  return !hasRead && starts.some(([, offset]) => offset > 0);
}

/** A partition without an initial offset is newer than the table, or was offline. It counts from offset 0. */
function missedBeforeFirstCommit(metadata: TableMetadata, offsets: ReadonlyMap<number, number>): number {
  const stored = metadata.properties[initialOffsetsProperty];
  if (stored === undefined || committedOffsetsOf(metadata).size > 0) return 0;
  const starts = new Map<number, number>(JSON.parse(stored));
  return [...offsets].reduce((sum, [partition, offset]) => sum + Math.max(0, offset - (starts.get(partition) ?? 0)), 0);
}

export function partitionPositionsOf(metadata: TableMetadata): PartitionPositions {
  return new Map(
    Array.from(committedOffsetsOf(metadata), ([partition, offset]) => {
      const [epoch, ofOffset, crc] = metadata.properties[`${epochPrefix}${partition}`]?.split("@") ?? [];
      if (Number(ofOffset) !== offset) return [partition, { offset, leaderEpoch: -1 }];
      return [partition, { offset, leaderEpoch: Number(epoch), ...(crc !== undefined && { crc: Number(crc) }) }];
    }),
  );
}

export function readLostOffsetCounts({ properties }: TableMetadata): LostOffsetCounts {
  return { missed: Number(properties[missedProperty] ?? 0), truncated: Number(properties[truncatedProperty] ?? 0) };
}

/** The properties that a commit sets besides the offsets of these positions. */
export function partitionPositionProperties(
  metadata: TableMetadata,
  positions: PartitionPositions,
  added: LostOffsetCounts & Pick<TableProgress, "offsets">,
): Record<string, string> {
  const { missed, truncated } = readLostOffsetCounts(metadata);
  const properties: Record<string, string> = {};
  for (const [partition, { offset, leaderEpoch, crc }] of positions)
    properties[`${epochPrefix}${partition}`] = `${leaderEpoch}@${offset}${crc === undefined ? "" : `@${crc}`}`;
  const newlyMissed = added.missed + missedBeforeFirstCommit(metadata, added.offsets);
  if (newlyMissed > 0) properties[missedProperty] = String(missed + newlyMissed);
  if (added.truncated > 0) properties[truncatedProperty] = String(truncated + added.truncated);
  return properties;
}

/** `epochEnds`: where the epochs of those positions end in the log that are from earlier leaders. */
export function computeTableProgress(
  positions: PartitionPositions,
  ranges: OffsetRangesByPartition,
  epochEnds: ReadonlyMap<number, number>,
): TableProgress {
  const [behind, moved] = [new Map<number, PartitionPosition>(), new Map<number, PartitionPosition>()];
  const offsets = new Map<number, number>();
  let [missed, truncated, lag] = [0, 0, 0];
  // A commit with epochs has a position for each partition, so a partition without one is newer than the table.
  const hasAllPartitions = Array.from(positions.values()).some(({ leaderEpoch }) => leaderEpoch >= 0);
  for (const [partition, { start, end, leaderEpoch }] of ranges) {
    // The first position is committed without records, too, so that records deleted after it count as missed.
    const stored = positions.get(partition);
    const next = stored?.offset ?? (hasAllPartitions ? 0 : start);
    const epochEnd = epochEnds.get(partition) ?? -1;
    const valid = epochEnd < 0 ? next : Math.min(next, epochEnd);
    const offset = Math.max(valid, start);
    truncated += next - valid;
    missed += offset - valid;
    lag += Math.max(0, end - offset);
    offsets.set(partition, offset);
    const position = { ...(offset === stored?.offset && stored), offset, leaderEpoch };
    if (offset < end) behind.set(partition, position);
    if (offset !== stored?.offset || leaderEpoch !== stored.leaderEpoch) moved.set(partition, position);
  }
  const ends = new Map(Array.from(ranges, ([partition, { end }]) => [partition, end]));
  return { offsets, ends, behind, moved, missed, truncated, lag };
}

/** Whether another writer has committed from a leader that is newer than the ranges, or from an unknown one. */
export function areOffsetRangesStale(positions: PartitionPositions, ranges: OffsetRangesByPartition): boolean {
  return Array.from(positions).some(([partition, { leaderEpoch }]) => {
    const range = ranges.get(partition);
    return leaderEpoch < 0 || (range !== undefined && leaderEpoch > range.leaderEpoch);
  });
}

interface TableAndTopicNames {
  readonly name: string;
  readonly topic: string;
}

/**
 * Throws a conflict if a position is beyond its log and the epochs do not show where the two diverge. Nothing is
 * rewound then, because a leader that does not know of its successor looks the same.
 */
export function checkNotAheadOfLog(
  table: TableAndTopicNames,
  positions: PartitionPositions,
  ranges: OffsetRangesByPartition,
): void {
  for (const [partition, { end, leaderEpoch }] of ranges) {
    const position = positions.get(partition);
    if (position === undefined || (position.leaderEpoch >= 0 && position.leaderEpoch < leaderEpoch)) continue;
    if (position.offset > end || position.leaderEpoch > leaderEpoch)
      throw new LakeError("conflict", otherLogProblem(table, partition, position));
  }
}

export function otherLogProblem(
  { name, topic }: TableAndTopicNames,
  partition: number,
  { offset }: PartitionPosition,
): string {
  return `The table ${name} does not match ${topic}-${partition}: it continues at offset ${offset}, which is from another log. That happens after a restore from a backup, or after several unclean elections. samsa tables rebuild ${name} fills the table again, with only the records that the topic has. samsa topics alter ${topic} --table --table-name NAME starts a second table instead.`;
}
