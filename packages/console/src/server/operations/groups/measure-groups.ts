/** The members and the lag of the groups that are visible on the page. */

import { explainOffsetGaps, findOffsetGaps } from "@samsa/client/internals";
import { Type } from "typebox";
import { describeGroupOfAnyType } from "../../groups/describe-any-group.ts";
import { fetchGroupLags, type GroupLag } from "../../groups/group-lag.ts";
import { findQueueGroups } from "../../groups/queue-groups.ts";
import { defineApiOperation } from "../../operation.ts";

/** No screen shows more rows. */
const groupsMax = 200;

export interface GroupMetrics extends GroupLag {
  /** Null if the coordinator does not respond. */
  readonly members: number | null;
  /** What the lag does not show. */
  readonly gaps: readonly string[];
}

export const measureGroups = defineApiOperation({
  access: "read",
  input: Type.Object({ groups: Type.Array(Type.String(), { maxItems: groupsMax }) }),
  async handle({ admin }, { groups }): Promise<GroupMetrics[]> {
    const describing = groups.map((name) => describeGroupOfAnyType(admin, name).catch(() => undefined));
    const committed = admin.groups.offsetsOf(groups);
    const [described, lags] = await Promise.all([Promise.all(describing), fetchGroupLags(admin, groups, committed)]);
    // The lags have the reason of a failure.
    const positions = (await committed.catch(() => [])).map(({ offsets }, index) => {
      const group = described[index];
      const members = offsets === undefined || group?.type === "share" ? [] : (group?.members ?? []);
      return { offsets: offsets ?? [], assigned: members.flatMap(({ partitions }) => partitions) };
    });
    const [gaps, queueGroups] = await Promise.all([findOffsetGaps(admin, positions), findQueueGroups(admin, groups)]);
    return lags.map((lag, index) => ({
      ...lag,
      members: described[index]?.members.length ?? null,
      gaps: queueGroups.has(lag.name) ? [] : explainOffsetGaps(gaps[index] ?? []),
    }));
  },
});
