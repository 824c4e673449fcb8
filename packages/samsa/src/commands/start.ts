/**
 * `samsa start [server.properties] [--override key=value …] [--from-environment]`: one node in the foreground until a
 * signal stops it.
 */

import { dirname, resolve } from "node:path";
import type { KafkaNode } from "@samsa/broker";
import { auditTrailLoggerName } from "@samsa/broker/audit-event";
import { isUserFacingError, StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import { createRealWorld, type Logger, messageOf, type World } from "@samsa/env";
import { withIpv6Loopback } from "@samsa/env/platform";
import { auditLoggerName, type BrokerConfig, configuredLogDirectories } from "@samsa/metadata/configuration";
import { metricsSettingsOf, parseRequestedServers, SidecarServers } from "@samsa/servers";
import { idleRatioOfProcess } from "@samsa/servers/idle-ratio";
import { createStdoutLogWriter, type LogFormat, type LogLevel, type LogWriter } from "@samsa/servers/log-lines";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { openMonitoringPort } from "@samsa/servers/open-watch-port";
import { sendReadyToParent, stopOnSignals } from "@samsa/servers/stop-on-signals";
import type { DisklessNode } from "../diskless/run-diskless.ts";
import { growDescriptorTable } from "../process/descriptor-table.ts";
import { setV8FlagsForServer } from "../process/engine-flags.ts";
import { startHeapHeadroomTuning } from "../process/heap-headroom.ts";
import { buildNodeConfig } from "../settings/node-config.ts";
import { replicationFactorOneSettings } from "../settings/one-node-defaults.ts";
import { unauthenticatedPortWarnings } from "../settings/open-access.ts";
import { remoteStorageSettings } from "../settings/remote-storage.ts";
import { auditLogLevelOf, disklessEnableKey, isDiskless } from "../settings/samsa-keys.ts";
import { checkedSettingsOf, parseOverrides } from "../settings/server-properties.ts";
import { createInitialTopics, type InitialTopic } from "../start/initial-topics.ts";
import { explainStartFailures } from "../start/start-failure.ts";
import { loadStartSettings } from "../start/start-settings.ts";
import { type PrepareDirectoriesOptions, prepareLogDirectories } from "../storage/prepare-directories.ts";

/** The options for servers are read with `parseRequestedServers`. */
export interface StartOptions {
  readonly override?: readonly string[];
  readonly fromEnvironment?: true;
  /** The number of nodes; if undefined, one node runs in this process. */
  readonly brokers?: number;
  /** Bootstrap servers of the cluster that the node joins. */
  readonly join?: string;
  /** The client configuration for that cluster, with the node's login and certificate. */
  readonly commandConfig?: string;
  /** The node also joins the controller quorum. */
  readonly controller?: true;
  /** The id of the lost node that this one replaces. */
  readonly replace?: number;
  /** The port for clients of the node, or of the first of several nodes. */
  readonly port?: number;
  /** The folder or the bucket for the old segments of tiered topics. */
  readonly remoteStorage?: string;
  /** All data is in remote storage, and the log directory is a cache. */
  readonly diskless?: true;
  readonly logFormat: LogFormat;
  readonly logLevel: LogLevel;
  /** Applies to the audit log only. */
  readonly auditLevel?: LogLevel;
}

/** Resolves with the exit code when the node has stopped. Throws `StartError` for errors that the user can fix. */
export async function runStartCommand(file: string | undefined, given: StartOptions): Promise<number> {
  const startedMs = performance.now();
  const logger = createStdoutLogWriter(given.logLevel, given.logFormat);
  try {
    const request = parseRequestedServers(given);
    const diskless = given.diskless === true ? [`${disklessEnableKey}=true`] : [];
    const override = [...request.overrides, ...(given.override ?? []), ...diskless];
    const options = withRemoteStorage({ ...given, override });
    const run = { logger, startedMs, requested: request.names };
    const { brokers, join } = options;
    const isConfigured = (file !== undefined && brokers === undefined) || options.fromEnvironment === true;
    if (options.port !== undefined && isConfigured)
      throw new StartError("--port cannot be combined with a configuration that sets listeners.");
    if (join === undefined && options.controller === true) throw new StartError("--controller requires --join.");
    if (options.replace !== undefined && (join === undefined || brokers !== undefined))
      throw new StartError(
        "--replace requires --join with the address of another node, and replaces one node at a time.",
      );
    if (options.controller === true && options.fromEnvironment === true)
      throw new StartError(
        "With --from-environment, set KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE=true instead of --controller.",
      );
    if (join === undefined && options.commandConfig !== undefined)
      throw new StartError("--command-config requires --join.");
    if ((brokers !== undefined || join !== undefined) && isDiskless(new Map(parseOverrides(override))))
      throw new StartError(
        `--diskless cannot be combined with ${join === undefined ? "--brokers" : "--join"}: a diskless node runs alone.`,
      );
    if (brokers !== undefined) {
      const { runLocalBrokers: runBrokers } = await import("./start-brokers.ts");
      return await runBrokers(file, { ...options, brokers }, request, logger);
    }
    if (join === undefined) return await runNode(file, options, run);
    if (isConfigured) return await runNode(file, await joinedOptions(file, { ...options, join }, logger), run);
    const [{ joinRequestFromOptions: joinRequestOf }, { joinCluster }] = await Promise.all([
      import("./start-join.ts"),
      import("../start/join-cluster.ts"),
    ]);
    // The first node of a cluster names itself in this key, and keeps its overrides when it is replaced.
    const kept = options.override?.filter((each) => !each.startsWith("controller.quorum.bootstrap.servers=")) ?? [];
    const joining = { ...options, join, override: kept };
    return await runNode(await joinCluster(createRealWorld({ logger }), joinRequestOf(file, joining)), joining, run);
  } catch (error) {
    // Programs that parse the JSON log read nothing else. For users, the message on standard error is enough.
    if (given.logFormat === "json") logFailure(logger, error);
    throw error;
  }
}

/** Prepares a node that has its own configuration for `--join`, and returns the options of its start. */
async function joinedOptions(
  file: string | undefined,
  options: StartOptions & { readonly join: string },
  logger: Logger,
): Promise<StartOptions> {
  const { joinWithConfiguration } = await import("../start/join-configured.ts");
  const { config } = await loadSettings(file, options);
  if (isDiskless(config.layers.fixed)) throw new StartError("A diskless node runs alone, and cannot use --join.");
  const overrides = await joinWithConfiguration(createRealWorld({ logger }), config, {
    bootstrap: options.join,
    commandConfig: options.commandConfig,
    replaces: options.replace,
    becomesVoter: options.controller === true,
  });
  return { ...options, override: [...(options.override ?? []), ...overrides] };
}

function loadSettings(file: string | undefined, options: StartOptions): ReturnType<typeof loadStartSettings> {
  return loadStartSettings({
    file,
    overrides: options.override ?? [],
    environment: options.fromEnvironment ? process.env : undefined,
    port: options.port,
    javaOptions: process.env.KAFKA_OPTS,
  });
}

function logFailure(logger: Logger, error: unknown): void {
  if (isUserFacingError(error)) logger.error(error.message);
  else logger.error("The node failed to start", { error });
}

interface Run {
  readonly logger: LogWriter;
  readonly startedMs: number;
  /** The names of the servers that flags have requested. */
  readonly requested: readonly string[];
}

async function runNode(
  file: string | undefined,
  options: StartOptions,
  { logger, startedMs, requested }: Run,
): Promise<number> {
  const { config, warnings, prepare, hasDefaultListeners, container, ownDefaults } = await loadSettings(file, options);
  nameProcess(config);
  for (const warning of [...warnings, ...unauthenticatedPortWarnings(config, requested)]) logger.warn(warning);
  if (prepare.configFile === undefined && !options.fromEnvironment) logDefaults(logger, config);
  logUnexpected(logger);
  const auditLevel = options.auditLevel ?? auditLogLevelOf(config.layers.fixed) ?? options.logLevel;
  const real = createRealWorld({
    logger: logger.withLevel(auditLoggerName, auditLevel).withLevel(auditTrailLoggerName, auditLevel),
  });
  const unscaled = hasDefaultListeners ? { ...real, network: withIpv6Loopback(real.network) } : real;
  const servers = new SidecarServers({
    world: unscaled,
    config,
    requested,
    folder: container?.serversFolder ?? dirname(resolve(configuredLogDirectories(config)[0] ?? "")),
    log: { logFormat: options.logFormat, logLevel: options.logLevel },
    howToSet: (setting) => `--override ${setting}`,
  });
  const world = { ...unscaled, memoryScale: servers.memoryScale };
  const serve = (diskless?: DisklessNode): Promise<number> =>
    serveUntilStopped(diskless?.world ?? world, config, {
      prepare,
      topics: container?.topics ?? [],
      servers,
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
  readonly options: StartOptions;
}

/** Resolves with the exit code. */
async function serveUntilStopped(world: World, config: BrokerConfig, serving: Serving): Promise<number> {
  const { servers, file, options, logger, startedMs } = serving;
  const node = await explainStartFailures(world, config, () => startedNode(world, config, serving));
  if (node === undefined) {
    logger.info("The node was stopped during its start");
    return 0;
  }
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
  setV8FlagsForServer();
  startHeapHeadroomTuning();
  // The console's port loads the metrics only for the first scrape, which would measure that work alone.
  idleRatioOfProcess();
  void growDescriptorTable();
  const failure = await node.stopped;
  void servers.stop();
  if (failure === undefined) return 0;
  if (world.journal?.hasEnded !== true) logger.error("The node has shut itself down", { error: failure });
  return 1;
}

/** The location expands to settings, which each node of a cluster needs. */
function withRemoteStorage(options: StartOptions): StartOptions {
  const { remoteStorage, override = [] } = options;
  if (remoteStorage === undefined) return options;
  const settings = Array.from(remoteStorageSettings(remoteStorage), ([key, value]) => `${key}=${value}`);
  return { ...options, override: [...settings, ...override] };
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

/**
 * Puts the log directory into the process title, so that `ps` distinguishes nodes. The title cannot be longer than the
 * original command line.
 */
function nameProcess(config: BrokerConfig): void {
  process.title = `samsa node ${config.number("node.id")} ${resolve(configuredLogDirectories(config)[0] ?? "")}`;
}

interface NodeStart {
  readonly prepare: PrepareDirectoriesOptions;
  readonly topics: readonly InitialTopic[];
  readonly servers: SidecarServers;
  readonly diskless: DisklessNode | undefined;
  readonly ownDefaults: readonly string[];
}

/** Starts the node and its servers. Returns undefined if a signal stopped them during the start. */
async function startedNode(
  world: World,
  config: BrokerConfig,
  { prepare, topics, servers, diskless, ownDefaults }: NodeStart,
): Promise<KafkaNode | undefined> {
  // The broker's modules load while the directories are being read.
  const [{ createNode }, machineName] = await Promise.all([
    import("@samsa/broker"),
    resolveMachineName(config),
    prepareLogDirectories(world, config, prepare),
  ]);
  const nodeConfig = buildNodeConfig(config, machineName, servers.tablesLocation);
  const { remoteStorage } = nodeConfig;
  const node = await createNode(world, {
    ...nodeConfig,
    ...(diskless && remoteStorage && { remoteStorage: { ...remoteStorage, open: () => diskless.store } }),
    ...servers.forNode,
    checkedSettings: { ...checkedSettingsOf(config, (key) => ownDefaults.includes(key)), initialTopics: topics },
  });
  // Opened before the node starts, because a start may take long and liveness probes must succeed meanwhile.
  await openWatch(node, servers, config, world.logger);
  await servers.openHealthPort(node);
  let isStopping = false;
  stopOnSignals(async () => {
    isStopping = true;
    diskless?.beginStop();
    await servers.stop();
    await node.stop();
  }, world.logger);
  try {
    await node.start();
  } catch (error) {
    await servers.stop();
    // If the node has not failed, a signal stopped it.
    if (isStopping && (await node.stopped) === undefined) return undefined;
    throw error;
  }
  // As in wurstmeister's image, an invalid topic does not stop the broker.
  await createInitialTopics(node, topics).catch((error) =>
    world.logger.warn(`KAFKA_CREATE_TOPICS: ${messageOf(error)}`),
  );
  try {
    await servers.start(node);
  } catch (error) {
    await servers.stop();
    await node.stop();
    if (!isStopping) throw error;
  }
  if (!isStopping) return node;
  await node.stopped;
  return undefined;
}

function logDefaults(logger: Logger, config: BrokerConfig): void {
  const directories = configuredLogDirectories(config).map((path) => resolve(path));
  logger.info(
    `No configuration file: starting a single node as broker and controller, with data in ${directories.join(", ")}; --override key=value changes settings`,
  );
  if (!config.isSet("default.replication.factor") && !isDiskless(config.layers.fixed))
    logger.info("New topics, including internal ones, have one replica until other nodes join");
}

/** After an uncaught error the state of the node is unknown, so it exits at once and recovers at its next start. */
function logUnexpected(logger: Logger): void {
  const end = (error: unknown) => {
    logger.error("Unexpected error: the node exits without a clean shutdown", { error });
    process.exit(1);
  };
  process.on("uncaughtException", end);
  process.on("unhandledRejection", end);
}
