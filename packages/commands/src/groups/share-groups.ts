/** `samsa share-groups`: kafka-share-groups.sh with its options and columns. */
import type { Admin } from "@samsa/client";
import type { Command } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireArgument, requireSingleGroup } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type PartialResultError, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { addResetOptions, type ResetOffsetsOptions, resetOffsets } from "./groups-reset.ts";
import {
  type DescribeShareGroupOptions,
  describeShareGroups,
  showShareGroupsOverview,
} from "./share-groups-describe.ts";

interface ShareGroupsOptions extends ClusterOptions, DescribeShareGroupOptions, ResetOffsetsOptions {
  readonly group?: readonly string[];
  readonly allGroups?: true;
}

const actions = ["list", "describe", "delete", "delete-offsets", "reset-offsets"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: true });
  command
    .option("--group <name>", "the share group; may be repeated", collectRepeatedOption)
    .option("--all-groups", "all share groups")
    .option("--offsets", "describe: partitions with their lag (default)")
    .option("--members", "describe: the members")
    .option("--state [states]", "describe: the state; list: include the state, or filter by states")
    .option("--verbose", "describe: epochs, too")
    .option(
      "--topic <topic>",
      "delete-offsets: a topic; reset-offsets: a topic, or some of its partitions such as orders:0,1; may be repeated",
      collectRepeatedOption,
    );
  addResetOptions(command);
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: ShareGroupsOptions) => {
    const { action, names } = parseAction(command, actions, words);
    const requested = [...(options.group ?? []), ...names];
    await withAdmin(options, async (admin) => {
      if (action === undefined) return showShareGroupsOverview(terminal, admin, options);
      if (action === "list") return list(terminal, admin, options);
      const groups = await chosen(terminal, admin, requested, { action, isAll: options.allGroups === true });
      if (action === "describe") return describeShareGroups(terminal, admin, groups, options);
      if (action === "delete") return remove(terminal, admin, groups, options);
      if (action === "delete-offsets") return deleteOffsets(terminal, admin, groups, options);
      return resetOffsets(terminal, { topics: admin.topics, groups: admin.shareGroups }, groups, options);
    });
  });
}

/** Offsets may be reset for a group that does not exist yet. */
async function chosen(
  terminal: Terminal,
  admin: Admin,
  requested: readonly string[],
  { action, isAll }: { readonly action: string; readonly isAll: boolean },
): Promise<readonly string[]> {
  if (!isAll) requireArgument(requested[0], `samsa share-groups ${action} NAME`);
  const missing: PartialResultError[] = [];
  const listed = await admin.groups.list({ onMissing: (error) => void missing.push({ error }) });
  const all = listed.flatMap(({ groupId, type }) => (type === "share" ? groupId : []));
  if (isAll) {
    printErrors(terminal, missing);
    return all;
  }
  for (const name of requested) {
    if (all.includes(name)) continue;
    const other = listed.find(({ groupId }) => groupId === name);
    if (other !== undefined) throw new StartError(`${name} is not a share group: use samsa groups.`);
    // If a broker has not responded, the group may still exist; its coordinator will report that.
    if (missing.length > 0) continue;
    const nearest = findMostSimilarName(name, all);
    if (nearest !== undefined) throw new StartError(`Share group ${name} does not exist; did you mean ${nearest}?`);
    if (action !== "reset-offsets") throw new StartError(`Share group ${name} does not exist.`);
  }
  return requested;
}

async function list(terminal: Terminal, admin: Admin, options: ShareGroupsOptions): Promise<void> {
  const { state } = options;
  const states = typeof state === "string" ? state.split(",").map((each) => each.trim()) : undefined;
  const missing: PartialResultError[] = [];
  const onMissing = (error: PartialResultError["error"]) => void missing.push({ error });
  const groups = await admin.shareGroups.list({ ...(states && { states }), onMissing });
  printErrors(terminal, missing);
  const titled = () => formatTable(groups, { GROUP: ({ groupId }) => groupId, STATE: (group) => group.state });
  // Scripts for Kafka's tool expect one name per line.
  const plain = () => groups.map(({ groupId }) => `${groupId}\n`).join("");
  printResult(terminal, options, [...groups, ...missing], state === undefined ? plain : titled);
}

async function remove(
  terminal: Terminal,
  admin: Admin,
  groups: readonly string[],
  options: ShareGroupsOptions,
): Promise<void> {
  const outcomes = await admin.shareGroups.delete(groups);
  const deleted = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () =>
    deleted.map(({ groupId }) => `Deleted share group ${groupId}.\n`).join(""),
  );
}

async function deleteOffsets(
  terminal: Terminal,
  admin: Admin,
  groups: readonly string[],
  options: ShareGroupsOptions,
): Promise<void> {
  const group = requireSingleGroup(groups, "Offsets are deleted");
  if (options.topic === undefined) throw new StartError("Missing --topic.");
  const outcomes = await admin.shareGroups.deleteOffsets(group, options.topic);
  const deleted = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () =>
    formatTable(deleted, { TOPIC: ({ topic }) => topic, STATUS: () => "deleted" }),
  );
}
