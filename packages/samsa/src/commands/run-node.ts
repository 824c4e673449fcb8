/** Runs one node in this process, with its further brokers and its servers, until a signal stops it. */
import { dirname, resolve } from "node:path";
import type { KafkaNode } from "@samsa/broker";
import { formatAddress } from "@samsa/commands/terminal";
import { type Logger, messageOf, type World } from "@samsa/env";
import { type BrokerConfig, configuredLogDirectories } from "@samsa/metadata/configuration";
import { metricsSettingsOf, SidecarServers } from "@samsa/servers";
import type { LogWriter } from "@samsa/servers/log-lines";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { openMonitoringPort } from "@samsa/servers/open-watch-port";
import { watchProcessorUsage } from "@samsa/servers/processor-usage";
import { sendReadyToParent, stopOnSignals } from "@samsa/servers/stop-on-signals";
import { planCores } from "../cores/core-plan.ts";
import { FurtherBrokers } from "../cores/further-brokers.ts";
import type { DisklessNode } from "../diskless/run-diskless.ts";
import { buildNodeConfig, withShareOfHeap } from "../settings/node-config.ts";
import { replicationFactorOneSettings } from "../settings/one-node-defaults.ts";
import { unauthenticatedPortWarnings } from "../settings/open-access.ts";
import { isDiskless } from "../settings/samsa-keys.ts";
import { checkedSettingsOf } from "../settings/server-properties.ts";
import { createInitialTopics, type InitialTopic } from "../start/initial-topics.ts";
import {
  formatLogArguments,
  type NodeLogOptions,
  prepareBrokerProcess,
  tuneProcessForServing,
} from "../start/node-process.ts";
import { explainStartFailures } from "../start/start-failure.ts";
import { loadStartSettings } from "../start/start-settings.ts";
import { type PrepareDirectoriesOptions, prepareLogDirectories } from "../storage/prepare-directories.ts";

export interface RunNodeOptions extends NodeLogOptions {
  readonly override?: readonly string[];
  readonly fromEnvironment?: true;
  /** Bootstrap servers of the cluster that the node joins. */
  readonly join?: string;
  /** The client configuration for that cluster, with the node's login and certificate. */
  readonly commandConfig?: string;
  /** The node also joins the controller quorum. */
  readonly controller?: true;
  /** The port for clients of the node, or of the first of several nodes. */
  readonly port?: number;
}

interface Run {
  readonly logger: LogWriter;
  readonly startedMs: number;
  /** The names of the servers that flags have requested. */
  readonly requested: readonly string[];
}

export function loadNodeSettings(
  file: string | undefined,
  options: RunNodeOptions,
): ReturnType<typeof loadStartSettings> {
  return loadStartSettings({
    file,
    overrides: options.override ?? [],
    environment: options.fromEnvironment ? process.env : undefined,
    port: options.port,
    javaOptions: process.env.KAFKA_OPTS,
  });
}

/** Resolves with the exit code. Rejects with `StartError`. */
export async function runNode(
  file: string | undefined,
  options: RunNodeOptions,
  { logger, startedMs, requested }: Run,
): Promise<number> {
  const settings = await loadNodeSettings(file, options);
  const { config, warnings, prepare, hasDefaultListeners, container, ownDefaults } = settings;
  const plan = await planCores(config);
  for (const warning of [...warnings, ...unauthenticatedPortWarnings(config, requested)]) logger.warn(warning);
  if (prepare.configFile === undefined && !options.fromEnvironment) logDefaults(logger, config);
  const { coreCount } = plan;
  const unscaled = prepareBrokerProcess({ config, logger, log: options, hasDefaultListeners, coreCount });
  const logArguments = formatLogArguments(options);
  const cores = new FurtherBrokers(unscaled, { config, plan, hasDefaultListeners, logArguments });
  const servers = new SidecarServers({
    world: unscaled,
    config,
    requested,
    folder: container?.serversFolder ?? dirname(resolve(configuredLogDirectories(config)[0] ?? "")),
    log: { logFormat: options.logFormat, logLevel: options.logLevel },
    howToSet: (setting) => `--override ${setting}`,
    cores,
  });
  const world = { ...unscaled, memoryScale: servers.memoryScale };
  const serve = (diskless?: DisklessNode): Promise<number> =>
    serveUntilStopped(diskless?.world ?? world, config, {
      prepare,
      topics: container?.topics ?? [],
      servers,
      cores,
      diskless,
      // The file of a node that joins has as many replicas as there are brokers, and the join says how to add them.
      ownDefaults: options.join === undefined ? ownDefaults : [...ownDefaults, ...replicationFactorOneSettings.keys()],
      file,
      options,
      logger,
      startedMs,
    });
  if (!isDiskless(config.layers.fixed)) return serve();
  const { runDisklessNode: runDiskless } = await import("../diskless/run-diskless.ts");
  return runDiskless(world, config, { clusterId: prepare.clusterId, servers, serve });
}

interface Serving extends NodeStart, Pick<Run, "logger" | "startedMs"> {
  readonly file: string | undefined;
  readonly options: RunNodeOptions;
}

/** Resolves with the exit code. */
async function serveUntilStopped(world: World, config: BrokerConfig, serving: Serving): Promise<number> {
  const { servers, cores, file, options, logger, startedMs } = serving;
  const node = await explainStartFailures(world, config, () => startedNode(world, config, serving));
  if (node === undefined) {
    logger.info("The node was stopped during its start");
    return 0;
  }
  cores.logBrokers(node);
  logger.info("Samsa is ready", {
    ...Object.fromEntries(node.listeners.map(({ name, advertised }) => [name, formatAddress(advertised)])),
    ...servers.urls,
    sinceProcessStartMs: Math.round(performance.now()),
    sinceCommandMs: Math.round(performance.now() - startedMs),
  });
  // Testcontainers and other programs that start Apache Kafka's image wait for this text.
  if (options.fromEnvironment) logger.info("Kafka Server started: Transitioning from RECOVERY to RUNNING");
  sendReadyToParent();
  if (options.join !== undefined) {
    const cluster = { bootstrap: options.join, commandConfig: options.commandConfig };
    const { finishJoiningCluster: finishJoining } = await import("../start/join-cluster.ts");
    void finishJoining(world, cluster, options.controller === true ? file : undefined);
  }
  tuneProcessForServing();
  const failure = await node.stopped;
  void servers.stop();
  if (failure === undefined) return 0;
  if (world.journal?.hasEnded !== true) logger.error("The node has shut itself down", { error: failure });
  await cores.stop();
  return 1;
}

/** Opens the metrics port. If that fails, the node keeps running without it. */
async function openWatch(
  node: KafkaNode,
  servers: SidecarServers,
  config: BrokerConfig,
  logger: Logger,
): Promise<void> {
  const settings = metricsSettingsOf(config.layers.fixed);
  try {
    const port = await openMonitoringPort(settings, { node: servers.watched(node), config });
    if (port === undefined) return;
    logger.info(`Metrics are at ${port.address}`);
    void node.stopped.then(() => port.close());
  } catch (error) {
    if (!Error.isError(error)) throw error;
    logger.warn(`The metrics port ${settings.port} (samsa.metrics.port) cannot be opened: ${error.message}`);
  }
}

interface NodeStart {
  readonly prepare: PrepareDirectoriesOptions;
  readonly topics: readonly InitialTopic[];
  readonly servers: SidecarServers;
  readonly cores: FurtherBrokers;
  readonly diskless: DisklessNode | undefined;
  readonly ownDefaults: readonly string[];
}

/** Starts the node's brokers and its servers. Returns undefined if a signal stopped them during the start. */
async function startedNode(world: World, config: BrokerConfig, start: NodeStart): Promise<KafkaNode | undefined> {
  const { topics, servers, cores, diskless } = start;
  const node = await createFirstBroker(world, config, start);
  // Opened before the node starts, because a start may take long and liveness probes must succeed meanwhile.
  await openWatch(node, servers, config, world.logger);
  await servers.openHealthPort(node);
  const stop = async (): Promise<void> => {
    await servers.stop();
    await cores.stop();
    await node.stop();
  };
  let isStopping = false;
  stopOnSignals(() => {
    isStopping = true;
    diskless?.beginStop();
    return stop();
  }, world.logger);
  try {
    await cores.startStored(servers);
    if (!isStopping) await node.start();
    await cores.startOthers(node, servers);
    // As in wurstmeister's image, an invalid topic does not stop the broker.
    await createInitialTopics(node, topics).catch((error) =>
      world.logger.warn(`KAFKA_CREATE_TOPICS: ${messageOf(error)}`),
    );
    if (!isStopping) await servers.start(node);
  } catch (error) {
    await stop();
    // If the node has not failed, a signal stopped it.
    if (!isStopping || (await node.stopped) !== undefined) throw error;
  }
  if (!isStopping) return node;
  await node.stopped;
  return undefined;
}

async function createFirstBroker(world: World, config: BrokerConfig, start: NodeStart): Promise<KafkaNode> {
  const { prepare, topics, servers, cores, diskless, ownDefaults } = start;
  // The broker's modules load while the directories are being read.
  const [{ createNode }, machineName] = await Promise.all([
    import("@samsa/broker"),
    resolveMachineName(config),
    prepareLogDirectories(world, config, prepare),
  ]);
  const nodeConfig = withShareOfHeap(buildNodeConfig(config, machineName, servers.tablesLocation), cores.coreCount);
  const { remoteStorage } = nodeConfig;
  return createNode(world, {
    ...nodeConfig,
    ...(diskless && remoteStorage && { remoteStorage: { ...remoteStorage, open: () => diskless.store } }),
    ...servers.forNode,
    cores: cores.directory,
    describeProcessor: watchProcessorUsage(cores.coresWithoutBroker),
    checkedSettings: { ...checkedSettingsOf(config, (key) => ownDefaults.includes(key)), initialTopics: topics },
  });
}

function logDefaults(logger: Logger, config: BrokerConfig): void {
  const directories = configuredLogDirectories(config).map((path) => resolve(path));
  logger.info(
    `No configuration file: starting a single node as broker and controller, with data in ${directories.join(", ")}; --override key=value changes settings`,
  );
  if (!config.isSet("default.replication.factor") && !isDiskless(config.layers.fixed))
    logger.info("New topics, including internal ones, have one replica until other nodes join");
}
