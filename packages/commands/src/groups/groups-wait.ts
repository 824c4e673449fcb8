/** `samsa groups wait`: waits until a group has processed all records that its topics have now. */
import type { Kafka } from "@samsa/client";
import { Deadline, listQueueNames, ScheduledJobs, statusOfJob } from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import type { Action } from "../cluster-command/actions.ts";
import { type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

const progressIntervalMs = 2000;
const scheduledJobsPollMs = 500;

export function waitAction(terminal: Terminal): Action<ClusterOptions & OutputOptions> {
  return {
    description: "wait until a group has processed all current records, at most for --timeout",
    arguments: { "<group>": "the group of consumers, a sink, a query, a streams application or a queue" },
    example: "samsa groups wait billing --timeout 600000",
    run: ([groupId = ""], options) =>
      withKafka(options, async (kafka) => {
        const { clock } = kafka.cluster.world;
        const startMs = clock.monotonicMs();
        let printedMs = startMs;
        const deadline = kafka.requestDeadline(new Deadline(clock, Number.POSITIVE_INFINITY));
        const hasWaited = await waitForScheduledJobs(kafka, groupId, deadline);
        await kafka.admin().groups.caughtUp(groupId, {
          ...(hasWaited && deadline.remaining),
          onProgress(behind) {
            if (clock.monotonicMs() - printedMs < progressIntervalMs) return;
            printedMs = clock.monotonicMs();
            const records = behind.reduce((sum, each) => sum + each.records, 0);
            terminal.writeMessage(`Group ${groupId} is ${records} record${records === 1 ? "" : "s"} behind.`);
          },
        });
        const waitedMs = Math.round(clock.monotonicMs() - startMs);
        printResult(terminal, options, { groupId, waitedMs }, () => `Group ${groupId} has caught up.\n`);
      }),
  };
}

/**
 * The share group of a queue gets a job with an id, a group or a priority only when the job may start. As with plain
 * jobs, the wait ends when each job that is due now has had its attempt. Resolves with false if the group has no scheduler.
 */
async function waitForScheduledJobs(kafka: Kafka, queue: string, deadline: Deadline): Promise<boolean> {
  const scheduled = new ScheduledJobs(kafka, queue);
  if (!(await listQueueNames(kafka.admin())).includes(queue) || !(await scheduled.isUsed())) return false;
  const readDueAttempts = async (): Promise<Set<string>> => {
    const jobs = [...(await scheduled.list(deadline)).values()].flatMap((job) => (job.next ? [job, job.next] : job));
    const due = jobs.filter((job) => statusOfJob(job, kafka.cluster.world.clock.nowMs()).state !== "delayed");
    return new Set(due.map(({ order, attempt }) => `${order} ${attempt}`));
  };
  for (let left = await readDueAttempts(); left.size > 0; left = left.intersection(await readDueAttempts())) {
    await deadline.sleep(scheduledJobsPollMs);
    if (deadline.isOver)
      throw new StartError(`The wait has timed out. Due jobs that ${queue} still has: ${left.size}.`);
  }
  return true;
}
