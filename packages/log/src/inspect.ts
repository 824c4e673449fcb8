/**
 * For tools that inspect a log's files: reads batches and producer snapshots, and checks whole directories. Nothing
 * here changes a file.
 */
export { batchLastOffset } from "./batches/batch-header.ts";
export { type BatchScanResult, scanBatchesInFile, stopScanSignal } from "./batches/batch-scanner.ts";
export { type LogVerificationFinding, LogVerificationReport } from "./checking/verification.ts";
export { verifyLogFilesAtPath } from "./checking/verify-directory.ts";
export {
  bootstrapCheckpointFileName,
  logSuffix,
  offsetIndexSuffix,
  snapshotSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
} from "./files/file-names.ts";
export { computeBaseSequence } from "./producers/producer-entry.ts";
export { decodeProducerSnapshot } from "./producers/producer-snapshot.ts";
export { offsetIndexEntryBytes } from "./segments/offset-index.ts";
export { timeIndexEntryBytes } from "./segments/time-index.ts";
export { transactionIndexEntryBytes } from "./segments/transaction-index.ts";
