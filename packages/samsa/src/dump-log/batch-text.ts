/**
 * Formats a batch and its records exactly as Kafka's DumpLogSegments does, one line each, because scripts parse these
 * lines.
 */
import { crc32 } from "node:zlib";
import { type Int64, ProtocolError, readInt64 } from "@samsa/protocol";
import { formatRecordAsJson } from "@samsa/protocol/record-json";
import {
  decodeControlRecord,
  forEachRecord,
  type LegacyMessage,
  type RecordView,
  readMessageSet,
  recordBatch,
} from "@samsa/protocol/records";
import { type DumpOptions, decompressedBatchBytesMax } from "./dump-options.ts";
import type { RecordContents } from "./record-contents.ts";

const codecNames = ["none", "gzip", "snappy", "lz4", "zstd"];
const sequenceMax = 0x7fffffff;
/** Offsets of fields in messages before format v2: the CRC, followed by the magic and the attributes. */
const oldCrcAt = 12;
const oldMagicAt = 16;
const oldTimestampAt = 18;

function codecName(attributes: number): string {
  const name = codecNames[attributes & 7];
  if (name === undefined) throw new ProtocolError("attributes", `unknown compression ${attributes & 7}`);
  return name;
}

/** `position`: the batch's position in the file. Throws `ProtocolError`. */
export function formatBatchLine(b: Buffer, at: number, position: number): string {
  return recordBatch.magic(b, at) < 2 ? oldBatchLine(b, at, position) : newBatchLine(b, at, position);
}

function newBatchLine(b: Buffer, at: number, position: number): string {
  const baseSequence = recordBatch.baseSequence(b, at);
  const horizon = recordBatch.hasDeleteHorizon(b, at) ? recordBatch.baseTimestamp(b, at) : undefined;
  const codec = codecName(recordBatch.attributes(b, at));
  return (
    `baseOffset: ${recordBatch.baseOffset(b, at)} lastOffset: ${recordBatch.lastOffset(b, at)}` +
    ` count: ${recordBatch.recordCount(b, at)} baseSequence: ${baseSequence} lastSequence: ${recordBatch.lastSequence(b, at)}` +
    ` producerId: ${recordBatch.producerId(b, at)} producerEpoch: ${recordBatch.producerEpoch(b, at)}` +
    ` partitionLeaderEpoch: ${recordBatch.partitionLeaderEpoch(b, at)} isTransactional: ${recordBatch.isTransactional(b, at)}` +
    ` isControl: ${recordBatch.isControl(b, at)} deleteHorizonMs: ${formatOptionalLong(horizon)} position: ${position}` +
    ` ${timestampName(b, at)}: ${recordBatch.maxTimestamp(b, at)} size: ${recordBatch.sizeInBytes(b, at)} magic: ${recordBatch.magic(b, at)}` +
    ` compresscodec: ${codec} crc: ${recordBatch.crc(b, at)} isvalid: ${recordBatch.isCrcValid(b, at)}`
  );
}

function oldBatchLine(b: Buffer, at: number, position: number): string {
  const end = at + recordBatch.sizeInBytes(b, at);
  const attributes = b.readInt8(at + oldMagicAt + 1);
  const magic = recordBatch.magic(b, at);
  const timestamp = magic === 0 ? -1 : readInt64(b, at + oldTimestampAt);
  const crc = b.readUInt32BE(at + oldCrcAt);
  return (
    `offset: ${recordBatch.baseOffset(b, at)} position: ${position}` +
    ` ${oldTimestampName(magic, attributes)}: ${timestamp} size: ${end - at} magic: ${magic}` +
    ` compresscodec: ${codecName(attributes)} crc: ${crc} isvalid: ${crc === crc32(b.subarray(at + oldMagicAt, end))}`
  );
}

function oldTimestampName(magic: number, attributes: number): string {
  if (magic === 0) return "NoTimestampType";
  return (attributes & 8) === 0 ? "CreateTime" : "LogAppendTime";
}

function timestampName(b: Buffer, at: number): string {
  return recordBatch.timestampType(b, at) === 0 ? "CreateTime" : "LogAppendTime";
}

/** An optional long in the format of Java's `OptionalLong`. */
export function formatOptionalLong(value: Int64 | undefined): string {
  return value === undefined ? "OptionalLong.empty" : `OptionalLong[${value}]`;
}

/** Sequence numbers wrap around to 0. */
function incremented(sequence: number, by: number): number {
  return sequence > sequenceMax - by ? by - (sequenceMax - sequence) - 1 : sequence + by;
}

/** Calls back with the offset and the line of each record; the line may be empty. Throws `ProtocolError`. */
export function forEachRecordLine(
  b: Buffer,
  at: number,
  options: DumpOptions,
  visit: (offset: number, line: string) => void,
): void {
  if (recordBatch.magic(b, at) < 2) {
    const bytes = b.subarray(at, at + recordBatch.sizeInBytes(b, at));
    for (const message of readMessageSet(bytes, { decompressedBytesMax: decompressedBatchBytesMax })) {
      visit(message.offset, oldRecordLine(message, options));
    }
    return;
  }
  const batch = {
    timestampName: timestampName(b, at),
    isControl: recordBatch.isControl(b, at),
    baseOffset: recordBatch.baseOffset(b, at),
    baseSequence: recordBatch.baseSequence(b, at),
  };
  forEachRecord(b, at, { decompressedBytesMax: decompressedBatchBytesMax }, (record) =>
    visit(record.offset, recordLine(record, batch, options)),
  );
}

interface BatchOfRecord {
  readonly timestampName: string;
  readonly isControl: boolean;
  readonly baseOffset: number;
  readonly baseSequence: number;
}

function recordLine(record: RecordView, batch: BatchOfRecord, options: DumpOptions): string {
  let line = "";
  if (!options.skipsRecordMetadata) {
    const { baseSequence } = batch;
    const sequence = baseSequence < 0 ? -1 : incremented(baseSequence, record.offset - batch.baseOffset);
    line =
      `| offset: ${record.offset} ${batch.timestampName}: ${record.timestamp} keySize: ${record.keyLength} valueSize: ${record.valueLength}` +
      ` sequence: ${sequence} headerKeys: [${record.headers.map(({ key }) => key).join(",")}]`;
    if (batch.isControl) line += controlText(record);
  }
  if (!options.printsRecords || batch.isControl) return line;
  return line + contentsText(record, line === "" ? "| " : " ", options);
}

function oldRecordLine(message: LegacyMessage, options: DumpOptions): string {
  let line = "";
  if (!options.skipsRecordMetadata) {
    const name = oldTimestampName(message.magic, message.timestampType === 1 ? 8 : 0);
    line =
      `| offset: ${message.offset} ${name}: ${message.timestamp} keySize: ${message.key?.length ?? -1} valueSize: ${message.value?.length ?? -1}` +
      ` isValid: true crc: ${message.crc}`;
  }
  return options.printsRecords ? line + contentsText(message, line === "" ? "| " : " ", options) : line;
}

function contentsText(record: RecordContents, prefix: string, options: DumpOptions): string {
  const { key, value } = options.decodeContents(record);
  const keyText = key === undefined ? "" : `${prefix}key: ${key}`;
  return value === undefined ? keyText : `${keyText}${key === undefined ? prefix : " "}payload: ${value}`;
}

function controlText(record: RecordView): string {
  const control = decodeControlRecord(record.key, record.value);
  switch (control?.type) {
    case undefined:
      return ` controlType: UNKNOWN(${record.key?.readInt16BE(2) ?? -1})`;
    case "ABORT":
    case "COMMIT":
      return ` endTxnMarker: ${control.type} coordinatorEpoch: ${control.message.coordinatorEpoch}`;
    case "LEADER_CHANGE":
      return ` LeaderChange: ${formatRecordAsJson("LeaderChangeMessage", control.message.version, control.message)}`;
    case "SNAPSHOT_HEADER":
      return ` SnapshotHeader ${formatRecordAsJson("SnapshotHeaderRecord", control.message.version, control.message)}`;
    case "SNAPSHOT_FOOTER":
      return ` SnapshotFooter ${formatRecordAsJson("SnapshotFooterRecord", control.message.version, control.message)}`;
    case "KRAFT_VERSION":
      return ` KRaftVersion ${formatRecordAsJson("KRaftVersionRecord", control.message.version, control.message)}`;
    case "KRAFT_VOTERS":
      return ` KRaftVoters ${formatRecordAsJson("VotersRecord", control.message.version, control.message)}`;
  }
}
