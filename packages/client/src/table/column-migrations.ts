/**
 * The migrations that a database's connector lists in the header `samsa.types` of a change event, and their effect on
 * the rows of older events. Only the JSON text is edited, so each number keeps its digits.
 */
import { isObject } from "../check-options.ts";

/** All names are in JSON, with their quotes. */
export interface ColumnMigrations {
  /** It is equal for equal migrations, and empty if there are none. */
  readonly id: string;
  /** By former name, the current name of a renamed column. */
  readonly currentNames: ReadonlyMap<string, string>;
  /** By current name, the JSON of the default or the null that a column has in the rows from before it was added. */
  readonly missingValues: ReadonlyMap<string, string>;
}

export const noMigrations: ColumnMigrations = { id: "", currentNames: new Map(), missingValues: new Map() };

/** Ignores what is invalid, and the header of another topic, which a program has copied. */
export function parseColumnMigrations(header: Buffer, topic: string): ColumnMigrations {
  const types = tryParseJson(header.toString());
  if (!isObject(types) || Reflect.get(types, "topic") !== topic) return noMigrations;
  const renames = entriesOf(Reflect.get(types, "formerNames")).flatMap(([name, formerNames]) =>
    Array.isArray(formerNames) ? formerNames.map((former) => [JSON.stringify(former), name] as const) : [],
  );
  const values = entriesOf(Reflect.get(types, "missingValues")).flatMap(([name, json]) =>
    typeof json === "string" && tryParseJson(json) !== undefined ? [[name, json] as const] : [],
  );
  if (renames.length + values.length === 0) return noMigrations;
  return { id: JSON.stringify([renames, values]), currentNames: new Map(renames), missingValues: new Map(values) };
}

function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const entriesOf = (json: unknown): (readonly [name: string, value: unknown])[] =>
  isObject(json) ? Object.entries(json).map(([name, value]) => [JSON.stringify(name), value]) : [];

/** A string, with its colon if it is a name, or a brace. */
const token = /("[^"\\]*(?:\\.[^"\\]*)*")(:)?|[{}]/g;
/** The number of open braces within the event and within one of its rows. */
const [eventDepth, rowDepth] = [1, 2];

/** Returns the event with the current columns in its rows `before` and `after`, which are its first fields. */
export function migrateChangeEvent(event: string, { currentNames, missingValues }: ColumnMigrations): string {
  let [migrated, copiedUntil, depth] = ["", 0, 0];
  const replace = (index: number, length: number, text: string): void => {
    migrated += event.slice(copiedUntil, index) + text;
    copiedUntil = index + length;
  };
  const namesInRow = new Set<string>();
  for (const { 0: part, 1: name = "", 2: colon, index } of event.matchAll(token)) {
    if (colon && depth === eventDepth && name !== '"before"' && name !== '"after"') break;
    if (colon && depth === rowDepth) {
      const current = currentNames.get(name) ?? name;
      namesInRow.add(current);
      replace(index, name.length, current);
    }
    if (part === "}" && depth === rowDepth && namesInRow.size > 0) {
      for (const [column, json] of missingValues) if (!namesInRow.has(column)) replace(index, 0, `,${column}:${json}`);
      namesInRow.clear();
    }
    if (part === "{") depth++;
    if (part === "}") depth--;
  }
  return migrated + event.slice(copiedUntil);
}
