/** Parses a text into statements. */
import type { Token } from "../parser/lexer.ts";
import { statementsPerTextMax } from "../parser/limits.ts";
import { readTextLiteral } from "../parser/names.ts";
import { TokenReader } from "../parser/token-reader.ts";
import type { WithoutTextRange } from "../parser/tree.ts";
import { tryReadAssertValuesOrSource } from "./assert-content.ts";
import { readAssertTopicOrSchema } from "./assert-existence.ts";
import { readAlterSource, readDropSource } from "./change-source.ts";
import { readCreateConnector, readDropConnector } from "./connectors.ts";
import { readCreateSource } from "./create-source.ts";
import { readCreateType, readDropType } from "./custom-types.ts";
import { readDescribe } from "./describe.ts";
import { readRunScript, readSpool } from "./files.ts";
import { readInsert } from "./insert.ts";
import { readPrintStatement } from "./print-topic.ts";
import { readQueryControl } from "./running-queries.ts";
import { readDefineVariable, readSetProperty } from "./settings.ts";
import { readShowStatement } from "./show.ts";
import type { ExplainStatement, Statement } from "./statement.ts";
import { readTopLevelQuery, tryReadCreateView } from "./views.ts";

type StatementReader = (reader: TokenReader) => WithoutTextRange<Statement>;

/** The first word of each statement, and the parser of what follows it. */
const readers: ReadonlyMap<string, StatementReader> = new Map<string, StatementReader>([
  ["CREATE", readCreate],
  ["ALTER", readAlter],
  ["DROP", readDrop],
  ["INSERT", readInsert],
  ["SHOW", readShowStatement],
  ["LIST", readShowStatement],
  ["DESCRIBE", readDescribe],
  ["EXPLAIN", readExplain],
  ["PRINT", readPrintStatement],
  ["TERMINATE", (reader) => readQueryControl(reader, "TERMINATE")],
  ["PAUSE", (reader) => readQueryControl(reader, "PAUSE")],
  ["RESUME", (reader) => readQueryControl(reader, "RESUME")],
  ["SET", (reader) => readSetProperty(reader, "session")],
  ["UNSET", (reader) => ({ type: "unset", name: readTextLiteral(reader) })],
  ["DEFINE", readDefineVariable],
  ["UNDEFINE", (reader) => ({ type: "undefine", name: reader.readName() })],
  ["ASSERT", (reader) => tryReadAssertValuesOrSource(reader) ?? readAssertTopicOrSchema(reader)],
  ["RUN", readRunScript],
  ["SPOOL", readSpool],
]);

const firstWords = ["SELECT", ...readers.keys()];

/** Parses all statements of a text. The last semicolon is optional. `tokens` are those of the text. */
export function parseStatements(text: string, tokens?: readonly Token[]): Statement[] {
  const reader = new TokenReader(text, tokens);
  const statements: Statement[] = [];
  while (!isAtEnd(reader)) {
    if (reader.symbolAhead(0) === ";") {
      reader.advance();
      continue;
    }
    if (statements.length === statementsPerTextMax)
      reader.refuse(`the SQL text can have at most ${statementsPerTextMax} statements`);
    reader.beginStatement();
    statements.push(readStatement(reader));
    if (!isAtEnd(reader)) reader.expectSymbol(";");
  }
  return statements;
}

function isAtEnd(reader: TokenReader): boolean {
  return reader.next.kind === "end";
}

function startsQuery(reader: TokenReader): boolean {
  return ["SELECT", "WITH", "VALUES"].includes(reader.wordAhead(0)) || reader.symbolAhead(0) === "(";
}

function readStatement(reader: TokenReader): Statement {
  const { kind, value, start } = reader.next;
  reader.expecting("a statement", firstWords);
  if (startsQuery(reader)) return readTopLevelQuery(reader);
  if (reader.wordAhead(0) === "REFRESH")
    reader.refuse("REFRESH is not supported, since a view is always kept up to date");
  const read = kind === "word" ? readers.get(value) : undefined;
  if (read === undefined) return reader.fail();
  reader.advance();
  return { ...read(reader), at: reader.since(start) };
}

function readCreate(reader: TokenReader): WithoutTextRange<Statement> {
  if (reader.takeWord("TYPE")) return readCreateType(reader);
  const isConnector = reader.isWord("SOURCE") && reader.peek(1).value === "CONNECTOR";
  return isConnector || reader.isWord("SINK")
    ? readCreateConnector(reader)
    : (tryReadCreateView(reader) ?? readCreateSource(reader));
}

function readAlter(reader: TokenReader): WithoutTextRange<Statement> {
  return reader.takeWord("SYSTEM") ? readSetProperty(reader, "system") : readAlterSource(reader);
}

function readDrop(reader: TokenReader): WithoutTextRange<Statement> {
  if (reader.takeWord("TYPE")) return readDropType(reader);
  return reader.takeWord("CONNECTOR") ? readDropConnector(reader) : readDropSource(reader);
}

/** `EXPLAIN statement` or `EXPLAIN id`. A single word is an id, since no statement has only one word. */
function readExplain(reader: TokenReader): WithoutTextRange<ExplainStatement> {
  const { kind, value } = reader.next;
  const isAlone = reader.peek(1).kind === "end" || reader.symbolAhead(1) === ";";
  if ((startsQuery(reader) || (kind === "word" && firstWords.includes(value))) && !isAlone) {
    return { type: "explain", what: reader.nested(() => readStatement(reader)) };
  }
  reader.expecting("a statement", firstWords);
  const id = reader.readName("the id of a query");
  return { type: "explain", what: { type: "query id", id, at: id.at } };
}
