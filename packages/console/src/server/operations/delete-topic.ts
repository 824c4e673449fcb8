/** Deletes a topic with all its records. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const deleteTopic = operation({
  access: "write",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["Delete", topic] }),
  handle: async ({ admin }, { topic }) => itemErrorsOf(await admin.topics.delete([topic])),
});
