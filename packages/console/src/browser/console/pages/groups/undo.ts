/** Remembers the offsets before the last reset of each group in this browser, so that the reset can be undone. */
import { basePath } from "../../root.ts";
import type { PlannedOffset } from "./reset-effect.tsx";
import { type CompletedOffsetReset, recordReset } from "./undo-point.ts";

/** The root distinguishes the clusters of one console. */
const keyOf = (group: string): string => `samsa-reset ${basePath} ${group}`;

export function saveOffsetResetForUndo(group: string, planned: readonly PlannedOffset[]): CompletedOffsetReset {
  const reset = recordReset(loadLastOffsetReset(group), planned, Date.now());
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
