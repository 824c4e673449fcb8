/** `samsa queues`: the queues of `kafka.queue()`, their dead jobs, and the redrive. */
import { type Kafka, KafkaError } from "@samsa/client";
import { listQueueNames, readDeadJobs, readQueueState } from "@samsa/client/internals";
import type { Command } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { defineActions } from "../cluster-command/actions.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { type OutputOptions, printResult, resultOrKafkaError, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

type QueuesOptions = ClusterOptions & DryRunOptions;

const deadJobsMax = 100;

export function defineCommand(command: Command, terminal: Terminal): void {
  const showCounts = (names: readonly string[], options: QueuesOptions): Promise<void> =>
    withQueues(names, options, (kafka, all) => list(terminal, kafka, names.length > 0 ? names : all, options));
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<QueuesOptions>(command, terminal, {
    withoutAction: { example: "samsa queues", run: showCounts },
    actions: {
      list: {
        description: "count the jobs and workers of queues",
        arguments: { "[names...]": "the queues; by default all" },
        example: "samsa queues list mails",
        run: showCounts,
      },
      dead: {
        description: "list the oldest dead jobs of a queue, with their errors",
        arguments: { "<name>": "the queue" },
        example: "samsa queues dead mails",
        run: ([name = ""], options) => withQueues([name], options, (kafka) => showDead(terminal, kafka, name, options)),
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
    for (const name of names) checkExists(name, all);
    await work(kafka, all);
  });
}

async function redrive(terminal: Terminal, kafka: Kafka, name: string, options: QueuesOptions): Promise<void> {
  const jobs = options.dryRun
    ? (await readQueueState(kafka.admin(), name, kafka.cluster.world.clock.nowMs())).dead
    : await kafka.queue(name).redrive();
  const what = `${jobs} dead job${jobs === 1 ? "" : "s"} of ${name}`;
  if (options.dryRun) printDryRun(terminal, options, { name, jobs }, [`redrive ${what}`]);
  else printResult(terminal, options, { name, jobs }, () => `Redrove ${what}.\n`);
}

function checkExists(name: string, all: readonly string[]): void {
  if (all.includes(name)) return;
  const nearest = findMostSimilarName(name, all);
  throw new StartError(`Queue ${name} does not exist${nearest === undefined ? "." : `; did you mean ${nearest}?`}`);
}

async function list(terminal: Terminal, kafka: Kafka, names: readonly string[], options: OutputOptions): Promise<void> {
  const nowMs = kafka.cluster.world.clock.nowMs();
  const outcomes = await Promise.all(
    names.map(async (name) => {
      const state = await resultOrKafkaError(readQueueState(kafka.admin(), name, nowMs));
      return KafkaError.is(state) ? { name, error: state } : { ...state, error: undefined };
    }),
  );
  const queues = successfulOutcomes(terminal, outcomes);
  const warnings = queues
    .filter(({ isExpiring }) => isExpiring)
    .map(({ name }) => `Warning: the oldest pending job of ${name} has used half of its topic's retention.ms.\n`);
  const table = formatTable(queues, {
    QUEUE: ({ name }) => name,
    PENDING: ({ pending }) => pending,
    DELAYED: ({ delayed }) => delayed,
    DEAD: ({ dead }) => dead,
    WORKERS: ({ workers }) => workers,
  });
  const none = "No queues. The first job of kafka.queue() creates one.\n";
  printResult(terminal, options, outcomes, () => (names.length === 0 ? none : table + warnings.join("")));
}

async function showDead(terminal: Terminal, kafka: Kafka, name: string, options: OutputOptions): Promise<void> {
  const jobs = await readDeadJobs(kafka, name, deadJobsMax);
  const table = formatTable(jobs, {
    ID: ({ id }) => id,
    "DEAD-SINCE": ({ timestamp }) => new Date(timestamp).toISOString(),
    ATTEMPTS: ({ attempts }) => attempts,
    ERROR: ({ error }) => error,
  });
  const more = `These are the oldest ${deadJobsMax}. samsa consume ${name}.dead --from-beginning prints all.\n`;
  printResult(terminal, options, jobs, () => (table || "No dead jobs.\n") + (jobs.length < deadJobsMax ? "" : more));
}
