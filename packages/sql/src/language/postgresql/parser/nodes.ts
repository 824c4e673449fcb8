/**
 * Builds and inspects expressions of PostgreSQL's grammar. Syntax without a node of its own is stored as a call: `a @>
 * b` is a call of `@>`, `$1` a call of `$1`, and `(a, b)` a call of ROW.
 */

import type { CaseExpression, Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import type { FromItem, QueryBody } from "../../../common/parser/query-tree.ts";
import type { SyntaxNode, TextRange } from "../../../common/parser/tree.ts";
import { argumentsOf } from "../../../common/parser/visit.ts";

/** An operator as a call. Its name has no spelling, so it does not name a column. */
export function operatorCall(name: string, operands: readonly Expression[], at: TextRange): FunctionCall {
  return { type: "call", name: { name, at }, arguments: operands, at };
}

/** `$1` is a call, and has the index 0. */
export function parameterIndexOf(node: Expression): number | undefined {
  const isParameter = node.type === "call" && node.name.name.startsWith("$") && node.name.written === undefined;
  return isParameter ? Number(node.name.name.slice(1)) - 1 : undefined;
}

export function negatedIf(isNegated: boolean, operand: Expression): Expression {
  return isNegated ? { type: "prefix", operator: "NOT", operand, at: operand.at } : operand;
}

const opposites = { "=": "<>", "<>": "=", "<": ">=", "<=": ">", ">": "<=", ">=": "<", AND: "OR", OR: "AND" } as const;

/** Returns an expression with the value of `NOT node` that does not begin with NOT; undefined if it knows none. */
export function oppositeOf(node: Expression): Expression | undefined {
  if (node.type === "prefix" && node.operator === "NOT") return node.operand;
  if (node.type !== "infix" || !Object.hasOwn(opposites, node.operator) || isRow(node.left)) return undefined;
  const operator = opposites[node.operator as keyof typeof opposites];
  if (operator !== "AND" && operator !== "OR") return { ...node, operator };
  const parts = operandsOf(node, opposites[operator]).map((part) => negatedIf(true, part));
  return chainOf(operator, parts, node.at);
}

/** The items of `(a, b)`, which is a call of ROW. Any other value is its own only item. */
export function rowItems(value: Expression): readonly Expression[] {
  const isRow = value.type === "call" && value.name.name === "ROW";
  return isRow && value.arguments !== "*" && value.arguments.length > 0 ? value.arguments : [value];
}

/** The name of a call or an operator, such as `LOWER` or `+`. For any other node it is the type, such as `cast`. */
export const nameOfNode = (node: Expression): string =>
  node.type === "call" ? node.name.name : node.type === "infix" ? node.operator : node.type;

/** The values that a call, an operator or a cast takes. Any other node has none. */
export function directOperandsOf(node: Expression): readonly Expression[] {
  if (node.type === "call") return argumentsOf(node);
  if (node.type === "infix") return [node.left, node.right];
  if (node.type === "prefix") return [node.operand];
  return node.type === "cast" ? [node.value] : [];
}

export function resultsOfCase({ branches, otherwise }: CaseExpression): Expression[] {
  return [...branches.map(({ result }) => result), ...(otherwise ? [otherwise] : [])];
}

/** The operands of AND, also those that BETWEEN and the equality of rows stand for. */
export function conjunctsOf(node: Expression): Expression[] {
  if (node.type === "infix" && node.operator === "AND") return [...conjunctsOf(node.left), ...conjunctsOf(node.right)];
  if (node.type === "infix" && node.operator === "=") {
    const [lefts, rights] = [rowItems(node.left), rowItems(node.right)];
    if (lefts.length === rights.length)
      return lefts.map((left, index) => ({ ...node, left, right: rights[index] as Expression }));
  }
  if (node.type !== "between") return [node];
  const { value: left, at } = node;
  return [
    { type: "infix", operator: ">=", left, right: node.low, at },
    { type: "infix", operator: "<=", left, right: node.high, at },
  ];
}

/** The operands of OR, also those that IN stands for. */
export function disjunctsOf(node: Expression): Expression[] {
  if (node.type === "infix" && node.operator === "OR") return [...disjunctsOf(node.left), ...disjunctsOf(node.right)];
  if (node.type !== "in") return [node];
  return node.list.map((right) => ({ type: "infix", operator: "=", left: node.value, right, at: node.at }));
}

/** The operands of a chain of one operator, as they are written. */
export function operandsOf(node: Expression, operator: "AND" | "OR"): Expression[] {
  const [operands, rest] = [[] as Expression[], [node]];
  for (let part = rest.pop(); part !== undefined; part = rest.pop())
    if (part.type === "infix" && part.operator === operator) rest.push(part.right, part.left);
    else operands.push(part);
  return operands;
}

/** Returns undefined without operands. */
export function chainOf(
  operator: "AND" | "OR",
  operands: readonly Expression[],
  at: TextRange,
): Expression | undefined {
  return operands.length === 0
    ? undefined
    : operands.reduce((left, right) => ({ type: "infix", operator, left, right, at }));
}

/** The kind of a literal or a parameter; undefined for any other expression. */
export function simpleValueKindOf(node: Expression): "number" | "text" | "null" | "parameter" | undefined {
  if (node.type === "number" || node.type === "text" || node.type === "null") return node.type;
  if (node.type === "prefix") return node.operator === "-" && node.operand.type === "number" ? "number" : undefined;
  return parameterIndexOf(node) === undefined ? undefined : "parameter";
}

const shortListMax = 100;

/** Whether it has many literals of one kind, or many parameters. */
export function isLongPlainList(list: readonly Expression[]): boolean {
  const kinds = new Set(list.length > shortListMax ? list.map(simpleValueKindOf) : []);
  kinds.delete("null");
  return kinds.size === 1 && !kinds.has(undefined);
}

export function isRow(node: Expression): boolean {
  return rowItems(node)[0] !== node;
}

/** `table.*` as a value is a column of this name. */
export const wholeRowName = "*";

type QueryNode = Expression | FromItem | QueryBody;

/** The node and all below it, also in subqueries. Callers select them by their `type`. */
export function allNodes(root: QueryNode | SyntaxNode): QueryNode[] {
  const parts = new Set<object>([root]);
  for (const part of parts) addInnerParts(part, parts);
  return [...parts].filter((part): part is QueryNode => "type" in part);
}

function addInnerParts(part: object, parts: Set<object>): void {
  for (const inner of Array.isArray(part) ? part : Object.values(part))
    if (typeof inner === "object" && inner !== null && inner !== (part as QueryNode).at) parts.add(inner);
}
