/** Stops writing the table of a topic. Its files remain. */
import { Type } from "typebox";
import type { Failure } from "../failure.ts";
import { operation } from "../operation.ts";
import { tableNameKey } from "../platform/visible-tables.ts";
import { itemErrorsOf } from "../refusals.ts";

export const endTable = operation({
  access: "write",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["AlterConfigs", topic] }),
  async handle({ admin }, { topic }): Promise<readonly Failure[]> {
    const resource = { type: "topic", name: topic } as const;
    const [described] = await admin.configs.describe([resource], { keys: [tableNameKey] });
    if (described?.configs?.every(({ value }) => (value ?? "") === "")) {
      const message = `The topic ${topic} has no setting ${tableNameKey}. If it is a table, remove it from samsa.tables.topics in the settings of the nodes.`;
      return [{ code: "BAD_VALUE", message }];
    }
    return itemErrorsOf(await admin.configs.alter([{ ...resource, remove: [tableNameKey, "samsa.table.latest"] }]));
  },
});
