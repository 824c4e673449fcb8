/** Up to 0.5, problems were lists of sentences. A restart cleared those of sinks and workers, and a deleted offset those of sources. */
import { type Problem, type ProblemCode, problemIfAny } from "@samsa/health/problems";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import type { SourcePartition } from "../connector/records.ts";

import type { StoredOffset } from "../storage/offsets.ts";
import type { OffsetEntry } from "../worker/connector-offsets.ts";

export const isEarlierProblemNote = ({ samsa }: SourcePartition): boolean =>
  samsa === "problems" || samsa === "differences";

/** They are notices, because many were guesses, and `samsa health` of their release passed with them. The newest first. */
export function earlierProblemsOf({ partition, offset }: StoredOffset): Problem[] {
  if (!isEarlierProblemNote(partition)) return [];
  const { problems = "[]", differences = "[]" } = offset;
  const sentences = [...JSON.parse(String(problems)), ...JSON.parse(String(differences)).reverse()];
  return problemIfAny("other", "earlier release", sentences).map((each) => ({ ...each, severity: "notice" }));
}

/** Whether a change of a source's offsets is the former command to clear its problems. */
export const clearsProblems = ({ partition, offset }: OffsetEntry): boolean =>
  partition.samsa === "differences" && offset === null;

const codesOfWorker: readonly unknown[] = [
  "transform-mismatch",
  "keys-changed",
  "key-missing",
  "offsets-lost",
  "risky-setting",
] satisfies ProblemCode[];

/** What a source has found in its database or its files outlasts a restart. */
export function isClearedByRestart({ connector }: ConnectorConfiguration, partition: SourcePartition): boolean {
  if (partition.samsa !== "problem" && !isEarlierProblemNote(partition)) return false;
  return (
    connector.type === "sink" ||
    connector.copiesBytes === true ||
    partition.samsa === "problems" ||
    codesOfWorker.includes(partition.code)
  );
}
