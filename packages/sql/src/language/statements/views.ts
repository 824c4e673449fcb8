/**
 * Parses and prints the statements with a query in standard SQL. They keep the text of the query, and print that text:
 *
 *     CREATE [OR REPLACE] MATERIALIZED VIEW [IF NOT EXISTS] name [(columns)] [WITH (…)]
 *       AS query [EMIT FINAL | CHANGES] [WITH DATA]
 *     CREATE [OR REPLACE] VIEW name [(columns)] [WITH (…)] AS query
 *     REFRESH MATERIALIZED VIEW [CONCURRENTLY] name [WITH DATA | WITH (…)]
 *     query [EMIT CHANGES | FINAL [LIMIT number]]
 */

import { autoDialect } from "../../common/dialects.ts";
import { scanTokens, type Token } from "../../common/parser/lexer.ts";
import { printAsWritten, printProperties, readProperties } from "../../common/parser/names.ts";
import { readQualifiedName } from "../../common/parser/qualified-names.ts";
import type { Query } from "../../common/parser/query-tree.ts";
import { type Reading, TokenReader } from "../../common/parser/token-reader.ts";
import {
  type Identifier,
  present,
  type SyntaxNode,
  type TextRange,
  type WithClauseProperty,
  type WithoutTextRange,
} from "../../common/parser/tree.ts";
import { readSelect, type SelectStatement, takeEmit, tryReadLimit } from "../ksqldb/parser/select.ts";
import type { CreatePlainView } from "../planning/plain-view.ts";
import { standardGrammar } from "../postgresql/parser/expressions.ts";
import { readColumnNames } from "../postgresql/parser/from.ts";
import { readQuery } from "../postgresql/parser/query.ts";
import { refuseUnsupported, takeSchema } from "../postgresql/parser/words.ts";
import { readCatalogueName, skipParentheses } from "./postgresql/parts.ts";

interface EmittedQuery {
  readonly query: Query;
  /** The query as it was written, without EMIT. */
  readonly queryText: string;
  readonly emit?: "CHANGES" | "FINAL";
}

export interface CreateView extends SyntaxNode, EmittedQuery {
  readonly type: "create view";
  readonly name: Identifier;
  readonly columns: readonly Identifier[];
  readonly ifNotExists: boolean;
  readonly isReplacing?: boolean;
  readonly notices?: readonly string[];
  readonly properties: readonly WithClauseProperty[];
}

export interface RefreshView extends SyntaxNode {
  readonly type: "refresh view";
  readonly name: Identifier;
  readonly properties: readonly WithClauseProperty[];
}

export interface StandardSelect extends SyntaxNode, EmittedQuery {
  readonly type: "standard select";
  /** The LIMIT after EMIT. */
  readonly changesMax?: number;
}

/** Parses what follows CREATE, if that is a view. */
export function tryReadCreateView(reader: TokenReader): WithoutTextRange<CreateView | CreatePlainView> | undefined {
  if (reader.dialect.hasPlainViews && reader.takePhrase("VIEW")) return readPlainView(reader, false);
  if (reader.dialect.hasPlainViews && reader.takePhrase("OR REPLACE VIEW")) return readPlainView(reader, true);
  refuseUnsupported(reader, ["VIEW", "OR REPLACE VIEW"], " without MATERIALIZED");
  const { start } = reader.next;
  const isReplacing = reader.takePhrase("OR REPLACE MATERIALIZED VIEW");
  if (!isReplacing && !reader.takeWord("MATERIALIZED", "VIEW")) return undefined;
  const ifNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  if (isReplacing && ifNotExists) reader.refuse("OR REPLACE and IF NOT EXISTS exclude each other", start);
  takeSchema(reader);
  if (!reader.isName()) reader.fail();
  const names = reader.firstOf({
    grammar: standardGrammar,
    read: (standard) => ({ name: readViewName(standard), columns: readColumnNames(standard) }),
  });
  const properties = readProperties(reader);
  reader.expectWord("AS");
  const query = reader.firstOf({ grammar: standardGrammar, read: readEmittedQuery });
  if (!reader.dialect.hasStandardDdl) refuseUnsupported(reader, ["WITH NO DATA"]);
  const notices = reader.takePhrase("WITH NO DATA") && ["WITH NO DATA has no effect: a view always has its rows."];
  if (!notices) reader.takeWord("WITH", "DATA");
  return {
    type: "create view",
    ...names,
    ifNotExists,
    ...(isReplacing && { isReplacing }),
    properties,
    ...query,
    ...(notices && { notices }),
  };
}

const readViewName = (reader: TokenReader): Identifier =>
  reader.symbolAhead(1) === "." ? readQualifiedName(reader) : reader.readLabel();

function readPlainView(reader: TokenReader, isReplacing: boolean): WithoutTextRange<CreatePlainView> {
  const name = readCatalogueName(reader);
  const columns = reader.firstOf({ grammar: standardGrammar, read: readColumnNames });
  const hasOptions = reader.takeWord("WITH");
  if (hasOptions) skipParentheses(reader);
  reader.expectWord("AS");
  const [query, queryText] = reader.firstOf({
    grammar: standardGrammar,
    read: (own) => own.withText(() => readQuery(own)),
  });
  const hasCheck = ["", "LOCAL ", "CASCADED "].some((level) => reader.takePhrase(`WITH ${level}CHECK OPTION`));
  const notices = [
    "A view's option has no effect: it is read-only, and its readers need the permissions for its tables.",
  ];
  return {
    type: "create plain view",
    name,
    columns,
    isReplacing,
    query,
    queryText,
    ...((hasOptions || hasCheck) && { notices }),
  };
}

export function printCreatePlainView({ name, columns, isReplacing, queryText }: CreatePlainView): string {
  return `CREATE ${isReplacing ? "OR REPLACE " : ""}VIEW ${printNameAndColumns(name, columns)} AS ${queryText}`;
}

function printNameAndColumns(name: Identifier, columns: readonly Identifier[]): string {
  return printAsWritten(name) + (columns.length === 0 ? "" : ` (${columns.map(printAsWritten).join(", ")})`);
}

/** Parses what follows REFRESH. */
export function readRefreshView(reader: TokenReader): WithoutTextRange<RefreshView> {
  reader.expectWord("MATERIALIZED", "VIEW");
  reader.takeWord("CONCURRENTLY");
  const name = readCatalogueName(reader);
  refuseUnsupported(reader, ["WITH NO DATA"]);
  return { type: "refresh view", name, properties: reader.takePhrase("WITH DATA") ? [] : readProperties(reader) };
}

export function printRefreshView({ name, properties }: RefreshView): string {
  return `REFRESH MATERIALIZED VIEW ${printAsWritten(name)}${printProperties(properties)}`;
}

function readEmittedQuery(reader: TokenReader): EmittedQuery {
  const [query, queryText] = reader.withText(() => readQuery(reader));
  return { query, queryText, ...present("emit", takeEmit(reader)) };
}

const standardReading: Reading<StandardSelect> = {
  grammar: standardGrammar,
  read: (reader) => {
    const { start } = reader.next;
    const query = readEmittedQuery(reader);
    const limit = query.emit && tryReadLimit(reader);
    const changesMax = present("changesMax", limit === undefined ? undefined : Number(limit));
    return ended(reader, { type: "standard select", ...query, ...changesMax, at: reader.since(start) });
  },
};

function ended<Result>(reader: TokenReader, statement: Result): Result {
  return reader.next.kind === "end" || reader.isSymbol(";") ? statement : reader.fail();
}

/** A dialect with ksqlDB's SELECT tries that grammar first, so that its queries keep their meaning. */
export function readTopLevelQuery(reader: TokenReader): SelectStatement | StandardSelect {
  if (!reader.dialect.hasKsqldbSelect) return reader.firstOf(standardReading);
  return reader.firstOf<SelectStatement | StandardSelect>(
    { read: (own) => ended(own, readSelect(own)) },
    standardReading,
  );
}

/** Reads that range of the text in standard SQL, although ksqlDB's dialect may accept it. Throws SqlError. */
export function readAsStandardSelect(
  text: string,
  { start, end }: TextRange,
  all: Iterable<Token> = scanTokens(" ".repeat(start) + text.slice(start, end), () => autoDialect),
): StandardSelect {
  const tokens = [...all].filter((token) => token.start >= start && token.start < end);
  return new TokenReader(text, [...tokens, { kind: "end", value: "", start: end, end }]).firstOf(standardReading);
}

export function printCreateView(view: CreateView): string {
  const head = `${view.ifNotExists ? "IF NOT EXISTS " : ""}${printNameAndColumns(view.name, view.columns)}`;
  return `CREATE ${view.isReplacing ? "OR REPLACE " : ""}MATERIALIZED VIEW ${head}${printProperties(view.properties)} AS ${printEmittedQuery(view)}`;
}

export function printStandardSelect(select: StandardSelect): string {
  return `${printEmittedQuery(select)}${select.changesMax === undefined ? "" : ` LIMIT ${select.changesMax}`}`;
}

function printEmittedQuery({ queryText, emit }: EmittedQuery): string {
  return emit === undefined ? queryText : `${queryText} EMIT ${emit}`;
}
