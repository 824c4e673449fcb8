/** What the workers of a queue have stored about its recurring jobs. The last record of their topic has it as a JSON list. */
import type { Kafka } from "../kafka.ts";
import { recurringTopicOf } from "./job-record.ts";
import { readRange, readRanges } from "./offset-ranges.ts";

export interface StoredSchedule {
  readonly name: string;
  /** The expression, a space, and the time zone. */
  readonly rule: string;
  /** All due times up to this one are added or skipped. */
  readonly untilMs: number;
}

/** Resolves to undefined if the topic is missing. */
export async function readStoredSchedules(kafka: Kafka, queue: string): Promise<readonly StoredSchedule[] | undefined> {
  const [range] = await readRanges(kafka.admin(), recurringTopicOf(queue), { isolation: "read_committed" });
  if (range === undefined) return undefined;
  let last = "[]";
  for await (const records of readRange(kafka, range)) last = String(records.at(-1)?.value);
  return JSON.parse(last) as readonly StoredSchedule[];
}
