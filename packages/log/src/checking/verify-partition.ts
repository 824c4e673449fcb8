/**
 * Checks one partition's directory on disk: its segments one by one, the gaps between them, and the small files next to
 * them.
 *
 * Invariants: nothing is changed and no lock is taken, so the broker may be running. If it was not shut down cleanly,
 * each problem is checked a second time and reported only if it persists: the file may have been written, truncated or
 * compacted while it was read.
 */
import { FileSystemError } from "@samsa/env";
import { CheckpointFormatError, parseEpochEntries } from "../files/checkpoint-file.ts";
import {
  leaderEpochCheckpointFileName,
  logSuffix,
  offsetIndexSuffix,
  parseOffsetFileName,
  partitionMetadataFileName,
  quorumStateFileName,
  snapshotSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
} from "../files/file-names.ts";
import { parsePartitionMetadata } from "../files/partition-metadata.ts";
import { iterateProducerSnapshot } from "../producers/producer-snapshot.ts";
import { type LogVerificationContext, type LogVerificationFinding, LogVerificationReport } from "./verification.ts";
import { verifyMetadataSnapshot } from "./verify-metadata-snapshot.ts";
import { type SegmentVerificationResult, verifySegment } from "./verify-segment.ts";

export interface PartitionToVerify {
  readonly directory: string;
  /** The broker was shut down cleanly (`.kafka_cleanshutdown` exists), so nothing is being written. */
  readonly isStopped: boolean;
  /** The cleaner's checkpoint contains the partition, so offsets may be missing. */
  readonly isCompacted: boolean;
  /** The log must reach at least this offset; 0 if unknown. */
  readonly recoveryPoint: number;
  /** No checkpoint contains the partition, for example after a restore from a backup, so it may have been compacted. */
  readonly mayBeCompacted: boolean;
  /** Checks only the segments with these base offsets; all if undefined. */
  readonly onlyBaseOffsets?: ReadonlySet<number>;
}

/** Rejects with `FileSystemError` if the directory cannot be read. */
export async function verifyPartition(
  tools: LogVerificationContext,
  partition: PartitionToVerify,
): Promise<LogVerificationReport> {
  const first = await new PartitionCheck(tools, partition).run();
  if (partition.isStopped || first.problems.length === 0) return first;
  const second = await new PartitionCheck(tools, partition).run();
  const before = new Set(first.problems.map(textOf));
  const lasting = second.problems.filter((problem) => before.has(textOf(problem)));
  second.problems.splice(0, second.problems.length, ...lasting);
  return second;
}

function textOf({ file, position, offset, what }: LogVerificationFinding): string {
  return `${file} ${position} ${offset} ${what}`;
}

class PartitionCheck {
  readonly #tools: LogVerificationContext;
  readonly #partition: PartitionToVerify;
  readonly #found = new LogVerificationReport();

  constructor(tools: LogVerificationContext, partition: PartitionToVerify) {
    this.#tools = tools;
    this.#partition = partition;
  }

  async run(): Promise<LogVerificationReport> {
    const { directory, onlyBaseOffsets } = this.#partition;
    const names = await this.#tools.world.files.list(directory);
    const bases = offsetsOf(names, logSuffix);
    this.#found.partitions = 1;
    if (onlyBaseOffsets === undefined) for (const name of names) await this.#checkSmallFile(name);
    this.#findOrphans(names, bases);
    await this.#checkSegments(bases);
    return this.#found;
  }

  async #checkSegments(bases: readonly number[]): Promise<void> {
    const { directory, isStopped, isCompacted, onlyBaseOffsets } = this.#partition;
    const openTransactions = new Map<number, number>();
    let before: (SegmentVerificationResult & { readonly baseOffset: number }) | undefined;
    for (const [index, baseOffset] of bases.entries()) {
      if (onlyBaseOffsets !== undefined && !onlyBaseOffsets.has(baseOffset)) continue;
      const nextBaseOffset = bases[index + 1];
      const segment = { directory, baseOffset, nextBaseOffset, isStopped, isCompacted, openTransactions };
      const result = await this.#unlessDeleted(() => verifySegment(this.#tools, segment, this.#found));
      if (result === undefined) continue;
      if (before !== undefined && onlyBaseOffsets === undefined) this.#checkHole(before, result, baseOffset);
      before = { ...result, baseOffset };
    }
    const { recoveryPoint } = this.#partition;
    if (before?.isWhole && onlyBaseOffsets === undefined && before.endOffset < recoveryPoint)
      this.#found.problem({
        file: directory,
        position: -1,
        offset: before.endOffset,
        what: `the log ends here, below its recovery point ${recoveryPoint}`,
      });
  }

  /** A gap between segments is data loss unless the partition was, or may have been, compacted. */
  #checkHole(before: SegmentVerificationResult, after: SegmentVerificationResult, baseOffset: number): void {
    if (this.#partition.isCompacted || before.isCleaned || after.isCleaned || !before.isWhole) return;
    if (before.endOffset >= baseOffset) return;
    const finding = {
      file: this.#partition.directory,
      position: -1,
      offset: before.endOffset,
      what: `offsets ${before.endOffset} to ${baseOffset - 1} are missing between two segments`,
    };
    if (this.#partition.mayBeCompacted) this.#found.note({ ...finding, what: `${finding.what}: compacted, or lost` });
    else this.#found.problem(finding);
  }

  /** Ignores files that disappear while a broker is running: their segments were deleted or compacted. */
  async #unlessDeleted<T>(check: () => Promise<T>): Promise<T | undefined> {
    try {
      return await check();
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      const finding = { file: error.path, position: -1, offset: -1, what: `${error.operation}: ${error.code}` };
      if (error.code === "ENOENT" && !this.#partition.isStopped) this.#found.note(finding);
      else this.#found.problem(finding);
      return undefined;
    }
  }

  #findOrphans(names: readonly string[], bases: readonly number[]): void {
    const known = new Set(bases);
    for (const suffix of [offsetIndexSuffix, timeIndexSuffix, transactionIndexSuffix]) {
      for (const offset of offsetsOf(names, suffix)) {
        if (known.has(offset)) continue;
        const name = names.find((each) => parseOffsetFileName(each, suffix) === offset) ?? "";
        this.#found.note({
          file: `${this.#partition.directory}/${name}`,
          position: -1,
          offset,
          what: "does not belong to a log",
        });
      }
    }
  }

  async #checkSmallFile(name: string): Promise<void> {
    const path = `${this.#partition.directory}/${name}`;
    await this.#unlessDeleted(() => verifyMetadataFile(this.#tools, path, this.#found));
  }
}

function offsetsOf(names: readonly string[], suffix: string): number[] {
  return names
    .map((name) => parseOffsetFileName(name, suffix))
    .filter((offset) => offset !== undefined)
    .sort((left, right) => left - right);
}

/**
 * Checks producer snapshots, metadata snapshots, leader epochs, `partition.metadata` and `quorum-state`. Returns false
 * for any other file. Rejects with `FileSystemError`.
 */
export async function verifyMetadataFile(
  tools: LogVerificationContext,
  path: string,
  found: LogVerificationReport,
): Promise<boolean> {
  const { files } = tools.world;
  const name = path.slice(path.lastIndexOf("/") + 1);
  if (/^(\d{20}-\d{10}|bootstrap)\.checkpoint$/.test(name)) {
    found.smallFiles++;
    await verifyMetadataSnapshot(tools, path, found);
    return true;
  }
  const check = contentCheckOf(name);
  if (check === undefined) return false;
  found.smallFiles++;
  const problem = check(await files.readWhole(path));
  if (problem !== undefined) found.wrongFile(path, problem);
  return true;
}

function contentCheckOf(name: string): ((content: Buffer) => string | undefined) | undefined {
  if (parseOffsetFileName(name, snapshotSuffix) !== undefined)
    return (content) =>
      iterateProducerSnapshot(content) === undefined ? "the producer snapshot is corrupt" : undefined;
  if (name === leaderEpochCheckpointFileName) return epochsProblem;
  if (name === partitionMetadataFileName)
    return (content) => (parsePartitionMetadata(content.toString("utf8")) === undefined ? "not a topic id" : undefined);
  if (name === quorumStateFileName) return quorumStateProblem;
  return undefined;
}

/** Checks only the fields that all versions of the file have. Raft is stricter, but cannot be imported here. */
function quorumStateProblem(content: Buffer): string | undefined {
  let state: unknown;
  try {
    state = JSON.parse(content.toString("utf8"));
  } catch {
    return "invalid quorum-state: not JSON";
  }
  const fields: Record<string, unknown> = typeof state === "object" && state !== null ? { ...state } : {};
  const missing = ["leaderId", "leaderEpoch", "votedId", "data_version"].find(
    (name) => !Number.isInteger(fields[name]),
  );
  return missing === undefined ? undefined : `invalid quorum-state: ${missing} is ${JSON.stringify(fields[missing])}`;
}

function epochsProblem(content: Buffer): string | undefined {
  try {
    const entries = parseEpochEntries(content.toString("utf8"));
    const wrong = entries.find(({ epoch, startOffset }, index) => {
      const before = entries[index - 1];
      return before !== undefined && (before.epoch >= epoch || before.startOffset >= startOffset);
    });
    return wrong === undefined ? undefined : `epoch ${wrong.epoch} is out of order`;
  } catch (error) {
    if (error instanceof CheckpointFormatError) return error.message;
    throw error;
  }
}
