/** Walks and rewrites a tree of relations for the rules, and limits its size. */
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { withFacts } from "./facts.ts";
import type { Relation } from "./relation.ts";
import { type Column, distinctColumns, type Scalar } from "./scalar.ts";

/** The most nodes of a plan. A node can be the input of two others, so a short query can have very many. */
export const nodesMax = 2000;

export function tooManyNodesError(node: SyntaxNode): StatementError {
  return new StatementError(
    node,
    // The released message calls the nodes steps.
    `The query has more than ${nodesMax} steps. Make a part of it a view.`,
    "program_limit_exceeded",
  );
}

/** Bounds the work of a rule that visits a shared node once for each use. */
export function requireFewNodes(relation: Relation, node: SyntaxNode): Relation {
  const nodes = [relation];
  for (const current of nodes) if (nodes.push(...inputsOf(current)) > nodesMax) throw tooManyNodesError(node);
  return relation;
}

export function inputsOf(node: Relation): readonly Relation[] {
  if (node.type === "scan") return [];
  if (node.type === "join") return [node.left, node.right];
  return node.type === "union" ? node.branches.map(({ input }) => input) : [node.input];
}

/** A node whose inputs do not change is not copied, because common subplans are recognized by their identity. */
export function mapInputs(node: Relation, map: (input: Relation) => Relation): Relation {
  const inputs = inputsOf(node).map((input) => map(input));
  if (node.type === "scan" || inputsOf(node).every((input, index) => input === inputs[index])) return node;
  const at = (index: number): Relation => inputs[index] as Relation;
  if (node.type === "join") return withFacts({ ...node, left: at(0), right: at(1) });
  if (node.type !== "union") return withFacts({ ...node, input: at(0) });
  return withFacts({ ...node, branches: node.branches.map((branch, index) => ({ ...branch, input: at(index) })) });
}

/** The columns in the expressions of this node alone. */
export function columnsReadBy(node: Relation): Column[] {
  return scalarsOf(node).flatMap(({ inputs }) => inputs);
}

function scalarsOf(node: Relation): readonly Scalar[] {
  switch (node.type) {
    case "extend":
      return [node.definition];
    case "expand":
      return [node.tuples];
    case "filter":
    case "join":
      return node.conditions;
    case "aggregate":
      return node.calls.map(({ value }) => value);
    default:
      return [];
  }
}

const knownOuterColumns = new WeakMap<Relation, readonly Column[]>();

/** The columns of enclosing queries that a correlated plan reads. A plan that runs has none. */
export function outerColumnsOf(node: Relation): readonly Column[] {
  const known = knownOuterColumns.get(node);
  if (known !== undefined) return known;
  const inputs = inputsOf(node);
  const own = columnsReadBy(node).filter((column) => !inputs.some(({ columns }) => columns.includes(column)));
  const all = distinctColumns(own, ...inputs.map(outerColumnsOf));
  knownOuterColumns.set(node, all);
  return all;
}

export function dependsOn(node: Relation, outer: Relation): boolean {
  return outerColumnsOf(node).some((column) => outer.columns.includes(column));
}
