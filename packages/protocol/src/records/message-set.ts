/**
 * Reads message sets, the formats before record batches (magic 0 and 1). A message is a record with its own header; the
 * value of a compressed message is another message set.
 *
 * Invariants: throws only ProtocolError; every message's CRC-32 is checked; keys and values are views. The relative
 * offsets within a compressed message of magic 1 are returned as absolute ones.
 */
import { decompress } from "#decompression";
import { crc32Range } from "../checksums/crc32c-table.ts";
import { type Int64, readInt64 } from "../int64.ts";
import { ProtocolError } from "../protocol-error.ts";
import { type Compression, compression, type TimestampType, timestampType } from "./record-batch.ts";

export interface LegacyMessage {
  readonly offset: number;
  readonly magic: 0 | 1;
  /** -1 with magic 0, which has none. */
  readonly timestamp: Int64;
  /** -1 with magic 0, which has none. */
  readonly timestampType: TimestampType | -1;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** The stored CRC-32, which was correct. */
  readonly crc: number;
}

export interface ReadMessageSetOptions {
  /** A compressed message that decompresses to more is rejected. */
  readonly decompressedBytesMax: number;
}

interface ShallowMessage extends LegacyMessage {
  readonly compression: Compression;
}

/** The size of a message's offset and size fields, before its CRC. */
const overheadBytes = 12;
const crcBytes = 4;
/** CRC, magic, attributes and two lengths; magic 1 also has a timestamp. */
const messageBytesMin = 14;
const timestampBytes = 8;
const compressionBits = 0x07;
const logAppendTimeBit = 0x08;

/**
 * Returns all messages in `bytes`. An incomplete message at the end is ignored, because fetch responses may end with
 * one.
 */
export function readMessageSet(bytes: Buffer, options: ReadMessageSetOptions): LegacyMessage[] {
  const messages: LegacyMessage[] = [];
  for (const message of shallowMessages(bytes)) {
    if (message.compression === compression.NONE) messages.push(withoutCompression(message));
    else messages.push(...innerMessages(message, options));
  }
  return messages;
}

function withoutCompression({ compression: _, ...message }: ShallowMessage): LegacyMessage {
  return message;
}

function shallowMessages(bytes: Buffer): ShallowMessage[] {
  const messages: ShallowMessage[] = [];
  for (let at = 0; bytes.length - at >= overheadBytes;) {
    const size = bytes.readInt32BE(at + 8);
    if (size < messageBytesMin) throw wrong(at, `invalid message size ${size}`);
    const end = at + overheadBytes + size;
    if (end > bytes.length) break;
    messages.push(readMessage(bytes, at, end));
    at = end;
  }
  return messages;
}

function wrong(at: number, what: string): ProtocolError {
  return new ProtocolError("messageSet", `byte ${at}: ${what}`);
}

function readMessage(bytes: Buffer, start: number, end: number): ShallowMessage {
  const offset = readInt64(bytes, start);
  if (typeof offset !== "number") throw wrong(start, "its offset is beyond 2^53");
  const crcAt = start + overheadBytes;
  const magicAt = crcAt + crcBytes;
  const crc = bytes.readUInt32BE(crcAt);
  if (crc !== crc32Range(bytes, magicAt, end)) throw wrong(start, "its CRC is invalid");
  const magic = bytes.readInt8(magicAt);
  if (magic !== 0 && magic !== 1) throw wrong(start, `magic ${magic}`);
  const attributes = bytes.readUInt8(magicAt + 1);
  const codec = attributes & compressionBits;
  if (codec >= compression.ZSTD) throw wrong(start, `compression type ${codec} is not supported in message sets`);
  const keyAt = magicAt + 2 + magic * timestampBytes;
  const key = readSized(bytes, keyAt, end);
  const value = readSized(bytes, keyAt + 4 + (key?.length ?? 0), end);
  return {
    offset,
    magic,
    timestamp: magic === 0 ? -1 : readInt64(bytes, magicAt + 2),
    timestampType: magic === 0 ? -1 : typeOf(attributes),
    key,
    value,
    crc,
    compression: codec as Compression,
  };
}

function typeOf(attributes: number): TimestampType {
  return (attributes & logAppendTimeBit) === 0 ? timestampType.CREATE_TIME : timestampType.LOG_APPEND_TIME;
}

function readSized(bytes: Buffer, at: number, end: number): Buffer | null {
  if (end - at < 4) throw wrong(at, "a message is truncated");
  const length = bytes.readInt32BE(at);
  if (length > end - at - 4) throw wrong(at, `invalid length ${length}`);
  return length < 0 ? null : bytes.subarray(at + 4, at + 4 + length);
}

function innerMessages(wrapper: ShallowMessage, options: ReadMessageSetOptions): LegacyMessage[] {
  if (wrapper.value === null) throw new ProtocolError("messageSet", "a compressed message has no value");
  const inflated = decompress(wrapper.compression, wrapper.value, {
    bytesMax: options.decompressedBytesMax,
    ignoreLz4HeaderChecksum: wrapper.magic === 0,
  });
  const inner = shallowMessages(inflated);
  const last = inner.at(-1);
  if (last === undefined) throw new ProtocolError("messageSet", "a compressed message has no inner messages");
  const baseOffset = wrapper.magic === 0 ? 0 : baseOffsetOf(wrapper.offset, last.offset);
  return inner.map((message) => {
    if (message.compression !== compression.NONE) throw new ProtocolError("messageSet", "compressed twice");
    const offset = baseOffset + message.offset;
    const isStamped = message.magic === 1 && wrapper.timestampType === timestampType.LOG_APPEND_TIME;
    if (!isStamped) return { ...withoutCompression(message), offset };
    return {
      ...withoutCompression(message),
      offset,
      timestamp: wrapper.timestamp,
      timestampType: wrapper.timestampType,
    };
  });
}

/** The wrapper has the offset of its last message, but old versions of librdkafka send 0. */
function baseOffsetOf(wrapperOffset: number, lastInnerOffset: number): number {
  if (wrapperOffset === 0) return 0;
  if (wrapperOffset < lastInnerOffset)
    throw new ProtocolError("messageSet", "an offset is below that of the previous message");
  return wrapperOffset - lastInnerOffset;
}
