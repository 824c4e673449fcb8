/** The state of a topic's page as part of its URL, so every view can be shared as a link. */
import type { LogPosition } from "./records/records-in-view.ts";

export interface RecordLocation {
  readonly partition: number;
  readonly offset: number;
}

/** Parameters of the URL. */
export type TopicUrlParams = Readonly<
  Partial<Record<"at" | "partitions" | "record" | "find" | "in" | "log", string | undefined>>
>;

/** For example `start`, `end`, `time:1766250000000`, `offset:12` or `3:12`, which is offset 12 of partition 3. */
export function formatLogPosition(position: LogPosition): string {
  if (typeof position === "string") return position;
  if ("time" in position) return `time:${position.time}`;
  return "partition" in position ? formatRecordLocation(position) : `offset:${position.offset}`;
}

export function parseLogPosition(text: string | null): LogPosition {
  const [, name, amount] = /^(time|offset|\d+):(\d{1,16})$/u.exec(text ?? "") ?? [];
  if (name === undefined) return text === "start" ? "start" : "end";
  if (name === "time") return { time: Number(amount) };
  return name === "offset" ? { offset: Number(amount) } : { partition: Number(name), offset: Number(amount) };
}

export function formatRecordLocation({ partition, offset }: RecordLocation): string {
  return `${partition}:${offset}`;
}

export function parseRecordLocation(text: string | null): RecordLocation | undefined {
  const position = parseLogPosition(text);
  return typeof position === "object" && "partition" in position ? position : undefined;
}

/** Returns undefined for all partitions. */
export function parsePartitionFilter(text: string | null): ReadonlySet<number> | undefined {
  const numbers = (text ?? "").split(",").filter((each) => /^\d{1,9}$/u.test(each));
  return numbers.length === 0 ? undefined : new Set(numbers.map(Number));
}
