/** Findings of a later release than `samsa.compatibility` are notices, so they fail no script of that release. */
import { compatibilityKey, isReleaseUpTo, parseRelease, type Release } from "@samsa/env";
import { type HealthFinding, releaseOfFinding } from "../checks/finding.ts";
import { compareSeverities } from "../problems/problem.ts";
import type { ClusterState } from "../state/cluster-state.ts";

/** The first release with `samsa health`. Its findings also count for earlier releases. */
const firstRelease: Release = "0.5";

/** The caller's own release has precedence over those of the brokers, of which the earliest applies. */
export function withCompatibleSeverities(
  findings: readonly HealthFinding[],
  { brokerConfigs }: Pick<ClusterState, "brokerConfigs">,
  own: Release | undefined,
): HealthFinding[] {
  const settings = [...brokerConfigs.values()].flat().filter(({ name }) => name === compatibilityKey);
  const selected = own === undefined ? settings.flatMap(({ value }) => parseRelease(value ?? "") ?? []) : [own];
  const isKnown = (since: Release) => since === firstRelease || selected.every((each) => isReleaseUpTo(since, each));
  return findings
    .map((each): HealthFinding => (isKnown(releaseOfFinding(each.code)) ? each : { ...each, severity: "notice" }))
    .sort(compareSeverities);
}
