/** Makes a topic a table of the same name. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";
import { tableLatestConfigKey, tableNameConfigKey } from "../../platform/visible-tables.ts";

export const createTable = defineApiOperation({
  access: "write",
  input: Type.Object({
    topic: Type.String(),
    /** Whether the table has only the latest row of each key. */
    isLatest: Type.Boolean(),
  }),
  needs: ({ topic }) => ({ topic: ["AlterConfigs", topic] }),
  async handle({ admin }, { topic, isLatest }) {
    // One request sets both, because a table keeps the kind that it has started with.
    const set = { [tableNameConfigKey]: topic, ...(isLatest && { [tableLatestConfigKey]: "true" }) };
    const remove = isLatest ? [] : [tableLatestConfigKey];
    return collectItemErrors(await admin.configs.alter([{ type: "topic", name: topic, set, remove }]));
  },
});
