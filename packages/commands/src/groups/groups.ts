/** `samsa groups`: kafka-consumer-groups.sh with its options and columns. */

import type { Admin } from "@samsa/client";
import { messageOf } from "@samsa/env";
import type { Command } from "commander";
import { RE2JS } from "re2js";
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
import { resolvePartitionArguments } from "../cluster-command/partition-names.ts";
import { type PartialResultError, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type DescribeGroupOptions, describeGroups } from "./groups-describe.ts";
import { showGroupsOverview } from "./groups-overview.ts";
import { addResetOptions, type ResetOffsetsOptions, resetOffsets } from "./groups-reset.ts";

interface GroupsOptions extends ClusterOptions, DescribeGroupOptions, ResetOffsetsOptions {
  readonly group?: readonly string[];
  readonly allGroups?: true;
  readonly type?: string | true;
  readonly member?: readonly string[];
  readonly validateRegex?: string;
}

const actions = ["list", "describe", "delete", "delete-offsets", "remove-member", "reset-offsets"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: true });
  command
    .option("--group <name>", "the group; may be repeated", collectRepeatedOption)
    .option("--all-groups", "all groups")
    .option("--offsets", "describe: partitions with their lag (default)")
    .option("--members", "describe: the members")
    .option("--state [states]", "describe: the state; list: include the state, or filter by states")
    .option("--type [types]", "list: include the type, or filter by types")
    .option("--verbose", "describe: include epochs and assignments")
    .option(
      "--topic <topic>",
      "delete-offsets, reset-offsets: a topic, or some of its partitions such as orders:0,1; may be repeated",
      collectRepeatedOption,
    )
    .option("--member <id>", "remove-member: the member id; may be repeated", collectRepeatedOption);
  addResetOptions(command).option(
    "--validate-regex <pattern>",
    "check whether this regular expression is valid for subscriptions of consumer groups",
  );
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: GroupsOptions) => {
    const { action, names } = parseAction(command, actions, words);
    if (options.validateRegex !== undefined) return validateRegex(terminal, options.validateRegex);
    const requested = [...(options.group ?? []), ...names];
    await withAdmin(options, async (admin, kafka) => {
      if (action === undefined) return showGroupsOverview(terminal, admin, options);
      if (action === "list") return list(terminal, admin, options);
      const groups = await chosen(terminal, admin, requested, { action, isAll: options.allGroups === true });
      if (action === "describe") return describeGroups(terminal, admin, groups, options);
      if (action === "delete") return remove(terminal, admin, groups, options);
      if (action === "remove-member") return removeMembers(terminal, admin, groups, options);
      // The first commit in a cluster creates the `__consumer_offsets` topic, which may take longer than the timeout of
      // a single broker.
      if (action === "reset-offsets")
        return resetOffsets(terminal, { ...admin, groups: kafka.admin().groups }, groups, options);
      return deleteOffsets(terminal, admin, groups, options);
    });
  });
}

/** Brokers use the RE2 syntax. */
function validateRegex(terminal: Terminal, pattern: string): void {
  try {
    RE2JS.compile(pattern);
    terminal.write(`The regular expression \`${pattern}\` is valid.\n`);
  } catch (error) {
    const reason = messageOf(error);
    terminal.writeError(`The regular expression \`${pattern}\` is invalid: ${reason}.`);
  }
}

/**
 * Offsets may be reset for a group that does not exist yet, but a name similar to an existing one is treated as a typo.
 */
async function chosen(
  terminal: Terminal,
  admin: Admin,
  requested: readonly string[],
  { action, isAll }: { readonly action: string; readonly isAll: boolean },
): Promise<readonly string[]> {
  if (!isAll) requireArgument(requested[0], `samsa groups ${action} NAME`);
  const missing: PartialResultError[] = [];
  const listed = await admin.groups.list({ onMissing: (error) => void missing.push({ error }) });
  const all = listed.flatMap(({ groupId, type }) => (type === "share" ? [] : groupId));
  if (isAll) {
    printErrors(terminal, missing);
    return all;
  }
  for (const name of requested) {
    // If a broker has not responded, the group may still exist; its coordinator will report that.
    if (all.includes(name)) continue;
    if (listed.some(({ groupId }) => groupId === name))
      throw new StartError(`${name} is a share group: use samsa share-groups.`);
    if (missing.length > 0) continue;
    const nearest = findMostSimilarName(name, all);
    if (nearest !== undefined) throw new StartError(`Group ${name} does not exist; did you mean ${nearest}?`);
    if (action !== "reset-offsets") throw new StartError(`Group ${name} does not exist.`);
  }
  return requested;
}

async function list(terminal: Terminal, admin: Admin, options: GroupsOptions): Promise<void> {
  const { state, type } = options;
  const among = (requested: string | true | undefined) =>
    typeof requested === "string" ? requested.split(",").map((each) => each.trim()) : undefined;
  const states = among(state);
  const types = among(type);
  const missing: PartialResultError[] = [];
  const groups = await admin.groups.list({
    ...(states && { states }),
    ...(types && { types }),
    onMissing: (error) => void missing.push({ error }),
  });
  printErrors(terminal, missing);
  const titled = () =>
    formatTable(groups, {
      GROUP: ({ groupId }) => groupId,
      ...(type === undefined ? {} : { TYPE: (group: (typeof groups)[number]) => group.type }),
      ...(state === undefined ? {} : { STATE: (group: (typeof groups)[number]) => group.state }),
    });
  // Scripts for Kafka's tool expect one name per line.
  const plain = () => groups.map(({ groupId }) => `${groupId}\n`).join("");
  printResult(terminal, options, [...groups, ...missing], state === undefined && type === undefined ? plain : titled);
}

async function remove(
  terminal: Terminal,
  admin: Admin,
  groups: readonly string[],
  options: GroupsOptions,
): Promise<void> {
  const outcomes = await admin.groups.delete(groups);
  const deleted = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () => deleted.map(({ groupId }) => `Deleted group ${groupId}.\n`).join(""));
}

async function deleteOffsets(
  terminal: Terminal,
  admin: Admin,
  groups: readonly string[],
  options: GroupsOptions,
): Promise<void> {
  const group = requireSingleGroup(groups, "Offsets are deleted");
  if (options.topic === undefined) throw new StartError("Missing --topic.");
  const partitions = await resolvePartitionArguments(admin, options.topic);
  const outcomes = await admin.groups.deleteOffsets(group, partitions);
  const deleted = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () =>
    formatTable(deleted, {
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      STATUS: () => "deleted",
    }),
  );
}

async function removeMembers(
  terminal: Terminal,
  admin: Admin,
  groups: readonly string[],
  options: GroupsOptions,
): Promise<void> {
  const group = requireSingleGroup(groups, "Members are removed");
  if (options.member === undefined) throw new StartError("Missing --member.");
  const outcomes = await admin.groups.removeMembers(
    group,
    options.member.map((memberId) => ({ memberId })),
  );
  const removed = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () =>
    removed.map(({ memberId }) => `Removed member ${memberId}.\n`).join(""),
  );
}
