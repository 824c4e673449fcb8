/** Reads the balancer's input and state through the admin API, so that commands make the same plans as it does. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "@samsa/client";
import {
  type BalancerSettings,
  type BrokerLoadReport,
  balancerBatchKey,
  type ClusterLoad,
  isMoveInProgress,
  machineNameOfEndpoints,
  measureClusterLoad,
  type PartitionMove,
  parseBalancerMoveBatch,
  readBalancerSettings,
} from "@samsa/metadata/balancing";
import { formatPartitionName } from "./sizes.ts";

export type Reassignment = Awaited<ReturnType<Admin["partitions"]["reassignments"]>>[number];

const trafficSampleMs = 1000;

/** Needs no controller. Every partition is movable, and has no traffic. */
export async function describeClusterLoad(admin: Admin): Promise<ClusterLoad> {
  const [topics, brokers] = await Promise.all([admin.topics.list(), describeBrokers(admin)]);
  // Without remote storage no topic is tiered, which saves a request for each topic.
  const all = topics.map(({ name }) => name);
  const names = brokers.some(({ hasRemoteStorage }) => hasRemoteStorage) ? all : [];
  const tiered = await resourcesWith(admin, "topic", names, "remote.storage.enable");
  // Tables only matter if some brokers write them and others do not.
  const kinds = new Set(brokers.flatMap(({ directories, writesTables }) => (directories ? [writesTables] : [])));
  const tables = await resourcesWith(admin, "topic", kinds.size > 1 ? all : [], "samsa.table.name", Boolean);
  return measureClusterLoad(
    brokers,
    topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, replicas, inSyncReplicas, leader }) => ({
        topic,
        partition,
        replicas,
        inSyncReplicas,

        hasLeader: leader >= 0,
        isTiered: tiered.has(topic),
        isTable: tables.has(topic),
        mobility: "movable" as const,
      })),
    ),
  );
}

/** The traffic is the growth of each partition within a second. */
export async function describeClusterLoadWithTraffic(admin: Admin): Promise<ClusterLoad> {
  const before = new Map(
    (await describeClusterLoad(admin)).partitions.map((each) => [formatPartitionName(each), each.bytes]),
  );
  const startedMs = performance.now();
  await sleep(trafficSampleMs);
  const { brokers, partitions } = await describeClusterLoad(admin);
  const seconds = (performance.now() - startedMs) / 1000;
  const grown = partitions.map((each) => {
    const growth = each.bytes - (before.get(formatPartitionName(each)) ?? each.bytes);
    return { ...each, bytesPerSecond: Math.max(0, growth) / seconds };
  });
  return { brokers, partitions: grown };
}

async function describeBrokers(admin: Admin): Promise<BrokerLoadReport[]> {
  const { brokers } = await admin.cluster.describe({ includeFenced: true }).catch(() => admin.cluster.describe());
  const online = brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id);
  const [described, withRemoteStorage, withTables] = await Promise.all([
    admin.logDirs.describe(online),
    resourcesWith(admin, "broker", online.map(String), "remote.log.storage.system.enable"),
    // The value may be hidden.
    resourcesWith(admin, "broker", online.map(String), "samsa.tables.location", (value) => value !== undefined),
  ]);
  return brokers.map((broker) => {
    const { id, rack } = broker;
    const outcome = described.find((each) => each.broker === id);
    // A user may be allowed to reassign, but not to see the disks.
    const isHidden = outcome?.error?.code === "CLUSTER_AUTHORIZATION_FAILED";
    const directories = isHidden
      ? [{ totalBytes: -1, usableBytes: -1, isCordoned: false, replicas: [] }]
      : outcome?.directories?.flatMap((directory) => (directory.error === undefined ? [directory] : []));
    const abilities = { hasRemoteStorage: withRemoteStorage.has(`${id}`), writesTables: withTables.has(`${id}`) };
    return { id, rack, machine: machineNameOfEndpoints([broker]), ...abilities, directories };
  });
}

async function resourcesWith(
  admin: Admin,
  type: "broker" | "topic",
  names: readonly string[],
  key: string,
  isSet = (value: string | null | undefined): boolean => value === "true",
) {
  const resources = names.map((name) => ({ type, name }));
  const described = await admin.configs.describe(resources, { keys: [key] });
  return new Set(described.filter(({ configs }) => isSet(configs?.[0]?.value)).map(({ name }) => name));
}

export interface BalancerState extends BalancerSettings {
  /** The current batch; some of its moves may have ended. */
  readonly moves: readonly PartitionMove[];
}

/** The balancer appears disabled if only Apache Kafka's brokers respond, because they hide its settings. */
export async function describeBalancer(admin: Admin): Promise<BalancerState> {
  const settings = new Map<string, string>();
  const read = async (name: string) => {
    const [outcome] = await admin.configs.describe([{ type: "broker", name }]);
    const own = (outcome?.configs ?? []).filter((each) => each.name.startsWith("samsa.balancer."));
    for (const { name: key, value } of own) if (value !== null) settings.set(key, value);
    return own.length === 0 || settings.size > 0;
  };
  if (!(await read(""))) for (const { id } of (await admin.cluster.describe()).brokers) if (await read(`${id}`)) break;
  return { ...readBalancerSettings(settings), moves: parseBalancerMoveBatch(settings.get(balancerBatchKey)).moves };
}

/** Returns undefined if an operator has started the reassignment. */
export function findBalancerMove({ moves }: BalancerState, reassignment: Reassignment): PartitionMove | undefined {
  return moves.find(
    (move) =>
      formatPartitionName(move) === formatPartitionName(reassignment) &&
      isMoveInProgress(move, reassignment.replicas, reassignment.removing),
  );
}

/** Gives partitions that are being reassigned the replicas that they will have. */
export function withTargetReplicas(load: ClusterLoad, reassignments: readonly Reassignment[]): ClusterLoad {
  const byName = new Map(reassignments.map((each) => [formatPartitionName(each), each]));
  const partitions = load.partitions.map((each) => {
    const { replicas, removing } = byName.get(formatPartitionName(each)) ?? {
      ...each,
      removing: [] as readonly number[],
    };
    return { ...each, replicas: replicas.filter((id) => !removing.includes(id)) };
  });
  return { ...load, partitions };
}
