/**
 * Reads and changes the header of a record batch (message format v2) in place, at fixed positions.
 *
 * Every function takes the buffer and the position of the batch. The whole header must be in the buffer; `findBatchEndPosition`
 * checks that, and is the only function for unchecked bytes. Invariant: the CRC does not cover base offset and
 * partition leader epoch, so they may be changed freely; after any other change the caller must set the CRC again.
 */
import { crc32cRange } from "#crc32c";
import { type Compression, compression } from "../compression/compression-types.ts";
import { type Int64, readInt64, writeInt64 } from "../int64.ts";
import { ProtocolError } from "../protocol-error.ts";

/** The size of the base offset and the length, which the length itself does not include. */
export const recordBatchOverheadBytes = 12;
/** The size from the base offset to the record count; the records follow. */
export const recordBatchHeaderBytes = 61;

export { type Compression, compression };

export const timestampType = { CREATE_TIME: 0, LOG_APPEND_TIME: 1 } as const;
export type TimestampType = (typeof timestampType)[keyof typeof timestampType];

/** The bits of the attributes. */
const compressionBits = 0x07;
const logAppendTimeBit = 0x08;
const transactionalBit = 0x10;
const controlBit = 0x20;
const deleteHorizonBit = 0x40;

/** The positions of the fields, relative to the start of the batch. */
const lengthAt = 8;
const partitionLeaderEpochAt = 12;
const magicAt = 16;
const crcAt = 17;
const attributesAt = 21;
const lastOffsetDeltaAt = 23;
const baseTimestampAt = 27;
const maxTimestampAt = 35;
const producerIdAt = 43;
const producerEpochAt = 51;
const baseSequenceAt = 53;
const recordCountAt = 57;

const currentMagic = 2;
const sequencesInTheRound = 0x8000_0000;

function readSafe(b: Buffer, at: number, field: string): number {
  const value = b.readInt32BE(at) * 0x1_0000_0000 + b.readUInt32BE(at + 4);
  if (!Number.isSafeInteger(value)) throw new ProtocolError(field, "is beyond 2^53");
  return value;
}

/** The header fields that the writer of a batch chooses; sizes, counts and the CRC are computed. */
export interface BatchAttributes {
  readonly compression: Compression;
  readonly timestampType: TimestampType;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
  readonly hasDeleteHorizon: boolean;
}

export function encodeBatchAttributes(batch: BatchAttributes): number {
  return (
    batch.compression |
    (batch.timestampType === timestampType.LOG_APPEND_TIME ? logAppendTimeBit : 0) |
    (batch.isTransactional ? transactionalBit : 0) |
    (batch.isControl ? controlBit : 0) |
    (batch.hasDeleteHorizon ? deleteHorizonBit : 0)
  );
}

export const recordBatch = {
  /** The batch's original first offset. Throws ProtocolError if it is not a safe integer. */
  baseOffset: (b: Buffer, at: number): number => readSafe(b, at, "baseOffset"),
  setBaseOffset: (b: Buffer, at: number, offset: number): void => writeInt64(b, at, offset),
  /** The whole size, including base offset and length. May be wrong if `findBatchEndPosition` has not checked it. */
  sizeInBytes: (b: Buffer, at: number): number => recordBatchOverheadBytes + b.readInt32BE(at + lengthAt),
  setSizeInBytes: (b: Buffer, at: number, bytes: number): void => {
    b.writeInt32BE(bytes - recordBatchOverheadBytes, at + lengthAt);
  },
  partitionLeaderEpoch: (b: Buffer, at: number): number => b.readInt32BE(at + partitionLeaderEpochAt),
  setPartitionLeaderEpoch: (b: Buffer, at: number, epoch: number): void => {
    b.writeInt32BE(epoch, at + partitionLeaderEpochAt);
  },
  /** The format version: 2; 0 or 1 for messages of old message sets, which have it at the same position. */
  magic: (b: Buffer, at: number): number => b.readInt8(at + magicAt),
  crc: (b: Buffer, at: number): number => b.readUInt32BE(at + crcAt),
  setCrc: (b: Buffer, at: number, crc: number): void => {
    b.writeUInt32BE(crc, at + crcAt);
  },
  /** Computes the CRC of the current bytes, from the attributes to the end of the batch. */
  computeCrc: (b: Buffer, at: number): number => crc32cRange(b, at + attributesAt, at + recordBatch.sizeInBytes(b, at)),
  isCrcValid: (b: Buffer, at: number): boolean => recordBatch.crc(b, at) === recordBatch.computeCrc(b, at),
  attributes: (b: Buffer, at: number): number => b.readInt16BE(at + attributesAt),
  setAttributes: (b: Buffer, at: number, attributes: number): void => {
    b.writeInt16BE(attributes, at + attributesAt);
  },
  /** The code as stored; the codec may be unknown. */
  compressionCode: (b: Buffer, at: number): number => b.readUInt8(at + attributesAt + 1) & compressionBits,
  /** Throws ProtocolError if the codec is unknown. */
  compression: (b: Buffer, at: number): Compression => {
    const code = recordBatch.compressionCode(b, at);
    if (code > compression.ZSTD) throw new ProtocolError("attributes", `unknown compression ${code}`);
    return code as Compression;
  },
  setCompression: (b: Buffer, at: number, codec: Compression): void => {
    recordBatch.setAttributes(b, at, (recordBatch.attributes(b, at) & ~compressionBits) | codec);
  },
  /** If it is 1, the timestamp of every record is the header's maximum timestamp, the time of the append. */
  timestampType: (b: Buffer, at: number): TimestampType =>
    (b.readUInt8(at + attributesAt + 1) & logAppendTimeBit) === 0
      ? timestampType.CREATE_TIME
      : timestampType.LOG_APPEND_TIME,
  isTransactional: (b: Buffer, at: number): boolean => (b.readUInt8(at + attributesAt + 1) & transactionalBit) !== 0,
  isControl: (b: Buffer, at: number): boolean => (b.readUInt8(at + attributesAt + 1) & controlBit) !== 0,
  /**
   * Compaction has replaced the base timestamp by the time after which the batch's tombstones and markers may be
   * removed. The records' timestamp deltas are relative to the new value, so their timestamps are unchanged.
   */
  hasDeleteHorizon: (b: Buffer, at: number): boolean => (b.readUInt8(at + attributesAt + 1) & deleteHorizonBit) !== 0,
  lastOffsetDelta: (b: Buffer, at: number): number => b.readInt32BE(at + lastOffsetDeltaAt),
  setLastOffsetDelta: (b: Buffer, at: number, delta: number): void => {
    b.writeInt32BE(delta, at + lastOffsetDeltaAt);
  },
  lastOffset: (b: Buffer, at: number): number => recordBatch.baseOffset(b, at) + recordBatch.lastOffsetDelta(b, at),
  /**
   * The timestamp that the deltas are relative to: the first record's, or the delete horizon; -1 if there is none. In
   * ms.
   */
  baseTimestamp: (b: Buffer, at: number): Int64 => readInt64(b, at + baseTimestampAt),
  setBaseTimestamp: (b: Buffer, at: number, timestampMs: Int64): void =>
    writeInt64(b, at + baseTimestampAt, timestampMs),
  maxTimestamp: (b: Buffer, at: number): Int64 => readInt64(b, at + maxTimestampAt),
  setMaxTimestamp: (b: Buffer, at: number, timestampMs: Int64): void => writeInt64(b, at + maxTimestampAt, timestampMs),
  /** -1 if the producer is not idempotent. Throws ProtocolError if it is not a safe integer. */
  producerId: (b: Buffer, at: number): number => readSafe(b, at + producerIdAt, "producerId"),
  setProducerId: (b: Buffer, at: number, producerId: number): void => writeInt64(b, at + producerIdAt, producerId),
  producerEpoch: (b: Buffer, at: number): number => b.readInt16BE(at + producerEpochAt),
  setProducerEpoch: (b: Buffer, at: number, epoch: number): void => {
    b.writeInt16BE(epoch, at + producerEpochAt);
  },
  /** -1 if there is none. */
  baseSequence: (b: Buffer, at: number): number => b.readInt32BE(at + baseSequenceAt),
  setBaseSequence: (b: Buffer, at: number, sequence: number): void => {
    b.writeInt32BE(sequence, at + baseSequenceAt);
  },
  /** Sequence numbers wrap around to 0 after 2^31-1. -1 if there is none. */
  lastSequence: (b: Buffer, at: number): number => {
    const base = recordBatch.baseSequence(b, at);
    if (base === -1) return -1;
    const last = base + recordBatch.lastOffsetDelta(b, at);
    return last < sequencesInTheRound ? last : last - sequencesInTheRound;
  },
  /** The count in the header. After compaction there are fewer records than offsets. */
  recordCount: (b: Buffer, at: number): number => b.readInt32BE(at + recordCountAt),
  setRecordCount: (b: Buffer, at: number, count: number): void => {
    b.writeInt32BE(count, at + recordCountAt);
  },
  setMagic: (b: Buffer, at: number): void => {
    b.writeInt8(currentMagic, at + magicAt);
  },
};

/**
 * Returns the end of the batch at `at`. Throws ProtocolError if there is no whole v2 batch: too few bytes, another
 * magic, or a size smaller than the header. Does not check the CRC.
 */
export function findBatchEndPosition(b: Buffer, at: number): number {
  if (b.length - at < recordBatchHeaderBytes) {
    throw new ProtocolError(
      "",
      `a record batch's header needs ${recordBatchHeaderBytes} bytes, but only ${b.length - at} remain`,
    );
  }
  const magic = recordBatch.magic(b, at);
  if (magic !== currentMagic) throw new ProtocolError("magic", `is ${magic}, not ${currentMagic}`);
  const sizeInBytes = recordBatch.sizeInBytes(b, at);
  if (sizeInBytes < recordBatchHeaderBytes) {
    throw new ProtocolError("length", `a batch of ${sizeInBytes} bytes is smaller than its header`);
  }
  if (sizeInBytes > b.length - at) {
    throw new ProtocolError("length", `the batch has ${sizeInBytes} bytes, but only ${b.length - at} remain`);
  }
  return at + sizeInBytes;
}
