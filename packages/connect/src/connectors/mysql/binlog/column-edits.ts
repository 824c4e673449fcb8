/** What CREATE TABLE and ALTER TABLE say about the names and the order of columns. */
import type { Token } from "./tokens.ts";

/** Without a place, a new column comes last, and a changed column stays where it is. */
type Place = "first" | { readonly after: string };

export type ColumnEdit =
  | { readonly type: "add"; readonly name: string; readonly place?: Place }
  | { readonly type: "drop"; readonly name: string }
  /** `to` is missing if the column keeps its name. `isOptional`: the action has IF EXISTS. */
  | {
      readonly type: "change";
      readonly name: string;
      readonly to?: string;
      readonly place?: Place;
      readonly isOptional?: true;
    };

/** How the other parts of a table begin. VECTOR, PERIOD and SYSTEM are not reserved, so columns can have these names. */
const otherPart =
  /^(?:INDEX|KEY|PRIMARY|FOREIGN|CONSTRAINT|CHECK|PARTITION|UNIQUE|FULLTEXT|SPATIAL|LIKE|VECTOR (?:INDEX|KEY|\()|PERIOD (?:FOR|IF)|SYSTEM VERSIONING) /;

/** `tokens`: those behind the table's name in ALTER TABLE. */
export function parseColumnEdits(tokens: readonly Token[]): ColumnEdit[] {
  const start = tokens[0]?.word === "NOWAIT" ? 1 : tokens[0]?.word === "WAIT" ? 2 : 0;
  return splitAtCommas(tokens.slice(start)).flatMap(editsOf);
}

/** `tokens` begin with the parenthesis around the definitions of columns and indexes. */
export function parseColumnNames(tokens: readonly Token[]): string[] {
  if (tokens[0]?.word !== "(") return [];
  return splitAtCommas(tokens.slice(1)).flatMap((part) => (isColumn(part) ? (part[0]?.text ?? []) : []));
}

const outlineOf = (tokens: readonly Token[]): string => tokens.map(({ word }) => `${word || "?"} `).join("");
const isColumn = (tokens: readonly Token[]): boolean => !otherPart.test(outlineOf(tokens.slice(0, 2)));

function editsOf(action: readonly Token[]): ColumnEdit[] {
  const head = /^(\S+) (COLUMN )?(IF (?:NOT )?EXISTS )?/.exec(outlineOf(action.slice(0, 5)));
  if (head === null) return [];
  const [words, verb, column, condition] = head;
  const rest = action.slice(words.split(" ").length - 1);
  const [name = "", second = "", third = ""] = rest.slice(0, 3).map(({ text }) => text);
  const change = { type: "change", name, ...(condition && { isOptional: true as const }) } as const;
  switch (verb) {
    case "ADD":
      if (rest[0]?.word === "(") return parseColumnNames(rest).map((each) => ({ type: "add", name: each }));
      return column || isColumn(rest) ? [{ type: "add", name, ...placeOf(rest.slice(2)) }] : [];
    case "DROP":
      return column || isColumn(rest) ? [{ type: "drop", name }] : [];
    case "MODIFY":
      return [{ ...change, ...placeOf(rest.slice(2)) }];
    case "CHANGE":
      return [{ ...change, ...(second !== name && { to: second }), ...placeOf(rest.slice(3)) }];
    case "RENAME":
      return column && third !== name ? [{ ...change, to: third }] : [];
    default:
      return [];
  }
}

/** `attributes`: the tokens behind the first word of a column's type. */
function placeOf(attributes: readonly Token[]): { readonly place?: Place } {
  const last = attributes.at(-1);
  if (last !== undefined && attributes.at(-2)?.word === "AFTER") return { place: { after: last.text } };
  return last?.word === "FIRST" ? { place: "first" } : {};
}

/** Stops at the `)` that closes a parenthesis from before the tokens. */
function splitAtCommas(tokens: readonly Token[]): Token[][] {
  const parts: Token[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    if (token.word === "(") depth++;
    if (token.word === ")") depth--;
    if (depth < 0) break;
    if (token.word === "," && depth === 0) parts.push([]);
    else parts.at(-1)?.push(token);
  }
  return parts;
}

export const isRename = (edit: ColumnEdit): boolean => edit.type === "change" && edit.to !== undefined;
