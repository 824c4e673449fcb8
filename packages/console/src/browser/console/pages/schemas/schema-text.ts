/** Schemas as text: formatted, compared, and with the position of an error. */
import { diffLines } from "diff";
import { findPositionInErrorMessage, type TextPosition, textPositionAtOffset } from "../../editor/text-position.ts";
import { findJsonError } from "../topic/dialogs/json-error.ts";
import { tokenizeJson } from "../topic/values/json-text.ts";

/** An object or a list without others in it, as `tokenizeJson` prints it. Strings have no line feeds. */
const innermost = /[{[]\n(?:.*[^{[\n]\n)+? *[}\]]/g;
const lineLengthMax = 70;

/** Registries store JSON in one line. Numbers stay as they are written, and a short field gets one line. */
export function formatSchema(schema: string): string {
  const tokens = tokenizeJson(schema);
  if (tokens === undefined) return schema.trimEnd();
  const expanded = tokens.map(({ text }) => text).join("");
  return expanded.replace(innermost, (block, offset: number) => {
    const line = block.replaceAll(/\n */g, " ");
    return offset > 0 && line.length <= lineLengthMax ? line : block;
  });
}

export interface DiffLine {
  readonly change: "added" | "removed" | "same";
  readonly text: string;
}

/** Comparing takes quadratic time. Beyond so many changed lines, all lines count as changed. */
const changedLinesMax = 2000;

export function diffSchemas(older: string, newer: string): DiffLine[] {
  // A new last field adds a comma to the line before it.
  const comparator = (a: string, b: string) => a.replace(/,?\n?$/, "") === b.replace(/,?\n?$/, "");
  const options = { maxEditLength: changedLinesMax, comparator };
  const parts = diffLines(`${older}\n`, `${newer}\n`, options) ?? [
    { value: `${older}\n`, added: false, removed: true },
    { value: `${newer}\n`, added: true, removed: false },
  ];
  return parts.flatMap(({ value, added, removed }) =>
    value
      .split("\n")
      .slice(0, -1)
      .map((text): DiffLine => ({ change: added ? "added" : removed ? "removed" : "same", text })),
  );
}

export interface SchemaError {
  readonly message: string;
  readonly position: TextPosition | undefined;
}

/**
 * Registries report no line and column in JSON. So the page finds the syntax error, the JSON pointer of the message, or
 * the name that it quotes.
 */
export function locateSchemaError(message: string, schema: string, schemaType: string): SchemaError {
  if (schemaType === "PROTOBUF") {
    const reported = findPositionInErrorMessage(message, schema);
    return { message, position: positionOfName(message, schema, "", reported?.line) ?? reported };
  }
  const json = withoutComments(schema);
  const syntax = findJsonError(json);
  if (syntax !== undefined) return { message: `The schema is not JSON: ${syntax.message}.`, position: syntax };
  return { message, position: locateJsonPointer(message, json) ?? positionOfName(message, json, '"') };
}

/** Finds the last name that the message quotes or ends with, only within `line` if there is one. */
function positionOfName(message: string, schema: string, quote: string, line?: number): TextPosition | undefined {
  const names = Array.from(
    message.matchAll(/"([^"]+)"|'([^']+)'|: ([\w.$-]+)$/g),
    (found) => found[1] ?? found[2] ?? found[3],
  );
  const lines = schema.split("\n");
  for (const name of names.toReversed()) {
    const index = lines.findIndex((text, at) => (line ?? at + 1) === at + 1 && text.includes(quote + name + quote));
    if (index >= 0) return { line: index + 1, column: (lines[index]?.indexOf(quote + name + quote) ?? 0) + 1 };
  }
  return undefined;
}

/** Finds the value at a pointer such as `/fields/0/type`. */
export function locateJsonPointer(message: string, json: string): TextPosition | undefined {
  const pointer = /(?:^|: )(\/.*?): /.exec(message)?.[1];
  if (pointer === undefined) return undefined;
  /** For each open bracket, the index or the name of the current value; null while a name is expected. */
  const path: (number | string | null)[] = [];
  for (const { 0: token, index } of json.matchAll(/"(?:[^"\\]|\\.)*"|[-+\w.]+|[{}[\],]/g)) {
    const last = path.at(-1);
    if (token === "}" || token === "]") path.pop();
    else if (token === ",") path[path.length - 1] = typeof last === "number" ? last + 1 : null;
    else if (last === null) path[path.length - 1] = token.slice(1, -1).replaceAll("~", "~0").replaceAll("/", "~1");
    else if (`/${path.join("/")}` === pointer) return textPositionAtOffset(json, index);
    else if (token === "{" || token === "[") path.push(token === "{" ? null : 0);
  }
  return undefined;
}

/** Avro allows comments. */
function withoutComments(json: string): string {
  return json.replace(/"(?:[^"\\\n]|\\.)*"?|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g, (token) =>
    token.startsWith("/") ? token.replaceAll(/[^\n]/g, " ") : token,
  );
}
