// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/**
 * Topics that write to the same table of a target. Their rows with equal keys would replace each other, so the second
 * topic is refused. The user can allow the merge for shards whose keys differ, or for a topic and its successor.
 */
import { TableRefused } from "../../connector/rows/table-definition.ts";

export const mergeTablesSetting = {
  type: "boolean",
  default: false,
  doc: "Whether several topics are meant to write to the same table. Otherwise the second topic is refused.",
} as const;

/** A format without ${table} merges tables on purpose, and one with ${topic} separates them. */
export function canTableNamesCollide(format: string, isMerged: boolean): boolean {
  return !isMerged && format.includes("${table}") && !format.includes("${topic}");
}

/** `setting`: the name of the format's setting. */
export function tableNameCollision(table: string, topics: readonly string[], setting: string): TableRefused {
  return new TableRefused(
    `The topics ${topics.toSorted().join(" and ")} would write to ${table}, where rows with the same key replace each other. To separate them, use \${schema} or \${topic} in ${setting}, and reset the offsets. If they are to be merged, set tables.merge=true.`,
  );
}
