/** Record batches, records, control records, compression and checksums; and reading message sets v0 and v1. */

export { releaseDecompressed } from "#compression";
export { crc32c } from "#crc32c";
export { decompress, loadCodecs } from "#decompression";
export {
  compress,
  createCompressionTask,
  createDecompressionTask,
  declaredDecompressedBytes,
} from "../compression/compression.ts";
export type { CompressionTask } from "../compression/compression-task.ts";
export { DecompressedSizeError } from "../compression/decompression-errors.ts";
export { batchesUpToEpoch } from "./batches-up-to-epoch.ts";
export { type BatchToWrite, buildRecordBatch, type RecordToWrite } from "./build-record-batch.ts";
export { buildControlBatch, type ControlRecord, decodeControlRecord, isAbortMarker } from "./control-records.ts";
export { type LegacyMessage, readMessageSet } from "./message-set.ts";
export {
  type Compression,
  compression,
  findBatchEndPosition,
  recordBatch,
  recordBatchHeaderBytes,
  recordBatchOverheadBytes,
  type TimestampType,
  timestampType,
} from "./record-batch.ts";
export { type HeaderToWrite, RecordBatchWriter, type WritableValue } from "./record-batch-writer.ts";
export { IncrementalRecordValidator, type RecordValidationResult, validateRecords } from "./record-validation.ts";
export {
  forEachRecord,
  type Record,
  type RecordCursor,
  type RecordHeader,
  RecordView,
  readRecords,
  visitRecords,
} from "./record-view.ts";
export { batchWithoutRecords, CompactedBatchBuilder } from "./retained-records.ts";
export { iterateStoredBatches, type StoredBatch } from "./stored-batches.ts";
