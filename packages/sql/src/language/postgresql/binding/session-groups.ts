/**
 * Plans a GROUP BY whose groups are session windows. A session ends a fixed gap after its last row, so each new row
 * moves the end. If the end were part of the group's key, all rows of the session would move to a new group. So a group
 * is identified by its start alone, and its end is computed as `max(time + gap)`.
 */
import { bigintType, timestampType } from "../../../common/values/sql-type.ts";
import { extremeAccumulator } from "../functions/aggregates.ts";
import { countFold } from "../functions/folds.ts";
import { withFacts } from "../relations/facts.ts";
import type { Aggregate, AggregateCall, Relation } from "../relations/relation.ts";
import { columnScalar, comparisonScalar, computedScalar, constantScalar, isSubset } from "../relations/scalar.ts";
import { filter } from "../rules/push-down-filter.ts";
import { filtered } from "./aggregate-calls.ts";

/**
 * Returns undefined unless the groups are sessions. `appendOnlyCalls` binds the calls for rows that are never
 * retracted.
 */
export function overWholeSessions(node: Aggregate, appendOnlyCalls: () => AggregateCall[]): Relation | undefined {
  const { input, conditions } = node.input.type === "filter" ? node.input : { input: node.input, conditions: [] };
  if (input.type !== "ordered" || input.session === undefined) return undefined;
  const { partitionBy, input: rows } = input;
  const { time, gapMs, start, end } = input.session;
  const isBySession = isSubset(partitionBy, node.groupBy) && node.groupBy.length > partitionBy.length;
  if (!isBySession || !isSubset(node.groupBy, [...partitionBy, start, end])) return undefined;
  // A row that WHERE leaves out still extends its session. So WHERE becomes the FILTER of each call.
  const zero = constantScalar(bigintType, 0);
  const matches: AggregateCall = { column: { name: "matches", type: bigintType }, value: zero, accumulator: countFold };
  const withConditions = (calls: readonly AggregateCall[]): AggregateCall[] =>
    [...calls, matches].map((call) => ({ ...call, value: conditions.reduceRight(filtered, call.value) }));
  const folds = withConditions(appendOnlyCalls());
  const mergesSessions =
    rows.isAppendOnly &&
    folds.every((call) => call.accumulator.kind === "fold" && isSubset(call.value.inputs, rows.columns));
  const value = computedScalar(
    end.name,
    timestampType,
    [columnScalar(time)],
    (values) => (values[0] as number) + gapMs,
  );
  const calls = [
    { column: end, value, accumulator: extremeAccumulator("MAX", timestampType, mergesSessions) },
    ...(mergesSessions ? folds : withConditions(node.calls)),
  ];
  const sessions = withFacts({ ...node, input, groupBy: [...partitionBy, start], calls, mergesSessions });
  if (conditions.length === 0) return sessions;
  return filter(sessions, comparisonScalar({ operator: ">", left: columnScalar(matches.column), right: zero }));
}
