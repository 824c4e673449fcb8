/** The words of a filter: texts, numbers, names and signs. Most texts need no quotes. */

/** The record's own variables. All other names are fields of its JSON value. */
const variables = ["key", "value", "json", "headers", "partition", "offset", "timestamp"];
/** Functions of CEL that bind a name for the elements of a list, such as `lines.exists(line, line.count == 3)`. */
export const celLoopMacros: ReadonlySet<string> = new Set(["all", "exists", "exists_one", "filter", "map"]);

export interface FilterToken {
  /** `bare` is a text without the quotes that CEL needs, and `known` a variable or a constant. */
  readonly kind: "text" | "bare" | "number" | "known" | "name" | "sign";
  readonly text: string;
  readonly start: number;
}

const letter = String.raw`[\p{L}_$]`;
const name = String.raw`${letter}[\p{L}\p{N}_$]*`;
const text = String.raw`[rRbB]{0,2}(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')`;
/** Phones and word processors write these. */
const curlyText = `[“„”][^“„”]*[“”]|[‘‚’][^‘‚’]*[‘’]`;
/** A field may have hyphens in its name, as in `order-id`. With spaces around it, a hyphen is a minus. */
const hyphen = String.raw`-(?!(?:${variables.join("|")})\b)`;
/** Digits after a zero are a text, as in `zip = 0150`. */
const number = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?`;
const bareCharacter = String.raw`[\p{L}\p{N}_$.@:/+-]`;
const constants = ["true", "false", "null"];
const loopName = new RegExp(String.raw`\b(?:${[...celLoopMacros].join("|")})\s*\(\s*(\w+)\s*,`, "gu");

/** What follows a comparison needs no quotes, as in `id = ORD-12`, unless it is a number or a known name. */
function patternOf(known: readonly string[]): RegExp {
  const isCompared = String.raw`(?<=(?:[=<>]|\b(?:(?i:contains)|(?i:in)\s*[[(](?:[^\])]*,)?))\s*)`;
  const isKnown = String.raw`(?:${known.join("|")}|(?i:${constants.join("|")}))\b`;
  const isOther = `(?!${isKnown}|${number}(?:[-+*/]${number})?(?!${bareCharacter}))`;
  const bare = String.raw`${isCompared}${isOther}${bareCharacter}+(?!${bareCharacter}|\s*[([])`;
  const sign = String.raw`\b(?i:is)(?:\s+(?i:not))?(?=\s+(?i:null)\b)|&&|\|\||[=!<>]=|<>`;
  return new RegExp(
    String.raw`(?<text>${text})|(?<bare>${curlyText}|${bare})|(?<number>\d[\w.]*)|(?<sign>${sign})|(?<name>${name}(?:${hyphen}${name})*)|\S`,
    "gsu",
  );
}

export function tokenizeFilter(filter: string): FilterToken[] {
  const known = [...variables, ...Array.from(filter.matchAll(loopName), ([, bound = ""]) => bound)];
  return Array.from(filter.matchAll(patternOf(known)), ({ groups = {}, index, 0: text }) => {
    const kind = (["text", "bare", "number", "name"] as const).find((each) => groups[each] !== undefined) ?? "sign";
    const constant = constants.find((each) => each === text.toLowerCase());
    const isKnown = kind === "name" && (constant !== undefined || known.includes(text));
    return { kind: isKnown ? "known" : kind, text: constant ?? text, start: index };
  });
}
