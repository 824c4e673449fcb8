/** The oldest dead jobs of a queue, with their errors. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const listDeadJobs = defineApiOperation({
  access: "read",
  input: Type.Object({ name: Type.String() }),
  needs: ({ name }) => ({ topic: ["Read", `${name}.dead`] }),
  async handle({ kafka }, { name }) {
    await using queue = kafka.queue(name);
    return await queue.deadJobs();
  },
});
