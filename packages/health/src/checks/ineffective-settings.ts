/** Settings that the brokers report as having no effect. They are notices, because the value in effect may be intended. */
import assert from "node:assert";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNameList, formatNodeList } from "./formatting.ts";

export function checkIneffectiveSettings({ brokers }: Pick<ClusterState, "brokers">): HealthFinding[] {
  const reported = brokers.flatMap(({ id, health }) =>
    (health?.ineffectiveSettings ?? []).map((setting) => ({ id, ...setting })),
  );
  const byCause = Map.groupBy(reported, ({ reason, advice, command }) => [reason, advice, command].join("\n"));
  return Array.from(byCause.values(), (same) => {
    const { reason, advice, command } = same[0] ?? assert.fail();
    const nodes = [...new Set(same.map(({ id }) => id))];
    const settings = [...new Set(same.map(({ setting }) => setting))];
    const subject = `${settings.length === 1 ? "The setting" : "Each of"} ${formatNameList(settings)}`;
    const cause = `${subject} of ${formatNodeList(nodes)} has no effect: ${reason}.`;
    return createFinding("setting-without-effect", "notice", { cause, advice, command, nodes });
  });
}
