/** The offset at which a share group starts in a partition that it has not read yet. */
import { errorCode } from "@samsa/protocol";
import type { HostedPartition } from "../partitions/partition.ts";
import type { ShareGroupSettings } from "./share-settings.ts";

interface FirstOffset {
  readonly error: number;
  readonly offset: number;
}

export async function findShareStartOffset(
  partition: HostedPartition,
  beginsAt: ShareGroupSettings["beginsAt"],
  nowMs: number,
): Promise<FirstOffset> {
  const { log } = partition;
  if (beginsAt === "earliest") return { error: errorCode.NONE, offset: log.logStartOffset };
  // A new leader does not know yet how much is committed: the offset could be too low.
  if (partition.isHighWatermarkLate) return { error: errorCode.OFFSET_NOT_AVAILABLE, offset: -1 };
  const latest = { error: errorCode.NONE, offset: log.highWatermark };
  if (beginsAt === "latest") return latest;
  const found = await partition.offsetForTimestamp(nowMs - beginsAt.agoMs);
  if (found.error !== errorCode.NONE) return found;
  return found.offset < 0 || found.offset > latest.offset ? latest : found;
}
