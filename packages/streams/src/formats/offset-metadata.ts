/**
 * The metadata that is committed with an offset (Kafka's `TopicPartitionMetadata`), in base64: the highest timestamp in
 * the partition, so that late records are still late after a restart, and the times of single processors.
 *
 * Anybody can commit an offset with other metadata. A task then continues without the times and logs a warning.
 */

import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { murmur3 } from "./murmur3.ts";
import { checkNoTrailingBytes, readInt64 } from "./reading.ts";

export interface OffsetMetadata {
  /** `unknownTimeMs` before the first record. */
  readonly partitionTimeMs: number;
  /**
   * The times of single processors, by the processor's key. One example is the last time at which windows were emitted.
   */
  readonly processorTimesMs: ReadonlyMap<string, number>;
}

export const unknownTimeMs = -1;

const latestVersion = 2;
const entryBytesMin = 12;

export function encodeOffsetMetadata({ partitionTimeMs, processorTimesMs }: OffsetMetadata): string {
  const writer = new Writer();
  writer.int8(latestVersion);
  writer.int64(partitionTimeMs, "partitionTimeMs");
  if (processorTimesMs.size > 0) {
    writer.arrayLength(processorTimesMs.size);
    for (const [key, timeMs] of processorTimesMs) {
      writer.bytes(Buffer.from(key), "processor");
      writer.int64(timeMs, "processor");
    }
  }
  return writer.toBuffer().toString("base64");
}

export function decodeOffsetMetadata(text: string): OffsetMetadata {
  const processorTimesMs = new Map<string, number>();
  // Offsets that were reset by a tool have no metadata.
  if (text === "") return { partitionTimeMs: unknownTimeMs, processorTimesMs };
  const bytes = Buffer.from(text, "base64");
  if (bytes.toString("base64") !== text) throw new ProtocolError("", "is not base64");
  const reader = new Reader(bytes);
  const version = reader.int8("version");
  if (version !== 1 && version !== latestVersion) throw new ProtocolError("version", `${version} is unknown`);
  const partitionTimeMs = readInt64(reader, "partitionTimeMs");
  if (version === latestVersion && reader.remaining > 0) {
    for (let left = reader.arrayLength(entryBytesMin, "processors"); left > 0; left--) {
      const key = reader.bytes("processor").toString();
      processorTimesMs.set(key, readInt64(reader, "processor"));
    }
  }
  checkNoTrailingBytes(reader);
  return { partitionTimeMs, processorTimesMs };
}

const shortNameLength = 10;

/**
 * Replaces the name of a store, or of an output's watermark, if the metadata has no room for it. The first character
 * tells the kind of an entry. Samsa's other entries are short or have a prefix with a colon, and keep their names.
 */
export function shortEntryName(name: string): string {
  if (name.length <= shortNameLength || name.indexOf(":") > 0 || name.startsWith(":high:")) return name;
  return `${name[0]}#${murmur3(Buffer.from(name)).toString("base64")}`.slice(0, shortNameLength);
}
