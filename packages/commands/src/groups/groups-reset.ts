/**
 * `samsa groups reset-offsets`: changes the committed offsets of a group without members. By default it only shows the
 * changes; --execute applies them.
 */

import { readFileSync } from "node:fs";
import type { Admin, OffsetResetTarget, Outcome, TopicPartition } from "@samsa/client";
import type { Command } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { parseWholeNumber } from "../cluster-command/connection.ts";
import { resolvePartitionArguments } from "../cluster-command/partition-names.ts";
import { formatResetOffsets } from "../kafka-output/groups.ts";
import { decodeTextFile } from "../properties/file-text.ts";
import { type OutputOptions, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The offsets of either kind of group: `admin.groups` or `admin.shareGroups`. */
interface MovedGroups extends Pick<Admin["groups"] | Admin["shareGroups"], "planOffsets" | "alterOffsets"> {
  describe(
    groups: readonly string[],
  ): Promise<Outcome<{ readonly groupId: string }, { readonly state: string; readonly members: readonly unknown[] }>[]>;
}

interface ResetAdmin {
  readonly topics: Admin["topics"];
  readonly groups: MovedGroups;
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
  const rows: (NewOffset & { readonly group: string })[] = [];
  for (const group of groups) {
    await refuseActive(admin, group);
    const offsets = await offsetsToSet(terminal, admin, group, options);
    const done =
      options.execute === true
        ? successfulOutcomes(terminal, await admin.groups.alterOffsets(group, offsets))
        : offsets;
    const isDone = ({ topic, partition }: TopicPartition) =>
      done.some((each) => each.topic === topic && each.partition === partition);
    rows.push(...offsets.filter(isDone).map((each) => ({ group, ...each })));
  }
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

async function refuseActive(admin: ResetAdmin, group: string): Promise<void> {
  const [described] = await admin.groups.describe([group]);
  if (described?.error !== undefined) {
    if (described.error.code === "GROUP_ID_NOT_FOUND") return;
    throw described.error;
  }
  if (described !== undefined && described.members.length > 0)
    throw new StartError(
      `Group ${group} has members (${described.state}): offsets can only be reset when they have left.`,
    );
}

async function offsetsToSet(
  terminal: Terminal,
  admin: ResetAdmin,
  group: string,
  options: ResetOffsetsOptions,
): Promise<NewOffset[]> {
  const goal = goalOf(options, group);
  if (!("offsets" in goal) && options.allTopics !== true && options.topic === undefined)
    throw new StartError("Missing --topic or --all-topics.");
  const partitions =
    "offsets" in goal || options.allTopics === true
      ? undefined
      : await resolvePartitionArguments(admin, options.topic ?? []);
  const planned = successfulOutcomes(
    terminal,
    await admin.groups.planOffsets(group, goal, partitions && { partitions }),
  );
  return planned.map(({ topic, partition, offset, requestedOffset, startOffset, endOffset }) => {
    if (offset !== requestedOffset)
      terminal.writeMessage(
        `${topic}-${partition} has offsets ${startOffset} to ${endOffset}: using ${offset} instead of ${requestedOffset}.`,
      );
    return { topic, partition, offset };
  });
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
  const lines = decodeTextFile(readFileSync(resolveFromCallerDirectory(file)), "utf-8")
    .split("\n")
    .filter((line) => line.trim() !== "");
  return lines.flatMap((line) => {
    const fields = line.split(",").map((field) => field.trim().replace(/^"(.*)"$/, "$1"));
    const [offset, partition, topic, ofGroup = group] = fields.toReversed();
    if (topic === undefined || !/^\d+$/.test(partition ?? "") || !/^\d+$/.test(offset ?? ""))
      throw new StartError(`${file}: "${line}" is not in the format topic,partition,offset`);
    return ofGroup === group ? [{ topic, partition: Number(partition), offset: Number(offset) }] : [];
  });
}

export function addResetOptions(command: Command): Command {
  return command
    .option("--all-topics", "reset-offsets: all topics for which the group has offsets")
    .option("--to-earliest", "reset-offsets: to the earliest offset")
    .option("--to-latest", "reset-offsets: to the latest offset")
    .option("--to-current", "reset-offsets: to the current offset, or to the latest where the group has none")
    .option("--to-offset <offset>", "reset-offsets: to this offset", parseWholeNumber)
    .option("--shift-by <number>", "reset-offsets: by this number of records, forward or back", parseWholeNumber)
    .option(
      "--to-datetime <time>",
      "reset-offsets: to the first record since this time, such as 2026-12-31T23:59:00.000",
    )
    .option("--by-duration <duration>", "reset-offsets: to the first record since this duration ago, such as PT1H30M")
    .option("--from-file <file>", "reset-offsets: to the offsets in a CSV file, as written by --export")
    .option("--dry-run", "reset-offsets: show the new offsets without applying them (default)")
    .option("--execute", "reset-offsets: apply the new offsets")
    .option("--export", "reset-offsets: print the new offsets as CSV");
}
