/**
 * Deletes the finished jobs of a queue, whose topic has no retention.
 *
 * Invariant: only records are deleted that the share group has finished, according to its stored state, and that no
 * other group still needs.
 */

import type { Admin } from "../admin/admin.ts";
import { ProcessedRecords } from "../admin/processed-records.ts";
import { successful } from "../admin/requests/requests.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import type { DelayMoverContext } from "./delay-mover.ts";
import { readRanges } from "./offset-ranges.ts";

const intervalMs = 5000;

/** Runs until the signal aborts, and never rejects. It sends no request while the queue is empty and the worker idle. */
export async function removeFinishedJobs(
  { kafka, queue, world, logger }: Omit<DelayMoverContext, "writer">,
  receivedJobs: () => number,
  signal: AbortSignal,
  topic: string = queue,
): Promise<void> {
  const stopping = new Deadline(world.clock, Number.POSITIVE_INFINITY, signal);
  const processed = new ProcessedRecords(kafka, { ignoredGroupId: queue, hiddenGroupsLogger: logger });
  let hasWarned = false;
  /** The number of received jobs when there was last nothing more to do. */
  let doneAt: number | undefined;
  const remove = async (): Promise<void> => {
    const received = receivedJobs();
    try {
      if (await removeOnce(kafka.admin(), processed, { group: queue, topic }, { signal })) doneAt = received;
    } catch (error) {
      const isRefused = KafkaError.is(error) && /AUTHORIZATION_FAILED|POLICY_VIOLATION/.test(error.code);
      const level = isRefused && !hasWarned ? "warn" : "debug";
      hasWarned ||= isRefused;
      if (isRefused) doneAt = received;
      logger[level]("Finished jobs cannot be deleted, so the topic grows", { queue, error });
    }
  };
  while (!signal.aborted) {
    if (receivedJobs() !== doneAt) await stopping.wait(remove());
    await stopping.sleep(intervalMs).catch(() => {});
  }
}

/** Resolves with whether the topic had no records. */
async function removeOnce(
  admin: Admin,
  processed: ProcessedRecords,
  { group, topic }: { readonly group: string; readonly topic: string },
  options: CallOptions,
): Promise<boolean> {
  const ranges = (await readRanges(admin, topic, { isolation: "read_committed" })).filter(
    ({ start, end }) => start < end,
  );
  if (ranges.length === 0) return true;
  // The stored start offset is one acknowledgement behind. A lag of 0 covers all that was there before this request.
  const states = successful(await admin.shareGroups.offsets(group, options));
  const finished = ranges.flatMap(({ partition, start, end }) => {
    const state = states.find((each) => each.topic === topic && each.partition === partition);
    const offset = state?.lag === 0 ? end : Math.min(end, state?.startOffset ?? 0);
    return offset > start ? { topic, partition, offset } : [];
  });
  successful(await processed.delete(finished, options));
  return false;
}
