/** Applies the leader's responses to a follower's state. */
import assert from "node:assert";
import { emptyControlRecordHistory, truncateHistoryFrom } from "./control-history.ts";
import { historyWithControlRecords } from "./roles.ts";
import {
  type RaftEffect,
  type RaftInput,
  type RaftState,
  type RaftStepContext,
  type RaftTransition,
  unchangedStateTransition,
} from "./state.ts";

export function handleFetchResponse(
  state: RaftState,
  input: Extract<RaftInput, { type: "followed" }>,
  moment: RaftStepContext,
): RaftTransition {
  const { endOffset, lastEpoch, controlRecords } = input;
  assert(endOffset >= state.endOffset, "a follower's fetch must not shorten the log");
  const history = historyWithControlRecords(state.history, controlRecords);
  return withHighWatermark(withContact({ ...state, history, endOffset, lastEpoch }, moment), input.highWatermark);
}

/** Truncated records were never committed, nor were the voter changes among them. */
export function handleLogTruncated(
  state: RaftState,
  { endOffset, lastEpoch }: Extract<RaftInput, { type: "truncated" }>,
): RaftTransition {
  assert(endOffset >= (state.highWatermark ?? 0), "committed records must not be truncated");
  return unchangedStateTransition({
    ...state,
    endOffset,
    lastEpoch,
    history: truncateHistoryFrom(state.history, endOffset),
  });
}

export function handleSnapshotInstalled(
  state: RaftState,
  { endOffset, epoch, records, highWatermark }: Extract<RaftInput, { type: "snapshotInstalled" }>,
  moment: RaftStepContext,
): RaftTransition {
  const loaded = records.map((record) => ({ offset: endOffset - 1, record }));
  const history = historyWithControlRecords(emptyControlRecordHistory(state.history.staticVoters), loaded);
  return withHighWatermark(withContact({ ...state, history, endOffset, lastEpoch: epoch }, moment), highWatermark);
}

/** The leader has responded: restarts the fetch timeout. */
function withContact(state: RaftState, { monotonicMs }: RaftStepContext): RaftState {
  const { role, timings } = state;
  if (role.name !== "follower") return state;
  return { ...state, role: { ...role, hasFetched: true, deadlineMs: monotonicMs + timings.fetchTimeoutMs } };
}

/** The high watermark is the leader's, but at most the end of the own log. */
function withHighWatermark(before: RaftState, reported: number | undefined): RaftTransition {
  if (reported === undefined) return unchangedStateTransition(before);
  const state = { ...before, leaderHighWatermark: Math.max(before.leaderHighWatermark, reported) };
  const offset = Math.min(reported, state.endOffset);
  if (offset <= (state.highWatermark ?? -1)) return unchangedStateTransition(state);
  const effects: RaftEffect[] = [{ type: "advanceHighWatermark", offset }];
  return { state: { ...state, highWatermark: offset }, effects };
}
