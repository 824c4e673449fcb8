/** Encodes rows for a page, and refuses a value that the page would get as something else. */
import { isDateObject, stringifyExact } from "../exact-json.ts";

/** The text that `serializeRows` has made of such rows. */
export type SerializedRows<Row> = string & { readonly "~rows": readonly Row[] };

/**
 * Returns rows as a string for the `initialRows` of `useLiveQuery`. They then keep the microseconds, bytes and bigints
 * that a framework loses between its server and a page. Throws for an instance of another class than `Date`.
 * @example
 * const db = connectSql({ url: "http://127.0.0.1:8088" });
 * const initialRows = serializeRows(await db.all`SELECT * FROM order_totals WHERE customer = ${7}`);
 */
export function serializeRows<Row>(rows: readonly Row[]): SerializedRows<Row> {
  for (const row of rows) requireSendable(row, "row");
  return stringifyExact(rows) as SerializedRows<Row>;
}

function requireSendable(value: unknown, path: string): void {
  const isObject = typeof value === "object" && value !== null;
  if (isObject ? isDateObject(value) || isBytes(value) : !["function", "symbol"].includes(typeof value)) return;
  if (!isObject || !(Array.isArray(value) || isPlain(value)))
    throw new TypeError(
      `${path} is an instance of ${Object(value).constructor?.name}, which a page cannot get. ` +
        "Select it as a string or a plain object, as with mapWith, and make the instance in the page.",
    );
  for (const [key, member] of Object.entries(value)) requireSendable(member, `${path}.${key}`);
}

const isBytes = (value: object): boolean => Object.prototype.toString.call(value) === "[object Uint8Array]";

/** Also true for one of another realm. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
