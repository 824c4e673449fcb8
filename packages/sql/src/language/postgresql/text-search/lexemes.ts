/**
 * Turns a text into *lexemes* for full-text search. The text is split into the tokens of PostgreSQL's default parser,
 * and a *configuration* normalizes each. `english` turns "The running dogs" into a stop word, `run` and `dog`.
 */

import { stem } from "porter2";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { DatabaseSettings } from "../../settings/database-settings.ts";
import { caseRulesOf } from "../expressions/texts.ts";

/** Returns one item for each position; undefined for a stop word. */
export type SearchConfiguration = (text: string) => (string | undefined)[];

/** Returns undefined for a stop word. */
export type Dictionary = (token: string) => string | undefined;

/** Longer tokens are ignored, as in PostgreSQL. */
export const tokenBytesMax = 2046;

// Each repetition that can fail has a bound, so the time is linear in the text.
const word = String.raw`[\p{L}\p{M}\p{Nd}]`;
const part = String.raw`\d{0,64}\p{L}${word}*`;
const labels = String.raw`[a-z\d](?:[-_.]?[a-z\d]){0,253}`;
const host = String.raw`${labels}\.[a-z]{2,64}(?![a-z\d])(?::\d+)?`;
const directory = String.raw`/(?:\.\.?/){0,64}[.~]?`;
const tag = String.raw`<(?:/?[a-z_:][\w:.-]{0,64}|!d|\?x)(?:/|(?:\s|(?<=!d|\?x))(?:[\w\s=#/:.&?%~-]|"[^"]{0,2000}"|'[^']{0,2000}'){0,500})?>`;
export const tokenPattern: RegExp = new RegExp(
  [
    String.raw`(?<markup><(?<raw>script|style)[\s>].*?(?:</\k<raw>>|$)|<!--.{0,2000}?-->|${tag}|&(?:[a-z_:][\w:.-]{0,64}|#\d{1,9}|#x[\da-f]{1,9});|[a-z]{1,64}://)`,
    String.raw`[+-]?\d+(?:\.\d+)?e[+-]?\d+`,
    `${labels}@${host}`,
    String.raw`(?<host>${host})(?<path>/[!#-;=?-\[\]_a-z~]+)?`,
    String.raw`\d+(?:\.\d+)+`,
    String.raw`(?:\d*[a-z][a-z\d]*|\d+(?=/)|(?:^|(?<=${word}))(?:~[\w-]{0,64}|\.\.?)(?=/)|(?=/))(?:(?:\.|${directory})\w[\w-]*)+`,
    String.raw`(?<compound>${part}(?:-${part})+)(?:-(?=\d))?`,
    String.raw`[+-](?!\d+\.\d+\.\d)\d+(?:\.\d+)?`,
    `${word}+`,
  ].join("|"),
  "gisu",
);

/** Most tokens are such words. `tokenPattern` finds the same ones, but tries all other kinds first. */
const plainWordPattern = /[a-z]{1,64}(?=[,.!?]?(?: |$))/y;

function tokensOf(text: string): string[] {
  const tokens: string[] = [];
  for (let at = 0; at < text.length;) {
    while (text[at] === " ") at++;
    plainWordPattern.lastIndex = tokenPattern.lastIndex = at;
    if (plainWordPattern.test(text)) {
      tokens.push(text.slice(at, plainWordPattern.lastIndex));
      at = plainWordPattern.lastIndex;
      continue;
    }
    const match = tokenPattern.exec(text);
    if (match === null) break;
    at = tokenPattern.lastIndex;
    for (const token of partsOf(match)) if (Buffer.byteLength(token) <= tokenBytesMax) tokens.push(token);
  }
  return tokens;
}

function partsOf({ 0: token, groups = {} }: RegExpExecArray): string[] {
  const { markup, host = "", path, compound } = groups;
  if (markup !== undefined) return [];
  if (compound !== undefined) return [compound, ...compound.split("-")];
  return path === undefined ? [token] : [token, host, path];
}

const englishStopWords: ReadonlySet<string> = new Set(
  `a about above after again against all am an and any are as at be because been before being below between both but
  by can did do does doing don down during each few for from further had has have having he her here hers herself
  him himself his how i if in into is it its itself just me more most my myself no nor not now of off on once only
  or other our ours ourselves out over own s same she should so some such t than that the their theirs them
  themselves then there these they this those through to too under until up very was we were what when where which
  while who whom why will with you your yours yourself yourselves`.split(/\s+/),
);

/** A longer string would be a slice of its document, and keep that in memory. */
const stemCache = { wordsMax: 10_000, lengthMax: 12 };
const stems = new Map<string, string>();

function englishLexeme(token: string): string | undefined {
  if (englishStopWords.has(token)) return undefined;
  const known = stems.get(token);
  if (known !== undefined || !/^[\p{L}\p{M}-]+$/u.test(token)) return known ?? token;
  if (token.length > stemCache.lengthMax) return stem(token);
  if (stems.size >= stemCache.wordsMax) stems.clear();
  const lexeme = stem(token);
  stems.set(token, lexeme);
  return lexeme;
}

/** Since PostgreSQL 18, the stem of `added` is `add` and not `ad`. */
function newerEnglishLexeme(token: string): string | undefined {
  return /^[aeo]([bdfgmnprt])\1(?:ed|ing)(?:ly|s)?$/.test(token) ? token.slice(0, 3) : englishLexeme(token);
}

export function findSearchConfiguration(name: string, database: DatabaseSettings = {}): SearchConfiguration {
  const [lexemeOf, { lower }] = [dictionaryOf(name, database), caseRulesOf(database.lexeme_case ?? "full")];
  return (text) => tokensOf(lower(text)).map(lexemeOf);
}

/** Returns that of a configuration. It takes a token in any case. */
export function findDictionary(name: string, database: DatabaseSettings = {}): Dictionary {
  const [lexemeOf, { lower }] = [dictionaryOf(name, database), caseRulesOf(database.lexeme_case ?? "full")];
  return (token) => lexemeOf(lower(token));
}

function dictionaryOf(given: string, database: DatabaseSettings): Dictionary {
  const name = given.toLowerCase().replace("pg_catalog.", "");
  if (name === "simple") return (token) => token;
  if (name === "english") return database.english_stems === "18" ? newerEnglishLexeme : englishLexeme;
  throw conditionError(
    "feature_not_supported",
    `The text search configuration ${given} is not supported. Use english or simple.`,
  );
}

export const quoteLexeme = (lexeme: string): string =>
  `'${/['\\]/.test(lexeme) ? lexeme.replace(/['\\]/g, "$&$&") : lexeme}'`;
export const unquoteLexeme = (text: string): string =>
  text.startsWith("'") ? text.slice(1, -1).replace(/['\\](.)/gs, "$1") : text.replace(/\\(.)/gs, "$1");
