/**
 * Formats a node's directories before its first start. `meta.properties` is written last in each directory, so that an
 * interrupted formatting leaves it unformatted.
 */

import { StartError } from "@samsa/commands/calling";
import type { World } from "@samsa/env";
import { makeLogDirectory, writeMetaProperties } from "@samsa/log";
import { defaultBootstrapRecords, type MetadataRecord, metadataRecordSerde, supportedFeatures } from "@samsa/metadata";
import { balancerEnableKey } from "@samsa/metadata/balancing";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { minInSyncAutoKey, minInSyncReplicasKey } from "@samsa/metadata/configuration";
import { metadataVersionName } from "@samsa/metadata/releases";
import { configResourceType, randomUuid } from "@samsa/protocol";
import { formatMetadataDirectory, type InitialVoter, writeInitialVoters } from "@samsa/raft";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { controllerEndpoints, metadataLogDirectory } from "../settings/node-config.ts";
import {
  checkDirectoriesReadable,
  clusterIdOfDirectories,
  type InspectedLogDirectory,
  inspectLogDirectories,
} from "./log-directories.ts";

export interface StorageFormatRequest {
  readonly config: BrokerConfig;
  readonly clusterId: string;
  /**
   * The initial voters of a dynamic quorum (KIP-853): only this node, or those of a list. Undefined if the
   * configuration names the voters, or if the node joins an existing quorum.
   */
  readonly voters: "standalone" | readonly InitialVoter[] | undefined;
  /** Skips directories that are already formatted, instead of failing. */
  readonly ignoreFormatted: boolean;
  /** Feature levels that differ from the defaults. */
  readonly features: ReadonlyMap<string, number>;
  /** Metadata records of users that may log in from the first start. */
  readonly users?: readonly MetadataRecord[];
}

/** Reports its progress line by line. Throws `StartError`. */
export async function formatStorage(
  world: World,
  request: StorageFormatRequest,
  print: (line: string) => void,
): Promise<void> {
  const { config, clusterId } = request;
  const nodeId = config.number("node.id");
  const records = [
    ...bootstrapRecords(request.features),
    ...(request.users ?? []),
    ...balancerRecords(config),
    ...minInSyncRecords(config),
  ];
  const directories = await inspectLogDirectories(world, config);
  checkDirectoriesReadable(directories);
  const formatted = directories.filter(({ properties }) => properties !== undefined);
  if (!request.ignoreFormatted && formatted[0] !== undefined)
    throw new StartError(
      `Log directory ${formatted[0].path} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    );
  clusterIdOfDirectories(formatted, nodeId, clusterId);
  const fresh = directories.filter((directory) => directory.properties === undefined);
  if (fresh.length === 0) {
    print("All of the log directories are already formatted.");
    return;
  }
  print(`Bootstrap metadata: ${records.map(shownFeature).join(", ")}`);
  for (const directory of fresh) await formatDirectory(world, request, directory, records, print);
}

async function formatDirectory(
  world: World,
  { config, clusterId, voters }: StorageFormatRequest,
  { path }: InspectedLogDirectory,
  records: readonly MetadataRecord[],
  print: (line: string) => void,
): Promise<void> {
  const nodeId = config.number("node.id");
  const ofMetadata = path === metadataLogDirectory(config);
  const own = voters === "standalone" ? undefined : voters?.find((voter) => voter.nodeId === nodeId);
  // The other voters know this one by the directory id in the list.
  const directoryId = ofMetadata && own !== undefined ? own.directoryId : randomUuid(world.random.bytes(16));
  const isVoter = voters === "standalone" || own !== undefined;
  const kind = !ofMetadata
    ? "data directory"
    : `${voters === undefined ? "" : "dynamic "}metadata ${isVoter ? "voter " : ""}directory`;
  print(`Formatting ${kind} ${path} with metadata.version ${metadataVersionOf(records)}.`);
  await makeLogDirectory(world.files, path);
  await formatMetadataDirectory(world, {
    metadataDirectory: path,
    bootstrapRecords: records,
    serde: metadataRecordSerde,
    standalone: undefined,
  });
  if (ofMetadata && voters !== undefined) {
    const alone = async () => [
      { nodeId, directoryId, endpoints: controllerEndpoints(config, await resolveMachineName(config)) },
    ];
    await writeInitialVoters(world, path, voters === "standalone" ? await alone() : voters);
  }
  await writeMetaProperties(world, path, { clusterId, nodeId, directoryId });
}

function metadataVersionOf(records: readonly MetadataRecord[]): string {
  for (const { type, message } of records)
    if (type === "FeatureLevelRecord" && message.name === "metadata.version")
      return metadataVersionName(message.featureLevel) ?? String(message.featureLevel);
  return "unknown";
}

function bootstrapRecords(features: ReadonlyMap<string, number>): MetadataRecord[] {
  for (const [name, level] of features) {
    const range = supportedFeatures.find((feature) => feature.name === name);
    if (range === undefined) {
      const names = supportedFeatures.map((feature) => feature.name).sort();
      throw new StartError(`Unsupported feature: ${name}. Supported features are: ${names.join(", ")}`);
    }
    if (level < range.minSupportedVersion || level > range.maxSupportedVersion)
      throw new StartError(
        `No feature:${name} with feature level ${level}: ${range.minSupportedVersion} to ${range.maxSupportedVersion} are known`,
      );
  }
  return defaultBootstrapRecords()
    .map((record) => withLevel(record, features))
    .filter((record) => record.type !== "FeatureLevelRecord" || record.message.featureLevel > 0);
}

/** Only the first controller of a cluster uses the bootstrap records, so existing clusters keep their placement. */
function balancerRecords(config: BrokerConfig): MetadataRecord[] {
  const { fixed } = config.layers;
  const text = fixed.get(balancerEnableKey)?.trim().toLowerCase() ?? "true";
  if (text === "false") return [];
  if (text !== "true")
    throw new StartError(`Invalid value ${text} for configuration ${balancerEnableKey}: expected true or false`);
  const message = { resourceType: configResourceType.broker, resourceName: "", name: balancerEnableKey, value: text };
  return [{ type: "ConfigRecord", version: 0, message }];
}

function minInSyncRecords(config: BrokerConfig): MetadataRecord[] {
  if (config.isSet(minInSyncReplicasKey)) return [];
  const message = { resourceType: configResourceType.broker, resourceName: "", name: minInSyncAutoKey, value: "true" };
  return [{ type: "ConfigRecord", version: 0, message }];
}

function withLevel(record: MetadataRecord, features: ReadonlyMap<string, number>): MetadataRecord {
  if (record.type !== "FeatureLevelRecord") return record;
  const featureLevel = features.get(record.message.name) ?? record.message.featureLevel;
  return { ...record, message: { ...record.message, featureLevel } };
}

function shownFeature(record: MetadataRecord): string {
  if (record.type === "ConfigRecord") return `${record.message.name}=${record.message.value}`;
  if (record.type === "UserScramCredentialRecord") return `the user ${record.message.name}`;
  return record.type === "FeatureLevelRecord" ? `${record.message.name}=${record.message.featureLevel}` : record.type;
}
