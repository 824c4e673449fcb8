/**
 * The time of an application's last rebuild. It is among the processors' times in the metadata of its offsets, which
 * tasks pass on with each commit.
 */
import { ProtocolError } from "@samsa/protocol";
import { decodeOffsetMetadata, encodeOffsetMetadata, unknownTimeMs } from "./offset-metadata.ts";

/** Names of stores cannot contain a colon. */
const entry = "samsa:rebuilt";

const rereadPrefix = "samsa:reread";

/** The offsets of an input partition at the rebuild. Redriven records below `end` may repeat those from `start` on. */
export interface RereadRange {
  readonly start: number;
  readonly end: number;
}

export const isRereadName = (name: string): boolean => name.startsWith(rereadPrefix);

/** The names have the topic, because earlier releases merge the entries of a task's topics. */
export function rereadEntriesOf(topic: string, range: RereadRange | undefined): [string, number][] {
  return (["start", "end"] as const).flatMap((side) =>
    range?.[side] ? [[`${rereadPrefix}.${side}:${topic}`, range[side]] as [string, number]] : [],
  );
}

export function rereadRangeOf(topic: string, entries: ReadonlyMap<string, number> | undefined): RereadRange {
  const offsetOf = (side: keyof RereadRange): number => entries?.get(`${rereadPrefix}.${side}:${topic}`) ?? 0;
  return { start: offsetOf("start"), end: offsetOf("end") };
}

export function encodeRebuildMarker(timeMs: number, topic: string, range: RereadRange | undefined): string {
  return encodeOffsetMetadata({
    partitionTimeMs: unknownTimeMs,
    processorTimesMs: new Map([[entry, timeMs], ...rereadEntriesOf(topic, range)]),
  });
}

export function decodeRebuildMarker(metadata: string): number | undefined {
  try {
    return decodeOffsetMetadata(metadata).processorTimesMs.get(entry);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
