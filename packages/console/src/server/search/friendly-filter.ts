/**
 * Translates conditions as users write them to CEL: `total > 100 and city = Oslo` becomes
 * `json.total > 100 && json.city == "Oslo"`. CEL itself stays as it is, so both can be mixed.
 */
import { type FilterToken, tokenizeFilter } from "./filter-tokens.ts";

export interface TextSpan {
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

export interface CelFilterTranslation {
  readonly cel: string;
  /** Converts a span in `cel` to the span in the original text. */
  spanOf(span: TextSpan): TextSpan;
}

const plainName = /^[A-Za-z_]\w*$/;
const signs: Readonly<Record<string, string>> = { "=": "==", "<>": "!=", is: "==", "is not": "!=" };
const operators: Readonly<Record<string, string>> = { and: "&&", or: "||", in: "in" };
/** After these, a number is only a part of what is compared. */
const calculations: ReadonlySet<string> = new Set(["+", "-", "*", "/", "%", ".", "["]);

export function translateFilterToCel(filter: string): CelFilterTranslation {
  const words = tokenizeFilter(filter);
  const pieces = new Pieces(filter);
  /** The depths of the brackets in which a `not` is open: it applies up to the next `and`, `or` or closing bracket. */
  const negations: number[] = [];
  /** The depths of lists in round brackets, as in `city in (Oslo, Lima)`. */
  const lists: number[] = [];
  let depth = 0;
  const endNegations = (at: number): void => {
    for (; negations.at(-1) === depth; negations.pop()) pieces.add(")", at, at);
  };
  for (const [index, word] of words.entries()) {
    const [before, after] = [words[index - 1]?.text ?? "", words[index + 1]?.text ?? ""];
    const { start, kind } = word;
    const end = start + word.text.length;
    const name = kind === "name" && before !== "." && after !== "." ? word.text.toLowerCase() : "";
    const operator = operators[name];
    if (["&&", "||", ")"].includes(operator ?? word.text)) endNegations(start);
    if (name === "not") {
      negations.push(depth);
      pieces.add("!(", start, end);
    } else if (name === "contains" && index > 0) pieces.add(".contains(", start, end);
    else if (operator !== undefined) pieces.add(operator, start, end);
    else if (kind === "bare") pieces.add(JSON.stringify(withoutCurlyQuotes(word.text)), start, end);
    else if (kind === "name" || kind === "known") pieces.add(nameInCel(words, index), start, end);
    else if (isLiteral(words[index + 1]) && before.toLowerCase() === "in" && word.text === "(") {
      lists.push(depth);
      pieces.add("[", start, end);
    } else if (word.text === ")" && lists.at(-1) === depth - 1) {
      lists.pop();
      pieces.add("]", start, end);
    } else if (word.text === "." && !plainName.test(after)) pieces.add("", start, end);
    else pieces.add(comparisonInCel(words, index), start, end);
    if (kind === "sign") depth += "([{".includes(word.text) ? 1 : ")]}".includes(word.text) ? -1 : 0;
    else if (before.toLowerCase() === "contains" && words[index - 2]?.text !== ".") pieces.add(")", end, end);
  }
  endNegations(filter.length);
  return pieces;
}

function isLiteral(word: FilterToken | undefined): boolean {
  return word?.kind === "text" || word?.kind === "bare" || word?.kind === "number";
}

function withoutCurlyQuotes(bare: string): string {
  return /^[“„”‘‚’]/u.test(bare) ? bare.slice(1, -1) : bare;
}

/** A number that is compared by `=` or `<>` matches the same digits as a text, too: `price = 68.3` finds `"68.30"`. */
function comparisonInCel(words: readonly FilterToken[], index: number): string {
  const isWhole = (at: number): boolean =>
    words[at]?.kind === "number" &&
    ["=", "<>"].includes(words[at - 1]?.text ?? "") &&
    !calculations.has(words[at + 1]?.text ?? "");
  const { text: word } = words[index] as FilterToken;
  if (isWhole(index + 1)) return " in ";
  if (isWhole(index)) return `numberForms(${word}, "${word}")${words[index - 1]?.text === "<>" ? " == false" : ""}`;
  return signs[word.toLowerCase().replaceAll(/\s+/gu, " ")] ?? word;
}

function nameInCel(words: readonly FilterToken[], index: number): string {
  const [before, after] = [words[index - 1]?.text, words[index + 1]?.text];
  const { text: word, kind } = words[index] as FilterToken;
  const member = `[${JSON.stringify(word)}]`;
  if (before === ".") return plainName.test(word) ? word : member;
  // `value.total` means the field, but `value.contains("a")` the text.
  if (after === "." && (word === "$" || (word === "value" && words[index + 3]?.text !== "("))) return "json";
  if (kind === "known" || after === "(") return word;
  return plainName.test(word) ? `json.${word}` : `json${member}`;
}

/** The translated words, with the white space that was between them. */
class Pieces implements CelFilterTranslation {
  cel = "";
  readonly #filter: string;
  readonly #spans: { readonly inCel: TextSpan; readonly inFilter: TextSpan }[] = [];

  constructor(filter: string) {
    this.#filter = filter;
  }

  add(piece: string, start: number, end: number): void {
    this.cel += this.#filter.slice(this.#spans.at(-1)?.inFilter.end ?? 0, start);
    this.#spans.push({
      inCel: { start: this.cel.length, end: this.cel.length + piece.length },
      inFilter: { start, end },
    });
    this.cel += piece;
  }

  spanOf({ start, end }: TextSpan): TextSpan {
    const touched = this.#spans.filter(({ inCel }) => inCel.start < Math.max(end, start + 1) && inCel.end > start);
    const length = this.#filter.length;
    return { start: touched[0]?.inFilter.start ?? length, end: touched.at(-1)?.inFilter.end ?? length };
  }
}
