/** `samsa status`: the brokers of a cluster and their sidecar servers, with addresses and states. */
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { Command } from "commander";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { printResult } from "../terminal/output.ts";
import { formatAddress } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type BrokerWithSidecars, describeBrokersWithSidecars } from "./cluster-servers.ts";

interface Row {
  readonly name: string;
  readonly node: number;
  readonly state: string;
  readonly address: string | null;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, { example: "samsa status" });
  command.action((options: ClusterOptions) =>
    withKafka(options, async (kafka) => {
      const [{ clusterId, brokers }, registered] = await Promise.all([
        describeBrokersWithSidecars(kafka, undefined, options.timeout),
        // Brokers before Kafka 4.0 do not report fenced ones.
        kafka
          .admin()
          .cluster.describe({ includeFenced: true })
          .catch(() => undefined),
      ]);
      const fenced = (registered?.brokers ?? []).filter(({ id }) => !brokers.some((broker) => broker.id === id));
      const servers: readonly Row[] = [
        ...brokers.flatMap(rowsOf),
        ...fenced.map((broker) => ({
          name: "broker",
          node: nodeOfBroker(broker.id),
          state: "fenced",
          address: formatAddress(broker),
        })),
      ];
      printResult(terminal, options, { clusterId, servers }, () => {
        const rows = formatTable(servers, {
          SERVER: ({ name }) => name,
          NODE: ({ node }) => node,
          STATE: ({ state }) => state,
          ADDRESS: ({ address }) => address ?? "-",
        });
        return `Cluster ID: ${clusterId}\n${rows}`;
      });
      for (const { name, node, state } of servers)
        if (state !== "ready" && state !== "idle")
          terminal.writeError(`The server ${name} on node ${node} is not ready: its state is ${state}.`);
    }),
  );
}

function rowsOf(broker: BrokerWithSidecars): readonly Row[] {
  const { id, error } = broker;
  const node = nodeOfBroker(id);
  // A further core has only a writer of tables, which has no address.
  const servers = (broker.servers ?? []).filter(({ state }) => id === node || (state !== "ready" && state !== "idle"));
  return [
    { name: "broker", node, state: error === undefined ? "ready" : "unreachable", address: formatAddress(broker) },
    ...servers.map(({ name, state, url }) => ({ name, node, state, address: url })),
  ];
}
