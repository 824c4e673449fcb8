/**
 * Shows the lag of all groups. Scripts get one line per group, sorted by name; users get the groups with the largest
 * lag, and a summary.
 */
import { type Admin, KafkaError, type TopicPartition } from "@samsa/client";
import { findAssignedPartitions, findOffsetGaps, type OffsetGap } from "@samsa/client/internals";
import {
  type OutputOptions,
  type PartialResultError,
  printErrors,
  printResult,
  resultOrKafkaError,
} from "../terminal/output.ts";
import { formatTable, unknownCellText } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { cellTextOrUnknown, formatLagTime, printOffsetGaps } from "./groups-describe.ts";
import { fetchShareGroupLag } from "./share-groups-describe.ts";

type ListedGroup = Awaited<ReturnType<Admin["groups"]["list"]>>[number];

interface GroupLag extends ListedGroup {
  /** Null if it is not known; `error` is the reason. */
  readonly lag: number | null;
  /** What the lag does not show; undefined if there is nothing. */
  readonly gaps?: readonly OffsetGap[];
  readonly error?: KafkaError | undefined;
}

interface LaggingPartition extends TopicPartition {
  readonly offset: number;
}

interface Counted {
  readonly group: GroupLag;
  /** The partitions in which the group has lag. */
  readonly behind: readonly LaggingPartition[];
}

export interface GroupsOverviewOptions extends OutputOptions {
  readonly allGroups?: true;
}

/** More lines would not fit on a screen. */
const shownMax = 20;

export async function showGroupsOverview(
  terminal: Terminal,
  admin: Admin,
  options: GroupsOverviewOptions,
): Promise<void> {
  const missing: PartialResultError[] = [];
  const listed = await admin.groups.list({ onMissing: (error) => void missing.push({ error }) });
  const groups = await counted(admin, listed);
  const isForUsers = terminal.isOutputTty && options.json !== true;
  const chosen = isForUsers ? groups.toSorted((one, other) => lagOf(other) - lagOf(one)) : groups;
  const isCut = isForUsers && options.allGroups !== true && groups.length > shownMax;
  const rows = await withWaits(admin, isCut ? chosen.slice(0, shownMax) : chosen);
  printErrors(terminal, [...missing, ...rows]);
  if (options.json !== true) for (const { groupId, gaps = [] } of rows) printOffsetGaps(terminal, groupId, gaps);
  const shown = () =>
    formatTable(rows, {
      GROUP: ({ groupId }) => groupId,
      TYPE: ({ type }) => type,
      STATE: ({ state }) => state,
      LAG: ({ lag, gaps }) => (lag === 0 && gaps !== undefined ? "-" : (lag ?? unknownCellText)),
      WAITING: (row) => cellTextOrUnknown(row, formatLagTime(row.waitingMs)),
    });
  printResult(terminal, options, [...rows, ...missing], () => (isCut ? `${shown()}${summary(groups)}` : shown()));
}

/** Groups with unknown lag come first, because theirs may be the largest. */
function lagOf({ group }: Counted): number {
  const uncounted = (group.gaps ?? []).reduce(
    (sum, { kind, records }) => (kind === "no-offset" ? sum + records : sum),
    0,
  );
  return group.lag === null ? Number.MAX_SAFE_INTEGER : group.lag + uncounted;
}

function summary(groups: readonly Counted[]): string {
  const behind = groups.filter(({ group }) => group.lag !== 0);
  const records = groups.reduce((sum, { group }) => sum + (group.lag ?? 0), 0);
  return `${groups.length} groups, ${behind.length} of them with a total lag of ${records} records. These are the first ${shownMax}; --all-groups shows all.\n`;
}

async function counted(admin: Admin, groups: readonly ListedGroup[]): Promise<Counted[]> {
  const others = groups.flatMap(({ groupId, type }) => (type === "share" ? [] : groupId));
  const running = groups.flatMap(({ groupId, type, state }) => (type === "share" || state === "Empty" ? [] : groupId));
  const [found, assigned] = await Promise.all([
    resultOrKafkaError(admin.groups.offsetsOf(others)),
    findAssignedPartitions(admin, running),
  ]);
  const offsetsOf = new Map(KafkaError.is(found) ? [] : found.map((each) => [each.groupId, each]));
  const gapsOf = await findOffsetGaps(
    admin,
    groups.map(({ groupId }) => {
      const offsets = offsetsOf.get(groupId)?.offsets;
      return { offsets: offsets ?? [], assigned: (offsets && assigned.get(groupId)) ?? [] };
    }),
  );
  return Promise.all(
    groups.map(async (group, at): Promise<Counted> => {
      // Brokers do not report the offset of the next record for a share group.
      if (group.type === "share")
        return { group: { ...group, ...(await fetchShareGroupLag(admin, group.groupId)) }, behind: [] };
      const { offsets = [], error: refusal } = KafkaError.is(found)
        ? { error: found }
        : (offsetsOf.get(group.groupId) ?? {});
      const error = refusal ?? offsets.find((position) => position.error)?.error;
      if (error !== undefined) return { group: { ...group, lag: null, error }, behind: [] };
      const gaps = gapsOf[at] ?? [];
      return {
        group: { ...group, lag: offsets.reduce((sum, { lag = 0 }) => sum + lag, 0), ...(gaps.length > 0 && { gaps }) },
        behind: offsets.filter(({ lag = 0 }) => lag > 0),
      };
    }),
  );
}

const partitionKey = ({ topic, partition, offset }: LaggingPartition) => `${topic}-${partition}@${offset}`;

/** Adds the longest wait of each group. Equal positions of several groups are requested only once. */
async function withWaits(
  admin: Admin,
  groups: readonly Counted[],
): Promise<(GroupLag & { readonly waitingMs: number | null })[]> {
  const partitions = new Map(
    groups.flatMap(({ behind }) => behind.map((partition) => [partitionKey(partition), partition])),
  );
  const waits = new Map(
    (await admin.groups.waitingMs([...partitions.values()])).map((wait) => [partitionKey(wait), wait]),
  );
  return groups.map(({ group, behind }) => {
    if (group.lag === null || group.type === "share") return { ...group, waitingMs: null };
    const ofGroup = behind.map((partition) => waits.get(partitionKey(partition)));
    const error = ofGroup.find((wait) => wait?.error)?.error;
    if (error !== undefined) return { ...group, lag: null, waitingMs: null, error };
    return { ...group, waitingMs: Math.max(0, ...ofGroup.map((wait) => wait?.waitingMs ?? 0)) };
  });
}
