/** `samsa standby`: follows another cluster with the same offsets, shows how far it is behind, and takes over. */
import type { Command } from "commander";
import { BackupClient } from "../backup/backup-client.ts";
import { schemasTopic } from "../backup/restore-plan.ts";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option, requireArgument } from "../cluster-command/actions.ts";
import { addClusterOptions, addOutputOptions, openKafka, withKafka } from "../cluster-command/connection.ts";
import { dryRunOption } from "../cluster-command/dry-run.ts";
import { compileAnchoredPattern } from "../cluster-command/topic-names.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { follow } from "./follow.ts";
import { Link, type StandbyOptions } from "./link.ts";
import { promote } from "./promote.ts";
import { showStatus } from "./status.ts";

const client = { clientId: "samsa-standby" };

export function defineCommand(command: Command, terminal: Terminal): void {
  const topics = option("--topics <names>", "comma-separated names or patterns (default: all topics)", addNames);
  const exclude = option("--exclude <names>", "comma-separated names or patterns of topics to leave out", addNames);
  const source = [
    option("--from <list>", "the broker addresses of the source"),
    option("--from-config <file>", "a configuration file for Kafka's clients, with the source's TLS and login"),
  ];
  const status = {
    options: [topics],
    run: (_: unknown, options: StandbyOptions) =>
      withKafka(options, (kafka) => showStatus(terminal, new BackupClient(kafka, options), options)),
  };
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<StandbyOptions>(command, {
    withoutAction: { ...status, example: "samsa standby" },
    actions: {
      follow: {
        description: "copy another cluster into this one, until Ctrl-C",
        options: [...source, topics, exclude],
        example: "samsa standby follow --from primary:9092",
        changes: true,
        run: (_, options) => followUntilStopped(terminal, options),
      },
      status: {
        ...status,
        description: "show how far this cluster is behind its source",
        example: "samsa standby status",
      },
      promote: {
        description: "copy the last records, and open the topics for writing",
        options: [
          ...source,
          topics,
          exclude,
          option("--followed", "only topics that have a copy; without it, the others are copied first"),
          option("--force", "without the source; what was not copied is lost"),
          dryRunOption(),
        ],
        example: "samsa standby promote --from primary:9092",
        changes: true,
        tolerates: ["--from", "--from-config"],
        unusedWith: { "--force": ["--from", "--from-config"] },
        run: (_, options) => promoteTopics(terminal, options),
      },
    },
  });
}

function promoteTopics(terminal: Terminal, options: StandbyOptions): Promise<void> {
  if (options.force)
    return withKafka(
      options,
      (kafka) => promote(terminal, new BackupClient(kafka, options), undefined, options),
      client,
    );
  requireArgument(options.from, "samsa standby promote --from HOST:PORT, or --force if the source is lost");
  return withLink(terminal, { ...options, isPromotion: true }, (link) =>
    promote(terminal, new BackupClient(link.standby.kafka, options), link, options),
  );
}

/** An empty list must not select all topics. */
function addNames(text: string, previous: readonly string[] = []): string[] {
  const names = text
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
  if (names.length === 0) throw new StartError("--topics and --exclude need at least one name.");
  for (const name of names) compileAnchoredPattern(name);
  return [...previous, ...names];
}

async function followUntilStopped(terminal: Terminal, options: StandbyOptions): Promise<void> {
  requireArgument(options.from, "samsa standby follow --from HOST:PORT");
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  const restoreInterrupt = terminal.onInterrupt(stop);
  // Records cannot be decoded without their schemas.
  const selected = options.topics === undefined ? options : { ...options, topics: [...options.topics, schemasTopic] };
  await withLink(terminal, selected, (link) => follow(terminal, link, options, stopped)).finally(restoreInterrupt);
}

async function withLink(
  terminal: Terminal,
  options: StandbyOptions,
  work: (link: Link) => Promise<void>,
): Promise<void> {
  // The standby's login must never go to the source.
  const { commandConfig: _, from = "", fromConfig, ...shared } = options;
  await using source = await openKafka(
    { ...shared, bootstrapServer: from, ...(fromConfig !== undefined && { commandConfig: fromConfig }) },
    client,
  );
  await withKafka(
    options,
    (standby) => work(new Link(source, standby, options, (text) => terminal.writeMessage(text))),
    client,
  );
}
