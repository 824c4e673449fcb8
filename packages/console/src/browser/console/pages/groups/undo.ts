/** Remembers the offsets before the last reset of each group in this browser, so that the reset can be undone. */
import type { ApiResult } from "../../api.ts";
import { basePath } from "../../root.ts";

type Planned = ApiResult<"planReset">["planned"][number];

export interface CompletedOffsetReset {
  readonly atMs: number;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    /** Null if the group had no offset. */
    readonly before: number | null;
  }[];
}

/** The root distinguishes the clusters of one console. */
const keyOf = (group: string): string => `samsa-reset ${basePath} ${group}`;

export function saveOffsetResetForUndo(group: string, planned: readonly Planned[]): CompletedOffsetReset {
  const offsets = planned.map(({ topic, partition, current }) => ({ topic, partition, before: current }));
  const reset = { atMs: Date.now(), offsets };
  try {
    localStorage.setItem(keyOf(group), JSON.stringify(reset));
  } catch {
    // The browser stores nothing, or no more. The page still offers to undo the reset until it is closed.
  }
  return reset;
}

export function loadLastOffsetReset(group: string): CompletedOffsetReset | undefined {
  try {
    return (JSON.parse(localStorage.getItem(keyOf(group)) ?? "null") as CompletedOffsetReset | null) ?? undefined;
  } catch {
    return undefined;
  }
}

export function clearLastOffsetReset(group: string): void {
  try {
    localStorage.removeItem(keyOf(group));
  } catch {
    // It was never stored.
  }
}
