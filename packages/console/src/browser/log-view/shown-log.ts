/** The input of a log view, for real and simulated logs. */

export interface PartitionLogViewModel {
  readonly id: string;
  /** Shown before the log: the partition's number, or a word. */
  readonly name: string;
  /** The first offset. */
  readonly start: number;
  /** The offset of the next record. */
  readonly end: number;
  /** Records from here on are not on all in-sync replicas yet. The end by default. */
  readonly highWatermark?: number;
  /** The first offsets of the log's files, in order. */
  readonly segments?: readonly number[];
  /** The log is partly in remote storage. */
  readonly stored?: StorageTierBounds | undefined;
  readonly cursors?: readonly ConsumerOffsetMarker[];
  /** The end of the log at the selected time. Later records are drawn paler. */
  readonly moment?: number | undefined;
  /** The contents of a record, for logs that are short enough to show them. */
  readonly cellAt?: (offset: number) => RecordCellAppearance | undefined;
  /** Up to two short lines after the log, such as its number of records. */
  readonly facts?: readonly string[];
  /** Why the log cannot be shown, in a few words. */
  readonly trouble?: string | undefined;
  /** A description of the log for screen readers. */
  readonly sentence: string;
}

export interface StorageTierBounds {
  /** Records below this offset are in remote storage alone. */
  readonly localStart: number;
  /** The offset after the last copied record. */
  readonly end: number;
}

/** The position of a consumer or group: the next offset that it will read. */
export interface ConsumerOffsetMarker {
  readonly id: string;
  readonly name: string;
  readonly offset: number;
  /** The colour of the cursor, from `--kind-1` to `--kind-6`. */
  readonly kind: number;
  /** A few words after the name, such as the lag. */
  readonly note?: string;
}

export interface RecordCellAppearance {
  readonly text: string;
  /** The colour of the record, from `--kind-1` to `--kind-6`; that of the log by default. */
  readonly kind?: number;
}
