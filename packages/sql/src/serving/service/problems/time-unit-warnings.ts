/** Warns if the newest records of a source have their time in another unit than its declaration assumes. */
import { defaultSpelling } from "../../../common/parser/names.ts";
import { loadRecordSchemas } from "../../../engine/records/row-reader.ts";
import { SourceChangeDecoder } from "../../../engine/records/source-changes.ts";
import type { SampleRecord } from "../../../engine/topics/newest-records.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { type DataSource, eventTimeColumnOf } from "../../../language/sources/source.ts";

/** As milliseconds these are in 1970 and after the year 5000. As seconds or microseconds they are times of today. */
const [earliestMs, latestMs] = [1e10, 1e14];

export async function findTimeUnitWarnings(source: DataSource, records: readonly SampleRecord[]): Promise<string[]> {
  const column = eventTimeColumnOf(source)?.column;
  if (column === undefined || source.declaration === undefined) return [];
  const index = relationOfSource(source, source.name).columns.findIndex(({ name }) => name === column);
  const decoder = new SourceChangeDecoder({ source }, () => {});
  const times: number[] = [];
  for (const record of records) {
    await loadRecordSchemas(source, record);
    const change = decoder.changeOf({ ...record, timestamp: 0 }, undefined);
    const time = typeof change === "object" ? change.row?.[index] : undefined;
    if (typeof time === "number" || typeof time === "bigint") times.push(Number(time));
  }
  const isEarly = times.every((ms) => ms < earliestMs);
  if (times.length === 0 || !(isEarly || times.every((ms) => ms > latestMs))) return [];
  return [
    `In the newest records, ${defaultSpelling(column)} is ${isEarly ? "in 1970" : "after the year 5000"}. A number is read as milliseconds. For another unit, compute the time from seconds: (at AS to_timestamp(seconds), WATERMARK FOR at AS at).`,
  ];
}
