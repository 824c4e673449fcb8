/** What is checked before a diskless node fences its predecessor: a start that fails afterwards leaves no node at all. */
import { createServer } from "node:net";
import { resolve } from "node:path";
import { createNode, type NodeConfig } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import { disklessCacheMarkerFile, type World } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { tablesLocationKey } from "@samsa/servers";
import { clusterIdOfDirectories, inspectLogDirectories } from "../storage/log-directories.ts";

/** Throws `StartError`. `tablesLocation`: where the node would write tables. */
export function checkDisklessSettings(
  config: BrokerConfig,
  node: NodeConfig,
  tablesLocation: string | undefined,
): void {
  const { logDirectories, metadataLogDirectory: directory, roles, quorumVoters, quorumBootstrapServers } = node;
  if (logDirectories.length > 1 || logDirectories[0] !== directory)
    throw new StartError(
      "A diskless node has one log directory: several log.dirs and metadata.log.dir are not supported.",
    );
  const hasOthers = quorumVoters.some(({ nodeId }) => nodeId !== node.nodeId) || quorumBootstrapServers.length > 1;
  if (!roles.includes("broker") || !roles.includes("controller") || hasOthers)
    throw new StartError(
      "A diskless node cannot be part of a cluster: it needs process.roles=broker,controller, and no other controllers.",
    );
  const folder = config.layers.fixed.get("rsm.config.storage.root")?.trim();
  if (folder !== undefined && `${resolve(folder)}/`.startsWith(`${directory}/`))
    throw new StartError(
      `The store ${folder} is inside the log directory ${directory}, so it would be deleted at each start. Choose another folder with --remote-storage.`,
    );
  if (tablesLocation !== undefined && !config.layers.fixed.has(tablesLocationKey))
    throw new StartError("A diskless node needs a location for its tables: --tables s3://BUCKET/PREFIX.");
  if (`${node.tablesFolder}/`.startsWith(`${directory}/`))
    throw new StartError(
      `The tables folder ${node.tablesFolder} is inside the log directory ${directory}, so it would be deleted at each start. Choose another with --tables.`,
    );
}

export interface PlannedDisklessNode {
  readonly node: NodeConfig;
  /** The id that the cluster must have, if one is configured. */
  readonly clusterId: string | undefined;
  /** Where the node and its servers must be able to listen. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
}

/** The directory has the journal's state, or is about to be uploaded. Rejects with an error for the user. */
export async function checkBeforeFencingJournal(
  world: World,
  config: BrokerConfig,
  { node, clusterId, addresses }: PlannedDisklessNode,
): Promise<void> {
  const directory = node.metadataLogDirectory;
  clusterIdOfDirectories(await inspectLogDirectories(world, config), node.nodeId, clusterId);
  const names = (await world.files.list(directory)).filter((name) => name !== ".lock" && name !== "lost+found");
  if (names.length > 0 && !names.includes("meta.properties") && !names.includes(disklessCacheMarkerFile))
    throw new StartError(
      `The log directory ${directory} is not empty (${names[0]}) and has no meta.properties. A diskless node would make it a cache, which is cleared at each start. Choose another with --override log.dirs=…`,
    );
  // This validates the configuration, and opens nothing.
  if (names.includes("meta.properties")) await createNode(world, node);
  for (const { host, port } of addresses) await checkPort(host, port);
}

/** Rejects with the system's error. */
function checkPort(host: string, port: number): Promise<void> {
  return new Promise((resolved, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.on("error", reject);
    server.listen({ port, ...(host === "" ? {} : { host }) }, () => server.close(() => resolved()));
  });
}
