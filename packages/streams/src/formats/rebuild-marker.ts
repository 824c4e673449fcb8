/**
 * The time of an application's last rebuild. It is among the processors' times in the metadata of its offsets, which
 * tasks pass on with each commit.
 */
import { ProtocolError } from "@samsa/protocol";
import { decodeOffsetMetadata, encodeOffsetMetadata, unknownTimeMs } from "./offset-metadata.ts";

/** Names of stores cannot contain a colon. */
const entry = "samsa:rebuilt";

export function encodeRebuildMarker(timeMs: number): string {
  return encodeOffsetMetadata({ partitionTimeMs: unknownTimeMs, processorTimesMs: new Map([[entry, timeMs]]) });
}

export function decodeRebuildMarker(metadata: string): number | undefined {
  try {
    return decodeOffsetMetadata(metadata).processorTimesMs.get(entry);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
