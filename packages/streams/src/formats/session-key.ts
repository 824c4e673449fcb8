/**
 * Keys of sessions (Kafka's `SessionKeySchema`), the same in stores, changelogs and other topics: the key, the
 * session's end, its start. The end comes first because a search for sessions that reach a certain time starts there.
 */
import { Reader, Writer } from "@samsa/protocol";
import { readBytesBeforeSuffix, readInt64 } from "./reading.ts";

export interface SessionKey {
  readonly key: Buffer;
  readonly startMs: number;
  readonly endMs: number;
}

const timesBytes = 16;

export function encodeSessionKey({ key, startMs, endMs }: SessionKey): Buffer {
  const writer = new Writer(key.length + timesBytes);
  writer.raw(key);
  writer.int64(endMs, "endMs");
  writer.int64(startMs, "startMs");
  return writer.toBuffer();
}

export function decodeSessionKey(bytes: Buffer): SessionKey {
  const reader = new Reader(bytes);
  const key = readBytesBeforeSuffix(timesBytes, reader, "key");
  const endMs = readInt64(reader, "endMs");
  return { key, startMs: readInt64(reader, "startMs"), endMs };
}
