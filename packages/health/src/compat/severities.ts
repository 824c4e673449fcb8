/** With `samsa.compatibility=0.5`, findings with later codes are notices, so they fail no script. */
import { compatibilityKey, isReleaseUpTo, parseRelease, type Release } from "@samsa/env";
import type { FindingCode, HealthFinding } from "../checks/finding.ts";
import { compareSeverities } from "../problems/problem.ts";
import type { ClusterState } from "../state/cluster-state.ts";

const codesOf05: readonly FindingCode[] = [
  "cluster-unreachable",
  "no-quorum",
  "node-down",
  "voter-lagging",
  "voter-replaced",
  "partitions-offline",
  "replicas-out-of-sync",
  "single-replicas",
  "no-spare-replica",
  "min-insync-replicas-1",
  "log-directory-offline",
  "disk-low",
  "disk-full",
  "certificate-expiring",
  "certificate-expired",
  "settings-differ",
  "reassignment-stalled",
  "throttle-forgotten",
  "transaction-hanging",
  "server-failed",
  "connector-failed",
  "query-failed",
  "table-lagging",
  "remote-storage-lagging",
  "journal-stalled",
  "backup-old",
  "restore-unfinished",
  "check-failed",
];

/** The caller's own release has precedence over those of the brokers. */
export function withCompatibleSeverities(
  findings: HealthFinding[],
  { brokerConfigs }: ClusterState,
  own: Release | undefined,
): HealthFinding[] {
  const settings = [...brokerConfigs.values()].flat().filter(({ name }) => name === compatibilityKey);
  const selected = own === undefined ? settings.map(({ value }) => parseRelease(value ?? "")) : [own];
  if (!selected.some((release) => isReleaseUpTo(release, "0.5"))) return findings;
  return findings
    .map((finding): HealthFinding => (codesOf05.includes(finding.code) ? finding : { ...finding, severity: "notice" }))
    .sort(compareSeverities);
}
