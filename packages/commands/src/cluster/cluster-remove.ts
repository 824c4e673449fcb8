/**
 * `samsa cluster remove` and `unregister`. A removal cordons the node, moves its replicas away, removes its vote, and
 * unregisters its brokers. The id of a further broker removes that broker alone.
 *
 * Invariants: all checks come before the first change; each step is derived from the cluster's state, so the same
 * command continues after an interruption; the registration is removed last.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "@samsa/client";
import { type BlockedMove, type ClusterLoad, planBalance } from "@samsa/metadata/balancing";
import { coreOfBroker, describeBroker, isBrokerNamed, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { StartError } from "../calling/start-error.ts";
import { type DryRunOptions, printDryRun } from "../cluster-command/dry-run.ts";
import { setBrokerCordoned } from "../reassignment/cordon.ts";
import { describeClusterLoad, type Reassignment, withTargetReplicas } from "../reassignment/describe-load.ts";
import { showReassignmentChanges } from "../reassignment/show-changes.ts";
import { formatPartitionName } from "../reassignment/sizes.ts";
import { type PartitionReplicasChange, removeThrottles, setReplicationThrottles } from "../reassignment/throttle.ts";
import { watchReassignment } from "../reassignment/watch-reassignment.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult, resultOrKafkaError } from "../terminal/output.ts";
import { readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { checkVoterRemoval } from "./voter-removal.ts";

export interface RemoveNodeOptions extends DryRunOptions {
  readonly replicationFactor?: number;
  readonly throttle?: number;
  readonly force?: true;
  readonly yes?: true;
}

interface Removal {
  readonly terminal: Terminal;
  readonly admin: Admin;
  readonly id: number;
  readonly options: RemoveNodeOptions;
}

/** The most partitions that one request may reassign. */
const changesPerRequestMax = 5000;
/** The time for the brokers to learn of completed reassignments. */
const metadataDelayMs = 500;

export async function removeNode(removal: Removal): Promise<void> {
  const { terminal, admin, id, options } = removal;
  const [load, { voters }] = await Promise.all([describeClusterLoad(admin), admin.cluster.quorum()]);
  const brokers = load.brokers.filter((each) => isBrokerNamed(each.id, [id]));
  const isOnline = brokers.some((each) => each.id === id && each.isOnline);
  const voter = voters.find((each) => each.id === id);
  if (brokers.length === 0 && voter === undefined && !load.partitions.some(({ replicas }) => hasAny(replicas, id)))
    throw new StartError(
      `Node ${id} is not in the cluster: it is not a registered broker or a voter, and has no replicas.`,
    );
  const losesVote = voter !== undefined && (await checkVote(removal, voters.length));
  const changes = await planDrain(removal);
  if (changes.length > 0 && options.json !== true) await showReassignmentChanges(terminal, admin, changes);
  if (options.dryRun)
    return printDryRun(terminal, options, { id }, [`remove node ${id}${losesVote ? " and its vote" : ""}`]);
  if (terminal.isTyped && options.yes !== true && !(await promptForConfirmation(terminal, `Remove node ${id}?`)))
    return terminal.writeMessage("Nothing was changed.");
  // Further brokers inherit the setting.
  if (isOnline) await setBrokerCordoned(admin, id, true);
  if (!(await drain(removal)))
    return terminal.writeError(
      `Node ${id} is not removed yet. Its replicas are still being copied; run the same command again to finish.`,
    );
  if (losesVote) await removeVote(removal);
  if (brokers.length > 0) {
    // Settings outlast the registration, and would cordon a later node with this id.
    if (isOnline) await resultOrKafkaError(setBrokerCordoned(admin, id, false));
    for (const broker of brokers.toSorted((a, b) => b.id - a.id)) await admin.cluster.unregister(broker.id);
    // A topic may have been created since the last plan.
    if (options.force !== true && (await planDrain(removal)).length > 0)
      throw new StartError(`Node ${id} has got new replicas during its removal. Run the same command again.`);
  }
  printResult(terminal, options, { id }, () => `${describeRemoval(id, isOnline)}\n`);
  if (options.force === true) await reportRemainingReplicas(removal);
  if (losesVote && voters.length === 3)
    terminal.writeMessage(
      "Two voters remain, and the quorum needs both. Add one with samsa start --join --controller.",
    );
}

/** Whether one of the brokers is removed with this id. */
function hasAny(brokerIds: readonly number[], id: number): boolean {
  return brokerIds.some((each) => isBrokerNamed(each, [id]));
}

function describeRemoval(id: number, isOnline: boolean): string {
  const core = coreOfBroker(id);
  if (core > 1) return `Broker ${id} is removed. Restart node ${nodeOfBroker(id)} with fewer than ${core} cores.`;
  return `Node ${id} is removed.${isOnline ? " Stop it: at its next start it would join again as an empty broker." : ""}`;
}

/** `--force` leaves the replicas that it can neither copy nor drop, and the node's disk may have their only records. */
async function reportRemainingReplicas({ terminal, admin, id }: Removal): Promise<void> {
  const topics = (await admin.topics.list())
    .filter(({ partitions }) => partitions.some(({ replicas }) => hasAny(replicas, id)))
    .map(({ name }) => name);
  if (topics.length > 0)
    terminal.writeMessage(
      `Node ${id} still has replicas of ${topics.join(", ")}, which were not copied. Keep its data: their partitions may have no leader until it starts again.`,
    );
}

/** Returns whether the vote can be removed. */
async function checkVote({ admin, id, options }: Removal, voterCount: number): Promise<boolean> {
  const { features } = await admin.cluster.features();
  const isDynamic = (features.find(({ name }) => name === "kraft.version")?.level ?? 0) > 0;
  if (options.force === true && voterCount > 1) return isDynamic;
  await checkVoterRemoval(admin, id);
  if (isDynamic) return true;
  throw new StartError(
    `Node ${id} is a voter of a static quorum (controller.quorum.voters). samsa features upgrade kraft.version=1 makes the quorum dynamic; --force removes only the broker.`,
  );
}

async function removeVote({ admin, id, options }: Removal): Promise<void> {
  // A voter may have failed during the copies.
  if (options.force !== true) await checkVoterRemoval(admin, id);
  const find = async () => (await admin.cluster.quorum()).voters.find((voter) => voter.id === id);
  const voter = await find();
  if (voter === undefined) return;
  // A leader that removes itself may not respond, and the retry then fails.
  const error = await resultOrKafkaError(admin.cluster.removeVoter({ id, directoryId: voter.directoryId }));
  if (error !== undefined && (await find()) !== undefined) throw error;
}

/** Repeats until no replica is left, because topics may be created meanwhile. Resolves with false after Ctrl-C. */
async function drain(removal: Removal): Promise<boolean> {
  const { terminal, admin, id, options } = removal;
  // An interrupted run may have left its throttles, which only apply if this one requests them again.
  const isResumed = (await admin.partitions.reassignments()).some(({ removing }) => hasAny(removing, id));
  for (;;) {
    const changes = (await planDrain(removal)).slice(0, changesPerRequestMax);
    if (changes.length === 0) return true;
    const { throttle } = options;
    const isOnlyReassignment = async () =>
      (await admin.partitions.reassignments()).every(({ removing }) => hasAny(removing, id));
    if (isResumed && throttle === undefined && (await isOnlyReassignment())) await removeThrottles(terminal, admin);
    const withoutThrottle =
      throttle === undefined ? [] : await setReplicationThrottles(terminal, admin, changes, throttle);
    const outcomes = await admin.partitions.reassign(changes.map(({ after }) => after));
    const refused = outcomes.find(({ error }) => error !== undefined && error.code !== "UNKNOWN_TOPIC_OR_PARTITION");
    const isShown = terminal.isOutputTty && options.json !== true;
    if (refused === undefined && !(await watchReassignment(terminal, admin, { changes, isShown, endsIfOffline: true })))
      return false;
    if (throttle !== undefined) await removeThrottles(terminal, admin, withoutThrottle);
    if (refused !== undefined) throw refused.error;
    await sleep(metadataDelayMs);
  }
}

/** Includes the reassignments that already move replicas away from the node. Rejects with `StartError`. */
async function planDrain({ admin, id, options }: Removal): Promise<PartitionReplicasChange[]> {
  // In this order: the replicas of a reassignment that ends in between are then known all the same.
  const reassignments = await admin.partitions.reassignments();
  const current = await describeClusterLoad(admin);
  const isOnline = (broker: number) => current.brokers.some((each) => each.id === broker && each.isOnline);
  // A reassignment to an offline broker is planned again from its original replicas.
  const reverted = (each: Reassignment) => (each.adding.every(isOnline) ? each : { ...each, removing: each.adding });
  const load = withoutSurplusReplicas(withTargetReplicas(current, reassignments.map(reverted)), id, options);
  const brokers = options.force === true ? load.brokers.map((each) => ({ ...each, space: undefined })) : load.brokers;
  const known = new Set([...brokers.map((each) => each.id), ...load.partitions.flatMap(({ replicas }) => replicas)]);
  const lostBrokers = [...known].filter((each) => isBrokerNamed(each, [id]));
  const { moves, blocked } = planBalance({ ...load, brokers }, { lostBrokers, isHealingOnly: true });
  const [first] = blocked;
  if (first !== undefined && options.force !== true) throw new StartError(refusalOf(first, load));
  const targets = new Map(load.partitions.map((each) => [formatPartitionName(each), each.replicas]));
  for (const move of moves) targets.set(formatPartitionName(move), move.after);
  const inProgress = new Map(reassignments.map((each) => [formatPartitionName(each), each]));
  return current.partitions.flatMap(({ topic, partition, hasLeader, ...described }) => {
    const name = formatPartitionName({ topic, partition });
    const { replicas, adding } = inProgress.get(name) ?? { ...described, adding: [] as readonly number[] };
    if (!hasAny(replicas, id)) return [];
    if (!hasLeader && options.force === true) return [];
    if (!hasLeader)
      throw new StartError(refusalOf({ topic, partition, broker: id, bytes: 0, missing: "leader" }, load));
    const after = (targets.get(name) ?? []).filter((each) => !isBrokerNamed(each, [id]));
    if (after.length === 0) return [];
    const before = replicas.filter((each) => !adding.includes(each));
    return [{ before: { topic, partition, replicas: before }, after: { topic, partition, replicas: after } }];
  });
}

/** Drops the node's replica of partitions that keep at least `replicationFactor` others. */
function withoutSurplusReplicas(load: ClusterLoad, id: number, { replicationFactor }: RemoveNodeOptions): ClusterLoad {
  if (replicationFactor === undefined) return load;
  if (replicationFactor < 1) throw new StartError("--replication-factor must be at least 1.");
  const partitions = load.partitions.map((each) =>
    each.replicas.length > replicationFactor
      ? { ...each, replicas: each.replicas.filter((other) => !isBrokerNamed(other, [id])) }
      : each,
  );
  return { ...load, partitions };
}

function refusalOf(move: BlockedMove, { partitions }: ClusterLoad): string {
  const name = formatPartitionName(move);
  if (move.missing === "leader")
    return `${name} has no leader, so it cannot be copied from ${describeBroker(move.broker)}. Start its brokers or delete the topic; --force leaves it without a leader.`;
  if (move.missing === "space")
    return `No other broker has room for ${name} (${readableSize(move.bytes)}). Add a node or free some space; --force ignores the free space.`;
  const left = (partitions.find((each) => formatPartitionName(each) === name)?.replicas.length ?? 0) - 1;
  const fewer = left > 0 ? `, or accept fewer replicas with --replication-factor ${left}` : "";
  return `No other broker can take the replica of ${name}: each has one already, is offline or cordoned, or lacks remote storage. Add a node first${fewer}.`;
}

/** Refuses a broker that has the only in-sync replica of a partition. */
export async function unregisterBroker({ terminal, admin, id, options }: Removal): Promise<void> {
  const own = (await admin.topics.list()).flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ replicas }) => replicas.includes(id)).map((each) => ({ topic, ...each })),
  );
  const alone = own.find(({ leader, inSyncReplicas }) => leader === id && inSyncReplicas.length === 1);
  if (alone !== undefined && options.force !== true)
    throw new StartError(
      `${formatPartitionName(alone)} would have no leader, because only broker ${id} is in sync. samsa cluster remove ${id} copies the replicas first; --force overrides.`,
    );
  if (options.dryRun) {
    if (!(await admin.cluster.describe({ includeFenced: true })).brokers.some((each) => each.id === id))
      throw new StartError(`Broker ${id} is not registered.`);
    return printDryRun(terminal, options, { id }, [`unregister broker ${id}`]);
  }
  await admin.cluster.unregister(id);
  printResult(terminal, options, { id }, () => `Broker ${id} is no longer registered.\n`);
  if (own.length > 0 && !terminal.isForKafkaScripts)
    terminal.writeMessage(`Partitions still have replicas on it; samsa cluster remove ${id} replaces them.`);
}
