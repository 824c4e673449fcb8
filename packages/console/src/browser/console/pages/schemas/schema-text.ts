/** Schemas as text: formatted, compared, and with the position of an error. */
import { diffLines } from "diff";
import { positionAt, positionInMessage, type TextPosition } from "../../editor/text-position.ts";
import { findJsonError } from "../topic/json-error.ts";
import { jsonTokens } from "../topic/json-text.ts";

/** An object or a list without others in it, as `jsonTokens` prints it. Strings have no line feeds. */
const innermost = /[{[]\n(?:.*[^{[\n]\n)+? *[}\]]/g;
const lineLengthMax = 70;

/** Registries store JSON in one line. Numbers stay as they are written, and a short field gets one line. */
export function formatSchema(schema: string): string {
  const tokens = jsonTokens(schema);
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

export function schemaDiff(older: string, newer: string): DiffLine[] {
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

/** Registries report no positions in JSON, so the page finds the syntax error, or the name that the message quotes. */
export function locateSchemaError(message: string, schema: string, schemaType: string): SchemaError {
  const syntax = schemaType === "PROTOBUF" ? undefined : findJsonError(withoutComments(schema));
  if (syntax !== undefined) return { message: `The schema is not JSON: ${syntax.message}.`, position: syntax };
  const reported = schemaType === "PROTOBUF" ? positionInMessage(message, schema) : undefined;
  const names = Array.from(message.matchAll(/["']([\w.$-]+)["']|: ([\w.$-]+)\.?$/g), (found) => found[1] ?? found[2]);
  const offsets = names.map((name) => schema.lastIndexOf(schemaType === "PROTOBUF" ? `${name}` : `"${name}"`));
  const offset = offsets.findLast(
    (each) => each >= 0 && (reported === undefined || positionAt(schema, each).line === reported.line),
  );
  return { message, position: offset === undefined ? reported : positionAt(schema, offset) };
}

/** Avro allows comments. */
function withoutComments(json: string): string {
  return json.replace(/"(?:[^"\\\n]|\\.)*"?|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g, (token) =>
    token.startsWith("/") ? token.replaceAll(/[^\n]/g, " ") : token,
  );
}
