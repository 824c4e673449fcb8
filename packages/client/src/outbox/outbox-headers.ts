/** The column `headers` of the outbox: a JSON list of `[name, value]`, whose value is text, `{ base64 }` or null. */
import type { HeaderToWrite } from "@samsa/protocol/records";

export function formatOutboxHeaders(headers: readonly HeaderToWrite[]): string | null {
  const formatValue = (value: HeaderToWrite["value"]): unknown =>
    value === null || typeof value === "string" ? value : { base64: Buffer.from(value).toString("base64") };
  return headers.length === 0 ? null : JSON.stringify(headers.map(({ key, value }) => [key, formatValue(value)]));
}

/** Returns undefined if the column has other JSON. Any program can have written the row. */
export function parseOutboxHeaders(json: string | null): HeaderToWrite[] | undefined {
  const pairs: unknown = JSON.parse(json ?? "[]");
  if (!Array.isArray(pairs)) return undefined;
  const headers: HeaderToWrite[] = [];
  for (const pair of pairs) {
    const [key, value] = Array.isArray(pair) && pair.length === 2 ? pair : [];
    if (typeof key !== "string") return undefined;
    if (value === null || typeof value === "string") headers.push({ key, value });
    else if (typeof value.base64 === "string") headers.push({ key, value: Buffer.from(value.base64, "base64") });
    else return undefined;
  }
  return headers;
}
