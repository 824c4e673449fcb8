/**
 * Unmatched records of a left or outer stream-stream join, in the store that both sides share and in its changelog. The
 * key (Kafka's `TimestampedKeyAndJoinSide`) begins with the timestamp, so that the oldest come first. The value is a
 * list, because several records may have the same key, timestamp and side.
 */
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { checkNoTrailingBytes, readBytesBeforeSuffix, readInt64 } from "./reading.ts";

export type JoinSide = "left" | "right";

export interface JoinBufferKey {
  readonly timestamp: number;
  readonly side: JoinSide;
  readonly key: Buffer;
}

/** Kafka's `LeftOrRightValue`, which repeats the side. */
export interface JoinBufferValue {
  readonly side: JoinSide;
  readonly value: Buffer;
}

const keyBytesMin = 9;
const listHeaderBytes = 5;
const valueBytesMin = 5;
/** Kafka's list format for values of different lengths, each prefixed with its length. */
const variableSize = 1;

export function encodeJoinBufferKey({ timestamp, side, key }: JoinBufferKey): Buffer {
  const writer = new Writer(keyBytesMin + key.length);
  writer.int64(timestamp, "timestamp");
  writer.bool(side === "left");
  writer.raw(key);
  return writer.toBuffer();
}

export function decodeJoinBufferKey(bytes: Buffer): JoinBufferKey {
  const reader = new Reader(bytes);
  return {
    timestamp: readInt64(reader, "timestamp"),
    side: readSide(reader),
    key: readBytesBeforeSuffix(0, reader, "key"),
  };
}

export function encodeJoinBufferValues(values: readonly JoinBufferValue[]): Buffer {
  const writer = new Writer();
  writer.int8(variableSize);
  writer.arrayLength(values.length);
  for (const { side, value } of values) {
    writer.int32(1 + value.length, "value");
    writer.bool(side === "left");
    writer.raw(value);
  }
  return writer.toBuffer();
}

/** Joins two encoded lists without decoding their values. Each begins with its format and its length. */
export function concatJoinBufferValues(one: Buffer, other: Buffer): Buffer {
  const both = Buffer.concat([one, other.subarray(listHeaderBytes)]);
  both.writeInt32BE(one.readInt32BE(1) + other.readInt32BE(1), 1);
  return both;
}

export function decodeJoinBufferValues(bytes: Buffer): JoinBufferValue[] {
  const reader = new Reader(bytes);
  const listFormat = reader.int8("list format");
  if (listFormat !== variableSize)
    throw new ProtocolError(
      "list format",
      `the value of a join buffer must begin with the byte ${variableSize} (list of variable-size entries), not ${listFormat}`,
    );
  const values: JoinBufferValue[] = [];
  for (let left = reader.arrayLength(valueBytesMin, "values"); left > 0; left--) {
    const sideAndValue = new Reader(reader.bytes("value"));
    values.push({ side: readSide(sideAndValue), value: readBytesBeforeSuffix(0, sideAndValue, "value") });
  }
  checkNoTrailingBytes(reader);
  return values;
}

function readSide(reader: Reader): JoinSide {
  const side = reader.int8("side");
  if (side !== 0 && side !== 1) throw new ProtocolError("side", `${side} is neither left (1) nor right (0)`);
  return side === 1 ? "left" : "right";
}
