/**
 * Finds other plans for a SELECT that turns out to read many rows.
 *
 * The planner has no statistics. In `WHERE status = 'open' AND author = 7` it cannot know which condition leaves fewer
 * rows, and may choose the index on `status`. So the query is planned again with `status` marked as wide, which means
 * that its condition leaves many rows. The new plan uses the index on `author`. A trial is a run of such a plan that is
 * abandoned after a limited number of rows.
 */

import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { usedKeysOf } from "../access/access-path.ts";
import { allFeeds, pathsOf, rangeFeedsOf, stopsForEachKey } from "../access/feeds.ts";
import type { IndexesOf } from "../access/plan-feeds.ts";
import { chooseReads, type PlannedReads } from "../select/plan-reads.ts";
import type { PlannedStandardSelect } from "../select/plan-select.ts";
import type { CursorPlan } from "./cursor.ts";
import { chooseExecutor } from "./plan-cursors.ts";

export interface CursorReads {
  readonly reads: PlannedReads;
  readonly root: CursorPlan;
}

/** A SELECT with its first plan. */
export interface TriedQuery extends CursorReads {
  readonly plan: PlannedStandardSelect;
  readonly indexesOf: IndexesOf;
}

/** Trials start when the first plan has read each number in `rows`. Together they may read the same number of rows. */
export const trialLimits = { rows: [1000, 16_000], plansMax: 3 };

const known = new WeakMap<PlannedReads, readonly CursorReads[]>();

export function trialsOf(query: TriedQuery): readonly CursorReads[] {
  const { plan, reads } = query;
  const { offset, limit = Number.POSITIVE_INFINITY, order } = plan;
  // All pages of a result must break ties in the same way. A streamed plan, which needs no sort, breaks ties by the
  // order of its index, so a paged query must not switch from or to a streamed plan.
  const isPaged = offset > 0 || (Number.isFinite(limit) && (limit > 1 || order.length > 0));
  if (isPaged && reads.isStreamed) return [];
  const trials = known.getOrInsertComputed(reads, () => planTrials(query));
  return isPaged ? trials.filter((each) => !each.reads.isStreamed) : trials;
}

function planTrials({ plan, reads: first, indexesOf }: TriedQuery): CursorReads[] {
  // Each trial would repeat the lookup in the search index.
  if (pathsOf(first.feed).some(({ search }) => search)) return [];
  const trials: CursorReads[] = [];
  const wide = new Set(guessedColumnsOf(first));
  const leading = new Set(leadingColumnsOf(first));
  for (let attempt = 0; attempt < trialLimits.plansMax; attempt++) {
    const reads = chooseReads(plan, indexesOf, new Set(wide));
    const fresh = guessedColumnsOf(reads).filter((column) => !wide.has(column));
    const others = leadingColumnsOf(reads).filter((column) => !leading.has(column));
    if (fresh.length === 0 && others.length === 0) break;
    for (const column of others) leading.add(column);
    for (const column of fresh) wide.add(column);
    const executor = chooseExecutor(reads);
    if (executor.type === "cursors") trials.push({ reads, root: executor.root });
  }
  return trials;
}

/** The columns whose conditions narrow an index range, and which the planner has guessed to leave few rows. */
function guessedColumnsOf(reads: PlannedReads): Column[] {
  return pathsOf(reads.feed)
    .filter((path) => usedKeysOf([path]).length === 0)
    .flatMap((path) => [path, ...(path.filter?.paths ?? [])])
    .flatMap(({ bounded }) => bounded);
}

/** Columns that identify the table with which a plan begins. A plan with a new column here is worth a trial. */
const leadingColumnsOf = (reads: PlannedReads): Column[] => [...scannedColumnsOf(reads), ...probedColumnsOf(reads)];

/** The inner columns of the joins that read only the first matches of each outer row, as for EXISTS. */
function probedColumnsOf({ feed }: PlannedReads): Column[] {
  return allFeeds(feed).flatMap((each) =>
    each.type === "lookup" && stopsForEachKey(each.inner) ? each.equalities.map(({ right }) => right) : [],
  );
}

/** The columns of the filters that the plan applies to a scan of a whole table. */
function scannedColumnsOf({ feed }: PlannedReads): Column[] {
  const whole = rangeFeedsOf(feed).filter(({ paths }) => paths.every(({ bounded }) => bounded.length === 0));
  return whole.flatMap(({ conditions }) => conditions).flatMap(({ inputs }) => inputs);
}
