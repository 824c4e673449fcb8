/** `samsa cluster`: kafka-cluster.sh. Prints the cluster's id and its brokers. */
import { coreOfBroker, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { argumentOrOption, defineActions, option } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { dryRunOption } from "../cluster-command/dry-run.ts";
import { listFencedBrokers } from "../cluster-command/fenced-brokers.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type RemoveNodeOptions, removeNode, unregisterBroker } from "./cluster-remove.ts";

interface ClusterCommandOptions extends ClusterOptions, RemoveNodeOptions {
  readonly id?: number;
  readonly includeFencedBrokers?: true;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  const fenced = option("--include-fenced-brokers", "include fenced brokers");
  const removal = { arguments: { "[id]": "the id of the node" }, changes: true };
  const removalOptions = [
    option("--id <broker>", "same as the argument", parseWholeNumber),
    option("--force", "although the quorum may end, or partitions lose replicas or leaders"),
    dryRunOption(),
  ];
  const onNode =
    (action: string, work: typeof removeNode) =>
    ([word]: readonly string[], options: ClusterCommandOptions): Promise<void> => {
      const id = Number(argumentOrOption(word, "--id", options.id) || Number.NaN);
      if (!Number.isInteger(id)) throw new StartError(`Missing broker id. Usage: samsa cluster ${action} --id ID`);
      return withAdmin(options, (admin) => work({ terminal, admin, id, options }));
    };
  addClusterOptions(command, "--config");
  addOutputOptions(command);
  defineActions<ClusterCommandOptions>(command, {
    withoutAction: {
      options: [fenced],
      example: "samsa cluster",
      run: (_, options) => show(terminal, undefined, options),
    },
    actions: {
      "cluster-id": {
        description: "print the id of the cluster",
        example: "samsa cluster cluster-id",
        run: (_, options) => show(terminal, "cluster-id", options),
      },
      "list-endpoints": {
        description: "show the addresses of the brokers",
        options: [fenced],
        example: "samsa cluster list-endpoints --include-fenced-brokers",
        run: (_, options) => show(terminal, "list-endpoints", options),
      },
      remove: {
        ...removal,
        description: "remove a running or dead node: its replicas, its vote and its registration",
        options: [
          ...removalOptions,
          option(
            "--replication-factor <number>",
            "do not replace replicas of partitions that keep this many",
            parseWholeNumber,
          ),
          option("--throttle <bytes>", "the maximum rate of copying from and to each broker", parseWholeNumber),
          option("--yes", "start without confirmation"),
        ],
        example: "samsa cluster remove 3 --replication-factor 2 --dry-run",
        tolerates: ["--include-fenced-brokers"],
        run: onNode("remove", removeNode),
      },
      unregister: {
        ...removal,
        description: "remove only the registration of a broker",
        options: removalOptions,
        example: "samsa cluster unregister 3 --dry-run",
        tolerates: ["--include-fenced-brokers", "--throttle"],
        run: onNode("unregister", unregisterBroker),
      },
    },
  });
}

function show(
  terminal: Terminal,
  action: "cluster-id" | "list-endpoints" | undefined,
  options: ClusterCommandOptions,
): Promise<void> {
  return withAdmin(options, async ({ cluster }) => {
    const described = await cluster.describe({ includeFenced: options.includeFencedBrokers === true });
    const { clusterId, brokers } = described;
    const title = `Cluster ID: ${clusterId}\n`;
    if (action === "cluster-id") return printResult(terminal, options, { clusterId }, () => title);
    // `list-endpoints` and the list `brokers` in JSON have fenced brokers only on request, like Kafka's tool.
    const fencedBrokers = action === undefined ? await listFencedBrokers({ cluster }) : undefined;
    const shown = new Map([...brokers, ...(fencedBrokers ?? [])].map((broker) => [broker.id, broker]));
    const hasCores = [...shown.keys()].some((id) => coreOfBroker(id) > 1);
    const endpoints = () =>
      formatTable(
        [...shown.values()].toSorted((a, b) => nodeOfBroker(a.id) - nodeOfBroker(b.id) || a.id - b.id),
        {
          ...(hasCores && { NODE: ({ id }) => nodeOfBroker(id), CORE: ({ id }) => coreOfBroker(id) }),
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
}
