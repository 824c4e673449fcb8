/** Reads single records from a partition's log, with copies of their bytes. */
import type { ReadResult } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import { forEachRecord, type Record } from "@samsa/protocol/records";
import type { HostedPartition } from "../../partitions/partition.ts";
import type { OffsetRange } from "../partition-state/record-state-ranges.ts";
import { splitIntoBatches } from "../read-batches.ts";

/** The bytes per read of the log; at least one batch is read. */
const readBytesMax = 512 * 1024;
const inflatedBytesMax = 64 * 1024 * 1024;

export interface RecordsInRange {
  /** By offset; those that compaction or retention has removed are missing. */
  readonly records: ReadonlyMap<number, Pick<Record, "key" | "value">>;
  /** The last offset that was searched. */
  readonly last: number;
}

const copyOf = (bytes: Buffer | null): Buffer | null => (bytes === null ? null : Buffer.from(bytes));

/** Resolves to undefined if the records cannot be read now, for example while they are loaded from remote storage. */
export async function readRecordsInRange(
  partition: HostedPartition,
  { first, last }: OffsetRange,
): Promise<RecordsInRange | undefined> {
  const { logStartOffset, highWatermark } = partition.log;
  if (first < logStartOffset) return { records: new Map(), last: Math.min(last, logStartOffset - 1) };
  // A new leader's high watermark may still be below records that were delivered.
  if (first >= highWatermark) return undefined;
  const request = { offset: first, bytesMax: readBytesMax, minOneBatch: true, upTo: highWatermark };
  const read = await new Promise<ReadResult>((resolve) => partition.read(request, resolve));
  try {
    if (read.error !== errorCode.NONE || read.cutShort === "loading") return undefined;
    const records = new Map<number, Pick<Record, "key" | "value">>();
    const batches = splitIntoBatches(read.parts).filter((batch) => batch.first <= last);
    for (const { part, at } of batches)
      forEachRecord(part, at, { decompressedBytesMax: inflatedBytesMax }, ({ offset, key, value }) => {
        if (offset >= first && offset <= last) records.set(offset, { key: copyOf(key), value: copyOf(value) });
      });
    const end = batches.at(-1)?.last ?? last;
    return { records, last: Math.min(last, Math.max(first, end)) };
  } finally {
    read.release();
  }
}
