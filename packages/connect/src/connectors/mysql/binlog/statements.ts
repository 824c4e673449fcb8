/** What the statements in the binlog mean for the rows of tables. A statement that is not listed here is unknown. */

export interface TableName {
  readonly database: string;
  readonly table: string;
}

export interface TableAlteration {
  readonly type: "alter";
  readonly table: TableName;
  /** What it may do to existing rows. */
  readonly effect: "harmless" | "changeValues" | "removeRows";
  readonly hasCascade: boolean;
  /** With explicit_defaults_for_timestamp=OFF, existing rows get a value in such a column. */
  readonly addsTimestamp: boolean;
  /** The parts of a MERGE table. */
  readonly merged: readonly TableName[];
  /** In upper case. */
  readonly columns: Readonly<Record<"ADD" | "DROP", readonly string[]>>;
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
      readonly merged: readonly TableName[];
    }
  | TableAlteration
  /** `mayBeTemporary`: the statement, or the procedure that has run it, has used a temporary table. */
  | { readonly type: "truncate"; readonly table: TableName; readonly mayBeTemporary?: boolean }
  | { readonly type: "dropDatabase"; readonly database: string }
  | LoggedWrite
  /** ALTER TABLE that adds or removes rows. */
  | { readonly type: "moveRows"; readonly tables: readonly TableName[] }
  /** `targets`: those of `tables` that are new names. */
  | { readonly type: "dropOrRename"; readonly tables: readonly TableName[]; readonly targets: readonly TableName[] };

const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));

/** Statements that begin with one of these change no rows. */
const harmlessVerbs = words("BEGIN RELEASE REVOKE FLUSH OPTIMIZE REPAIR INSTALL UNINSTALL");
/** Creating, altering or dropping one of these changes no rows. */
const harmlessObjects = words(
  "DATABASE SCHEMA INDEX UNIQUE FULLTEXT SPATIAL VECTOR VIEW ALGORITHM SQL DEFINER TRIGGER PROCEDURE FUNCTION AGGREGATE PACKAGE EVENT USER ROLE SERVER SEQUENCE TEMPORARY INSTANCE TABLESPACE UNDO LOGFILE LIBRARY JSON",
);
const modifiers = words("LOW_PRIORITY HIGH_PRIORITY DELAYED IGNORE INTO");
/** A table loses its rows when it gets one of these engines. */
const enginesWithoutRows = words("BLACKHOLE MERGE MRG_MYISAM FEDERATED SPIDER CONNECT");
const partitionVerbs = words("DROP TRUNCATE EXCHANGE CONVERT");
const alterVerbs = words("ADD ALTER DROP REORGANIZE");
/** What ALTER TABLE adds and drops besides columns. */
const tableParts = words("INDEX KEY PRIMARY FOREIGN CONSTRAINT CHECK PARTITION");
const harmless: BinlogStatement = { type: "harmless" };
const unknown: BinlogStatement = { type: "unknown" };

/** `database`: the session's default. */
export function parseBinlogStatement(sql: string, database: string): BinlogStatement {
  return statementOf(new Tokens(sql, database));
}

/** The binlog has a statement in the character set of its client, and it is decoded as UTF-8. */
export const hasUndecodedName = (statement: BinlogStatement): boolean =>
  !("name" in statement) && JSON.stringify(statement).includes("\ufffd");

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

const otherObject = (tokens: Tokens): BinlogStatement => (harmlessObjects.has(tokens.word()) ? harmless : unknown);

/** DROP or CREATE OR REPLACE of something other than a table. */
function removal(tokens: Tokens): BinlogStatement {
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
  let hasCascade = false;
  const merged: TableName[] = [];
  // With binlog_format=ROW, the server logs the definition without the query, and then the rows.
  while (!tokens.hasEnded) {
    const word = tokens.word();
    hasCascade ||= isCascade(word, tokens);
    merged.push(...mergedTables(word, tokens));
    if (word === "SELECT" || word === "TABLE" || (word === "VALUES" && (tokens.isNext("(") || tokens.isNext("ROW"))))
      return { type: "write", tables: [table], isTemporary };
  }
  return isTemporary ? harmless : { type: "create", table, isEmpty, isReplacement, hasCascade, merged };
}

const isCascade = (word: string, tokens: Tokens): boolean =>
  (word === "DELETE" || word === "UPDATE") && (tokens.isNext("CASCADE") || tokens.isNext("SET", "NULL"));

function mergedTables(word: string, tokens: Tokens): TableName[] {
  return word === "UNION" && (tokens.skip("=", "(") || tokens.skip("(")) ? tokens.tablesUntil(")") : [];
}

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
  let movesRows = tokens.skip("IGNORE");
  if (!tokens.skipTable()) return otherObject(tokens);
  const table = tokens.table();
  const tables = [table];
  let [isRenamed, changesValues, removesRows, hasCascade, addsTimestamp] = [false, false, false, false, false];
  let verb = "";
  const merged: TableName[] = [];
  const columns = { ADD: [] as string[], DROP: [] as string[] };
  while (!tokens.hasEnded) {
    const word = tokens.word();
    if (alterVerbs.has(word)) verb = word;
    changesValues ||= word === "MODIFY" || word === "CHANGE" || word === "PRIMARY";
    changesValues ||= word === "RENAME" && tokens.isNext("COLUMN");
    changesValues ||= verb === "ADD" && fillsColumn(word, tokens);
    addsTimestamp ||= verb === "ADD" && word === "TIMESTAMP" && !tokens.isNext("NULL");
    changesValues ||= word === "CONVERT" && losesCharacters(tokens);
    // REORGANIZE PARTITION drops the rows that are in none of the new lists.
    removesRows ||= verb === "REORGANIZE" && word === "VALUES" && tokens.isNext("IN");
    removesRows ||= word === "ENGINE" && enginesWithoutRows.has(tokens.nextOptionValue());
    hasCascade ||= isCascade(word, tokens);
    merged.push(...mergedTables(word, tokens));
    if (word === "ADD" || word === "DROP") columns[word].push(...tokens.nextColumns());
    if (partitionVerbs.has(word) && tokens.skip("PARTITION")) movesRows = true;
    else if (word === "IMPORT" || word === "DISCARD") movesRows ||= tokens.skip("TABLESPACE");
    else if (word === "TABLE") {
      movesRows = true;
      tables.push(tokens.table());
    } else if (word === "RENAME" && !["COLUMN", "INDEX", "KEY"].some((part) => tokens.skip(part))) {
      if (!tokens.skip("TO")) tokens.skip("AS");
      isRenamed = true;
      tables.push(tokens.table());
    }
  }
  if (movesRows) return { type: "moveRows", tables };
  if (isRenamed) return { type: "dropOrRename", tables, targets: tables.slice(1) };
  const effect = removesRows ? "removeRows" : changesValues ? "changeValues" : "harmless";
  return { type: "alter", table, effect, hasCascade, addsTimestamp, merged, columns };
}

/** Whether the word of a new column's definition gives existing rows a value. */
function fillsColumn(word: string, tokens: Tokens): boolean {
  if (word === "DEFAULT") return !tokens.isNext("NULL");
  return word === "NOT" ? tokens.isNext("NULL") : word === "AS" || word === "AUTO_INCREMENT" || word === "SERIAL";
}

/** Without strict mode, CONVERT TO replaces the characters that the new set lacks. */
function losesCharacters(tokens: Tokens): boolean {
  const isConversion = tokens.skip("TO", "CHARACTER", "SET") || tokens.skip("TO", "CHARSET");
  return isConversion && tokens.text().toLowerCase() !== "utf8mb4";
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

interface Token {
  /** In upper case; empty if the token is quoted. */
  readonly word: string;
  readonly text: string;
  readonly isName: boolean;
}

/** The server executes the content of comments that begin with an exclamation mark, so only their ends are skipped. */
const ignored = String.raw`\s+|/\*M?!\d*|\*/|/\*.*?\*/|(?:#|--\s)[^\n]*`;
const quoted = String.raw`\x60(?:[^\x60]|\x60\x60)*\x60|"(?:[^"\\]|\\.|"")*"|'(?:[^'\\]|\\.)*'`;
const tokenPattern = new RegExp(String.raw`${ignored}|(${quoted})|([\w$\u0080-\uffff]+)|(.)`, "gs");

function* tokensOf(sql: string): Generator<Token, void, undefined> {
  for (const [, inQuotes, bare, sign] of sql.matchAll(tokenPattern)) {
    if (bare !== undefined) yield { word: bare.toUpperCase(), text: bare, isName: true };
    else if (sign !== undefined) yield { word: sign, text: sign, isName: false };
    else if (inQuotes !== undefined) {
      const quote = inQuotes.charAt(0);
      yield { word: "", text: inQuotes.slice(1, -1).replaceAll(quote + quote, quote), isName: quote !== "'" };
    }
  }
}

/** Reads only as far as needed, because the values of a statement can be large. */
class Tokens {
  readonly #source: Iterator<Token, void, undefined>;
  readonly #database: string;
  readonly #ahead: Token[] = [];

  constructor(sql: string, database: string) {
    this.#source = tokensOf(sql);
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
    const first = this.text();
    if (this.#peek(0)?.word !== "." || this.#peek(1)?.isName !== true)
      return { database: this.#database, table: first };
    this.#take();
    return { database: first, table: this.text() };
  }

  /** The value of a table option, in upper case. */
  nextOptionValue(): string {
    return this.#peek(this.isNext("=") ? 1 : 0)?.text.toUpperCase() ?? "";
  }

  /** The columns that ADD or DROP names, in upper case. ADD can have a list in parentheses. */
  nextColumns(): string[] {
    this.skip("COLUMN");
    if (!this.skip("IF", "EXISTS")) this.skip("IF", "NOT", "EXISTS");
    const firsts = [this.#peek(0)];
    for (let at = 1, depth = this.isNext("(") ? 1 : 0; depth > 0 && this.#peek(at) !== undefined; at++) {
      if (at === 1 || (depth === 1 && this.#peek(at - 1)?.word === ",")) firsts.push(this.#peek(at));
      const word = this.#peek(at)?.word;
      if (word === "(" || word === ")") depth += word === "(" ? 1 : -1;
    }
    return firsts.flatMap((each) => (each?.isName && !tableParts.has(each.word) ? each.text.toUpperCase() : []));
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
