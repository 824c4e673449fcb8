/**
 * Moves the work that an index can serve into the branches of UNION ALL: a comparison with constants, and a copy of a
 * top-N. `min` and `max` count as a top-1. This rule is for one-off SELECTs.
 *
 *     TOP 20 ORDER BY at               TOP 20 ORDER BY at
 *       FILTER author = 7                UNION ALL
 *         UNION ALL             ─▶         TOP 20 ORDER BY at (FILTER author = 7 (posts))
 *           posts                          TOP 20 ORDER BY at (FILTER author = 7 (comments))
 *           comments
 */
import { isSameType } from "../../../common/values/sql-type.ts";
import type { Bounds } from "../relations/bounds.ts";
import { firstRows } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { Relation, SortColumn, Union } from "../relations/relation.ts";
import type { Column, Scalar } from "../relations/scalar.ts";
import { mapInputs } from "../relations/traverse.ts";
import { filter } from "./push-down-filter.ts";

/** Returns a branch's column for a column of the union. */
type OwnColumn = (column: Column) => Column;

export function pushIntoUnions(plan: Relation): Relation {
  const node = mapInputs(plan, pushIntoUnions);
  if (node.type === "filter" && node.input.type === "union") return filtered(node.input, node.conditions) ?? node;
  if (node.type === "ordered" && node.partitionBy.length === 0 && node.calls.length === 1 && !node.session) {
    const { ranking, limit } = node.calls[0] ?? {};
    return ranking === "unique" && limit ? mapInputs(node, (input) => limited(input, node.order, limit)) : node;
  }
  if (node.type !== "aggregate" || node.groupBy.length > 0) return node;
  const [call, second] = node.calls;
  const input =
    call?.firstBy && !call.firstBy.collation && second === undefined
      ? limited(node.input, [call.firstBy], 1)
      : node.input;
  if (call === undefined || input === node.input) return node;
  return withFacts({ ...node, input, calls: [{ ...call, accumulator: call.withRetractions ?? call.accumulator }] });
}

function mapBranches(union: Union, map: (input: Relation, own: OwnColumn) => Relation): Relation {
  const branches = union.branches.map(({ input, columns }) => ({
    input: map(input, (column) => columns[union.columns.indexOf(column)] as Column),
    columns,
  }));
  return withFacts({ ...union, branches });
}

function filtered(union: Union, conditions: readonly Scalar[]): Relation | undefined {
  const moved = conditions.filter(({ bounds }) => bounds && (bounds.kinds.size > 0 || bounds.branches));
  if (moved.length === 0) return undefined;
  const below = mapBranches(union, (input, own) =>
    pushIntoUnions(moved.map((each) => conditionOfBranch(each, own)).reduce(filter, input)),
  );
  return conditions.filter((each) => !moved.includes(each)).reduce(filter, below);
}

function conditionOfBranch({ text, label, type, inputs, compile, bounds }: Scalar, own: OwnColumn): Scalar {
  // The values of a narrower column can have other keys.
  const hasSameKeys = (column: Column): boolean =>
    isSameType(column.type, own(column).type) || [column, own(column)].every(({ type }) => type.kind.endsWith("INT"));
  return {
    text,
    label,
    type,
    inputs: inputs.map(own),
    compile: (indexOf) => compile((column) => indexOf(own(column))),
    bounds: bounds && inputs.every(hasSameKeys) ? boundsOfBranch(bounds, own) : undefined,
  };
}

function boundsOfBranch({ kinds, collated = [], alternatives, branches }: Bounds, own: OwnColumn): Bounds {
  return {
    kinds: new Map(Array.from(kinds, ([column, kind]) => [own(column), kind])),
    collated: collated.map((each) => ({ ...each, column: own(each.column) })),
    alternatives: () => alternatives().map((all) => all.map((bound) => ({ ...bound, column: own(bound.column) }))),
    branches: branches?.map((each) => boundsOfBranch(each, own)),
  };
}

/** Limits each branch of a union below the node. A branch breaks ties by its key, as the union does. */
function limited(node: Relation, order: readonly SortColumn[], count: number): Relation {
  if (!order.every(({ column }) => node.columns.includes(column))) return node;
  if (node.type === "extend") return mapInputs(node, (input) => limited(input, order, count));
  if (node.type !== "union") return node;
  return mapBranches(node, (input, own) => {
    const sorted = order.map((each) => ({ ...each, column: own(each.column) }));
    const below = limited(input, sorted, count);
    return below === input ? firstRows(input, [], sorted, count)[0] : below;
  });
}
