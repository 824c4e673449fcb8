/**
 * `samsa groups reset-offsets`: changes the committed offsets of a group without members. By default it only shows the
 * changes; --execute applies them.
 */

import type { Admin, OffsetResetTarget, Outcome, TopicPartition } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import { mapConcurrently } from "@samsa/env";
import type { MovedOffset } from "@samsa/streams/admin";
import type { Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { option } from "../cluster-command/actions.ts";
import { collectRepeatedOption, parseWholeNumber } from "../cluster-command/connection.ts";
import { resolvePartitionArguments } from "../cluster-command/partition-names.ts";
import { formatResetOffsets } from "../kafka-output/groups.ts";
import { readTextFile } from "../properties/file-text.ts";
import { type OutputOptions, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The offsets of either kind of group: `admin.groups` or `admin.shareGroups`. */
export interface MovedGroups extends Pick<Admin["groups"] | Admin["shareGroups"], "planOffsets" | "alterOffsets"> {
  describe(
    groups: readonly string[],
  ): Promise<
    Outcome<
      { readonly groupId: string },
      { readonly type?: string; readonly state: string; readonly members: readonly unknown[] }
    >[]
  >;
}

interface ResetAdmin {
  readonly topics: Admin["topics"];
  readonly groups: MovedGroups;
  /** Rejects if the streams group must not get these offsets. */
  readonly checkStreamsGroup: (group: string, changes: readonly MovedOffset[]) => Promise<void>;
}

export interface ResetOffsetsOptions extends OutputOptions {
  readonly topic?: readonly string[];
  readonly allTopics?: true;
  readonly toEarliest?: true;
  readonly toLatest?: true;
  readonly toCurrent?: true;
  readonly toOffset?: number;
  readonly shiftBy?: number;
  readonly toDatetime?: string;
  readonly byDuration?: string;
  readonly fromFile?: string;
  readonly dryRun?: true;
  readonly execute?: true;
  readonly export?: true;
}

interface NewOffset extends TopicPartition {
  readonly offset: number;
}

interface GroupGoal {
  readonly group: string;
  readonly goal: OffsetResetTarget;
}

type Plan = Awaited<ReturnType<MovedGroups["planOffsets"]>>;
/** Returns the partitions of `--topic`. */
type NamedPartitions = () => Promise<readonly TopicPartition[]>;

/** A commit is for one group only. Brokers handle these in turn, within the timeout of each. */
const concurrentGroupsMax = 250;

const goals = [
  "toEarliest",
  "toLatest",
  "toCurrent",
  "toOffset",
  "shiftBy",
  "toDatetime",
  "byDuration",
  "fromFile",
] as const;

export async function resetOffsets(
  terminal: Terminal,
  admin: ResetAdmin,
  groups: readonly string[],
  options: ResetOffsetsOptions,
): Promise<void> {
  if (options.execute === true && options.dryRun === true)
    throw new StartError("--execute and --dry-run cannot be combined.");
  if (goals.filter((goal) => options[goal] !== undefined).length !== 1)
    throw new StartError(
      "Specify exactly one of --to-earliest, --to-latest, --to-current, --to-offset, --shift-by, --to-datetime, --by-duration and --from-file.",
    );
  const targets = groups.map((group) => ({ group, goal: goalOf(options, group) }));
  let resolving: Promise<readonly TopicPartition[]> | undefined;
  const named: NamedPartitions = () => {
    resolving ??= resolvePartitionArguments(admin, options.topic ?? []);
    return resolving;
  };
  await mapConcurrently(targets, concurrentGroupsMax, (target) => refuseOtherTopics(admin, target, options, named));
  const plans = new Map<GroupGoal, Plan>();
  const planning = mapConcurrently(targets, concurrentGroupsMax, async (target) => {
    const type = await checkGroup(admin, target.group);
    const plan = await planOffsets(admin, target, options, named);
    if (type === "streams")
      await admin.checkStreamsGroup(
        target.group,
        plan.flatMap((each) => (each.error === undefined ? [each] : [])),
      );
    plans.set(target, plan);
  });
  // The groups before a refused one are still reset, and those after it are not.
  await planning.catch(() => {});
  const refusedAt = targets.findIndex((target) => !plans.has(target));
  const accepted = refusedAt < 0 ? targets : targets.slice(0, refusedAt);
  const results = await mapConcurrently(accepted, concurrentGroupsMax, async (target) => {
    const plan = plans.get(target) ?? [];
    const offsets = plan.flatMap(({ topic, partition, offset }) =>
      offset === undefined ? [] : [{ topic, partition, offset }],
    );
    const done = options.execute === true ? await admin.groups.alterOffsets(target.group, offsets) : offsets;
    return { group: target.group, plan, offsets, done };
  });
  const rows = results.flatMap(({ group, plan, offsets, done }) => {
    reportPlan(terminal, plan);
    const succeeded = new Set(successfulOutcomes<Outcome<TopicPartition>>(terminal, done).map(formatTopicPartition));
    return offsets.filter((each) => succeeded.has(formatTopicPartition(each))).map((each) => ({ group, ...each }));
  });
  await planning;
  const csv = () =>
    rows
      .map(
        ({ group, topic, partition, offset }) =>
          `${groups.length > 1 ? `"${group}",` : ""}"${topic}",${partition},${offset}\n`,
      )
      .join("");
  const shown = () =>
    formatTable(rows, {
      GROUP: ({ group }) => group,
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      "NEW-OFFSET": ({ offset }) => offset,
    });
  printResult(
    terminal,
    options,
    rows,
    options.export === true ? csv : shown,
    options.export === true ? csv : () => formatResetOffsets(rows),
  );
  if (options.execute !== true && options.export !== true)
    terminal.writeMessage("Dry run: nothing was changed. --execute applies the change.");
}

/** `--all-topics` and `--from-file` select the partitions, so they must not go beyond `--topic`. */
async function refuseOtherTopics(
  admin: ResetAdmin,
  { group, goal }: GroupGoal,
  options: ResetOffsetsOptions,
  namedPartitions: NamedPartitions,
): Promise<void> {
  if (options.topic === undefined || (options.fromFile ?? options.allTopics) === undefined) return;
  const named = await namedPartitions();
  const other = (await admin.groups.planOffsets(group, goal)).find(
    ({ topic, partition }) => !named.some((each) => each.topic === topic && each.partition === partition),
  );
  if (other !== undefined)
    throw new StartError(
      `${options.fromFile === undefined ? "--all-topics" : "--from-file"} includes ${other.topic}-${other.partition}, but --topic does not. Give only one of them.`,
    );
}

/** Returns the group's type, if it exists. */
async function checkGroup(admin: ResetAdmin, group: string): Promise<string | undefined> {
  const [described] = await admin.groups.describe([group]);
  if (described?.error !== undefined) {
    if (described.error.code === "GROUP_ID_NOT_FOUND") return undefined;
    throw described.error;
  }
  if (described !== undefined && described.members.length > 0)
    throw new StartError(
      `Group ${group} has members (${described.state}): offsets can only be reset when they have left.`,
    );
  return described?.type;
}

async function planOffsets(
  admin: ResetAdmin,
  { group, goal }: GroupGoal,
  options: ResetOffsetsOptions,
  namedPartitions: NamedPartitions,
): Promise<Plan> {
  if (!("offsets" in goal) && options.allTopics !== true && options.topic === undefined)
    throw new StartError("Missing --topic or --all-topics.");
  const partitions = "offsets" in goal || options.allTopics === true ? undefined : await namedPartitions();
  return admin.groups.planOffsets(group, goal, partitions && { partitions });
}

function reportPlan(terminal: Terminal, plan: Plan): void {
  for (const { topic, partition, offset, requestedOffset, startOffset, endOffset } of successfulOutcomes(
    terminal,
    plan,
  ))
    if (offset !== requestedOffset)
      terminal.writeMessage(
        `${topic}-${partition} has offsets ${startOffset} to ${endOffset}: using ${offset} instead of ${requestedOffset}.`,
      );
}

function goalOf(options: ResetOffsetsOptions, group: string): OffsetResetTarget {
  if (options.fromFile !== undefined) return { offsets: offsetsOfFile(options.fromFile, group) };
  if (options.toEarliest === true) return { to: "earliest" };
  if (options.toLatest === true) return { to: "latest" };
  if (options.toCurrent === true) return { to: "current" };
  if (options.toOffset !== undefined) return { offset: options.toOffset };
  if (options.shiftBy !== undefined) return { shiftBy: options.shiftBy };
  return { time: timeOf(options) };
}

/** Returns milliseconds since the epoch. Times without a time zone are UTC, as in Kafka's tool. */
function timeOf({ toDatetime, byDuration }: ResetOffsetsOptions): number {
  if (toDatetime !== undefined) {
    const hasZone = /(Z|[+-]\d\d:?\d\d)$/.test(toDatetime);
    const time = Date.parse(hasZone ? toDatetime : `${toDatetime}Z`);
    if (Number.isNaN(time))
      throw new StartError(`--to-datetime ${toDatetime}: expected a timestamp such as 2026-12-31T23:59:00.000`);
    return time;
  }
  const parts = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/.exec(byDuration ?? "");
  if (parts === null || !/\d/.test(byDuration ?? ""))
    throw new StartError(`--by-duration ${byDuration}: expected a duration such as P1DT2H30M`);
  const [days, hours, minutes, seconds] = parts.slice(1).map((part) => Number(part ?? 0)) as [
    number,
    number,
    number,
    number,
  ];
  return Date.now() - (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000;
}

/** Parses a CSV file with topic, partition and offset, preceded by the group if there are several. */
function offsetsOfFile(file: string, group: string): NewOffset[] {
  const lines = readTextFile(file)
    .split("\n")
    .filter((line) => /[^\s,;]/.test(line));
  return lines.flatMap((line) => {
    // Spreadsheets write semicolons or tabs in some countries. No topic's name has them.
    const delimiter = /([,;\t])[^,;\t]*$/.exec(line.trimEnd())?.[1] ?? ",";
    const fields = line
      .trim()
      .split(delimiter)
      .map((field) => field.trim().replace(/^"(.*)"$/, "$1"));
    const [offset, partition, topic, ofGroup = group] = fields.toReversed();
    if (topic === undefined || !/^\d+$/.test(partition ?? "") || !/^\d+$/.test(offset ?? ""))
      throw new StartError(`${file}: "${line}" is not in the format topic,partition,offset`);
    return ofGroup === group ? [{ topic, partition: Number(partition), offset: Number(offset) }] : [];
  });
}

export function resetOptions(): Option[] {
  return [
    option(
      "--topic <topic>",
      "a topic, or some of its partitions such as orders:0,1; may be repeated",
      collectRepeatedOption,
    ),
    option("--all-topics", "all topics for which the group has offsets"),
    option("--to-earliest", "to the earliest offset"),
    option("--to-latest", "to the latest offset"),
    option("--to-current", "to the current offset, or to the latest where the group has none"),
    option("--to-offset <offset>", "to this offset", parseWholeNumber),
    option("--shift-by <number>", "by this number of records, forward or back", parseWholeNumber),
    option("--to-datetime <time>", "to the first record since this time, such as 2026-12-31T23:59:00.000"),
    option("--by-duration <duration>", "to the first record since this duration ago, such as PT1H30M"),
    option("--from-file <file>", "to the offsets in a CSV file, as written by --export"),
    option("--dry-run", "show the new offsets without applying them (default)"),
    option("--execute", "apply the new offsets"),
    option("--export", "print the new offsets as CSV"),
  ];
}
