/**
 * Parses and prints a tsquery, such as `'fat' & ( 'rat' | 'cat':* )`: lexemes (normalized words) with `!`, `&`, `|`,
 * and `<->` for a phrase. Rows have it as PostgreSQL's text. `lexemesOf` normalizes words, and drops stop words like
 * "the".
 */
import { conditionError } from "../../../common/parser/sql-state.ts";
import { quoteLexeme, type SearchConfiguration, unquoteLexeme } from "./lexemes.ts";

export interface SearchTerm {
  readonly operator: "term";
  readonly lexeme: string;
  /** `*` for a prefix, and the weights that it matches. */
  readonly flags: string;
}

export type SearchQuery =
  | SearchTerm
  | { readonly operator: "!"; readonly operand: SearchQuery }
  | { readonly operator: Infix; readonly left: SearchQuery; readonly right: SearchQuery; readonly distance: number };

/** The loosest comes first. `<` is a phrase. */
const infixes = ["|", "&", "<"] as const;
type Infix = (typeof infixes)[number];

/** A query without its stop words. Those at its edges still count in the distances of a phrase. */
interface Part {
  readonly query?: SearchQuery | undefined;
  readonly before: number;
  readonly after: number;
}

const empty: Part = { before: 0, after: 0 };
/** Bounds the depth of the recursion. */
const searchTokensMax = 1000;
export const distanceMax = 16_384;

function limited<Item>(items: Item[]): Item[] {
  if (items.length <= searchTokensMax) return items;
  throw conditionError("program_limit_exceeded", `A tsquery can have at most ${searchTokensMax} words and operators.`);
}

function join(operator: Infix, left: Part, right: Part, step = 0): Part {
  const distance = left.after + step + right.before;
  const query = left.query && right.query && { operator, left: left.query, right: right.query, distance };
  if (operator !== "<") return query ? { ...empty, query } : left.query ? left : right;
  return {
    query: query ?? left.query ?? right.query,
    before: left.query ? left.before : distance,
    after: right.query ? right.after : distance,
  };
}

const negate = (part: Part): Part => ({ ...part, query: part.query && { operator: "!", operand: part.query } });

export function queryOfLexemes(lexemes: (string | undefined)[], operator: Infix, flags = ""): Part {
  const terms = limited(lexemes).map(
    (lexeme): Part => (lexeme === undefined ? empty : { ...empty, query: { operator: "term", lexeme, flags } }),
  );
  return { ...empty, query: terms.reduce((left, right) => join(operator, left, right, 1), empty).query };
}

/** Without a configuration, the words are lexemes already. */
export function parseSearchQuery(
  text: string,
  lexemesOf: SearchConfiguration = (word) => [word],
): SearchQuery | undefined {
  const tokens = limited([
    ...text.matchAll(/('(?:[^'\\]|''|\\.)+'|(?!')(?:[^\s!&|()<:\\]|\\.)+)(?::([*a-d]*))?|<(-|\d+)>|\S/gis),
  ]);
  const fail = (): never => {
    throw conditionError(
      "syntax_error",
      `'${text.slice(0, 100)}' is not a tsquery. For plain words, use websearch_to_tsquery.`,
    );
  };
  const readOperand = (): Part => {
    const [token, word, flags = ""] = tokens.shift() ?? fail();
    if (word !== undefined)
      return queryOfLexemes(lexemesOf(unquoteLexeme(word)), "<", [...new Set(flags.toUpperCase())].sort().join(""));
    if (token === "!") return negate(readOperand());
    const inner = token === "(" ? read(0) : fail();
    return tokens.shift()?.[0] === ")" ? inner : fail();
  };
  const read = (level: number): Part => {
    const operator = infixes[level];
    if (operator === undefined) return readOperand();
    let left = read(level + 1);
    while (tokens[0]?.[0].startsWith(operator)) {
      const step = Number(tokens.shift()?.[3]?.replace("-", "1") ?? (operator === "<" ? fail() : 0));
      left = join(operator, left, read(level + 1), step > distanceMax ? fail() : step);
    }
    return left;
  };
  const whole = tokens.length === 0 ? empty : read(0);
  return tokens.length === 0 ? whole.query : fail();
}

/** Words, "phrases", `or` and `-`. Any text is valid. */
export function parseWebSearch(text: string, lexemesOf: SearchConfiguration): SearchQuery | undefined {
  let [alternatives, current, negations, followsOperand] = [empty, empty, 0, false];
  for (const { 0: token, 1: phrase, index } of limited([
    ...text.matchAll(/-|"([^"]*)"?|[^\s!&|()<"][^\s!&|()<":]*/g),
  ])) {
    const isOr: boolean = followsOperand && token.toLowerCase() === "or" && text.slice(index + 3).trim() !== "";
    followsOperand = !isOr && token !== "-";
    if (isOr) [alternatives, current] = [join("|", alternatives, current), empty];
    else if (token === "-") negations++;
    else {
      let operand = queryOfLexemes(lexemesOf(phrase ?? token), "<");
      for (; negations > 0; negations--) operand = negate(operand);
      current = join("&", current, operand);
    }
  }
  return join("|", alternatives, current).query;
}

export function printSearchQuery(query: SearchQuery | undefined, levelMin = 0): string {
  if (query === undefined) return "";
  if (query.operator === "term") return quoteLexeme(query.lexeme) + (query.flags && `:${query.flags}`);
  if (query.operator === "!") return `!${printSearchQuery(query.operand, infixes.length)}`;
  const { operator, left, right, distance } = query;
  const level = infixes.indexOf(operator);
  const sign = operator === "<" ? `<${distance === 1 ? "-" : distance}>` : operator;
  const text = `${printSearchQuery(left, level)} ${sign} ${printSearchQuery(right, operator === "<" ? level + 1 : level)}`;
  return level < levelMin ? `( ${text} )` : text;
}
