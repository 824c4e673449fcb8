/** Finds the `@@`, LIKE and ILIKE in a condition that a search index could serve. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { operandsOf, operatorCall } from "../parser/nodes.ts";
import type { Scalar } from "../relations/scalar.ts";
import type { Search, SearchCondition } from "../relations/search.ts";
import { documentFormOf, isOpaque, isPlainText } from "../text-search/documents.ts";
import { noRow, type TermCondition, type TermKind, termsOfPattern, termsOfQuery } from "../text-search/terms.ts";
import { parseSearchQuery } from "../text-search/tsquery.ts";
import { constantOperand } from "./condition-bounds.ts";

type Bind = (node: Expression) => Scalar;

/** The subqueries of its operands must have been bound. */
export function searchConditionOf(node: Expression, bind: Bind): SearchCondition | undefined {
  if (node.type === "infix" && (node.operator === "AND" || node.operator === "OR")) {
    const parts: SearchCondition[] = [];
    for (const operand of operandsOf(node, node.operator)) {
      const part = searchConditionOf(operand, bind);
      if (part !== undefined) parts.push(part);
      else if (node.operator === "OR") return undefined;
    }
    return parts.length === 0 ? undefined : { type: node.operator === "OR" ? "or" : "and", parts };
  }
  const [left, right, third] = node.type === "call" && node.arguments !== "*" ? node.arguments : [];
  if (node.type !== "call" || left === undefined || right === undefined) return undefined;
  const { name } = node.name;
  if (name === "@@") return matchOf(left, right, bind);
  if (name !== "LIKE" && name !== "ILIKE") return undefined;
  const escapeSign = third === undefined ? "\\" : third.type === "text" ? third.value : "";
  if (!/^[!-@[-`{-~]$/.test(escapeSign) || !isPlainText(bind(right).type)) return undefined;
  return searchOf("trigrams", left, right, bind, (pattern) => termsOfPattern(pattern, escapeSign));
}

function matchOf(left: Expression, right: Expression, bind: Bind): Search | undefined {
  const match = (document: Expression, query: Expression): Search | undefined =>
    searchOf("lexemes", document, query, bind, (text) => termsOfQuery(parseSearchQuery(text).query));
  const [one, other] = [bind(left).type, bind(right).type];
  if (isOpaque(one, "tsvector")) return match(left, right);
  if (isOpaque(other, "tsvector")) return match(right, left);
  return isOpaque(other, "tsquery") ? match(operatorCall("TO_TSVECTOR", [left], left.at), right) : undefined;
}

function searchOf(
  kind: TermKind,
  document: Expression,
  query: Expression,
  bind: Bind,
  termsOf: (text: string) => TermCondition,
): Search | undefined {
  const value = constantOperand(query, bind);
  const form =
    value &&
    documentFormOf(document, {
      typeOf: (node) => bind(node).type,
      columnOf: (node) => bind(node).column,
      constantOf: (node) => constantOperand(node, bind),
    });
  if (value === undefined || form === undefined) return undefined;
  const terms = (): TermCondition => {
    const text = value.evaluate([]);
    return text === null ? noRow : termsOf(text as string);
  };
  return { type: "search", kind, ...form, terms, isLiteral: value.isLiteral === true };
}
