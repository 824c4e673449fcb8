/** Which stored problems end when their task or connector is restarted. */
import type { ProblemCode } from "@samsa/health/problems";
import { isEarlierProblemNote } from "../compat/earlier-problems.ts";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import type { SourcePartition } from "../connector/records.ts";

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
