/** Stops writing the table of a topic. Its files remain. */
import { Type } from "typebox";
import type { ErrorDto } from "../../failure.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";
import { tableLatestConfigKey, tableNameConfigKey } from "../../platform/visible-tables.ts";

export const endTable = defineApiOperation({
  access: "write",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["AlterConfigs", topic] }),
  async handle({ admin }, { topic }): Promise<readonly ErrorDto[]> {
    const resource = { type: "topic", name: topic } as const;
    const [described] = await admin.configs.describe([resource], { keys: [tableNameConfigKey] });
    if (described?.configs?.every(({ value }) => (value ?? "") === "")) {
      const message = `The topic ${topic} has no setting ${tableNameConfigKey}. If it is a table, remove it from samsa.tables.topics in the settings of the nodes.`;
      return [{ code: "BAD_VALUE", message }];
    }
    return collectItemErrors(
      await admin.configs.alter([{ ...resource, remove: [tableNameConfigKey, tableLatestConfigKey] }]),
    );
  },
});
