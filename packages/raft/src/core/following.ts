/** Applies the leader's responses to a follower's state. */
import assert from "node:assert";
import { emptyControlHistory, withoutEntriesFrom } from "./control-history.ts";
import { withControlRecords } from "./roles.ts";
import { type Effect, type Input, type RaftState, type Step, type StepContext, unchangedStep } from "./state.ts";

export function stepFetchResponse(
  state: RaftState,
  input: Extract<Input, { type: "followed" }>,
  moment: StepContext,
): Step {
  const { endOffset, lastEpoch, controlRecords } = input;
  assert(endOffset >= state.endOffset, "a follower's fetch must not shorten the log");
  const history = withControlRecords(state.history, controlRecords);
  return withHighWatermark(withContact({ ...state, history, endOffset, lastEpoch }, moment), input.highWatermark);
}

/** Truncated records were never committed, nor were the voter changes among them. */
export function stepTruncated(state: RaftState, { endOffset, lastEpoch }: Extract<Input, { type: "truncated" }>): Step {
  assert(endOffset >= (state.highWatermark ?? 0), "committed records must not be truncated");
  return unchangedStep({ ...state, endOffset, lastEpoch, history: withoutEntriesFrom(state.history, endOffset) });
}

export function stepSnapshotInstalled(
  state: RaftState,
  { endOffset, epoch, records }: Extract<Input, { type: "snapshotInstalled" }>,
  moment: StepContext,
): Step {
  const loaded = records.map((record) => ({ offset: endOffset - 1, record }));
  const history = withControlRecords(emptyControlHistory(state.history.staticVoters), loaded);
  return withHighWatermark(withContact({ ...state, history, endOffset, lastEpoch: epoch }, moment), endOffset);
}

/** The leader has responded: restarts the fetch timeout. */
function withContact(state: RaftState, { monotonicMs }: StepContext): RaftState {
  const { role, timings } = state;
  if (role.name !== "follower") return state;
  return { ...state, role: { ...role, hasFetched: true, deadlineMs: monotonicMs + timings.fetchTimeoutMs } };
}

/** The high watermark is the leader's, but at most the end of the own log. */
function withHighWatermark(state: RaftState, reported: number | undefined): Step {
  const offset = Math.min(reported ?? 0, state.endOffset);
  if (reported === undefined || offset <= (state.highWatermark ?? -1)) return unchangedStep(state);
  const effects: Effect[] = [{ type: "advanceHighWatermark", offset }];
  return { state: { ...state, highWatermark: offset }, effects };
}
