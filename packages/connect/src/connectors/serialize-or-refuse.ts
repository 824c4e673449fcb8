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

/** For the error of a batch. `JSON.parse` accepts any depth, but conversions are recursive. */
export function refuseStackOverflow(error: unknown): never {
  if (!(Error.isError(error) && error.message === "Maximum call stack size exceeded")) throw error;
  // The worker finds the record by halving the batch.
  throw new RecordRefused(undefined, "the record is nested too deeply", { cause: error });
}
