/** Determines the changes of `samsa reassign` from its options: from a file, or from a generated plan. */

import type { Admin } from "@samsa/client";
import { type ClusterLoad, planBalance } from "@samsa/metadata/balancing";
import { isBrokerNamed, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { StartError } from "../calling/start-error.ts";
import { parseNumberList } from "../cluster-command/partition-names.ts";
import { selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { compareTopicPartitions } from "../terminal/by-partition.ts";
import {
  describeBalancer,
  describeClusterLoad,
  describeClusterLoadWithTraffic,
  withTargetReplicas,
} from "./describe-load.ts";
import { readReassignmentFile, readTopicsToMoveFile } from "./kafka-json.ts";
import type { BrokerWithRack, PartitionReplicas } from "./placement.ts";
import { nodesOf, planReassignmentOnCores } from "./plan-on-cores.ts";
import { formatPartitionName } from "./sizes.ts";
import type { PartitionReplicasChange } from "./throttle.ts";

export interface TargetAssignmentOptions {
  readonly topics?: string;
  readonly topicsToMoveJsonFile?: string;
  readonly reassignmentJsonFile?: string;
  readonly brokers?: string;
  readonly removeBroker?: readonly number[];
  readonly replicationFactor?: number;
  readonly balance?: true;
  readonly internal?: true;
  readonly disableRackAware?: true;
}

type Topic = Awaited<ReturnType<Admin["topics"]["list"]>>[number];

export interface RequestedReassignment {
  /** The current replicas of all selected partitions. */
  readonly before: readonly PartitionReplicas[];
  readonly changes: readonly PartitionReplicasChange[];
  /** The names of partitions that cannot be copied now because they have no leader. */
  readonly withoutLeader: ReadonlySet<string>;
  readonly load: ClusterLoad;
}

/** Whether the options describe a new assignment. */
export function hasTargetAssignment(options: TargetAssignmentOptions): boolean {
  const { reassignmentJsonFile, brokers, removeBroker, replicationFactor, balance } = options;
  return [reassignmentJsonFile, brokers, removeBroker, replicationFactor, balance].some((each) => each !== undefined);
}

/** Throws `StartError` if the request is impossible. */
export async function resolveRequestedReassignment(
  admin: Admin,
  options: TargetAssignmentOptions,
): Promise<RequestedReassignment> {
  const isBalancerPlan = hasOnlyBalance(options);
  const reassignments = await admin.partitions.reassignments();
  const [topics, measured] = await Promise.all([
    admin.topics.list(),
    isBalancerPlan ? describeClusterLoadWithTraffic(admin) : describeClusterLoad(admin),
  ]);
  const load = withTargetReplicas(measured, reassignments);
  const all = load.partitions.map(({ topic, partition, replicas }) => ({ topic, partition, replicas }));
  const withoutLeader = new Set(load.partitions.filter(({ hasLeader }) => !hasLeader).map(formatPartitionName));
  const { brokers: unfenced } = await admin.cluster.describe();
  const brokers = load.brokers.filter(({ id }) => unfenced.some((broker) => broker.id === id));
  if (options.reassignmentJsonFile !== undefined) {
    const plan = checkedFile(options.reassignmentJsonFile, all, brokers);
    const planned = new Set(plan.map(formatPartitionName));
    const before = all.filter((each) => planned.has(formatPartitionName(each)));
    return { before, changes: changesOf(measured.partitions, plan), withoutLeader, load };
  }
  const names = new Set(chosenTopics(topics, options).map(({ name }) => name));
  const chosen = all.filter(({ topic }) => names.has(topic));
  const allowed = allowedBrokers(brokers, options);
  if (options.brokers === undefined) refuseAbsent(chosen, brokers, options.removeBroker ?? []);
  const countOf = replicaCounts(topics, nodesOf(allowed), options);
  refuseImpossible(chosen, nodesOf(allowed), countOf, options);
  const plan = isBalancerPlan
    ? await balancerPlan(admin, load)
    : planReassignmentOnCores(chosen, {
        brokers: emptiestFirst(allowed, all),
        replicationFactor: countOf,
        isBalancing: options.balance === true || options.brokers !== undefined,
      });
  return { before: chosen, changes: changesOf(chosen, plan), withoutLeader, load };
}

function hasOnlyBalance({ balance, ...others }: TargetAssignmentOptions): boolean {
  return balance === true && !hasTargetAssignment(others) && !hasTopics(others) && others.disableRackAware !== true;
}

function hasTopics({ topics, topicsToMoveJsonFile }: TargetAssignmentOptions): boolean {
  return (topics ?? topicsToMoveJsonFile) !== undefined;
}

async function balancerPlan(admin: Admin, load: ClusterLoad): Promise<PartitionReplicas[]> {
  const { excludedTopics } = await describeBalancer(admin);
  const partitions = load.partitions.map((each) =>
    excludedTopics.includes(each.topic) ? { ...each, mobility: "fixed" as const } : each,
  );
  const { moves } = planBalance({ ...load, partitions }, { isExact: true });
  return moves
    .map(({ topic, partition, after }) => ({ topic, partition, replicas: after }))
    .sort(compareTopicPartitions);
}

/** The plan prefers the first of equal brokers. Without this order, small topics would all be placed on the same one. */
function emptiestFirst(brokers: readonly BrokerWithRack[], all: readonly PartitionReplicas[]): BrokerWithRack[] {
  const loads = Map.groupBy(
    all.flatMap(({ replicas }) => replicas),
    (broker) => broker,
  );
  return brokers.toSorted((a, b) => (loads.get(a.id)?.length ?? 0) - (loads.get(b.id)?.length ?? 0) || a.id - b.id);
}

/**
 * Returns the number of replicas for each partition. When brokers are emptied, the replication factor is an upper
 * limit, and internal topics keep as many replicas as they can unless they are included.
 */
function replicaCounts(topics: readonly Topic[], allowed: readonly BrokerWithRack[], options: TargetAssignmentOptions) {
  const { replicationFactor, removeBroker, internal } = options;
  const kept = new Set(topics.filter(({ isInternal }) => isInternal && internal !== true).map(({ name }) => name));
  return (partition: PartitionReplicas): number => {
    const { topic, replicas } = partition;
    if (replicationFactor === undefined) return replicas.length;
    if (removeBroker === undefined || hasTopics(options)) return replicationFactor;
    const most = kept.has(topic) ? Math.max(replicationFactor, possibleCount(partition, allowed)) : replicationFactor;
    return Math.min(replicas.length, most);
  };
}

function possibleCount({ replicas }: PartitionReplicas, allowed: readonly BrokerWithRack[]): number {
  return allowed.filter(({ id, isCordoned }) => isCordoned !== true || replicas.map(nodeOfBroker).includes(id)).length;
}

export function partitionReplicasOfTopic({ name, partitions }: Topic): PartitionReplicas[] {
  return partitions.map(({ partition, replicas }) => ({ topic: name, partition, replicas }));
}

function changesOf(
  before: readonly PartitionReplicas[],
  plan: readonly PartitionReplicas[],
): PartitionReplicasChange[] {
  const known = new Map(before.map((each) => [formatPartitionName(each), each]));
  return plan
    .map((after) => ({ after, before: known.get(formatPartitionName(after)) ?? after }))
    .filter((change) => change.before.replicas.join() !== change.after.replicas.join());
}

function checkedFile(
  file: string,
  all: readonly PartitionReplicas[],
  brokers: readonly { readonly id: number }[],
): readonly PartitionReplicas[] {
  const known = new Set(all.map(formatPartitionName));
  const { partitions: plan } = readReassignmentFile(file);
  for (const partition of plan) {
    if (!known.has(formatPartitionName(partition)))
      throw new StartError(`${file}: partition ${formatPartitionName(partition)} does not exist.`);
    checkBrokers(partition.replicas, brokers);
  }
  return plan;
}

/**
 * Returns the named topics. If none is named, returns all topics, or with a new replication factor only non-internal
 * ones, unless `internal` is set or a broker is emptied.
 */
function chosenTopics(topics: readonly Topic[], options: TargetAssignmentOptions): Topic[] {
  const { topics: names, topicsToMoveJsonFile: file, internal, replicationFactor, removeBroker } = options;
  const named = [...(names === undefined ? [] : [names]), ...(file === undefined ? [] : readTopicsToMoveFile(file))];
  if (named.length > 0) return selectRequestedTopics(topics, named);
  const hasInternal = internal === true || replicationFactor === undefined || removeBroker !== undefined;
  return topics.filter(({ isInternal }) => !isInternal || hasInternal);
}

/** Without racks, each machine counts as one. `--brokers` may name cordoned brokers. */
function allowedBrokers(brokers: ClusterLoad["brokers"], options: TargetAssignmentOptions): BrokerWithRack[] {
  const { brokers: list, removeBroker = [], disableRackAware } = options;
  const ids = list === undefined ? brokers.map(({ id }) => id) : parseNumberList(list);
  if (ids === undefined) throw new StartError(`--brokers ${list}: expected ids such as 1,2`);
  checkBrokers(ids, brokers);
  const hasRacks = disableRackAware !== true && brokers.every(({ rack }) => rack !== null);
  return brokers
    .filter(({ id }) => isBrokerNamed(id, ids) && !isBrokerNamed(id, removeBroker))
    .map(({ id, rack, machine, isCordoned }) => ({
      id,
      rack: hasRacks ? rack : machine,
      isCordoned: isCordoned && list === undefined,
    }));
}

function checkBrokers(ids: readonly number[], brokers: readonly { readonly id: number }[]): void {
  const missing = ids.find((id) => !brokers.some((broker) => broker.id === id));
  if (missing === undefined) return;
  const existing = brokers.map(({ id }) => id).join(", ");
  throw new StartError(`Broker ${missing} is not online; the online brokers are: ${existing}.`);
}

function refuseImpossible(
  partitions: readonly PartitionReplicas[],
  allowed: readonly BrokerWithRack[],
  countOf: (partition: PartitionReplicas) => number,
  { replicationFactor }: TargetAssignmentOptions,
): void {
  if (replicationFactor !== undefined && replicationFactor < 1)
    throw new StartError("--replication-factor must be at least 1.");
  const impossible = partitions.find((partition) => countOf(partition) > possibleCount(partition, allowed));
  const count = impossible === undefined ? allowed.length : possibleCount(impossible, allowed);
  const cordoned = count < allowed.length ? " and not cordoned" : "";
  const available = `${count === 1 ? "1 broker is" : `${count} brokers are`} available${cordoned}`;
  if (replicationFactor !== undefined && replicationFactor > count)
    throw new StartError(`Cannot assign ${replicationFactor} replicas: ${available}.`);
  if (impossible === undefined) return;
  const { topic, replicas } = impossible;
  throw new StartError(
    `Topic ${topic} has ${replicas.length} replicas, but only ${available}: reduce them with --replication-factor ${count}.`,
  );
}

/**
 * Refuses to plan while a broker with replicas is down, because its replicas would be moved away although it may come
 * back.
 */
function refuseAbsent(
  partitions: readonly PartitionReplicas[],
  brokers: readonly { readonly id: number }[],
  removed: readonly number[],
): void {
  const exists = (id: number) => isBrokerNamed(id, removed) || brokers.some((broker) => broker.id === id);
  const absent = partitions.flatMap(({ replicas }) => replicas).find((id) => !exists(id));
  if (absent !== undefined)
    throw new StartError(
      `Broker ${absent} has replicas but is offline. Start it, or use --remove-broker ${absent} if it will not return.`,
    );
}
