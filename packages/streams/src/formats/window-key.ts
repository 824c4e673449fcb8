/**
 * Keys of time windows (Kafka's `WindowKeySchema`): the key, then the window's start. The window's size is not
 * included.
 *
 * In a window store and its changelog a sequence number follows. In the stores of a stream-stream join it distinguishes
 * records with the same key and timestamp, and it is 0 elsewhere.
 */
import { Reader, Writer } from "@samsa/protocol";
import { readBytesBeforeSuffix, readInt64 } from "./reading.ts";

/** The key of a window on a topic that the application writes to. */
export interface WindowedKey {
  readonly key: Buffer;
  readonly startMs: number;
}

/** The key of a window in the store and its changelog. */
export interface WindowStoreKey extends WindowedKey {
  readonly sequence: number;
}

const startBytes = 8;
const sequenceBytes = 4;

export function encodeWindowedKey({ key, startMs }: WindowedKey): Buffer {
  const writer = new Writer(key.length + startBytes);
  writer.raw(key);
  writer.int64(startMs, "startMs");
  return writer.toBuffer();
}

export function decodeWindowedKey(bytes: Buffer): WindowedKey {
  const reader = new Reader(bytes);
  return { key: readBytesBeforeSuffix(startBytes, reader, "key"), startMs: readInt64(reader, "startMs") };
}

export function encodeWindowStoreKey({ key, startMs, sequence }: WindowStoreKey): Buffer {
  const writer = new Writer(key.length + startBytes + sequenceBytes);
  writer.raw(key);
  writer.int64(startMs, "startMs");
  writer.int32(sequence, "sequence");
  return writer.toBuffer();
}

export function decodeWindowStoreKey(bytes: Buffer): WindowStoreKey {
  const reader = new Reader(bytes);
  return {
    key: readBytesBeforeSuffix(startBytes + sequenceBytes, reader, "key"),
    startMs: readInt64(reader, "startMs"),
    sequence: reader.int32("sequence"),
  };
}
