/**
 * `samsa start --join`: adds a node to a running cluster. It requests the cluster's id, controllers and node ids in
 * use. Then the directories are formatted, and the settings are saved next to the data, so that later starts need no
 * running cluster.
 */
import { dirname, resolve } from "node:path";
import type { Admin } from "@samsa/client";
import { commandLinePrefix, isUserFacingError, StartError } from "@samsa/commands/calling";
import { type ClusterOptions, withKafka } from "@samsa/commands/connection";
import { readProperties } from "@samsa/commands/properties";
import { describeServers } from "@samsa/commands/servers";
import type { Logger, World } from "@samsa/env";
import { shellQuote } from "@samsa/env/platform";
import { BrokerConfig } from "@samsa/metadata/configuration";
import { randomUuid } from "@samsa/protocol";
import { findFreePort } from "@samsa/servers/free-ports";
import { isLoopback } from "@samsa/servers/open-listener";
import { replicationSettingsForBrokers } from "../local-cluster/node-settings.ts";
import { autoReplicationFactorSetting } from "../settings/one-node-defaults.ts";
import { resolveServerProperties } from "../settings/read-server-properties.ts";
import { writeProperties } from "../settings/write-properties.ts";
import { formatStorage } from "../storage/format-storage.ts";
import { voterFromConfigFile } from "../storage/voter-from-config-file.ts";
import { fetchInheritedDefaults, fetchInheritedTableSettings } from "./join-defaults.ts";
import { checkCertificateHost, resolveJoinSecuritySettings } from "./join-security.ts";

export interface JoinRequest {
  /** Bootstrap servers of the cluster. */
  readonly bootstrap: string;
  /** The client configuration for connecting to the cluster, with the node's own credentials. */
  readonly commandConfig?: string | undefined;
  /** The node's log directories, at least one. The first one contains the metadata log and the saved settings. */
  readonly directories: readonly string[];
  /** The node also joins the controller quorum. */
  readonly isController: boolean;
  /** A free port if undefined. */
  readonly port: number | undefined;
  readonly overrides: readonly (readonly [key: string, value: string])[];
  /** The ids and ports of the brokers that join together with this one; they may not run yet. */
  readonly siblings?: { readonly ids: readonly number[]; readonly ports: readonly number[] };
}

/** The file next to the settings whose existence shows that the node has been a voter. */
const voterMarkName = ".samsa_voter";
const firstPort = 9092;
const defaultFactorKey = "default.replication.factor";

/**
 * Returns the path of the file with the node's settings. Throws `StartError`, or `KafkaError` if the cluster cannot be
 * reached.
 */
export async function joinCluster(world: World, request: JoinRequest): Promise<string> {
  const directories = request.directories.map((directory) => resolve(directory));
  const file = `${directories[0]}/server.properties`;
  if ((await world.files.status(file)) !== undefined) {
    rejectChangedOptions(file, request);
    world.logger.info("The node has joined before; its settings are unchanged", { file });
    return file;
  }
  for (const directory of directories) {
    if ((await world.files.status(`${directory}/meta.properties`)) === undefined) continue;
    throw new StartError(
      `${directory} already belongs to a node. Choose another directory for the new one: --override log.dirs=DIRECTORY`,
    );
  }
  const { clusterId, settings } = await withKafka(connectionOf(request), async (kafka) => {
    if ((await describeServers(kafka, "any")).ofBroker?.journal !== undefined)
      throw new StartError(`The node at ${request.bootstrap} is diskless, and accepts no other nodes.`);
    return settingsToJoin(world, kafka.admin(), { ...request, directories });
  });
  // The listeners are registered with the cluster, so these overrides must also apply to later starts.
  const isKept = (listener: string) =>
    !request.siblings?.ids.length || !listener.trim().startsWith(`${settings.get("controller.listener.names")}:`);
  for (const [key, value] of request.overrides)
    if (key.endsWith("listeners")) settings.set(key, value.split(",").filter(isKept).join());
  const others = request.overrides.filter(([key]) => !key.endsWith("listeners"));
  const { config } = await resolveServerProperties(new Map([...settings, ...others]));
  await checkCertificateHost(config);
  const format = { config, clusterId, voters: undefined, ignoreFormatted: false, features: new Map<string, number>() };
  await formatStorage(world, format, (line) => world.logger.debug(line));
  await writeProperties(file, "Created by samsa start --join.", settings);
  world.logger.info(`Joining the cluster as node ${settings.get("node.id")}`, { clusterId, file });
  return file;
}

/** The part of a request that describes the connection to the cluster. */
type Connection = Pick<JoinRequest, "bootstrap" | "commandConfig">;

function connectionOf({ bootstrap, commandConfig }: Connection): ClusterOptions {
  return { bootstrapServer: bootstrap, ...(commandConfig === undefined ? {} : { commandConfig }) };
}

/** The listeners and roles of a node that has already joined can only be changed in its configuration file. */
function rejectChangedOptions(file: string, { isController, port }: JoinRequest): void {
  const config = BrokerConfig.ofFile(readProperties(file));
  const listeners = config.list("listeners");
  if (port !== undefined && !listeners.some((listener) => listener.endsWith(`:${port}`)))
    throw new StartError(
      `--port ${port} cannot change the port: this node has joined before and listens on ${listeners.join()}, as configured in ${file}. Omit --port.`,
    );
  if (isController && !config.list("process.roles").includes("controller"))
    throw new StartError(
      `--controller cannot be used: this node has joined before as a broker only, as configured in ${file}. Use another node with a new directory as a voter.`,
    );
}

async function settingsToJoin(world: World, admin: Admin, request: JoinRequest) {
  const [{ clusterId, brokers }, quorum] = await Promise.all([
    admin.cluster.describe({ includeFenced: true }),
    admin.cluster.quorum(),
  ]);
  const controllers = quorum.voters
    .map(({ id }) => quorum.nodes.find((node) => node.id === id)?.endpoints[0])
    .map((endpoint) => /^(?<name>[^:]+):\/\/(?<address>.+)$/.exec(endpoint ?? "")?.groups)
    .filter((endpoint) => endpoint !== undefined);
  if (clusterId === null || controllers.length === 0)
    throw new StartError(
      `The cluster at ${request.bootstrap} cannot be joined, because it does not report the addresses of its controllers.`,
    );
  if (request.isController) await refuseFixedVoters(admin);
  const registered = [...brokers, ...quorum.voters, ...quorum.observers].map(({ id }) => id);
  // An unregistered broker may still have replicas.
  const assigned = (await admin.topics.list()).flatMap(({ partitions }) =>
    partitions.flatMap(({ replicas }) => replicas),
  );
  const nodeId = Math.max(...registered, ...new Set(assigned), ...(request.siblings?.ids ?? [])) + 1;
  const controllerListener = controllers[0]?.name ?? "CONTROLLER";
  const broker = brokers.find(({ isFenced }) => !isFenced)?.id ?? nodeId;
  const overrides = new Map(request.overrides);
  const security = await resolveJoinSecuritySettings(admin, broker, { file: request.commandConfig, overrides });
  const isLocal = brokers.every(({ host }) => isLoopback(host));
  const settings = new Map([
    ...security.settings,
    ...(await fetchInheritedDefaults(admin, broker, overrides)),
    ...(await fetchInheritedTableSettings(world, admin, { broker, isLocal, overrides })),
    ["node.id", String(nodeId)],
    ["process.roles", request.isController ? "broker,controller" : "broker"],
    ["listeners", await listenersFor(request, isLocal, { ...security, controllerListener })],
    ["controller.listener.names", controllerListener],
    ["controller.quorum.bootstrap.servers", controllers.map(({ address }) => address).join()],
    ["log.dirs", request.directories.join()],
    autoReplicationFactorSetting,
    ...replicationSettingsForBrokers(
      new Set([...brokers.map(({ id }) => id), ...(request.siblings?.ids ?? []), nodeId]).size,
    ).filter(([key]) => key !== defaultFactorKey),
  ]);
  return { clusterId, settings };
}

async function refuseFixedVoters(admin: Admin): Promise<void> {
  const { features } = await admin.cluster.features();
  if ((features.find(({ name }) => name === "kraft.version")?.level ?? 0) > 0) return;
  throw new StartError(
    "This cluster has a static controller quorum (controller.quorum.voters), so no voters can be added. Without --controller the node joins as a broker.",
  );
}

/** If all brokers are on this machine, the node listens on loopback only, otherwise on all addresses. */
async function listenersFor(
  { port, isController, siblings }: JoinRequest,
  isLocal: boolean,
  names: { readonly listeners: readonly string[]; readonly controllerListener: string },
): Promise<string> {
  const host = isLocal ? "127.0.0.1" : "";
  const listeners: string[] = [];
  let next = port ?? (await findFreePort(host, Math.max(firstPort - 1, ...(siblings?.ports ?? [])) + 1));
  for (const name of [...names.listeners, ...(isController ? [names.controllerListener] : [])]) {
    listeners.push(`${name}://${host}:${next}`);
    next = await findFreePort(host, next + 1);
  }
  return listeners.join();
}

/**
 * Completes the joining of a running node, and logs a failure. `voterFile`: its settings, if it is to become a voter.
 */
export async function finishJoiningCluster(
  world: World,
  cluster: Connection,
  voterFile: string | undefined,
): Promise<void> {
  try {
    if (voterFile !== undefined) await joinControllers(world, cluster, voterFile);
    await logUnreplicatedTopics(world, cluster);
  } catch (error) {
    if (!isUserFacingError(error)) throw error;
    world.logger.warn(`Joining the cluster at ${cluster.bootstrap} is incomplete: ${error.message}`);
  }
}

/** A node becomes a voter only once, so that a restart does not undo its removal. */
async function joinControllers({ logger, files }: World, cluster: Connection, file: string): Promise<void> {
  const mark = `${dirname(file)}/${voterMarkName}`;
  const voter = await voterFromConfigFile(file);
  await withKafka(connectionOf(cluster), async (kafka) => {
    const admin = kafka.admin();
    if ((await admin.cluster.quorum()).voters.some(({ id }) => id === voter.id)) return;
    if ((await files.status(mark)) !== undefined)
      return logger.warn(
        `This node was removed from the voters. To add it again: ${commandLinePrefix()} quorum add-controller ${shellQuote(file)} --bootstrap-server ${cluster.bootstrap}`,
      );
    await admin.cluster.addVoter(voter);
    const { voters } = await admin.cluster.quorum();
    logger.info("This node is now a voter of the controller quorum", { voters: voters.map(({ id }) => id) });
    if (voters.length === 2)
      logger.info("A quorum of two controllers needs both. With a third one it tolerates the failure of one");
  });
  await files.replace(mark, "");
}

/**
 * Logs how many topics are on one broker only, and how to add replicas. Topics that were created while there was only
 * one broker stay on it until they are reassigned.
 */
async function logUnreplicatedTopics({ logger, random }: World, cluster: Connection): Promise<void> {
  await withKafka(connectionOf(cluster), async (kafka) => {
    const admin = kafka.admin();
    const [topics, { brokers }] = await Promise.all([admin.topics.list(), admin.cluster.describe()]);
    if (brokers.length < 2) return;
    const single = topics.filter(({ partitions }) => partitions.some(({ replicas }) => replicas.length === 1));
    if (single.length > 0) {
      const login = cluster.commandConfig === undefined ? "" : ` --command-config ${shellQuote(cluster.commandConfig)}`;
      const factor = Math.min(3, brokers.length);
      const command = `${commandLinePrefix()} reassign --replication-factor ${factor} --internal --bootstrap-server ${cluster.bootstrap}${login}`;
      const some = single.length === 1 ? "One topic has" : `${single.length} topics have`;
      logger.info(`${some} only one replica and would be unavailable without its broker. To add replicas: ${command}`);
    }
    await logOldDefault(logger, admin, { brokers: brokers.length, name: `try-${randomUuid(random.bytes(16))}` });
  });
}

/**
 * Logs how to raise the default replication factor if that is 1. The setting of the active controller applies, and it
 * cannot be changed while that node runs. It is determined by a dry run of creating a topic with the given `name`.
 */
async function logOldDefault(
  logger: Logger,
  admin: Admin,
  { brokers, name }: { readonly brokers: number; readonly name: string },
): Promise<void> {
  const [tried] = await admin.topics.create([{ name }], { validateOnly: true });
  if (tried?.replicationFactor !== 1) return;
  const { leaderId } = await admin.cluster.quorum();
  const overrides = replicationSettingsForBrokers(brokers)
    .filter(([key]) => !key.startsWith("share."))
    .map(([key, value]) => `--override ${key}=${value}`);
  logger.info(
    `Node ${leaderId} creates new topics with one replica. To change that, restart it with: ${overrides.join(" ")}`,
  );
}
