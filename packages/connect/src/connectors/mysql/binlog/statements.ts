/** What the statements in the binlog mean for the rows of tables. A statement that is not listed here is unknown. */
import type { MysqlServerFlavor } from "../settings.ts";
import { type ColumnEdit, parseColumnEdits, parseColumnNames } from "./column-edits.ts";
import { fillsOnlyNewColumns, hasOnlyHarmlessActions } from "./harmless-alterations.ts";
import { type Token, tokensOf } from "./tokens.ts";

export interface TableName {
  readonly database: string;
  readonly table: string;
}

/** ALTER TABLE, or another statement that can rebuild tables. */
export interface TableAlteration {
  readonly type: "alter";
  readonly tables: readonly TableName[];
  /** It is known to keep all rows, and all values that are not generated. A column can have another name. */
  readonly keepsRows: boolean;
  /** It is known to keep them, except in the columns that it adds. */
  readonly keepsOtherColumns: boolean;
  /** It is ENGINE=InnoDB, which defragments a table. That keeps the rows, but the former engine may have lost some. */
  readonly onlySetsInnodb?: boolean;
  /** It can remove rows, or give them other keys. */
  readonly mayRemoveRows: boolean;
  readonly hasCascade: boolean;
  readonly mayDropForeignKey: boolean;
  /** In upper case. */
  readonly columns: Readonly<Record<"ADD" | "DROP", readonly string[]>>;
  /** Those of the first table. */
  readonly edits: readonly ColumnEdit[];
}

/** INSERT and the like, whose rows are not in the binlog. */
export interface LoggedWrite {
  readonly type: "write";
  /** It can have more names than the statement changes, such as aliases. */
  readonly tables: readonly TableName[];
  /** It creates a temporary table, which can have the name of one that is read. */
  readonly isTemporary?: boolean;
}

export type BinlogStatement =
  | { readonly type: "harmless" | "unknown" | "commit" | "rollback" | "xaCommit" | "xaRollback" | "grant" }
  | { readonly type: "savepoint" | "rollbackTo"; readonly name: string }
  /** `isEmpty`: the table has no rows after the statement. `hasCascade`: a foreign key changes its rows. */
  | {
      readonly type: "create";
      readonly table: TableName;
      readonly isEmpty: boolean;
      readonly isReplacement: boolean;
      readonly hasCascade: boolean;
      /** The names of its columns, or the table that LIKE names. */
      readonly definition: readonly string[] | TableName;
    }
  | TableAlteration
  /** `mayBeTemporary`: the statement, or the procedure that has run it, has used a temporary table. */
  | { readonly type: "truncate"; readonly table: TableName; readonly mayBeTemporary?: boolean }
  | { readonly type: "dropDatabase"; readonly database: string }
  | LoggedWrite
  /** `targets`: the new names, with which `tables` ends. It begins with their former names. `edits` precede the rename. */
  | {
      readonly type: "dropOrRename";
      readonly tables: readonly TableName[];
      readonly targets: readonly TableName[];
      readonly edits?: readonly ColumnEdit[];
    };

/** InnoDB takes the other actions as RESTRICT. */
type ForeignKeyAction = "cascade" | "set null" | undefined;

export interface ForeignKeyClause {
  /** The name of an index that begins with its columns. */
  readonly index: string;
  readonly columns: readonly string[];
  readonly parent: TableName;
  readonly parentColumns: readonly string[];
  readonly onDelete: ForeignKeyAction;
  readonly onUpdate: ForeignKeyAction;
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));

/** Statements that begin with one of these change no rows. */
const harmlessVerbs = words("BEGIN RELEASE REVOKE FLUSH INSTALL UNINSTALL");
/** Creating, altering or dropping one of these changes no rows. */
const harmlessObjects = words(
  "DATABASE SCHEMA VIEW ALGORITHM SQL DEFINER TRIGGER PROCEDURE FUNCTION AGGREGATE PACKAGE EVENT USER ROLE SERVER SEQUENCE TEMPORARY INSTANCE TABLESPACE UNDO LOGFILE LIBRARY JSON SPATIAL",
);
const modifiers = words("LOW_PRIORITY HIGH_PRIORITY DELAYED IGNORE INTO");
const indexWords = words("INDEX UNIQUE FULLTEXT SPATIAL VECTOR");
/** What ALTER TABLE adds and drops besides columns. */
const tableParts = words("INDEX KEY PRIMARY FOREIGN CONSTRAINT CHECK PARTITION");
const harmless: BinlogStatement = { type: "harmless" };
const unknown: BinlogStatement = { type: "unknown" };

/** `database`: the session's default. */
export function parseBinlogStatement(sql: string, database: string, flavor: MysqlServerFlavor): BinlogStatement {
  return statementOf(new Tokens(tokensOf(sql, flavor), database));
}

/** `definition`: the result of SHOW CREATE TABLE for a table of that database. */
export function parseForeignKeys(definition: string, database: string): ForeignKeyClause[] {
  const tokens = new Tokens(tokensOf(definition, "mysql"), database);
  const clauses: ForeignKeyClause[] = [];
  const actionOn = (event: string): ForeignKeyAction => {
    if (!tokens.skip("ON", event)) return undefined;
    if (tokens.skip("CASCADE")) return "cascade";
    if (tokens.skip("SET", "NULL")) return "set null";
    tokens.skipAll(words("RESTRICT NO ACTION SET DEFAULT"));
    return undefined;
  };
  const indexes = new Map<string, readonly string[]>();
  while (!tokens.hasEnded) {
    if (tokens.skip("PRIMARY", "KEY")) indexes.set("PRIMARY", tokens.columnList());
    else if (tokens.skip("KEY")) indexes.set(tokens.text(), tokens.columnList());
    if (!tokens.skip("FOREIGN", "KEY")) {
      tokens.word();
      continue;
    }
    const columns = tokens.columnList();
    const [index = ""] = [...indexes].find(([, own]) => columns.every((name, at) => name === own[at])) ?? [];
    tokens.skip("REFERENCES");
    const [parent, parentColumns] = [tokens.table(), tokens.columnList()];
    clauses.push({ index, columns, parent, parentColumns, onDelete: actionOn("DELETE"), onUpdate: actionOn("UPDATE") });
  }
  return clauses;
}

/** The binlog has a statement in the character set of its client, and it is decoded as UTF-8. Rows have the right names of columns. */
export const hasUndecodedName = (statement: BinlogStatement): boolean =>
  !("name" in statement) && JSON.stringify({ ...statement, definition: [], edits: [] }).includes("\ufffd");

function statementOf(tokens: Tokens): BinlogStatement {
  if (tokens.hasEnded) return harmless;
  const verb = tokens.word();
  switch (verb) {
    case "COMMIT":
      return { type: "commit" };
    case "SAVEPOINT":
      return { type: "savepoint", name: tokens.text() };
    case "ROLLBACK":
      if (tokens.hasEnded) return { type: "rollback" };
      return tokens.skip("TO") ? { type: "rollbackTo", name: tokens.text() } : unknown;
    case "XA":
      if (tokens.skip("COMMIT")) return { type: "xaCommit" };
      if (tokens.skip("ROLLBACK")) return { type: "xaRollback" };
      return tokens.skip("START") || tokens.skip("END") ? harmless : unknown;
    case "SET":
      if (tokens.skip("STATEMENT")) return tokens.skipPast("FOR") ? statementOf(tokens) : unknown;
      return tokens.skip("PASSWORD") || tokens.skip("DEFAULT", "ROLE") ? harmless : unknown;
    case "ANALYZE":
      // ANALYZE UPDATE executes the update.
      return tokens.skip("TABLE") || tokens.skip("TABLES") ? harmless : statementOf(tokens);
    case "GRANT":
      return { type: "grant" };
    case "TRUNCATE":
      tokens.skip("TABLE");
      return { type: "truncate", table: tokens.table() };
    case "RENAME":
      if (tokens.skip("USER")) return harmless;
      return tokens.skipTable() ? renaming(tokens) : unknown;
    case "OPTIMIZE":
    case "REPAIR":
      return tokens.skipTable() ? rebuilding(tokens.tableList(), verb === "OPTIMIZE") : unknown;
    case "CREATE":
      return creation(tokens);
    case "ALTER":
      return alteration(tokens);
    case "DROP":
      if (tokens.skipTable()) return { type: "dropOrRename", tables: tokens.tablesUntil(";"), targets: [] };
      return removal(tokens);
    default:
      return harmlessVerbs.has(verb) ? harmless : writing(verb, tokens);
  }
}

function otherObject(tokens: Tokens): BinlogStatement {
  const word = tokens.word();
  if (indexWords.has(word) && tokens.skipPast("ON")) return rebuilding([tokens.table()], true);
  return harmlessObjects.has(word) ? harmless : unknown;
}

function rebuilding(tables: readonly TableName[], keepsRows: boolean): TableAlteration {
  return {
    type: "alter",
    tables,
    keepsRows,
    keepsOtherColumns: keepsRows,
    mayRemoveRows: !keepsRows,
    hasCascade: false,
    mayDropForeignKey: false,
    columns: { ADD: [], DROP: [] },
    edits: [],
  };
}

/** DROP or CREATE OR REPLACE of something other than a table. */
function removal(tokens: Tokens): BinlogStatement {
  // A sequence replaces a table with its name.
  if (tokens.skip("SEQUENCE")) return { type: "dropOrRename", tables: [tokens.table()], targets: [] };
  if (!tokens.skip("DATABASE") && !tokens.skip("SCHEMA")) return otherObject(tokens);
  tokens.skip("IF", "EXISTS");
  return { type: "dropDatabase", database: tokens.text() };
}

function creation(tokens: Tokens): BinlogStatement {
  const isReplacement = tokens.skip("OR", "REPLACE");
  const isTemporary = tokens.isNext("TEMPORARY", "TABLE") && tokens.skip("TEMPORARY");
  if (!tokens.skip("TABLE")) return isReplacement ? removal(tokens) : otherObject(tokens);
  const isEmpty = !tokens.skip("IF", "NOT", "EXISTS");
  const table = tokens.table();
  const isLike = tokens.skip("LIKE") || tokens.skip("(", "LIKE");
  const definition = isLike ? tokens.table() : parseColumnNames(tokens.isNext("(") ? tokens.remaining() : []);
  let hasCascade = false;
  // With binlog_format=ROW, the server logs the definition without the query, and then the rows.
  while (!tokens.hasEnded) {
    const word = tokens.word();
    hasCascade ||= isCascade(word, tokens);
    if (word === "SELECT" || word === "TABLE" || (word === "VALUES" && (tokens.isNext("(") || tokens.isNext("ROW"))))
      return { type: "write", tables: [table], isTemporary };
  }
  return isTemporary ? harmless : { type: "create", table, isEmpty, isReplacement, hasCascade, definition };
}

const isCascade = (word: string, tokens: Tokens): boolean =>
  (word === "DELETE" || word === "UPDATE") && (tokens.isNext("CASCADE") || tokens.isNext("SET", "NULL"));

function renaming(tokens: Tokens): BinlogStatement {
  const sources: TableName[] = [];
  const targets: TableName[] = [];
  do {
    sources.push(tokens.table());
    if (!tokens.skipPast("TO")) return unknown;
    targets.push(tokens.table());
  } while (tokens.skip(","));
  return { type: "dropOrRename", tables: [...sources, ...targets], targets };
}

function alteration(tokens: Tokens): BinlogStatement {
  tokens.skip("ONLINE");
  // IGNORE deletes the rows that violate a new unique key.
  const isIgnoring = tokens.skip("IGNORE");
  if (!tokens.skipTable()) return otherObject(tokens);
  const tables = [tokens.table()];
  const actions = tokens.remaining().map(({ word }) => word);
  const edits = parseColumnEdits(tokens.remaining());
  // mysqldump writes these around the rows of each table. They rebuild no table.
  if (/^(?:DIS|EN)ABLE KEYS$/.test(actions.join(" "))) return harmless;
  let [isRenamed, hasCascade] = [false, false];
  const columns = { ADD: [] as string[], DROP: [] as string[] };
  while (!tokens.hasEnded) {
    const word = tokens.word();
    hasCascade ||= isCascade(word, tokens);
    if (word === "ADD" || word === "DROP") columns[word].push(...tokens.nextColumn());
    // A partition can be exchanged with a table, or converted from or to one.
    else if (word === "TABLE") tables.push(tokens.table());
    else if (word === "RENAME" && !["COLUMN", "INDEX", "KEY"].some((part) => tokens.skip(part))) {
      if (!tokens.skip("TO") && !tokens.skip("AS")) tokens.skip("=");
      isRenamed = true;
      tables.push(tokens.table());
    }
  }
  if (isRenamed) return { type: "dropOrRename", tables, targets: tables.slice(1), edits };
  return {
    type: "alter",
    tables,
    keepsRows: !isIgnoring && hasOnlyHarmlessActions(actions),
    keepsOtherColumns: !isIgnoring && fillsOnlyNewColumns(actions),
    onlySetsInnodb:
      !isIgnoring && /^ENGINE( =)? INNODB( , (FORCE|(ALGORITHM|LOCK)( =)? \w+))*$/.test(actions.join(" ")),
    mayRemoveRows: isIgnoring || actions.some((word) => /^(?:PARTITION|PRIMARY|TABLESPACE|ENGINE)$/.test(word)),
    hasCascade,
    mayDropForeignKey: /\bDROP (?:FOREIGN|CONSTRAINT)\b/.test(actions.join(" ")),
    columns,
    edits,
  };
}

function writing(verb: string, tokens: Tokens): BinlogStatement {
  tokens.skipAll(modifiers);
  switch (verb) {
    case "INSERT":
    case "REPLACE":
      return { type: "write", tables: [tokens.table()] };
    case "UPDATE":
      return { type: "write", tables: tokens.tablesUntil("SET") };
    case "DELETE":
      // QUICK is not reserved, so elsewhere it is a name.
      tokens.skip("QUICK");
      tokens.skipAll(modifiers);
      return { type: "write", tables: tokens.tablesUntil("WHERE") };
    case "LOAD":
      return tokens.skipPast("TABLE") ? { type: "write", tables: [tokens.table()] } : unknown;
    default:
      return unknown;
  }
}

/** Reads only as far as needed, because the values of a statement can be large. */
class Tokens {
  readonly #source: Iterator<Token, void, undefined>;
  readonly #database: string;
  readonly #ahead: Token[] = [];

  constructor(source: Iterator<Token, void, undefined>, database: string) {
    this.#source = source;
    this.#database = database;
  }

  get hasEnded(): boolean {
    return this.#peek(0) === undefined;
  }

  word(): string {
    return this.#take()?.word ?? "";
  }

  text(): string {
    return this.#take()?.text ?? "";
  }

  isNext(...expected: readonly string[]): boolean {
    return expected.every((word, at) => this.#peek(at)?.word === word);
  }

  /** Skips all of the words, or none. */
  skip(...expected: readonly string[]): boolean {
    const isNext = this.isNext(...expected);
    if (isNext) this.#ahead.splice(0, expected.length);
    return isNext;
  }

  skipAll(skipped: ReadonlySet<string>): void {
    while (skipped.has(this.#peek(0)?.word ?? "")) this.#take();
  }

  skipPast(word: string): boolean {
    while (!this.hasEnded) if (this.word() === word) return true;
    return false;
  }

  /** Skips TABLE [IF EXISTS]. */
  skipTable(): boolean {
    const isTable = this.skip("TABLE") || this.skip("TABLES");
    if (isTable) this.skip("IF", "EXISTS");
    return isTable;
  }

  table(): TableName {
    // MariaDB accepts .TABLE for a table of the default database.
    this.skip(".");
    const first = this.text();
    if (this.#peek(0)?.word !== "." || this.#peek(1)?.isName !== true)
      return { database: this.#database, table: first };
    this.#take();
    return { database: first, table: this.text() };
  }

  tableList(): TableName[] {
    const tables = [this.table()];
    while (this.skip(",")) tables.push(this.table());
    return tables;
  }

  /** The names in parentheses, up to the first one of which an index has only a prefix. */
  columnList(): string[] {
    const names: string[] = [];
    while (this.skip(names.length === 0 ? "(" : ",")) {
      const name = this.text();
      if (this.isNext("(")) return names;
      names.push(name);
      this.skip("DESC");
    }
    this.skip(")");
    return names;
  }

  /** Does not skip them. */
  remaining(): readonly Token[] {
    this.#peek(Number.POSITIVE_INFINITY);
    return this.#ahead;
  }

  /** The column that ADD or DROP names, if any, in upper case. */
  nextColumn(): string[] {
    this.skip("COLUMN");
    if (!this.skip("IF", "EXISTS")) this.skip("IF", "NOT", "EXISTS");
    const next = this.#peek(0);
    return next?.isName && !tableParts.has(next.word) ? [next.text.toUpperCase()] : [];
  }

  tablesUntil(end: string): TableName[] {
    const tables: TableName[] = [];
    for (let depth = 0, next = this.#peek(0); next !== undefined; next = this.#peek(0)) {
      if (depth === 0 && next.word === end) break;
      if (next.word === "(" || next.word === ")") depth += next.word === "(" ? 1 : -1;
      if (next.isName && !separators.has(next.word)) tables.push(this.table());
      else this.#take();
    }
    return tables;
  }

  #take(): Token | undefined {
    this.#peek(0);
    return this.#ahead.shift();
  }

  #peek(at: number): Token | undefined {
    while (this.#ahead.length <= at) {
      const next = this.#source.next();
      if (next.done === true) return undefined;
      this.#ahead.push(next.value);
    }
    return this.#ahead[at];
  }
}

/** Reserved words between the names of tables. */
const separators = words("TO AS FROM USING JOIN INNER LEFT RIGHT OUTER CROSS ON AND OR ORDER BY LIMIT");
