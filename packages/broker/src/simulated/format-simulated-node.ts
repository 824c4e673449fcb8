/**
 * Formats a node's directories on its simulated host, as `samsa storage format` does. A power failure afterwards loses
 * nothing of it.
 */
import type { World } from "@samsa/env";
import { writeMetaProperties } from "@samsa/log";
import { defaultBootstrapRecords, metadataRecordSerde } from "@samsa/metadata";
import { randomUuid } from "@samsa/protocol";
import { formatMetadataDirectory, type InitialVoter, writeInitialVoters } from "@samsa/raft";
import type { NodeConfig } from "../configuration/node-config.ts";

export interface SimulatedFormatOptions {
  readonly clusterId: string;
  /** The node is the cluster's only voter, according to its log and not its configuration. */
  readonly isStandalone?: boolean;
  /** Of a dynamic quorum; they only affect a node that is one of them. */
  readonly initialVoters?: readonly InitialVoter[];
}

export async function formatSimulatedNode(
  world: World,
  config: NodeConfig,
  { clusterId, isStandalone = false, initialVoters = [] }: SimulatedFormatOptions,
): Promise<void> {
  const { nodeId, logDirectories, metadataLogDirectory, quorumBootstrapServers } = config;
  const endpoints = quorumBootstrapServers.map((server) => ({ name: "CONTROLLER", ...server }));
  for (const path of new Set([...logDirectories, metadataLogDirectory])) {
    const voter = path === metadataLogDirectory ? initialVoters.find((each) => each.nodeId === nodeId) : undefined;
    const directoryId = voter?.directoryId ?? randomUuid(world.random.bytes(16));
    await world.files.makeDirectory(path);
    await world.files.syncDirectory("/");
    await formatMetadataDirectory(world, {
      metadataDirectory: path,
      bootstrapRecords: defaultBootstrapRecords(),
      serde: metadataRecordSerde,
      standalone: isStandalone && path === metadataLogDirectory ? { nodeId, directoryId, endpoints } : undefined,
    });
    if (voter !== undefined) await writeInitialVoters(world, path, initialVoters);
    await writeMetaProperties(world, path, { clusterId, nodeId, directoryId });
  }
}
