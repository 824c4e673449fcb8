/** Combines a sample with an epoch that another server has written while it was taken. */
import { coversEnds } from "@samsa/client/internals";
import type { Epoch } from "../views/task/barriers.ts";

export type NewEpoch = Omit<Epoch, "number" | "fullNumber">;

/**
 * Takes the later end of each partition. That splits no commit, since both have each one wholly or not at all.
 * Returns undefined unless both have only advanced from `before`, with all their tables and columns.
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
