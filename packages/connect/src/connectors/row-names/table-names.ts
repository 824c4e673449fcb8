// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** The name of a table in a target without schemas. Two topics get the same name only if the user wants that. */
import { ConfigurationRefused } from "../../connector/index.ts";
import type { RowChange } from "../row-changes/row-change.ts";

export const tablesMerge = {
  type: "boolean",
  default: false,
  doc: "Whether several topics may write to the same ${table}. Their rows replace each other if the keys are equal.",
} as const;

/** Replaces ${topic}, ${schema}, ${table}, and ${key} if there is a `key`. */
export function formatted(format: string, { topic, source }: RowChange, key?: string): string {
  const words: ReadonlyMap<string, string | undefined> = new Map([
    ["topic", topic],
    ["schema", source?.schema ?? topic.split(".").at(-2) ?? ""],
    ["table", source?.table ?? topic.split(".").at(-1)],
    ["key", key],
  ]);
  return format.replaceAll(/\$\{(\w+)\}/g, (all, word: string) => words.get(word) ?? all);
}

/** A format without ${table} merges tables on purpose, and one with ${topic} separates them. */
export function needsOwnName(format: string, isMerged: boolean): boolean {
  return !isMerged && format.includes("${table}") && !format.includes("${topic}");
}

/** `setting`: the name of the format's setting. */
export function nameInUse(name: string, owner: string, topic: string, setting: string): ConfigurationRefused {
  return new ConfigurationRefused(
    `The topics ${owner} and ${topic} both write to ${name}, so rows with equal keys would replace each other. To separate them, use \${schema} or \${topic} in ${setting}. If their keys differ, or if ${topic} replaces ${owner}, set tables.merge=true.`,
  );
}
