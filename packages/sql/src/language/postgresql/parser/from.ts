/** Parses what follows FROM in standard SQL: tables, subqueries, windows, UNNEST and joins. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { readQualifiedName } from "../../../common/parser/qualified-names.ts";
import type {
  DerivedTable,
  FromItem,
  FunctionTable,
  JoinedTable,
  NamedTable,
  TableAlias,
  WindowTable,
} from "../../../common/parser/query-tree.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { type Identifier, present } from "../../../common/parser/tree.ts";
import { readCastTo } from "./casts.ts";
import { readExpressions, readStandardExpression } from "./expressions.ts";
import { operatorCall, rowItems } from "./nodes.ts";
import { isAtSubquery, readSubquery } from "./query.ts";
import { anySchema, refuseUnsupported, standardReservedWords, takeSchema } from "./words.ts";

export function readFrom(reader: TokenReader): FromItem {
  const { start } = reader.next;
  let left = readJoins(reader);
  while (reader.takeSymbol(",")) {
    reader.countRelation();
    left = { type: "join", kind: "CROSS", left, right: readJoins(reader), at: reader.since(start) };
  }
  return left;
}

function readJoins(reader: TokenReader): FromItem {
  const { start } = reader.next;
  let left = readTable(reader);
  for (;;) {
    refuseUnsupported(reader, ["TABLESAMPLE", "FOR SYSTEM_TIME"]);
    const isNatural = reader.takePhrase("NATURAL");
    const kind = takeJoinKind(reader, isNatural);
    if (kind === undefined) return isNatural ? reader.fail() : left;
    reader.countRelation();
    const sides =
      kind === "CROSS" || isNatural
        ? { right: readTable(reader), ...(isNatural && { using: "natural" as const }) }
        : { right: readJoins(reader), ...readJoinCondition(reader) };
    left = { type: "join", kind, left, ...sides, at: reader.since(start) };
  }
}

function takeJoinKind(reader: TokenReader, isNatural: boolean): JoinedTable["kind"] | undefined {
  if (reader.takeWord("JOIN") || reader.takeWord("INNER", "JOIN")) return "INNER";
  return !isNatural && reader.takeWord("CROSS", "JOIN") ? "CROSS" : takeOuterJoin(reader);
}

export function takeOuterJoin(reader: TokenReader): "LEFT" | "RIGHT" | "FULL" | undefined {
  const kind = (["LEFT", "RIGHT", "FULL"] as const).find((word) => reader.takeWord(word));
  if (kind !== undefined && !reader.takeWord("OUTER", "JOIN")) reader.expectWord("JOIN");
  return kind;
}

function readJoinCondition(reader: TokenReader): Pick<JoinedTable, "on" | "using"> {
  if (reader.wordAhead(0) === "WITHIN")
    reader.refuse(
      "WITHIN is not supported in standard SQL. Compare the times in ON: b.ts BETWEEN a.ts AND a.ts + INTERVAL '1' HOUR",
    );
  if (reader.takeWord("ON")) return { on: readStandardExpression(reader) };
  reader.expectWord("USING");
  return { using: reader.isSymbol("(") ? readColumnNames(reader) : reader.fail() };
}

function readTable(reader: TokenReader): FromItem {
  const { start } = reader.next;
  if (reader.takePhrase("LATERAL") && reader.isSymbol("(")) {
    if (reader.dialect.hasLateralSubqueries) return { ...(readSource(reader) as DerivedTable), isLateral: true };
    reader.advance();
    reader.refuse(
      "a LATERAL subquery is not supported. Join with one that has GROUP BY, DISTINCT ON or row_number",
      start,
    );
  }
  if (reader.isSymbol("(") && !isAtSubquery(reader))
    return reader.nested(() => reader.inParentheses(() => readJoins(reader)));
  if (isAtOnly(reader) && reader.advance()) {
    const table =
      reader.symbolAhead(0) === "(" ? reader.inParentheses(() => readTableName(reader)) : readTableName(reader);
    return { type: "named", ...table, isOnly: true, ...takeTableAlias(reader), at: reader.since(start) };
  }
  if (reader.symbolAhead(3) === "(") takeSchema(reader);
  if (reader.next.kind !== "word" || reader.symbolAhead(1) !== "(") return readSource(reader);
  const { name } = reader.readName();
  reader.advance();
  if (name === "TUMBLE" || name === "HOP" || name === "SESSION") return readWindowTable(reader, name, start);
  if (name === "TABLE") reader.refuse("TABLE(…) is not supported. Write FROM TUMBLE(source, time, size)", start);
  const given = reader.dialect.hasFunctionsInFrom && reader.symbolAhead(0) === ")" ? [] : readExpressions(reader);
  reader.expectSymbol(")");
  if (reader.dialect.hasFunctionsInFrom && /^JSONB?_TO_RECORD(?:SET)?$/.test(name))
    return readRecordTable(reader, name, given, start);
  const call = operatorCall(name, given, reader.since(start));
  const hasOrdinality = reader.dialect.hasFunctionsInFrom && reader.takePhrase("WITH ORDINALITY");
  refuseUnsupported(reader, ["WITH ORDINALITY"]);
  return {
    type: "function",
    call,
    ...(hasOrdinality && { hasOrdinality }),
    ...takeTableAlias(reader),
    at: reader.since(start),
  };
}

/** `[AS] [alias] (column type, …)`. The function gets the name and a NULL of each column. */
function readRecordTable(
  reader: TokenReader,
  name: string,
  given: readonly Expression[],
  start: number,
): FunctionTable {
  const at = reader.since(start);
  const alias = reader.symbolAhead(1) === "(" && reader.takePhrase("AS") ? undefined : reader.takeAlias();
  const readColumn = (): { readonly label: Identifier; readonly values: Expression[] } => {
    const label = reader.readLabel();
    const typed = readCastTo(reader, { type: "null", at: label.at }, label.at.start);
    return { label, values: [{ type: "text", value: label.written ?? label.name, at: label.at }, typed] };
  };
  const columns = reader.isSymbol("(") ? reader.inParentheses(() => reader.list(readColumn)) : [];
  return {
    type: "function",
    call: operatorCall(name, [...given, ...columns.flatMap(({ values }) => values)], at),
    alias: { name: alias ?? { name, at }, columns: columns.map(({ label }) => label) },
    at: reader.since(start),
  };
}

function readSource(reader: TokenReader): NamedTable | DerivedTable {
  const { start } = reader.next;
  if (reader.isSymbol("("))
    return { type: "derived", query: readSubquery(reader), ...takeTableAlias(reader), at: reader.since(start) };
  const table = readTableName(reader);
  // It says what is the default: with the tables that inherit from it.
  if (reader.dialect.hasSchemas && reader.symbolAhead(0) === "*") reader.advance();
  return { type: "named", ...table, ...takeTableAlias(reader), at: reader.since(start) };
}

/** A table can be named `only`, since the word is not reserved here. */
function isAtOnly(reader: TokenReader): boolean {
  if (!reader.dialect.hasSchemas || reader.wordAhead(0) !== "ONLY") return false;
  const { kind, value } = reader.peek(1);
  return kind === "word" ? !standardReservedWords.has(value) : kind === "quoted name" || reader.symbolAhead(1) === "(";
}

function readTableName(reader: TokenReader): Pick<NamedTable, "name" | "schema"> {
  const { start } = reader.next;
  const schema = reader.next.value.toLowerCase();
  const hasSchema = takeSchema(reader, anySchema);
  const name = hasSchema ? reader.readLabel() : readQualifiedName(reader);
  if (reader.symbolAhead(0) === "." && reader.advance())
    reader.refuse(
      reader.dialect.hasSchemas
        ? "the name of a database is not supported. Write only schema.table"
        : "a schema is not supported. Write only the name of the stream, table or view",
      start,
    );
  return { name, ...(hasSchema && { schema }) };
}

function readWindowTable(reader: TokenReader, kind: WindowTable["kind"], start: number): WindowTable {
  if (reader.peek(1).kind !== "symbol") reader.takePhrase("TABLE");
  const source = readSource(reader);
  const partitionBy =
    kind === "SESSION" && reader.takeWord("PARTITION", "BY") ? rowItems(readStandardExpression(reader)) : [];
  reader.expectSymbol(",");
  if (reader.symbolAhead(1) === "(") reader.takePhrase("DESCRIPTOR");
  const time = readStandardExpression(reader);
  reader.expectSymbol(",");
  const given = readExpressions(reader);
  reader.expectSymbol(")");
  return {
    type: "window",
    kind,
    source,
    partitionBy,
    time,
    arguments: given,
    ...takeTableAlias(reader),
    at: reader.since(start),
  };
}

function takeTableAlias(reader: TokenReader): { readonly alias?: TableAlias } {
  const name = ["PARTITION", "QUALIFY"].includes(reader.wordAhead(0)) ? undefined : reader.takeAlias();
  return present("alias", name && { name, columns: readColumnNames(reader) });
}

/** `[(name, …)]`. */
export function readColumnNames(reader: TokenReader): Identifier[] {
  return reader.isSymbol("(") ? reader.inParentheses(() => reader.list(() => reader.readLabel())) : [];
}
