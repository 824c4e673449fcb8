/**
 * Parses the target of an offset reset from the address, as input for the server and as arguments of `samsa groups
 * reset-offsets`. Missing or invalid input is described in a sentence.
 */
import { parseDurationMs } from "../../../look/amounts.ts";
import type { ApiInput } from "../../api.ts";

export type OffsetResetTarget = ApiInput<"planReset">["goal"];
type Topics = NonNullable<ApiInput<"planReset">["topics"]>;

export const offsetResetModeLabels = {
  earliest: "the earliest record",
  latest: "the end of the log",
  current: "its current offset, or the end where it has none",
  offset: "an offset",
  shift: "some records forward or back",
  time: "a date and time",
  duration: "a duration ago",
  list: "offsets from a list",
} as const;

export type OffsetResetMode = keyof typeof offsetResetModeLabels;

export interface OffsetResetRequest {
  readonly goal: OffsetResetTarget;
  readonly topics: Topics | undefined;
  readonly command: readonly string[];
  /** The text for the command's standard input. */
  readonly commandInput: string | undefined;
}

export function isOffsetResetMode(text: string): text is OffsetResetMode {
  return Object.hasOwn(offsetResetModeLabels, text);
}

interface ResetForm {
  readonly way: OffsetResetMode;
  readonly value: string;
  readonly selection: string;
  /** The `samsa` command for groups of this type. */
  readonly tool?: string;
}

/** Returns a sentence if something is missing or invalid. */
export function parseOffsetResetRequest(
  group: string,
  { way, value, selection, tool = "groups" }: ResetForm,
  nowMs: number,
): OffsetResetRequest | string {
  const topics = topicsOf(selection);
  if (typeof topics === "string") return topics;
  const found = goalOf(way, value.trim(), nowMs);
  if (typeof found === "string") return found;
  const [goal, words] = found;
  const whose =
    selection.trim() === ""
      ? ["--all-topics"]
      : selection
          .trim()
          .split(/\s+/)
          .flatMap((topic) => ["--topic", topic]);
  const command = [tool, "reset-offsets", group, ...(way === "list" ? [] : whose), ...words, "--execute"];
  return {
    goal,
    topics: way === "list" ? undefined : topics,
    command,
    commandInput: "offsets" in goal ? formatOffsetList(goal.offsets) : undefined,
  };
}

/** Parses `orders paid:0,2`. Returns undefined for all topics of the group, and a sentence if the text is invalid. */
function topicsOf(selection: string): Topics | undefined | string {
  const texts = selection.split(/\s+/).filter(Boolean);
  if (texts.length === 0) return undefined;
  const wrong = texts.find((text) => !/^[^:]+(:\d+(,\d+)*)?$/.test(text));
  if (wrong !== undefined) return `“${wrong}” names no topic or partitions. Write orders, or orders:0,2.`;
  return texts.map((text) => {
    const [name = "", numbers] = text.split(":");
    return numbers === undefined ? { name } : { name, partitions: numbers.split(",").map(Number) };
  });
}

function goalOf(
  way: OffsetResetMode,
  value: string,
  nowMs: number,
): readonly [OffsetResetTarget, readonly string[]] | string {
  switch (way) {
    case "earliest":
    case "latest":
    case "current":
      return [{ to: way }, [`--to-${way}`]];
    case "offset":
      return /^\d{1,15}$/.test(value) ? [{ offset: Number(value) }, ["--to-offset", value]] : "Enter an offset.";
    case "shift":
      return /^[+-]?\d{1,15}$/.test(value)
        ? [{ shiftBy: Number(value) }, ["--shift-by", String(Number(value))]]
        : "Enter a number of records: 100 skips them, -100 reads them again.";
    case "time": {
      const time = new Date(value);
      if (Number.isNaN(time.getTime())) return "Enter a date and a time.";
      return [{ time: time.getTime() }, ["--to-datetime", time.toISOString()]];
    }
    case "duration": {
      const ms = parseDurationMs(value);
      if (ms === undefined) return "Enter a duration, such as 90m, 2 hours or 7d.";
      return [{ time: nowMs - ms }, ["--by-duration", isoDuration(ms)]];
    }
    case "list":
      return listOf(value);
  }
}

/** For example `PT90M` and `P7D`, in the largest unit that is exact. */
function isoDuration(ms: number): string {
  const units = [
    ["P", 86_400_000, "D"],
    ["PT", 3_600_000, "H"],
    ["PT", 60_000, "M"],
  ] as const;
  const [start, unitMs, unit] = units.find(([, unitMs]) => ms % unitMs === 0) ?? (["PT", 1000, "S"] as const);
  return `${start}${ms / unitMs}${unit}`;
}

/** The command reads the list from its standard input, so that it needs no file. */
export const offsetListOptions: readonly string[] = ["--from-file", "/dev/stdin"];

export function formatOffsetList(offsets: readonly { topic: string; partition: number; offset: number }[]): string {
  return offsets.map(({ topic, partition, offset }) => `${topic},${partition},${offset}`).join("\n");
}

/** Parses the output of `samsa groups reset-offsets --export`: topic, partition and offset on each line. */
function listOf(text: string): readonly [OffsetResetTarget, readonly string[]] | string {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  if (lines.length === 0) return "Write a line for each partition: its topic, its number and the offset.";
  const offsets: { topic: string; partition: number; offset: number }[] = [];
  for (const line of lines) {
    const [, topic, partition, offset] = /^\s*"?([^",\s]+)"?\s*,\s*(\d+)\s*,\s*(\d{1,15})\s*$/.exec(line) ?? [];
    if (topic === undefined) return `“${line}” is not topic,partition,offset.`;
    offsets.push({ topic, partition: Number(partition), offset: Number(offset) });
  }
  return [{ offsets }, offsetListOptions];
}
