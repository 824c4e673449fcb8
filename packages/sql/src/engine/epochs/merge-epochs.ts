/**
 * Combines this server's sample of end offsets with an epoch that another server has written in the meantime.
 *
 * Normally the other server's epoch invalidates the sample (`epoch-log.ts`). But live queries can cause epochs more
 * quickly than a sample takes, so a read that waits for its own sample might never get an epoch. For example, with a
 * topic of two partitions:
 *
 *     before   [10, 20]   the newest epoch when the sample began
 *     other    [12, 20]   the other server's epoch
 *     own      [11, 25]   this server's sample
 *     merged   [12, 25]
 *
 * Invariant: the merged epoch contains both inputs, and splits no commit, because each input contains a commit either
 * wholly or not at all.
 */
import { coversEnds } from "@samsa/client/internals";
import type { Epoch } from "../views/task/barriers.ts";

export type NewEpoch = Omit<Epoch, "number" | "fullNumber">;

/**
 * Returns undefined unless `other` and `own` have only advanced from `before`, with the same topics and partitions, and
 * without unread tables or outdated columns.
 */
export function mergeEpochs(before: NewEpoch, other: NewEpoch, own: NewEpoch): NewEpoch | undefined {
  const hasAdvanced = ({ ends, unread, outdatedColumns }: NewEpoch): boolean =>
    unread === undefined &&
    !outdatedColumns?.size &&
    ends.size === before.ends.size &&
    [...before.ends].every(
      ([topic, last]) => ends.get(topic)?.length === last.length && coversEnds(ends.get(topic), last),
    );
  if (!hasAdvanced(other) || !hasAdvanced(own)) return undefined;
  const [ends, completeMs] = [new Map<string, readonly number[]>(), new Map<string, number>()];
  for (const [topic, offsets] of own.ends) {
    ends.set(
      topic,
      offsets.map((end, partition) => Math.max(end, other.ends.get(topic)?.[partition] ?? 0)),
    );
    completeMs.set(topic, Math.max(...[own, other].map((each) => each.completeMs.get(topic) ?? each.timeMs)));
  }
  return { ...own, ends, completeMs, clockMs: Math.max(own.clockMs, other.clockMs) };
}
