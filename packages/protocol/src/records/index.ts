/** Record batches, records, control records, compression and checksums; and reading message sets v0 and v1. */

export { releaseDecompressed } from "#compression";
export { crc32c } from "#crc32c";
export { decompress, loadCodecs } from "#decompression";
export { batchesUpToEpoch } from "./batches-up-to-epoch.ts";
export type { BlockInflation } from "./block-inflation.ts";
export { type BatchToWrite, buildRecordBatch, type RecordToWrite } from "./build-record-batch.ts";
export type { CompressionTask } from "./codec-work.ts";
export {
  beginInflation,
  canDecompressIncrementally,
  compress,
  compressInBackground,
  declaredInflatedBytes,
  decompressedSizeExceeds,
  decompressTask,
} from "./compression.ts";
export { buildControlBatch, type ControlRecord, decodeControlRecord, isAbortMarker } from "./control-records.ts";
export { DecompressedSizeError } from "./inflate-error.ts";
export { type LegacyMessage, readMessageSet } from "./message-set.ts";
export {
  type Compression,
  compression,
  endOfBatch,
  recordBatch,
  recordBatchHeaderBytes,
  recordBatchOverheadBytes,
  type TimestampType,
  timestampType,
} from "./record-batch.ts";
export { type HeaderToWrite, RecordBatchWriter, type WritableValue } from "./record-batch-writer.ts";
export {
  forEachRecord,
  type Record,
  type RecordCursor,
  type RecordHeader,
  RecordView,
  readRecords,
  visitRecords,
} from "./record-view.ts";
export { type RecordValidationResult, RecordWalker, walkRecords } from "./record-walk.ts";
export { emptyBatchOf, RetainedRecords } from "./retained-records.ts";
export { type StoredBatch, storedBatches } from "./stored-batches.ts";
