/** Parses a query in standard SQL: WITH, set operations, SELECT, VALUES, ORDER BY and LIMIT. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { takeCondition } from "../../../common/parser/expressions.ts";
import type { CommonTable, Query, QueryBody, QueryItem, QuerySelect } from "../../../common/parser/query-tree.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { present } from "../../../common/parser/tree.ts";
import { readExpressions, readStandardExpression } from "./expressions.ts";
import { readColumnNames, readFrom } from "./from.ts";
import { readGroupBy } from "./group-by.ts";
import { readOrderBy, takeWindowDefinitions, withNamedWindows } from "./over.ts";
import { resolveQualifiedColumns } from "./qualified-columns.ts";
import { isAtQualifiedStar, readColumnSource, refuseUnsupported, takeSchema } from "./words.ts";

export function readQuery(reader: TokenReader, { allowsLock = false }: { readonly allowsLock?: boolean } = {}): Query {
  return reader.nested(() => {
    const { start } = reader.next;
    const tables = readCommonTables(reader);
    const body = readSetOperations(reader, ["UNION", "EXCEPT"], () =>
      readSetOperations(reader, ["INTERSECT"], () => readBody(reader)),
    );
    const windows = body.type === "select" ? body.windows : undefined;
    const orderBy = readOrderBy(reader).map((item) => ({
      ...item,
      value: withNamedWindows(reader, item.value, windows),
    }));
    const limits = readLimits(reader);
    refuseUnsupported(reader, ["FOR SHARE", "FOR KEY SHARE"]);
    if (!allowsLock) refuseUnsupported(reader, ["FOR UPDATE", "FOR NO KEY UPDATE"], " here");
    return resolveQualifiedColumns({ type: "query", with: tables, body, orderBy, ...limits, at: reader.since(start) });
  });
}

export function readLimits(reader: TokenReader): Pick<Query, "limit" | "offset"> {
  const earlyOffset = takeOffset(reader);
  return { ...present("limit", takeLimit(reader)), ...present("offset", earlyOffset ?? takeOffset(reader)) };
}

export function readSubquery(reader: TokenReader): Query {
  reader.countRelation();
  return reader.inParentheses(() => readQuery(reader));
}

const wordsAfterBody = ["UNION", "INTERSECT", "EXCEPT", "ORDER", "LIMIT", "OFFSET", "FETCH"];

/** Whether the next parenthesis encloses a query: `((SELECT 1) UNION …)` does, and `((SELECT 1) + 1)` does not. */
export function isAtSubquery(reader: TokenReader): boolean {
  let open = 0;
  while (reader.symbolAhead(open) === "(") open++;
  const word = reader.wordAhead(open);
  if (word !== "SELECT" && word !== "WITH" && (word !== "VALUES" || reader.symbolAhead(open + 1) !== "(")) return false;
  for (let ahead = open, depth = open; open > 1 && reader.peek(ahead).kind !== "end"; ahead++) {
    const symbol = reader.symbolAhead(ahead);
    if (symbol === "(") depth++;
    if (symbol !== ")" || --depth >= open) continue;
    if (reader.symbolAhead(ahead + 1) !== ")" && !wordsAfterBody.includes(reader.wordAhead(ahead + 1))) return false;
    open--;
  }
  return open > 0;
}

export function readCommonTables(reader: TokenReader): CommonTable[] {
  refuseUnsupported(reader, ["WITH RECURSIVE"]);
  return reader.takeWord("WITH") ? reader.list(() => readCommonTable(reader)) : [];
}

function readCommonTable(reader: TokenReader): CommonTable {
  const alias = { name: reader.readName(), columns: readColumnNames(reader) };
  reader.expectWord("AS");
  if (!reader.takePhrase("MATERIALIZED")) reader.takePhrase("NOT MATERIALIZED");
  return { alias, query: readSubquery(reader), at: reader.since(alias.name.at.start) };
}

function readSetOperations(
  reader: TokenReader,
  operators: readonly ("UNION" | "INTERSECT" | "EXCEPT")[],
  readOperand: () => QueryBody,
): QueryBody {
  const { start } = reader.next;
  let left = readOperand();
  for (;;) {
    const operator = operators.find((word) => reader.takeWord(word));
    if (operator === undefined) return left;
    reader.countRelation();
    const isAll = !reader.takeWord("DISTINCT") && reader.takeWord("ALL");
    left = { type: "set operation", operator, isAll, left, right: readOperand(), at: reader.since(start) };
  }
}

function readBody(reader: TokenReader): QueryBody {
  const { start } = reader.next;
  if (reader.takeWord("SELECT")) return readSelect(reader, start);
  if (reader.dialect.hasRowWrites) refuseUnsupported(reader, ["INSERT", "UPDATE", "DELETE"], " inside a query");
  if (!reader.takeWord("VALUES")) return readSubquery(reader);
  const rows = reader.longList(readRow);
  return { type: "values", rows, at: reader.since(start) };
}

function readSelect(reader: TokenReader, start: number): QuerySelect {
  // `EXISTS (SELECT FROM …)` needs no columns.
  const hasNoItems =
    reader.dialect.hasSubqueryExpressions && reader.wordAhead(-3) === "EXISTS" && reader.wordAhead(0) === "FROM";
  const at = reader.since(start);
  const distinct = takeDistinct(reader);
  const items: QueryItem[] = hasNoItems
    ? [{ type: "value", value: { type: "text", value: "", at }, at }]
    : reader.list(() => readItem(reader));
  refuseUnsupported(reader, ["INTO"]);
  const clauses = {
    ...present("from", reader.takeWord("FROM") ? readFrom(reader) : undefined),
    ...present("where", takeCondition(reader, "WHERE")),
    ...readGroupBy(reader),
    ...present("having", takeCondition(reader, "HAVING")),
    ...present("windows", takeWindowDefinitions(reader)),
  };
  if (reader.wordAhead(0) === "PARTITION") reader.refuse("PARTITION BY is not supported in standard SQL");
  refuseUnsupported(reader, ["QUALIFY"]);
  const resolve = (value: Expression): Expression => withNamedWindows(reader, value, clauses.windows);
  return {
    type: "select",
    ...present("distinct", distinct === "rows" ? distinct : distinct?.map(resolve)),
    items: items.map((item) => (item.type === "all" ? item : { ...item, value: resolve(item.value) })),
    ...clauses,
    at: reader.since(start),
  };
}

function takeDistinct(reader: TokenReader): QuerySelect["distinct"] {
  if (reader.takePhrase("ALL") || !reader.takeWord("DISTINCT")) return undefined;
  return reader.takeWord("ON") ? reader.inParentheses(() => readExpressions(reader)) : "rows";
}

export function readItem(reader: TokenReader): QueryItem {
  const { start } = reader.next;
  const hasSchema = isAtQualifiedStar(reader) && takeSchema(reader);
  const hasSource = isAtQualifiedStar(reader) || (reader.symbolAhead(1) === "." && reader.symbolAhead(2) === "*");
  const source = hasSource ? readColumnSource(reader, hasSchema) : undefined;
  if (reader.takeSymbol("*")) return { type: "all", ...present("source", source), at: reader.since(start) };
  const value = readStandardExpression(reader);
  return { type: "value", value, ...present("alias", reader.takeAlias()), at: reader.since(start) };
}

function takeOffset(reader: TokenReader): number | Expression | undefined {
  if (!reader.takeWord("OFFSET")) return undefined;
  const count = readCount(reader, "OFFSET");
  if (!reader.takeWord("ROWS")) reader.takeWord("ROW");
  return count;
}

function takeLimit(reader: TokenReader): number | Expression | undefined {
  if (reader.takeWord("LIMIT"))
    return reader.takePhrase("ALL") || reader.takePhrase("NULL") ? undefined : readCount(reader, "LIMIT");
  if (!reader.takePhrase("FETCH")) return undefined;
  if (!reader.takeWord("NEXT")) reader.expectWord("FIRST");
  const count = reader.next.kind === "word" ? 1 : readCount(reader, "FETCH");
  if (!reader.takeWord("ROW")) reader.expectWord("ROWS");
  refuseUnsupported(reader, ["WITH TIES"]);
  reader.expectWord("ONLY");
  return count;
}

function readCount(reader: TokenReader, clause: string): number | Expression {
  const { kind, value } = reader.next;
  if (reader.dialect.hasLimitExpressions && (kind !== "number" || /[^;)]/.test(reader.symbolAhead(1) ?? "")))
    return readStandardExpression(reader);
  if (kind !== "number" || !/^\d+$/.test(value)) reader.refuse(`${clause} must be a whole number`);
  reader.advance();
  return Math.min(Number(value), Number.MAX_SAFE_INTEGER);
}

function readRow(reader: TokenReader): Expression[] {
  return reader.inParentheses(() => readExpressions(reader));
}
