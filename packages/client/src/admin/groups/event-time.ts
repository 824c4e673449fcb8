/** What a streams application commits about event time, among the processors' times in the metadata of each offset. */
import { ProtocolError, Reader } from "@samsa/protocol";

/** The names of the entries. Those of stores cannot begin with a colon. */
export const eventTimeEntries = { watermarkMs: ":mark", lateRecords: ":late", lastLateAtMs: ":late-at" } as const;

export interface PartitionEventTime {
  /** -1 while it is unknown. Undefined without watermarks, and for a topic on which no window depends. */
  readonly watermarkMs: number | undefined;
  /** The number since the application's first start. */
  readonly lateRecords: number;
  /** By the clock. */
  readonly lastLateAtMs: number | undefined;
}

const entryBytesMin = 12;

/** Anybody can commit any metadata, so an unknown format counts as empty. */
export function eventTimeOfOffset(metadata: string): PartitionEventTime {
  const entries = new Map<string, number>();
  try {
    const reader = new Reader(Buffer.from(metadata, "base64"));
    const version = reader.int8("version");
    reader.int64("partitionTimeMs");
    if (version === 2 && reader.remaining > 0)
      for (let left = reader.arrayLength(entryBytesMin, "entries"); left > 0; left--)
        entries.set(reader.bytes("name").toString(), Number(reader.int64("value")));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    entries.clear();
  }
  return {
    watermarkMs: entries.get(eventTimeEntries.watermarkMs),
    lateRecords: entries.get(eventTimeEntries.lateRecords) ?? 0,
    lastLateAtMs: entries.get(eventTimeEntries.lastLateAtMs),
  };
}

/** Why the watermark of an application or a query stands still, in the words that its log and its status share. */
export const explainStoppedWriter = (writer: string): string =>
  `Final results wait for ${writer}, which writes an input and has stopped with unread records. Start it again. If it will never run again, for example because it has another id now, run: samsa groups delete ${writer}`;
