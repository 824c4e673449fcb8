/**
 * Formats JSON, with every number and string as written. Numbers are not parsed, since that would round 64-bit ones.
 */

export type JsonTokenKind = "name" | "string" | "number" | "word" | "sign";

export interface JsonToken {
  readonly kind: JsonTokenKind;
  /** Punctuation includes the white space around it. */
  readonly text: string;
}

const indent = "  ";
/** The last string of a truncated text has no closing quote. */
const pattern = /"(?:[^"\\]|\\.)*(?:"|\\?$)|[-+\w.]+|[{}[\]:,]/gsu;

/** Returns undefined if the text is not JSON. A truncated text (`isWhole` is false) only has to look like JSON. */
export function tokenizeJson(text: string, isWhole = true): JsonToken[] | undefined {
  if (isWhole ? !isJson(text) : !/^\s*[[{]/u.test(text)) return undefined;
  const words = text.match(pattern) ?? [];
  const tokens: JsonToken[] = [];
  let depth = 0;
  const line = (): string => `\n${indent.repeat(depth)}`;
  for (const [at, word] of words.entries()) {
    const before = words[at - 1];
    const next = words[at + 1];
    if (word === "{" || word === "[") {
      const isEmpty = next === "}" || next === "]";
      if (!isEmpty) depth++;
      tokens.push({ kind: "sign", text: isEmpty ? word : word + line() });
    } else if (word === "}" || word === "]") {
      const isEmpty = before === "{" || before === "[";
      if (!isEmpty) depth--;
      tokens.push({ kind: "sign", text: isEmpty ? word : line() + word });
    } else if (word === ",") tokens.push({ kind: "sign", text: word + line() });
    else if (word === ":") tokens.push({ kind: "sign", text: ": " });
    else tokens.push({ kind: kindOf(word, next), text: word });
  }
  return tokens;
}

/** Formats JSON on one line, for lists. */
export function formatJsonOnOneLine(text: string): string | undefined {
  if (!isJson(text)) return undefined;
  return text.replaceAll(/"(?:[^"\\]|\\.)*"|[ \t\r\n]+/gsu, (word) => (word.startsWith('"') ? word : ""));
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function kindOf(word: string, next: string | undefined): JsonTokenKind {
  if (word.startsWith('"')) return next === ":" ? "name" : "string";
  return /^[-\d]/u.test(word) ? "number" : "word";
}
