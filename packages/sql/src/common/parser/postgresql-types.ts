/**
 * Parses a type in the dialect `postgresql`, such as `character varying(20)[]`. It tries PostgreSQL's names, and then
 * ksqlDB's. Two forms of our own describe a column of an imported table: `ENUM ['name'] ('label', …)`, and `OPAQUE
 * 'name'` for a type whose values are only passed through as text.
 */
import { type DataType, type PostgresqlDataType, readDataType } from "./data-types.ts";
import { readTextLiteral } from "./names.ts";
import { readQualifiedName, withoutSchema } from "./qualified-names.ts";
import type { TokenReader } from "./token-reader.ts";
import type { WithoutTextRange } from "./tree.ts";

/** The short name of each type, and its other names, the longer ones first. */
const aliases = {
  boolean: "bool",
  smallint: "int2",
  integer: "int,int4",
  bigint: "int8",
  real: "float4",
  "double precision": "double,float8",
  float: "",
  numeric: "decimal,dec",
  text: "string,regconfig",
  varchar: "character varying,char varying",
  char: "character",
  bpchar: "",
  bytea: "bytes",
  date: "",
  time: "",
  timestamp: "",
  timestamptz: "",
  interval: "",
  json: "",
  jsonb: "",
  uuid: "",
  varbit: "bit varying",
  bit: "",
  timetz: "",
  vector: "",
} as const;

export type PostgresqlTypeName = keyof typeof aliases;

const phrases = Object.entries(aliases).flatMap(([name, others]) =>
  [name, ...others.split(",").filter(Boolean)].map((phrase) => ({ name: name as PostgresqlTypeName, phrase })),
);

/** Further types of PostgreSQL and its usual extensions that are passed through. */
const opaqueTypeNames: ReadonlySet<string> = new Set(
  `box cidr circle citext daterange geography geometry hstore inet int4range int8range line lseg ltree macaddr macaddr8
  money numrange path point polygon tsquery tsrange tstzrange tsvector xml`.split(/\s+/),
);

const isExtensionType = (name: string): boolean => /^(?:citext|geography|geometry|hstore|ltree)$/.test(name);

export const isPostgresqlTypeWord = (word: string): boolean =>
  phrases.some(({ phrase }) => phrase === word.toLowerCase());

export function readPostgresqlType(reader: TokenReader): DataType {
  const { start } = reader.next;
  const items = { ...readItemType(reader), at: reader.since(start) };
  let isArray = reader.takePhrase("ARRAY");
  // As in PostgreSQL, the sizes and the number of dimensions mean nothing.
  for (; reader.symbolAhead(0) === "["; isArray = true) {
    reader.advance();
    reader.takeKind("number");
    reader.expectSymbol("]");
  }
  return isArray ? { type: "ARRAY", items, at: reader.since(start) } : items;
}

function readItemType(reader: TokenReader): WithoutTextRange<DataType> {
  if (reader.symbolAhead(1) === "." && /^(?:public|pg_catalog)$/i.test(reader.next.value)) {
    reader.advance();
    reader.advance();
  } else if (reader.symbolAhead(1) === ".") {
    // An extension can be in any schema.
    const name = readQualifiedName(reader);
    const { written = "" } = withoutSchema(name);
    return isExtensionType(written) ? { type: "opaque", name: written } : { type: "own", name };
  }
  const readText = (): string => readTextLiteral(reader).value;
  if (reader.takePhrase("OPAQUE")) return { type: "opaque", name: readText() };
  if (reader.takePhrase("ENUM")) {
    const name = reader.takeKind("text") ?? "";
    return {
      type: "enum",
      name,
      labels: reader.inParentheses(() => (reader.isSymbol(")") ? [] : reader.list(readText))),
    };
  }
  // Migrations and dumps quote these like any other name. PostgreSQL prints the weight of `setweight` as a "char".
  if (
    reader.next.kind === "quoted name" &&
    /^(?:text|bytea|uuid|jsonb?|date|char|citext|inet|tsvector)$/.test(reader.next.value)
  ) {
    const name = reader.readLabel().name.toLowerCase();
    return opaqueTypeNames.has(name) ? { type: "opaque", name } : { type: "postgresql", name, modifiers: [] };
  }
  if (opaqueTypeNames.has(reader.wordAhead(0).toLowerCase()))
    return { type: "opaque", name: reader.readLabel().name.toLowerCase() };
  return tryReadBuiltIn(reader) ?? readDataType(reader, readPostgresqlType);
}

function tryReadBuiltIn(reader: TokenReader): WithoutTextRange<PostgresqlDataType> | undefined {
  let name = phrases.find(({ phrase }) => reader.takePhrase(phrase.toUpperCase()))?.name;
  if (name === undefined) return undefined;
  const readNumbers = (): string[] => reader.list(() => reader.takeKind("number") ?? reader.fail());
  const modifiers = reader.symbolAhead(0) === "(" ? reader.inParentheses(readNumbers) : [];
  if (name === "time" || name === "timestamp") {
    if (reader.takePhrase("WITH TIME ZONE")) name = `${name}tz`;
    else reader.takePhrase("WITHOUT TIME ZONE");
  }
  return { type: "postgresql", name, modifiers };
}
