/** Findings of a later release than `samsa.compatibility` are notices, so they fail no script of that release. */
import { compatibilityKey, healthCompatibilityKey, isReleaseUpTo, parseRelease, type Release } from "@samsa/env";
import { type FindingCode, type HealthFinding, releaseOfFinding } from "../checks/finding.ts";
import { compareSeverities } from "../problems/problem.ts";
import type { ClusterState, ConfigEntry } from "../state/cluster-state.ts";

/** The first release with `samsa health`. Its findings also count for earlier releases. */
const firstRelease: Release = "0.5";

/** Earlier releases reported these causes under another code, so their scripts must still fail. */
const formerCodes: Readonly<Partial<Record<FindingCode, FindingCode>>> = {
  "table-failed": "connector-failed",
  "rows-refused": "connector-failed",
};

/** Earlier releases served the clients that this refuses, so it is a failure for their scripts too. */
const refusalCode: FindingCode = "client-state-full";

/** The caller's own release has precedence over those of the brokers, of which the earliest applies. */
export function withCompatibleSeverities(
  findings: readonly HealthFinding[],
  { brokerConfigs }: Pick<ClusterState, "brokerConfigs">,
  own: Release | undefined,
): HealthFinding[] {
  const selected = own === undefined ? [...brokerConfigs.values()].flatMap((each) => releaseOf(each) ?? []) : [own];
  const isKnown = (since: Release) => since === firstRelease || selected.every((each) => isReleaseUpTo(since, each));
  const compatible = (finding: HealthFinding): HealthFinding => {
    const isFromReport = finding.problems?.every(({ service }) => service !== undefined);
    if (isFromReport && !isKnown("0.10")) return { ...finding, severity: "notice" };
    if (finding.code === refusalCode || isKnown(releaseOfFinding(finding.code))) return finding;
    const code = formerCodes[finding.code];
    return code === undefined ? { ...finding, severity: "notice" } : { ...finding, code };
  };
  return findings.map(compatible).sort(compareSeverities);
}

function releaseOf(configs: readonly ConfigEntry[]): Release | undefined {
  const read = (key: string) => parseRelease(configs.find(({ name }) => name === key)?.value ?? "");
  return read(healthCompatibilityKey) ?? read(compatibilityKey);
}
