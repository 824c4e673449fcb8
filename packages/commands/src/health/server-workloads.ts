/** Requests the state of connectors, queries and tables from the servers that the brokers report. */
import { type Kafka, KafkaError } from "@samsa/client";
import type { ClusterState, ServerWorkloads } from "@samsa/health";
import type { OwnedProblem } from "@samsa/health/problems";
import { StartError } from "../calling/start-error.ts";
import type { ClusterOptions } from "../cluster-command/connection.ts";
import { ConnectRestClient, type ListedConnector } from "../connect/connect-service.ts";
import { connectorFailureReasons, mostSevereConnectorState } from "../connect/connector-state.ts";
import {
  findServerInCluster,
  ServerNotFoundError,
  type ServerUrlAndLogin,
  type SidecarServerKind,
  sidecarServerKinds,
} from "../servers/find-server.ts";
import { TablesRestClient } from "../tables/tables-service.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { createProblemsClient } from "./problems-client.ts";

interface Caller {
  readonly terminal: Terminal;
  readonly options: ClusterOptions;
}

interface ListedQuery {
  readonly id: string;
  readonly state: string;
  readonly reason?: string;
}

/** Each server knows only its own failed queries and commits, so all of them are requested. */
export async function readServerWorkloads(kafka: Kafka, state: ClusterState, caller: Caller): Promise<ServerWorkloads> {
  const problems: OwnedProblem[] = [];
  const failedRequests: NonNullable<ServerWorkloads["failedRequests"]>[number][] = [];
  async function fromEach<Item>(
    kind: SidecarServerKind,
    read: (server: ServerUrlAndLogin) => Promise<readonly Item[]>,
  ) {
    const results = nodesWithServer(state, kind).map(async (brokerId) => {
      try {
        await using server = await findServerInCluster(kafka, { ...caller, kind, brokerId });
        const [items, own] = await Promise.all([read(server), createProblemsClient(server.url, server.access).list()]);
        problems.push(...own);
        return items;
      } catch (error) {
        if (!(error instanceof StartError) && !KafkaError.is(error)) throw error;
        const isByDesign = error instanceof ServerNotFoundError && error.reason === "unusable";
        failedRequests.push({ subject: `the ${kind.title} of node ${brokerId}`, reason: error.message, isByDesign });
        return [];
      }
    });
    return (await Promise.all(results)).flat();
  }
  const [connectors, queries, tables] = await Promise.all([
    fromEach(sidecarServerKinds.connect, failedConnectors),
    fromEach(sidecarServerKinds.sql, (server) => failedQueries(server, caller.options)),
    fromEach(sidecarServerKinds.tables, ({ url, access }) => new TablesRestClient(url, access).list()),
  ]);
  const withProblemsLast = tables.toSorted((a, b) => Number(a.problem !== null) - Number(b.problem !== null));
  return {
    failedConnectors: lastOfEach(connectors, ({ name }) => name),
    failedQueries: lastOfEach(queries, ({ id }) => id),
    tables: lastOfEach(withProblemsLast, ({ name }) => name),
    problems,
    failedRequests,
  };
}

export function nodesWithServer({ brokers }: Pick<ClusterState, "brokers">, kind: SidecarServerKind): number[] {
  return brokers
    .filter(({ servers = [] }) =>
      servers.some(({ name, state, url }) => name === kind.name && state === "ready" && url !== null),
    )
    .map(({ id }) => id);
}

function lastOfEach<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}

async function failedConnectors({ url, access }: ServerUrlAndLogin) {
  const service = new ConnectRestClient(url, access);
  const listed = await service.request<Record<string, ListedConnector>>("GET", "/connectors?expand=status");
  return Object.values(listed)
    .filter((connector) => mostSevereConnectorState(connector) === "FAILED")
    .map((connector) => ({ name: connector.status.name, reason: connectorFailureReasons(connector).join(" ") }));
}

async function failedQueries({ url, access }: ServerUrlAndLogin, { timeout = 0 }: ClusterOptions) {
  const { SqlRestClient: SqlService } = await import("../sql-prompt/sql-service.ts");
  const session = { properties: new Map(), variables: new Map(), commandSequenceNumber: -1 };
  const [listed] = await new SqlService(url, access).execute("SHOW QUERIES;", session, AbortSignal.timeout(timeout));
  const { queries = [] } = listed as { readonly queries?: readonly ListedQuery[] };
  return queries.filter(({ state }) => state === "ERROR").map(({ id, reason = "" }) => ({ id, reason }));
}
