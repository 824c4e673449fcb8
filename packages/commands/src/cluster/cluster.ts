/** `samsa cluster`: kafka-cluster.sh. Prints the cluster's id and its brokers. */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { listFencedBrokers } from "../cluster-command/fenced-brokers.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type RemoveNodeOptions, removeNode, unregisterBroker } from "./cluster-remove.ts";

interface ClusterCommandOptions extends ClusterOptions, RemoveNodeOptions {
  readonly id?: number;
  readonly includeFencedBrokers?: true;
}

const actions = ["cluster-id", "list-endpoints", "unregister", "remove"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: false });
  command
    .option("--id <broker>", "remove, unregister: the id of the node", parseWholeNumber)
    .option(
      "--replication-factor <number>",
      "remove: do not replace replicas of partitions that keep this many",
      parseWholeNumber,
    )
    .option("--throttle <bytes>", "remove: the maximum rate of copying from and to each broker", parseWholeNumber)
    .option("--force", "remove, unregister: although the quorum may end, or partitions lose replicas or leaders")
    .option("--yes", "remove: start without confirmation")
    .option("--include-fenced-brokers", "list-endpoints: include fenced brokers");
  addClusterOptions(command, "--config");
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: ClusterCommandOptions) => {
    const { action, names } = parseAction(command, actions, words);
    await withAdmin(options, async (admin) => {
      const { cluster } = admin;
      if (action === "unregister" || action === "remove") {
        const id = options.id ?? Number(names[0] ?? Number.NaN);
        if (!Number.isInteger(id)) throw new StartError(`Missing broker id. Usage: samsa cluster ${action} --id ID`);
        if (action === "unregister") return unregisterBroker({ terminal, admin, id, options });
        if (names.length > 1 || names[0] === "")
          throw new StartError("Expected exactly one node id. Usage: samsa cluster remove ID");
        return removeNode({ terminal, admin, id, options });
      }
      const described = await cluster.describe({ includeFenced: options.includeFencedBrokers === true });
      const { clusterId, brokers } = described;
      const title = `Cluster ID: ${clusterId}\n`;
      if (action === "cluster-id") return printResult(terminal, options, { clusterId }, () => title);
      // `list-endpoints` and the list `brokers` in JSON have fenced brokers only on request, like Kafka's tool.
      const fencedBrokers = action === undefined ? await listFencedBrokers({ cluster }) : undefined;
      const shown = new Map([...brokers, ...(fencedBrokers ?? [])].map((broker) => [broker.id, broker]));
      const endpoints = () =>
        formatTable(
          [...shown.values()].toSorted((a, b) => a.id - b.id),
          {
            ID: ({ id }) => id,
            HOST: ({ host }) => host,
            PORT: ({ port }) => port,
            RACK: ({ rack }) => rack ?? "-",
            STATE: ({ isFenced }) => (isFenced ? "fenced" : "serves"),
          },
        );
      printResult(terminal, options, { ...described, fencedBrokers }, () =>
        action === undefined ? `${title}${endpoints()}` : endpoints(),
      );
    });
  });
}
