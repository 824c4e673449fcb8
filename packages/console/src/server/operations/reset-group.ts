/** Changes the committed offsets of a group without members. */
import { KafkaError } from "@samsa/client";
import { Type } from "typebox";
import { isShareGroup } from "../groups/describe-any-group.ts";
import { offsetListSchema } from "../groups/reset-input.ts";
import { collectItemErrors } from "../item-errors.ts";
import { defineApiOperation } from "../operation.ts";

export const resetGroup = defineApiOperation({
  access: "write",
  input: Type.Object({ group: Type.String(), offsets: offsetListSchema }),
  needs: ({ group }) => ({ group: ["Read", group] }),
  async handle({ admin }, { group, offsets }) {
    const isShared = await isShareGroup(admin, group);
    const [described] = await (isShared ? admin.shareGroups : admin.groups).describe([group]);
    const members = described?.members?.length ?? 0;
    if (members > 0)
      throw new KafkaError(
        "NON_EMPTY_GROUP",
        `Group ${group} has ${members} member${members === 1 ? "" : "s"} again, so nothing was changed. Stop its applications first.`,
      );
    return collectItemErrors(await (isShared ? admin.shareGroups : admin.groups).alterOffsets(group, offsets));
  },
});
