/** `samsa groups`: kafka-consumer-groups.sh with its options and columns. */

import type { Admin } from "@samsa/client";
import { messageOf } from "@samsa/env";
import type { Command } from "commander";
import { RE2JS } from "re2js";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireSingleGroup } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { resolvePartitionArguments } from "../cluster-command/partition-names.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { addGroupOptions, chooseGroups, type GroupCommandOptions, listGroups } from "./group-command.ts";
import { type DescribeGroupOptions, describeGroups } from "./groups-describe.ts";
import { showGroupsOverview } from "./groups-overview.ts";
import { addResetOptions, resetOffsets } from "./groups-reset.ts";

interface GroupsOptions extends GroupCommandOptions, DescribeGroupOptions {
  readonly type?: string | true;
  readonly member?: readonly string[];
  readonly validateRegex?: string;
}

const actions = ["list", "describe", "delete", "delete-offsets", "remove-member", "reset-offsets"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: true });
  addGroupOptions(command, "group")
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
    await withAdmin(options, async (admin, kafka) => {
      if (action === undefined) return showGroupsOverview(terminal, admin, options);
      if (action === "list") return listGroups(terminal, admin.groups, options);
      const groups = await chooseGroups(terminal, admin, { noun: "group", action, names }, options);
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
