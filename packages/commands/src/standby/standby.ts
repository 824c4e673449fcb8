/** `samsa standby`: follows another cluster with the same offsets, shows how far it is behind, and takes over. */
import type { Command } from "commander";
import { BackupClient } from "../backup/backup-client.ts";
import { schemasTopic } from "../backup/restore-plan.ts";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireArgument } from "../cluster-command/actions.ts";
import { addClusterOptions, addOutputOptions, openKafka, withKafka } from "../cluster-command/connection.ts";
import { compileAnchoredPattern } from "../cluster-command/topic-names.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { follow } from "./follow.ts";
import { Link, type StandbyOptions } from "./link.ts";
import { promote } from "./promote.ts";
import { showStatus } from "./status.ts";

const actions = ["status", "follow", "promote"] as const;
const client = { clientId: "samsa-standby" };

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: false });
  command
    .option("--from <list>", "follow, promote: the broker addresses of the source")
    .option("--from-config <file>", "a configuration file for Kafka's clients, with the source's TLS and login")
    .option("--topics <names>", "comma-separated names or patterns (default: all topics)", addNames)
    .option("--force", "promote: without the source; what was not copied is lost");
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: StandbyOptions) => {
    const { action = "status", names } = parseAction(command, actions, words);
    if (names.length > 0) throw new StartError(`Unexpected argument ${names[0]}. Name topics with --topics.`);
    if (action === "status")
      return withKafka(options, (kafka) => showStatus(terminal, new BackupClient(kafka, options), options));
    if (action === "follow") return followUntilStopped(terminal, options);
    if (options.force)
      return withKafka(
        options,
        (kafka) => promote(terminal, new BackupClient(kafka, options), undefined, options),
        client,
      );
    requireArgument(options.from, "samsa standby promote --from HOST:PORT, or --force if the source is lost");
    return withLink(terminal, options, (link) =>
      promote(terminal, new BackupClient(link.standby.kafka, options), link, options),
    );
  });
}

/** An empty list must not select all topics. */
function addNames(text: string, previous: readonly string[] = []): string[] {
  const names = text
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
  if (names.length === 0) throw new StartError("--topics needs at least one name.");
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
