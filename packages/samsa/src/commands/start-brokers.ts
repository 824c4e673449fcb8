/**
 * `samsa start --brokers 3`: several nodes of one cluster on this machine, each in its own process, until a signal
 * stops them all. With `--join` they join a running cluster.
 */

import { dirname, join, resolve } from "node:path";
import { commandLinePrefix, StartError } from "@samsa/commands/calling";
import { createRealWorld, type Logger, type World } from "@samsa/env";
import {
  divideAmongNodes,
  formatServerFlags,
  nodeMemoryVariable,
  processMemoryLimitBytes,
  type RequestedServers,
  serverAddressKeys,
  serverDefinitions,
  tablesLocationKey,
} from "@samsa/servers";
import { startNodeProcess } from "@samsa/servers/node-process";
import { stopOnSignals } from "@samsa/servers/stop-on-signals";
import { NodeProcessSupervisor } from "@samsa/servers/supervisor";
import { brokerPort, loopbackAddress } from "../local-cluster/cluster-file.ts";
import { defaultSharedNodeSettings, readSharedNodeSettings } from "../local-cluster/common-settings.ts";
import { rejectPerNodeKeys } from "../local-cluster/node-settings.ts";
import { openLocalCluster } from "../local-cluster/open-cluster.ts";
import { parseOverrides } from "../settings/server-properties.ts";
import { joinBrokersToCluster } from "../start/join-brokers.ts";
import { finishJoiningCluster, type JoinRequest } from "../start/join-cluster.ts";
import { formatLogArguments } from "../start/node-process.ts";
import type { StartOptions } from "./start.ts";
import { joinRequestFromOptions } from "./start-join.ts";

const defaultDirectory = "data";

/** Beside the configuration file, whose own log directory may belong to a single node. */
function directoryFor(file: string | undefined): string {
  return file === undefined ? defaultDirectory : join(dirname(file), "cluster");
}

type BrokersOptions = StartOptions & { readonly brokers: number };

interface PreparedNodes {
  /** The configuration file of each node by its id. */
  readonly files: ReadonlyMap<number, string>;
  /** The overrides that are not in the files. */
  readonly overrides: readonly (readonly [key: string, value: string])[];
  readonly tablesLocation: string | undefined;
  allReady(): void;
}

async function prepareOwnCluster(
  world: World,
  file: string | undefined,
  options: BrokersOptions,
  request: RequestedServers,
): Promise<PreparedNodes> {
  const all = parseOverrides(options.override ?? []);
  const directory = all.findLast(([key]) => key === "log.dirs" || key === "log.dir")?.[1] ?? directoryFor(file);
  const overrides = all.filter(([key]) => key !== "log.dirs" && key !== "log.dir");
  rejectPerNodeKeys(overrides);
  const common = file === undefined ? defaultSharedNodeSettings : await readSharedNodeSettings(file);
  const requested = { brokers: options.brokers, port: options.port, overrides, common };
  const { cluster, nodes, added } = await openLocalCluster(world, directory, requested);
  const bootstrap = nodes.map(({ id }) => `${loopbackAddress}:${brokerPort(cluster.port, id)}`).join();
  const defaultLocation =
    file === undefined ? "tables" : request.names.includes("all") ? join(dirname(file), "tables") : undefined;
  return {
    files: new Map(nodes.map(({ id, configFile }) => [id, configFile])),
    overrides,
    tablesLocation:
      new Map(overrides).get(tablesLocationKey) ??
      (common.settings.has(tablesLocationKey) ? undefined : defaultLocation),
    allReady() {
      world.logger.info("All nodes are ready", { "bootstrap.servers": bootstrap, data: resolve(directory) });
      if (added.length === 0) return;
      const command = `${commandLinePrefix()} reassign --balance --bootstrap-server ${bootstrap}`;
      world.logger.info(`New nodes have no partitions yet (${added.join(", ")}). To move some to them now: ${command}`);
    },
  };
}

async function prepareJoiningNodes(world: World, joining: JoinRequest, count: number): Promise<PreparedNodes> {
  const files = await joinBrokersToCluster(world, joining, count);
  const [firstFile] = files.values();
  return {
    files,
    overrides: joining.overrides.filter(([key]) => key !== "log.dirs" && !key.endsWith("listeners")),
    tablesLocation: new Map(joining.overrides).get(tablesLocationKey),
    allReady() {
      world.logger.info("All nodes are ready", { ids: [...files.keys()] });
      void finishJoiningCluster(world, joining, joining.isController ? firstFile : undefined);
    },
  };
}

/** Resolves with the exit code. Throws `StartError`. */
export async function runLocalBrokers(
  file: string | undefined,
  options: BrokersOptions,
  request: RequestedServers,
  logger: Logger,
): Promise<number> {
  if (options.fromEnvironment === true)
    throw new StartError(
      "--brokers cannot be combined with --from-environment: use a configuration file or --override.",
    );
  const world = createRealWorld({ logger });
  const { files, overrides, tablesLocation, allReady } =
    options.join === undefined
      ? await prepareOwnCluster(world, file, options, request)
      : await prepareJoiningNodes(
          world,
          joinRequestFromOptions(file, { ...options, join: options.join }),
          options.brokers,
        );
  const [firstNode] = files.keys();
  const given = overrides.flatMap(([key, value]) => ["--override", `${key}=${value}`]);
  const servers = serverDefinitions.filter(({ name }) => request.names.includes("all") || request.names.includes(name));
  const memory = divideAmongNodes(processMemoryLimitBytes(), { nodes: files.size, servers: servers.length });
  const supervisor = new NodeProcessSupervisor({
    clock: world.clock,
    logger,
    nodes: [...files.keys()],
    nameOf: (id) => `Node ${id}`,
    start: (id) => {
      const args = [
        files.get(id) ?? "",
        ...given,
        ...serverArgs(id === firstNode, request, tablesLocation),
        ...formatLogArguments(options),
      ];
      const memoryBytes = id === firstNode ? memory.first : memory.other;
      return startNodeProcess(id, args, options.logFormat, { [nodeMemoryVariable]: String(memoryBytes) });
    },
    allReady,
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
function serverArgs(
  isFirst: boolean,
  request: RequestedServers,
  tablesLocation: string | undefined,
): readonly string[] {
  const isTablesFlag = isFirst && request.names.includes("tables");
  const location =
    tablesLocation === undefined || /^\w+:\/\//.test(tablesLocation) ? tablesLocation : resolve(tablesLocation);
  const tables =
    location === undefined
      ? []
      : isTablesFlag
        ? ["--tables", location]
        : ["--override", `${tablesLocationKey}=${location}`];
  if (isFirst) return [...tables, ...formatServerFlags(request)];
  return [...tables, ...serverDefinitions.flatMap((server) => ["--override", `${serverAddressKeys(server).port}=-1`])];
}
