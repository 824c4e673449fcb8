/**
 * Keeps reads from results that are known to be wrong. A view is wrong if it is stopped or in doubt. Its failed rows
 * count only for a read that may need them, if that read has a step of the view, whose record says where they are.
 * A view is also wrong if it will not catch up by itself, because a query on the way is paused, terminated or keeps
 * failing. Each read looks again, so reads work as soon as the cause is gone. Rows that are only behind are served.
 */

import { isUnread, type ViewProgress } from "@samsa/client/internals";
import type { Problem } from "@samsa/health/problems";
import { printIdentifier } from "../../../common/parser/names.ts";
import { conditionNamed, type SqlCondition, withCondition } from "../../../common/parser/sql-state.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import type { TrackedQuery } from "../../../engine/epochs/tracked-query.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import type { SourceFailure } from "../../../engine/records/error-scopes.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import {
  changedDescendantsReasonOf,
  changedKeyReasonOf,
  rowSecurityReasonOf,
} from "../../../engine/status/changed-table.ts";
import { failedRowsReasonOf } from "../../../engine/status/remedies.ts";
import { failuresAt } from "../../../engine/views/task/barriers.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { PinnedReads, ResultCheck } from "../../reads/views/common-epoch.ts";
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

type State = Pick<SqlServiceState, "queries" | "tables" | "epochs" | "terminatedViews">;
type FailedInput = ReturnType<typeof failuresAt>[number];

const condition = "object_not_in_prerequisite_state";
const restartRemedy = "Its query restarts by itself, so it can be read again when that cause is gone.";
const terminatedReason =
  "Its query was terminated. DROP the view and create it again. Until then, its topic still has the last rows.";

/** It needs no request unless it fails. */
export function createResultCheck(
  sources: readonly DataSource[],
  { state, user }: Pick<SqlServiceDependencies, "state" | "user">,
): ResultCheck {
  const refuse = async (wrong: WrongResult | undefined): Promise<void> => {
    if (wrong !== undefined) throw wrongResultError(wrong, await stateVisibleToUser(state, user));
  };
  return (pinned) => {
    const reads = (pinned?.reads ?? []).filter(
      ({ view, step }) => step && sources.some(({ name }) => name === view.running.target.name),
    );
    const wrong = findWrongResult(sources, state, ({ name }) =>
      reads.some(({ view }) => view.running.target.name === name),
    );
    if (wrong !== undefined) return refuse(wrong);
    return pinned && findNeededRows({ ...pinned, reads }, state)?.then(refuse);
  };
}

/** Looks for failed rows in the pinned steps that the query needs. Returns no promise if the steps have none. */
export function findNeededRows(
  { reads, findNeeded }: PinnedReads,
  state: State,
): Promise<WrongResult | undefined> | undefined {
  const failures = reads.flatMap(({ view, step }) => (step ? openFailuresAt(step, view, state) : []));
  return failures.length === 0
    ? undefined
    : findNeeded(failures).then((failed) => failed && ofFailedRows(failed, state));
}

export function wrongResultError(
  wrong: WrongResult,
  visible: Pick<CatalogueAndQueries, "catalogue" | "mayReadInputOf">,
): Error {
  const state = wrong.query.id === "" ? { catalogue: visible.catalogue } : visible;
  return withCondition(wrong.condition, new WrongResultError(describeDoubt(wrong.query, wrong, state)));
}

/**
 * Looks at the newest state of the sources, and of all that they are computed from. `hasStep` says that the caller
 * checks the failed rows in a step of this source.
 */
export function findWrongResult(
  sources: readonly DataSource[],
  state: State,
  hasStep: (source: DataSource) => boolean = () => false,
): WrongResult | undefined {
  const behind = queriesBehind(sources, state);
  // A step also has the failed rows of the consistent views below it, but not those behind any other query.
  const isUnchecked = (running: RunningQuery): boolean => {
    const others = behind.filter(({ view }) => view === undefined).map(({ target }) => target);
    return queriesBehind([...sources.filter((source) => !hasStep(source)), ...others], state).includes(running);
  };
  for (const running of behind) {
    const { query, viewProblems, view } = running;
    const problem = viewProblems.find((each) => !isOnlyBehind(each, running, state.epochs));
    if (problem !== undefined) return { ...problem, query, condition };
    for (const { query: own } of [running, ...(view?.copies ?? [])]) {
      const each = runningOf(own.id, state);
      const [failed] = each?.watch?.status.failedRows ?? [];
      if (failed !== undefined && (own.id !== query.id || isUnchecked(running)))
        return ofFailedRows({ ...failed, queryId: own.id }, state);
      const halt = each && haltOf(each, sources, state);
      if (halt !== undefined) return { ...halt, query: own, condition };
    }
  }
  const terminated = findTerminatedView(sources, behind, state);
  if (terminated !== undefined)
    return { code: "view-stopped", details: [terminatedReason], query: { id: "", into: terminated }, condition };
  const exposed = findExposedTable(inputNamesOf(sources, state, behind), state);
  if (exposed !== undefined) return exposed;
  for (const source of sources) {
    // The copy of a stored table has these problems itself.
    const reason = source.stored || source.view ? undefined : differenceOf(source, state.epochs);
    if (reason !== undefined)
      return { code: "source-differs", details: [reason], query: { id: "", into: source.name }, condition };
  }
  return undefined;
}

/** The names of the sources, and of all that they are computed from. */
export function inputNamesOf(
  sources: readonly DataSource[],
  state: State,
  behind: readonly RunningQuery[] = queriesBehind(sources, state),
): string[] {
  return [...sources.map(({ name }) => name), ...behind.flatMap(({ query }) => query.reads)];
}

/** Finds a table whose row-level security nobody has accepted. It also covers the queries that have no watch. */
export function findExposedTable(names: readonly string[], { epochs }: State): WrongResult | undefined {
  for (const name of names) {
    const current = epochs.sources.get(name);
    const reason = current && rowSecurityReasonOf(current, epochs.boundaries);
    if (reason !== undefined)
      return { code: "source-differs", details: [reason], query: { id: "", into: name }, condition };
  }
  return undefined;
}

/** Why a query behind these sources will not catch up by itself. */
function haltOf(
  { query, watch, isLongPaused, lastingFailure }: RunningQuery,
  sources: readonly DataSource[],
  state: State,
): Pick<Problem, "code" | "details"> | undefined {
  const isBehind = (read: readonly DataSource[]): boolean =>
    watch !== undefined || queriesBehind(read, state).some((each) => each.query.id === query.id);
  // A stream is a history, which stays true when it ends early.
  if (lastingFailure !== undefined && isBehind(sources.filter(({ kind, view }) => kind === "TABLE" || view)))
    return { code: "query-failed", details: [lastingFailure, restartRemedy] };
  // ksqlDB serves the table of a paused query.
  if (isLongPaused && isBehind(sources.filter(({ view }) => view)))
    return {
      code: "view-stopped",
      details: [`Its query is paused. Run RESUME ${printIdentifier({ name: query.id })};`],
    };
  return undefined;
}

/** Returns the name of a terminated view among the sources and their inputs. */
function findTerminatedView(
  sources: readonly DataSource[],
  behind: readonly RunningQuery[],
  state: State,
): string | undefined {
  const { terminatedViews } = state;
  if (terminatedViews.size === 0) return undefined;
  const names = inputNamesOf(sources, state, behind);
  // A view's next version can already be taking over.
  return names.find((name) => terminatedViews.has(name) && !behind.some(({ query }) => query.into === name));
}

/** For the rows of this epoch. A later step can have repaired a row that they still lack. */
export function failuresSince(epoch: number, source: DataSource, state: State): SourceFailure[] {
  const view = state.epochs.viewOf(source);
  const first = Math.max(0, view?.steps.findLastIndex((step) => step.epoch <= epoch) ?? 0);
  return view?.steps.slice(first).flatMap((step) => openFailuresAt(step, view, state)) ?? [];
}

function openFailuresAt(
  step: ViewProgress,
  { queryId, running }: TrackedView,
  state: State,
): (FailedInput & SourceFailure)[] {
  if ((step.failedRows ?? step.failedInputs) === undefined) return [];
  const isOpen = (each: FailedInput): boolean => !runningOf(each.queryId, state)?.watch?.status.isAcknowledged(each);
  return failuresAt(step, queryId)
    .filter(isOpen)
    .map((failed) => ({ ...failed, topic: running.target.topic }));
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
