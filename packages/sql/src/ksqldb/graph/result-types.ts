/** The header `samsa.types` of a query's results, which gives sinks and tables their key columns and types. */
import { printTypesHeader, typesHeaderName } from "@samsa/values";
import { hasWrappedColumns } from "../../formats/create-format.ts";
import type { FormatName } from "../../formats/row-format.ts";
import { structTypeOfColumns } from "../../formats/typed/sql-types.ts";
import type { RecordHeader } from "../../records/row-reader.ts";
import { columnsAsWritten } from "../../sources/field-names.ts";
import type { DataSource } from "../../sources/source.ts";
import { hasExactType } from "../../values/postgresql-types.ts";

const describedKeyFormats: readonly FormatName[] = ["KAFKA", "JSON", "AVRO", "JSON_SR", "PROTOBUF"];

/** Undefined if the header would add nothing to the records. */
export function buildResultTypesHeader(target: DataSource): RecordHeader | undefined {
  const { topic, keyFormat, valueFormat, window } = target;
  const [keys, values] = [columnsAsWritten(target, "key"), columnsAsWritten(target, "value")];
  const hasKey = keys.length > 0 && describedKeyFormats.includes(keyFormat.name);
  // A schema has the types itself.
  const hasValue = valueFormat.name === "JSON" && hasWrappedColumns(valueFormat, values, "value");
  if (!hasKey && !hasValue) return undefined;
  const text = printTypesHeader({
    topic,
    key: hasKey ? structTypeOfColumns(keys) : undefined,
    keyFormat: hasKey && keyFormat.name === "KAFKA" ? "kafka" : undefined,
    window: hasKey && window !== undefined ? (window.type === "SESSION" ? "session" : "time") : undefined,
    value: hasValue ? structTypeOfColumns(values) : undefined,
    precision: [...keys, ...values].some(({ type }) => hasExactType(type)) ? "computed" : undefined,
  });
  return { key: typesHeaderName, value: Buffer.from(text) };
}
