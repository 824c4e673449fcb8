/** The table of a topic: its columns, how complete it is, and why it cannot be written. */
import { KafkaError } from "@samsa/client";
import { Type } from "typebox";
import { operation } from "../operation.ts";

/** The setting that makes a topic a table. */
const tableNameKey = "samsa.table.name";

export const describeTable = operation({
  access: "read",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle({ admin, tables }, { topic }) {
    if (tables === undefined) throw new KafkaError("BAD_VALUE", "This console has no catalog of tables.");
    // The catalog may have one login for all users of the console.
    const [own] = await admin.acls.authorizedOperations([topic]);
    if (own?.error !== undefined) throw own.error;
    if (own?.operations.has("READ") !== true)
      throw new KafkaError("TOPIC_AUTHORIZATION_FAILED", `No permission to read the topic ${topic}.`);
    const [table, configured] = await Promise.all([
      tables.read(topic),
      admin.configs.describe([{ type: "topic", name: topic }], { keys: [tableNameKey] }),
    ]);
    // The catalog hears of a new table a moment later.
    const isRequested = (configured[0]?.configs ?? []).some(({ value }) => (value ?? "") !== "");
    return { table, isRequested };
  },
});
