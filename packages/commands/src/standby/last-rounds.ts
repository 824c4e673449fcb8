/** The checks of a planned promotion: two complete rounds, between which the source must not change. */
import { sleep } from "@samsa/env";
import { formatTruncatedList } from "../backup/restore-plan.ts";
import { StartError } from "../calling/start-error.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { GroupOffsets } from "./copying/copy-groups.ts";
import { Follower, type Round, takenNamesProblem } from "./follower.ts";
import type { Link } from "./link.ts";
import { matchesAny, monitoringTopics } from "./selection.ts";

/** The source must not change for this long. */
const quietMs = 2000;
const retryMs = 500;

export async function lastRounds(terminal: Terminal, link: Link): Promise<Round> {
  const follower = new Follower(link);
  const first = await completeRound(terminal, link, follower);
  const [problem] = await follower.copySettings();
  if (problem !== undefined) throw new StartError(problem);
  await sleep(link.clock, quietMs);
  const second = await completeRound(terminal, link, follower);
  const ends = new Map(first.partitions.map(({ name, source }) => [name, source.end]));
  const written = second.partitions
    .filter(({ name, end, topic }) => end !== ends.get(name) && !monitoringTopics.test(topic.name))
    .map(({ name }) => name);
  if (written.length > 0)
    throw new StartError(
      `Stop the producers that still write to the source: ${formatTruncatedList(written)}. --exclude leaves topics out.`,
    );
  // Consumers that assign their partitions themselves are not members.
  const offsets = new Map(first.groups.map(({ groupId, offsets }) => [groupId, JSON.stringify(offsets)]));
  const moved = applicationGroups(second).filter(
    (group) => offsets.get(group.groupId) !== JSON.stringify(group.offsets),
  );
  if (moved.length > 0)
    throw new StartError(
      `Stop the groups that still commit offsets in the source: ${formatTruncatedList(moved.map(({ groupId }) => groupId))}.`,
    );
  return second;
}

/** A round would copy the topics of a mistaken cluster, and skip the standby's. */
export async function refuseOtherSource({ source, standby, options }: Link): Promise<void> {
  const { clusterId } = await source.cluster.uncachedMetadata([], source.deadline());
  const names = [...(await standby.exportMetadata("any")).standbyTopics]
    .filter(([, topic]) => topic.source?.startsWith(`${clusterId}/`) === false)
    .map(([name]) => name)
    .filter((name) => matchesAny(options.topics ?? [".*"], name) && !matchesAny(options.exclude, name));
  if (names.length > 0)
    throw new StartError(
      `These topics are not copies of the cluster at --from: ${formatTruncatedList(names)}. Correct it, or choose other topics with --topics.`,
    );
}

/** Repeats rounds while they make progress. Rejects if something stands in the way of a promotion without loss. */
async function completeRound(terminal: Terminal, link: Link, follower: Follower): Promise<Round> {
  for (let deadline = link.source.deadline(); ;) {
    const round = await follower.round();
    const reading = applicationGroups(round)
      .filter(({ hasMembers }) => hasMembers)
      .map(({ groupId }) => groupId);
    const obstacles = [
      ...takenNamesProblem(round.topics),
      ...Array.from(
        round.topics.stopped.values(),
        ({ stopped }) => `${stopped} Delete its copy, or choose other topics with --topics.`,
      ),
      ...(reading.length > 0
        ? [`Stop the groups that have members in the source: ${formatTruncatedList(reading)}.`]
        : []),
      ...(round.activeGroups.length > 0
        ? [`Stop the groups that have members in the standby: ${formatTruncatedList(round.activeGroups)}.`]
        : []),
    ];
    if (obstacles.length > 0) throw new StartError(obstacles.join("\n"));
    if (round.isComplete) return round;
    if (round.bytes > 0 && round.problems.length === 0) {
      deadline = link.source.deadline();
      terminal.writeMessage(`Copying. Records left: ${round.recordsBehind}.`);
    } else if (deadline.isOver) throw new StartError(round.problems[0] ?? "The source returns no records.");
    else await sleep(link.clock, retryMs);
  }
}

function applicationGroups({ groups }: Round): GroupOffsets[] {
  return groups.filter(({ offsets }) => offsets.some(({ topic }) => !monitoringTopics.test(topic)));
}
