/** The records of a topic that a query needs: those of a stream's key from the brokers' key index, or else all of them. */
import { IndexedKey } from "@samsa/client/internals";
import { toBufferView } from "@samsa/values";
import { createKeyWriter } from "../../../engine/records/key-writer.ts";
import { deletedRecordsError } from "../../../engine/topics/deleted-records.ts";
import { partitionRangesOf, readTopicRecords, type StoredRecord } from "../../../engine/topics/topic-records.ts";
import { exactKeyColumnOf } from "../../../language/sources/exact-key.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { NeededKeys } from "./key-lookup.ts";
import type { TopicRowsOptions } from "./source-rows.ts";

export async function* readNeededRecords(
  source: DataSource,
  keys: NeededKeys,
  { kafka, signal, log, memory }: TopicRowsOptions,
): AsyncGenerator<readonly StoredRecord[], void, undefined> {
  const topics = new Map([[source.topic, "earliest" as const]]);
  const key = bytesOfOnlyKey(source, keys);
  try {
    const indexed = key && (await IndexedKey.open(kafka, source.topic, key, signal));
    if (indexed === undefined)
      return yield* readTopicRecords(kafka, topics, { endsWithLast: true, signal, log, memory });
    const ranges = (await partitionRangesOf(kafka, topics)).map(({ partition, startOffset, endOffset }) => ({
      partition,
      from: startOffset,
      end: endOffset,
    }));
    for await (const records of indexed.records(ranges, (deleted) => log(deletedRecordsError(deleted))))
      yield records.map((record) => ({ ...record, headers: record }));
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

function bytesOfOnlyKey(source: DataSource, keys: NeededKeys): Buffer | undefined {
  const [key, another] = keys ?? [];
  const column = exactKeyColumnOf(source);
  if (key === undefined || another !== undefined || key.isAmbiguous || column === undefined) return undefined;
  const [value] = key.values;
  // All invalid UTF-8 is read as U+FFFD.
  if (typeof value === "string" && value.toWellFormed().includes("\ufffd")) return undefined;
  // A parameter can have a wider type than the key.
  const fits = (number: number): boolean =>
    column.type.kind === "INT" ? (number | 0) === number : Number.isSafeInteger(number);
  if (typeof value === "bigint" ? column.type.kind === "INT" : typeof value === "number" && !fits(value))
    return undefined;
  const bytes = createKeyWriter({ format: source.keyFormat, columns: [column] })(key.values);
  return bytes === null ? undefined : toBufferView(bytes);
}
