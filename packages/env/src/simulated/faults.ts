/** The faults that a simulation can cause, counted by kind, so that a test can prove that each has occurred. */

export const faultKinds = [
  /** A segment took much longer than its connection's latency. */
  "network-delay",
  /** A segment was lost: its connection stalls, then fails on both ends. */
  "network-drop",
  /** A segment arrived after a later one of another connection between the same hosts. */
  "network-reorder",
  /** The bytes of one write arrived in pieces. */
  "network-split",
  /** A segment was held back by a partition, or because the host was off. */
  "network-partition",
  /** A connection was refused although there was a listener. */
  "network-refuse",
  /** A write had to wait for the reader. */
  "network-backpressure",
  /** The platform's error for a file operation. */
  "file-write-failed",
  "file-read-failed",
  "file-sync-failed",
  /** Another file system operation failed. */
  "file-call-failed",
  "file-no-space",
  /** An operation took much longer than the disk's latency. */
  "file-slow",
  /** In a crash, an unsynced write was lost. */
  "crash-lost-write",
  /** In a crash, an unsynced write was partly lost. */
  "crash-torn-write",
  /** In a crash, the creation, change or removal of a name was undone. */
  "crash-lost-name",
  "host-kill",
  "host-crash",
] as const;

export type FaultKind = (typeof faultKinds)[number];
export type FaultCounts = Record<FaultKind, number>;

export function zeroFaultCounts(): FaultCounts {
  return Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as FaultCounts;
}
