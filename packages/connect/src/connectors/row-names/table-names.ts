// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** The name of a table in a target without schemas. */
import type { RowChange } from "../../connector/rows/row-change.ts";

/** Replaces ${topic}, ${schema}, ${table}, and ${key} if there is a `key`. */
export function expandTableNameFormat(
  format: string,
  { topic, source }: Pick<RowChange, "topic" | "source">,
  key?: string,
): string {
  const words: ReadonlyMap<string, string | undefined> = new Map([
    ["topic", topic],
    ["schema", source?.schema ?? topic.split(".").at(-2) ?? ""],
    ["table", source?.table ?? topic.split(".").at(-1)],
    ["key", key],
  ]);
  return format.replaceAll(/\$\{(\w+)\}/g, (all, word: string) => words.get(word) ?? all);
}
