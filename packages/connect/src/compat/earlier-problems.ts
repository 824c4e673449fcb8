/** Up to 0.5, problems were lists of sentences. */
import { type Problem, problemIfAny } from "@samsa/health/problems";
import type { SourcePartition } from "../connector/records.ts";
import type { StoredOffset } from "../storage/offsets.ts";

export const isEarlierProblemNote = ({ samsa }: SourcePartition): boolean =>
  samsa === "problems" || samsa === "differences";

/** They are notices, because many were guesses, and `samsa health` of their release passed with them. The newest first. */
export function earlierProblemsOf({ partition, offset }: StoredOffset): Problem[] {
  if (!isEarlierProblemNote(partition)) return [];
  const { problems = "[]", differences = "[]" } = offset;
  const sentences = [...JSON.parse(String(problems)), ...JSON.parse(String(differences)).reverse()];
  return problemIfAny("other", "earlier release", sentences).map((each) => ({ ...each, severity: "notice" }));
}
