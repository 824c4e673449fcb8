/**
 * Previews an offset reset: the new offset of each partition. Nothing is changed; `resetGroup` applies exactly these
 * offsets.
 */
import type { Admin, TopicPartition } from "@samsa/client";
import { Type } from "typebox";
import { isShareGroup } from "../../groups/describe-any-group.ts";
import { resetTargetSchema } from "../../groups/reset-input.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const planReset = defineApiOperation({
  access: "read",
  input: Type.Object({
    group: Type.String(),
    goal: resetTargetSchema,
    /** By default all partitions for which the group has offsets. Without `partitions`, all those of the topic. */
    topics: Type.Optional(
      Type.Array(Type.Object({ name: Type.String(), partitions: Type.Optional(Type.Array(Type.Integer())) })),
    ),
  }),
  async handle({ admin }, { group, goal, topics }) {
    const partitions = topics && (await partitionsOf(admin, topics));
    const groups = (await isShareGroup(admin, group)) ? admin.shareGroups : admin.groups;
    const outcomes = await groups.planOffsets(group, goal, partitions && { partitions });
    return {
      planned: outcomes.filter((each) => each.error === undefined),
      /** Partitions that cannot be reset now, such as those without a leader. */
      refused: collectItemErrors(outcomes),
    };
  },
});

interface ChosenTopic {
  readonly name: string;
  readonly partitions?: readonly number[];
}

async function partitionsOf(admin: Admin, chosen: readonly ChosenTopic[]): Promise<TopicPartition[]> {
  const topics = await admin.topics.describe(chosen.map(({ name }) => name));
  return topics.flatMap((described, index) => {
    if (described.error !== undefined) throw described.error;
    const numbers = chosen[index]?.partitions ?? described.partitions.map(({ partition }) => partition);
    return numbers.map((partition) => ({ topic: described.name, partition }));
  });
}
