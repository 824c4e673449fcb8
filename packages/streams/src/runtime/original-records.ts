/** Carries an input record through repartition topics in headers, so that the topic for late records can get it. */
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { TopicRecord } from "../records/topic-record.ts";

const names = ["samsa.original", "samsa.original.key", "samsa.original.value"] as const;
/** A larger record passes on only its offset, because its result must still fit into the topic. */
const originalBytesMax = 128 * 1024;

export function originalHeadersOf(record: TopicRecord): HeaderToWrite[] {
  const { topic, partition, offset, key, value } = record.original ?? record;
  const fits = (key?.length ?? 0) + (value?.length ?? 0) <= originalBytesMax;
  const values = [`${topic} ${partition} ${offset}`, ...(fits ? [key, value] : [])];
  return names.map((name, index) => ({ key: name, value: values[index] ?? null }));
}

/** Removes the headers, so that no result has them. */
export function withOriginal(record: TopicRecord): TopicRecord {
  const [origin, key = null, value = null] = names.map((name) => {
    const bytes = record.headers.findLast((header) => header.key === name)?.value;
    return bytes == null ? null : Buffer.from(bytes);
  });
  if (origin == null) return record;
  const [topic = "", partition, offset] = origin.toString().split(" ");
  return {
    ...record,
    headers: record.headers.filter((header) => !names.some((name) => name === header.key)),
    original: { topic, partition: Number(partition), offset: Number(offset), key, value },
  };
}
