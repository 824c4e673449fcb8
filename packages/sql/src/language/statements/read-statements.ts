/**
 * Parses a text into statements. It splits the tokens at semicolons, and chooses each statement's parser by its first
 * words and the dialect. PostgreSQL's statements are tried before ksqlDB's.
 */

import type { Clock } from "@samsa/env";
import { dialectNamed } from "../../common/dialects.ts";
import { type IncrementalWork, runAtOnce, runInSlices } from "../../common/parser/incremental-work.ts";
import { scanTokens, type Token } from "../../common/parser/lexer.ts";
import { statementsPerTextMax } from "../../common/parser/limits.ts";
import { TokenReader, tokensPerYield } from "../../common/parser/token-reader.ts";
import type { WithoutTextRange } from "../../common/parser/tree.ts";
import { standardGrammar } from "../postgresql/parser/expressions.ts";
import { isDialectSetting } from "../settings/settings.ts";
import { tryReadAssertValuesOrSource } from "./assert-content.ts";
import { readAssertTopicOrSchema } from "./assert-existence.ts";
import { readAlterSource, readDropSource } from "./change-source.ts";
import { readCreateConnector, readDropConnector } from "./connectors.ts";
import { readCreateSource } from "./create-source.ts";
import { readAlterType, readCreateDomain, readCreateType, readDropType } from "./custom-types.ts";
import { readDescribe } from "./describe.ts";
import { readRunScript, readSpool } from "./files.ts";
import { readInsert } from "./insert.ts";
import { readAlterTable, readRefreshTable } from "./postgresql/alter-table.ts";
import { readCopy } from "./postgresql/copy.ts";
import { readImportSchema } from "./postgresql/import-schema.ts";
import { tryReadIndexStatement } from "./postgresql/indexes.ts";
import { isLockingSelect, readLockingSelect } from "./postgresql/locking-select.ts";
import { inOwnDialect, readCatalogueName } from "./postgresql/parts.ts";
import { tryReadSessionControl } from "./postgresql/session-control.ts";
import { tryReadWithoutEffect } from "./postgresql/without-effect.ts";
import { readWrite, startsWriteRows } from "./postgresql/write-rows.ts";
import { readPrintStatement } from "./print-topic.ts";
import { readQueryControl } from "./running-queries.ts";
import { readDefineVariable, readSetProperty, readSettingName } from "./settings.ts";
import { readShowStatement } from "./show.ts";
import type { ExplainStatement, Statement } from "./statement.ts";
import { readRefreshView, readTopLevelQuery, tryReadCreateView } from "./views.ts";

type StatementReader = (reader: TokenReader) => WithoutTextRange<Statement>;

/** The first word of each statement, and the parser of what follows it. */
const readers: ReadonlyMap<string, StatementReader> = new Map<string, StatementReader>([
  ["CREATE", readCreate],
  ["ALTER", readAlter],
  ["DROP", readDrop],
  ["REFRESH", readRefreshView],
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
  ["UNSET", (reader) => ({ type: "unset", name: readSettingName(reader) })],
  ["DEFINE", readDefineVariable],
  ["UNDEFINE", (reader) => ({ type: "undefine", name: reader.readName() })],
  ["ASSERT", (reader) => inOwnDialect(reader, tryReadAssertValuesOrSource) ?? readAssertTopicOrSchema(reader)],
  ["RUN", readRunScript],
  ["SPOOL", readSpool],
]);

const firstWords = ["SELECT", ...readers.keys()];

export interface ParseOptions {
  /** The tokens of the text, if the text is a template. */
  readonly tokens?: readonly Token[] | undefined;
  /** The value of `samsa.sql.dialect` where the text begins. */
  readonly dialect?: string | undefined;
  /** Its value after UNSET. */
  readonly defaultDialect?: string | undefined;
  /** Set for a stored statement from before the trait `hasStandardStreamQueries`. */
  readonly hasKsqldbStreamQueries?: boolean | undefined;
}

/** Parses all statements of a text. The last semicolon is optional. A SET of the dialect applies to those after it. */
export function parseStatements(text: string, options: ParseOptions = {}): Statement[] {
  return runAtOnce(parseIncrementally(text, options));
}

/** Like `parseStatements`, but yields to the event loop while it parses a long text. */
export function parseStatementsInSlices(text: string, clock: Clock, options: ParseOptions = {}): Promise<Statement[]> {
  return runInSlices(parseIncrementally(text, options), clock);
}

function* parseIncrementally(text: string, options: ParseOptions): IncrementalWork<Statement[]> {
  let dialect = dialectNamed(options.dialect);
  if (options.hasKsqldbStreamQueries) dialect = { ...dialect, hasStandardStreamQueries: false };
  const statements: Statement[] = [];
  const read = (reader: TokenReader): Statement => {
    if (statements.length === statementsPerTextMax)
      reader.refuse(`the SQL text can have at most ${statementsPerTextMax} statements`);
    const statement = readStatement(reader);
    if (reader.next.kind !== "end") reader.expectSymbol(";");
    return statement;
  };
  for (const tokens of splitTokens(options.tokens ?? scanTokens(text, () => dialect))) {
    if (tokens === undefined || statements.length > 0) yield;
    if (tokens === undefined) continue;
    const statement = yield* TokenReader.readIncrementally(() => new TokenReader(text, tokens, dialect), read);
    statements.push(statement);
    if ((statement.type === "set" || statement.type === "unset") && isDialectSetting(statement.name.value))
      dialect = dialectNamed(
        statement.type === "set" ? statement.value.value.trim().toLowerCase() : options.defaultDialect,
      );
  }
  return statements;
}

/** Yields the tokens of each statement, with its semicolon and an end, and undefined now and then within a long one. */
function* splitTokens(all: Iterable<Token>): Generator<Token[] | undefined, void, undefined> {
  let tokens: Token[] = [];
  for (const token of all) {
    if (tokens.push(token) % tokensPerYield === 0) yield;
    if (token.kind !== "end" && (token.kind !== "symbol" || token.value !== ";")) continue;
    if (tokens.push({ kind: "end", value: "", start: token.end, end: token.end }) > 2) yield tokens;
    tokens = [];
  }
}

function startsQuery(reader: TokenReader): boolean {
  return ["SELECT", "WITH", "VALUES"].includes(reader.wordAhead(0)) || reader.symbolAhead(0) === "(";
}

function readStatement(reader: TokenReader): Statement {
  const { start } = reader.next;
  reader.expecting("a statement", firstWords);
  if (reader.dialect.hasRowWrites && startsWriteRows(reader)) return readWrite(reader);
  if (reader.dialect.hasRowWrites && startsQuery(reader) && isLockingSelect(reader))
    return reader.firstOf({ grammar: standardGrammar, read: readLockingSelect });
  if (startsQuery(reader)) return readTopLevelQuery(reader);
  const own = reader.dialect.hasUtilityStatements ? tryReadPostgresqlStatement(reader) : undefined;
  if (own !== undefined) return { ...own, at: reader.since(start) };
  if (reader.wordAhead(0) === "IMPORT") reader.refuse("IMPORT FOREIGN SCHEMA needs the dialect postgresql");
  const read = readers.get(reader.wordAhead(0)) ?? reader.fail();
  reader.advance();
  return { ...read(reader), at: reader.since(start) };
}

function tryReadPostgresqlStatement(reader: TokenReader): WithoutTextRange<Statement> | undefined {
  const control = tryReadSessionControl(reader);
  if (control !== undefined) return control;
  if (reader.wordAhead(0) === "IMPORT") return inOwnDialect(reader, readImportSchema);
  if (reader.wordAhead(0) === "COPY") return readCopy(reader);
  if (reader.takePhrase("CREATE DOMAIN")) return inOwnDialect(reader, readCreateDomain);
  if (reader.takePhrase("CREATE OR REPLACE DOMAIN"))
    return { ...inOwnDialect(reader, readCreateDomain), isReplacing: true };
  if (reader.takePhrase("DROP DOMAIN")) return readDropType(reader);
  if (reader.takePhrase("DO")) return readGuardedStatement(reader.readBlock());
  if (reader.takePhrase("REFRESH TABLE")) return readRefreshTable(reader);
  if (reader.takePhrase("RESET")) return { type: "unset", name: readSettingName(reader) };
  return tryReadIndexStatement(reader) ?? tryReadWithoutEffect(reader);
}

/** Parses the block of a DO. The only supported block is the one with which migrations say IF NOT EXISTS. */
function readGuardedStatement(block: TokenReader): WithoutTextRange<Statement> {
  const refuse = (): never =>
    block.refuse(
      "DO is not supported, except with one CREATE TYPE or ALTER TABLE and EXCEPTION WHEN duplicate_object THEN null",
    );
  if (!block.takePhrase("BEGIN") || !["CREATE", "ALTER"].includes(block.wordAhead(0))) refuse();
  const statement = readStatement(block);
  for (const phrase of ["EXCEPTION WHEN DUPLICATE_OBJECT THEN NULL", "END"])
    if (!block.takeSymbol(";") || !block.takePhrase(phrase)) refuse();
  block.takeSymbol(";");
  if (block.next.kind !== "end") refuse();
  if (statement.type === "create type") return { ...statement, isIfNotExists: true };
  if (statement.type === "alter table") return { ...statement, skipsDuplicates: true };
  return statement.type === "without effect" ? statement : refuse();
}

function readCreate(reader: TokenReader): WithoutTextRange<Statement> {
  if (reader.takeWord("TYPE")) return inOwnDialect(reader, readCreateType);
  const isConnector = reader.isWord("SOURCE") && reader.peek(1).value === "CONNECTOR";
  return isConnector || reader.isWord("SINK")
    ? readCreateConnector(reader)
    : (tryReadCreateView(reader) ?? readCreateSource(reader));
}

function readAlter(reader: TokenReader): WithoutTextRange<Statement> {
  if (reader.takeWord("SYSTEM")) return readSetProperty(reader, "system");
  if (!reader.dialect.hasStandardDdl) return readAlterSource(reader);
  return reader.takeWord("TYPE") ? readAlterType(reader) : inOwnDialect(reader, readAlterTable);
}

function readDrop(reader: TokenReader): WithoutTextRange<Statement> {
  if (reader.takeWord("TYPE")) return readDropType(reader);
  return reader.takeWord("CONNECTOR") ? readDropConnector(reader) : readDropSource(reader);
}

/** `EXPLAIN statement` or `EXPLAIN id`. A single word is an id, since no statement has only one word. */
function readExplain(reader: TokenReader): WithoutTextRange<ExplainStatement> {
  const isAlone = reader.peek(1).kind === "end" || reader.symbolAhead(1) === ";";
  if ((startsQuery(reader) || firstWords.includes(reader.wordAhead(0))) && !isAlone) {
    return { type: "explain", what: reader.nested(() => readStatement(reader)) };
  }
  reader.expecting("a statement", firstWords);
  const id = readCatalogueName(reader, "the id of a query");
  return { type: "explain", what: { type: "query id", id, at: id.at } };
}
