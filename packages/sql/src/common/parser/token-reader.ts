/**
 * Reads the tokens of a text, and records which alternatives the parser has tried at each. Errors list them as
 * expected, and suggest the one that a misspelt word was meant to be.
 *
 *     text ─▶ lexer.ts ─▶ this reader ─▶ a parser ─▶ tree ─▶ its printer ─▶ text
 *
 * - Keywords are not reserved, so columns may be named `key`, `time` or `topic`. Only the words in `names.ts` need
 *   backticks.
 * - Unquoted names become upper case, except for topics: `PRINT orders` prints the topic `orders`. `foldName` has
 *   PostgreSQL's rule.
 * - Number literals keep their digits in the tree. Types decide later what `1.10` or `9007199254740993` becomes.
 * - `a NOT IN (1)` and `NOT a IN (1)` are the same tree, as in ksqlDB, and are printed as the first.
 * - The catalogue checks WITH properties, functions and user-defined types; no parser does.
 */

import assert from "node:assert";
import { autoDialect, type Dialect } from "../dialects.ts";
import { distinctErrorText, findDistinct } from "./distinct.ts";
import type { Expression } from "./expression-tree.ts";
import type { IncrementalWork } from "./incremental-work.ts";
import { readTokens, type Token } from "./lexer.ts";
import { chainedOperatorsMax, nestingDepthMax, relationsMax } from "./limits.ts";
import { foldName, printTextLiteral, reservedWords } from "./names.ts";
import { findClosestName } from "./nearest-name.ts";
import { replaceControlCharacters, SqlError } from "./sql-error.ts";
import { type SqlCondition, withCondition } from "./sql-state.ts";
import type { Identifier, TextRange } from "./tree.ts";

/** Characters of an unexpected token that an error shows. */
const shownTokenLengthMax = 40;

const kindNames = { number: "a number", text: "a text in quotes" } as const;

/** The rules of standard SQL, which replace ksqlDB's in the parsers of names and expressions. */
export interface Grammar {
  readonly reservedWords: ReadonlySet<string>;
  readonly readExpression: (reader: TokenReader) => Expression;
}

/** One way to parse the next tokens. `firstOf` tries several readings from the same position. */
export interface Reading<Result> {
  readonly grammar?: Grammar;
  readonly read: (reader: TokenReader) => Result;
}

/** Ends a reading that has failed. An SqlError would cost more, since it counts the lines of the whole text. */
class ReadingRefused extends Error {
  offset = 0;
  condition: SqlCondition = "syntax_error";
}

/** Tokens that are scanned or parsed between two yields. */
export const tokensPerYield = 2000;

/** Ends a pass of `readIncrementally`. */
class ReadingPaused extends Error {}

/** The state of a reader before an item of a long list. */
interface ListCheckpoint {
  readonly readItem: unknown;
  readonly grammar: Grammar | undefined;
  readonly items: unknown[];
  count: number;
  position: number;
  relations: number;
  chainedOperators: number;
}

/** What `readIncrementally` keeps from one pass over a statement to the next. */
interface ReadingProgress {
  /** By the position of the list. Each reading of it has its own. */
  readonly checkpoints: Map<number, ListCheckpoint[]>;
  tokensOfPass: number;
}

export class TokenReader {
  readonly dialect: Dialect;
  #reading: Reading<unknown> | undefined;
  readonly #text: string;
  readonly #tokens: readonly Token[];
  #progress: ReadingProgress | undefined;
  #position = 0;
  #depth = 0;
  #relations = 0;
  #chainedOperators = 0;
  /** The alternatives that the parser has tried at this token. */
  #expected: string[] = [];
  /** Further valid words at this token, for suggestions only: they would make the list of expected ones too long. */
  #possible: (readonly string[])[] = [];
  /** The previous token if it was read as a name, but may be a misspelt one of these keywords. */
  #ambiguous: { readonly token: Token; readonly keywords: ReadonlySet<string> } | undefined;

  constructor(text: string, tokens: readonly Token[] = readTokens(text), dialect: Dialect = autoDialect) {
    this.dialect = dialect;
    this.#text = text;
    this.#tokens = tokens;
  }

  /**
   * A recursive parser cannot yield. So a long list throws when it has read enough, and the next pass parses the
   * statement from its start again, but skips the items that the list has.
   */
  static *readIncrementally<Result>(
    create: () => TokenReader,
    read: (reader: TokenReader) => Result,
  ): IncrementalWork<Result> {
    for (const checkpoints: ReadingProgress["checkpoints"] = new Map(); ; yield) {
      const reader = create();
      reader.#progress = { checkpoints, tokensOfPass: 0 };
      try {
        return read(reader);
      } catch (error) {
        if (!(error instanceof ReadingPaused)) throw error;
      }
    }
  }

  get grammar(): Grammar | undefined {
    return this.#reading?.grammar;
  }

  /** Returns the first reading that succeeds. Otherwise throws the error of the first of those that came furthest. */
  firstOf<Result>(...readings: readonly Reading<Result>[]): Result {
    let furthest: { readonly position: number; readonly error: ReadingRefused } | undefined;
    for (const reading of readings) {
      const reader = new TokenReader(this.#text, this.#tokens, this.dialect);
      [reader.#reading, reader.#position, reader.#depth] = [reading, this.#position, this.#depth];
      reader.#progress = this.#progress;
      try {
        const result = reading.read(reader);
        [this.#position, this.#expected, this.#possible] = [reader.#position, reader.#expected, reader.#possible];
        this.#ambiguous = reader.#ambiguous;
        return result;
      } catch (error) {
        if (!(error instanceof ReadingRefused)) throw error;
        if (reader.#position > (furthest?.position ?? -1)) furthest = { position: reader.#position, error };
      }
    }
    assert(furthest !== undefined, "there is at least one reading");
    return this.refuse(furthest.error.message, furthest.error.offset, furthest.error.condition);
  }

  /** Also returns the text that was read, with literals in place of the parameters of a template. */
  withText<Result>(read: () => Result): readonly [Result, string] {
    const first = this.#position;
    let [text, copied] = ["", this.next.start];
    const result = read();
    for (const { kind, value, start, end } of this.#tokens.slice(first, this.#position)) {
      if (this.#text[start] !== "$") continue;
      text += `${this.#text.slice(copied, start)} ${kind === "text" ? printTextLiteral(value) : value} `;
      copied = end;
    }
    return [result, (text + this.#text.slice(copied, this.since(copied).end)).trimEnd()];
  }

  /** Reads a text in dollar quotes, and returns a reader of the SQL in it. */
  readBlock(): TokenReader {
    const { kind, value, start } = this.next;
    if (kind !== "text" || this.#text[start] !== "$") this.fail("a block in dollar quotes");
    this.advance();
    const offset = this.#text.indexOf("$", start + 1) + 1;
    const tokens = readTokens(value, this.dialect).map((each) => ({
      ...each,
      start: each.start + offset,
      end: each.end + offset,
    }));
    return new TokenReader(this.#text, tokens, this.dialect);
  }

  get next(): Token {
    return this.peek(0);
  }

  /** Returns the token `ahead` positions after the next one; the end token if there are fewer. */
  peek(ahead: number): Token {
    const token = this.#tokens[this.#position + ahead] ?? this.#tokens.at(-1);
    if (token === undefined) throw new TypeError("the list of tokens lacks the end token");
    return token;
  }

  /** Like `peek`, but returns undefined if the token is not a symbol. */
  symbolAhead(ahead: number): string | undefined {
    const { kind, value } = this.peek(ahead);
    return kind === "symbol" ? value : undefined;
  }

  /** Like `peek`, but returns an empty text if the token is not a word. */
  wordAhead(ahead: number): string {
    const { kind, value } = this.peek(ahead);
    return kind === "word" ? value : "";
  }

  /** The range from `start` to the end of the last token that was read. */
  since(start: number): TextRange {
    return { start, end: this.#tokens[this.#position - 1]?.end ?? start };
  }

  /** Records an alternative: `what` for the list of expected ones, `words` for suggestions. */
  expecting(what: string, words: readonly string[] = []): void {
    this.#expected.push(what);
    this.#possible.push(words);
  }

  isWord(word: string): boolean {
    this.#expected.push(word);
    return this.next.kind === "word" && this.next.value === word;
  }

  isSymbol(symbol: string): boolean {
    this.#expected.push(`'${symbol}'`);
    return this.next.kind === "symbol" && this.next.value === symbol;
  }

  /** Reads the word if it is next. The words of `rest` must follow it, as in GROUP BY. */
  takeWord(word: string, ...rest: readonly string[]): boolean {
    if (!this.isWord(word)) return false;
    this.advance();
    this.expectWord(...rest);
    return true;
  }

  /** Reads the words if all of them are next. Errors do not list them as expected. */
  takePhrase(phrase: string): boolean {
    const words = phrase.split(" ");
    return words.every((word, ahead) => this.wordAhead(ahead) === word) && words.every(() => this.advance());
  }

  takeSymbol(symbol: string): boolean {
    return this.isSymbol(symbol) && this.advance();
  }

  /** Reads the next token if it is of that kind, and returns its value. */
  takeKind(kind: "number" | "text"): string | undefined {
    this.#expected.push(kindNames[kind]);
    const { kind: found, value } = this.next;
    return found === kind && this.advance() ? value : undefined;
  }

  expectWord(...words: readonly string[]): void {
    for (const word of words) if (!this.takeWord(word)) this.fail();
  }

  expectSymbol(symbol: string): void {
    if (!this.takeSymbol(symbol)) this.fail();
  }

  /** Whether the next token is a name: quoted, or a word that is not reserved. */
  isName(what = "a name"): boolean {
    this.#expected.push(what);
    const { kind, value } = this.next;
    return kind === "quoted name" || (kind === "word" && !(this.grammar?.reservedWords ?? reservedWords).has(value));
  }

  /** `keywords` are valid at this position too; an error later may suggest that the name is a misspelt one of them. */
  readName(what?: string, keywords?: ReadonlySet<string>): Identifier {
    if (!this.isName(what)) this.fail();
    const token = this.next;
    const name = this.readLabel();
    if (keywords !== undefined) this.#ambiguous = { token, keywords };
    return name;
  }

  /** Reads a name where a reserved word is one too. */
  readLabel(): Identifier {
    const { kind, value: name, start, end } = this.next;
    if (kind !== "word" && kind !== "quoted name") this.fail("a name");
    this.advance();
    if (this.grammar === undefined) return { name, at: { start, end } };
    if (this.dialect.foldsToLowerCase) return { ...foldName(name, this.#text.slice(start, end)), at: { start, end } };
    return { name, written: kind === "word" ? this.#text.slice(start, end) : name, at: { start, end } };
  }

  /** Reads a name in its original case. */
  readWritten(): string {
    const { kind, start, end } = this.next;
    const { name } = this.readName();
    return kind === "word" ? this.#text.slice(start, end) : name;
  }

  /** `[[AS] name]`. Without AS, the name may be a misspelt keyword, as in `SELECT id FORM orders`. */
  takeAlias(): Identifier | undefined {
    if (this.takeWord("AS")) return this.grammar === undefined ? this.readName() : this.readLabel();
    if (this.dialect.hasRowWrites && this.wordAhead(0) === "RETURNING") return undefined;
    return this.isName() ? this.readName(undefined, reservedWords) : undefined;
  }

  /** Reads the next token, whatever it is. */
  advance(): true {
    this.#position++;
    if (this.#progress !== undefined) this.#progress.tokensOfPass++;
    this.#expected.length = 0;
    this.#possible.length = 0;
    this.#ambiguous = undefined;
    return true;
  }

  list<Item>(readItem: () => Item): Item[] {
    const items = [readItem()];
    while (this.takeSymbol(",")) items.push(readItem());
    return items;
  }

  /** A list that can have thousands of items. `readItem` is a constant function without other effects. */
  longList<Item>(readItem: (reader: TokenReader) => Item): Item[] {
    const [progress, start, { grammar }] = [this.#progress, this.#position, this];
    if (progress === undefined) return this.list(() => readItem(this));
    const all = progress.checkpoints.get(start) ?? [];
    let checkpoint = all.find((each) => each.readItem === readItem && each.grammar === grammar);
    const items = (checkpoint?.items ?? []) as Item[];
    if (checkpoint !== undefined) {
      ({ position: this.#position, relations: this.#relations, chainedOperators: this.#chainedOperators } = checkpoint);
      [items.length, this.#expected, this.#possible, this.#ambiguous] = [checkpoint.count, [], [], undefined];
    }
    // A pass reads at least as many new tokens as it has read again, so all passes together take linear time.
    const end = this.#position + Math.max(tokensPerYield, progress.tokensOfPass);
    for (items.push(readItem(this)); this.takeSymbol(","); items.push(readItem(this))) {
      if (checkpoint === undefined && this.#position < end) continue;
      const state = {
        count: items.length,
        position: this.#position,
        relations: this.#relations,
        chainedOperators: this.#chainedOperators,
      };
      if (checkpoint !== undefined) Object.assign(checkpoint, state);
      else {
        checkpoint = { readItem, grammar, items, ...state };
        progress.checkpoints.set(start, [...all, checkpoint]);
      }
      if (this.#position >= end) throw new ReadingPaused();
    }
    return items;
  }

  inParentheses<Inner>(readInner: () => Inner): Inner {
    this.expectSymbol("(");
    const inner = readInner();
    this.expectSymbol(")");
    return inner;
  }

  /** Parses a recursive part. Too deep nesting is refused before the stack overflows. */
  nested<Inner>(readInner: () => Inner): Inner {
    if (this.#depth === nestingDepthMax) this.refuse(`more than ${nestingDepthMax} nested expressions`);
    this.#depth++;
    const inner = readInner();
    this.#depth--;
    return inner;
  }

  countChainedOperator(): void {
    this.#chainedOperators++;
    if (this.#chainedOperators > chainedOperatorsMax) {
      this.refuse(`a statement can chain at most ${chainedOperatorsMax} operators`);
    }
  }

  countRelation(): void {
    if (++this.#relations > relationsMax)
      this.refuse(`a query can have at most ${relationsMax} joins, set operations and subqueries`);
  }

  /** Throws an SqlError: the next token is none of the expected alternatives. */
  fail(what?: string): never {
    const distinct = findDistinct(this.#tokens.slice(Math.max(0, this.#position - 3), this.#position));
    if (distinct !== undefined && this.grammar === undefined) this.refuse(distinctErrorText, distinct.start);
    if (what !== undefined) this.#expected.push(what);
    const expected = [...new Set(this.#expected)];
    const found = this.next;
    const meant =
      found.kind === "word" ? findClosestName(found.value, [...expected, ...this.#possible.flat()]) : undefined;
    if (meant === undefined) this.#failBefore();
    const there = found.kind === "end" ? "the text ends" : `there is ${this.#shown(found)}`;
    const hint =
      meant === undefined
        ? quotingHint(found, expected, this.dialect.foldsToLowerCase ? "double quotes" : "backticks")
        : `. Did you mean ${meant}?`;
    this.refuse(`expected ${listed(expected)}, but ${there}${hint}`);
  }

  /** Throws an SqlError for the previous token if that was read as a name and is almost a keyword. */
  #failBefore(): void {
    if (this.#ambiguous === undefined) return;
    const { token, keywords } = this.#ambiguous;
    const meant = token.kind === "word" ? findClosestName(token.value, keywords) : undefined;
    if (meant === undefined) return;
    const reason = `unexpected ${this.#shown(token)}. Did you mean ${meant}?`;
    this.refuse(reason, token.start);
  }

  /** Throws an SqlError at the next token, or at `offset`. */
  refuse(reason: string, offset: number = this.next.start, condition: SqlCondition = "syntax_error"): never {
    if (this.#reading !== undefined) throw Object.assign(new ReadingRefused(reason), { offset, condition });
    throw withCondition(condition, new SqlError(this.#text, offset, reason));
  }

  #shown({ kind, value, start, end }: Token): string {
    if (kind === "symbol") return `'${value}'`;
    return replaceControlCharacters(this.#text.slice(start, Math.min(end, start + shownTokenLengthMax)));
  }
}

/** Suggests backticks if a reserved word, such as the column LIMIT, stands where only a name is possible. */
function quotingHint({ kind, value }: Token, expected: readonly string[], quotes: string): string {
  const isNamePossible = expected.includes("a name") || expected.includes("a value");
  const isClausePossible = expected.some((word) => reservedWords.has(word));
  const isMeant = kind === "word" && reservedWords.has(value) && isNamePossible && !isClausePossible;
  return isMeant ? `. With ${quotes} it would be a name` : "";
}

/** `A`, `A or B`, `A, B or C`. */
function listed(words: readonly string[]): string {
  if (words.length < 2) return words.join();
  return `${words.slice(0, -1).join(", ")} or ${words.at(-1)}`;
}
