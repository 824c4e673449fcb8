/** One page of a queue's dead jobs with their errors, the oldest first. */
import type { DeadJob } from "@samsa/client";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

const pageJobsMax = 25;

export const listDeadJobs = defineApiOperation({
  access: "read",
  input: Type.Object({
    name: Type.String(),
    /** Only jobs with this text in their id, group, error, stack or whole value, in upper or lower case. */
    find: Type.Optional(Type.String()),
    /** From 0. Dead jobs have no position that lasts, because removing one can write the others again. */
    page: Type.Optional(Type.Integer({ minimum: 0 })),
  }),
  needs: ({ name }) => ({ topic: ["Read", `${name}.dead`] }),
  async handle({ kafka }, { name, find = "", page = 0 }): Promise<{ jobs: DeadJob[]; hasMore: boolean }> {
    await using queue = kafka.queue(name);
    const jobs: DeadJob[] = [];
    let skipped = 0;
    for await (const job of queue.scanDeadJobs(find)) {
      if (skipped++ < page * pageJobsMax) continue;
      if (jobs.length === pageJobsMax) return { jobs, hasMore: true };
      jobs.push(job);
    }
    return { jobs, hasMore: false };
  },
});
