/**
 * The key under which a stream-table join with a grace period buffers the stream's records (Kafka's
 * `TimeFirstWindowKeySchema`): the timestamp, the key, and a sequence number that distinguishes equal ones.
 */
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { readBytesBeforeSuffix, readInt64 } from "./reading.ts";

export interface GraceBufferKey {
  readonly timestamp: number;
  readonly key: Buffer;
  readonly sequence: number;
}

/** Kafka's other keys begin with the key and have a 1 here. */
const timeFirst = 0;
const sequenceBytes = 4;
const bytesMin = 13;

export function encodeGraceBufferKey({ timestamp, key, sequence }: GraceBufferKey): Buffer {
  const writer = new Writer(bytesMin + key.length);
  writer.int8(timeFirst);
  writer.int64(timestamp, "timestamp");
  writer.raw(key);
  writer.int32(sequence, "sequence");
  return writer.toBuffer();
}

export function decodeGraceBufferKey(bytes: Buffer): GraceBufferKey {
  const reader = new Reader(bytes);
  const order = reader.int8("order");
  if (order !== timeFirst)
    throw new ProtocolError(
      "order",
      `the key of a join's grace buffer must begin with the byte ${timeFirst} (timestamp first), not ${order}`,
    );
  return {
    timestamp: readInt64(reader, "timestamp"),
    key: readBytesBeforeSuffix(sequenceBytes, reader, "key"),
    sequence: reader.int32("sequence"),
  };
}
