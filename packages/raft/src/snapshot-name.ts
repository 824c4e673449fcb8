/**
 * Snapshot file names: `<offset, 20 digits>-<epoch, 10 digits>.checkpoint`, followed by `.part` or `.deleted`.
 */
import { leaderEpochMax, type SnapshotId } from "./raft-client.ts";

export interface SnapshotFileName {
  readonly id: SnapshotId;
  /** `part`: still being written; `deleted`: about to be removed. */
  readonly state: "whole" | "part" | "deleted";
}

export function snapshotFileName({ offset, epoch }: SnapshotId): string {
  return `${String(offset).padStart(20, "0")}-${String(epoch).padStart(10, "0")}.checkpoint`;
}

/**
 * Accepts the random word that Kafka inserts between the epoch and the suffix of unfinished files. Returns undefined if
 * `name` is not a snapshot's.
 */
export function parseSnapshotFileName(name: string): SnapshotFileName | undefined {
  const match = /^(\d{20})-(\d{10})(-[^.]*)?\.checkpoint(\.part|\.deleted)?$/.exec(name);
  if (match === null) return undefined;
  const id = { offset: Number(match[1]), epoch: Number(match[2]) };
  if (!Number.isSafeInteger(id.offset) || id.epoch > leaderEpochMax) return undefined;
  if (match[4] === undefined) return match[3] === undefined ? { id, state: "whole" } : undefined;
  return { id, state: match[4] === ".part" ? "part" : "deleted" };
}

export function compareSnapshotIds(left: SnapshotId, right: SnapshotId): number {
  return left.epoch - right.epoch || left.offset - right.offset;
}
