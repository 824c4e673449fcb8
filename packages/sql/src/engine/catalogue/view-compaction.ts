/**
 * COMPACTION_LAG_MS keeps a view's topic near the size of its rows. It is no default, because a reader that lags by
 * more gets only the last change of a row, while the cluster's large segments usually keep all changes for days.
 */
import type { WithClauseProperty } from "../../common/parser/tree.ts";
import { findOnlyProperty, wholeNumberOf } from "../../language/sources/source-properties.ts";

/** Each segment is a few files. */
const segmentMsMin = 60_000;

/** Only closed segments are compacted. Time closes them, because a small size would refuse large rows. */
export function compactionSettingsOf(properties: readonly WithClauseProperty[]): Record<string, string> {
  const property = findOnlyProperty(properties, "COMPACTION_LAG_MS");
  if (property === undefined) return {};
  const lagMs = wholeNumberOf(property, 0);
  return { "min.compaction.lag.ms": String(lagMs), "segment.ms": String(Math.max(lagMs, segmentMsMin)) };
}
