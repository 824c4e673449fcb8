/** What a joining node must know about the cluster, and the reasons why it cannot join. */
import { type Admin, type Kafka, KafkaError } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import type { ClusterOptions } from "@samsa/commands/connection";
import { describeServers } from "@samsa/commands/servers";
import { lowestMetadataVersion, oldKafkaReason } from "@samsa/metadata";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { metadataVersionFeatureName } from "@samsa/metadata/releases";

export interface JoinConnection {
  /** Bootstrap servers of the cluster. */
  readonly bootstrap: string;
  /** The client configuration for connecting to the cluster, with the node's own credentials. */
  readonly commandConfig?: string | undefined;
}

export interface JoinTarget {
  readonly clusterId: string;
  /** Includes fenced ones. */
  readonly brokers: Awaited<ReturnType<Admin["cluster"]["describe"]>>["brokers"];
  /** The voters, with the name and address of their first listener. */
  readonly controllers: readonly { readonly id: number; readonly name: string; readonly address: string }[];
  /** The ids of nodes, without those of their further brokers. */
  readonly usedIds: readonly number[];
}

export function joinConnectionOptions({ bootstrap, commandConfig }: JoinConnection): ClusterOptions {
  return { bootstrapServer: bootstrap, ...(commandConfig === undefined ? {} : { commandConfig }) };
}

/** Throws `StartError`. */
export async function readJoinTarget(
  kafka: Kafka,
  request: JoinConnection & { readonly isController: boolean; readonly replaces?: number | undefined },
): Promise<JoinTarget> {
  const { bootstrap, replaces } = request;
  const admin = kafka.admin();
  if ((await describeServers(kafka, "any")).ofBroker?.journal !== undefined)
    throw new StartError(`The node at ${bootstrap} is diskless, and accepts no other nodes.`);
  const level = await featureLevel(admin, metadataVersionFeatureName);
  const tooOld = new StartError(`The cluster at ${bootstrap} cannot be joined: ${oldKafkaReason(level)}.`);
  if (request.isController && level < lowestMetadataVersion) throw tooOld;
  const [{ clusterId, brokers }, quorum] = await Promise.all([
    admin.cluster.describe({ includeFenced: true }),
    admin.cluster.quorum().catch((error: unknown) => {
      if (!KafkaError.is(error) || !error.retriable) throw error;
      throw new StartError(
        `The cluster at ${bootstrap} has no active controller: ${error.message}\nStart a majority of its voters first. If their disks are lost, restore a backup into a new cluster.`,
      );
    }),
  ]).catch((error: unknown) => {
    throw KafkaError.is(error) && error.code === "UNSUPPORTED_VERSION" ? tooOld : error;
  });
  const controllers = quorum.voters.flatMap(({ id }) => {
    const endpoint = quorum.nodes.find((node) => node.id === id)?.endpoints[0];
    const [, name, address] = /^([^:]+):\/\/(.+)$/.exec(endpoint ?? "") ?? [];
    return name === undefined || address === undefined ? [] : [{ id, name, address }];
  });
  if (clusterId === null || controllers.length === 0)
    throw new StartError(
      `The cluster at ${bootstrap} cannot be joined, because it does not report the addresses of its controllers.`,
    );
  const registered = [...brokers, ...quorum.voters, ...quorum.observers].map(({ id }) => id);
  // An unregistered broker may still have replicas.
  const assigned = (await admin.topics.list()).flatMap(({ partitions }) =>
    partitions.flatMap(({ replicas }) => replicas),
  );
  const usedIds = [...new Set([...registered, ...assigned].map(nodeOfBroker))].sort((a, b) => a - b);
  if (replaces !== undefined && !usedIds.includes(replaces))
    throw new StartError(
      `--replace ${replaces}: the cluster at ${bootstrap} only has the nodes ${usedIds.join(", ")}.`,
    );
  return { clusterId, brokers, controllers, usedIds };
}

export async function refuseFixedVoters(admin: Admin): Promise<void> {
  if ((await featureLevel(admin, "kraft.version")) > 0) return;
  throw new StartError(
    "This cluster has a static controller quorum (controller.quorum.voters), so no voters can be added. Without --controller the node joins as a broker. A voter is replaced with its own configuration.",
  );
}

async function featureLevel(admin: Admin, feature: string): Promise<number> {
  const { features } = await admin.cluster.features();
  return features.find(({ name }) => name === feature)?.level ?? 0;
}
