/**
 * A topic that had a table gets a new one if the node does not find it: the node has another location, or the table was
 * dropped. Readers cannot tell the two apart, so the new one warns if it lacks records.
 */
import { committedOffsetsOf, keepsOnlyLatestRows, type TableMetadata } from "../table/table-metadata.ts";

/** `incomplete` once records are known to be missing. */
const recreatedProperty = "samsa.recreated";

export function markedAsRecreated(metadata: TableMetadata): TableMetadata {
  return { ...metadata, properties: { ...metadata.properties, [recreatedProperty]: "true" } };
}

/** The properties that a commit sets. `starts`: the offsets from which it has read. */
export function recreatedTableProperties(
  metadata: TableMetadata,
  { starts, hasGaps }: { readonly starts: ReadonlyMap<number, number>; readonly hasGaps: boolean },
): Record<string, string> {
  if (metadata.properties[recreatedProperty] === undefined) return {};
  const lacksOldest = committedOffsetsOf(metadata).size === 0 && [...starts.values()].some((offset) => offset > 0);
  // Compaction keeps the latest record of each key.
  return lacksOldest || (hasGaps && !keepsOnlyLatestRows(metadata)) ? { [recreatedProperty]: "incomplete" } : {};
}

export function recreatedTableWarning({ properties }: TableMetadata): string | undefined {
  if (properties[recreatedProperty] !== "incomplete") return undefined;
  return "The node found no table of this topic and created this one, which lacks the records that the topic had already deleted. If an earlier table has them, start the node with its location in --tables. Otherwise samsa tables rebuild removes this warning, and fills the table again with only the records that the topic still has.";
}
