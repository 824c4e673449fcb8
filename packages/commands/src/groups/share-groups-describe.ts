/** `samsa share-groups`: shows the lag of all share groups, or the partitions, members or state of some. */
import type { Admin, KafkaError, TopicPartition } from "@samsa/client";
import { explainMissingTopics } from "@samsa/client/internals";
import { formatAssignment } from "../cluster-command/partition-names.ts";
import {
  type OutputOptions,
  type PartialResultError,
  printErrors,
  printResult,
  resultOrKafkaError,
  successfulOutcomes,
} from "../terminal/output.ts";
import { formatTable, unknownCellText } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { printGroupWaits } from "./group-waits.ts";

export interface DescribeShareGroupOptions extends OutputOptions {
  readonly offsets?: true;
  readonly members?: true;
  readonly state?: string | true;
  readonly verbose?: true;
}

interface Position extends TopicPartition {
  readonly group: string;
  /** Null if the group has not read the partition yet. */
  readonly startOffset: number | null;
  readonly leaderEpoch: number;
  readonly lag: number | null;
  readonly error?: KafkaError | undefined;
}

type Described = Awaited<ReturnType<Admin["shareGroups"]["describe"]>>;

const dash = (value: number | null) => (value === null || value < 0 ? "-" : value);

/** One line per group, with its total lag. */
export async function showShareGroupsOverview(terminal: Terminal, admin: Admin, options: OutputOptions): Promise<void> {
  const missing: PartialResultError[] = [];
  const groups = await admin.shareGroups.list({ onMissing: (error) => void missing.push({ error }) });
  const rows = await Promise.all(
    groups.map(async (group) => ({ ...group, ...(await fetchShareGroupLag(admin, group.groupId)) })),
  );
  printErrors(terminal, [...missing, ...rows]);
  printResult(terminal, options, [...rows, ...missing], () =>
    formatTable(rows, {
      GROUP: ({ groupId }) => groupId,
      STATE: ({ state }) => state,
      LAG: ({ lag }) => lag ?? unknownCellText,
    }),
  );
}

/**
 * Returns the number of records that the group has not completed; null if it is not known, with the reason in `error`.
 */
export async function fetchShareGroupLag(
  admin: Admin,
  groupId: string,
): Promise<{ readonly lag: number | null; readonly error?: KafkaError | undefined }> {
  const positions = await resultOrKafkaError(admin.shareGroups.offsets(groupId));
  if (!Array.isArray(positions)) return { lag: null, error: positions };
  const error = positions.find((position) => position.error)?.error;
  if (error !== undefined) return { lag: null, error };
  return { lag: positions.reduce((sum, { lag }) => sum + (lag ?? 0), 0) };
}

export async function describeShareGroups(
  terminal: Terminal,
  admin: Admin,
  groupIds: readonly string[],
  options: DescribeShareGroupOptions,
): Promise<void> {
  const describe = async (): Promise<Described> => {
    const outcomes = await admin.shareGroups.describe(groupIds);
    const groups = outcomes.filter((group) => group.error === undefined);
    await printGroupWaits(terminal, groups, ({ members }) => explainMissingTopics(admin, members));
    return outcomes;
  };
  if (options.members === true) return showMembers(terminal, await describe(), options);
  if (options.state !== undefined) return showStates(terminal, await describe(), options);
  const finding = groupIds.map(async (group) => {
    const offsets = await resultOrKafkaError(admin.shareGroups.offsets(group));
    return Array.isArray(offsets) ? offsets.map((offset) => ({ group, ...offset })) : [{ group, error: offsets }];
  });
  // In parallel, so that an unresponsive coordinator causes only one timeout.
  const [found] = await Promise.all([Promise.all(finding), resultOrKafkaError(describe())]);
  const all = found.flat();
  printErrors(terminal, all);
  const positions = all.flatMap((each): Position[] =>
    "topic" in each ? [{ startOffset: null, leaderEpoch: -1, lag: null, ...each } as Position] : [],
  );
  printResult(terminal, options, all, () =>
    formatTable(positions, {
      GROUP: ({ group }) => group,
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      ...(options.verbose === true ? { "LEADER-EPOCH": (each: Position) => dash(each.leaderEpoch) } : {}),
      "START-OFFSET": ({ startOffset, error }) => (error === undefined ? dash(startOffset) : unknownCellText),
      LAG: ({ lag, error }) => (error === undefined ? dash(lag) : unknownCellText),
    }),
  );
}

function showMembers(terminal: Terminal, outcomes: Described, options: DescribeShareGroupOptions): void {
  const members = successfulOutcomes(terminal, outcomes).flatMap(({ groupId: group, members: all }) =>
    all.map((member) => ({ group, ...member })),
  );
  type Member = (typeof members)[number];
  const failed = outcomes.flatMap(({ groupId: group, error }) => (error === undefined ? [] : [{ group, error }]));
  printResult(terminal, options, [...members, ...failed], () =>
    formatTable(members, {
      GROUP: ({ group }) => group,
      "CONSUMER-ID": ({ memberId }) => memberId,
      HOST: ({ host }) => host,
      "CLIENT-ID": ({ clientId }) => clientId,
      "#PARTITIONS": ({ partitions }) => partitions.length,
      ...(options.verbose === true ? { "MEMBER-EPOCH": ({ epoch }: Member) => epoch } : {}),
      ASSIGNMENT: ({ partitions }) => formatAssignment(partitions),
    }),
  );
}

function showStates(terminal: Terminal, outcomes: Described, options: DescribeShareGroupOptions): void {
  const groups = successfulOutcomes(terminal, outcomes);
  type Group = (typeof groups)[number];
  const epochs = {
    "GROUP-EPOCH": ({ epoch }: Group) => epoch,
    "ASSIGNMENT-EPOCH": ({ targetEpoch }: Group) => targetEpoch,
  };
  printResult(terminal, options, outcomes, () =>
    formatTable(groups, {
      GROUP: ({ groupId }) => groupId,
      "COORDINATOR (ID)": ({ coordinator: { host, port, id } }) => `${host}:${port} (${id})`,
      STATE: ({ state }) => state,
      ...(options.verbose === true ? epochs : {}),
      "#MEMBERS": ({ members }) => members.length,
    }),
  );
}
