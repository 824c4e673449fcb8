/** For tests: subscribes to a feed, like a page that acknowledges every state. */
import type { Static, TSchema } from "typebox";
import type { ConsoleContext } from "../context.ts";
import type { LiveFeed } from "../operation.ts";

/** Calls back with each state until `isEnough` returns true or the feed ends. Returns all states. */
export async function collectFeedStates<Input extends TSchema, State>(
  feed: LiveFeed<Input, State>,
  context: ConsoleContext,
  input: Static<Input>,
  isEnough: (state: State) => boolean = () => false,
): Promise<State[]> {
  const states: State[] = [];
  const ending = new AbortController();
  const push = (state: State): void => {
    if (ending.signal.aborted) return;
    states.push(state);
    if (isEnough(state)) ending.abort();
  };
  try {
    await feed.run(context, input, push, ending.signal);
  } catch (error) {
    if (!ending.signal.aborted) throw error;
  }
  return states;
}
