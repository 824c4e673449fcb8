/**
 * Finds the `@@`, LIKE and ILIKE in a condition that a search index could serve. Such an index maps *terms* (lexemes
 * for `@@`, trigrams for LIKE) to rows. Each search has a *document*, which is the searched value, and a query, from
 * which the required terms are derived. A branch of an OR without a search contributes its `bounds` for an ordered
 * index.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { replaceSubexpressions } from "../../../common/parser/visit.ts";
import { type DatabaseSettings, searchConfigurationOf, termSettingsOf } from "../../settings/database-settings.ts";
import { directOperandsOf, operandsOf, operatorCall } from "../parser/nodes.ts";
import { anyBounds, type Bounds } from "../relations/bounds.ts";
import type { Scalar } from "../relations/scalar.ts";
import type { Search, SearchCondition } from "../relations/search.ts";
import { documentFormOf, isOpaque, isPlainText } from "../text-search/documents.ts";
import { type TermCondition, type TermKind, termsOfPattern, termsOfQuery } from "../text-search/terms.ts";
import { parseSearchQuery } from "../text-search/tsquery.ts";
import { constantOperand, hasStableCalls } from "./condition-bounds.ts";

type Bind = (node: Expression) => Scalar;

interface Scope {
  readonly bind: Bind;
  readonly database: DatabaseSettings | undefined;
}

/** The subqueries in the condition's operands must have been bound. */
export function searchConditionOf(
  node: Expression,
  bind: Bind,
  boundsOf: (node: Expression) => Bounds,
  database: DatabaseSettings | undefined,
): SearchCondition | undefined {
  if (node.type !== "infix" || (node.operator !== "AND" && node.operator !== "OR"))
    return singleSearchOf(node, { bind, database });
  const operands = operandsOf(node, node.operator);
  const searches = operands.map((operand) => searchConditionOf(operand, bind, boundsOf, database));
  if (!searches.some(Boolean)) return undefined;
  if (node.operator === "AND") return { type: "and", parts: searches.filter((search) => search !== undefined) };
  const parts = operands.flatMap((operand, at): SearchCondition[] => {
    const search = searches[at];
    return search ? [{ type: "and", parts: [search, { type: "bounds", bounds: boundsOf(operand) }] }] : [];
  });
  const others = operands.filter((_, at) => searches[at] === undefined).map(boundsOf);
  if (others.length > 0) parts.push({ type: "bounds", bounds: anyBounds(others) });
  return { type: "or", parts };
}

function singleSearchOf(node: Expression, scope: Scope): Search | undefined {
  const { bind } = scope;
  const [left, right, third] = directOperandsOf(node);
  if (node.type !== "call" || left === undefined || right === undefined) return undefined;
  const { name } = node.name;
  if (name === "@@") return matchOf(left, right, scope);
  if (name !== "LIKE" && name !== "ILIKE") return undefined;
  const escapeSign = third === undefined ? "\\" : third.type === "text" ? third.value : "";
  if (!/^[!-@[-`{-~]$/.test(escapeSign) || !isPlainText(bind(right).type)) return undefined;
  if ([left, right].some((each) => bind(each).type.collation?.isLoose)) return undefined;
  return searchOf("trigrams", left, right, scope, (pattern) => termsOfPattern(pattern, escapeSign));
}

function matchOf(left: Expression, right: Expression, scope: Scope): Search | undefined {
  const { bind } = scope;
  const match = (document: Expression, query: Expression): Search | undefined =>
    searchOf("lexemes", document, query, scope, (text) => termsOfQuery(parseSearchQuery(text)));
  const [one, other] = [bind(left).type, bind(right).type];
  if (isOpaque(one, "tsvector")) return match(left, right);
  if (isOpaque(other, "tsvector")) return match(right, left);
  return isOpaque(other, "tsquery") ? match(operatorCall("TO_TSVECTOR", [left], left.at), right) : undefined;
}

/** Blanks out subqueries. Their values are columns, so the functions that they call do not matter. */
const withoutSubqueries = (node: Expression): Expression =>
  replaceSubexpressions(node, ({ type, at }) => (type === "subquery" ? { type: "text", value: "", at } : undefined));

function searchOf(
  kind: TermKind,
  document: Expression,
  query: Expression,
  { bind, database }: Scope,
  termsOf: (text: string) => TermCondition,
): Search | undefined {
  const value = bind(query);
  const isStable =
    value.inputs.length > 0 ? hasStableCalls(withoutSubqueries(query)) : constantOperand(query, bind) !== undefined;
  if (!isStable) return undefined;
  const form = documentFormOf(document, {
    configuration: searchConfigurationOf(database),
    typeOf: (node) => bind(node).type,
    columnOf: (node) => bind(node).column,
    constantOf: (node) => constantOperand(node, bind),
  });
  return form && { type: "search", kind, ...form, query: value, termsOf, settings: termSettingsOf(database) };
}
