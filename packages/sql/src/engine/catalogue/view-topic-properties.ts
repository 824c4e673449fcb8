/** Reads the properties in a materialized view's WITH clause that say how its topic is compacted and compressed. */
import type { CompressionName } from "@samsa/client";
import type { WithClauseProperty } from "../../common/parser/tree.ts";
import { findOnlyProperty, wholeNumberOf, wordOf } from "../../language/sources/source-properties.ts";

/** Each segment is a few files. */
const segmentMsMin = 60_000;

/**
 * COMPACTION_LAG_MS keeps a view's topic near the size of its rows. It is no default, because a reader that lags by
 * more gets only the last change of a row, while the cluster's large segments usually keep all changes for days.
 */
export function compactionSettingsOf(properties: readonly WithClauseProperty[]): Record<string, string> {
  const property = findOnlyProperty(properties, "COMPACTION_LAG_MS");
  if (property === undefined) return {};
  const lagMs = wholeNumberOf(property, 0);
  // Only closed segments are compacted. Time closes them, because a small size would refuse large rows.
  return { "min.compaction.lag.ms": String(lagMs), "segment.ms": String(Math.max(lagMs, segmentMsMin)) };
}

/**
 * COMPRESSION names the codec of a view's topic. It is no default, because some clients need a plug-in for a codec. The
 * view's producer compresses, since hosted clusters can refuse a topic's `compression.type`.
 */
export function declaredCompressionOf(properties: readonly WithClauseProperty[]): CompressionName {
  const property = findOnlyProperty(properties, "COMPRESSION");
  if (property === undefined) return "none";
  // zstd is missing, because a SQL server on Node 20 could neither continue nor read the view.
  return wordOf(property, "LZ4", "GZIP", "SNAPPY", "NONE").toLowerCase() as CompressionName;
}
