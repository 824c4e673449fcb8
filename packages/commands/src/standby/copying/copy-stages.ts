/**
 * The order in which the topics of a queue are copied. Two kinds of records end a job that lives on in another topic: the
 * scheduler's log ends a dead job, and a marker ends a dead job that was added again.
 *
 * Invariant: the standby has such a record only if it has the job's successor. For that, the ends of later stages are read
 * first, and a topic is copied up to its end only after the topics with its successors have reached theirs.
 */
import { deadTopicOf, removedTopicOf, schedulerTopicOf } from "@samsa/client/internals";

export interface CopyStage {
  readonly stage: (typeof copyStages)[number];
  /** The topics of earlier stages that have the successors. */
  readonly after: readonly string[];
}

export const copyStages = [0, 1, 2] as const;

/** All other topics have the stage 0. */
export function findCopyStages(queues: readonly string[]): ReadonlyMap<string, CopyStage> {
  return new Map(
    queues.flatMap((queue): [string, CopyStage][] => [
      [schedulerTopicOf(queue), { stage: 1, after: [deadTopicOf(queue)] }],
      [removedTopicOf(queue), { stage: 2, after: [queue, schedulerTopicOf(queue)] }],
    ]),
  );
}
