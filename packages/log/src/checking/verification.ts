/**
 * The findings of a check of files on disk, and how much was checked. A problem is something that no broker would have
 * left there. A note is something that a running or killed broker may leave.
 */
import type { BufferPool, World } from "@samsa/env";

export interface LogVerificationFinding {
  readonly file: string;
  /** The byte position in the file; -1 for the file as a whole. */
  readonly position: number;
  /** -1 if unknown or not applicable. */
  readonly offset: number;
  readonly what: string;
}

export interface LogVerificationContext {
  readonly world: World;
  readonly pool: BufferPool;
}

/** The most findings that are listed per partition or directory; further ones are only counted. */
const findingsMax = 1000;

export class LogVerificationReport {
  readonly problems: LogVerificationFinding[] = [];
  readonly notes: LogVerificationFinding[] = [];
  /** The number of problems that are not listed. */
  omitted = 0;
  partitions = 0;
  segments = 0;
  batches = 0;
  records = 0;
  /** The bytes of logs and metadata snapshots. */
  bytes = 0;
  indexEntries = 0;
  /** The number of producer snapshots, checkpoints and other small files. */
  smallFiles = 0;

  problem(finding: LogVerificationFinding): void {
    if (this.problems.length < findingsMax) this.problems.push(finding);
    else this.omitted++;
  }

  note(finding: LogVerificationFinding): void {
    if (this.notes.length < findingsMax) this.notes.push(finding);
  }

  /** Adds a problem with the file as a whole. */
  wrongFile(file: string, what: string): void {
    this.problem({ file, position: -1, offset: -1, what });
  }

  add(other: LogVerificationReport): void {
    for (const problem of other.problems) this.problem(problem);
    for (const note of other.notes) this.note(note);
    this.omitted += other.omitted;
    this.partitions += other.partitions;
    this.segments += other.segments;
    this.batches += other.batches;
    this.records += other.records;
    this.bytes += other.bytes;
    this.indexEntries += other.indexEntries;
    this.smallFiles += other.smallFiles;
  }
}
