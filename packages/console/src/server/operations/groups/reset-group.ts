/** Changes the committed offsets of a group without members, unless they have changed since the preview. */
import { KafkaError } from "@samsa/client";
import { findDoubleCounting } from "@samsa/streams/admin";
import { Type } from "typebox";
import { isShareGroup } from "../../groups/describe-any-group.ts";
import { plannedOffsetsSchema } from "../../groups/reset-input.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const resetGroup = defineApiOperation({
  access: "write",
  input: Type.Object({
    group: Type.String(),
    offsets: plannedOffsetsSchema,
    acceptDoubleCounting: Type.Optional(Type.Boolean()),
  }),
  needs: ({ group }) => ({ group: ["Read", group] }),
  async handle({ admin, kafka }, { group, offsets: planned, acceptDoubleCounting }) {
    const groups = (await isShareGroup(admin, group)) ? admin.shareGroups : admin.groups;
    const [described] = await groups.describe([group]);
    const members = described?.members?.length ?? 0;
    if (members > 0)
      throw new KafkaError(
        "NON_EMPTY_GROUP",
        `Group ${group} has ${members} member${members === 1 ? "" : "s"} again, so nothing was changed. Stop its applications first.`,
      );
    const offsets = planned.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
    const now = await groups.planOffsets(group, { offsets });
    const hasChanged = now.some(({ error, current }, index) => {
      const previewed = planned[index]?.current;
      return error === undefined && previewed !== undefined && current !== previewed;
    });
    if (hasChanged)
      throw new KafkaError(
        "BAD_VALUE",
        `The offsets of group ${group} have changed since the preview, so nothing was reset. Check the preview again.`,
      );
    const changes = now.flatMap((each) => (each.error === undefined ? [each] : []));
    const isStreams = described !== undefined && "type" in described && described.type === "streams";
    const reason = isStreams && !acceptDoubleCounting ? await findDoubleCounting(kafka, group, changes) : undefined;
    if (reason !== undefined) return [{ code: "DOUBLE_COUNTING", message: reason }];
    return collectItemErrors(await groups.alterOffsets(group, offsets));
  },
});
