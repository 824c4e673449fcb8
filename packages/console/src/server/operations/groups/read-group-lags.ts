/** The lag of many groups, for lists that are sorted by it. The page requests thousands of groups in several calls. */
import { Type } from "typebox";
import { fetchGroupLag, type GroupLag } from "../../groups/group-lag.ts";
import { defineApiOperation } from "../../operation.ts";

const groupsMax = 500;
/** Groups that are requested concurrently, so that thousands of them do not overload a broker. */
const atOnceMax = 32;

export const readGroupLags = defineApiOperation({
  access: "read",
  input: Type.Object({ groups: Type.Array(Type.String(), { maxItems: groupsMax }) }),
  async handle({ admin }, { groups }): Promise<GroupLag[]> {
    const lags: GroupLag[] = [];
    const waiting = groups.values();
    const readNext = async (): Promise<void> => {
      for (const name of waiting) lags.push(await fetchGroupLag(admin, name));
    };
    await Promise.all(Array.from({ length: atOnceMax }, readNext));
    return lags;
  },
});
