/** Finds out whether the workers of a queue obey a pause. */
import type { Admin } from "../../admin/admin.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";
import { readyTopicOf, schedulerTopicOf } from "./job-events.ts";
import { ScheduledJobs } from "./scheduled-jobs.ts";
import { discoveryMs } from "./scheduler-topics.ts";

/** The time in which running workers find the new topics of the scheduler, and read them. */
const noticeMs = discoveryMs + 1000;
/** A killed worker stays in its group for a session of 45 seconds, and looks the same until then. */
const waitMsMax = 50_000;
const pollMs = { first: 100, max: 2000 };

/**
 * A worker of 0.13, or one without the permission, does not read the scheduler's log. Every other worker takes passes and
 * joins the election once it has read the log. The result is undefined if this user may not describe the workers' group.
 */
export async function countWorkersIgnoringPause(admin: Admin, queue: string): Promise<number | undefined> {
  const [group] = await admin.shareGroups.describe([queue]);
  if (group?.error !== undefined) return group.error.code === "GROUP_ID_NOT_FOUND" ? 0 : undefined;
  const membersOf = (topic: string): number =>
    group?.members?.filter(({ topics }) => topics.includes(topic)).length ?? 0;
  if (membersOf(queue) <= membersOf(readyTopicOf(queue))) return 0;
  const [election] = await admin.groups.describe([schedulerTopicOf(queue)]);
  return Math.max(0, membersOf(queue) - Math.max(membersOf(readyTopicOf(queue)), election?.members?.length ?? 0));
}

/** Call it when the pause is stored. Rejects if a worker has not begun to read the log in time. */
export async function awaitPausedWorkers(kafka: Kafka, queue: string, deadline: Deadline): Promise<void> {
  const { clock } = kafka.cluster.world;
  const endMs = clock.monotonicMs() + waitMsMax;
  for (let waitMs = pollMs.first; ; waitMs = Math.min(pollMs.max, 1.5 * waitMs)) {
    deadline.throwIfEnded(`pausing ${queue}`);
    const workers = await countWorkersIgnoringPause(kafka.admin(), queue);
    if (workers === undefined && (await new ScheduledJobs(kafka, queue).isNew(noticeMs)))
      await deadline.sleep(noticeMs);
    if (!workers) return;
    if (clock.monotonicMs() >= endMs) throw ignoredPauseError(queue, workers);
    await deadline.sleep(waitMs);
  }
}

function ignoredPauseError(queue: string, workers: number): KafkaError {
  const who = workers === 1 ? "1 worker does" : `${workers} workers do`;
  const message = `${queue} is paused, but ${who} not read the pause, and may start further jobs. Upgrade workers of 0.13, and allow all workers to read the topic ${schedulerTopicOf(queue)}. A worker that was killed or is stopping can look the same, but starts no job`;
  return new KafkaError("TIMED_OUT", message, { retriable: false });
}
