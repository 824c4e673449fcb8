/**
 * Checks any path of a log directory on disk: the whole log directory, a partition's directory, or a single file. It
 * changes nothing and takes no lock.
 *
 * Without `.kafka_cleanshutdown`, the broker is running or was killed: the file is written at a clean shutdown and
 * removed at the next start.
 */
import { CheckpointFormatError, parsePartitionOffsets } from "../files/checkpoint-file.ts";
import {
  bootstrapCheckpointFileName,
  cleanerCheckpointFileName,
  cleanShutdownFileName,
  highWatermarkCheckpointFileName,
  logStartOffsetCheckpointFileName,
  logSuffix,
  metadataLogDirectoryName,
  metaPropertiesFileName,
  offsetIndexSuffix,
  parentDirectoryOf,
  parseOffsetFileName,
  parsePartitionDirectory,
  recoveryPointCheckpointFileName,
  timeIndexSuffix,
  transactionIndexSuffix,
} from "../files/file-names.ts";
import { LogDirectoryError, readMetaProperties } from "../files/meta-properties.ts";
import { type LogVerificationContext, LogVerificationReport } from "./verification.ts";
import { type PartitionToVerify, verifyMetadataFile, verifyPartition } from "./verify-partition.ts";

const offsetCheckpoints = [
  recoveryPointCheckpointFileName,
  highWatermarkCheckpointFileName,
  logStartOffsetCheckpointFileName,
  cleanerCheckpointFileName,
];

export interface PathVerificationResult {
  readonly found: LogVerificationReport;
  /** Whether the broker was shut down cleanly. */
  readonly isStopped: boolean;
}

/**
 * Returns undefined if `path`, which must be absolute, contains nothing that can be checked. Rejects with
 * `FileSystemError`.
 */
export async function verifyLogFilesAtPath(
  tools: LogVerificationContext,
  path: string,
): Promise<PathVerificationResult | undefined> {
  const { files } = tools.world;
  const status = await files.status(path);
  if (status === undefined) return undefined;
  if (!status.isDirectory) return verifyFile(tools, path);
  const names = await files.list(path);
  if (names.some((name) => parseOffsetFileName(name, logSuffix) !== undefined)) return verifyOnePartition(tools, path);
  const isLogDirectory =
    names.includes(metaPropertiesFileName) || names.some((name) => parsePartitionDirectory(name).kind === "partition");
  return isLogDirectory ? verifyLogDirectory(tools, path, names) : undefined;
}

/** What the log directory's own files record about its partitions. Read before the partitions. */
class DirectoryFacts {
  readonly path: string;
  readonly isStopped: boolean;
  readonly #recoveryPoints = new Map<string, number>();
  readonly #cleaned = new Set<string>();

  private constructor(path: string, isStopped: boolean) {
    this.path = path;
    this.isStopped = isStopped;
  }

  static async read(
    tools: LogVerificationContext,
    path: string,
    found: LogVerificationReport,
  ): Promise<DirectoryFacts> {
    const { files } = tools.world;
    const facts = new DirectoryFacts(path, (await files.status(`${path}/${cleanShutdownFileName}`)) !== undefined);
    for (const name of offsetCheckpoints) {
      const file = `${path}/${name}`;
      if ((await files.status(file)) === undefined) continue;
      found.smallFiles++;
      try {
        for (const { topic, partition, offset } of parsePartitionOffsets(
          (await files.readWhole(file)).toString("utf8"),
        ))
          facts.#note(name, `${topic}-${partition}`, offset);
      } catch (error) {
        if (!(error instanceof CheckpointFormatError)) throw error;
        found.wrongFile(file, error.message);
      }
    }
    return facts;
  }

  #note(checkpoint: string, partition: string, offset: number): void {
    if (checkpoint === recoveryPointCheckpointFileName) this.#recoveryPoints.set(partition, offset);
    if (checkpoint === cleanerCheckpointFileName) this.#cleaned.add(partition);
  }

  partition(name: string): PartitionToVerify {
    return {
      directory: `${this.path}/${name}`,
      isStopped: this.isStopped,
      isCompacted: this.#cleaned.has(name),
      mayBeCompacted: name !== metadataLogDirectoryName && !this.#recoveryPoints.has(name),
      // Raft stores no recovery point for its log.
      recoveryPoint: name === metadataLogDirectoryName ? 0 : (this.#recoveryPoints.get(name) ?? 0),
    };
  }
}

async function verifyLogDirectory(
  tools: LogVerificationContext,
  path: string,
  names: readonly string[],
): Promise<PathVerificationResult> {
  const found = new LogVerificationReport();
  const facts = await DirectoryFacts.read(tools, path, found);
  if (names.includes(metaPropertiesFileName)) {
    found.smallFiles++;
    await readMetaProperties(tools.world, path).catch((error: unknown) => {
      if (!(error instanceof LogDirectoryError)) throw error;
      found.wrongFile(`${path}/${metaPropertiesFileName}`, error.message);
    });
  }
  if (names.includes(bootstrapCheckpointFileName))
    await verifyMetadataFile(tools, `${path}/${bootstrapCheckpointFileName}`, found);
  for (const name of names) {
    const { kind } = parsePartitionDirectory(name);
    // A directory marked as deleted is about to be removed.
    if (kind === "other" || kind === "deleted") continue;
    const status = await tools.world.files.status(`${path}/${name}`);
    if (status?.isDirectory) found.add(await verifyPartition(tools, facts.partition(name)));
  }
  return { found, isStopped: facts.isStopped };
}

async function verifyOnePartition(tools: LogVerificationContext, path: string): Promise<PathVerificationResult> {
  const { parent, name } = split(path);
  // Problems in the log directory's checkpoints are not reported for a single partition.
  const facts = await DirectoryFacts.read(tools, parent, new LogVerificationReport());
  return { found: await verifyPartition(tools, facts.partition(name)), isStopped: facts.isStopped };
}

/** Checks the segment of the file together with its indexes, whichever of them `path` is. */
async function verifyFile(tools: LogVerificationContext, path: string): Promise<PathVerificationResult | undefined> {
  const { parent, name } = split(path);
  const suffixes = [logSuffix, offsetIndexSuffix, timeIndexSuffix, transactionIndexSuffix];
  const baseOffset = suffixes.map((suffix) => parseOffsetFileName(name, suffix)).find((offset) => offset !== undefined);
  const directory = split(parent);
  const facts = await DirectoryFacts.read(tools, directory.parent, new LogVerificationReport());
  const { isStopped } = facts;
  if (baseOffset !== undefined) {
    const partition = { ...facts.partition(directory.name), directory: parent };
    return { found: await verifyPartition(tools, { ...partition, onlyBaseOffsets: new Set([baseOffset]) }), isStopped };
  }
  const found = new LogVerificationReport();
  return (await verifyMetadataFile(tools, path, found)) ? { found, isStopped } : undefined;
}

function split(path: string): { readonly parent: string; readonly name: string } {
  return { parent: parentDirectoryOf(path), name: path.slice(path.lastIndexOf("/") + 1) };
}
