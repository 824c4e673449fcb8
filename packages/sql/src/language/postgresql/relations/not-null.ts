/** Finds the columns of a plan that are never NULL. A value that can fail, such as a quotient, counts as nullable. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { Relation, Scan } from "./relation.ts";
import type { Column, NotNullTest, Scalar } from "./scalar.ts";

export function notNullColumns(root: Relation, ofScan: (scan: Scan) => readonly Column[]): readonly Column[] {
  const known = new Map<Relation, readonly Column[]>();
  const of = (node: Relation): readonly Column[] => {
    const found = known.getOrInsertComputed(node, () => (node.type === "scan" ? ofScan(node) : ofNode(node, of)));
    return found;
  };
  return of(root);
}

const requiredBy = (conditions: readonly Scalar[]): Column[] => conditions.flatMap(({ strictIn = [] }) => strictIn);

function ofNode(node: Exclude<Relation, Scan>, of: (node: Relation) => readonly Column[]): readonly Column[] {
  if (node.type === "union")
    return node.columns.filter((_, at) =>
      node.branches.every(({ input, columns }) => of(input).includes(columns[at] as Column)),
    );
  if (node.type === "join") {
    if (node.kind === "full") return [];
    if (node.kind === "mark") return [...of(node.left), node.mark as Column];
    if (node.kind === "left") return of(node.left);
    const compared = node.comparisons.flatMap(({ operator, left, right }) =>
      operator === "IS NOT DISTINCT FROM" ? [] : [left, right],
    );
    return [...of(node.left), ...of(node.right), ...compared, ...requiredBy(node.conditions)];
  }
  const input = of(node.input);
  switch (node.type) {
    case "extend":
      return node.definition.isNotNull?.(input) ? [...input, node.column] : input;
    case "rename":
      return input.map((column) => node.renamed.get(column) ?? column);
    case "filter":
      return [...input, ...requiredBy(node.conditions)];
    case "expand":
      return node.window === undefined ? input : [...input, ...node.added];
    case "ordered": {
      const ranks = node.calls.filter(({ ranking }) => ranking !== undefined).map(({ column }) => column);
      return [...input, ...ranks, ...(node.session ? [node.session.start, node.session.end] : [])];
    }
    case "aggregate": {
      const calls = node.calls.filter(
        ({ nulls, value }) =>
          nulls === "never" || (nulls === "if empty" && node.groupBy.length > 0 && value.isNotNull?.(input)),
      );
      return [...input.filter((column) => node.groupBy.includes(column)), ...calls.map(({ column }) => column)];
    }
  }
}

const withAnyArgument = /^(?:COALESCE|GREATEST|LEAST)$/;
const withAllArguments = /^(?:LOWER|UPPER|[BLR]TRIM|LENGTH|ABS|ROUND|CEIL|FLOOR|DATE_TRUNC|EXTRACT|I?LIKE)$/;
const always = /^(?:CONCAT|JSONB?_BUILD_(?:OBJECT|ARRAY)|IS TRUE|IS FALSE)$/;

/** Returns a test of whether the expression is never NULL. `columns` has its parts that are read from a column. */
export function notNullTestOf(root: Expression, columns: ReadonlyMap<Expression, Column>): NotNullTest {
  return (known) => {
    const holds = (node: Expression): boolean => {
      const column = columns.get(node);
      if (column !== undefined) return known.includes(column);
      switch (node.type) {
        case "prefix":
          return holds(node.operand);
        case "infix":
          return ("/%".includes(node.operator) ? isDivisor(node.right) : holds(node.right)) && holds(node.left);
        case "cast":
          return holds(node.value) && (isCastToText(node) || isSafeToCast(node.value));
        case "in":
          return holds(node.value) && node.list.every(holds);
        case "case":
          return [...node.branches.map(({ result }) => result), node.otherwise].every((each) => each && holds(each));
        case "call": {
          const [{ name }, given] = [node.name, node.arguments === "*" ? [] : node.arguments];
          if (withAnyArgument.test(name)) return given.some(holds);
          return always.test(name) || (withAllArguments.test(name) && given.every(holds));
        }
        default:
          return ["boolean", "number", "text", "is null", "is distinct", "array"].includes(node.type);
      }
    };
    /** Only a text can be invalid for a type. */
    const isSafeToCast = (value: Expression): boolean =>
      [...columns].every(
        ([{ at }, { type }]) => type.kind !== "VARCHAR" || at.start < value.at.start || at.end > value.at.end,
      );
    return holds(root);
  };
}

const isDivisor = (node: Expression): boolean => node.type === "number" && Number(node.digits) !== 0;
const isCastToText = ({ to }: Expression & { type: "cast" }): boolean => to.type === "postgresql" && to.name === "text";
