/** `samsa groups describe`: shows the partitions, the members or the state of groups. */
import { type Admin, KafkaError, type TopicPartition } from "@samsa/client";
import { explainGroupWaits, explainOffsetGaps, findOffsetGaps, type OffsetGap } from "@samsa/client/internals";
import { formatAssignment } from "../cluster-command/partition-names.ts";
import { formatGroupMembers, formatGroupOffsets, formatGroupState } from "../kafka-output/groups.ts";
import { compareTopicPartitions } from "../terminal/by-partition.ts";
import { type OutputOptions, printErrors, printResult, resultOrKafkaError } from "../terminal/output.ts";
import { readableDuration } from "../terminal/readable.ts";
import { formatTable, unknownCellText } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { printGroupWaits } from "./group-waits.ts";

export interface DescribeGroupOptions extends OutputOptions {
  readonly offsets?: true;
  readonly members?: true;
  readonly state?: string | true;
  readonly verbose?: true;
}

type Described = Awaited<ReturnType<Admin["groups"]["describe"]>>[number];
type Group = Exclude<Described, { readonly error: KafkaError }>;

interface Position extends TopicPartition {
  readonly group: string;
  /** Null if no offset is committed. */
  readonly offset: number | null;
  readonly leaderEpoch: number;
  /** Null if the partition's leader does not report it; `error` is the reason. */
  readonly endOffset: number | null;
  readonly lag: number | null;
  /** The age of the first record that has not been read. */
  readonly waitingMs: number | null;
  /** What the lag does not show; undefined if there is nothing. */
  readonly gap?: Pick<OffsetGap, "kind" | "records">;
  readonly memberId: string | null;
  readonly host: string | null;
  readonly clientId: string | null;
  readonly error?: KafkaError | undefined;
}

const dash = (value: string | number | null) => value ?? "-";
/** If there is no lag, no time is shown. */
export const formatLagTime = (ms: number | null) => (ms === null || ms === 0 ? "-" : readableDuration(ms));
/** Returns `unknownCellText` instead of the text if its request has failed. */
export const cellTextOrUnknown = ({ error }: { readonly error?: KafkaError | undefined }, text: string | number) =>
  error === undefined ? text : unknownCellText;

export function printOffsetGaps(terminal: Terminal, groupId: string, gaps: readonly OffsetGap[]): void {
  for (const sentence of explainOffsetGaps(gaps)) terminal.writeMessage(`Group ${groupId}: ${sentence}.`);
}

export async function describeGroups(
  terminal: Terminal,
  admin: Admin,
  groupIds: readonly string[],
  options: DescribeGroupOptions,
): Promise<void> {
  const described = await admin.groups.describe(groupIds);
  const groups = described.filter((group): group is Group => group.error === undefined);
  const failed = described.flatMap(({ groupId, error }) => (error === undefined ? [] : [{ group: groupId, error }]));
  await printGroupWaits(terminal, groups, (group) => explainGroupWaits(admin, group));
  if (options.members === true) return showMembers(terminal, groups, failed, options);
  if (options.state !== undefined) return showStates(terminal, groups, failed, options);
  const positions: Position[] = [];
  for (const { group, found } of await Promise.all(
    groups.map(async (group) => ({ group: group.groupId, found: await resultOrKafkaError(positionsOf(admin, group)) })),
  )) {
    if (KafkaError.is(found)) failed.push({ group, error: found });
    else {
      positions.push(...found);
      const gaps = found.flatMap(({ topic, partition, gap }) =>
        gap === undefined ? [] : { topic, partition, ...gap },
      );
      if (options.json !== true) printOffsetGaps(terminal, group, gaps);
    }
  }
  printErrors(terminal, [...positions, ...failed]);
  for (const { groupId, state, members } of groups)
    if (!positions.some(({ group }) => group === groupId) && !failed.some(({ group }) => group === groupId))
      terminal.writeMessage(
        `Group ${groupId} (${state}, ${members.length === 1 ? "1 member" : `${members.length} members`}) has no committed offsets and no assigned partitions.` +
          (members.length > 0 ? " --members lists its members." : ""),
      );
  const epoch = { "LEADER-EPOCH": ({ leaderEpoch }: Position) => (leaderEpoch < 0 ? "-" : leaderEpoch) };
  printResult(
    terminal,
    options,
    [...positions, ...failed],
    () =>
      formatTable(positions, {
        GROUP: ({ group }) => group,
        TOPIC: ({ topic }) => topic,
        PARTITION: ({ partition }) => partition,
        ...(options.verbose === true ? epoch : {}),
        "CURRENT-OFFSET": ({ offset }) => dash(offset),
        "LOG-END-OFFSET": ({ endOffset }) => endOffset ?? unknownCellText,
        LAG: (position) => (position.endOffset === null ? unknownCellText : dash(position.lag)),
        WAITING: (position) => cellTextOrUnknown(position, formatLagTime(position.waitingMs)),
        "CONSUMER-ID": ({ memberId }) => dash(memberId),
        HOST: ({ host }) => dash(host),
        "CLIENT-ID": ({ clientId }) => dash(clientId),
      }),
    () =>
      groups
        .map((group) =>
          formatGroupOffsets(
            group,
            positions.filter((position) => position.group === group.groupId),
            options,
          ),
        )
        .join(""),
  );
}

const isSame = (a: TopicPartition) => (b: TopicPartition) => a.topic === b.topic && a.partition === b.partition;

type Progress = Pick<
  Position,
  "topic" | "partition" | "offset" | "leaderEpoch" | "endOffset" | "lag" | "waitingMs" | "error"
>;

/** Returns the committed offsets, with the age of the next record for each. */
async function committed(admin: Admin, groupId: string): Promise<Progress[]> {
  const offsets = await admin.groups.offsets(groupId);
  const waiting = await admin.groups.waitingMs(offsets.filter(({ lag = 0 }) => lag > 0));
  return offsets.map(({ topic, partition, offset, leaderEpoch, endOffset = null, lag = null, error }) => {
    const position = { topic, partition, offset, leaderEpoch, endOffset, lag };
    const wait = waiting.find(isSame(position));
    const reason = error ?? wait?.error;
    return reason === undefined
      ? { ...position, waitingMs: wait?.waitingMs ?? 0 }
      : { ...position, waitingMs: null, error: reason };
  });
}

/** Returns the partitions with committed offsets, and the assigned ones without. */
async function positionsOf(admin: Admin, { groupId, members }: Group): Promise<Position[]> {
  const owners = members.flatMap((member) => member.partitions.map((partition) => ({ ...partition, member })));
  // In parallel, so that an unresponsive leader causes only one timeout.
  const [offsets, ends] = await Promise.all([
    committed(admin, groupId),
    admin.records.offsets(
      owners.map(({ topic, partition }) => ({ topic, partition })),
      "latest",
    ),
  ]);
  const unread = ends
    .filter((end) => !offsets.some(isSame(end)))
    .map(({ topic, partition, offset: endOffset = null, error }): Progress => {
      const none = { topic, partition, offset: null, leaderEpoch: -1, endOffset, lag: null, waitingMs: null };
      return error === undefined ? none : { ...none, error };
    });
  const assigned = unread.filter(({ error }) => error === undefined);
  const [gaps = []] = await findOffsetGaps(admin, [{ offsets, assigned }]);
  return [...offsets, ...unread].toSorted(compareTopicPartitions).map((position) => {
    const member = owners.find(isSame(position))?.member;
    const reader = {
      memberId: member?.memberId ?? null,
      host: member?.host ?? null,
      clientId: member?.clientId ?? null,
    };
    const gap = gaps.find(isSame(position));
    return { group: groupId, ...position, ...(gap && { gap: { kind: gap.kind, records: gap.records } }), ...reader };
  });
}

/** A group that could not be described, for the JSON output. */
interface FailedGroup {
  readonly group: string;
  readonly error: KafkaError;
}

function showMembers(
  terminal: Terminal,
  groups: readonly Group[],
  failed: readonly FailedGroup[],
  options: DescribeGroupOptions,
): void {
  printErrors(terminal, failed);
  const members = groups.flatMap(({ groupId: group, members: all }) => all.map((member) => ({ group, ...member })));
  type Member = (typeof members)[number];
  const assignments = {
    "CURRENT-EPOCH": ({ epoch }: Member) => (epoch < 0 ? "-" : epoch),
    "CURRENT-ASSIGNMENT": ({ partitions }: Member) => formatAssignment(partitions),
    "TARGET-ASSIGNMENT": ({ targetPartitions }: Member) => formatAssignment(targetPartitions),
  };
  const hasTasks = groups.some(({ type }) => type === "streams");
  const tasks = {
    "ACTIVE-TASKS": (member: Member) => tasksOf(member, "active"),
    "STANDBY-TASKS": (member: Member) => tasksOf(member, "standby"),
  };
  printResult(
    terminal,
    options,
    [...members, ...failed],
    () =>
      formatTable(members, {
        GROUP: ({ group }) => group,
        "CONSUMER-ID": ({ memberId }) => memberId,
        HOST: ({ host }) => host,
        "CLIENT-ID": ({ clientId }) => clientId,
        "#PARTITIONS": ({ partitions }) => partitions.length,
        ...(hasTasks ? tasks : {}),
        ...(options.verbose === true ? assignments : {}),
      }),
    () => groups.map((group) => formatGroupMembers(group, group.members)).join(""),
  );
}

/** Formats tasks as `0:1,2;1:0`, by subtopology. */
function tasksOf({ tasks }: Group["members"][number], role: "active" | "standby"): string {
  const own = tasks.filter((task) => task.role === role);
  return formatAssignment(own.map(({ subtopologyId: topic, partition }) => ({ topic, partition })));
}

function showStates(
  terminal: Terminal,
  groups: readonly Group[],
  failed: readonly FailedGroup[],
  options: DescribeGroupOptions,
): void {
  printErrors(terminal, failed);
  const epochs = {
    "GROUP-EPOCH": ({ epoch }: Group) => (epoch < 0 ? "-" : epoch),
    "TARGET-ASSIGNMENT-EPOCH": ({ targetEpoch }: Group) => (targetEpoch < 0 ? "-" : targetEpoch),
  };
  printResult(
    terminal,
    options,
    [...groups, ...failed],
    () =>
      formatTable(groups, {
        GROUP: ({ groupId }) => groupId,
        "COORDINATOR (ID)": ({ coordinator: { host, port, id } }) => `${host}:${port} (${id})`,
        "ASSIGNMENT-STRATEGY": ({ assignor }) => (assignor === "" ? "-" : assignor),
        STATE: ({ state }) => state,
        ...(options.verbose === true ? epochs : {}),
        "#MEMBERS": ({ members }) => members.length,
      }),
    () => groups.map(formatGroupState).join(""),
  );
}
