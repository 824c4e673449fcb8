/**
 * Reads the state of a node's log directories: formatted, empty, or belonging to another node. Used by `samsa storage`
 * and before a start.
 */

import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { FileSystemError, type World } from "@samsa/env";
import { type MetaProperties, readMetaProperties } from "@samsa/log";
import { type BrokerConfig, configuredLogDirectories } from "@samsa/metadata/configuration";
import { metadataLogDirectory } from "../settings/node-config.ts";

/** Located above the directories of the nodes of one cluster (`samsa start --brokers`). */
export const clusterFileName = "cluster.properties";

export interface InspectedLogDirectory {
  readonly path: string;
  readonly exists: boolean;
  /** Undefined if the directory is not formatted or cannot be read. */
  readonly properties: MetaProperties | undefined;
  /** The error if the directory could not be read. */
  readonly failure: FileSystemError | undefined;
}

/** Returns all log directories and the metadata log directory, without duplicates, sorted. */
export async function inspectLogDirectories(world: World, config: BrokerConfig): Promise<InspectedLogDirectory[]> {
  const paths = new Set([
    ...configuredLogDirectories(config).map((path) => resolve(path)),
    metadataLogDirectory(config),
  ]);
  return Promise.all([...paths].sort().map((path) => findDirectory(world, path)));
}

async function findDirectory(world: World, path: string): Promise<InspectedLogDirectory> {
  try {
    const status = await world.files.status(path);
    if (status === undefined) return { path, exists: false, properties: undefined, failure: undefined };
    if (!status.isDirectory) throw new StartError(`${path} is not a directory`);
    return { path, exists: true, properties: await readMetaProperties(world, path), failure: undefined };
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    return { path, exists: true, properties: undefined, failure: error };
  }
}

/** Throws the `FileSystemError` of the first directory that could not be read. */
export function checkDirectoriesReadable(directories: readonly InspectedLogDirectory[]): void {
  for (const { failure } of directories) if (failure !== undefined) throw failure;
}

/**
 * Returns the cluster id of the formatted directories. Throws `StartError` if they belong to different clusters, or to
 * another node.
 */
export function clusterIdOfDirectories(
  directories: readonly InspectedLogDirectory[],
  nodeId: number,
  expectedClusterId?: string,
): string | undefined {
  let clusterId = expectedClusterId;
  for (const { path, properties } of directories) {
    if (properties === undefined) continue;
    clusterId ??= properties.clusterId;
    if (properties.clusterId !== clusterId)
      throw new StartError(
        `Invalid cluster.id in: ${path}/meta.properties. Expected ${clusterId}, but read ${properties.clusterId}`,
      );
    if (properties.nodeId !== nodeId)
      throw new StartError(
        `Invalid node.id in: ${path}/meta.properties. Expected ${nodeId}, but read ${properties.nodeId}`,
      );
  }
  return clusterId;
}
