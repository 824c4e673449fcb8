/**
 * Starts an embedded node, mainly for tests, with a free port and a temporary directory: `await using node = await
 * startNode();`
 */

import { resolve } from "node:path";
import { createNode, FaultInjector } from "@samsa/broker";
import type { FaultRule, InjectedFault } from "@samsa/broker/fault-rule";
import type { ExternalLogger } from "@samsa/client";
import { KafkaError } from "@samsa/client";
import { adaptLogger, checkCall, temporaryNodeFolders } from "@samsa/client/internals";
import { StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import {
  createRealFileSystem,
  createRealWorld,
  type Logger,
  realNowMs,
  type World,
  wallClockUnderFakeTimers,
} from "@samsa/env";
import { withIpv6Loopback } from "@samsa/env/platform";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import {
  metricsSettingKeys,
  metricsSettingsOf,
  SidecarServers,
  serverAddressKeys,
  serverDefinitions,
} from "@samsa/servers";
import { createLogWriter } from "@samsa/servers/log-lines";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { openMonitoringPort } from "@samsa/servers/open-watch-port";
import { listStoredCores } from "../cores/stored-cores.ts";
import { functions } from "../generated/calls.ts";
import { buildNodeConfig } from "../settings/node-config.ts";
import { replicationFactorOneSettings } from "../settings/one-node-defaults.ts";
import { unauthenticatedPortWarnings } from "../settings/open-access.ts";
import { resolveServerProperties } from "../settings/read-server-properties.ts";
import { coresKey } from "../settings/samsa-keys.ts";
import { checkedSettingsOf, validateServerProperties } from "../settings/server-properties.ts";
import { prepareLogDirectories } from "../storage/prepare-directories.ts";
import { makeTemporaryDirectory } from "../storage/temporary-directory.ts";
import { type GeneratedNodeCertificate, generateNodeCertificate, tlsListenerSettings } from "./initial-certificate.ts";
import { createInitialTopics } from "./initial-topics.ts";
import { addScramUsers, firstUserLoginOptions, loginSettingsForUsers } from "./initial-users.ts";
import type { NodeClientOptions } from "./node-client-options.ts";
import { explainStartFailures } from "./start-failure.ts";

/** The options of `startNode`. */
export interface StartNodeOptions {
  /** The port for clients on 127.0.0.1 and ::1; a free one by default. For other listeners, set the property `listeners`. */
  readonly port?: number;
  /** Topics to create before the promise resolves, with their number of partitions: `{ orders: 3 }`. */
  readonly topics?: Readonly<Record<string, number>>;
  /** Start a schema registry on a free port, at `registryAddress`. False by default. */
  readonly registry?: boolean;
  /**
   * Start a Connect worker on a free port, at `connectAddress`. Properties such as `samsa.connect.files` configure it.
   * False by default.
   */
  readonly connect?: boolean;
  /** Start a SQL server on free ports, at `sqlAddress` and `pgAddress`. False by default. */
  readonly sql?: boolean;
  /** The same as `sql`. False by default. */
  readonly pg?: boolean;
  /**
   * Write the tables of topics, and serve their Iceberg catalog on a free port, at `tablesAddress`. False by default.
   */
  readonly tables?: boolean;
  /** Let web pages use the client, with `webAddress` as their `brokers`. False by default. */
  readonly web?: boolean;
  /** Serve the console on a free port, at `consoleAddress`. False by default. */
  readonly console?: boolean;
  /** The port of the console on 127.0.0.1; 0 for a free port. By default there is no console. */
  readonly consolePort?: number;
  /**
   * The port on 127.0.0.1 for `/metrics` (Prometheus), `/healthz` and `/readyz`; 0 for a free port. By default they are
   * only available on the console's port.
   */
  readonly metricsPort?: number;
  /** Kafka's configuration, which overrides the defaults of a single node. */
  readonly properties?: Readonly<Record<string, string>>;
  /**
   * A log directory to keep when the node stops, for the next start; it is formatted if empty. By default `log.dirs` in
   * `properties`, otherwise a temporary directory.
   */
  readonly directory?: string;
  /**
   * The users who may log in, with their passwords: `{ shop: "secret" }`. They can use PLAIN, SCRAM-SHA-256 and
   * SCRAM-SHA-512. By default no login is required.
   */
  readonly users?: Readonly<Record<string, string>>;
  /** Use TLS, with a new self-signed certificate that `clientOptions` trusts. False by default. */
  readonly tls?: boolean;
  /** Receives the node's log; by default only warnings and errors are written to stderr. */
  readonly logger?: Logger | ExternalLogger;
}

/** A node that `startNode` has started, with its addresses. */
export interface RunningNode extends AsyncDisposable {
  /** `host:port`, for a client's bootstrap.servers. */
  readonly bootstrapServers: string;
  /** Options for `new Kafka(…)`: the address, the trusted certificate, and the login of the first of `users`. */
  readonly clientOptions: NodeClientOptions;
  readonly port: number;
  /** The port for the `--bootstrap-controller` option of Kafka's tools. */
  readonly controllerPort: number;
  readonly directory: string;
  /** The URL of the schema registry; undefined if there is none. */
  readonly registryAddress: string | undefined;
  /** The URL of the Connect worker's REST API; undefined if there is none. */
  readonly connectAddress: string | undefined;
  /** The URL of the SQL server; undefined if there is none. */
  readonly sqlAddress: string | undefined;
  /** The connection string for PostgreSQL's drivers, without a user; undefined if there is no such port. */
  readonly pgAddress: string | undefined;
  /** The URL of the tables' catalog; undefined if there is none. */
  readonly tablesAddress: string | undefined;
  /** The WebSocket URL for web pages; undefined if there is none. */
  readonly webAddress: string | undefined;
  /** The address of the console; undefined if there is none. */
  readonly consoleAddress: string | undefined;
  /** The address that Prometheus scrapes; undefined if there is neither a metrics port nor a console. */
  readonly metricsAddress: string | undefined;
  /**
   * Makes requests fail until the fault is cleared: `node.inject({ api: "PRODUCE", disconnect: "after", times: 1 })`.
   * Throws `TypeError` for an invalid rule.
   */
  inject(rule: FaultRule): InjectedFault;
  /** Clears all faults, stops the node cleanly and removes a temporary directory. Idempotent. */
  stop(): Promise<void>;
}

/** Returns the names of the servers that an option or a port in `properties` requests. */
function requestedServers(options: StartNodeOptions): readonly string[] {
  const { properties = {}, consolePort = -1 } = options;
  const flags = new Map(Object.entries({ ...options, ...(consolePort >= 0 && { console: true }) }));
  const isRequested = (port: { readonly name: string } | undefined): boolean =>
    port !== undefined &&
    (flags.get(port.name) === true || Number(properties[serverAddressKeys(port).port] ?? -1) >= 0);
  return serverDefinitions
    .filter((server) => isRequested(server) || isRequested(server.secondPort))
    .map(({ name }) => name);
}

function settingsOf(
  options: StartNodeOptions,
  directory: string,
  certificate: GeneratedNodeCertificate | undefined,
): ReadonlyMap<string, string> {
  const { properties = {}, port = 0, consolePort, metricsPort = -1, users } = options;
  const requested = requestedServers(options);
  const listed = properties["samsa.servers"]?.split(",").map((name) => name.trim()) ?? [];
  const hasPort = (name: string) => [...requested, ...listed].some((each) => each === name || each === "all");
  if (port !== 0 && properties.listeners !== undefined)
    throw new StartError("startNode accepts either port or the property listeners, not both");
  const isSecured = users !== undefined || certificate !== undefined;
  if (isSecured && properties.listeners !== undefined)
    throw new StartError(
      `startNode accepts either ${users === undefined ? "tls" : "users"} or the property listeners, not both`,
    );
  const nodeId = properties["node.id"] ?? "1";
  return new Map([
    ["node.id", nodeId],
    ["process.roles", "broker,controller"],
    ["listeners", `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`],
    ["controller.listener.names", "CONTROLLER"],
    // The only voter never connects to itself, and its port is not known before it listens.
    ["controller.quorum.voters", `${nodeId}@127.0.0.1:0`],
    ["log.dirs", directory],
    ["group.initial.rebalance.delay.ms", "0"],
    ["group.streams.initial.rebalance.delay.ms", "0"],
    // Tests rely on the replicas that they have assigned.
    ["samsa.balancer.enable", "false"],
    ...serverDefinitions.map((server) => [serverAddressKeys(server).port, hasPort(server.name) ? "0" : "-1"] as const),
    ...(consolePort === undefined ? [] : [[serverAddressKeys({ name: "console" }).port, String(consolePort)] as const]),
    [metricsSettingKeys.port, String(metricsPort)],
    ...replicationFactorOneSettings,
    ...(certificate === undefined ? [] : [...tlsListenerSettings(port), ...certificate.settings]),
    ...(users === undefined ? [] : loginSettingsForUsers(users, { port, isEncrypted: certificate !== undefined })),
    ...Object.entries(properties),
  ]);
}

/** Servers are other processes, and a node that followed a test's fake `Date` would expire their records and tokens. */
function worldFor(settings: ReadonlyMap<string, string>, logger: Logger): World {
  const world = createRealWorld({ logger });
  const hasWriter = serverDefinitions.some(
    (server) => server.actsAsNode && settings.get(serverAddressKeys(server).port) !== "-1",
  );
  return { ...world, clock: { ...world.clock, realNowMs, nowMs: hasWriter ? realNowMs : wallClockUnderFakeTimers() } };
}

/** Without its further brokers, a node would lack their partitions. */
async function refuseFurtherBrokers(world: World, config: BrokerConfig): Promise<void> {
  if (config.layers.fixed.has(coresKey)) throw new StartError(`${coresKey} is only supported by samsa start.`);
  if ((await listStoredCores(world, config)).some(({ hasPartitions }) => hasPartitions))
    throw new StartError("This directory has the partitions of several cores, which only samsa start can serve.");
}

const warningsOnly = (): Logger =>
  createLogWriter({
    level: "warn",
    format: "pretty",
    colors: false,
    write: (line) => void process.stderr.write(line),
    now: () => new Date(),
  });

/**
 * Starts a broker in this process, by default on a free port and with a temporary directory. Resolves when the node and
 * its servers are ready. Rejects with `StartError` if the properties, a port or the directory cannot be used, otherwise
 * with the system error.
 * @example
 * await using node = await startNode({ topics: { orders: 3 } });
 * await using kafka = new Kafka(node.clientOptions);
 */
export async function startNode(options: StartNodeOptions = {}): Promise<RunningNode> {
  try {
    checkCall(functions.startNode, [options]);
  } catch (error) {
    throw KafkaError.is(error) ? new StartError(error.message) : error;
  }
  const { topics = {} } = options;
  const logger = adaptLogger(options.logger ?? warningsOnly());
  const named = options.directory ?? (options.properties?.["log.dirs"]?.split(",")[0]?.trim() || undefined);
  const temporary = named === undefined ? await makeTemporaryDirectory() : undefined;
  const directory = named ?? temporary?.path ?? "";
  try {
    const certificate = options.tls === true ? await generateNodeCertificate() : undefined;
    const requested = settingsOf(options, directory, certificate);
    const { config, warnings } = await resolveServerProperties(requested, (settings) =>
      validateServerProperties(settings, { unknownKeys: "refused" }),
    );
    for (const warning of [...warnings, ...unauthenticatedPortWarnings(config)]) logger.warn(warning);
    const real = worldFor(requested, logger);
    const world = {
      ...real,
      threads: { ...real.threads, isBorrowed: true },
      ...(temporary !== undefined && { files: createRealFileSystem(real.threads.shares, false) }),
      ...(options.properties?.listeners === undefined && { network: withIpv6Loopback(real.network) }),
    };
    await refuseFurtherBrokers(world, config);
    const faults = new FaultInjector();
    const servers = new SidecarServers({
      world,
      config,
      log: undefined,
      requested: requestedServers(options),
      folder: temporary?.siblingPath ?? `${resolve(directory)}-servers`,
      howToSet: (setting) => `the property ${setting}`,
    });
    const initialTopics = Object.entries(topics).map(([name, numPartitions]) => ({ name, numPartitions }));
    const nodeConfig = {
      ...buildNodeConfig(config, await resolveMachineName(config), servers.tablesLocation),
      ...servers.forNode,
      checkedSettings: {
        ...checkedSettingsOf(config, (key) => options.properties?.[key] === undefined),
        initialTopics,
      },
    };
    const node = await explainStartFailures(world, config, async () => {
      await prepareLogDirectories(world, config, { formatEmpty: true, configFile: undefined });
      const created = await createNode({ ...world, memoryScale: servers.memoryScale }, nodeConfig, { faults });
      await created.start();
      return created;
    });
    const orStop = async (error: unknown) => {
      await servers.stop();
      await node.stop();
      throw error;
    };
    await createInitialTopics(node, initialTopics).catch(orStop);
    const broker = node.listeners.find(({ name }) => name === nodeConfig.interBrokerListenerName);
    const bootstrapServers = broker === undefined ? "" : formatAddress(broker.advertised);
    const clientOptions = {
      brokers: bootstrapServers,
      ...certificate?.clientOptions,
      ...firstUserLoginOptions(options.users),
    };
    if (options.users !== undefined) await addScramUsers(clientOptions, options.users).catch(orStop);
    await servers.start(node).catch(orStop);
    const { urls } = servers;
    const metricsSettings = metricsSettingsOf(config.layers.fixed);
    const watch = await openMonitoringPort(metricsSettings, { node: servers.watched(node), config }).catch(
      (error: unknown) =>
        orStop(new StartError(`The metrics cannot be served on port ${metricsSettings.port}`, { cause: error })),
    );
    const controller = node.listeners.find(({ name }) => nodeConfig.controllerListenerNames.includes(name));
    if (temporary !== undefined) temporaryNodeFolders.set(bootstrapServers, temporary.siblingPath);
    const stop = async () => {
      faults.clear();
      temporaryNodeFolders.delete(bootstrapServers);
      watch?.close();
      await servers.stop();
      await node.stop();
      await temporary?.remove();
    };
    return {
      bootstrapServers,
      clientOptions,
      port: broker?.port ?? 0,
      controllerPort: controller?.port ?? 0,
      directory,
      registryAddress: urls.registry,
      connectAddress: urls.connect,
      sqlAddress: urls.sql,
      pgAddress: urls.pg,
      tablesAddress: urls.tables,
      webAddress: urls.web,
      consoleAddress: urls.console,
      // The node serves the metrics without HTTPS.
      metricsAddress: watch?.address ?? (urls.console && `${urls.console.replace("https:", "http:")}/metrics`),
      inject: (rule) => faults.inject(rule),
      stop,
      [Symbol.asyncDispose]: stop,
    };
  } catch (error) {
    await temporary?.remove();
    throw error;
  }
}
