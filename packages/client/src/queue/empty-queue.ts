/** Deletes the jobs of a queue that have not started. */
import { successful } from "../admin/requests/requests.ts";
import type { Deadline } from "../cluster/deadline.ts";
import type { DelayMoverContext } from "./delay-mover.ts";
import { deadTopicOf, delayedTopicOf } from "./job-record.ts";
import { readRanges } from "./offset-ranges.ts";
import { refuseTopicOfEvents } from "./queue-setup.ts";
import { type QueueCounts, readQueueCounts } from "./queue-state.ts";
import { recordOfEvent } from "./scheduler/job-events.ts";
import { stateOfJob } from "./scheduler/job-status.ts";
import { ScheduledJobs } from "./scheduler/scheduled-jobs.ts";

const removalsAtOnce = 5000;

/** Resolves with the numbers of the deleted jobs. */
export async function emptyQueue(
  context: DelayMoverContext,
  only: keyof QueueCounts | undefined,
  deadline: Deadline,
): Promise<QueueCounts> {
  const { kafka, queue } = context;
  const admin = kafka.admin();
  const topics = { delayed: delayedTopicOf(queue), pending: queue, dead: deadTopicOf(queue) };
  await refuseTopicOfEvents(admin, queue);
  // This is the order in which jobs move.
  const chosen = only ? [topics[only]] : [topics.delayed, topics.pending, topics.dead];
  // This deletes nothing, but waits for a backup. If a later deletion waited, its jobs would move to an emptied topic.
  const partitions = (await Promise.all(chosen.map((topic) => readRanges(admin, topic)))).flat();
  successful(await admin.records.delete(partitions.map((each) => ({ ...each, offset: 0 }))));
  const counts = await readQueueCounts(kafka, queue);
  if (only !== "dead") await removeScheduledJobs(context, only, deadline);
  for (const topic of chosen) {
    const ends = (await readRanges(admin, topic)).map(({ partition, end }) => ({ topic, partition, offset: end }));
    deadline.throwIfEnded(`emptying ${topic}`);
    successful(await admin.records.delete(ends));
  }
  return only ? { pending: 0, delayed: 0, dead: 0, [only]: counts[only] } : counts;
}

async function removeScheduledJobs(
  { kafka, queue, world, writer }: DelayMoverContext,
  only: "pending" | "delayed" | undefined,
  deadline: Deadline,
): Promise<void> {
  const jobs = await new ScheduledJobs(kafka, queue).list(deadline);
  const nowMs = world.clock.nowMs();
  const removals: Promise<unknown>[] = [];
  for (const first of jobs.values()) {
    const job = first.run === undefined ? first : first.next;
    if (job === undefined || (only && (stateOfJob(job, nowMs) === "delayed") !== (only === "delayed"))) continue;
    deadline.throwIfEnded(`emptying ${queue}`);
    removals.push(writer.writeEvent(recordOfEvent(queue, job.id, { kind: "remove" })));
    if (removals.length === removalsAtOnce) await Promise.all(removals.splice(0));
  }
  await Promise.all(removals);
}
