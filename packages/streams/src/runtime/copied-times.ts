/** Restores the event time of a late or redriven record. Its copy may have a later one, so that it does not expire. */
import { parseRedriveHeader } from "@samsa/client/internals";
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { TopicRecord } from "../records/topic-record.ts";

const isLateTime = ({ key }: HeaderToWrite): boolean => key === "samsa.late.timestamp";
const textOf = (header: HeaderToWrite | undefined): string => Buffer.from(header?.value ?? "").toString();

export function withOriginalTime(record: TopicRecord): TopicRecord {
  const { topic, headers } = record;
  if (headers.length === 0) return record;
  const origin = parseRedriveHeader(headers);
  // A header must not close windows with a time that the broker has not accepted.
  if (origin?.to === topic && origin.timestamp !== null)
    return { ...record, timestamp: Math.min(origin.timestamp, record.timestamp) };
  return headers.some(isLateTime) ? withLateTime(record) : record;
}

/** The header is removed, because results have their own times. So has a record that somebody sent back to its topic. */
function withLateTime(record: TopicRecord): TopicRecord {
  const text = textOf(record.headers.findLast(isLateTime));
  const isSentBack = textOf(record.headers.findLast(({ key }) => key === "samsa.late.topic")) === record.topic;
  const timestamp =
    !isSentBack && /^\d{1,15}$/.test(text) ? Math.min(Number(text), record.timestamp) : record.timestamp;
  return { ...record, timestamp, headers: record.headers.filter((header) => !isLateTime(header)) };
}
