/** Dead jobs, jobs that no worker runs, and finished jobs that wait for another group. */
import type { QueueState } from "@samsa/client/internals";
import { createProblem, type Problem } from "../problems/problem.ts";
import { type OwnedProblem, ownedBy } from "../problems/problem-source.ts";

export function problemsOfQueue(queue: QueueState): OwnedProblem[] {
  const { name, pending, delayed, dead, workers, isExpiring, keptJobs } = queue;
  const problems: Problem[] = [];
  const waiting = `Pending jobs: ${pending}. Delayed jobs: ${delayed}.`;
  if (dead > 0) problems.push(createProblem("jobs-dead", "", `Dead jobs: ${dead}.`));
  if (workers === 0 && pending + delayed > 0) problems.push(createProblem("queue-without-workers", "", waiting));
  if (isExpiring) problems.push(createProblem("jobs-expiring", "", waiting));
  if (keptJobs !== null) problems.push(createProblem("jobs-kept", "", keptJobs));
  return ownedBy({ kind: "queue", name }, problems);
}
