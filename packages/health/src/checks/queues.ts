/** Dead jobs, a pause, jobs that no worker or scheduler runs, and finished jobs that wait for another group. */
import { createProblem, type Problem } from "../problems/problem.ts";
import { type OwnedProblem, ownedBy } from "../problems/problem-source.ts";
import type { CheckedQueue } from "../state/read-queue.ts";

export function problemsOfQueue(queue: CheckedQueue): OwnedProblem[] {
  const { name, pending, delayed, dead, workers, isPaused, jobsWithoutScheduler, isExpiring, keptJobs } = queue;
  const problems: Problem[] = [];
  const waiting = `Pending jobs: ${pending}. Delayed jobs: ${delayed}.`;
  if (dead > 0) problems.push(createProblem("jobs-dead", "", `Dead jobs: ${dead}.`));
  if (queue.workersIgnoringPause > 0)
    problems.push(
      createProblem("pause-ignored", "", `Workers that ignore it: ${queue.workersIgnoringPause} of ${workers}.`),
    );
  else if (isPaused) problems.push(createProblem("queue-paused", "", waiting));
  else if (workers === 0 && pending + delayed > 0) problems.push(createProblem("queue-without-workers", "", waiting));
  else if (jobsWithoutScheduler > 0)
    problems.push(createProblem("queue-without-scheduler", "", `Due jobs that need it: ${jobsWithoutScheduler}.`));
  if (isExpiring) problems.push(createProblem("jobs-expiring", "", waiting));
  if (keptJobs !== null) problems.push(createProblem("jobs-kept", "", keptJobs));
  return ownedBy({ kind: "queue", name }, problems);
}
