/** Parses a text into statements. */
import type { Token } from "./lexer.ts";
import { statementsMax } from "./limits.ts";
import { readText } from "./names.ts";
import { readSelect } from "./select.ts";
import type { Explain, Statement } from "./statement.ts";
import { tryReadAssertContent } from "./statements/assert-content.ts";
import { readAssertExistence } from "./statements/assert-existence.ts";
import { readAlterSource, readDropSource } from "./statements/change-source.ts";
import { readCreateConnector, readDropConnector } from "./statements/connectors.ts";
import { readCreateSource } from "./statements/create-source.ts";
import { readCreateType, readDropType } from "./statements/custom-types.ts";
import { readDescribe } from "./statements/describe.ts";
import { readRunScript, readSpool } from "./statements/files.ts";
import { readInsert } from "./statements/insert.ts";
import { readPrintTopic } from "./statements/print-topic.ts";
import { readControlQuery } from "./statements/running-queries.ts";
import { readDefine, readSet } from "./statements/settings.ts";
import { readShow } from "./statements/show.ts";
import { TokenReader } from "./token-reader.ts";
import type { WithoutRange } from "./tree.ts";

type StatementReader = (reader: TokenReader) => WithoutRange<Statement>;

/** The first word of each statement, and the parser of what follows it. */
const readers: ReadonlyMap<string, StatementReader> = new Map<string, StatementReader>([
  ["CREATE", readCreate],
  ["ALTER", readAlter],
  ["DROP", readDrop],
  ["INSERT", readInsert],
  ["SHOW", readShow],
  ["LIST", readShow],
  ["DESCRIBE", readDescribe],
  ["EXPLAIN", readExplain],
  ["PRINT", readPrintTopic],
  ["TERMINATE", (reader) => readControlQuery(reader, "TERMINATE")],
  ["PAUSE", (reader) => readControlQuery(reader, "PAUSE")],
  ["RESUME", (reader) => readControlQuery(reader, "RESUME")],
  ["SET", (reader) => readSet(reader, "session")],
  ["UNSET", (reader) => ({ type: "unset", name: readText(reader) })],
  ["DEFINE", readDefine],
  ["UNDEFINE", (reader) => ({ type: "undefine", name: reader.readName() })],
  ["ASSERT", (reader) => tryReadAssertContent(reader) ?? readAssertExistence(reader)],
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
    if (statements.length === statementsMax) reader.refuse(`the SQL text can have at most ${statementsMax} statements`);
    reader.beginStatement();
    statements.push(readStatement(reader));
    if (!isAtEnd(reader)) reader.expectSymbol(";");
  }
  return statements;
}

function isAtEnd(reader: TokenReader): boolean {
  return reader.next.kind === "end";
}

function readStatement(reader: TokenReader): Statement {
  const { kind, value, start } = reader.next;
  reader.expecting("a statement", firstWords);
  if (kind === "word" && value === "SELECT") return readSelect(reader);
  const read = kind === "word" ? readers.get(value) : undefined;
  if (read === undefined) return reader.fail();
  reader.advance();
  return { ...read(reader), at: reader.since(start) };
}

function readCreate(reader: TokenReader): WithoutRange<Statement> {
  if (reader.takeWord("TYPE")) return readCreateType(reader);
  const isConnector = reader.isWord("SOURCE") && reader.peek(1).value === "CONNECTOR";
  return isConnector || reader.isWord("SINK") ? readCreateConnector(reader) : readCreateSource(reader);
}

function readAlter(reader: TokenReader): WithoutRange<Statement> {
  return reader.takeWord("SYSTEM") ? readSet(reader, "system") : readAlterSource(reader);
}

function readDrop(reader: TokenReader): WithoutRange<Statement> {
  if (reader.takeWord("TYPE")) return readDropType(reader);
  return reader.takeWord("CONNECTOR") ? readDropConnector(reader) : readDropSource(reader);
}

/** `EXPLAIN statement` or `EXPLAIN id`. A single word is an id, since no statement has only one word. */
function readExplain(reader: TokenReader): WithoutRange<Explain> {
  const { kind, value } = reader.next;
  const isAlone = reader.peek(1).kind === "end" || reader.symbolAhead(1) === ";";
  if (kind === "word" && firstWords.includes(value) && !isAlone) {
    return { type: "explain", what: reader.nested(() => readStatement(reader)) };
  }
  reader.expecting("a statement", firstWords);
  const id = reader.readName("the id of a query");
  return { type: "explain", what: { type: "query id", id, at: id.at } };
}
