/** Offsets that programs commit. */
import type { OffsetToCommit } from "@samsa/client";
import type { TopicOffsets } from "../api/basics.ts";
import { checkArgument, checkNameArgument, parseOffset, parsePartitionNumber } from "./arguments.ts";

/** The running consumers of one `Kafka`, which learn of the offsets that its transactions commit. */
export type TransactionalCommitListeners = Set<(groupId: string, offsets: readonly OffsetToCommit[]) => void>;

export function parseOffsetsToCommit(topics: readonly TopicOffsets[], offsetMin = 0): OffsetToCommit[] {
  return topics.flatMap(({ topic, partitions }) => {
    checkNameArgument(topic, "topic");
    return partitions.map((entry) => {
      const metadata = ("metadata" in entry ? entry.metadata : undefined) ?? "";
      checkArgument(typeof metadata === "string", "the metadata of an offset must be a string or null");
      return {
        topic,
        partition: parsePartitionNumber(entry.partition),
        offset: parseOffset(entry.offset, offsetMin),
        metadata,
      };
    });
  });
}
