/** The queues with their counts and statuses. */

import { listQueueNames, type QueueState } from "@samsa/client/internals";
import { problemsOfQueue, readQueue } from "@samsa/health";
import { nodeTimeoutMs } from "../cluster/down-brokers.ts";
import type { ConsoleContext } from "../context.ts";
import { errorMessageOf } from "../failure.ts";
import { type Status, statusOf, statusOfProblem, worstStatus } from "./status.ts";

export interface QueueWithStatus {
  readonly name: string;
  /** Null if the queue cannot be read; the status has the reason. */
  readonly state: QueueState | null;
  readonly status: Status;
}

export async function readQueues({ kafka }: ConsoleContext): Promise<QueueWithStatus[]> {
  const admin = kafka.admin({ brokerTimeoutMs: nodeTimeoutMs });
  const read = (name: string): Promise<QueueWithStatus> =>
    readQueue(kafka, name, admin).then(
      (state) => {
        // The last problem is the most urgent one.
        const statuses = problemsOfQueue(state).map(statusOfProblem).toReversed();
        return { name, state, status: worstStatus(statusOf("ok", "Healthy"), ...statuses) };
      },
      (error: unknown) => ({ name, state: null, status: statusOf("warning", "Unknown", errorMessageOf(error)) }),
    );
  return Promise.all((await listQueueNames(admin)).map(read));
}
