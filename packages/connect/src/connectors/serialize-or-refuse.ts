/** Refuses records that a sink cannot serialize. */
import { RecordRefused, type SinkRecord } from "../connector/index.ts";

/** Makes a bad record of an error of `serialize`, which would fail again at each retry. */
export function serializeOrRefuse<Result>(record: SinkRecord, serialize: () => Result): Result {
  try {
    return serialize();
  } catch (error) {
    if (RecordRefused.is(error)) throw error;
    throw new RecordRefused(record, `The record cannot be written as JSON: ${String(error)}`, { cause: error });
  }
}
