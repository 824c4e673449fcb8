/**
 * Reports what is wrong with the persistent queries on this server, in two forms:
 *
 * - as problems that `samsa health` lists, and that a user can acknowledge;
 * - as warnings of a SELECT, DESCRIBE or SHOW about the views that it reads. A *doubt* is a reason why a view may be
 *   wrong.
 *
 * A reason can quote a record, so it is hidden from users who may not read the query's input.
 */

import type { SourceFault } from "@samsa/client/internals";
import { permittedTopics } from "@samsa/client/internals";
import {
  absentSourceProblem,
  canAcknowledge,
  createProblem,
  ownedBy,
  type Problem,
  type ProblemSource,
  silentSourceProblem,
} from "@samsa/health/problems";
import { defaultSpelling } from "../../../common/parser/names.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import type { TrackedQuery } from "../../../engine/epochs/tracked-query.ts";
import type { ProcessingError } from "../../../engine/records/graph-context.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import { findStaleness, warningsOfFaults } from "../../../engine/status/staleness.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import type { AuthenticatedUser } from "../../../engine/users/user.ts";
import { type DataSource, kindInWords } from "../../../language/sources/source.ts";
import type { ViewWarning } from "../../../live-client/protocol.ts";
import { hiddenReason } from "../introspection/introspection-context.ts";
import type { ExpiringTables } from "../topics/expiring-tables.ts";
import { describePausedInputs } from "../views/paused-inputs.ts";
import type { CatalogueAndQueries } from "../visible-state.ts";

/** It has no time, because a server outside the nodes writes its problems whenever they change. */
const staleViewProblem = createProblem("view-stale", "", "The view's rows can be old.");

const isOfRows = ({ code }: Problem): boolean =>
  ["view-stopped", "view-in-doubt", "source-differs", "rows-failed"].includes(code);

export function createQueryProblemSource(
  visibleState: () => Promise<CatalogueAndQueries>,
  user: AuthenticatedUser | undefined,
  expiringTables?: ExpiringTables,
): ProblemSource {
  const shown = (state: CatalogueAndQueries, id: string, problems: readonly Problem[] = []): Problem[] =>
    problems.map((problem) =>
      (canAcknowledge(problem) || isOfRows(problem)) && state.mayReadInputOf?.(id) === false
        ? { ...problem, details: [hiddenReason] }
        : problem,
    );
  return {
    async list() {
      const state = await visibleState();
      const ofQueries = Array.from(visibleQueries(state), async ([name, running]) => {
        const silent = running?.watch === undefined ? [] : await running.completeness.silentConnectors();
        const isStale = running?.watch !== undefined && !running.query.replacement && running.completeness.isStale;
        const problems = [
          ...((await running?.diskFailure.listProblems()) ?? []),
          ...shown(
            state,
            name,
            running?.listProblems().map((each) => withReaders(each, name, state)),
          ),
          ...silent.map(silentSourceProblem),
          ...(isStale ? [...running.completeness.absentConnectors.map(absentSourceProblem), staleViewProblem] : []),
        ];
        const ownerTitle = running && titleOfResult(running.target);
        return ownedBy({ kind: "query", name }, problems).map((each) => ({
          ...each,
          ...(ownerTitle && { ownerTitle }),
        }));
      });
      return [...(await Promise.all(ofQueries)).flat(), ...((await expiringTables?.list(state.catalogue)) ?? [])];
    },
    async acknowledge(name, filter) {
      const state = await visibleState();
      const queries = visibleQueries(state);
      const running = queries.get(name) ?? queries.get(name.toUpperCase());
      if (running === undefined) throw new Error(`There is no query ${name}.`);
      const { query, target, problems } = running;
      // The same users may terminate it.
      if (user !== undefined && user.principal !== query.author?.principal)
        await requirePermissions(user, { writes: [target.topic] });
      // Whoever may write a stream can change the results of all its views anyway.
      const maySkip = async (topic: string): Promise<boolean> =>
        user === undefined || (await permittedTopics(user.kafka, [topic], "WRITE")).has(topic);
      const doubts = (await running.watch?.status.acknowledge(filter, maySkip)) ?? [];
      return shown(state, query.id, [...doubts, ...problems.acknowledge(filter)]);
    },
  };
}

/** Users know a view or a stored table by its name, and any other query by its id. */
function titleOfResult({ name, stored, view }: DataSource): string | undefined {
  if (stored !== undefined) return `stored table ${defaultSpelling(name)}`;
  return view && `view ${defaultSpelling(name)}`;
}

/** By their ids. They include the copies of stored tables. */
function visibleQueries({ catalogue, queries, tables }: CatalogueAndQueries): Map<string, RunningQuery | undefined> {
  const copies = [...(tables?.copies ?? [])].filter(([, { target }]) => catalogue.sources.has(target.name));
  return new Map([...Array.from(catalogue.queries.keys(), (id) => [id, queries.get(id)] as const), ...copies]);
}

/** The views on a doubtful one need no remedy of their own, so its problem names them. */
function withReaders(problem: Problem, queryId: string, { catalogue: { queries } }: CatalogueAndQueries): Problem {
  if (!isOfRows(problem)) return problem;
  const names = new Set([queries.get(queryId)?.into ?? ""]);
  for (const name of names) for (const { reads, into } of queries.values()) if (reads.includes(name)) names.add(into);
  const readers = [...names].slice(1).map(defaultSpelling).join(", ");
  return readers === "" ? problem : { ...problem, details: [...problem.details, `This also affects ${readers}.`] };
}

/**
 * The queries of these views and stored tables, and of the views that they are computed from. The user's catalogue can
 * lack some of them.
 */
export function queriesBehind(
  sources: readonly DataSource[],
  { queries, tables }: Pick<CatalogueAndQueries, "queries" | "tables">,
): RunningQuery[] {
  const found: RunningQuery[] = [];
  for (const source of sources) {
    const copy = tables?.copyOf(source);
    if (copy !== undefined) found.push(copy);
  }
  const names = new Set(sources.map(({ name }) => name));
  // The loop also visits the names that it adds.
  for (const name of names)
    for (const running of queries.values()) {
      const { query } = running;
      if (query.into !== name || query.replacement?.stage === "building") continue;
      for (const read of query.reads) names.add(read);
      found.push(running);
    }
  return found;
}

const effects: Partial<Record<Problem["code"], string>> = {
  "view-stopped": "is stopped",
  "rows-failed": "has rows with errors",
  "query-failed": "keeps failing",
};

/** Says what is wrong with the query's result, as far as the user may know. */
export function describeDoubt(
  query: Pick<PersistentQuery, "id" | "into">,
  { code, details }: Pick<Problem, "code" | "details">,
  state: Pick<CatalogueAndQueries, "catalogue" | "mayReadInputOf">,
): string {
  const source = state.catalogue.sources.get(query.into);
  const subject = source ? `The ${kindInWords(source)} ${defaultSpelling(query.into)}` : "An input";
  const reason = state.mayReadInputOf?.(query.id) === false ? hiddenDoubt : details.join(" ");
  return `${subject} ${effects[code] ?? "may be wrong"}. ${reason}`;
}

const hiddenDoubt = "Users who may read its input see the reason and the remedy.";

/** Why reads of these views fail, or of those that they are computed from, and which of their inputs are paused. */
export function findViewDoubts(sources: readonly DataSource[], state: CatalogueAndQueries): string[] {
  const behind = queriesBehind(sources, state);
  const doubts = behind.flatMap(({ query, viewProblems, watch }) =>
    [...viewProblems, ...(watch?.status.rowProblems ?? [])].map((problem) => describeDoubt(query, problem, state)),
  );
  return [...doubts, ...pausedInputsOf(behind, state)];
}

function pausedInputsOf(behind: readonly RunningQuery[], state: CatalogueAndQueries): string[] {
  // Only an input that is a view can be paused.
  const readers: PersistentQuery[] = [];
  for (const { query } of behind)
    if ("relation" in query.plan && query.plan.sources.some(({ view }) => view)) readers.push(query);
  return readers.length === 0 ? [] : describePausedInputs(readers, state);
}

/** The warning of a live query. It has no names, so a web page may see it. `faults` are those that a wait has found. */
export function findViewWarning(
  sources: readonly DataSource[],
  epochs: ServiceEpochs,
  faults?: readonly SourceFault[],
): ViewWarning | undefined {
  return (faults ?? findStaleness(sources, epochs)).length > 0 ? "view-stale" : undefined;
}

/** All warnings of a SELECT about its sources. `faults` are those that a wait for earlier commits has found. */
export function findReadWarnings(
  sources: readonly DataSource[],
  state: CatalogueAndQueries,
  epochs: ServiceEpochs,
  faults: readonly SourceFault[] | undefined,
  options?: { readonly withRows: boolean },
): ProcessingError[] {
  const errors = findViewErrors(sources, state, options);
  return [...errors, ...(faults === undefined ? findStaleness(sources, epochs) : warningsOfFaults(faults))];
}

/** The paused inputs of these views, and the rows that they have changed or left out by the rules of their dialect. */
export function findViewErrors(
  sources: readonly DataSource[],
  state: CatalogueAndQueries,
  { withRows = true } = {},
): ProcessingError[] {
  const behind = queriesBehind(sources, state);
  const errors: ProcessingError[] = pausedInputsOf(behind, state).map((reason) => ({
    doing: "reading a view",
    reason,
  }));
  if (!withRows) return errors;
  // A view that shares their task has the rows of these copies.
  const all = new Set<Pick<TrackedQuery, "query" | "problems">>(behind);
  for (const { view } of behind) for (const copy of view?.copies ?? []) all.add(copy);
  for (const { query, problems } of all) {
    const problem = problems.unacknowledged.find(({ code }) => code === "row-errors" || code === "records-skipped");
    if (problem === undefined || !("relation" in query.plan)) continue;
    const source = state.catalogue.sources.get(query.into);
    const subject = source ? `the ${kindInWords(source)} ${defaultSpelling(query.into)}` : "an input";
    const detail = state.mayReadInputOf?.(query.id) === false ? hiddenReason : problem.details.join(" ");
    errors.push({ doing: `reading ${subject}`, reason: `It has rows with errors. ${detail}` });
  }
  return errors;
}
