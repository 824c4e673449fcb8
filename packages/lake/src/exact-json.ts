/** JSON with all digits of integers: snapshot ids have 63 bits, and records may contain larger numbers than 2^53. */

/** Not in TypeScript's declarations yet. */
const exact = JSON as unknown as {
  parse(text: string, revive: (key: string, value: unknown, context: { readonly source?: string }) => unknown): unknown;
  rawJSON(text: string): unknown;
};

/** Without such a number, the fast parser is exact, too. V8 searches several times faster than for `\d{16}`. */
const longNumber = new RegExp("\\d".repeat(16));

/** Returns integers beyond 2^53 as bigints. Throws `SyntaxError`. */
export function parseExact(text: string): unknown {
  if (!longNumber.test(text)) return JSON.parse(text);
  return exact.parse(text, (_, value, { source = "" }) =>
    typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value,
  );
}

/** Bytes are in base64. */
export function exactText(value: unknown): string {
  return JSON.stringify(value, function (this: Readonly<Record<string, unknown>>, name, each: unknown) {
    if (typeof each === "bigint") return exact.rawJSON(String(each));
    const original = this[name];
    return ArrayBuffer.isView(original) ? Buffer.from(original as Uint8Array).toString("base64") : each;
  });
}
