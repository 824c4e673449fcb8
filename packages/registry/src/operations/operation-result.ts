/** The result of an operation, and the records to write for it. The operation itself changes nothing. */
import type { SchemasTopicRecord } from "../records/stored-record.ts";

export interface RegistryOperationResult<Result> {
  readonly records: readonly SchemasTopicRecord[];
  readonly result: Result;
}
