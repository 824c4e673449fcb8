/** What the checks know about one queue. */
import type { Admin, Kafka } from "@samsa/client";
import { Deadline, type QueueState, readQueueState, ScheduledJobs } from "@samsa/client/internals";

export interface CheckedQueue extends QueueState {
  /** The due jobs that need a scheduler, while the queue has workers but none of them is the scheduler. */
  readonly jobsWithoutScheduler: number;
}

export async function readQueue(kafka: Kafka, name: string, admin: Admin = kafka.admin()): Promise<CheckedQueue> {
  const state = await readQueueState(kafka, name, admin);
  if (state.scheduler !== "missing" || state.workers === 0) return { ...state, jobsWithoutScheduler: 0 };
  // Each request still has the client's timeout.
  const deadline = new Deadline(kafka.cluster.world.clock, Number.POSITIVE_INFINITY);
  const { pending } = await new ScheduledJobs(kafka, name).count(deadline);
  return { ...state, jobsWithoutScheduler: pending };
}
