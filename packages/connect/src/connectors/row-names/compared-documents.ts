/** What the verifications of targets share that store a row under the text of its key. */
import { getOwnField } from "@samsa/values";
import type { ComparedTable } from "../../connector/rows/comparable.ts";
import type { DocumentFields } from "./row-writes.ts";

/** A missing field counts as null, because a new column without a default changes no stored document. */
export const documentValuesOf = (document: DocumentFields, { columns }: Pick<ComparedTable, "columns">): unknown[] =>
  columns.map(({ name, alias }) => getOwnField(document, Object.hasOwn(document, name) ? name : alias));

/** Returns the plain text of a key, which is escaped if another key has the same. */
export function unescapeKeyText(text: string, { key }: ComparedTable): string {
  if (key.length < 2 || text.includes(":")) return text;
  return text.replaceAll(",", ":").replaceAll(/%(?:25|3A|2C)/g, decodeURIComponent);
}

export function splitKeyText(text: string, { key }: ComparedTable): string[] {
  const parts = text.split(":");
  return [...parts.slice(0, key.length - 1), parts.slice(key.length - 1).join(":")];
}
