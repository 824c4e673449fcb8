/** The recurring jobs that the workers of a queue have stored, with their next due times. */
import { parseDueTimes, permittedTopics, readStoredSchedules, recurringTopicOf } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const listRecurringJobs = defineApiOperation({
  access: "read",
  input: Type.Object({ name: Type.String() }),
  needs: ({ name }) => ({ topic: ["Read", recurringTopicOf(name)] }),
  async handle({ kafka, clock }, { name: queue }) {
    // Most queues have no such topic, so their users have no ACL for it.
    if ((await permittedTopics(kafka, [recurringTopicOf(queue)], "DESCRIBE")).size === 0) return [];
    const schedules = (await readStoredSchedules(kafka, queue)) ?? [];
    return Promise.all(
      schedules.map(async ({ name, rule, untilMs }) => {
        const space = rule.lastIndexOf(" ");
        const [cron, timeZone] = [rule.slice(0, space), rule.slice(space + 1)];
        const nextMs = (await parseDueTimes(`the recurring job ${name}`, cron, timeZone, untilMs)).after(untilMs);
        return { name, cron, timeZone, nextMs, lateMs: Math.max(0, clock.nowMs() - nextMs) };
      }),
    );
  },
});
