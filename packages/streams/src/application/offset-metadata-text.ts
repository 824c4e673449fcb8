/** The metadata that is committed with an offset. It has room for the times of about fifty steps, or of 135 with short names. */

import { ProtocolError } from "@samsa/protocol";
import { decodeOffsetMetadata, encodeOffsetMetadata, type OffsetMetadata } from "../formats/index.ts";
import { shortEntryName } from "../formats/offset-metadata.ts";
import { isObservedStreamTimeName } from "../operators/observed-stream-time.ts";

/** Brokers reject longer metadata, unless `offset.metadata.max.bytes` allows it. */
const lengthMax = 4096;

/** If there is no room for the times, late records count again after a restart, as in Kafka Streams. */
export function encodeOffsetMetadataWithinLimit({ partitionTimeMs, processorTimesMs }: OffsetMetadata): string {
  const text = encodeOffsetMetadata({ partitionTimeMs, processorTimesMs });
  if (text.length <= lengthMax) return text;
  const needed = new Map([...processorTimesMs].filter(([name]) => !isObservedStreamTimeName(name)));
  const shorter = encodeOffsetMetadata({ partitionTimeMs, processorTimesMs: needed });
  if (shorter.length <= lengthMax) return shorter;
  const renamed = new Map<string, number>();
  for (const [name, timeMs] of needed) {
    const short = shortEntryName(name);
    renamed.set(short, Math.max(timeMs, renamed.get(short) ?? timeMs));
  }
  return encodeOffsetMetadata({ partitionTimeMs, processorTimesMs: renamed });
}

/** Returns undefined if the format is unknown. */
export function tryDecodeOffsetMetadata(text: string): OffsetMetadata | undefined {
  try {
    return decodeOffsetMetadata(text);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
