/** What the WINDOW clause of a query in ksqlDB's language means for the retention of its topic, and for late rows. */

import { durationToMs } from "../../common/values/durations.ts";
import type { SelectStatement } from "../../language/ksqldb/parser/select.ts";
import { defaultGraceMs } from "../../language/ksqldb/plan/plan-groups.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { SourceProperties } from "../../language/sources/source-properties.ts";

/**
 * Each window is a new key, so compaction alone keeps all of them. Only a stated retention deletes windows: a default
 * would delete results with old dates at once.
 */
export function withWindowRetention(
  properties: SourceProperties,
  result: DataSource,
  { window }: SelectStatement,
): SourceProperties {
  const retentionMs = properties.retentionMs ?? (window?.retention && durationToMs(window.retention));
  if (result.kind !== "TABLE" || result.window === undefined || retentionMs === undefined || retentionMs < 0)
    return properties;
  return { cleanupPolicy: "compact,delete", ...properties, retentionMs };
}

export function missingGraceWarnings({ window, emit }: SelectStatement): string[] {
  if (window === undefined || window.grace !== undefined || emit === "FINAL") return [];
  if (durationToMs(window.type === "SESSION" ? window.gap : window.size) < defaultGraceMs) return [];
  return [
    "A window of a day or more has no grace period by default: the first row after its end closes it, and late rows are not counted. State one in the WINDOW clause, such as GRACE PERIOD 1 DAY. Lookups find a closed window only within its RETENTION.",
  ];
}
