/**
 * `samsa start --join`: adds a node to a running cluster. It requests the cluster's id, controllers and node ids in
 * use. Then the directories are formatted, and the settings are saved next to the data, so that later starts need no
 * running cluster.
 */
import { resolve } from "node:path";
import type { Admin, Kafka } from "@samsa/client";
import { commandLinePrefix, isUserFacingError, StartError } from "@samsa/commands/calling";
import { withKafka } from "@samsa/commands/connection";
import { readProperties } from "@samsa/commands/properties";
import type { Logger, World } from "@samsa/env";
import { shellQuote } from "@samsa/env/platform";
import { BrokerConfig } from "@samsa/metadata/configuration";
import { countNodes, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { randomUuid } from "@samsa/protocol";
import { findFreePort } from "@samsa/servers/free-ports";
import { isLoopback } from "@samsa/servers/open-listener";
import { replicationSettingsForBrokers } from "../local-cluster/node-settings.ts";
import { metadataLogDirectory } from "../settings/node-config.ts";
import { targetReplicationFactor } from "../settings/one-node-defaults.ts";
import { resolveServerProperties } from "../settings/read-server-properties.ts";
import { writeProperties } from "../settings/write-properties.ts";
import { formatStorage } from "../storage/format-storage.ts";
import { voterFromConfigFile } from "../storage/voter-from-config-file.ts";
import { fetchInheritedDefaults, fetchInheritedTableSettings } from "./join-defaults.ts";
import { checkCertificateHost, resolveJoinSecuritySettings } from "./join-security.ts";
import { type JoinConnection, joinConnectionOptions, readJoinTarget, refuseFixedVoters } from "./join-target.ts";

export interface JoinRequest extends JoinConnection {
  /** The node's log directories, at least one. The first one contains the metadata log and the saved settings. */
  readonly directories: readonly string[];
  /** The node also joins the controller quorum. */
  readonly isController: boolean;
  /** The id of a lost node. This one also takes its port, its rack and its vote. */
  readonly replaces?: number | undefined;
  /** A free port if undefined. */
  readonly port: number | undefined;
  readonly overrides: readonly (readonly [key: string, value: string])[];
  /** The ids and ports of the brokers that join together with this one; they may not run yet. */
  readonly siblings?: { readonly ids: readonly number[]; readonly ports: readonly number[] };
}

/** The file in the metadata directory whose existence shows that the node has been a voter. */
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
  const { clusterId, settings } = await withKafka(joinConnectionOptions(request), (kafka) =>
    settingsToJoin(world, kafka, { ...request, directories }),
  );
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

/** The listeners and roles of a node that has already joined can only be changed in its configuration file. */
function rejectChangedOptions(file: string, { isController, port, replaces }: JoinRequest): void {
  const config = BrokerConfig.ofFile(readProperties(file));
  if (replaces !== undefined && replaces !== config.number("node.id"))
    throw new StartError(
      `--replace ${replaces} needs an empty directory: ${file} is of node ${config.number("node.id")}.`,
    );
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

async function settingsToJoin(world: World, kafka: Kafka, request: JoinRequest) {
  const admin = kafka.admin();
  const { clusterId, brokers, controllers, usedIds } = await readJoinTarget(kafka, request);
  const nodeId = request.replaces ?? Math.max(...usedIds, ...(request.siblings?.ids ?? [])) + 1;
  const [oldBroker, oldVoter] = [brokers.find(({ id }) => id === nodeId), controllers.find(({ id }) => id === nodeId)];
  const isController = request.isController || oldVoter !== undefined;
  if (isController) await refuseFixedVoters(admin);
  const controllerListener = controllers[0]?.name ?? "CONTROLLER";
  const broker =
    brokers.find(({ id, isFenced }) => !isFenced && nodeOfBroker(id) === id && id !== nodeId)?.id ?? nodeId;
  const own = { ...request, isController, port: request.port ?? oldBroker?.port };
  const overrides = new Map(request.overrides);
  const security = await resolveJoinSecuritySettings(admin, broker, { file: request.commandConfig, overrides });
  const isLocal = brokers.every(({ host }) => isLoopback(host));
  const settings = new Map([
    ...security.settings,
    ...(await fetchInheritedDefaults(admin, broker, overrides)),
    ...(await fetchInheritedTableSettings(world, admin, { broker, isLocal, overrides })),
    ["node.id", String(nodeId)],
    ["process.roles", isController ? "broker,controller" : "broker"],
    ["listeners", await listenersFor(own, isLocal, { ...security, controllerListener })],
    ["controller.listener.names", controllerListener],
    ["controller.quorum.bootstrap.servers", controllers.map(({ address }) => address).join()],
    ["log.dirs", request.directories.join()],
    ...(oldBroker?.rack ? [["broker.rack", oldBroker.rack] as const] : []),
    ...replicationSettingsForBrokers(
      new Set([...brokers.map(({ id }) => nodeOfBroker(id)), ...(request.siblings?.ids ?? []), nodeId]).size,
    ).filter(([key]) => key !== defaultFactorKey),
  ]);
  return { clusterId, settings };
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
  cluster: JoinConnection,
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
async function joinControllers({ logger, files }: World, cluster: JoinConnection, file: string): Promise<void> {
  const voter = await voterFromConfigFile(file);
  const mark = `${metadataLogDirectory(BrokerConfig.ofFile(readProperties(file)))}/${voterMarkName}`;
  await withKafka(joinConnectionOptions(cluster), async (kafka) => {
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
 * Logs how many topics are on one broker only, and how to add replicas. The balancer adds none to a topic whose creator
 * asked for one replica.
 */
async function logUnreplicatedTopics({ logger, random }: World, cluster: JoinConnection): Promise<void> {
  await withKafka(joinConnectionOptions(cluster), async (kafka) => {
    const admin = kafka.admin();
    const [topics, { brokers }] = await Promise.all([admin.topics.list(), admin.cluster.describe()]);
    const nodes = countNodes(brokers);
    if (nodes < 2) return;
    const single = topics.filter(({ partitions }) => partitions.some(({ replicas }) => replicas.length === 1));
    if (single.length > 0) {
      const login = cluster.commandConfig === undefined ? "" : ` --command-config ${shellQuote(cluster.commandConfig)}`;
      const factor = Math.min(targetReplicationFactor, nodes);
      const command = `${commandLinePrefix()} reassign --replication-factor ${factor} --internal --bootstrap-server ${cluster.bootstrap}${login}`;
      const some = single.length === 1 ? "One topic has" : `${single.length} topics have`;
      logger.info(
        `${some} only one replica. The balancer, if it is on, adds replicas to internal topics and to those that took the default number. To add replicas to all topics: ${command}`,
      );
    }
    await logOldDefault(logger, admin, { nodes, name: `try-${randomUuid(random.bytes(16))}` });
  });
}

/**
 * Logs how to raise the default replication factor if that is 1. The setting of the active controller applies, and it
 * cannot be changed while that node runs. It is determined by a dry run of creating a topic with the given `name`.
 */
async function logOldDefault(
  logger: Logger,
  admin: Admin,
  { nodes, name }: { readonly nodes: number; readonly name: string },
): Promise<void> {
  const [tried] = await admin.topics.create([{ name }], { validateOnly: true });
  if (tried?.replicationFactor !== 1) return;
  const { leaderId } = await admin.cluster.quorum();
  const factor = Math.min(targetReplicationFactor, nodes);
  const overrides = [
    defaultFactorKey,
    "offsets.topic.replication.factor",
    "transaction.state.log.replication.factor",
  ].map((key) => `--override ${key}=${factor}`);
  logger.info(
    `Node ${leaderId} creates new topics with one replica. To change that, restart it with: ${overrides.join(" ")}`,
  );
}
