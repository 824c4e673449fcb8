/** Records as HTTP requests. */
import { printJson } from "@samsa/values";
import type { SinkRecord } from "../../connector/index.ts";
import { appendFingerprint, fingerprintOfSinkRecord } from "../../connector/rows/record-fingerprint.ts";
import { requireWellFormedText } from "../../connector/values/well-formed-text.ts";
import { toJsonValue } from "../../converters/json-values.ts";
import { serializeOrRefuse } from "../serialize-or-refuse.ts";

export interface HttpContent {
  readonly body: string | Uint8Array<ArrayBuffer>;
  readonly type: string;
}

export type HttpBodyFormat = "value" | "record";

const json = "application/json";

/** Returns groups with one partition each, in order, so that two offsets name all of a request's records. */
export function groupRecordsIntoRequests(records: readonly SinkRecord[], sizeMax: number): SinkRecord[][] {
  const partitions = Map.groupBy(records, ({ originalTopic, partition }) => `${partition} ${originalTopic}`);
  return Array.from(partitions.values()).flatMap((each) =>
    Array.from({ length: Math.ceil(each.length / sizeMax) }, (_, at) => each.slice(at * sizeMax, (at + 1) * sizeMax)),
  );
}

/**
 * `TOPIC/PARTITION/OFFSET/TOPIC-ID`, with the first and the last offset if there are several records. The topic's id
 * matters because offsets begin at 0 again if a topic is deleted and recreated. `~FINGERPRINT` follows if the records have one.
 */
export function idempotencyKey(records: readonly SinkRecord[]): string {
  const [first] = records;
  const last = records.at(-1);
  if (first === undefined || last === undefined) throw new Error("An HTTP request needs at least one record.");
  const offsets = first === last ? first.offset : `${first.offset}-${last.offset}`;
  const position = [first.originalTopic, first.partition, offsets, ...(first.topicId === "" ? [] : [first.topicId])];
  return appendFingerprint(position.join("/"), records.map(fingerprintOfSinkRecord));
}

export function buildRequestBody(
  records: readonly SinkRecord[],
  format: HttpBodyFormat,
  isBatch: boolean,
): HttpContent {
  const [first] = records;
  if (isBatch || first === undefined) {
    const items = records.map((record) => jsonOf(record, format));
    return { body: `[${items.join(",")}]`, type: json };
  }
  const { value } = first.value;
  if (format === "value" && typeof value === "string")
    return { body: requireWellFormedText(first, value), type: "text/plain; charset=utf-8" };
  if (format === "value" && Buffer.isBuffer(value))
    return { body: Uint8Array.from(value), type: "application/octet-stream" };
  return { body: jsonOf(first, format), type: json };
}

function jsonOf(record: SinkRecord, format: HttpBodyFormat): string {
  const { originalTopic: topic, partition, offset, timestampMs: timestamp } = record;
  return serializeOrRefuse(record, () => {
    const value = toJsonValue(record.value.schema, record.value.value, "NUMERIC");
    if (format === "value") return printJson(value);
    const key = toJsonValue(record.key.schema, record.key.value, "NUMERIC");
    return printJson({ id: idempotencyKey([record]), topic, partition, offset, timestamp, key, value });
  });
}
