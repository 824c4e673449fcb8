/** Converts the updates of a table to records of a stream. A deleted row becomes a record with the value null. */
import type { RowChange } from "../../records/stream-record.ts";
import type { OperatorFactory } from "../operator.ts";

export function tableToStreamOperator(): OperatorFactory<unknown, RowChange> {
  return ({ forward }) => ({
    process(record) {
      forward({ ...record, value: record.value.value });
    },
  });
}
