// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/**
 * Topics that write to the same table of a target.
 *
 * Shards whose keys differ may share a table, and so may a topic and its successor, so nothing is refused. The target
 * does not store the topic of a row, so the status names every shared table until the user confirms the merge.
 */
import { createProblem, type Problem } from "@samsa/health/problems";

export const mergeTablesSetting = {
  type: "boolean",
  default: false,
  doc: "Whether several topics are meant to write to the same table. Otherwise that is reported.",
} as const;

/** A format without ${table} merges tables on purpose, and one with ${topic} separates them. */
export function canTableNamesCollide(format: string, isMerged: boolean): boolean {
  return !isMerged && format.includes("${table}") && !format.includes("${topic}");
}

/** `setting`: the name of the format's setting. */
export function tableNameCollisionProblem(table: string, topics: readonly string[], setting: string): Problem {
  return createProblem(
    "keys-collide",
    table,
    `The topics ${topics.toSorted().join(" and ")} write to ${table}, so rows with equal keys replace each other. To separate them, use \${schema} or \${topic} in ${setting}, and reset the offsets. If they are to be merged, set tables.merge=true.`,
  );
}
