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
}

export const noMigrations: ColumnMigrations = { id: "", currentNames: new Map() };

/** Ignores what is invalid, and the header of another topic, which a program has copied. */
export function parseColumnMigrations(header: Buffer, topic: string): ColumnMigrations {
  let types: { readonly topic?: unknown; readonly formerNames?: unknown };
  try {
    types = Object(JSON.parse(header.toString()));
  } catch {
    return noMigrations;
  }
  const renames = entriesOf(types.formerNames).flatMap(([name, formerNames]) =>
    Array.isArray(formerNames) ? formerNames.map((former) => [JSON.stringify(former), name] as const) : [],
  );
  if (types.topic !== topic || renames.length === 0) return noMigrations;
  return { id: JSON.stringify(renames), currentNames: new Map(renames) };
}

const entriesOf = (json: unknown): (readonly [name: string, value: unknown])[] =>
  isObject(json) ? Object.entries(json).map(([name, value]) => [JSON.stringify(name), value]) : [];

/** A string, with its colon if it is a name, or a brace. */
const token = /("[^"\\]*(?:\\.[^"\\]*)*")(:)?|[{}]/g;

/** Returns the event with the current columns in its rows `before` and `after`, which are its first fields. */
export function migrateChangeEvent(event: string, { currentNames }: ColumnMigrations): string {
  let [migrated, copiedUntil, depth] = ["", 0, 0];
  for (const { 0: part, 1: name = "", 2: colon, index } of event.matchAll(token)) {
    if (part === "{") depth++;
    else if (part === "}") depth--;
    else if (colon && depth === 1 && name !== '"before"' && name !== '"after"') break;
    else if (colon && depth === 2) {
      migrated += event.slice(copiedUntil, index) + (currentNames.get(name) ?? name);
      copiedUntil = index + name.length;
    }
  }
  return migrated + event.slice(copiedUntil);
}
