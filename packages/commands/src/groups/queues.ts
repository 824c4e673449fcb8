/** `samsa queues`: the queues of `kafka.queue()`, their dead jobs, and the redrive. */
import { type Kafka, KafkaError } from "@samsa/client";
import { listQueueNames, readDeadJobs, readQueueState } from "@samsa/client/internals";
import type { Command } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireArgument } from "../cluster-command/actions.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { type OutputOptions, printResult, resultOrKafkaError, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

const actions = ["list", "dead", "redrive"] as const;
const deadJobsMax = 100;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: false });
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: ClusterOptions & OutputOptions) => {
    const { action = "list", names } = parseAction(command, actions, words);
    if (action !== "list" && names.length > 1) throw new StartError(`samsa queues ${action} takes one queue.`);
    const name = action === "list" ? "" : requireArgument(names[0], `samsa queues ${action} NAME`);
    await withKafka(options, async (kafka) => {
      const all = await listQueueNames(kafka.admin());
      for (const each of names) checkExists(each, all);
      if (action === "list") return list(terminal, kafka, names.length > 0 ? names : all, options);
      if (action === "dead") return showDead(terminal, kafka, name, options);
      const jobs = await kafka.queue(name).redrive();
      printResult(
        terminal,
        options,
        { name, jobs },
        () => `Redrove ${jobs} dead job${jobs === 1 ? "" : "s"} of ${name}.\n`,
      );
    });
  });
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
