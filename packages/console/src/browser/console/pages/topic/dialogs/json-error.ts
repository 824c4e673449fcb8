/** Finds the first syntax error in JSON. `JSON.parse` reports its position in some browsers only. */

export interface JsonSyntaxError {
  readonly message: string;
  readonly at: number;
  /** From 1. */
  readonly line: number;
  readonly column: number;
}

/** What may come next. */
type Expected = "value" | "first value" | "name" | "first name" | "colon" | "next" | "end";

const word =
  /"(?:[^"\\\p{Cc}]|\\(?:["\\/bfnrt]|u[\da-fA-F]{4}))*"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?(?![\w.])|(?:true|false|null)(?!\w)|[{}[\]:,]/uy;
const space = /[ \t\r\n]*/uy;

const formatExpected: Readonly<Record<Expected, string>> = {
  value: "a value is expected here",
  "first value": "a value or “]” is expected here",
  name: "a name in double quotes is expected here",
  "first name": "a name in double quotes or “}” is expected here",
  colon: "a colon is expected here",
  next: "a comma or the closing bracket is missing here",
  end: "the JSON ends before this",
};

/** Returns undefined if the text is valid JSON. */
export function findJsonError(text: string): JsonSyntaxError | undefined {
  const open: ("{" | "[")[] = [];
  let expected: Expected = "value";
  const afterValue = (): Expected => (open.length === 0 ? "end" : "next");
  for (let at = 0; ;) {
    space.lastIndex = at;
    space.test(text);
    at = space.lastIndex;
    if (at === text.length) return expected === "end" ? undefined : errorAt(text, at, formatExpected[expected]);
    word.lastIndex = at;
    const [found = ""] = word.exec(text) ?? [];
    const next: ReturnType<typeof after> = found === "" ? undefined : after(found, expected, open);
    if (next === undefined) return errorAt(text, at, reasonAt(text, at, found, expected));
    expected = next === "value is over" ? afterValue() : next;
    at += found.length;
  }
}

/** Returns what may come after the word; undefined if the word itself may not come here. */
function after(found: string, expected: Expected, open: ("{" | "[")[]): Expected | "value is over" | undefined {
  const isValue = expected === "value" || expected === "first value";
  if (found === "{" || found === "[") {
    if (!isValue) return undefined;
    open.push(found);
    return found === "{" ? "first name" : "first value";
  }
  if (found === "}" || found === "]") {
    const isFirst = expected === (found === "}" ? "first name" : "first value");
    if (!isFirst && expected !== "next") return undefined;
    if (open.at(-1) !== (found === "}" ? "{" : "[")) return undefined;
    open.pop();
    return "value is over";
  }
  if (found === ",") return expected !== "next" ? undefined : open.at(-1) === "{" ? "name" : "value";
  if (found === ":") return expected === "colon" ? "value" : undefined;
  if (expected === "name" || expected === "first name") return found.startsWith('"') ? "colon" : undefined;
  return isValue ? "value is over" : undefined;
}

function reasonAt(text: string, at: number, found: string, expected: Expected): string {
  if (found === "" && text[at] === '"' && expected !== "next" && expected !== "end")
    return "this text has no closing quote, or a character that needs a backslash";
  return formatExpected[expected];
}

function errorAt(text: string, at: number, message: string): JsonSyntaxError {
  const lines = text.slice(0, at).split("\n");
  return { message, at, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}
