/**
 * Checks the log directories before a node starts. With a configuration file Kafka's strict rule applies: an
 * unformatted directory is an error, which names the command to format it. This also applies to one directory of
 * several, because its disk may not be mounted. Without a file (a first `npm start`, a node in a test) empty
 * directories are formatted.
 */
import { resolve } from "node:path";
import { commandLinePrefix, StartError } from "@samsa/commands/calling";
import { disklessCacheMarkerFile, type World } from "@samsa/env";
import { shellQuote } from "@samsa/env/platform";
import {
  bootstrapCheckpointFileName,
  makeLogDirectory,
  metadataLogDirectoryName,
  writeMetaProperties,
} from "@samsa/log";
import { type BrokerConfig, configuredLogDirectories } from "@samsa/metadata/configuration";
import { randomUuid } from "@samsa/protocol";
import { metadataLogDirectory } from "../settings/node-config.ts";
import { disklessEnableKey, isDiskless } from "../settings/samsa-keys.ts";
import { findOtherController, requireNoOtherControllers } from "./first-quorum.ts";
import { buildStorageFormatRequest, type StorageFormatOptions } from "./format-request.ts";
import { formatStorage } from "./format-storage.ts";
import {
  checkDirectoriesReadable,
  clusterFileName,
  clusterIdOfDirectories,
  type InspectedLogDirectory,
  inspectLogDirectories,
} from "./log-directories.ts";
import { refuseOldKafkaDirectory } from "./old-kafka-directory.ts";
import { type ScramLogin, scramUserRecordForLogin } from "./scram-users.ts";

export interface PrepareDirectoriesOptions {
  /** Format the directories if none of them is formatted yet. */
  readonly formatEmpty: boolean;
  /** The path for the command in the error message. */
  readonly configFile: string | undefined;
  /**
   * The id of the cluster that the node must belong to. If undefined, the id comes from the node's directories, or a
   * new one is generated.
   */
  readonly clusterId?: string | undefined;
  /** `clusterId` only applies to new directories. */
  readonly keepsStoredClusterId?: boolean;
  /** The path of a hidden file to create when the directories are formatted. */
  readonly markerFile?: string | undefined;
  /** The users of a new cluster. */
  readonly scramUsers?: readonly ScramLogin[];
  /** The options of `storage format`. If undefined, a controller becomes the only voter. */
  readonly format?: StorageFormatOptions | undefined;
}

/** Throws `StartError`, or `LogDirectoryError` for a corrupt meta.properties. */
export async function prepareLogDirectories(
  world: World,
  config: BrokerConfig,
  options: PrepareDirectoriesOptions,
): Promise<void> {
  const directories = await inspectLogDirectories(world, config);
  if (world.journal === undefined) await refuseDiskless(world, config, directories);
  const clusterId = clusterIdOfDirectories(directories, config.number("node.id"));
  if (clusterId === undefined && options.formatEmpty) {
    checkDirectoriesReadable(directories);
    for (const directory of directories) await refuseInUse(world, directory);
    await formatFresh(world, config, options);
    return;
  }
  if (!options.keepsStoredClusterId) clusterIdOfDirectories(directories, config.number("node.id"), options.clusterId);
  else if (clusterId !== options.clusterId)
    world.logger.warn(
      `The cluster keeps its stored id ${clusterId}, not ${options.clusterId}. New nodes need it in CLUSTER_ID, without KAFKA_KRAFT_CLUSTER_ID`,
    );
  const metadataDirectory = metadataLogDirectory(config);
  const metadata = directories.filter(({ path }) => path === metadataDirectory);
  const data = dataDirectories(directories, config);
  checkDirectoriesReadable(metadata);
  if (data.every(({ failure }) => failure !== undefined)) checkDirectoriesReadable(data);
  const notFormatted = async (path: string) =>
    new StartError(await formatHint(path, config, { clusterId, configFile: options.configFile }));
  if (clusterId === undefined || metadata.some(({ properties }) => properties === undefined))
    throw await notFormatted(metadataDirectory);
  if (config.list("process.roles").includes("controller")) await refuseOldKafkaDirectory(world, metadataDirectory);
  for (const { path } of directories) await refuseStrayMetadata(world, path, metadataDirectory);
  for (const directory of directories) {
    if (directory.properties !== undefined || directory.failure !== undefined) continue;
    if (!options.formatEmpty) throw await notFormatted(directory.path);
    await join(world, directory, { clusterId, nodeId: config.number("node.id") });
  }
}

/** A cache may be behind its store or ahead of it, and the next diskless start would discard what is written to it. */
async function refuseDiskless(
  world: World,
  config: BrokerConfig,
  found: readonly InspectedLogDirectory[],
): Promise<void> {
  if (isDiskless(config.layers.fixed))
    throw new StartError(`${disklessEnableKey}=true is only supported by samsa start.`);
  for (const { path, exists, failure } of found) {
    if (!exists || failure !== undefined || !(await world.files.status(`${path}/${disklessCacheMarkerFile}`))) continue;
    throw new StartError(
      `${path} is the cache of a diskless node. Start with --diskless, or make it an ordinary directory: ${commandLinePrefix()} remote-storage restore STORE ${shellQuote(path)}`,
    );
  }
}

/** Excludes a directory that contains only the metadata log. */
function dataDirectories(directories: readonly InspectedLogDirectory[], config: BrokerConfig): InspectedLogDirectory[] {
  const paths = new Set(configuredLogDirectories(config).map((path) => resolve(path)));
  return directories.filter(({ path }) => paths.has(path));
}

/** Formats an additional directory of a node that runs without a configuration file. */
async function join(
  world: World,
  directory: InspectedLogDirectory,
  owner: { readonly clusterId: string; readonly nodeId: number },
): Promise<void> {
  const { path } = directory;
  await refuseInUse(world, directory);
  const directoryId = randomUuid(world.random.bytes(16));
  await makeLogDirectory(world.files, path);
  await writeMetaProperties(world, path, { ...owner, directoryId });
  world.logger.info(`${path} is a new log directory of this node`, { directoryId });
}

/**
 * Files that are not user data: they come from an interrupted formatting, or from the file system. Hidden files are
 * ignored, too.
 */
const namesOfFormatting: ReadonlySet<string> = new Set([bootstrapCheckpointFileName, "lost+found"]);

/**
 * Refuses a directory that is not empty. Without a configuration file the user has not chosen it explicitly: its files
 * may belong to a project, or to a node that has lost its meta.properties.
 */
async function refuseInUse(world: World, { path, exists }: InspectedLogDirectory): Promise<void> {
  if (!exists) return;
  const names = await world.files.list(path);
  const others: string[] = [];
  for (const name of names) {
    if (name.startsWith(".") || name.endsWith(".tmp") || namesOfFormatting.has(name)) continue;
    if (name === metadataLogDirectoryName && !(await holdsLog(world, `${path}/${name}`))) continue;
    others.push(name);
  }
  if (others.length === 0) return;
  if (others.includes(clusterFileName))
    throw new StartError(`${path} contains the nodes of a cluster: use samsa start --brokers.`);
  const shown = others.slice(0, 3).join(", ") + (others.length > 3 ? ", …" : "");
  throw new StartError(
    `The log directory ${path} is not empty (${shown}) and has no meta.properties, so it is not formatted. ` +
      "Choose another with --override log.dirs=…, or empty it; if it belongs to a node, restore its meta.properties.",
  );
}

async function holdsLog(world: World, path: string): Promise<boolean> {
  return (await world.files.list(path)).some((name) => name.endsWith(".log"));
}

/**
 * Refuses a metadata log outside the configured directory. A new metadata log would not contain the topics whose
 * partitions are stored here.
 */
async function refuseStrayMetadata(world: World, path: string, metadataDirectory: string): Promise<void> {
  if (path === metadataDirectory) return;
  const stray = `${path}/${metadataLogDirectoryName}`;
  const status = await world.files.status(stray).catch(() => undefined);
  if (status === undefined) return;
  throw new StartError(
    `Found unexpected metadata location in data directory ${stray} (the configured metadata directory is ${metadataDirectory}). ` +
      `Set metadata.log.dir=${path}, or put it first in log.dirs, if it belongs to this node; otherwise remove it.`,
  );
}

/** Whether this node is a controller and no voters are configured. */
function mayVoteAlone(config: BrokerConfig): boolean {
  return config.list("process.roles").includes("controller") && config.list("controller.quorum.voters").length === 0;
}

async function formatFresh(world: World, config: BrokerConfig, options: PrepareDirectoriesOptions): Promise<void> {
  const clusterId = options.clusterId ?? randomUuid(world.random.bytes(16));
  const isAlone = options.format === undefined && mayVoteAlone(config);
  if (isAlone) await requireNoOtherControllers(config);
  const request = buildStorageFormatRequest(
    world,
    { config, clusterId },
    { standalone: isAlone || undefined, ...options.format },
  );
  if (options.markerFile !== undefined) {
    await makeLogDirectory(world.files, resolve(options.markerFile, ".."));
    await world.files.replace(resolve(options.markerFile), "");
  }
  const users = (options.scramUsers ?? []).map((login) => scramUserRecordForLogin(login, world.random));
  await formatStorage(world, { ...request, users: [...users, ...(request.users ?? [])] }, (line) =>
    world.logger.debug(line),
  );
  world.logger.info("Formatted the empty data directory", {
    directory: metadataLogDirectory(config),
    clusterId,
  });
}

/** `clusterId`: that of the other directories, if they are formatted. */
async function formatHint(
  path: string,
  config: BrokerConfig,
  { clusterId, configFile }: { readonly clusterId: string | undefined; readonly configFile: string | undefined },
): Promise<string> {
  const samsa = commandLinePrefix();
  const file = shellQuote(configFile ?? "server.properties");
  const format = `${samsa} storage format --config ${file} --cluster-id`;
  const following = mayVoteAlone(config) ? " --no-initial-controllers" : "";
  const missing =
    clusterId === undefined
      ? `No readable meta.properties files found: ${path} is not formatted. Is its disk mounted?`
      : `No meta.properties found in ${path}, while the other log directories belong to the cluster ${clusterId}. Is its disk mounted?`;
  if (clusterId !== undefined && path !== metadataLogDirectory(config))
    return `${missing} If the directory is new, format it first:\n  ${format} ${clusterId} --ignore-formatted${following}`;
  // A file that names only its own controller may still belong to a cluster that other nodes have joined.
  const start = `${samsa} start${configFile === undefined ? "" : ` ${file}`} --join HOST:PORT`;
  const joining = `${missing}\nIf the cluster has other nodes, name one that runs. Leave out --replace for a node that is new:\n  ${start} --replace ${config.number("node.id")}`;
  if (clusterId !== undefined)
    return `${joining}\nA single node has lost its metadata, and needs a restore from a backup.`;
  if (mayVoteAlone(config) && (await findOtherController(config)) !== undefined)
    return `${joining}\nFor a new cluster, format all controllers with the same --initial-controllers.`;
  const standalone = mayVoteAlone(config) ? " --standalone" : "";
  return `${joining}\nOnly to create a new, empty cluster, with the same id on all its nodes:\n  ${format} "$(${samsa} storage random-uuid)"${standalone}`;
}
