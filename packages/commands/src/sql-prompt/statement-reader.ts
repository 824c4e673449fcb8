/**
 * Splits lines into statements, which end with a semicolon. Semicolons in strings, quoted names and comments are
 * skipped. The text still contains variables, so the parser cannot do this.
 */
import { autoDialect, type Dialect } from "@samsa/sql/dialects";
import { StartError } from "../calling/start-error.ts";

/** The maximum length of a statement, which is the limit of the server's parser. */
const statementLengthMax = 4 * 1024 * 1024;

/** The beginnings of text in which semicolons are skipped. */
const opening = /^(?:E?'|["`]|\/\*|\$.*\$)$/i;
const firstOfStatement = /--[^\r\n]*|\/\*|[^\s;]/g;
const nextInStatement = /--[^\r\n]*|\/\*|['"`;]/g;

/** PostgreSQL also has `E'…'` and dollar quotes, and a backslash begins a command that ends with its line. */
const firstOfPostgresql = /--[^\r\n]*|\/\*|\\[^\r\n]*|[^\s;]/g;
const nextInPostgresql = /--[^\r\n]*|\/\*|['"`;]|(?<![\p{L}\w$])(?:[Ee]'|\$(?:[\p{L}_][\p{L}\w]*)?\$)/gu;

export interface EnteredSqlStatement {
  readonly text: string;
  /** Line feeds and spaces instead of the preceding text, so that errors refer to positions in the whole text. */
  readonly margin: string;
  /** The lines before the margin. */
  readonly skippedLines?: number;
}

const quotedOrComment = /('[^']*'|"[^"]*"|`[^`]*`)|--[^\r\n]*|\/\*.*?\*\//gs;

/** Whether the SQL has U+FFFD outside of its comments. */
export function hasReplacedCharacters(text: string): boolean {
  return text.replace(quotedOrComment, "$1").includes("\ufffd");
}

/** For input with invalid bytes, which were decoded as U+FFFD. Throws `StartError` unless they are in comments. */
export function refuseReplacedCharacters({ text, margin, skippedLines = 0 }: EnteredSqlStatement): void {
  if (!hasReplacedCharacters(text)) return;
  const line = skippedLines + margin.split("\n").length;
  throw new StartError(`The statement in line ${line} has a character that is not UTF-8. Save the script as UTF-8.`);
}

export class SqlStatementSplitter {
  #text = "";
  /** The text before this position has been scanned. */
  #position = 0;
  #start: number | undefined;
  /** What has begun a text or comments that have not ended, the innermost last. */
  #openings: string[] = [];
  /** The number of removed line feeds, and the column where the remaining text begins. */
  #linesBefore = 0;
  #columnsBefore = 0;

  readonly #dialect: () => Dialect;

  /** The dialect is asked for after each statement that was yielded, which may have changed it. */
  constructor(dialect: () => Dialect = () => autoDialect) {
    this.#dialect = dialect;
  }

  /** Whether a statement has begun and not ended. */
  get isInside(): boolean {
    return this.#start !== undefined || this.#openings.length > 0;
  }

  /** The text of the unfinished statement. */
  get begun(): string {
    return this.#start === undefined ? "" : this.#text.slice(this.#start);
  }

  /**
   * `lines` must end with a line feed. Yields the statements that end in them. Throws `StartError` if a statement is
   * too long.
   */
  *add(lines: string): Generator<EnteredSqlStatement, void, undefined> {
    this.#text += lines;
    for (let end = this.#nextEnd(); end !== undefined; end = this.#nextEnd()) yield this.#take(end);
    if (this.#text.length > statementLengthMax)
      throw new StartError(`A statement can have at most ${statementLengthMax} characters.`);
  }

  *split(text: string): Generator<EnteredSqlStatement, void, undefined> {
    yield* this.add(`${text}\n`);
    yield* this.end();
  }

  /** Returns the last statement, whose semicolon may be missing. */
  end(): EnteredSqlStatement[] {
    if (this.#start === undefined && this.isInside && this.#dialect().nestsComments)
      throw new StartError("A comment is not closed. Each /* needs its own */.");
    return this.#start === undefined ? [] : [this.#take(this.#text.length)];
  }

  /** Returns the position after the next semicolon that ends a statement. */
  #nextEnd(): number | undefined {
    const { hasDollarQuotes, hasPsqlCommands, nestsComments } = this.#dialect();
    const [first, next] = hasDollarQuotes ? [firstOfPostgresql, nextInPostgresql] : [firstOfStatement, nextInStatement];
    while (this.#closeOpenings(nestsComments)) {
      const found = this.#find(this.#start === undefined ? first : next);
      if (found === undefined) break;
      if (opening.test(found)) this.#openings.push(found);
      const isComment = found.startsWith("--") || found === "/*";
      if (!isComment) this.#start ??= this.#position - found.length;
      if (found === ";" || (hasPsqlCommands && found.startsWith("\\"))) return this.#position;
    }
    this.#position = this.#text.length;
    return undefined;
  }

  /** Returns false if the text ends first. */
  #closeOpenings(nestsComments: boolean): boolean {
    for (let open = this.#openings.at(-1); open !== undefined; open = this.#openings.at(-1)) {
      const ofText = /^E/i.test(open) ? /\\.|''?/gs : new RegExp(open.replaceAll("$", "\\$"), "g");
      const found = this.#find(open !== "/*" ? ofText : nestsComments ? /\/\*|\*\//g : /\*\//g);
      if (found === undefined) return false;
      if (found === "/*") this.#openings.push(found);
      else if (found !== "''" && !found.startsWith("\\")) this.#openings.pop();
    }
    return true;
  }

  /** Moves behind the next match. */
  #find(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#position;
    const found = pattern.exec(this.#text)?.[0];
    if (found !== undefined) this.#position = pattern.lastIndex;
    return found;
  }

  #take(end: number): EnteredSqlStatement {
    const start = this.#start ?? 0;
    this.#cut(start);
    const margin = "\n".repeat(this.#linesBefore) + " ".repeat(this.#columnsBefore);
    const text = this.#text.slice(0, end - start);
    this.#cut(end - start);
    this.#start = undefined;
    this.#openings = [];
    this.#position = 0;
    return { text: text.trimEnd(), margin };
  }

  #cut(length: number): void {
    const lines = this.#text.slice(0, length).split(/\r\n?|\n/);
    this.#linesBefore += lines.length - 1;
    this.#columnsBefore = (lines.length > 1 ? 0 : this.#columnsBefore) + (lines.at(-1)?.length ?? 0);
    this.#text = this.#text.slice(length);
  }
}
