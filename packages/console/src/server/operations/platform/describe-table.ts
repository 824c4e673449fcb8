/** The table of a topic: its columns, how complete it is, and why it cannot be written. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireTopicPermission } from "../../platform/topic-permissions.ts";
import { requireCatalog, tableNameConfigKey } from "../../platform/visible-tables.ts";

export const describeTable = defineApiOperation({
  access: "read",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, { topic }) {
    const { admin, kafka } = context;
    const tables = requireCatalog(context);
    await requireTopicPermission(kafka, topic, "READ");
    const [table, configured] = await Promise.all([
      tables.read(topic),
      admin.configs.describe([{ type: "topic", name: topic }], { keys: [tableNameConfigKey] }),
    ]);
    // The catalog hears of a new table a moment later.
    const isRequested = (configured[0]?.configs ?? []).some(({ value }) => (value ?? "") !== "");
    return { table, isRequested };
  },
});
