/** Empties the table of a topic, which then gets the records that the topic still has. */
import { Type } from "typebox";
import type { ErrorDto } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { requireTopicPermission } from "../../platform/topic-permissions.ts";
import { requireCatalog } from "../../platform/visible-tables.ts";

export const rebuildTable = defineApiOperation({
  access: "write",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["Delete", topic] }),
  async handle(context, { topic }): Promise<readonly ErrorDto[]> {
    await requireTopicPermission(context.kafka, topic, "DELETE");
    await requireTopicPermission(context.kafka, topic, "READ");
    await requireCatalog(context).rebuild(topic);
    return [];
  },
});
