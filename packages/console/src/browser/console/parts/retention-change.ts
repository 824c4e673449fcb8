/** Finds the records that a topic or a broker keeps with its present settings, and deletes with the new ones. */

export type SettingValues = Readonly<Record<string, string | null | undefined>>;

interface CleanupPolicy {
  readonly isCompacted: boolean;
  /** Whether the limits of age and size apply. */
  readonly isDeleting: boolean;
}

export type RetentionLoss =
  | { readonly kind: "age"; readonly ms: number }
  /** The new age is the brokers' default, which they do not report for a topic that overrides it. */
  | { readonly kind: "default age" }
  | { readonly kind: "size"; readonly bytes: number }
  /** All records of a key but the newest. */
  | { readonly kind: "compaction" }
  /** The records in remote storage. */
  | { readonly kind: "remote" };

export function parseCleanupPolicy(value: string | null | undefined): CleanupPolicy {
  const policies = (value ?? "delete").split(",").map((policy) => policy.trim());
  return { isCompacted: policies.includes("compact"), isDeleting: policies.includes("delete") };
}

export function findRetentionLosses(before: SettingValues, after: SettingValues): RetentionLoss[] {
  const [old, next] = [retentionOf(before), retentionOf(after)];
  const losses: RetentionLoss[] = [];
  if (next.ms < old.ms) losses.push({ kind: "age", ms: next.ms });
  if (next.isDeleting && before["retention.ms"] != null && after["retention.ms"] === null)
    losses.push({ kind: "default age" });
  if (next.bytes < old.bytes) losses.push({ kind: "size", bytes: next.bytes });
  if (next.isCompacted && !old.isCompacted) losses.push({ kind: "compaction" });
  if (old.isRemote && !next.isRemote) losses.push({ kind: "remote" });
  return losses;
}

/** A broker's defaults for topics have the prefix `log.`, and its age can also be in minutes or hours. */
function retentionOf(values: SettingValues) {
  const settingOf = (name: string) => values[name] ?? values[`log.${name}`];
  const { isCompacted, isDeleting } = parseCleanupPolicy(settingOf("cleanup.policy"));
  const limitOf = (name: string, unit = 1): number | undefined => {
    const value = settingOf(name);
    if (value == null) return undefined;
    return isDeleting && /^\s*\+?\d+\s*$/.test(value) ? Number(value) * unit : Infinity;
  };
  return {
    isCompacted,
    isDeleting,
    isRemote: values["remote.storage.enable"]?.trim().toLowerCase() === "true",
    ms:
      limitOf("retention.ms") ??
      limitOf("retention.minutes", 60_000) ??
      limitOf("retention.hours", 3_600_000) ??
      Infinity,
    bytes: limitOf("retention.bytes") ?? Infinity,
  };
}

/** Returns a sentence if the text is a retention without a unit: `30` would mean 30 ms, and delete everything. */
export function findMissingUnit(setting: string, text: string): string | undefined {
  const unit = /(?:^|\.)retention\.(ms|bytes)$/.exec(setting)?.[1];
  if (unit === undefined || !/^\s*\+?\d+(\.\d+)?\s*$/.test(text)) return undefined;
  const amount = text.trim();
  return unit === "ms"
    ? `Add a unit, such as ${amount} days, ${amount} h or ${amount} ms.`
    : `Add a unit, such as ${amount} GB, ${amount} MB or ${amount} bytes.`;
}
