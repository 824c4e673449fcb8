/**
 * SELECT, alone or after AS and INSERT INTO:
 *
 *     SELECT item, … FROM source [JOIN …] [WINDOW …] [WHERE …] [PARTITION BY …] [GROUP BY …] [HAVING …]
 *     [ORDER BY …] [EMIT CHANGES | FINAL] [LIMIT number]
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { readExpression, takeCondition } from "../../../common/parser/expressions.ts";
import { printIdentifier } from "../../../common/parser/names.ts";
import { isAtLambda } from "../../../common/parser/operands.ts";
import { memberAccessPrecedence, precedenceOf } from "../../../common/parser/operators.ts";
import { printExpression, printExpressions } from "../../../common/parser/print-expression.ts";
import type { Reading, TokenReader } from "../../../common/parser/token-reader.ts";
import { type Identifier, present, type SyntaxNode } from "../../../common/parser/tree.ts";
import { printWindow, tryReadWindow, type WindowClause } from "../../../common/parser/windows.ts";
import { standardGrammar } from "../../postgresql/parser/expressions.ts";
import { refuseUnsupported } from "../../postgresql/parser/words.ts";
import {
  type AliasedSource,
  type JoinClause,
  printAliasedSource,
  printJoin,
  readAliasedSource,
  readJoins,
} from "./joins.ts";

export interface SelectStatement extends SyntaxNode {
  readonly type: "select";
  readonly items: readonly SelectItem[];
  readonly from: AliasedSource;
  readonly joins: readonly JoinClause[];
  readonly window?: WindowClause;
  readonly where?: Expression;
  readonly partitionBy: readonly Expression[];
  readonly groupBy: readonly Expression[];
  readonly having?: Expression;
  readonly orderBy: readonly OrderByItem[];
  readonly emit?: "CHANGES" | "FINAL";
  readonly limit?: string;
  /** Set if it has PostgreSQL's expressions, which cannot be printed. */
  readonly queryText?: string;
}

export const hasStandardExpressions = ({ queryText }: SelectStatement): boolean => queryText !== undefined;

export type SelectItem = SelectExpressionItem | AllColumnsItem | AllStructFieldsItem;

export interface SelectExpressionItem extends SyntaxNode {
  readonly type: "value";
  readonly value: Expression;
  readonly alias?: Identifier;
}

/** `*` or `source.*`. */
export interface AllColumnsItem extends SyntaxNode {
  readonly type: "all columns";
  readonly source?: Identifier;
}

/** `struct->*`. */
export interface AllStructFieldsItem extends SyntaxNode {
  readonly type: "all fields";
  readonly of: Expression;
}

export interface OrderByItem extends SyntaxNode {
  readonly by: Expression;
  readonly isDescending: boolean;
}

/** All expressions in the statement, clause by clause. */
export function expressionsOfSelect(select: SelectStatement): Expression[] {
  const { items, joins, where, partitionBy, groupBy, having, orderBy } = select;
  return [
    ...items.flatMap((item) => (item.type === "value" ? [item.value] : item.type === "all fields" ? [item.of] : [])),
    ...joins.map(({ on }) => on),
    ...[where, having].filter((condition) => condition !== undefined),
    ...partitionBy,
    ...groupBy,
    ...orderBy.map(({ by }) => by),
  ];
}

export function readSelect(reader: TokenReader): SelectStatement {
  const { start } = reader.next;
  reader.expectWord("SELECT");
  if (reader.grammar !== undefined) refuseUnsupported(reader, ["DISTINCT"], " in the query of a stream");
  const items = reader.list(() => readItem(reader));
  reader.expectWord("FROM");
  return {
    type: "select",
    items,
    from: readAliasedSource(reader),
    joins: readJoins(reader),
    ...present("window", tryReadWindow(reader)),
    ...present("where", takeCondition(reader, "WHERE")),
    partitionBy: reader.takeWord("PARTITION", "BY") ? readGrouping(reader) : [],
    groupBy: reader.takeWord("GROUP", "BY") ? readGrouping(reader) : [],
    ...present("having", takeCondition(reader, "HAVING")),
    orderBy: reader.takeWord("ORDER", "BY") ? reader.list(() => readOrder(reader)) : [],
    ...present("emit", takeEmit(reader)),
    ...present("limit", tryReadLimit(reader)),
    at: reader.since(start),
  };
}

/** Reads ksqlDB's clauses with PostgreSQL's expressions, up to the end of the statement. */
export const standardStreamQuery: Reading<SelectStatement> = {
  grammar: { ...standardGrammar, reservedWords: new Set([...standardGrammar.reservedWords, "PARTITION"]) },
  read(reader) {
    const [select, queryText] = reader.withText(() => readSelect(reader));
    return reader.next.kind === "end" || reader.isSymbol(";") ? { ...select, queryText } : reader.fail();
  },
};

function readItem(reader: TokenReader): SelectItem {
  const { start } = reader.next;
  if (reader.takeSymbol("*")) return { type: "all columns", at: reader.since(start) };
  if (reader.symbolAhead(1) === "." && reader.symbolAhead(2) === "*") {
    const source = reader.readName();
    reader.expectSymbol(".");
    reader.expectSymbol("*");
    return { type: "all columns", source, at: reader.since(start) };
  }
  const value = readExpression(reader);
  if (reader.symbolAhead(0) === "->") {
    if (precedenceOf(value) < memberAccessPrecedence)
      reader.refuse("->* must follow a column or a struct; put other expressions in parentheses");
    reader.advance();
    reader.expectSymbol("*");
    return { type: "all fields", of: value, at: reader.since(start) };
  }
  return { type: "value", value, ...present("alias", reader.takeAlias()), at: reader.since(start) };
}

/** `a, b`, or the same in parentheses. */
function readGrouping(reader: TokenReader): Expression[] {
  const readList = () => reader.list(() => readExpression(reader));
  return isListInParentheses(reader) && !isAtLambda(reader) ? reader.inParentheses(readList) : readList();
}

/** Whether the next parenthesis encloses a list: `(a + b) * c` and `(f(a, b))` have no commas of their own. */
function isListInParentheses(reader: TokenReader): boolean {
  let depth = 0;
  for (let ahead = 0; reader.peek(ahead).kind !== "end"; ahead++) {
    const symbol = reader.symbolAhead(ahead);
    if (symbol === "(" || symbol === "[") depth++;
    if (symbol === ")" || symbol === "]") depth--;
    if (depth === 0) return false;
    if (depth === 1 && symbol === ",") return true;
  }
  return false;
}

function readOrder(reader: TokenReader): OrderByItem {
  const by = readExpression(reader);
  const isDescending = !reader.takeWord("ASC") && reader.takeWord("DESC");
  return { by, isDescending, at: reader.since(by.at.start) };
}

export function takeEmit(reader: TokenReader): SelectStatement["emit"] {
  if (!reader.takeWord("EMIT")) return undefined;
  if (reader.takeWord("CHANGES")) return "CHANGES";
  reader.expectWord("FINAL");
  return "FINAL";
}

export function tryReadLimit(reader: TokenReader): string | undefined {
  if (!reader.takeWord("LIMIT")) return undefined;
  const { kind, value } = reader.next;
  if (kind === "number" && !/^\d+$/.test(value)) reader.refuse("LIMIT must be a whole number");
  return reader.takeKind("number") ?? reader.fail();
}

export function printSelect(select: SelectStatement): string {
  if (select.queryText !== undefined) return select.queryText;
  const { window, where, partitionBy, groupBy, having, orderBy, emit, limit } = select;
  return [
    `SELECT ${select.items.map(printItem).join(", ")}`,
    `FROM ${printAliasedSource(select.from)}`,
    ...select.joins.map(printJoin),
    ...(window === undefined ? [] : [printWindow(window)]),
    ...(where === undefined ? [] : [`WHERE ${printExpression(where)}`]),
    ...(partitionBy.length === 0 ? [] : [`PARTITION BY ${printExpressions(partitionBy)}`]),
    ...(groupBy.length === 0 ? [] : [`GROUP BY ${printExpressions(groupBy)}`]),
    ...(having === undefined ? [] : [`HAVING ${printExpression(having)}`]),
    ...(orderBy.length === 0 ? [] : [`ORDER BY ${orderBy.map(printOrder).join(", ")}`]),
    ...(emit === undefined ? [] : [`EMIT ${emit}`]),
    ...(limit === undefined ? [] : [`LIMIT ${limit}`]),
  ].join(" ");
}

function printItem(item: SelectItem): string {
  switch (item.type) {
    case "all columns":
      return item.source === undefined ? "*" : `${printIdentifier(item.source)}.*`;
    case "all fields":
      return `${printExpression(item.of, memberAccessPrecedence)}->*`;
    case "value":
      return `${printExpression(item.value)}${item.alias === undefined ? "" : ` AS ${printIdentifier(item.alias)}`}`;
  }
}

function printOrder({ by, isDescending }: OrderByItem): string {
  return `${printExpression(by)}${isDescending ? " DESC" : ""}`;
}
