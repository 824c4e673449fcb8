/** `samsa queues`: the queues of `kafka.queue()` and their jobs. */

import { type DeadJob, type Kafka, KafkaError, type QueueCounts } from "@samsa/client";
import { listQueueNames, readQueueState } from "@samsa/client/internals";
import type { Command } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { type Action, defineActions, option } from "../cluster-command/actions.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { listTopicsIncluding } from "../cluster-command/topic-names.ts";
import { type OutputOptions, printResult, resultOrKafkaError, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type AddJobsOptions, addJobsAction } from "./queues-add.ts";
import { cancelJobs, setPaused, showGroups, showJobs } from "./queues-jobs.ts";

type QueuesOptions = AddJobsOptions & DryRunOptions & { readonly only?: keyof QueueCounts };

const states = ["pending", "delayed", "dead"] as const;
const deadJobsMax = 100;
/** Up to so much of the other dead jobs is written again, so that a removal is also seen by clients that may not read the markers. */
const rewrittenBytesMax = 4 * 1024 * 1024;
const jobArguments = { "<name>": "the queue", "<ids...>": "the ids of dead jobs" };

export function defineCommand(command: Command, terminal: Terminal): void {
  const showCounts = (names: readonly string[], options: QueuesOptions): Promise<void> =>
    withQueues(names, options, (kafka, all) => list(terminal, kafka, names.length > 0 ? names : all, options));
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<QueuesOptions>(command, {
    withoutAction: { example: "samsa queues", run: showCounts },
    actions: {
      list: {
        description: "count the jobs and workers of queues",
        arguments: { "[names...]": "the queues; by default all" },
        example: "samsa queues list mails",
        run: showCounts,
      },
      add: addJobsAction(terminal),
      dead: {
        description: "list the oldest dead jobs of a queue, with their errors",
        arguments: { "<name>": "the queue" },
        example: "samsa queues dead mails",
        run: ([name = ""], options) => withQueues([name], options, (kafka) => showDead(terminal, kafka, name, options)),
      },
      show: {
        description: "show the state, progress and result of jobs; of dead jobs the value, stack and causes",
        arguments: { "<name>": "the queue", "<ids...>": "the ids of jobs" },
        example: "samsa queues show mails JOB_ID",
        run: ([name = "", ...ids], options) =>
          withQueues([name], options, (kafka) => showJobs(terminal, kafka, name, ids, options)),
      },
      groups: {
        description: "count the unfinished jobs of each group, the largest first",
        arguments: { "<name>": "the queue" },
        example: "samsa queues groups mails",
        run: ([name = ""], options) =>
          withQueues([name], options, (kafka) => showGroups(terminal, kafka, name, options)),
      },
      cancel: {
        description: "cancel jobs that have an id, a group or a priority",
        arguments: { "<name>": "the queue", "<ids...>": "the ids of unfinished jobs" },
        options: [dryRunOption()],
        example: "samsa queues cancel mails JOB_ID",
        changes: true,
        run: ([name = "", ...ids], options) =>
          withQueues([name], options, (kafka) => cancelJobs(terminal, kafka, name, ids, options)),
      },
      pause: pauseAction(terminal, "pause"),
      resume: pauseAction(terminal, "resume"),
      retry: removeAction(terminal, "retry"),
      discard: removeAction(terminal, "discard"),
      purge: {
        description: "delete the retried and discarded jobs that are only marked as removed",
        arguments: { "<name>": "the queue" },
        options: [dryRunOption()],
        example: "samsa queues purge mails",
        changes: true,
        run: ([name = ""], options) => withQueues([name], options, (kafka) => purge(terminal, kafka, name, options)),
      },
      empty: {
        description: "delete the pending, delayed and dead jobs of a queue",
        arguments: { "<name>": "the queue" },
        options: [option("--only <state>", "delete only the jobs in this state").choices(states), dryRunOption()],
        example: "samsa queues empty mails --only dead",
        changes: true,
        run: ([name = ""], options) => withQueues([name], options, (kafka) => empty(terminal, kafka, name, options)),
      },
      redrive: {
        description: "move all dead jobs back into their queue",
        arguments: { "<name>": "the queue" },
        options: [dryRunOption()],
        example: "samsa queues redrive mails",
        changes: true,
        run: ([name = ""], options) => withQueues([name], options, (kafka) => redrive(terminal, kafka, name, options)),
      },
    },
  });
}

/** Rejects with `StartError` unless the named queues exist. */
function withQueues(
  names: readonly string[],
  options: ClusterOptions,
  work: (kafka: Kafka, all: readonly string[]) => Promise<void>,
): Promise<void> {
  return withKafka(options, async (kafka) => {
    const all = await listQueueNames(kafka.admin());
    if (names.some((name) => !all.includes(name))) await listTopicsIncluding(kafka.admin(), names);
    for (const name of names) checkExists(name, all);
    await work(kafka, all);
  });
}

async function redrive(terminal: Terminal, kafka: Kafka, name: string, options: QueuesOptions): Promise<void> {
  const jobs = options.dryRun ? (await readQueueState(kafka, name)).dead : await kafka.queue(name).redrive();
  const what = countDeadJobs(jobs, name);
  if (options.dryRun) printDryRun(terminal, options, { name, jobs }, [`redrive ${what}`]);
  else printResult(terminal, options, { name, jobs }, () => `Redrove ${what}.\n`);
}

async function purge(terminal: Terminal, kafka: Kafka, name: string, options: QueuesOptions): Promise<void> {
  const jobs = await kafka.queue(name).purgeMarkedJobs({ dryRun: options.dryRun === true });
  const what = `${jobs} marked job${jobs === 1 ? "" : "s"} of ${name}`;
  if (options.dryRun) printDryRun(terminal, options, { name, jobs }, [`purge ${what}`]);
  else printResult(terminal, options, { name, jobs }, () => `Purged ${what}.\n`);
}

function pauseAction(terminal: Terminal, action: "pause" | "resume"): Action<QueuesOptions> {
  return {
    description: action === "pause" ? "let no worker start a job of a queue; running jobs continue" : "end a pause",
    arguments: { "<name>": "the queue" },
    example: `samsa queues ${action} mails`,
    changes: true,
    run: ([name = ""], options) =>
      withQueues([name], options, (kafka) => setPaused(terminal, kafka, name, action === "pause", options)),
  };
}

function removeAction(terminal: Terminal, action: "retry" | "discard"): Action<QueuesOptions> {
  return {
    description: action === "retry" ? "move some dead jobs back into their queue" : "delete some dead jobs",
    arguments: jobArguments,
    options: [dryRunOption()],
    example: `samsa queues ${action} mails JOB_ID`,
    changes: true,
    run: ([name = "", ...ids], options) =>
      withQueues([name], options, async (kafka) => {
        const found = await findDeadJobs(terminal, kafka, name, ids);
        if (found.length === 0) return;
        const allowsMarkers = (keptBytes: number): boolean => {
          if (keptBytes <= rewrittenBytesMax) return false;
          terminal.writeMessage(
            `Warning: ${name} has many dead jobs, so these only get a marker. A client without access to ${name}.dead.removed would still redrive them, unless you run: samsa queues purge ${name}`,
          );
          return true;
        };
        const jobs = options.dryRun
          ? found.length
          : await kafka.queue(name).removeDeadJobs(ids, { action, allowsMarkers });
        const what = countDeadJobs(jobs, name);
        if (options.dryRun) printDryRun(terminal, options, { name, jobs }, [`${action} ${what}`]);
        else
          printResult(
            terminal,
            options,
            { name, jobs },
            () => `${action === "retry" ? "Retried" : "Discarded"} ${what}.\n`,
          );
      }),
  };
}

const countDeadJobs = (jobs: number, name: string): string => `${jobs} dead job${jobs === 1 ? "" : "s"} of ${name}`;

/** Prints an error for each id that is missing. */
async function findDeadJobs(
  terminal: Terminal,
  kafka: Kafka,
  name: string,
  ids: readonly string[],
): Promise<DeadJob[]> {
  const jobs = await kafka.queue(name).deadJobs({ ids, jobsMax: Number.POSITIVE_INFINITY });
  for (const id of ids)
    if (!jobs.some((job) => job.id === id)) terminal.writeError(`Queue ${name} has no dead job ${id}.`);
  return jobs;
}

async function empty(terminal: Terminal, kafka: Kafka, name: string, options: QueuesOptions): Promise<void> {
  const { only, dryRun } = options;
  const queue = kafka.queue(name);
  const counts = await (dryRun ? queue.counts() : queue.empty(only && { only }));
  const chosen = only === undefined ? states : [only];
  const result = { name, ...Object.fromEntries(chosen.map((state) => [state, counts[state]])) };
  const what = `jobs of ${name}: ${chosen.map((state) => `${counts[state]} ${state}`).join(", ")}`;
  if (dryRun) printDryRun(terminal, options, result, [`delete ${what}`]);
  else printResult(terminal, options, result, () => `Deleted ${what}.\n`);
}

function checkExists(name: string, all: readonly string[]): void {
  if (all.includes(name)) return;
  const nearest = findMostSimilarName(name, all);
  throw new StartError(`Queue ${name} does not exist${nearest === undefined ? "." : `; did you mean ${nearest}?`}`);
}

async function list(terminal: Terminal, kafka: Kafka, names: readonly string[], options: OutputOptions): Promise<void> {
  const outcomes = await Promise.all(
    names.map(async (name) => {
      const state = await resultOrKafkaError(readQueueState(kafka, name));
      return KafkaError.is(state) ? { name, error: state } : { ...state, error: undefined };
    }),
  );
  const queues = successfulOutcomes(terminal, outcomes);
  const warnings = queues
    .filter(({ isExpiring }) => isExpiring)
    .map(({ name }) => `Warning: the oldest pending job of ${name} has used half of its topic's retention.ms.\n`);
  for (const { keptJobs } of queues) if (keptJobs !== null) warnings.push(`Warning: ${keptJobs}\n`);
  for (const { name, isPaused } of queues)
    if (isPaused) warnings.push(`${name} is paused. Continue it with: samsa queues resume ${name}\n`);
  for (const { name, workersIgnoringPause: workers } of queues)
    if (workers > 0)
      warnings.push(`Warning: workers of ${name} that ignore the pause: ${workers}. See: samsa health\n`);
  const table = formatTable(queues, {
    QUEUE: ({ name }) => name,
    PENDING: ({ pending }) => pending,
    DELAYED: ({ delayed }) => delayed,
    DEAD: ({ dead }) => dead,
    WORKERS: ({ workers }) => workers,
  });
  const none = "No queues. The first job of kafka.queue() or samsa queues add creates one.\n";
  printResult(terminal, options, outcomes, () => (names.length === 0 ? none : table + warnings.join("")));
}

async function showDead(terminal: Terminal, kafka: Kafka, name: string, options: OutputOptions): Promise<void> {
  const jobs = await kafka.queue(name).deadJobs({ jobsMax: deadJobsMax });
  const table = formatTable(jobs, {
    ID: ({ id }) => id,
    "DEAD-SINCE": ({ timestamp }) => new Date(timestamp).toISOString(),
    ATTEMPTS: ({ attempts }) => attempts,
    ERROR: ({ error }) => error,
  });
  const more = `These are the oldest ${deadJobsMax}. samsa consume ${name}.dead --from-beginning prints all.\n`;
  printResult(terminal, options, jobs, () => (table || "No dead jobs.\n") + (jobs.length < deadJobsMax ? "" : more));
}
