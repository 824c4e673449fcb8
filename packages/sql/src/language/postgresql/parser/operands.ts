/** The operands that standard SQL adds or changes: subqueries, rows, and calls with their keywords and clauses. */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { readTextLiteral } from "../../../common/parser/names.ts";
import { isAtLambda, readOperand } from "../../../common/parser/operands.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { readCastTo, tryReadTypedLiteral } from "./casts.ts";
import { precedences, readExpressions, readStandardExpression } from "./expressions.ts";
import { operatorCall, wholeRowName } from "./nodes.ts";
import { readOrderBy, readOver } from "./over.ts";
import { isAtSubquery, readSubquery } from "./query.ts";
import { anySchema, readColumnSource, refuseUnsupported, takeSchema } from "./words.ts";

const callsWithoutParentheses = ["CURRENT_DATE", "CURRENT_TIME", "CURRENT_TIMESTAMP", "LOCALTIME", "LOCALTIMESTAMP"];

const sessionCalls = ["CURRENT_CATALOG", "CURRENT_ROLE", "CURRENT_SCHEMA", "CURRENT_USER", "SESSION_USER"];

export function readStandardOperand(reader: TokenReader): Expression {
  const hasSchema = (reader.symbolAhead(3) === "." || reader.symbolAhead(3) === "(") && takeSchema(reader, anySchema);
  const { start, end } = reader.next;
  const word = reader.wordAhead(0);
  if (reader.symbolAhead(0) === "(" && !isAtLambda(reader)) return readParenthesised(reader);
  if (reader.symbolAhead(0)?.startsWith("$")) return readParameter(reader);
  if (word === "E" && reader.peek(1).kind === "text" && reader.peek(1).start === end) return readEscapedText(reader);
  if (word === "N" && reader.peek(1).kind === "text" && reader.peek(1).start === end) return readNationalText(reader);
  if (!reader.isName("a value") && word !== "LEFT" && word !== "RIGHT") return readOperand(reader);
  if (reader.symbolAhead(1) === "(" && word !== "MAP" && word !== "STRUCT") return readCall(reader);
  if (callsWithoutParentheses.includes(word) || (reader.dialect.hasExtendedFunctions && sessionCalls.includes(word)))
    return { type: "call", name: reader.readName(), arguments: [], at: { start, end } };
  if (reader.symbolAhead(1) !== ".") return tryReadTypedLiteral(reader) ?? readOperand(reader);
  const source = readColumnSource(reader, hasSchema);
  if (reader.symbolAhead(0) === "*" && reader.advance()) {
    if (!reader.dialect.hasWholeRowReferences)
      reader.refuse("a whole row is not supported as a value. Name one of its columns", start);
    return { type: "column", source, name: { name: wholeRowName, at: source.at }, at: reader.since(start) };
  }
  return { type: "column", source, name: reader.readLabel(), at: reader.since(start) };
}

/** PostgreSQL's protocol counts them in 16 bits. */
const parametersMax = 65_535;

function readParameter(reader: TokenReader): Expression {
  const { value, start, end } = reader.next;
  const number = Number(value.slice(1));
  if (number < 1 || number > parametersMax) reader.refuse(`a parameter has a number from 1 to ${parametersMax}`);
  reader.advance();
  return operatorCall(`$${number}`, [], { start, end });
}

/** `N'…'` is a `char` in PostgreSQL, whose spaces at the end do not count. */
function readNationalText(reader: TokenReader): Expression {
  const { start } = reader.next;
  reader.advance();
  const { value } = readTextLiteral(reader);
  return { type: "text", value: value.replace(/(?<! ) +$/, ""), at: reader.since(start) };
}

function readParenthesised(reader: TokenReader): Expression {
  const { start } = reader.next;
  if (isAtSubquery(reader))
    return { type: "subquery", kind: "scalar", values: [], query: readSubquery(reader), at: reader.since(start) };
  const items = reader.inParentheses(() => readExpressions(reader));
  return (items.length === 1 && items[0]) || operatorCall("ROW", items, reader.since(start));
}

const escapes: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };

/** `E'a\tb'`. */
function readEscapedText(reader: TokenReader): Expression {
  reader.advance();
  const text = readTextLiteral(reader);
  const value = text.value.replaceAll(/\\(u[\da-fA-F]{4}|.?)/gs, (written, code: string) => {
    if (/^['\dxuU]?$/.test(code)) reader.refuse(`the escape ${written} is not supported. Use \\uXXXX`, text.at.start);
    return code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? code);
  });
  return { ...text, value };
}

/** `CURRENT_TIMESTAMP(3)` has that many decimal places. */
const roundedClockTypes = new Map([
  ["CURRENT_TIMESTAMP", "timestamptz"],
  ["LOCALTIMESTAMP", "timestamp"],
]);

function readCall(reader: TokenReader): Expression {
  const word = reader.wordAhead(0);
  const label = reader.readLabel();
  const name =
    reader.dialect.hasExtendedFunctions && label.name === "UUID_GENERATE_V4"
      ? { ...label, name: "GEN_RANDOM_UUID" }
      : label;
  const { start } = name.at;
  const clockType = reader.dialect.hasExtendedFunctions ? roundedClockTypes.get(word) : undefined;
  if (clockType !== undefined) {
    const modifiers = [reader.inParentheses(() => reader.takeKind("number") ?? reader.fail())];
    const at = reader.since(start);
    return {
      type: "cast",
      value: { type: "call", name, arguments: [], at },
      to: { type: "postgresql", name: clockType, modifiers, at },
      at,
    };
  }
  if (word === "EXISTS")
    return { type: "subquery", kind: "exists", values: [], query: readSubquery(reader), at: reader.since(start) };
  if (word === "CAST") return { ...reader.inParentheses(() => readCast(reader, start)), at: reader.since(start) };
  if (word === "ARRAY" && reader.dialect.hasSubqueryExpressions)
    return { type: "subquery", kind: "array", values: [], query: readSubquery(reader), at: reader.since(start) };
  if (word === "ARRAY" && readSubquery(reader)) reader.refuse("ARRAY(SELECT …) is not supported. Use array_agg", start);
  const inside = reader.inParentheses(() => (argumentReaders.get(word) ?? readArguments)(reader, name));
  refuseUnsupported(reader, ["IGNORE NULLS"]);
  return {
    type: "call",
    name,
    ...inside,
    ...(reader.takePhrase("WITHIN GROUP") && {
      withinGroup: reader.inParentheses(() => (reader.isWord("ORDER") ? readOrderBy(reader) : reader.fail())),
    }),
    ...(reader.takeWord("FILTER") && {
      filter: reader.inParentheses(() => readAfter(reader, "WHERE") ?? reader.fail()),
    }),
    ...(reader.takeWord("OVER") && { over: readOver(reader) }),
    at: reader.since(start),
  };
}

function readCast(reader: TokenReader, start: number): Expression {
  const value = readStandardExpression(reader);
  reader.expectWord("AS");
  return readCastTo(reader, value, start);
}

function readAfter(reader: TokenReader, word: string): Expression | undefined {
  return reader.takeWord(word) ? readStandardExpression(reader) : undefined;
}

type Arguments = Pick<FunctionCall, "arguments" | "isDistinct" | "orderBy"> & { readonly name?: Identifier };

/** Any other function reads `name => value` as ksqlDB's lambda. */
const parameterNames: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    MAKE_INTERVAL: "YEARS MONTHS WEEKS DAYS HOURS MINS SECS",
    MAKE_DATE: "YEAR MONTH DAY",
    MAKE_TIME: "HOUR MIN SEC",
    MAKE_TIMESTAMP: "YEAR MONTH MDAY HOUR MIN SEC",
  }).map(([name, list]) => [name, list.split(" ")]),
);

/** Puts `name => value` at its position. Only make_interval has defaults. */
function readNamedArguments(
  reader: TokenReader,
  { name, written, at }: Identifier,
  names: readonly string[],
): Expression[] {
  const given: (Expression | undefined)[] = [];
  let hasNames = false;
  reader.list(() => {
    const label = ["=>", ":="].includes(reader.symbolAhead(1) ?? "") ? reader.readLabel() : undefined;
    if (label !== undefined) hasNames = reader.advance();
    else if (hasNames) reader.refuse("an argument after a named one needs a name too");
    const index = label === undefined ? given.length : names.indexOf(label.name);
    if (index === -1)
      reader.refuse(`${written} has no parameter ${label?.written}`, label?.at.start, "undefined_function");
    if (given[index] !== undefined) reader.refuse(`${label?.written} is specified twice`, label?.at.start);
    given[index] = readStandardExpression(reader);
  });
  return Array.from(given).flatMap(
    (value) => value ?? (name === "MAKE_INTERVAL" ? { type: "number", digits: "0", at } : []),
  );
}

/** PostgreSQL prints the last arguments of a function such as `json_extract_path` as `VARIADIC ARRAY[…]`. */
function readArgument(reader: TokenReader): Expression | Expression[] {
  if (!reader.takePhrase("VARIADIC ARRAY")) return readStandardExpression(reader);
  reader.expectSymbol("[");
  const items = readExpressions(reader);
  reader.expectSymbol("]");
  return items;
}

function readArguments(reader: TokenReader, name: Identifier): Arguments {
  if (reader.takeSymbol("*")) return { arguments: "*" };
  if (reader.isSymbol(")")) return { arguments: [] };
  const names = reader.dialect.hasNamedArguments ? parameterNames.get(name.name) : undefined;
  if (names !== undefined) return { arguments: readNamedArguments(reader, name, names) };
  const isDistinct = !reader.takePhrase("ALL") && reader.takePhrase("DISTINCT");
  return {
    arguments: reader.dialect.hasNamedArguments ? reader.longList(readArgument).flat() : readExpressions(reader),
    ...(isDistinct && { isDistinct }),
    ...(reader.isWord("ORDER") && { orderBy: readOrderBy(reader) }),
  };
}

/** The functions with keywords between their arguments. */
const argumentReaders = new Map<string, (reader: TokenReader, name: Identifier) => Arguments>([
  ["EXTRACT", readExtract],
  [
    "POSITION",
    (reader) => ({
      arguments: [readStandardExpression(reader, precedences.other), readAfter(reader, "IN") ?? reader.fail()],
    }),
  ],
  ["SUBSTRING", readSubstring],
  ["TRIM", readTrim],
]);

function readExtract(reader: TokenReader): Arguments {
  const { start } = reader.next;
  const value = (reader.takeKind("text") ?? reader.readName().name).toLowerCase();
  return { arguments: [{ type: "text", value, at: reader.since(start) }, readAfter(reader, "FROM") ?? reader.fail()] };
}

function readSubstring(reader: TokenReader, { at }: Identifier): Arguments {
  const given = readExpressions(reader);
  const [from, count] = [readAfter(reader, "FROM"), readAfter(reader, "FOR")];
  const first: Expression | undefined = from ?? (count && { type: "number", digits: "1", at });
  return { arguments: [...given, first, count].filter((argument) => argument !== undefined) };
}

/** `[LEADING | TRAILING | BOTH] [characters] [FROM] text`. */
function readTrim(reader: TokenReader, { at }: Identifier): Arguments {
  const sides = Object.entries({ LEADING: "ltrim", TRAILING: "rtrim", BOTH: "btrim" });
  const written = sides.find(([word]) => reader.takeWord(word))?.[1] ?? "btrim";
  const given = reader.isWord("FROM") ? [] : readExpressions(reader);
  const texts = reader.takeWord("FROM") ? readExpressions(reader) : [];
  return { name: { name: written.toUpperCase(), written, at }, arguments: [...texts, ...given] };
}
