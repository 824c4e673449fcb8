/** Determines the changes of `samsa reassign` from its options: from a file, or from a generated plan. */
import type { Admin } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import { parseNumberList } from "../cluster-command/partition-names.ts";
import { chooseTopics } from "../cluster-command/topic-names.ts";
import { readReassignment, readTopics } from "./kafka-json.ts";
import type { BrokerWithRack, PartitionReplicas } from "./placement.ts";
import { planReassignment } from "./plan.ts";
import { partitionName } from "./sizes.ts";
import type { PartitionChange } from "./throttle.ts";

export interface TargetOptions {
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

export interface RequestedChanges {
  /** The current replicas of all selected partitions. */
  readonly before: readonly PartitionReplicas[];
  readonly changes: readonly PartitionChange[];
  /** The names of partitions that cannot be copied now because they have no leader. */
  readonly withoutLeader: ReadonlySet<string>;
}

/** Whether the options describe a new assignment. */
export function hasTargetAssignment(options: TargetOptions): boolean {
  const { reassignmentJsonFile, brokers, removeBroker, replicationFactor, balance } = options;
  return [reassignmentJsonFile, brokers, removeBroker, replicationFactor, balance].some((each) => each !== undefined);
}

/** Throws `StartError` if the request is impossible. */
export async function requestedChanges(admin: Admin, options: TargetOptions): Promise<RequestedChanges> {
  const [topics, { brokers }] = await Promise.all([admin.topics.list(), admin.cluster.describe()]);
  const all = topics.flatMap(partitionsOf);
  const withoutLeader = new Set(
    topics.flatMap(({ name: topic, partitions }) =>
      partitions.filter(({ leader }) => leader < 0).map(({ partition }) => partitionName({ topic, partition })),
    ),
  );
  if (options.reassignmentJsonFile !== undefined) {
    const plan = checkedFile(options.reassignmentJsonFile, all, brokers);
    const planned = new Set(plan.map(partitionName));
    return {
      before: all.filter((each) => planned.has(partitionName(each))),
      changes: changesOf(all, plan),
      withoutLeader,
    };
  }
  const chosen = chosenTopics(topics, options).flatMap(partitionsOf);
  const allowed = allowedBrokers(brokers, options);
  const { replicationFactor } = options;
  if (options.brokers === undefined) refuseAbsent(chosen, brokers, options.removeBroker ?? []);
  refuseImpossible(chosen, allowed, options);
  const loads = Map.groupBy(
    all.flatMap(({ replicas }) => replicas),
    (broker) => broker,
  );
  const plan = planReassignment(chosen, {
    // The plan prefers the first of equal brokers, so the broker with the fewest replicas comes first. Otherwise small
    // topics would all be placed on the same one.
    brokers: allowed.toSorted((a, b) => (loads.get(a.id)?.length ?? 0) - (loads.get(b.id)?.length ?? 0) || a.id - b.id),
    replicationFactor,
    isBalancing: options.balance === true || options.brokers !== undefined,
  });
  return { before: chosen, changes: changesOf(chosen, plan), withoutLeader };
}

export function partitionsOf({ name, partitions }: Topic): PartitionReplicas[] {
  return partitions.map(({ partition, replicas }) => ({ topic: name, partition, replicas }));
}

function changesOf(before: readonly PartitionReplicas[], plan: readonly PartitionReplicas[]): PartitionChange[] {
  const known = new Map(before.map((each) => [partitionName(each), each]));
  return plan
    .map((after) => ({ after, before: known.get(partitionName(after)) ?? after }))
    .filter((change) => change.before.replicas.join() !== change.after.replicas.join());
}

function checkedFile(
  file: string,
  all: readonly PartitionReplicas[],
  brokers: readonly { readonly id: number }[],
): readonly PartitionReplicas[] {
  const known = new Set(all.map(partitionName));
  const { partitions: plan } = readReassignment(file);
  for (const partition of plan) {
    if (!known.has(partitionName(partition)))
      throw new StartError(`${file}: partition ${partitionName(partition)} does not exist.`);
    checkBrokers(partition.replicas, brokers);
  }
  return plan;
}

/**
 * Returns the named topics. If none is named, returns all topics, or with a new replication factor only non-internal
 * ones, unless `internal` is set.
 */
function chosenTopics(topics: readonly Topic[], options: TargetOptions): Topic[] {
  const { topics: names, topicsToMoveJsonFile: file, internal, replicationFactor } = options;
  const named = [...(names === undefined ? [] : [names]), ...(file === undefined ? [] : readTopics(file))];
  if (named.length > 0) return chooseTopics(topics, named);
  return topics.filter(({ isInternal }) => !isInternal || internal === true || replicationFactor === undefined);
}

function allowedBrokers(brokers: readonly BrokerWithRack[], options: TargetOptions): BrokerWithRack[] {
  const { brokers: list, removeBroker = [], disableRackAware } = options;
  const ids = list === undefined ? brokers.map(({ id }) => id) : parseNumberList(list);
  if (ids === undefined) throw new StartError(`--brokers ${list}: expected ids such as 1,2`);
  checkBrokers(ids, brokers);
  return brokers
    .filter(({ id }) => ids.includes(id) && !removeBroker.includes(id))
    .map(({ id, rack }) => ({ id, rack: disableRackAware === true ? null : rack }));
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
  { replicationFactor }: TargetOptions,
): void {
  const available = allowed.length === 1 ? "1 broker is available" : `${allowed.length} brokers are available`;
  if (replicationFactor !== undefined) {
    if (replicationFactor < 1) throw new StartError("A partition needs at least one replica.");
    if (replicationFactor > allowed.length)
      throw new StartError(`Cannot assign ${replicationFactor} replicas: ${available}.`);
    return;
  }
  const largest = partitions.find(({ replicas }) => replicas.length > allowed.length);
  if (largest === undefined) return;
  const { topic, replicas } = largest;
  throw new StartError(
    `Topic ${topic} has ${replicas.length} replicas, but only ${available}: reduce them with --replication-factor ${allowed.length}.`,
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
  const exists = (id: number) => removed.includes(id) || brokers.some((broker) => broker.id === id);
  const absent = partitions.flatMap(({ replicas }) => replicas).find((id) => !exists(id));
  if (absent !== undefined)
    throw new StartError(
      `Broker ${absent} has replicas but is offline. Start it, or use --remove-broker ${absent} if it will not return.`,
    );
}
