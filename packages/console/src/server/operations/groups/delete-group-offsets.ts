/**
 * Deletes the committed offsets of a group for some partitions. This fails for topics that a member is subscribed to.
 */
import { deletedOffset, findDoubleCounting } from "@samsa/streams/admin";
import { Type } from "typebox";
import { isShareGroup } from "../../groups/describe-any-group.ts";
import { partitionListSchema } from "../../groups/reset-input.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const deleteGroupOffsets = defineApiOperation({
  access: "write",
  input: Type.Object({
    group: Type.String(),
    partitions: partitionListSchema,
    acceptDoubleCounting: Type.Optional(Type.Boolean()),
  }),
  needs: ({ group }) => ({ group: ["Delete", group] }),
  async handle({ admin, kafka }, { group, partitions, acceptDoubleCounting }) {
    if (!(await isShareGroup(admin, group))) {
      const [found] = await admin.groups.describe([group]);
      const isStreams = found?.error === undefined && found?.type === "streams";
      const reason =
        isStreams && !acceptDoubleCounting ? await findDoubleCounting(kafka, group, [deletedOffset]) : undefined;
      if (reason !== undefined) return [{ code: "DOUBLE_COUNTING", message: reason }];
      return collectItemErrors(await admin.groups.deleteOffsets(group, partitions));
    }
    // Share groups only forget whole topics, so the offsets of the other partitions are set again.
    const topics = new Set(partitions.map(({ topic }) => topic));
    const deleted = new Set(partitions.map(({ topic, partition }) => `${topic}-${partition}`));
    const kept = (await admin.shareGroups.offsets(group)).flatMap(({ topic, partition, startOffset, error }) => {
      if (!topics.has(topic) || deleted.has(`${topic}-${partition}`)) return [];
      if (error !== undefined) throw error;
      return typeof startOffset === "number" ? [{ topic, partition, offset: startOffset }] : [];
    });
    const refused = collectItemErrors(await admin.shareGroups.deleteOffsets(group, [...topics]));
    if (kept.length === 0) return refused;
    return [...refused, ...collectItemErrors(await admin.shareGroups.alterOffsets(group, kept))];
  },
});
