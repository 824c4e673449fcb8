/** A sample of a topic: its newest committed records, with their values as JSON. */
import type { RawRecord } from "@samsa/client/internals";
import type { ConsoleContext } from "../context.ts";
import { openRecordSources } from "./open-record-sources.ts";
import { fetchPartitionIds } from "./partitions-of.ts";
import { RandomAccessReader } from "./random-access-reader.ts";
import { readRecordPage } from "./read-page.ts";
import { decodeRecordToJson, prefetchRecordSchemas } from "./record-schemas.ts";

const recordsMax = 200;

/** The newest comes first. */
export async function readNewestRecords(context: ConsoleContext, topic: string): Promise<RawRecord[]> {
  const reader = new RandomAccessReader(context, { topic, isolation: "read_committed" });
  const bounds = await reader.bounds(await fetchPartitionIds(context, topic));
  const from = Array.from(bounds, ([partition, { end }]) => ({ partition, offset: end }));
  const sources = await openRecordSources(reader, { from, direction: "older", count: recordsMax });
  const records = (await readRecordPage(sources, "older", recordsMax)).records.map(({ record }) => record);
  await prefetchRecordSchemas(context, records);
  return records.toReversed().map((record) => decodeRecordToJson(record, context.schemas));
}
