/**
 * Reconciles the log with the newest snapshot at startup and reads the log's control records. Data records are skipped
 * without being decoded.
 */
import type { Logger } from "@samsa/env";
import { decodeControlRecords, iterateBatchBytePositions, readBatchOffsetRange } from "./batches.ts";
import { logReadChunkBytes } from "./committed-batch-dispatcher.ts";
import type { ControlRecord } from "./control-records.ts";
import { withErrorLocation } from "./metadata-file-error.ts";
import type { SnapshotId } from "./raft-client.ts";
import type { ReplicatedLog } from "./replicated-log.ts";

/**
 * Resets the log to the snapshot's end if the snapshot is ahead of it: appending to the old log would leave a gap.
 * Rejects with `FileSystemError`.
 */
export async function resetLogToNewerSnapshot(
  log: ReplicatedLog,
  latest: SnapshotId,
  { logger, isController }: { readonly logger: Logger; readonly isController: boolean },
): Promise<void> {
  const isAhead = latest.epoch > log.lastEpoch || (latest.epoch === log.lastEpoch && latest.offset > log.endOffset);
  if (!isAhead) return;
  // A broker does not sync its copy of the log, and fetches what a power failure has taken again.
  if (isController && log.endOffset > log.startOffset) {
    // A voter syncs its log, so the log's end was damaged, or this is another log.
    logger.error(
      "The metadata log ends before its newest snapshot and restarts there: any records after the snapshot are lost",
      { snapshot: latest, logEndOffset: log.endOffset, logLastEpoch: log.lastEpoch },
    );
  }
  await log.truncateFullyAndStartAt(latest.offset);
}

/**
 * Yields each control record with its offset, up to the current end of the log. Rethrows read errors; throws
 * `MetadataFileError` on a corrupt batch in `directory`.
 */
export async function* readControlRecordsFromLog(
  log: ReplicatedLog,
  startOffset: number,
  directory: string,
): AsyncGenerator<{ offset: number; record: ControlRecord }> {
  for (let nextOffset = startOffset; nextOffset < log.endOffset;) {
    const batches = await read(log, nextOffset);
    const found = withErrorLocation(`${directory}: the batch at offset ${nextOffset}`, () =>
      [...iterateBatchBytePositions(batches)].map((at) => ({
        ...readBatchOffsetRange(batches, at),
        records: decodeControlRecords(batches, at),
      })),
    );
    for (const { baseOffset, endOffset, records } of found) {
      for (const [index, record] of records.entries()) {
        if (baseOffset + index >= nextOffset) yield { offset: baseOffset + index, record };
      }
      nextOffset = endOffset;
    }
  }
}

function read(log: ReplicatedLog, offset: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    log.read(offset, logReadChunkBytes, (error, batches) => {
      if (error !== undefined) reject(error);
      else if (batches.length === 0) reject(new Error(`the metadata log has no batch at offset ${offset}`));
      else resolve(batches);
    });
  });
}
