/** The retention of a topic, in words. */
import { formatBytes, formatDuration } from "../../../look/format.ts";

export interface RetentionSettings {
  readonly "cleanup.policy"?: string;
  readonly "retention.ms"?: string;
  readonly "retention.bytes"?: string;
}

/** For example `7 days or 1 GB a partition`, `the newest of each key`, `everything`; "" if the settings are unknown. */
export function formatRetention(settings: RetentionSettings): string {
  const policies = settings["cleanup.policy"]?.split(",").map((policy) => policy.trim());
  if (policies === undefined) return "";
  const limits = policies.includes("delete") ? limitsOf(settings) : "";
  if (!policies.includes("compact")) return limits === "" ? "everything" : limits;
  return limits === "" ? "compacted" : `compacted, for ${limits}`;
}

function limitsOf(settings: RetentionSettings): string {
  const ms = Number(settings["retention.ms"] ?? -1);
  const bytes = Number(settings["retention.bytes"] ?? -1);
  const limits = [
    // Kafka's largest number means unlimited, as -1 does.
    ms < 0 || ms > Number.MAX_SAFE_INTEGER ? "" : formatDuration(ms),
    bytes < 0 ? "" : `${formatBytes(bytes)} a partition`,
  ];
  return limits.filter(Boolean).join(" or ");
}
