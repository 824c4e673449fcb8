/**
 * Builds the last node of a query in ksqlDB's language, which encodes the result's rows and writes them to its topic.
 */

import { messageOf } from "@samsa/env";
import { bytes } from "@samsa/streams";
import type { Row } from "../../common/values/sql-value.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import type { PlannedExpression } from "../../language/planning/plan-nodes.ts";
import { columnsAsWritten } from "../../language/sources/field-names.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { createRowFormat, nullValueSkippedWarning } from "../../storage/formats/create-format.ts";
import type { KeyFormatAndColumns, RowStreamOrTable, SerializedKey } from "../records/flow.ts";
import { logValueLosses, type TopologyContext } from "../records/graph-context.ts";
import { createKeyConverter, createKeyReader } from "../records/key-writer.ts";
import { keyWithoutWindow, type RecordHeader, serializedKeyType } from "../records/row-reader.ts";

interface WriteOptions {
  /** The column with the timestamp of the record. By default the record has the row's own timestamp. */
  readonly time: PlannedExpression | undefined;
  /** Added to each record. */
  readonly header: RecordHeader | undefined;
}

const deletedByNull = "The only value column is NULL. The format writes that as a tombstone, which deletes the row.";

export function writeRows(
  target: DataSource,
  flow: RowStreamOrTable,
  { time, header }: WriteOptions,
  { log }: TopologyContext,
): void {
  const own = header === undefined ? [] : [header];
  const stream = flow.kind === "stream" ? flow.stream : flow.table.toStream();
  const keys = columnsWithRole(target, "key");
  const shape: KeyFormatAndColumns = { format: target.keyFormat, columns: keys };
  const report = (reason: string): void => log({ doing: `writing a row to ${target.topic}`, reason });
  const renamedKeys = target.keyFormat.fieldNames && columnsAsWritten(target, "key");
  const translate = keys.length === 0 ? () => null : createKeyConverter(flow.key, shape, report, renamedKeys);
  const columns = columnsAsWritten(target, "value");
  const values = createRowFormat(target.valueFormat, columns, "value");
  const valueBytes = (row: Row): Uint8Array | null => {
    if (row === null) return null;
    const written = values.encode(row, 0, report);
    if (written === null && (target.kind === "TABLE" || columns.length > 0))
      report(target.kind === "TABLE" ? deletedByNull : nullValueSkippedWarning);
    return typeof written === "string" ? Buffer.from(written) : written;
  };
  const read = time === undefined || keys.length === 0 ? () => [] : createKeyReader(flow.key);
  const timeOf = ({ evaluate, text }: PlannedExpression, row: Row, key: SerializedKey | null): number => {
    takeValueLosses();
    const timeMs = Number(evaluate(key === null ? row : [...row, ...read(keyWithoutWindow(key))]));
    logValueLosses(text, log);
    if (timeMs < 0) report(`${text} is NULL or before 1970, so the row is skipped.`);
    return timeMs;
  };
  const written = stream.process<SerializedKey | null, Uint8Array | null>(() => ({
    process({ key, value, timestamp, headers: given }, { forward }) {
      try {
        const timeMs = time === undefined || value === null ? timestamp : timeOf(time, value, key);
        if (timeMs < 0) return;
        // Records of a stream may have no key, although the type does not show it.
        const newKey = key === null || translate === undefined ? key : translate(key);
        const headers = given.length === 0 ? own : [...given, ...own];
        forward({ key: newKey, value: valueBytes(value), timestamp: timeMs, headers });
      } catch (error) {
        report(messageOf(error));
      }
    },
  }));
  written.to(target.topic, { key: serializedKeyType(flow.window) as never, value: bytes as never });
}
