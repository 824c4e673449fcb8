/** The members and the lag of the groups that are visible on the page. */
import { Type } from "typebox";
import { describeGroupOfAnyType } from "../../groups/describe-any-group.ts";
import { fetchGroupLags, type GroupLag } from "../../groups/group-lag.ts";
import { defineApiOperation } from "../../operation.ts";

/** No screen shows more rows. */
const groupsMax = 200;

export interface GroupMetrics extends GroupLag {
  /** Null if the coordinator does not respond. */
  readonly members: number | null;
}

export const measureGroups = defineApiOperation({
  access: "read",
  input: Type.Object({ groups: Type.Array(Type.String(), { maxItems: groupsMax }) }),
  async handle({ admin }, { groups }): Promise<GroupMetrics[]> {
    const counting = groups.map((name) =>
      describeGroupOfAnyType(admin, name).then(
        (group) => group.members.length,
        () => null,
      ),
    );
    const [members, lags] = await Promise.all([Promise.all(counting), fetchGroupLags(admin, groups)]);
    return lags.map((lag, index) => ({ ...lag, members: members[index] ?? null }));
  },
});
