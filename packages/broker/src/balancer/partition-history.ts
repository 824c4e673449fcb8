/** Derives the traffic, the peak size and the age of partitions from successive measurements of their sizes. */
import type { PartitionLoad } from "@samsa/metadata/balancing";

/** Traffic is averaged over this time, so that a burst moves no leader. */
const trafficWindowMs = 3_600_000;
const peakHalfLifeMs = 86_400_000;

interface History extends Pick<PartitionLoad, "bytes" | "peakBytes" | "bytesPerSecond"> {
  readonly firstSeenMs: number;
  /** The time that the average of the traffic covers. */
  readonly sampledMs: number;
}

export class PartitionSizeHistory {
  #histories = new Map<string, History>();
  #measuredMs = 0;

  /** Returns the partitions with their traffic and peak size. Those first seen within `newForMs` are marked as new. */
  add(partitions: readonly PartitionLoad[], nowMs: number, newForMs: number): PartitionLoad[] {
    const previous = this.#histories;
    const elapsedMs = Math.max(1, nowMs - this.#measuredMs);
    this.#histories = new Map();
    this.#measuredMs = nowMs;
    return partitions.map((each) => {
      const name = `${each.topic}-${each.partition}`;
      const known = previous.get(name);
      const history =
        known === undefined
          ? { bytes: each.bytes, peakBytes: each.bytes, bytesPerSecond: 0, firstSeenMs: nowMs, sampledMs: 0 }
          : nextHistory(known, each, elapsedMs);
      this.#histories.set(name, history);
      const isNew = each.mobility === "movable" && nowMs - history.firstSeenMs < newForMs;
      const { peakBytes, bytesPerSecond } = history;
      return { ...each, peakBytes, bytesPerSecond, mobility: isNew ? "new" : each.mobility };
    });
  }

  clear(): void {
    this.#histories.clear();
  }
}

function nextHistory(known: History, { bytes, hasLeader }: PartitionLoad, elapsedMs: number): History {
  // Without a leader the size may be unknown.
  if (!hasLeader) return known;
  const peakBytes = Math.max(bytes, known.peakBytes * 0.5 ** (elapsedMs / peakHalfLifeMs));
  // Retention or compaction has hidden the growth.
  if (bytes < known.bytes) return { ...known, bytes, peakBytes };
  const sampledMs = Math.max(elapsedMs, Math.min(trafficWindowMs, known.sampledMs + elapsedMs));
  const sample = ((bytes - known.bytes) * 1000) / elapsedMs;
  const bytesPerSecond = known.bytesPerSecond + ((sample - known.bytesPerSecond) * elapsedMs) / sampledMs;
  return { ...known, bytes, peakBytes, bytesPerSecond, sampledMs };
}
