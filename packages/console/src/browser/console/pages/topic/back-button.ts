/**
 * The browser's back button closes a record and ends a search. Each of them begins a new entry of the history, whose
 * state names it. Closing it on the page goes back too, so no entry is left over.
 */
import type { BrowserHistoryUpdate } from "../../parts/search-params.ts";
import type { TopicUrlParams } from "./address.ts";

const steps = ["record", "find"] as const;

/** The entry for a change of the address. */
export function planBrowserHistoryUpdate(parts: TopicUrlParams): BrowserHistoryUpdate {
  const current = new URLSearchParams(location.search);
  const opened = steps.find((step) => parts[step] && !current.has(step));
  if (opened !== undefined) return { isNew: true, state: opened };
  // The next record, or another search, replaces the one before.
  const isSameStep = steps.some((step) => parts[step] && history.state === step);
  return { isNew: false, state: isSameStep ? history.state : null };
}

/** Whether the previous entry has just these parts closed. */
export function matchesPreviousHistoryEntry(parts: TopicUrlParams): boolean {
  const isClosing = Object.values(parts).every((value) => !value);
  return isClosing && steps.some((step) => step in parts && history.state === step);
}

let isGoingBack = false;

/** A second call before the browser has gone back does nothing. */
export function goBackInHistory(): void {
  if (isGoingBack) return;
  isGoingBack = true;
  addEventListener("popstate", () => (isGoingBack = false), { once: true });
  history.back();
}
