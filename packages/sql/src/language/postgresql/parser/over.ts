/** Parses ORDER BY, OVER and WINDOW. */
import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { FrameBound, OverClause, QuerySelect, SortItem } from "../../../common/parser/query-tree.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { present } from "../../../common/parser/tree.ts";
import { replaceSubexpressions, visitExpression } from "../../../common/parser/visit.ts";
import { precedences, readExpressions, readStandardExpression } from "./expressions.ts";
import { refuseUnsupported } from "./words.ts";

type Windows = QuerySelect["windows"];

export function readOrderBy(reader: TokenReader): SortItem[] {
  if (!reader.takeWord("ORDER", "BY")) return [];
  return reader.list(() => {
    const value = readStandardExpression(reader);
    const isDescending = !reader.takeWord("ASC") && reader.takeWord("DESC");
    const areNullsFirst = reader.takeWord("NULLS")
      ? !reader.takeWord("LAST") && (reader.takeWord("FIRST") || reader.fail())
      : isDescending;
    return { value, isDescending, areNullsFirst, at: reader.since(value.at.start) };
  });
}

/** Parses what follows OVER. */
export function readOver(reader: TokenReader): OverClause {
  const { start } = reader.next;
  if (!reader.takeSymbol("("))
    return { base: reader.readName(), partitionBy: [], orderBy: [], at: reader.since(start) };
  const clauses = ["PARTITION", "ORDER", "ROWS", "RANGE", "GROUPS"];
  const hasBase = !clauses.includes(reader.wordAhead(0)) && reader.isName();
  const over = {
    ...(hasBase && { base: reader.readName(undefined, new Set(clauses)) }),
    partitionBy: reader.takeWord("PARTITION", "BY") ? readExpressions(reader) : [],
    orderBy: readOrderBy(reader),
    ...present("frame", takeFrame(reader)),
  };
  reader.expectSymbol(")");
  return { ...over, at: reader.since(start) };
}

function takeFrame(reader: TokenReader): OverClause["frame"] {
  const offset = reader.next.start;
  refuseUnsupported(reader, ["GROUPS"]);
  const unit = (["ROWS", "RANGE"] as const).find((word) => reader.takeWord(word));
  if (unit === undefined) return undefined;
  const hasEnd = reader.takeWord("BETWEEN");
  const start = readBound(reader, "PRECEDING");
  if (hasEnd) reader.expectWord("AND");
  const end: FrameBound = hasEnd ? readBound(reader, "FOLLOWING") : { kind: "current" };
  const order = ["preceding", "current", "following"];
  if (end.kind !== "unbounded" && order.indexOf(end.kind) < order.indexOf(start.kind))
    reader.refuse("this frame ends before it starts", offset);
  if (!reader.takePhrase("EXCLUDE NO OTHERS")) refuseUnsupported(reader, ["EXCLUDE"]);
  return { unit, start, end };
}

function readBound(reader: TokenReader, unboundedSide: string): FrameBound {
  if (reader.takeWord("UNBOUNDED", unboundedSide)) return { kind: "unbounded" };
  if (reader.takeWord("CURRENT", "ROW")) return { kind: "current" };
  const distance = readStandardExpression(reader, precedences.other);
  if (reader.takeWord("PRECEDING")) return { kind: "preceding", distance };
  reader.expectWord("FOLLOWING");
  return { kind: "following", distance };
}

/** `[WINDOW name AS (…), …]`. */
export function takeWindowDefinitions(reader: TokenReader): Windows {
  if (!reader.isWord("WINDOW")) return undefined;
  if (reader.wordAhead(2) !== "AS")
    reader.refuse(
      "ksqlDB's WINDOW is not supported in standard SQL. Use FROM TUMBLE(source, time, INTERVAL '1' MINUTE), HOP or SESSION",
    );
  reader.advance();
  const windows = new Map<string, OverClause>();
  reader.list(() => {
    const { name, at } = reader.readName();
    if (windows.has(name)) reader.refuse(`the window ${name} is defined twice`, at.start);
    reader.expectWord("AS");
    const over = readOver(reader);
    // Each use copies the definition, so nested ones would grow exponentially.
    visitExpression({ type: "call", name: { name, at }, arguments: [], over, at }, (part) =>
      part.type === "subquery" ? reader.refuse("a subquery is not supported in WINDOW", part.at.start) : true,
    );
    windows.set(name, withBase(reader, over, windows));
  });
  return windows;
}

/** Replaces the names of windows by their definitions. */
export function withNamedWindows(reader: TokenReader, value: Expression, windows: Windows): Expression {
  return replaceSubexpressions(value, (part) =>
    part.type === "call" && part.over !== undefined
      ? { ...part, over: withBase(reader, part.over, windows) }
      : undefined,
  );
}

function withBase(reader: TokenReader, { base, ...own }: OverClause, windows: Windows): OverClause {
  if (base === undefined) return own;
  const named = windows?.get(base.name) ?? reader.refuse(`the window ${base.name} does not exist`, base.at.start);
  if (own.partitionBy.length > 0 || (own.orderBy.length > 0 && named.orderBy.length > 0) || (own.frame && named.frame))
    reader.refuse(`the clauses of the window ${base.name} cannot be replaced`, base.at.start);
  return { ...named, ...own, partitionBy: named.partitionBy, orderBy: [...named.orderBy, ...own.orderBy] };
}
