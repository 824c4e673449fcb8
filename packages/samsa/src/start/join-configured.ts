/**
 * `samsa start server.properties --join`, also with `--from-environment`: the node keeps its own settings, and takes
 * only the cluster's id and the addresses of its controllers.
 *
 * Invariant: such a node never becomes the only voter, so it cannot start a second cluster.
 */
import { StartError } from "@samsa/commands/calling";
import { withKafka } from "@samsa/commands/connection";
import type { World } from "@samsa/env";
import { readMetaProperties } from "@samsa/log";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { hasOneInitialVoter, storedRecordFiles } from "@samsa/raft";
import { metadataLogDirectory } from "../settings/node-config.ts";
import { formatStorage } from "../storage/format-storage.ts";
import { type JoinConnection, joinConnectionOptions, readJoinTarget, refuseFixedVoters } from "./join-target.ts";
import { explainStartFailures } from "./start-failure.ts";

export interface ConfiguredJoinRequest extends JoinConnection {
  /** The id of the lost node that this one replaces. */
  readonly replaces: number | undefined;
  /** The node is added to the voters after its start. */
  readonly becomesVoter: boolean;
}

const otherClusterTimeoutMs = 5000;

/** Formats the directories, and returns the overrides for this start. Throws `StartError` or `KafkaError`. */
export async function joinWithConfiguration(
  world: World,
  config: BrokerConfig,
  request: ConfiguredJoinRequest,
): Promise<string[]> {
  const nodeId = config.number("node.id");
  const isController = config.list("process.roles").includes("controller");
  if (request.replaces !== undefined && request.replaces !== nodeId)
    throw new StartError(`--replace ${request.replaces} does not match node.id=${nodeId} of the configuration.`);
  if (request.becomesVoter && !isController) throw new StartError("--controller requires controller in process.roles.");
  const directory = metadataLogDirectory(config);
  // The metadata log has the addresses of the voters, so later starts need no running cluster.
  const stored = await explainStartFailures(world, config, () => storedRecordFiles(world, directory));
  if (stored.length > 0) {
    await refuseOtherCluster(world, config, request);
    return [];
  }
  const { clusterId, controllers, usedIds } = await withKafka(joinConnectionOptions(request), async (kafka) => {
    const target = await readJoinTarget(kafka, { ...request, isController });
    if (request.becomesVoter && request.replaces === undefined) await refuseFixedVoters(kafka.admin());
    return target;
  });
  const isFormatted = (await world.files.status(`${directory}/meta.properties`)) !== undefined;
  if (!isFormatted && request.replaces === undefined && usedIds.includes(nodeId))
    throw new StartError(
      `The cluster already has a node ${nodeId}, and ${directory} is empty. Is its disk mounted? If that node has lost its data, add --replace ${nodeId}. A new node needs another node.id, such as ${Math.max(...usedIds) + 1}.`,
    );
  const format = { config, clusterId, voters: undefined, ignoreFormatted: true, features: new Map<string, number>() };
  await explainStartFailures(world, config, () => formatStorage(world, format, (line) => world.logger.debug(line)));
  world.logger.info(`Joining the cluster as node ${nodeId}`, { clusterId });
  if (config.list("controller.quorum.voters").length > 0) return [];
  return [`controller.quorum.bootstrap.servers=${controllers.map(({ address }) => address).join()}`];
}

/**
 * The node may have started a cluster of its own on the new disk, which must not pass for a member of this one. In a
 * container that cluster has the same id, so the directory's id decides.
 */
async function refuseOtherCluster(world: World, config: BrokerConfig, request: ConfiguredJoinRequest): Promise<void> {
  const directory = metadataLogDirectory(config);
  const isFounder = await hasOneInitialVoter(world, directory);
  if (!isFounder && request.replaces === undefined) return;
  const options = { ...joinConnectionOptions(request), timeout: otherClusterTimeoutMs };
  // After a power failure, the other nodes may be waiting for this one.
  const found = await withKafka(options, async (kafka) => {
    const { cluster } = kafka.admin();
    return {
      ...(await cluster.describe({ includeFenced: true })),
      quorum: await cluster.quorum().catch(() => undefined),
    };
  }).catch(() => undefined);
  if (found === undefined) return;
  const own = await readMetaProperties(world, directory);
  const nodeId = config.number("node.id");
  const voter = found.quorum?.voters.find(({ id }) => id === nodeId);
  const isMember =
    voter === undefined ? found.brokers.some(({ id }) => id === nodeId) : voter.directoryId === own?.directoryId;
  if (found.clusterId === own?.clusterId && (!isFounder || found.quorum === undefined || isMember)) return;
  throw new StartError(
    `${directory} belongs to another cluster than ${request.bootstrap}. If this node has created it on a new disk, clients may have written to it: save their records with samsa backup. Then empty the directory, and start with --join again.`,
  );
}
