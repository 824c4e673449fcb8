/** Decodes record batches for the drawings: from disk, or from a request or a response. */
import { ProtocolError } from "@samsa/protocol";
import { findBatchEndPosition, forEachRecord, recordBatch } from "@samsa/protocol/records";
import type { RecordSnapshot } from "./frame.ts";

/** Longer keys and values are truncated. */
const textCharactersMax = 200;
const inflatedBytesMax = 1_048_576;

/** Decodes all complete batches. A corrupt batch is returned with whatever can still be decoded. */
export function decodeRecordSnapshots(bytes: Buffer): RecordSnapshot[] {
  const records: RecordSnapshot[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = tried(() => findBatchEndPosition(bytes, at));
    if (end === undefined) break;
    tried(() => addRecords(bytes, at, records));
    at = end;
  }
  return records;
}

/** Returns the position of the value of the record with this offset, in uncompressed bytes. */
export function findValueBytePosition(bytes: Buffer, target: number): number | undefined {
  let position: number | undefined;
  for (let at = 0; position === undefined && at < bytes.length; at = findBatchEndPosition(bytes, at)) {
    forEachRecord(bytes, at, { decompressedBytesMax: inflatedBytesMax }, ({ offset, valueStart }) => {
      if (offset === target) position = valueStart;
    });
  }
  return position;
}

function addRecords(bytes: Buffer, at: number, records: RecordSnapshot[]): void {
  const batch = {
    batch: recordBatch.baseOffset(bytes, at),
    isDamaged: !recordBatch.isCrcValid(bytes, at),
    isControl: recordBatch.isControl(bytes, at),
    producerId: recordBatch.producerId(bytes, at),
  };
  forEachRecord(bytes, at, { decompressedBytesMax: inflatedBytesMax }, ({ offset, key, value, timestamp }) => {
    records.push({ offset, key: shownText(key), value: shownText(value), timestampMs: Number(timestamp), ...batch });
  });
}

function shownText(bytes: Buffer | null): string | null {
  return bytes === null ? null : bytes.toString("utf8").slice(0, textCharactersMax);
}

/** Returns undefined if the bytes cannot be decoded. */
function tried<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
