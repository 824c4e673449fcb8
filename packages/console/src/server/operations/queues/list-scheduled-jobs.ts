/** The unfinished jobs of a queue that have an id, a group or a priority, and the state of one such job. */
import type { JobGroup, JobStatus } from "@samsa/client";
import { Deadline, type JobState, ScheduledJobs, schedulerTopicOf, statusOfJob } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

interface ListedJob extends Omit<JobStatus, "changedAtMs"> {
  /** Tells a job from the one that was added with its id while it runs. */
  readonly valueOffset: number;
  /** The first 2,000 bytes, as UTF-8. */
  readonly value: string | null;
}

export interface ScheduledJobsPage {
  readonly jobs: readonly ListedJob[];
  /** The number of all unfinished jobs, and of those that the search has found. */
  readonly total: number;
  readonly found: number;
  readonly hasMore: boolean;
  /** The largest groups of the found jobs, and the number of all their groups. */
  readonly groups: readonly JobGroup[];
  readonly groupCount: number;
}

const pageJobsMax = 25;
const shownGroupsMax = 10;
const shownValueBytesMax = 2000;
const readingMsMax = 60_000;

export const listScheduledJobs = defineApiOperation({
  access: "read",
  input: Type.Object({
    name: Type.String(),
    /** Only jobs with this text in their id or their group, in upper or lower case. */
    find: Type.Optional(Type.String()),
    /** From 0. */
    page: Type.Optional(Type.Integer({ minimum: 0 })),
  }),
  needs: ({ name }) => ({ topic: ["Read", schedulerTopicOf(name)] }),
  async handle({ kafka, clock }, { name, find = "", page = 0 }): Promise<ScheduledJobsPage> {
    const scheduled = new ScheduledJobs(kafka, name);
    const deadline = new Deadline(clock, readingMsMax);
    const all = [...(await scheduled.list(deadline)).values()].flatMap((job) => (job.next ? [job, job.next] : job));
    const text = find.toLowerCase();
    const found = all.filter(({ id, group }) => id.toLowerCase().includes(text) || group.toLowerCase().includes(text));
    found.sort(
      (one, other) => Number(other.run !== undefined) - Number(one.run !== undefined) || one.order - other.order,
    );
    const shown = found.slice(page * pageJobsMax, (page + 1) * pageJobsMax);
    const contents = await scheduled.readValues(shown, deadline);
    const nowMs = clock.nowMs();
    const jobs = shown.map((job): ListedJob => {
      const bytes = contents.get(job.valueOffset)?.value ?? null;
      const value = bytes === null ? null : Buffer.from(bytes).toString("utf8", 0, shownValueBytesMax);
      return { ...statusOfJob(job, nowMs), valueOffset: job.valueOffset, value };
    });
    const groups = countGroups(found, nowMs);
    return {
      jobs,
      total: all.length,
      found: found.length,
      hasMore: found.length > (page + 1) * pageJobsMax,
      groups: groups.slice(0, shownGroupsMax),
      groupCount: groups.length,
    };
  },
});

/** The largest group comes first. */
function countGroups(jobs: readonly JobState[], nowMs: number): JobGroup[] {
  const byGroup = Map.groupBy(jobs, ({ group }) => group);
  byGroup.delete("");
  return [...byGroup]
    .sort(([, one], [, other]) => other.length - one.length)
    .map(([group, own]) => {
      const { running = [], delayed = [] } = Object.groupBy(own, (job) => statusOfJob(job, nowMs).state);
      return { group, pending: own.length - delayed.length, delayed: delayed.length, running: running.length };
    });
}

/** Null if the queue has no such job, or if the job ended more than a day ago. */
export const readJob = defineApiOperation({
  access: "read",
  input: Type.Object({ name: Type.String(), id: Type.String({ minLength: 1 }) }),
  needs: ({ name }) => ({ topic: ["Read", schedulerTopicOf(name)] }),
  async handle({ kafka, clock }, { name, id }): Promise<{ readonly job: JobStatus | null }> {
    return { job: (await new ScheduledJobs(kafka, name).get(id, new Deadline(clock, readingMsMax))) ?? null };
  },
});
