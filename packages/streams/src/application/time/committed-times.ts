/** Watermarks and counts of late records in the metadata of an offset, among the times of the processors. */

import { eventTimeEntries } from "@samsa/client/internals";
import { shortEntryName } from "../../formats/offset-metadata.ts";
import type { StreamTask } from "../../runtime/task.ts";

type Entries = ReadonlyMap<string, number>;

const { watermarkMs: watermarkName, lateRecords: lateName, lastLateAtMs: lateAtName } = eventTimeEntries;

/** These entries belong to one offset, and not to the whole task. */
export function isEventTimeName(name: string): boolean {
  return name.startsWith(":");
}

export function eventTimeEntriesOf({ watermarks, lateRecords }: StreamTask, topic: string): [string, number][] {
  const entries: [string, number][] = [];
  const late = lateRecords.counts.get(topic);
  if (late !== undefined) entries.push([lateName, late.count], [lateAtName, late.lastAtMs]);
  const inputMs = watermarks?.ofInput(topic);
  if (watermarks === undefined || inputMs === undefined) return entries;
  entries.push([watermarkName, inputMs]);
  for (const [output, outputMs] of watermarks.ofOutputs())
    if (outputMs !== inputMs) entries.push([`${watermarkName}:${output}`, outputMs]);
  return entries;
}

export function restoreEventTime({ watermarks, lateRecords }: StreamTask, topic: string, entries: Entries): void {
  const count = entries.get(lateName);
  if (count !== undefined) lateRecords.counts.set(topic, { count, lastAtMs: entries.get(lateAtName) ?? 0 });
  watermarks?.raise(topic, inputWatermarkOf(entries));
}

export function inputWatermarkOf(entries: Entries): number {
  return entries.get(watermarkName) ?? -1;
}

/** The watermark behind the records that the task had written to a repartition topic before this commit. */
export function outputWatermarkOf(entries: Entries, topic: string): number {
  const name = `${watermarkName}:${topic}`;
  return entries.get(name) ?? entries.get(shortEntryName(name)) ?? inputWatermarkOf(entries);
}
