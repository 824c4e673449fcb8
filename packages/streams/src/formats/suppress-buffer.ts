/**
 * A buffered change in the changelog of its buffer (Kafka's `BufferValue`): the origin of the record, the values, and
 * the time that decides when it is emitted. `suppress` stores it under the table's own key, a stream-table join with a
 * grace period under that of `grace-buffer-key.ts`.
 */
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import type { RecordHeader } from "@samsa/protocol/records";
import { checkNoTrailingBytes, readInt64 } from "./reading.ts";

/** The record that made the change (Kafka's `ProcessorRecordContext`). */
export interface BufferedRecordContext {
  readonly timestamp: number;
  readonly offset: number;
  readonly topic: string;
  readonly partition: number;
  readonly headers: readonly RecordHeader[];
}

export interface BufferedChange {
  readonly context: BufferedRecordContext;
  /** The last value that was passed on before the buffer held a change of this key. */
  readonly priorValue: Buffer | null;
  readonly oldValue: Buffer | null;
  readonly newValue: Buffer | null;
  /** 0 in a join, where the key has the time. */
  readonly bufferTimeMs: number;
}

/**
 * `suppress` adds this header to each of its records. Lower versions, from Kafka Streams before 2.5.1, have other
 * formats.
 */
export const suppressBufferHeader: RecordHeader = { key: "v", value: Buffer.of(3) };

/** Special lengths. */
const isNull = -1;
const sameAsPrior = -2;
const headerBytesMin = 8;

export function encodeBufferedChange(change: BufferedChange): Buffer {
  const { priorValue, oldValue } = change;
  const writer = new Writer();
  writeContext(writer, change.context);
  writer.nullableBytes(priorValue, "priorValue");
  if (oldValue !== null && priorValue?.equals(oldValue)) writer.int32(sameAsPrior);
  else writer.nullableBytes(oldValue, "oldValue");
  writer.nullableBytes(change.newValue, "newValue");
  writer.int64(change.bufferTimeMs, "bufferTimeMs");
  return writer.toBuffer();
}

export function decodeBufferedChange(bytes: Buffer): BufferedChange {
  const reader = new Reader(bytes);
  const context = readContext(reader);
  const priorValue = readValue(reader, reader.int32("priorValue"), "priorValue");
  const oldLength = reader.int32("oldValue");
  const oldValue = oldLength === sameAsPrior ? priorValue : readValue(reader, oldLength, "oldValue");
  const newValue = readValue(reader, reader.int32("newValue"), "newValue");
  const bufferTimeMs = readInt64(reader, "bufferTimeMs");
  checkNoTrailingBytes(reader);
  return { context, priorValue, oldValue, newValue, bufferTimeMs };
}

function writeContext(writer: Writer, context: BufferedRecordContext): void {
  writer.int64(context.timestamp, "timestamp");
  writer.int64(context.offset, "offset");
  writer.bytes(Buffer.from(context.topic), "topic");
  writer.int32(context.partition, "partition");
  writer.arrayLength(context.headers.length);
  for (const { key, value } of context.headers) {
    writer.bytes(Buffer.from(key), "header");
    writer.nullableBytes(value, "header");
  }
}

function readContext(reader: Reader): BufferedRecordContext {
  const timestamp = readInt64(reader, "timestamp");
  const offset = readInt64(reader, "offset");
  const topic = reader.bytes("topic").toString();
  const partition = reader.int32("partition");
  const headers: RecordHeader[] = [];
  // Earlier releases may write -1 for no headers.
  for (let left = reader.nullableArrayLength(headerBytesMin, "headers"); left > 0; left--) {
    const key = reader.bytes("header").toString();
    headers.push({ key, value: readValue(reader, reader.int32("header"), "header") });
  }
  return { timestamp, offset, topic, partition, headers };
}

function readValue(reader: Reader, length: number, field: string): Buffer | null {
  if (length === isNull) return null;
  if (length < 0) throw new ProtocolError(field, `has the invalid length ${length}`);
  return reader.view(length, field);
}
