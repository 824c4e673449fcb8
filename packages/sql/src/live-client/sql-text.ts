/** Turns templates, fragments and the queries of Kysely and Drizzle into pieces of SQL with the values between them. */
import type { SqlText } from "./protocol.ts";
import { encodeParameter } from "./values.ts";

/** A value in a query. It never becomes SQL. An array is an ARRAY, or a list after IN. */
export type QueryValue = string | number | bigint | boolean | null | Date | Uint8Array | readonly QueryValue[];

/** A part of a query, from the template `sql`. */
export interface SqlFragment {
  /** It exists only in the type. */
  readonly "~fragment": true;
}

/** A SELECT of Kysely or Drizzle, or what their `compile()` and `toSQL()` return. Kysely's has the type of its rows. */
export type BuiltQuery<Row> =
  | { compile(): { readonly sql: string; readonly parameters: readonly unknown[] }; execute(): Promise<Row[]> }
  | { toSQL(): { readonly sql: string; readonly params: readonly unknown[] } }
  | { readonly sql: string; readonly parameters: readonly unknown[] }
  | { readonly sql: string; readonly params: readonly unknown[] };

/** JSON has no symbols, so the input of a page cannot pass for a fragment. */
const textKey = Symbol.for("samsa.sql.utc");

/** Matches `$1`, and everything in which that would not be a parameter. */
const tokens =
  /\$(\d+)|e'(?:[^'\\]|\\.|'')*'|'[^']*'|"[^"]*"|--[^\n]*|\/\*.*?\*\/|(\$(?:[a-z_]\w*)?\$).*?\2|[a-z_][\w$]*/gis;

/**
 * Returns a part of a query, to put into another template. Its values stay parameters.
 * @example
 * const db = connectSql({ url: "http://127.0.0.1:8088" });
 * const ofCustomer = (id?: number) => (id === undefined ? sql`` : sql`AND customer = ${id}`);
 * db.live`SELECT * FROM order_totals WHERE cents > 0 ${ofCustomer(7)}`;
 */
export function sql(pieces: TemplateStringsArray, ...values: (QueryValue | SqlFragment)[]): SqlFragment {
  if (!Array.isArray(pieces) || !("raw" in pieces)) throw new TypeError("sql must be a tagged template: sql`…`.");
  return { [textKey]: templateText(pieces, values) } as unknown as SqlFragment;
}

/** Takes what `compile()` or `toSQL()` has returned. */
export function compiledText(given: unknown, prepare: (parameter: unknown) => unknown): SqlText {
  const compiled = Object(given);
  const [text, parameters] = [compiled.sql, compiled.parameters ?? compiled.params];
  if (typeof text !== "string" || !Array.isArray(parameters))
    throw new TypeError("A query must be a tagged template, such as db.live`SELECT …`, or one of Kysely or Drizzle.");
  const [pieces, used]: [string[], unknown[]] = [[], []];
  let start = 0;
  for (const { 0: token, 1: number, index } of text.matchAll(tokens)) {
    if (number === undefined) continue;
    if (!(Number(number) - 1 in parameters)) throw new TypeError(`The query has no value for ${token}.`);
    pieces.push(text.slice(start, index));
    used.push(prepare(parameters[Number(number) - 1]));
    start = index + token.length;
  }
  return templateText([...pieces, text.slice(start)], used);
}

export function templateText(pieces: readonly string[], given: readonly unknown[]): SqlText {
  const [all, values]: [string[], unknown[]] = [pieces.slice(0, 1), []];
  for (const [index, piece] of pieces.slice(1).entries()) {
    const fragment: SqlText | undefined = Object(given[index])[textKey];
    if (fragment === undefined) {
      values.push(encodeParameter(given[index]));
      all.push(piece);
    } else {
      // A comment at the end of a fragment must not hide the condition that follows.
      all.push(`${all.pop()}\n${fragment.sql[0]}`, ...fragment.sql.slice(1));
      all.push(`${all.pop()}\n${piece}`);
      values.push(...fragment.values);
    }
  }
  return { sql: all, values };
}
