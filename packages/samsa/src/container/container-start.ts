/** What `samsa start --from-environment` takes from the variables, files and volumes of a container. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { splitCommaList } from "@samsa/env";
import { replaceDeprecatedKeys } from "../settings/renamed-keys.ts";
import { isDiskless } from "../settings/samsa-keys.ts";
import type { InitialTopic } from "../start/initial-topics.ts";
import { parseStorageFormatOptions } from "../storage/format-request.ts";
import type { PrepareDirectoriesOptions } from "../storage/prepare-directories.ts";
import { withBitnamiUsers } from "./bitnami-users.ts";
import { namesSeveralControllers, oldAddressKeys } from "./derived-listeners.ts";
import { settingsFromEnvironment } from "./environment-settings.ts";
import { secretFileSettings } from "./secret-files.ts";
import { convertVariablesToSettings, type Environment, type Warn } from "./variables.ts";
import { ContainerVolumes, imageWorkingDirectory } from "./volumes.ts";

type Settings = ReadonlyMap<string, string>;

/** The Dockerfile's value of CLUSTER_ID, which the user has not chosen. */
const imageClusterId = "5L6g3nShT-eMCtK--X86sw";

export interface ContainerStart {
  readonly settings: Settings;
  readonly warnings: readonly string[];
  readonly topics: readonly InitialTopic[];
  readonly prepare: Omit<PrepareDirectoriesOptions, "formatEmpty" | "configFile">;
  /** The folder for tables and SQL's state, if it is not the parent of the log directory. */
  readonly serversFolder: string | undefined;
}

interface ContainerSources {
  readonly environment: Environment;
  readonly file?: string | undefined;
  readonly ofFile?: Settings | undefined;
  readonly overridden?: Settings;
  /** The directory with the container's files; undefined outside of the image. */
  readonly root?: string | undefined;
}

/** Throws `StartError`. */
export function readContainerStart(sources: ContainerSources): ContainerStart {
  const { environment, file = "", ofFile, overridden = new Map<string, string>(), root } = sources;
  const warnings: string[] = [];
  const warn: Warn = (message) => void warnings.push(message);
  const given = new Map([...(ofFile ?? []), ...convertVariablesToSettings(environment), ...overridden]);
  const volumes = root === undefined || isDiskless(given) ? undefined : new ContainerVolumes(root, warn);
  const directory = volumes && logDirectoryIn(volumes, given, [file, environment.KAFKA_OPTS ?? ""]);
  const [first = ""] = splitCommaList(directory ?? given.get("log.dirs") ?? given.get("log.dir") ?? "data");
  const path = root === undefined ? first : join(root, resolve(imageWorkingDirectory, first));
  const { ignoresOldAddress, markerFile } = oldAddressUse(given, path, warn);
  const derived = new Map(
    replaceDeprecatedKeys(settingsFromEnvironment(environment, { ofFile, ignoresOldAddress, warn })),
  );
  // Like Apache Kafka's image, reads keystores only if a listener uses TLS.
  const isEncrypted = ["listeners", "advertised.listeners", "listener.security.protocol.map"].some((key) =>
    given.get(key)?.includes("SSL"),
  );
  if (isEncrypted) for (const [key, value] of secretFileSettings(environment)) derived.set(key, value);
  if (directory !== undefined) derived.set("log.dirs", directory);
  const { settings, scramUsers } = withBitnamiUsers(derived, environment);
  const formatArguments = environment.STORAGE_FORMAT_ARGS;
  const format = formatArguments === undefined ? undefined : parseStorageFormatOptions(formatArguments);
  return {
    settings,
    warnings,
    topics: topicsToCreate(environment, Boolean(given.get("process.roles")), warn),
    prepare: { ...clusterIdOptions(environment, given, warn), format, scramUsers, markerFile },
    serversFolder: directory && imageWorkingDirectory,
  };
}

/** Returns undefined if the settings apply as they are. `named`: other texts that may name mounted files. */
function logDirectoryIn(volumes: ContainerVolumes, given: Settings, named: readonly string[]): string | undefined {
  const configured = given.get("log.dirs") ?? given.get("log.dir");
  const chosen = configured === undefined ? volumes.chooseLogDirectory() : volumes.subdirectoryFor(configured);
  const others = [...given].filter(([key]) => !/^log\.dir|listeners$|^zookeeper\./.test(key)).map(([, value]) => value);
  volumes.reportUnused(splitCommaList(chosen ?? configured ?? "data"), [...others, ...named]);
  return chosen;
}

/**
 * `advertised.host.name` and its ports only apply to a log directory that was formatted with them, which a file marks.
 * A node without that file has ignored these keys, and its clients use the address that the node already has.
 */
function oldAddressUse(
  given: Settings,
  directory: string,
  warn: Warn,
): { ignoresOldAddress: boolean; markerFile?: string } {
  if (given.get("process.roles") || given.get("advertised.listeners")) return { ignoresOldAddress: false };
  if (!oldAddressKeys.some((key) => given.get(key))) return { ignoresOldAddress: false };
  const markerFile = join(directory, ".advertised-host-name");
  const isOlder = existsSync(join(directory, "meta.properties")) && !existsSync(markerFile);
  if (!isOlder && !isDiskless(given)) return { ignoresOldAddress: false, markerFile };
  warn(
    "This node keeps its address in spite of KAFKA_ADVERTISED_HOST_NAME and its ports. Change it with KAFKA_ADVERTISED_LISTENERS",
  );
  return { ignoresOldAddress: true };
}

function clusterIdOptions(environment: Environment, given: Settings, warn: Warn): ContainerStart["prepare"] {
  const { CLUSTER_ID: id, KAFKA_KRAFT_CLUSTER_ID: bitnamiId } = environment;
  if (id !== imageClusterId || isDiskless(given)) return { clusterId: id || bitnamiId || undefined };
  // An existing cluster can have the image's id, and a node with a new volume must be able to join that cluster.
  const isIgnored = Boolean(bitnamiId) && namesSeveralControllers(given);
  if (isIgnored) warn("KAFKA_KRAFT_CLUSTER_ID is ignored with several controllers. CLUSTER_ID sets a new cluster's id");
  return { clusterId: isIgnored ? id : bitnamiId || id, keepsStoredClusterId: true };
}

/** wurstmeister's `name:partitions:replicas:cleanup.policy`. The images for KRaft ignore it, and their users rely on that. */
function topicsToCreate(environment: Environment, hasRoles: boolean, warn: Warn): InitialTopic[] {
  const { KAFKA_CREATE_TOPICS: list, KAFKA_CREATE_TOPICS_SEPARATOR: separator } = environment;
  if (!list) return [];
  if (hasRoles) {
    warn("KAFKA_CREATE_TOPICS is ignored with KAFKA_PROCESS_ROLES. Create the topics with kafka-topics --create");
    return [];
  }
  // In a list of variables, compose keeps the quotes around a value.
  const entries = list.split(separator || ",").flatMap((part) => part.match(/[^\s"']+/g) ?? []);
  return entries.map((entry) => {
    const [name = "", partitions, replicas, policy] = entry.split(":");
    if (Number(replicas) > 1) warn(`KAFKA_CREATE_TOPICS: ${name} gets the default number of replicas, not ${replicas}`);
    const configs = policy ? [{ name: "cleanup.policy", value: policy }] : [];
    // The controller refuses 0 with a message.
    return { name, numPartitions: partitions ? Number(/^\d{1,9}$/.exec(partitions)?.[0] ?? 0) : -1, configs };
  });
}
