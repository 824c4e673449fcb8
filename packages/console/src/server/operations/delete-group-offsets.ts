/**
 * Deletes the committed offsets of a group for some partitions. This fails for topics that a member is subscribed to.
 */
import { Type } from "typebox";
import { isShareGroup } from "../groups/describe-any-group.ts";
import { partitionList } from "../groups/reset-input.ts";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const deleteGroupOffsets = operation({
  access: "write",
  input: Type.Object({ group: Type.String(), partitions: partitionList }),
  needs: ({ group }) => ({ group: ["Delete", group] }),
  async handle({ admin }, { group, partitions }) {
    if (!(await isShareGroup(admin, group))) return itemErrorsOf(await admin.groups.deleteOffsets(group, partitions));
    // Share groups only forget whole topics.
    const topics = [...new Set(partitions.map(({ topic }) => topic))];
    return itemErrorsOf(await admin.shareGroups.deleteOffsets(group, topics));
  },
});
