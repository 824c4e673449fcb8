/** The actions of `samsa queues` for jobs with ids and groups, and for a pause. */
import { type DeadJob, type FoundJob, type Kafka, text } from "@samsa/client";
import { isFinalJobStatus, PlainJobIds, ScheduledJobs } from "@samsa/client/internals";
import { type DryRunOptions, printDryRun } from "../cluster-command/dry-run.ts";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import { escapeControlsKeepingLines } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

type ShownJob = FoundJob<string> | (DeadJob & { readonly state: "dead" });

function explainUnknownId(name: string, id: string): string {
  const note = "A job without an id, a group or a priority is only known when it is dead.";
  if (!new PlainJobIds(name).has(id)) return `Queue ${name} has no job ${id}. ${note}`;
  return `${id} is the id of a plain job of ${name}. ${note} To show or cancel a job, add it with --id.`;
}

/** An id can have both dead jobs and a newer job. */
export async function showJobs(
  terminal: Terminal,
  kafka: Kafka,
  name: string,
  ids: readonly string[],
  options: OutputOptions,
): Promise<void> {
  const dead = await kafka.queue(name).deadJobs({ ids, jobsMax: Number.POSITIVE_INFINITY });
  const jobs: ShownJob[] = [];
  for (const [id, status] of await readStatuses(kafka, name, ids)) {
    const own = dead.filter((job) => job.id === id);
    jobs.push(...own.map((job) => ({ ...job, state: "dead" as const })));
    if (status !== undefined && (status.state !== "dead" || own.length === 0)) jobs.push(status);
    if (status === undefined && own.length === 0) terminal.writeError(explainUnknownId(name, id));
  }
  printResult(terminal, options, jobs, () => jobs.map(formatJob).join("\n"));
}

/** A user of plain jobs needs no permission for the scheduler's topics. */
async function readStatuses(
  kafka: Kafka,
  name: string,
  ids: readonly string[],
): Promise<Map<string, FoundJob<string> | undefined>> {
  const isUsed = await new ScheduledJobs(kafka, name).isUsed();
  const plainIds = new PlainJobIds(name);
  const queue = kafka.queue(name, { value: text });
  const statuses = new Map<string, FoundJob<string> | undefined>();
  for (const id of ids) statuses.set(id, isUsed && !plainIds.has(id) ? await queue.get(id) : undefined);
  return statuses;
}

function formatJob(job: ShownJob): string {
  const time = (ms: number | undefined) => (ms === undefined ? undefined : new Date(ms).toISOString());
  const { id, state, group, attempts } = job;
  const own =
    "timestamp" in job
      ? { "Dead since": time(job.timestamp), Value: job.value }
      : {
          Priority: job.priority,
          "Due at": time(job.dueAtMs),
          "Changed at": time(job.changedAtMs),
          Value: job.value,
          Progress: JSON.stringify(job.progress),
          Result: JSON.stringify(job.result),
          Error: job.error,
        };
  const lines = Object.entries({ Id: id, State: state, Group: group, Attempts: attempts, ...own })
    .filter(([, value]) => value !== undefined)
    .map(([title, value]) => `${title}: ${value}\n`);
  return escapeControlsKeepingLines(lines.join("") + ("timestamp" in job ? `${job.stack ?? job.error}\n` : ""));
}

export async function cancelJobs(
  terminal: Terminal,
  kafka: Kafka,
  name: string,
  ids: readonly string[],
  options: OutputOptions & DryRunOptions,
): Promise<void> {
  const unfinished: string[] = [];
  for (const [id, status] of await readStatuses(kafka, name, ids)) {
    if (status === undefined) terminal.writeError(explainUnknownId(name, id));
    else if (!isFinalJobStatus(status)) unfinished.push(id);
    else terminal.writeError(`The job ${id} has ended already: it is ${status.state}.`);
  }
  if (unfinished.length === 0) return;
  const changes = unfinished.map((id) => `cancel the job ${id} of ${name}`);
  if (options.dryRun) return printDryRun(terminal, options, { name, ids: unfinished }, changes);
  const queue = kafka.queue(name);
  const jobs = await Promise.all(unfinished.map(async (id) => ({ id, wasWaiting: await queue.cancel(id) })));
  const lines = jobs.map(({ id, wasWaiting }) =>
    wasWaiting
      ? `Cancelled the job ${id} of ${name}.\n`
      : `The job ${id} of ${name} has started. Its signal aborts, and it gets no further attempt.\n`,
  );
  printResult(terminal, options, { name, jobs }, () => lines.join(""));
}

export async function setPaused(
  terminal: Terminal,
  kafka: Kafka,
  name: string,
  isPaused: boolean,
  options: OutputOptions,
): Promise<void> {
  await kafka.queue(name)[isPaused ? "pause" : "resume"]();
  const line = isPaused ? `Paused ${name}. Running jobs continue.\n` : `Resumed ${name}.\n`;
  printResult(terminal, options, { name, isPaused }, () => line);
}

export async function showGroups(
  terminal: Terminal,
  kafka: Kafka,
  name: string,
  options: OutputOptions,
): Promise<void> {
  const groups = await kafka.queue(name).groups({ groupsMax: Number.MAX_SAFE_INTEGER });
  const table = (): string =>
    formatTable(groups, {
      GROUP: ({ group }) => group,
      PENDING: ({ pending }) => pending,
      RUNNING: ({ running }) => running,
      DELAYED: ({ delayed }) => delayed,
    });
  printResult(terminal, options, groups, () => table() || "No group has unfinished jobs.\n");
}
