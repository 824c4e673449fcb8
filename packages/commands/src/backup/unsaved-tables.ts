/** A backup has no files of Iceberg tables, so it can fill a table again only with the records that the topic has. */
import type { TopicBackup } from "./manifest.ts";

/** Returns the names of the topics whose tables can have rows that retention or compaction has removed from the topic. */
export function topicsWithUnsavedTableRows(topics: readonly TopicBackup[]): string[] {
  return topics
    .filter(({ configs, isCompacted, partitions }) => {
      const losesHistory = isCompacted && configs["samsa.table.latest"]?.trim().toLowerCase() !== "true";
      const lacksRecords = partitions.some(
        ({ startOffset, endOffset }) => (losesHistory ? endOffset : startOffset) > 0,
      );
      return Boolean(configs["samsa.table.name"]) && lacksRecords;
    })
    .map(({ name }) => name);
}
