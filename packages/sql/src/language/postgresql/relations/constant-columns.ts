/**
 * Inlines the columns that have one value throughout an execution of a one-off SELECT, like `q` in `FROM posts,
 * to_tsquery($1) q WHERE words @@ q`. With the definition of `q` in its place, the condition reads only `posts`, and so
 * can use an index.
 */
import { hasExactlyOneRow } from "./build.ts";
import type { Relation } from "./relation.ts";
import { type Column, columnScalar, computedScalar, type Scalar } from "./scalar.ts";

/** How deeply definitions are inlined within definitions. Each level computes its inputs again for each use. */
const levelsMax = 2;

/** Returns the scalar itself if it reads no such column of the relation. */
export function withConstantColumns(scalar: Scalar, relation: Relation, levels: number = levelsMax): Scalar {
  const { text, label, type, inputs } = scalar;
  const constants = levels === 0 ? [] : inputs.map((column) => constantIn(relation, column, levels - 1));
  if (!constants.some(Boolean)) return scalar;
  const parts = inputs.map((column, at) => constants[at] ?? columnScalar(column));
  const compile: Scalar["compile"] = (indexOf) =>
    computedScalar(text, type, parts, scalar.compile((column) => inputs.indexOf(column)).evaluate).compile(indexOf);
  return { text, label, type, inputs: parts.flatMap((part) => part.inputs), compile };
}

function constantIn(node: Relation, column: Column, levels: number): Scalar | undefined {
  if (node.type === "extend" && node.column === column) {
    const own = node.definition.isStable?.() ? withConstantColumns(node.definition, node.input, levels) : undefined;
    return own?.inputs.length === 0 ? own : undefined;
  }
  if (node.type === "extend" || node.type === "filter" || node.type === "expand" || node.type === "ordered")
    return constantIn(node.input, column, levels);
  if (node.type !== "join" || node.kind === "full") return undefined;
  if (node.left.columns.includes(column)) return constantIn(node.left, column, levels);
  const hasAlwaysMatch = node.comparisons.length === 0 && node.conditions.length === 0 && hasExactlyOneRow(node.right);
  return node.kind === "inner" || hasAlwaysMatch ? constantIn(node.right, column, levels) : undefined;
}
