/** Dead letters that nobody has redriven or discarded. */
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { quoteShellArgument } from "./formatting.ts";

export function checkDeadLetters({ deadLetterTopics = [] }: ClusterState): HealthFinding[] {
  return deadLetterTopics.map(({ topic, letters, isExact }) =>
    createFinding("dead-letters", "notice", {
      cause: `The topic ${topic} has ${isExact ? "" : "up to "}${letters} dead letter${letters === 1 ? "" : "s"}.`,
      advice: "Fix the cause, then redrive or discard them. To see their errors:",
      command: `samsa dead-letters list ${quoteShellArgument(topic)}`,
      topics: [topic],
    }),
  );
}
