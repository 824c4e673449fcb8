/** Filters and joins. A condition moves as close to the sources as it can, so that fewer rows are repartitioned and stored. */
import { booleanType } from "../../values/sql-type.ts";
import type { JoinKind } from "../operators/join.ts";
import { extend, withColumn } from "./build.ts";
import { withFacts } from "./facts.ts";
import type { Join, Ordered, Relation } from "./relation.ts";
import {
  type Column,
  type Comparison,
  constantScalar,
  isEquality,
  isSubset,
  mirrored,
  type Scalar,
  withoutRow,
} from "./scalar.ts";

export function filter(input: Relation, condition: Scalar): Relation {
  const pushed = pushDown(input, condition);
  if (pushed !== undefined) return pushed;
  if (input.type === "filter") return withFacts({ ...input, conditions: [...input.conditions, condition] });
  return withFacts({ type: "filter", input, conditions: [condition] });
}

export function join(
  kind: JoinKind,
  first: Relation,
  right: Relation,
  conditions: readonly Scalar[],
  result?: Column,
): Relation {
  const [left, mark] = kind === "full" ? extend(first, constantScalar(booleanType, true)) : [first, result];
  const cross: Join = { type: "join", kind, left, right, comparisons: [], conditions: [], mark };
  return withFacts(conditions.reduce(withJoinCondition, cross));
}

/** Returns the comparison so that its left operand reads only `own` columns, and its right one only others. */
export function comparisonAcross({ comparison }: Scalar, own: readonly Column[]): Comparison<Scalar> | undefined {
  return [comparison ?? [], comparison ? mirrored(comparison) : []]
    .flat()
    .find(
      ({ left, right }) =>
        left.inputs.length > 0 && isSubset(left.inputs, own) && !right.inputs.some((column) => own.includes(column)),
    );
}

function withJoinCondition(node: Join, condition: Scalar): Join {
  const { inputs } = condition;
  const isLeft = isSubset(inputs, node.left.columns);
  if (node.kind === "inner" && isLeft) return { ...node, left: filter(node.left, condition) };
  if (node.kind !== "full" && isSubset(inputs, node.right.columns))
    return { ...node, right: filter(node.right, condition) };
  const across = isLeft ? undefined : comparisonAcross(condition, node.left.columns);
  if (across === undefined) return { ...node, conditions: [...node.conditions, condition] };
  const reordered = isEquality(across) ? beforeCrossJoin(node, condition) : undefined;
  if (reordered !== undefined) return reordered;
  const [[left, one], [right, other]] = [withColumn(node.left, across.left), withColumn(node.right, across.right)];
  return {
    ...node,
    left,
    right,
    comparisons: [...node.comparisons, { operator: across.operator, left: one, right: other }],
  };
}

/** `FROM a, b, c WHERE a.x = c.x` joins a with c first, so that a later condition can spare the product with b. */
function beforeCrossJoin(node: Join, condition: Scalar): Join | undefined {
  const { left, right } = node;
  const isCross = ({ kind, comparisons }: Join): boolean => kind === "inner" && comparisons.length === 0;
  if (left.type !== "join" || !isCross(node) || !isCross(left)) return undefined;
  const linked = [left.left, left.right].find(({ columns }) =>
    isSubset(condition.inputs, [...columns, ...right.columns]),
  );
  return (
    linked && {
      ...node,
      left: join("inner", linked, right, [condition]),
      right: linked === left.left ? left.right : left.left,
      conditions: [...left.conditions, ...node.conditions],
    }
  );
}

/** Returns undefined if the condition must stay above the step. */
function pushDown(node: Relation, condition: Scalar): Relation | undefined {
  const below = (step: Relation & { readonly input: Relation }, allowed: readonly Column[]): Relation | undefined =>
    allowed.length > 0 && isSubset(condition.inputs, allowed)
      ? withFacts({ ...step, input: filter(step.input, condition) } as Relation)
      : undefined;
  switch (node.type) {
    case "filter": {
      // An earlier condition may guard this one, as in `b <> 0 AND a / b > 1`. So only those that cannot fail pass it.
      const { comparison } = condition;
      const isSafe =
        comparison && [comparison.left, comparison.right].every((each) => each.shift ?? each.inputs.length === 0);
      const input = isSafe ? pushDown(node.input, condition) : undefined;
      return input && withFacts({ ...node, input });
    }
    case "extend":
    case "expand":
      return below(node, node.input.columns);
    case "aggregate":
      return node.mergesSessions ? undefined : below(node, node.groupBy);
    case "ordered":
      return below(node, node.partitionBy) ?? withLimit(node, condition);
    case "join":
      return intoJoin(node, condition);
    default:
      return undefined;
  }
}

function intoJoin(node: Join, condition: Scalar): Relation | undefined {
  const { kind, left, right } = node;
  const rejectsPadding = kind === "left" && condition.strictIn?.some((column) => right.columns.includes(column));
  if (kind === "inner" || rejectsPadding) return withFacts(withJoinCondition({ ...node, kind: "inner" }, condition));
  if (kind === "full" || !isSubset(condition.inputs, left.columns)) return undefined;
  return withFacts({ ...node, left: filter(left, condition) });
}

/** `rank <= 3` makes the step a top-N. */
function withLimit(node: Ordered, condition: Scalar): Relation | undefined {
  const { calls } = node;
  const across = comparisonAcross(
    condition,
    calls.map(({ column }) => column),
  );
  if (across === undefined || across.left.column === undefined || calls.some(({ ranking }) => ranking === undefined))
    return undefined;
  const { operator, left, right } = across;
  const constant = withoutRow(right);
  const bound = constant.isLiteral ? constant.evaluate([]) : null;
  if (typeof bound !== "number" || operator.startsWith(">")) return undefined;
  const limit = operator === "<" ? bound - 1 : bound;
  const limited = calls.map((call) =>
    call.column === left.column ? { ...call, limit: Math.min(limit, call.limit ?? limit) } : call,
  );
  const input = withFacts({ ...node, calls: limited });
  return operator.startsWith("<") || limit === 1
    ? input
    : withFacts({ type: "filter", input, conditions: [condition] });
}
