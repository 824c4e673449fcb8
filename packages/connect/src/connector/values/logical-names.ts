/** Connect's logical types: schemas whose numbers and bytes stand for something else. */
import type { Schema } from "../schema.ts";

export const logicalTypeNames = {
  decimal: "org.apache.kafka.connect.data.Decimal",
  date: "org.apache.kafka.connect.data.Date",
  time: "org.apache.kafka.connect.data.Time",
  timestamp: "org.apache.kafka.connect.data.Timestamp",
} as const;

export const dateSchema: Schema = { type: "int32", name: logicalTypeNames.date, version: 1 };
export const timeSchema: Schema = { type: "int32", name: logicalTypeNames.time, version: 1 };
export const timestampSchema: Schema = { type: "int64", name: logicalTypeNames.timestamp, version: 1 };
