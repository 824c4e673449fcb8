/** Watermarks and counts of late records in the metadata of an offset, among the times of the processors. */

import { eventTimeEntries } from "@samsa/client/internals";
import { shortEntryName } from "../../formats/offset-metadata.ts";
import type { UnconfirmedTime } from "../../records/topic-record.ts";
import type { StreamTask } from "../../runtime/task.ts";

type Entries = ReadonlyMap<string, number>;

const { watermarkMs: watermarkName, lateRecords: lateName, lastLateAtMs: lateAtName } = eventTimeEntries;
const pauseName = ":pause";
const jumpName = ":jump";
const highestName = ":high";
/** The names of the writers follow it, because the value of an entry is a number. The value is the highest time. */
const writersPrefix = ":high:";

/** These entries belong to one offset, and not to the whole task. */
export function isEventTimeName(name: string): boolean {
  return name.startsWith(":");
}

export function eventTimeEntriesOf(
  { watermarks, lateRecords }: StreamTask,
  topic: string,
  unconfirmed: UnconfirmedTime | undefined,
): [string, number][] {
  const entries: [string, number][] = [];
  const late = lateRecords.counts.get(topic);
  if (late !== undefined) entries.push([lateName, late.count], [lateAtName, late.lastAtMs]);
  const inputMs = watermarks?.ofInput(topic);
  if (watermarks === undefined || inputMs === undefined) return entries;
  entries.push([watermarkName, inputMs]);
  if (watermarks.pauseOf(topic) > 0) entries.push([pauseName, watermarks.pauseOf(topic)]);
  if (unconfirmed?.writers !== undefined) entries.push([writersPrefix + unconfirmed.writers, unconfirmed.highestMs]);
  else if (unconfirmed !== undefined)
    entries.push([jumpName, unconfirmed.jumpMs], [highestName, unconfirmed.highestMs]);
  for (const [output, outputMs] of watermarks.ofOutputs())
    if (outputMs !== inputMs) entries.push([`${watermarkName}:${output}`, outputMs]);
  return entries;
}

export function restoreEventTime({ watermarks, lateRecords }: StreamTask, topic: string, entries: Entries): void {
  const count = entries.get(lateName);
  if (count !== undefined) lateRecords.counts.set(topic, { count, lastAtMs: entries.get(lateAtName) ?? 0 });
  watermarks?.raise(topic, inputWatermarkOf(entries), pauseOf(entries));
}

/** How far the expiry time of the input is behind its watermark. */
export function pauseOf(entries: Entries): number {
  return entries.get(pauseName) ?? 0;
}

export function unconfirmedTimeOf(entries: Entries): UnconfirmedTime | undefined {
  for (const [name, highestMs] of entries)
    if (name.startsWith(writersPrefix)) return { jumpMs: -1, highestMs, writers: name.slice(writersPrefix.length) };
  const jumpMs = entries.get(jumpName);
  return jumpMs === undefined ? undefined : { jumpMs, highestMs: entries.get(highestName) ?? -1, writers: undefined };
}

export function inputWatermarkOf(entries: Entries): number {
  return entries.get(watermarkName) ?? -1;
}

/** The watermark behind the records that the task had written to a repartition topic before this commit. */
export function outputWatermarkOf(entries: Entries, topic: string): number {
  const name = `${watermarkName}:${topic}`;
  return entries.get(name) ?? entries.get(shortEntryName(name)) ?? inputWatermarkOf(entries);
}
