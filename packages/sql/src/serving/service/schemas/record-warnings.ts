/** Reads the newest records with the columns of a declaration, as queries will, and says what does not fit. */
import { isPlainObject } from "@samsa/values";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { loadRecordSchemas } from "../../../engine/records/row-reader.ts";
import { SourceChangeDecoder } from "../../../engine/records/source-changes.ts";
import type { SampleRecord } from "../../../engine/topics/newest-records.ts";
import { columnsWithRole, type DataSource } from "../../../language/sources/source.ts";
import { hasWrappedColumns } from "../../../storage/formats/create-format.ts";
import { tryParseJson } from "./topic-types.ts";

const reasonsMax = 10;

interface Misfit {
  readonly record: SampleRecord;
  readonly reason: string;
  readonly isSkipped: boolean;
}

export async function findRecordWarnings(source: DataSource, records: readonly SampleRecord[]): Promise<string[]> {
  for (const record of records) await loadRecordSchemas(source, record);
  const misfits = findMisfits(source, records);
  const skipped = misfits.filter(({ isSkipped }) => isSkipped).map(({ record }) => record);
  const values = columnsWithRole(source, "value");
  const hasFields = source.valueFormat.name === "JSON" && hasWrappedColumns(source.valueFormat, values, "value");
  // A reader stops at the first column that does not fit.
  for (const column of hasFields && skipped.length > 0 ? values : []) {
    const single = { ...source, columns: [...columnsWithRole(source, "key"), column] };
    misfits.push(...findMisfits(single, skipped).filter(({ isSkipped }) => isSkipped));
  }
  // The value follows the first comma, and one example is enough.
  const kinds = [...Map.groupBy(misfits, ({ reason }) => reason.split(", ")[0]).values()];
  const warnings = kinds.slice(0, reasonsMax).map((same) => {
    const example = same.find(({ isSkipped }) => isSkipped) ?? same[0];
    const { size } = new Set(
      same.filter(({ isSkipped }) => isSkipped === example?.isSkipped).map(({ record }) => record),
    );
    return `${example?.isSkipped ? "Queries skip" : "In"} ${size} of the newest ${records.length} records of ${source.topic}: ${example?.reason}`;
  });
  return hasFields && source.envelope === undefined
    ? [...warnings, ...missingFieldWarnings(source, records)]
    : warnings;
}

function findMisfits(source: DataSource, records: readonly SampleRecord[]): Misfit[] {
  const reports: Omit<Misfit, "record">[] = [];
  const decoder = new SourceChangeDecoder({ source }, ({ reason, code }) => {
    reports.push({ reason, isSkipped: code === "records-skipped" });
  });
  // A query has the earlier row with the large values that a change omits.
  const earlier = source.columns.map(() => "");
  const decoded = records.toReversed().map((record) => {
    decoder.changeOf({ ...record, timestamp: 0 }, undefined, () => earlier);
    const { hasOtherKey } = decoder.notes;
    return { hasOtherKey, misfits: reports.splice(0).map((report) => ({ ...report, record })) };
  });
  // The connector has replaced the rows of a former key.
  const lastOwn = decoded.findLastIndex(({ hasOtherKey }) => !hasOtherKey);
  return decoded.flatMap(({ hasOtherKey, misfits }, at) => (hasOtherKey && at < lastOwn ? [] : misfits));
}

function missingFieldWarnings(source: DataSource, records: readonly SampleRecord[]): string[] {
  const rows = records.map(({ value }) => tryParseJson(value)?.plain).filter(isPlainObject);
  const fields = new Map(rows.flatMap((row) => Object.keys(row)).map((name) => [name.toUpperCase(), name]));
  const missing = columnsWithRole(source, "value").filter(({ name }) => !fields.has(name.toUpperCase()));
  if (rows.length === 0 || missing.length === 0) return [];
  for (const { name } of source.columns) fields.delete(name.toUpperCase());
  const unread = fields.size === 0 ? "" : ` No column reads ${[...fields.values()].slice(0, reasonsMax).join(", ")}.`;
  const names = missing.map(({ name }) => defaultSpelling(name)).join(", ");
  return [`The newest records of ${source.topic} have no field for ${names}, which is NULL.${unread}`];
}
