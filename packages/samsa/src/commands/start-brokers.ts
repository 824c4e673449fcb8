/**
 * `samsa start --brokers 3`: several nodes of one cluster on this machine, each in its own process, until a signal
 * stops them all.
 */

import { dirname, join, resolve } from "node:path";
import { commandPrefix, StartError } from "@samsa/commands/calling";
import { createRealWorld, type Logger } from "@samsa/env";
import { addressKeys, flagsOf, type RequestedServers, serverTable, tablesLocationKey } from "@samsa/servers";
import { startNodeProcess } from "@samsa/servers/node-process";
import { stopOnSignals } from "@samsa/servers/stop-on-signals";
import { Supervisor } from "@samsa/servers/supervisor";
import { brokerPort, localHost } from "../local-cluster/cluster-file.ts";
import { commonSettingsOf, defaultCommonSettings } from "../local-cluster/common-settings.ts";
import { rejectPerNodeKeys } from "../local-cluster/node-settings.ts";
import { openCluster } from "../local-cluster/open-cluster.ts";
import { parseOverrides } from "../settings/server-properties.ts";
import type { StartOptions } from "./start.ts";

const defaultDirectory = "data";
const firstNode = 1;

/** Beside the configuration file, whose own log directory may belong to a single node. */
function directoryFor(file: string | undefined): string {
  return file === undefined ? defaultDirectory : join(dirname(file), "cluster");
}

/** Resolves with the exit code. Throws `StartError`. */
export async function runBrokers(
  file: string | undefined,
  options: StartOptions & { readonly brokers: number },
  request: RequestedServers,
  logger: Logger,
): Promise<number> {
  if (options.fromEnvironment === true)
    throw new StartError(
      "--brokers cannot be combined with --from-environment: use a configuration file or --override.",
    );
  const all = parseOverrides(options.override ?? []);
  const directory = all.findLast(([key]) => key === "log.dirs" || key === "log.dir")?.[1] ?? directoryFor(file);
  const overrides = all.filter(([key]) => key !== "log.dirs" && key !== "log.dir");
  rejectPerNodeKeys(overrides);
  const world = createRealWorld({ logger });
  const common = file === undefined ? defaultCommonSettings : await commonSettingsOf(file);
  const requested = { brokers: options.brokers, port: options.port, overrides, common };
  const { cluster, nodes, added } = await openCluster(world, directory, requested);
  const bootstrap = nodes.map(({ id }) => `${localHost}:${brokerPort(cluster.port, id)}`).join();
  const files = new Map(nodes.map(({ id, configFile }) => [id, configFile]));
  const given = overrides.flatMap(([key, value]) => ["--override", `${key}=${value}`]);
  const audit = options.auditLevel === undefined ? [] : ["--audit-level", options.auditLevel];
  const defaultLocation =
    file === undefined ? "tables" : request.names.includes("all") ? join(dirname(file), "tables") : undefined;
  const tablesLocation =
    new Map(overrides).get(tablesLocationKey) ?? (common.settings.has(tablesLocationKey) ? undefined : defaultLocation);
  const supervisor = new Supervisor({
    clock: world.clock,
    logger,
    nodes: [...files.keys()],
    nameOf: (id) => `Node ${id}`,
    start: (id) => {
      const args = [
        files.get(id) ?? "",
        ...given,
        ...serverArgs(id, request, tablesLocation),
        "--log-level",
        options.logLevel,
        ...audit,
      ];
      return startNodeProcess(id, args, options.logFormat);
    },
    allReady() {
      logger.info("All nodes are ready", { "bootstrap.servers": bootstrap, data: resolve(directory) });
      if (added.length === 0) return;
      const command = `${commandPrefix()} reassign --balance --bootstrap-server ${bootstrap}`;
      logger.info(`New nodes have no partitions yet (${added.join(", ")}). To move some to them: ${command}`);
    },
  });
  const ended = supervisor.run();
  stopOnSignals(
    async () => {
      supervisor.stop();
      await ended;
    },
    logger,
    () => supervisor.kill(),
  );
  return (await ended) ? 0 : 1;
}

/** Only the first node has servers; they cover the whole cluster. Each node writes the tables whose topics it leads. */
function serverArgs(id: number, request: RequestedServers, tablesLocation: string | undefined): readonly string[] {
  const isTablesFlag = id === firstNode && request.names.includes("tables");
  const location =
    tablesLocation === undefined || /^\w+:\/\//.test(tablesLocation) ? tablesLocation : resolve(tablesLocation);
  const tables =
    location === undefined
      ? []
      : isTablesFlag
        ? ["--tables", location]
        : ["--override", `${tablesLocationKey}=${location}`];
  if (id === firstNode) return [...tables, ...flagsOf(request)];
  return [...tables, ...serverTable.flatMap((server) => ["--override", `${addressKeys(server).port}=-1`])];
}
