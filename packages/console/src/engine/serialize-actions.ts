/** Serializes the actions of a chapter, because a user may click faster than a cluster works. */
import type { ChapterScenario } from "./chapter.ts";

type Actions = ChapterScenario<unknown>["actions"];

/** Each action starts when the previous one has settled. */
export function runActionsInSequence(actions: Actions): Actions {
  let last: Promise<void> = Promise.resolve();
  const waiting = (work: Actions[string]) => (argument: string) => {
    const begun = last.then(() => work(argument));
    last = begun.catch(() => {});
    return begun;
  };
  return Object.fromEntries(Object.entries(actions).map(([name, work]) => [name, waiting(work)]));
}
