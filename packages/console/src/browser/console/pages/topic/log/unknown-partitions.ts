/** Explains why the offsets of some partitions of a topic are unknown. */
import type { PartitionOffsetBounds } from "../../../../../server/topic-log/partition-ends.ts";

/** Further partitions are counted. */
const namedMax = 5;

/** For example "Partitions 1 and 4 have no leader."; undefined if all offsets are known. */
export function describeUnknownPartitions(partitions: readonly PartitionOffsetBounds[]): string | undefined {
  const unknown = partitions.filter(({ trouble }) => trouble !== undefined);
  if (unknown.length === 0) return undefined;
  const byCause = Map.groupBy(unknown, ({ leader }) => leader < 0);
  return Array.from(byCause, ([isLeaderless, affected]) => {
    const subject = `${affected.length === 1 ? "Partition" : "Partitions"} ${listNumbers(affected)}`;
    if (isLeaderless) return `${subject} ${affected.length === 1 ? "has" : "have"} no leader.`;
    return `${subject} cannot be read: ${affected[0]?.trouble}`;
  }).join(" ");
}

function listNumbers(partitions: readonly PartitionOffsetBounds[]): string {
  const named = partitions.slice(0, namedMax).map(({ partition }) => String(partition));
  const others = partitions.length - named.length;
  return new Intl.ListFormat("en-GB").format(others > 0 ? [...named, `${others} more`] : named);
}
