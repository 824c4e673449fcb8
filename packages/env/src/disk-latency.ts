/** How fast the disk of a log directory is: measured by the log, and reported to other brokers and to health. */
export interface DiskLatency {
  readonly path: string;
  /** The mean of the recent appends. */
  readonly writeMs: number;
  /** Of a small file. */
  readonly syncMs: number;
  readonly unsyncedBytes: number;
  /** The latency that was last measured as too high; null unless the disk counts as slow. */
  readonly slowMs: number | null;
  /** Whether the last measurement was too high, for whatever reason. */
  readonly isDelayed: boolean;
  readonly isHanging: boolean;
}

/** An append or a small sync that takes this long is slow. */
export const slowDiskCallMs = 200;
