/**
 * Checks a snapshot of the metadata log (`.checkpoint`): intact batches from offset 0, the last one with the footer.
 */
import { ProtocolError } from "@samsa/protocol";
import { decodeControlRecord, forEachRecord, recordBatch } from "@samsa/protocol/records";
import { batchValidationError } from "../batches/batch-check.ts";
import { decompressedBatchBytesMax } from "../batches/batch-decompression.ts";
import { scanBatchesInFile } from "../batches/batch-scanner.ts";
import type { LogVerificationContext, LogVerificationReport } from "./verification.ts";

/** Rejects with `FileSystemError`. */
export async function verifyMetadataSnapshot(
  tools: LogVerificationContext,
  path: string,
  found: LogVerificationReport,
): Promise<void> {
  const file = await tools.world.files.open(path, "read");
  let nextOffset = 0;
  let isFinished = false;
  try {
    const size = await file.size();
    const scanned = await scanBatchesInFile(tools.pool, file, { from: 0, to: size }, (b, at) => {
      const problem = batchValidationError(b, at, { segmentBaseOffset: 0, nextOffset });
      if (problem !== undefined) return problem;
      if (isFinished) return "the snapshot continues after its footer";
      nextOffset = recordBatch.lastOffset(b, at) + 1;
      found.batches++;
      isFinished = walk(b, at, found);
      return undefined;
    });
    found.bytes += scanned.position;
    const what = scanned.problem ?? (isFinished ? undefined : "the snapshot ends without a footer");
    if (what !== undefined) found.problem({ file: path, position: scanned.position, offset: nextOffset, what });
  } finally {
    await file.close();
  }
}

/** Returns whether the batch contains the footer. Throws ProtocolError, which the scan reports. */
function walk(b: Buffer, at: number, found: LogVerificationReport): boolean {
  if (recordBatch.magic(b, at) !== 2)
    throw new ProtocolError("magic", "a metadata snapshot may only contain batches with magic 2");
  const isControl = recordBatch.isControl(b, at);
  let isFinished = false;
  forEachRecord(b, at, { decompressedBytesMax: decompressedBatchBytesMax }, (record) => {
    found.records++;
    record.forEachHeader(() => {});
    if (isControl && decodeControlRecord(record.key, record.value)?.type === "SNAPSHOT_FOOTER") isFinished = true;
  });
  return isFinished;
}
