/**
 * Keeps reads from results that are known to be wrong: those of a stopped view, of one in doubt, and of one with failed
 * rows or a failing query. Each read looks again, so it works as soon as the cause is gone. Rows that are only behind are served.
 */

import { isUnread, type ViewProgress } from "@samsa/client/internals";
import type { Problem } from "@samsa/health/problems";
import { conditionNamed, type SqlCondition, withCondition } from "../../../common/parser/sql-state.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import type { TrackedQuery } from "../../../engine/epochs/tracked-query.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import { changedDescendantsReasonOf } from "../../../engine/status/changed-descendants.ts";
import { changedKeyReasonOf } from "../../../engine/status/changed-key.ts";
import { failedRowsReasonOf } from "../../../engine/status/remedies.ts";
import { failuresAt } from "../../../engine/views/task/barriers.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { ResultCheck } from "../../reads/views/common-epoch.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";
import type { SqlServiceState } from "../service-state.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../visible-state.ts";
import { describeDoubt, queriesBehind } from "./query-problems.ts";

/** Its details can quote a record, so only `wrongResultError` passes them on. */
export interface WrongResult extends Pick<Problem, "code" | "details"> {
  /** A table without a query has no id. */
  readonly query: Pick<PersistentQuery, "id" | "into">;
  readonly condition: SqlCondition;
}

export class WrongResultError extends Error {}

type State = Pick<SqlServiceState, "queries" | "tables" | "epochs">;
type FailedInput = ReturnType<typeof failuresAt>[number];

const condition = "object_not_in_prerequisite_state";
const restartRemedy = "Its query restarts by itself, so it can be read again when that cause is gone.";

/** It needs no request unless it fails. */
export function createResultCheck(
  sources: readonly DataSource[],
  { state, user }: Pick<SqlServiceDependencies, "state" | "user">,
): ResultCheck {
  return (reads = []) => {
    let wrong = findWrongResult(sources, state);
    for (const { view, step } of reads)
      if (step && sources.some(({ name }) => name === view.running.target.name)) wrong ??= failureAt(step, view, state);
    const found = wrong;
    return found && stateVisibleToUser(state, user).then((visible) => Promise.reject(wrongResultError(found, visible)));
  };
}

export function wrongResultError(
  wrong: WrongResult,
  visible: Pick<CatalogueAndQueries, "catalogue" | "mayReadInputOf">,
): Error {
  const state = wrong.query.id === "" ? { catalogue: visible.catalogue } : visible;
  return withCondition(wrong.condition, new WrongResultError(describeDoubt(wrong.query, wrong, state)));
}

/** Looks at the newest state of the sources, and of all that they are computed from. */
export function findWrongResult(sources: readonly DataSource[], state: State): WrongResult | undefined {
  for (const running of queriesBehind(sources, state)) {
    const { query, viewProblems, view } = running;
    const problem = viewProblems.find((each) => !isOnlyBehind(each, running, state.epochs));
    if (problem !== undefined) return { ...problem, query, condition };
    for (const { query: own } of [running, ...(view?.copies ?? [])]) {
      const { watch, lastingFailure } = runningOf(own.id, state) ?? {};
      const [failed] = watch?.status.failedRows ?? [];
      if (failed !== undefined) return ofFailedRows({ ...failed, queryId: own.id }, state);
      if (lastingFailure !== undefined)
        return { code: "query-failed", details: [lastingFailure, restartRemedy], query: own, condition };
    }
  }
  for (const source of sources) {
    // The copy of a stored table has these problems itself.
    const reason = source.stored || source.view ? undefined : differenceOf(source, state.epochs);
    if (reason !== undefined)
      return { code: "source-differs", details: [reason], query: { id: "", into: source.name }, condition };
  }
  return undefined;
}

/** For the rows of this epoch. A later step can have repaired a row that they still lack. */
export function findFailureSince(epoch: number, sources: readonly DataSource[], state: State): WrongResult | undefined {
  for (const source of sources) {
    const view = state.epochs.viewOf(source);
    for (let at = (view?.steps.length ?? 0) - 1; view !== undefined && at >= 0; at--) {
      const step = view.steps[at] as ViewProgress;
      const wrong = failureAt(step, view, state);
      if (wrong !== undefined) return wrong;
      if (step.epoch <= epoch) break;
    }
  }
  return undefined;
}

function failureAt(step: ViewProgress, { queryId }: TrackedView, state: State): WrongResult | undefined {
  if ((step.failedRows ?? step.failedInputs) === undefined) return undefined;
  const isOpen = (each: FailedInput): boolean => !runningOf(each.queryId, state)?.watch?.status.isAcknowledged(each);
  const failed = failuresAt(step, queryId).find(isOpen);
  return failed && ofFailedRows(failed, state);
}

function ofFailedRows(failed: FailedInput, state: State): WrongResult {
  return {
    code: "rows-failed",
    details: [failedRowsReasonOf(failed, failed.queryId)],
    // A replaced input has no query any more.
    query: runningOf(failed.queryId, state)?.query ?? { id: failed.queryId, into: "" },
    condition: conditionNamed(failed.condition),
  };
}

function runningOf(id: string, { queries, tables }: State): RunningQuery | undefined {
  return queries.get(id) ?? tables.copies.get(id);
}

/** A stream is a history, which stays true when its table is no longer read. */
function isOnlyBehind({ code, subject }: Problem, { query: { plan } }: TrackedQuery, epochs: ServiceEpochs): boolean {
  if (code !== "source-differs" || !isUnread(epochs.boundaries.faultOf(subject)) || !("relation" in plan)) return false;
  return plan.sources.every(({ topic, kind }) => topic !== subject || kind === "STREAM");
}

function differenceOf(source: DataSource, { boundaries }: ServiceEpochs): string | undefined {
  const fault = boundaries.faultOf(source.topic);
  if (fault !== undefined && fault.kind !== "unknown" && (source.kind === "TABLE" || !isUnread(fault)))
    return fault.reason;
  return changedKeyReasonOf(source, boundaries) ?? changedDescendantsReasonOf(source, boundaries);
}
