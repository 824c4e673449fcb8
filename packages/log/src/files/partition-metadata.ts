/**
 * `partition.metadata` contains the topic id, so that a partition of a deleted topic is not mistaken for one of a new
 * topic with the same name.
 */

import type { StorageContext } from "../storage-context.ts";
import { partitionMetadataFileName } from "./file-names.ts";
import { replaceWithLatencyGuard } from "./latency-guarded-files.ts";

/** Makes the file durable, and all other names in the directory with it. */
export function writePartitionMetadataFile(
  context: Pick<StorageContext, "world" | "disk">,
  directory: string,
  topicId: string,
): Promise<void> {
  return replaceWithLatencyGuard(
    context,
    `${directory}/${partitionMetadataFileName}`,
    `version: 0\ntopic_id: ${topicId}`,
  );
}

/** Returns undefined if the text is invalid. */
export function parsePartitionMetadata(text: string): string | undefined {
  const match = /^version: 0\r?\ntopic_id: ([A-Za-z0-9_-]{22})\r?\n?$/.exec(text);
  return match?.[1];
}
