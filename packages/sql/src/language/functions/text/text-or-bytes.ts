/**
 * The functions that work on both VARCHAR and BYTES. They are implemented once, for text; bytes are converted to
 * characters with the same code and back.
 */
import { toBufferView } from "@samsa/values";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { type ScalarFunctionOptions, type SqlFunction, scalar } from "../sql-function.ts";

/** Length of a padded text in characters; longer ones are refused, since a single row could exhaust the memory. */
const paddedLengthMax = 16 * 1024 * 1024;

export const textOrBytesFunctions: readonly SqlFunction[] = [
  ...forBoth("CONCAT", ["T..."], "T", (...parts: (string | null)[]) => parts.join(""), {
    description: "Concatenates all arguments, ignoring NULL.",
    takesNull: true,
  }),
  ...forBoth("CONCAT_WS", ["T", "T..."], "T", concatWithSeparator, {
    description: "Joins all arguments after the first, with the first as separator, ignoring NULL.",
    takesNull: true,
  }),
  ...forBoth("LEN", ["T"], "INT", (text: string) => text.length, {
    description: "The length in characters or bytes.",
  }),
  ...forBoth("LPAD", ["T", "INT", "T"], "T", padded("padStart"), {
    description: "Pads the first argument on the left with the last one to this length, or truncates it.",
  }),
  ...forBoth("RPAD", ["T", "INT", "T"], "T", padded("padEnd"), {
    description: "Pads the first argument on the right with the last one to this length, or truncates it.",
  }),
  ...forBoth("SPLIT", ["T", "T"], "ARRAY<T>", split, {
    description: "Splits at each occurrence of the second argument. An empty one splits between all characters.",
  }),
  ...forBoth("SUBSTRING", ["T", "INT"], "T", part, {
    description: "The part from this position on. Positions start at 1, and negative ones count from the end.",
  }),
  ...forBoth("SUBSTRING", ["T", "INT", "INT"], "T", part, {
    description: "The part from this position on, with this maximum length.",
  }),
];

/** Defines the function for VARCHAR and for BYTES; `T` stands for either. */
function forBoth(
  name: string,
  parameters: readonly string[],
  result: string,
  evaluate: (...values: never[]) => SqlValue,
  options: ScalarFunctionOptions,
): readonly SqlFunction[] {
  const define = (type: string, call: typeof evaluate): SqlFunction => {
    const withType = (pattern: string): string => pattern.replace(/\bT\b/, type);
    return scalar(name, parameters.map(withType), withType(result), call, options);
  };
  const withBytes = (...values: never[]) => toBytes(evaluate(...(values.map(toText) as never[])));
  return [define("VARCHAR", evaluate), define("BYTES", withBytes)];
}

function toText(value: SqlValue): SqlValue {
  return ArrayBuffer.isView(value) ? toBufferView(value).toString("latin1") : value;
}

function toBytes(value: SqlValue): SqlValue {
  if (typeof value === "string") return Buffer.from(value, "latin1");
  return Array.isArray(value) ? value.map(toBytes) : value;
}

function concatWithSeparator(separator: string | null, ...parts: (string | null)[]): string | null {
  return separator === null ? null : parts.filter((each) => each !== null).join(separator);
}

function padded(method: "padStart" | "padEnd"): (text: string, length: number, padding: string) => string | null {
  return (text, length, padding) => {
    if (length > paddedLengthMax)
      throw new Error(`The length ${length} is too large; the limit is ${paddedLengthMax}.`);
    return length >= 0 && padding !== "" ? text.slice(0, length)[method](length, padding) : null;
  };
}

function split(text: string, delimiter: string): readonly string[] {
  if (text === "") return [""];
  return delimiter === "" ? [...text] : text.split(delimiter);
}

function part(text: string, position: number, length = text.length): string {
  const start = position < 0 ? Math.max(text.length + position, 0) : Math.max(position - 1, 0);
  return text.slice(start, start + Math.max(length, 0));
}
