/**
 * Requests the brokers and the topics.
 *
 * A broker that is cut off from the controller still responds, with outdated metadata in which all replicas are in
 * sync. So the metadata comes from a broker that no other one lists as fenced.
 */
import { type Admin, type Kafka, KafkaError } from "@samsa/client";
import { describeServersApi } from "@samsa/client/connections";
import { Deadline } from "@samsa/client/internals";
import { machineNameOfEndpoints } from "@samsa/metadata/balancing";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import type { BrokerState, PartitionState } from "./cluster-state.ts";

type RegisteredBroker = Awaited<ReturnType<Admin["cluster"]["describe"]>>["brokers"][number];

interface Topic {
  readonly name: string;
  readonly partitions: readonly Omit<PartitionState, "topic" | "minInSyncReplicas">[];
}

interface ProbedBroker extends BrokerState {
  /** The brokers that are not fenced according to this one; undefined unless it has responded. */
  readonly unfencedIds?: readonly number[];
}

const metadataApi = { request: metadataRequest, response: metadataResponse };

/** Rejects with the client's error if no broker responds. */
export async function readClusterMetadata(
  kafka: Kafka,
  nodeTimeoutMs: number,
): Promise<{ readonly clusterId: string | null; readonly brokers: BrokerState[]; readonly topics: readonly Topic[] }> {
  const topicsOfAny = await kafka.admin().topics.list();
  const { clusterId, brokers, sourceId } = await probeBrokers(kafka, nodeTimeoutMs);
  return {
    clusterId,
    brokers,
    topics: sourceId === undefined ? topicsOfAny : await topicsOf(kafka, sourceId, nodeTimeoutMs),
  };
}

/** Asks each broker itself. `sourceId` is a broker that no other one counts as fenced, so its metadata is current. */
export async function probeBrokers(
  kafka: Kafka,
  nodeTimeoutMs: number,
): Promise<{
  readonly clusterId: string | null;
  readonly brokers: BrokerState[];
  readonly sourceId: number | undefined;
}> {
  const admin = kafka.admin();
  const { clusterId, brokers: registered } = await admin.cluster.describe({ includeFenced: true }).catch((error) => {
    // Brokers before Kafka 4.0 do not report fenced ones.
    if (KafkaError.is(error) && error.code === "UNSUPPORTED_VERSION") return admin.cluster.describe();
    throw error;
  });
  const probed = await Promise.all(registered.map((broker) => probe(kafka, broker, nodeTimeoutMs)));
  const views = probed.flatMap(({ unfencedIds }) => (unfencedIds === undefined ? [] : [unfencedIds]));
  const source = probed.find(({ id, unfencedIds }) => unfencedIds && views.every((view) => view.includes(id)));
  const brokers = probed.map(({ unfencedIds: _, ...broker }): BrokerState => {
    const isFenced = source?.unfencedIds?.includes(broker.id) === false;
    return isFenced ? { ...broker, status: "fenced", health: undefined, servers: undefined } : broker;
  });
  return { clusterId, brokers, sourceId: source?.id };
}

async function probe({ cluster }: Kafka, broker: RegisteredBroker, timeoutMs: number): Promise<ProbedBroker> {
  const { id, host, port, rack } = broker;
  const address = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  const known = { id, address, rack, machine: machineNameOfEndpoints([broker]) };
  if (broker.isFenced) return { ...known, status: "fenced" };
  const deadline = new Deadline(cluster.world.clock, timeoutMs);
  const message = () => ({ includeServers: true, includeHealth: true });
  const response = await resultOrKafkaError(cluster.send({ broker: id }, describeServersApi, message, { deadline }));
  if (KafkaError.is(response))
    return { ...known, status: response.code === "UNSUPPORTED_VERSION" ? "up" : "unreachable" };
  const { health, servers } = response.ofBroker ?? {};
  return { ...known, status: "up", health, servers, unfencedIds: response.brokers.map(({ brokerId }) => brokerId) };
}

async function topicsOf({ cluster }: Kafka, broker: number, timeoutMs: number): Promise<Topic[]> {
  const deadline = new Deadline(cluster.world.clock, timeoutMs);
  const response = await cluster.send({ broker }, metadataApi, () => ({ topics: null }), { deadline });
  const topics = response.topics.map(({ name, partitions }) => ({
    name: name ?? "",
    partitions: partitions
      .map(({ partitionIndex: partition, leaderId: leader, replicaNodes, isrNodes, offlineReplicas }) => ({
        partition,
        leader,
        offlineReplicas,
        replicas: replicaNodes,
        inSyncReplicas: isrNodes,
      }))
      .toSorted((a, b) => a.partition - b.partition),
  }));
  return topics.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns an error of the client instead of throwing it. */
export function resultOrKafkaError<Value>(request: Promise<Value>): Promise<Value | KafkaError> {
  return request.catch((error: unknown) => {
    if (KafkaError.is(error)) return error;
    throw error;
  });
}
