/** Keys that are JSON strings. */
import type { Data } from "../index.ts";

/** The default converter reads a JSON string as text with its quotes. */
export function unquoteJsonString({ value }: Pick<Data, "value">): string | undefined {
  if (typeof value !== "string" || !value.startsWith('"') || !value.endsWith('"')) return undefined;
  try {
    return JSON.parse(value) as string;
  } catch {
    return undefined;
  }
}
