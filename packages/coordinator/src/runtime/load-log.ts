/**
 * Replays a whole partition into a state machine: records with the producer of their transaction, and transaction
 * markers.
 */
import { errorCode } from "@samsa/protocol";
import { decodeControlRecord, findBatchEndPosition, forEachRecord, recordBatch } from "@samsa/protocol/records";
import type { CoordinatorLog } from "./coordinator-log.ts";
import type { CoordinatorState } from "./coordinator-state.ts";
import type { RecordSerde } from "./record-serde.ts";

/**
 * The most bytes that a batch may decompress to. Coordinators write batches of at most `max.message.bytes`, so a larger
 * one is corrupt.
 */
const inflatedBytesMax = 64 * 1024 * 1024;

/**
 * Resolves to the log's end offset, or to undefined if `isOver` returns true in the meantime. Rejects if the log cannot
 * be read.
 */
export async function replayCoordinatorLog<Record>(
  log: CoordinatorLog,
  state: CoordinatorState<Record>,
  options: { readonly serde: RecordSerde<Record>; readonly isOver: () => boolean },
): Promise<number | undefined> {
  // Appends of the previous coordinator may still be in progress.
  await log.whenWritten();
  let offset = log.startOffset;
  // The end offset can increase meanwhile, because markers may arrive at any time.
  while (offset < log.endOffset) {
    const { endOffset } = log;
    const batches = await log.read(offset);
    if (options.isOver()) return undefined;
    for (let at = 0; at < batches.length; at = findBatchEndPosition(batches, at)) {
      replayBatch(batches, at, state, options.serde);
      offset = recordBatch.lastOffset(batches, at) + 1;
    }
    // The end offset can be above the last batch.
    if (batches.length === 0) offset = endOffset;
  }
  return offset;
}

function replayBatch<Record>(
  batches: Buffer,
  at: number,
  state: CoordinatorState<Record>,
  serde: RecordSerde<Record>,
): void {
  const producer = {
    producerId: Number(recordBatch.producerId(batches, at)),
    producerEpoch: recordBatch.producerEpoch(batches, at),
  };
  const isControl = recordBatch.isControl(batches, at);
  const context = recordBatch.isTransactional(batches, at) ? producer : undefined;
  forEachRecord(batches, at, { decompressedBytesMax: inflatedBytesMax }, ({ offset, key, value }) => {
    if (isControl) {
      const type = decodeControlRecord(key, value)?.type;
      if (type === "COMMIT" || type === "ABORT") state.endTransaction(producer, type === "COMMIT");
      return;
    }
    // The read buffer is not kept, so the record needs copies of its parts.
    const record = serde.decode(copied(key), copied(value));
    if (record !== undefined) state.replay(record, { offset, producer: context });
  });
}

function copied(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes);
}

/**
 * Returns the error that clients get when the log refused or lost an append. It makes them look for the coordinator
 * again.
 */
export function appendErrorToCoordinatorError(error: number): number {
  switch (error) {
    case errorCode.NOT_LEADER_OR_FOLLOWER:
    case errorCode.KAFKA_STORAGE_ERROR:
      return errorCode.NOT_COORDINATOR;
    default:
      return errorCode.COORDINATOR_NOT_AVAILABLE;
  }
}
