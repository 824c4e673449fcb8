/** The oldest dead jobs of a queue, with their errors. */
import { readDeadJobs } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

const jobsMax = 100;

export const listDeadJobs = defineApiOperation({
  access: "read",
  input: Type.Object({ name: Type.String() }),
  needs: ({ name }) => ({ topic: ["Read", `${name}.dead`] }),
  handle: ({ kafka }, { name }) => readDeadJobs(kafka, name, jobsMax),
});
