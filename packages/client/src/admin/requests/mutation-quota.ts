/** Waits out `controller_mutation_rate`, the quota on creating and deleting partitions (KIP-599). */
import { errorCode } from "@samsa/protocol";
import { type CallOptions, Deadline } from "../../cluster/deadline.ts";
import type { AdminRequestSender } from "./requests.ts";

export interface MutationQuotaOptions {
  /**
   * Whether topics that exceed the quota `controller_mutation_rate` are retried. With "beyond-timeout", the timeout
   * starts again after each wait. By default ("never") they fail at once with THROTTLING_QUOTA_EXCEEDED.
   */
  readonly waitForQuota?: "never" | "within-timeout" | "beyond-timeout";
}

interface TopicResult {
  readonly name: string | null;
  readonly errorCode: number;
}

type Send<Topic, Result> = (
  topics: readonly Topic[],
  deadline: Deadline,
) => Promise<{ readonly throttleTimeMs: number; readonly results: readonly Result[] }>;

/** For a broker that names no time. */
const waitMsMin = 100;
/** A request is only sent if this time is left for its response, because its outcome is unknown after a timeout. */
const responseMs = 1000;
const silentWaitMsMax = 3000;

/** Returns a result for each topic, in any order. */
export async function sendWithinQuota<Topic extends { readonly name: string }, Result extends TopicResult>(
  requests: AdminRequestSender,
  topics: readonly Topic[],
  options: CallOptions & MutationQuotaOptions,
  send: Send<Topic, Result>,
): Promise<Result[]> {
  const { waitForQuota = "never", signal } = options;
  const finished: Result[] = [];
  let deadline = requests.deadline(options);
  let pending = topics;
  for (let waitedMs = 0; ;) {
    const { throttleTimeMs, results } = await send(pending, deadline);
    const throttled = new Set(results.filter(isThrottled).map(({ name }) => name));
    const waitMs = Math.max(throttleTimeMs, waitMsMin);
    const hasTime = waitForQuota === "beyond-timeout" || waitMs + responseMs <= deadline.leftMs;
    if (throttled.size === 0 || waitForQuota === "never" || !hasTime) return [...finished, ...results];
    for (const result of results) if (!isThrottled(result)) finished.push(result);
    pending = pending.filter(({ name }) => throttled.has(name));
    if (waitedMs <= silentWaitMsMax && waitedMs + waitMs > silentWaitMsMax)
      requests.logger?.warn("Waiting for the cluster's quota on creating and deleting partitions", {
        topics: pending.length,
        waitMs,
      });
    waitedMs += waitMs;
    await new Deadline(requests.cluster.world.clock, waitMs, signal).sleep(waitMs);
    if (waitForQuota === "beyond-timeout") deadline = requests.deadline(options);
  }
}

function isThrottled(result: TopicResult): boolean {
  return result.errorCode === errorCode.THROTTLING_QUOTA_EXCEEDED;
}
