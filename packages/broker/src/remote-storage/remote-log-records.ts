/**
 * Checks what clients write to `__remote_log_metadata`. It is no internal topic in Kafka, so they may; but Apache Kafka's
 * brokers stop copying at a record that does not decode.
 */
import { ProtocolError } from "@samsa/protocol";
import { forEachRecord } from "@samsa/protocol/records";
import { decodeRemoteLogRecord } from "@samsa/tiered";

export const remoteLogMetadataTopic = "__remote_log_metadata";

/** A record has some 320 bytes. */
const batchBytesMax = 1024 * 1024;

/** Whether every record of the batch decodes. */
export function isRemoteLogMetadataBatch(batch: Buffer | null): boolean {
  if (batch === null) return false;
  try {
    forEachRecord(batch, 0, { decompressedBytesMax: batchBytesMax }, ({ value }) => {
      decodeRemoteLogRecord(value ?? Buffer.alloc(0));
    });
    return true;
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}
