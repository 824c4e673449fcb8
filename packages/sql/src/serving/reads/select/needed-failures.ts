/**
 * Decides whether a SELECT needs the failed rows of its views. Each failure has a *scope*, which has the values of the
 * rows that it can make wrong (`engine/records/error-scopes.ts`). There are two tests:
 *
 * 1. The scope is followed through the plan. `WHERE shop = 'north'` excludes the rows of south, and a count needs no
 *    failed value.
 * 2. If that leaves a failure, a *probe* asks the data. It is the part of the plan above the scan, with the scope's rows
 *    in place of the view, and without whatever depends on a wrong or unknown value. In `orders o JOIN prices p ON
 *    p.id = o.product WHERE o.id = 7`, the probe has a row only if the order 7 is for a product that has failed.
 *
 * Invariant: a failure counts as needed unless a test shows that it cannot change the result.
 */

import { memoize } from "../../../common/memoize.ts";
import { booleanType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import {
  damageOfScope,
  damageOfValues,
  type KnownValues,
  type SourceFailure,
  scanPlacesOf,
} from "../../../engine/records/error-scopes.ts";
import { isClockCall, isVolatile } from "../../../language/postgresql/expressions/volatile.ts";
import { callsOfPlan } from "../../../language/postgresql/plan-query.ts";
import { aggregate, expandRows, singleRow } from "../../../language/postgresql/relations/build.ts";
import {
  type Damage,
  damageOfResult,
  isRepeatable,
  type Place,
} from "../../../language/postgresql/relations/damage.ts";
import { withFacts } from "../../../language/postgresql/relations/facts.ts";
import type { Join, Relation } from "../../../language/postgresql/relations/relation.ts";
import {
  type Column,
  columnScalar,
  computedScalar,
  constantScalar,
  isSubset,
  overlap,
  type Scalar,
  tupleType,
} from "../../../language/postgresql/relations/scalar.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

/** Resolves to false only if the plan has no rows. */
type MayHaveRows = (probe: PlannedStandardSelect) => Promise<boolean>;

/** The failures that may be needed at one scan. Their damages have the same columns, so they share a probe. */
interface Suspect<Failure> {
  readonly place: Place;
  readonly failures: readonly [Failure, ...Failure[]];
  readonly damages: readonly [Damage, ...Damage[]];
  /** The columns that any failure of the source makes wrong. */
  readonly wrong: readonly Column[];
}

/** A relation with a row for each row that a damage can affect, and the columns in which these rows are right. */
interface Probe {
  readonly rows: Relation;
  readonly right: readonly Column[];
}

/** Returns a failure that the result may depend on. */
export async function findNeededFailure<Failure extends SourceFailure>(
  plan: PlannedStandardSelect,
  failures: readonly Failure[],
  mayHaveRows: MayHaveRows,
): Promise<Failure | undefined> {
  if (isRandom(plan)) return failures[0];
  const suspects = new Set(suspectsOf(plan, failures));
  const isCleared = async (suspect: Suspect<Failure>): Promise<boolean> => {
    const relation = probeOf(suspect, [...suspects]);
    if (relation === undefined) return false;
    return !(await mayHaveRows({ ...plan, relation, fields: [], order: [], limit: 1, offset: 0 }));
  };
  // Each cleared scan can be joined in the probes of the others.
  for (let count = Number.POSITIVE_INFINITY; suspects.size > 0 && suspects.size < count;) {
    count = suspects.size;
    for (const suspect of suspects) if (await isCleared(suspect)) suspects.delete(suspect);
  }
  let [needed] = suspects;
  // The error must name a row that this read needs, and not that of another tenant.
  while (needed !== undefined && needed.failures.length > 1) {
    const middle = needed.failures.length >> 1;
    const firstHalf = sliceOf(needed, 0, middle);
    needed = (await isCleared(firstHalf)) ? sliceOf(needed, middle) : firstHalf;
  }
  return needed?.failures[0];
}

function sliceOf<Failure>(suspect: Suspect<Failure>, start: number, end?: number): Suspect<Failure> {
  const [failures, damages] = [suspect.failures.slice(start, end), suspect.damages.slice(start, end)];
  return { ...suspect, failures: failures as [Failure], damages: damages as [Damage] };
}

/** Whether the result may depend on a row of the source, of which only these values could be read. */
export function mayNeedRow(plan: PlannedStandardSelect, source: DataSource, values: KnownValues): boolean {
  const scans = scanPlacesOf(plan.relation).filter(({ node }) => node.source.topic === source.topic);
  return (
    isRandom(plan) ||
    scans.some(
      (place) => place.node.source !== source || reachesResult(plan, place, damageOfValues(place.node, values)),
    )
  );
}

/** A test must not call a function such as `random()` or `nextval()`. */
const isRandom = memoize((plan: PlannedStandardSelect) =>
  callsOfPlan(plan.statement.query, plan).some((call) => isVolatile(call) && !isClockCall(call)),
);

function reachesResult({ fields, order }: PlannedStandardSelect, place: Place, damage: Damage): boolean {
  const result = damageOfResult(place, damage);
  const shown = [...fields, ...order].map(({ column }) => column);
  return result !== undefined && (result.columns === undefined || overlap(result.columns, shown));
}

function suspectsOf<Failure extends SourceFailure>(
  plan: PlannedStandardSelect,
  failures: readonly Failure[],
): Suspect<Failure>[] {
  return scanPlacesOf(plan.relation).flatMap((place) => {
    const { node: scan } = place;
    const all = failures
      .filter(({ topic }) => topic === scan.source.topic)
      .map((failure) => ({ failure, damage: damageOfScope(scan, failure.scope) }));
    const wrong = all.flatMap(({ damage }) => damage.columns ?? []);
    const groups = Map.groupBy(
      all.filter(({ damage }) => reachesResult(plan, place, damage)),
      ({ damage }) => `${damage.columns === undefined} ${scan.columns.map((column) => damage.known.has(column))}`,
    );
    return Array.from(groups.values(), (group) => ({
      place,
      wrong,
      failures: group.map(({ failure }) => failure) as [Failure],
      damages: group.map(({ damage }) => damage) as [Damage],
    }));
  });
}

/** Returns undefined if the data cannot clear the suspect. */
function probeOf<Failure>(suspect: Suspect<Failure>, suspects: readonly Suspect<Failure>[]): Relation | undefined {
  const first = rowsOfScopes(suspect);
  let [probe, readsData] = [first, first.rows.type === "filter"];
  for (let at = suspect.place; at.parent !== undefined && probe.right.length > 0; at = at.parent) {
    const { parent, index } = at;
    const isOther = (place: Place | undefined): boolean =>
      place !== undefined && (place.parent === parent ? place.index !== index : isOther(place.parent));
    const { node } = parent;
    if (node.type !== "join") probe = probeAbove(node, probe);
    else {
      const joined = suspects.some(({ place }) => isOther(place)) ? undefined : joinProbe(node, index, probe);
      const keepsOwnRows = node.kind === "inner" || (node.kind !== "full" && index === 0);
      readsData ||= joined !== undefined;
      probe = joined ?? (keepsOwnRows ? probe : { ...probe, right: [] });
    }
  }
  return readsData ? probe.rows : undefined;
}

/**
 * Scopes with the view's key are their own rows. For other scopes the view knows more, provided that it has all their
 * rows.
 */
function rowsOfScopes({ place: { node: scan }, damages, wrong }: Suspect<unknown>): Probe {
  const known = [...damages[0].known.keys()];
  const tuples = damages.map((damage): Row => known.map((column) => damage.known.get(column) ?? null));
  if (damages[0].columns === undefined || isSubset(scan.keys[0], known)) {
    const numbered = tuples.map((tuple, position) => [...tuple, position]);
    const scalar = { ...constantScalar(tupleType, numbered), text: "failed rows" };
    return { rows: expandRows(singleRow(), scalar, known)[0], right: known };
  }
  const keys = new Set(tuples.map((tuple) => tuple.map(sortKey).join("")));
  const isInScope = (values: Row): boolean => keys.has(values.map(sortKey).join(""));
  const condition = computedScalar("failed rows", booleanType, known.map(columnScalar), isInScope);
  return { rows: filtered(scan, [condition]), right: scan.columns.filter((column) => !wrong.includes(column)) };
}

function probeAbove(node: Exclude<Relation, Join>, probe: Probe): Probe {
  const { rows: input, right } = probe;
  switch (node.type) {
    case "filter":
      return { rows: filtered(input, decidable(node.conditions, right)), right };
    case "extend":
      if (decidable([node.definition], right).length === 0) return probe;
      return { rows: withFacts({ ...node, input }), right: [...right, node.column] };
    case "rename":
      return { rows: withFacts({ ...node, input }), right: right.map((own) => node.renamed.get(own) ?? own) };
    case "expand":
      return probe;
    case "ordered":
      return { rows: input, right: right.filter((column) => node.partitionBy.includes(column)) };
    case "aggregate": {
      const keys = right.filter((column) => node.groupBy.includes(column));
      return { rows: keys.length === 0 ? input : aggregate(input, keys), right: keys };
    }
    default:
      return { rows: input, right: [] };
  }
}

/** Joins the probe with the other input, which must be right. Returns undefined if that would tell nothing. */
function joinProbe(node: Join, index: number, { rows, right }: Probe): Probe | undefined {
  const other = index === 0 ? node.right : node.left;
  const columns = [...right, ...other.columns];
  const comparisons = node.comparisons.filter((each) => isSubset([each.left, each.right], columns));
  const conditions = decidable(node.conditions, columns);
  const join = { ...node, comparisons, conditions, [index === 0 ? "left" : "right"]: rows };
  if (node.kind === "full") return undefined;
  if (node.kind !== "inner" && index === 0) {
    // With fewer conditions, a row could lose its padding or get a mark.
    if (comparisons.length < node.comparisons.length || conditions.length < node.conditions.length) return undefined;
    return { rows: withFacts(join), right: node.kind === "mark" ? [...right, node.mark as Column] : columns };
  }
  if (comparisons.length + conditions.length === 0) return undefined;
  if (node.kind === "mark")
    return { rows: filtered(withFacts(join), [columnScalar(node.mark as Column)]), right: other.columns };
  // A left row whose match is wrong can be padded instead.
  return { rows: withFacts({ ...join, kind: "inner" }), right: node.kind === "inner" ? columns : other.columns };
}

function decidable(scalars: readonly Scalar[], columns: readonly Column[]): Scalar[] {
  return scalars.filter((scalar) => isSubset(scalar.inputs, columns) && isRepeatable(scalar));
}

function filtered(input: Relation, conditions: readonly Scalar[]): Relation {
  if (conditions.length === 0) return input;
  if (input.type !== "filter") return withFacts({ type: "filter", input, conditions });
  return withFacts({ ...input, conditions: [...input.conditions, ...conditions] });
}
