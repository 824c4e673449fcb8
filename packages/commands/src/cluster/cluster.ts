/** `samsa cluster`: kafka-cluster.sh. Prints the cluster's id and its brokers. */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addActions, parseAction } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { fencedBrokersOf } from "../cluster-command/fenced-brokers.ts";
import { print } from "../terminal/output.ts";
import { table } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface ClusterCommandOptions extends ClusterOptions {
  readonly id?: number;
  readonly includeFencedBrokers?: true;
}

const actions = ["cluster-id", "list-endpoints", "unregister"] as const;

export function define(command: Command, terminal: Terminal): void {
  addActions(command, actions, { asFlags: false });
  command
    .option("--id <broker>", "unregister: the id of a broker that will not return", parseWholeNumber)
    .option("--include-fenced-brokers", "list-endpoints: include fenced brokers");
  addClusterOptions(command, "--config");
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: ClusterCommandOptions) => {
    const { action, names } = parseAction(command, actions, words);
    await withAdmin(options, async ({ cluster }) => {
      if (action === "unregister") {
        const id = options.id ?? Number(names[0] ?? Number.NaN);
        if (!Number.isInteger(id)) throw new StartError("Missing broker id. Usage: samsa cluster unregister --id ID");
        await cluster.unregister(id);
        return print(terminal, options, { id }, () => `Broker ${id} is no longer registered.\n`);
      }
      const described = await cluster.describe({ includeFenced: options.includeFencedBrokers === true });
      const { clusterId, brokers } = described;
      const title = `Cluster ID: ${clusterId}\n`;
      if (action === "cluster-id") return print(terminal, options, { clusterId }, () => title);
      // `list-endpoints` and the list `brokers` in JSON have fenced brokers only on request, like Kafka's tool.
      const fencedBrokers = action === undefined ? await fencedBrokersOf({ cluster }) : undefined;
      const shown = new Map([...brokers, ...(fencedBrokers ?? [])].map((broker) => [broker.id, broker]));
      const endpoints = () =>
        table(
          [...shown.values()].toSorted((a, b) => a.id - b.id),
          {
            ID: ({ id }) => id,
            HOST: ({ host }) => host,
            PORT: ({ port }) => port,
            RACK: ({ rack }) => rack ?? "-",
            STATE: ({ isFenced }) => (isFenced ? "fenced" : "serves"),
          },
        );
      print(terminal, options, { ...described, fencedBrokers }, () =>
        action === undefined ? `${title}${endpoints()}` : endpoints(),
      );
    });
  });
}
