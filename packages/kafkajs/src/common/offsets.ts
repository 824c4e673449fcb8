/** Offsets that programs commit. */
import type { OffsetToCommit } from "@samsa/client";
import type { TopicOffsets } from "../api/basics.ts";
import { check, checkName, offsetNumber, partitionNumber } from "./arguments.ts";

/** The running consumers of one `Kafka`, which learn of the offsets that its transactions commit. */
export type TransactionalCommits = Set<(groupId: string, offsets: readonly OffsetToCommit[]) => void>;

export function offsetsToCommit(topics: readonly TopicOffsets[], offsetMin = 0): OffsetToCommit[] {
  return topics.flatMap(({ topic, partitions }) => {
    checkName(topic, "topic");
    return partitions.map((entry) => {
      const metadata = ("metadata" in entry ? entry.metadata : undefined) ?? "";
      check(typeof metadata === "string", "the metadata of an offset must be a string or null");
      return {
        topic,
        partition: partitionNumber(entry.partition),
        offset: offsetNumber(entry.offset, offsetMin),
        metadata,
      };
    });
  });
}
