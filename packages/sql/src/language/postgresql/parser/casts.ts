/** Parses PostgreSQL's type names in casts, and literals with a type such as `DATE '2026-01-31'`. */
import { type DataType, type PrimitiveTypeName, readDataType } from "../../../common/parser/data-types.ts";
import type { Expression } from "../../../common/parser/expression-tree.ts";
import { readTextLiteral } from "../../../common/parser/names.ts";
import { isPostgresqlTypeWord, readPostgresqlType } from "../../../common/parser/postgresql-types.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { operatorCall } from "./nodes.ts";
import { refuseUnsupported } from "./words.ts";

/** Each type and its names, the longer ones first. Those in lower case only exist in standard SQL, as own types. */
const typeNames = Object.entries({
  BOOLEAN: "BOOLEAN,BOOL",
  INT: "INTEGER,INT,INT4",
  BIGINT: "BIGINT,INT8",
  DOUBLE: "DOUBLE PRECISION,DOUBLE,FLOAT8,FLOAT,REAL,FLOAT4",
  VARCHAR: "TEXT,VARCHAR,CHARACTER VARYING",
  BYTES: "BYTEA",
  DATE: "DATE",
  TIME: "TIME",
  TIMESTAMP: "TIMESTAMP",
  timestamptz: "TIMESTAMPTZ",
  int2: "SMALLINT,INT2",
  numeric: "NUMERIC,DECIMAL,DEC",
  interval: "INTERVAL",
  json: "JSON",
  jsonb: "JSONB",
  uuid: "UUID",
}).flatMap(([type, names]) => names.split(",").map((phrase) => ({ type, phrase })));

/** Parses a type, and returns the cast of the value to it. */
export function readCastTo(reader: TokenReader, value: Expression, start: number): Expression {
  // PostgreSQL prints a literal without a type in this way.
  if (reader.dialect.hasPostgresqlTypeNames && value.type === "null" && reader.takePhrase("UNKNOWN")) return value;
  const isInterval = reader.dialect.hasPostgresqlTypeNames && reader.wordAhead(0) === "INTERVAL";
  const { to, modifier } = readType(reader);
  // It also prints the unit of a literal, whose text then has only whole units.
  const hasUnit = /^(?:YEAR|MONTH|DAY|HOUR|MINUTE|SECOND)$/.test(reader.wordAhead(0));
  if (isInterval && hasUnit && value.type === "text" && /[:a-z]/.test(value.value)) reader.advance();
  if (reader.symbolAhead(0) === "[" && reader.symbolAhead(1) === "]") {
    if (modifier !== undefined) reader.refuse("a length or precision is not supported in this array type");
    reader.advance();
    reader.advance();
    return { type: "cast", value, to: { type: "ARRAY", items: to, at: to.at }, at: reader.since(start) };
  }
  const at = reader.since(start);
  const cast: Expression = { type: "cast", value, to, at };
  return modifier === undefined ? cast : operatorCall("::", [cast, { type: "number", digits: modifier, at }], at);
}

/** `modifier` is the length of a text, or the decimal places of a time. */
function readType(reader: TokenReader): { readonly to: DataType; readonly modifier?: string | undefined } {
  if (reader.dialect.hasPostgresqlTypeNames) return { to: readPostgresqlType(reader) };
  const { start } = reader.next;
  let name = typeNames.find(({ phrase }) => reader.takePhrase(phrase))?.type;
  if (name === undefined) {
    refuseUnsupported(reader, ["CHAR", "CHARACTER", "TIMETZ"]);
    return { to: readDataType(reader) };
  }
  const readNumbers = (): string[] => reader.list(() => reader.takeKind("number") ?? reader.fail());
  const [modifier, scale = "0"] = reader.isSymbol("(") ? reader.inParentheses(readNumbers) : [];
  if (name === "TIMESTAMP" && reader.takePhrase("WITH TIME ZONE")) name = "timestamptz";
  if (name.startsWith("TIME")) reader.takePhrase("WITHOUT TIME ZONE");
  const at = reader.since(start);
  if (name === "numeric" && modifier !== undefined) return { to: { type: "DECIMAL", precision: modifier, scale, at } };
  return {
    to: /^[a-z]/.test(name) ? { type: "own", name: { name, at }, at } : { type: name as PrimitiveTypeName, at },
    modifier,
  };
}

export function tryReadTypedLiteral(reader: TokenReader): Expression | undefined {
  const { start } = reader.next;
  const word = reader.wordAhead(0);
  const hasZone = reader.wordAhead(1).startsWith("WITH") && reader.wordAhead(3) === "ZONE";
  if (word === "INTERVAL" && reader.peek(1).kind === "number") {
    reader.advance();
    reader.advance();
    reader.refuse("the length of an interval needs quotes, as in INTERVAL '5' SECOND", start);
  }
  const isType = reader.dialect.hasPostgresqlTypeNames
    ? isPostgresqlTypeWord(word)
    : typeNames.some(({ phrase }) => phrase === word);
  if (reader.peek(hasZone ? 4 : 1).kind !== "text" || !isType) return undefined;
  const { to } = readType(reader);
  const text = readTextLiteral(reader);
  const value = word === "INTERVAL" ? { ...text, value: withIntervalUnit(reader, text.value) } : text;
  return { type: "cast", value, to, at: reader.since(start) };
}

/** `'5' MINUTE` is `'5 minute'`. As in PostgreSQL, only seconds keep a fraction. */
function withIntervalUnit(reader: TokenReader, text: string): string {
  const unit = /^(YEAR|MONTH|WEEK|DAY|HOUR|MINUTE|SECOND|MILLISECOND)S?$/.exec(reader.wordAhead(0))?.[1];
  if (unit === undefined) return text;
  if (reader.wordAhead(1) === "TO")
    reader.refuse(`${unit} TO is not supported. Put the units into the text: INTERVAL '1 day 2 hours'`);
  if (!/^\s*[+-]?\d+(?:\.\d+)?\s*$/.test(text)) reader.refuse(`the text before ${unit} must be a number`);
  reader.advance();
  return `${unit === "SECOND" ? text : text.replace(/\.\d+/, "")} ${unit.toLowerCase()}`;
}
