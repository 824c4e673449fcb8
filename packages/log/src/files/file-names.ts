/**
 * The names of Kafka's files and directories in a log directory. Offsets in file names have twenty digits.
 *
 * Invariant: parsing a name that was made here returns the original values.
 */
import assert from "node:assert";

export const logSuffix = ".log";
export const offsetIndexSuffix = ".index";
export const timeIndexSuffix = ".timeindex";
export const transactionIndexSuffix = ".txnindex";
export const snapshotSuffix = ".snapshot";
/** A run of the key index. Apache Kafka ignores files with this suffix. */
export const keyRunSuffix = ".keys";
/** Marks a file that is about to be removed. */
export const deletedSuffix = ".deleted";
/** A segment that compaction is writing; incomplete. */
export const cleanedSuffix = ".cleaned";
/** A complete and durable segment that compaction has written and that is replacing old ones. */
export const swapSuffix = ".swap";

export const partitionMetadataFileName = "partition.metadata";
export const leaderEpochCheckpointFileName = "leader-epoch-checkpoint";
export const recoveryPointCheckpointFileName = "recovery-point-offset-checkpoint";
export const highWatermarkCheckpointFileName = "replication-offset-checkpoint";
export const cleanerCheckpointFileName = "cleaner-offset-checkpoint";
export const logStartOffsetCheckpointFileName = "log-start-offset-checkpoint";
export const metaPropertiesFileName = "meta.properties";
export const lockFileName = ".lock";
export const cleanShutdownFileName = ".kafka_cleanshutdown";
/** Only Samsa has these files. */
export const runningMarkerFileName = ".samsa_running";
export const replayPointsFileName = ".samsa_replay_points";
export const journalFileNames = [".samsa_journal_0", ".samsa_journal_1"] as const;
/** Created in a log directory when tiered storage is enabled, and never removed. */
export const remoteIndexCacheDirectoryName = "remote-log-index-cache";
/** The metadata log is in a log directory like any partition, but belongs to raft. */
export const metadataLogDirectoryName = "__cluster_metadata-0";
/** Written when a metadata directory is formatted; read by the controller at each start. */
export const bootstrapCheckpointFileName = "bootstrap.checkpoint";
/** In the metadata log's directory; belongs to raft. */
export const quorumStateFileName = "quorum-state";

const directoryNameLengthMax = 255;
/**
 * The length of the unique part that distinguishes several directories of one partition: sixteen bytes in hexadecimal.
 */
const uniqueLength = 32;

export function offsetFileName(offset: number, suffix: string): string {
  assert(Number.isSafeInteger(offset) && offset >= 0, `invalid offset ${offset} for a file name`);
  if (offset > 0) return String(offset).padStart(20, "0") + suffix;
  const known = firstNames.get(suffix);
  if (known !== undefined) return known;
  const name = firstDigits + suffix;
  firstNames.set(suffix, name);
  return name;
}

export function snapshotPath(directory: string, offset: number): string {
  return `${directory}/${offsetFileName(offset, snapshotSuffix)}`;
}

/** The file names of segments at offset 0, by suffix. All idle partitions share these strings. */
const firstNames = new Map<string, string>();
const firstDigits = "0".repeat(20);

/** Returns the offset in a name of twenty digits and this suffix; undefined for any other name. */
export function parseOffsetFileName(name: string, suffix: string): number | undefined {
  if (name.length !== 20 + suffix.length || !name.endsWith(suffix)) return undefined;
  const digits = name.slice(0, 20);
  if (!/^\d{20}$/.test(digits)) return undefined;
  const offset = Number(digits);
  return Number.isSafeInteger(offset) ? offset : undefined;
}

export function partitionDirectoryName(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/** Returns the name that a partition's directory gets before its files are removed. */
export function deletedDirectoryName(topic: string, partition: number, unique: string): string {
  return markedDirectoryName(topic, `-${partition}.${unique}-delete`);
}

/**
 * Returns the name of the directory to which a moving replica is copied. It must contain the whole topic name, so it is
 * undefined if that would be too long: as in Kafka, such replicas cannot be moved.
 */
export function futureDirectoryName(topic: string, partition: number, unique: string): string | undefined {
  const name = `${topic}-${partition}.${unique}-future`;
  return name.length > directoryNameLengthMax ? undefined : name;
}

/** Returns whether the partition's replicas can be moved. */
export function fitsFutureDirectoryName(topic: string, partition: number): boolean {
  return futureDirectoryName(topic, partition, "0".repeat(uniqueLength)) !== undefined;
}

/** Returns the name for a partition that belongs to no topic of the cluster. It is kept for an operator to inspect. */
export function strayDirectoryName(topic: string, partition: number, unique: string): string {
  return markedDirectoryName(topic, `-${partition}.${unique}-stray`);
}

function markedDirectoryName(topic: string, suffix: string): string {
  return topic.slice(0, directoryNameLengthMax - suffix.length) + suffix;
}

export type PartitionDirectory =
  | { readonly kind: "partition" | "future"; readonly topic: string; readonly partition: number }
  | { readonly kind: "deleted" | "stray" | "other" };

/** Parses the name of a directory in a log directory. */
export function parsePartitionDirectory(name: string): PartitionDirectory {
  const marked = /^\S+-\S+\.[^.\s]+-(delete|future|stray)$/.exec(name);
  if (marked !== null) {
    if (marked[1] === "delete") return { kind: "deleted" };
    if (marked[1] === "stray") return { kind: "stray" };
    const copied = parsePartition(name.slice(0, name.lastIndexOf(".")));
    return copied === undefined ? { kind: "other" } : { kind: "future", ...copied };
  }
  const named = parsePartition(name);
  return named === undefined ? { kind: "other" } : { kind: "partition", ...named };
}

function parsePartition(name: string): { topic: string; partition: number } | undefined {
  const dash = name.lastIndexOf("-");
  const digits = name.slice(dash + 1);
  if (dash <= 0 || !/^\d{1,10}$/.test(digits)) return undefined;
  return { topic: name.slice(0, dash), partition: Number(digits) };
}

/** Returns the parent directory; "/" for "/". */
export function parentDirectoryOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash <= 0 ? "/" : path.slice(0, slash);
}
