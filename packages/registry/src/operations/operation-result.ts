/** The result of an operation, and the records to write for it. The operation itself changes nothing. */
import type { StoredRecord } from "../records/stored-record.ts";

export interface OperationResult<Result> {
  readonly records: readonly StoredRecord[];
  readonly result: Result;
}
