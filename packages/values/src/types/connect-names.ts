/** The types behind the names that Kafka Connect and Debezium give their schemas. */
import { decimalDigitsMax } from "../scalars/decimals.ts";
import type { Type } from "../type.ts";

const connect = "org.apache.kafka.connect.data";
export const connectDecimalSchemaName: string = `${connect}.Decimal`;

const types: ReadonlyMap<string, Type> = new Map<string, Type>([
  [`${connect}.Date`, { kind: "date" }],
  [`${connect}.Time`, { kind: "time", digits: 3 }],
  [`${connect}.Timestamp`, { kind: "timestamptz", digits: 3 }],
  ["io.debezium.time.Date", { kind: "date", encoding: "debezium" }],
  ["io.debezium.time.Time", { kind: "time", digits: 3 }],
  ["io.debezium.time.MicroTime", { kind: "time", digits: 6 }],
  ["io.debezium.time.NanoTime", { kind: "time", digits: 9 }],
  ["io.debezium.time.Timestamp", { kind: "timestamp", digits: 3, encoding: "debezium" }],
  ["io.debezium.time.MicroTimestamp", { kind: "timestamp", digits: 6, encoding: "debezium" }],
  ["io.debezium.time.NanoTimestamp", { kind: "timestamp", digits: 9, encoding: "debezium" }],
  ["io.debezium.time.IsoDate", { kind: "date", encoding: "text" }],
  ["io.debezium.time.IsoTime", { kind: "time", digits: 6, encoding: "text" }],
  ["io.debezium.time.IsoTimestamp", { kind: "timestamp", digits: 6, encoding: "text" }],
  ["io.debezium.time.ZonedTimestamp", { kind: "timestamptz", digits: 6, encoding: "text" }],
  ["io.debezium.data.Uuid", { kind: "uuid" }],
  ["io.debezium.data.Json", { kind: "json" }],
  ["io.debezium.data.VariableScaleDecimal", { kind: "numeric", encoding: "message" }],
]);

/** The precision that Confluent's converters assume. */
const defaultPrecision = 64;

/**
 * Returns undefined if the name says nothing about the type. A Decimal has the encoding `bytes`, as in records; in
 * Connect's `Data` it is `text`.
 */
export function typeOfConnectLogicalName(
  name: string | undefined,
  parameters?: Readonly<Record<string, string>>,
): Type | undefined {
  if (name !== connectDecimalSchemaName) return types.get(name ?? "");
  const precision = Number(parameters?.["connect.decimal.precision"] ?? defaultPrecision);
  const scale = Number(parameters?.scale ?? 0);
  const isValid = [precision, scale].every((each) => Number.isInteger(each) && Math.abs(each) <= decimalDigitsMax);
  return isValid && precision > 0 ? { kind: "decimal", precision, scale, encoding: "bytes" } : undefined;
}
