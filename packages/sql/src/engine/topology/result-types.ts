/** The header `samsa.types` of a query's results, which gives sinks and tables their key columns and types. */
import { printTypesHeader, typesHeaderName } from "@samsa/values";
import { hasExactType } from "../../common/values/postgresql-types.ts";
import { columnsAsWritten } from "../../language/sources/field-names.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { hasWrappedColumns } from "../../storage/formats/create-format.ts";
import type { FormatName } from "../../storage/formats/row-format.ts";
import { structTypeOfColumns } from "../../storage/formats/typed/sql-types.ts";
import type { RecordHeader } from "../records/row-reader.ts";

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
