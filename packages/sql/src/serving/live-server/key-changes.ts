/**
 * Fetches the keys that changed between two steps of a view, from the local task or from the view's owner. A live query
 * must execute its SELECT again if such a key lies in a range that the query has read: the change *touches* the query.
 */
import { areSameEnds, Deadline } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import type { TrackedView } from "../../engine/epochs/tracked-view.ts";
import type { StepProgress } from "../../engine/views/task/barriers.ts";
import type { KeyChanges } from "../../engine/views/task/changed-keys.ts";
import { isLogOfRows } from "../../language/sources/source.ts";
import { lowerBound } from "../../storage/stores/lsm/layer.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import { RemoteView } from "../reads/views/remote-view.ts";
import type { ReadSet } from "./read-set.ts";

/** `unknown` touches every query. Otherwise the keys ascend. */
export type ViewChanges = KeyChanges | "none" | "unknown";

const timeoutMs = 2000;

export async function fetchViewChanges(
  view: TrackedView,
  [from, to]: readonly [StepProgress, StepProgress],
  forward: QueryForwarder | undefined,
  clock: Clock,
): Promise<ViewChanges> {
  if (from.step === to.step) return "none";
  // An index hides the rows with a bad value in its columns, so a SELECT then reads other ranges.
  if (String(from.badValues?.map(([name]) => name)) !== String(to.badValues?.map(([name]) => name))) return "unknown";
  // A row can fail or be repaired without a change of the view's rows.
  if (failuresTextOf(from) !== failuresTextOf(to)) return "unknown";
  if (isLogOfRows(view.running.target)) return areSameEnds(from.ends, to.ends) ? "none" : "unknown";
  const [deadline, ending] = [new Deadline(clock, timeoutMs), new AbortController()];
  const { task } = view;
  let changes = task?.circuit.result?.keyChanges(from.step, to.step);
  if (changes === undefined && task?.commitEnded !== undefined) {
    await deadline.wait(task.commitEnded);
    changes = task.circuit.result?.keyChanges(from.step, to.step);
  } else if (task === undefined) {
    const fetching = RemoteView.of(view, to.step, forward, ending.signal)?.fetchKeyChanges(from.step);
    // After a failure the changes are unknown, so the queries run again. They report the failure if it lasts.
    changes = fetching && (await deadline.within(fetching, "the owner did not respond").catch(() => undefined));
    if (deadline.isOver) ending.abort();
  }
  return changes === undefined ? "unknown" : { ...changes, keys: changes.keys.toSorted() };
}

const failuresTextOf = ({ failedRows, failedInputs }: StepProgress): string =>
  JSON.stringify([failedRows, failedInputs]);

export function touches(changes: ViewChanges, { ranges, indexes }: ReadSet): boolean {
  if (typeof changes === "string") return changes === "unknown";
  const { keys } = changes;
  return (
    indexes.some((id) => !changes.indexes.includes(id)) ||
    ranges.some(([first, end]) => (keys[lowerBound(keys, first, 0)] ?? end) < end)
  );
}
