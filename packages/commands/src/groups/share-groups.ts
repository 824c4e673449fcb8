/** `samsa share-groups`: kafka-share-groups.sh with its options and columns. */
import type { Admin } from "@samsa/client";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireSingleGroup } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { addGroupOptions, chooseGroups, type GroupCommandOptions, listGroups } from "./group-command.ts";
import { addResetOptions, resetOffsets } from "./groups-reset.ts";
import {
  type DescribeShareGroupOptions,
  describeShareGroups,
  showShareGroupsOverview,
} from "./share-groups-describe.ts";

type ShareGroupsOptions = GroupCommandOptions & DescribeShareGroupOptions;

const actions = ["list", "describe", "delete", "delete-offsets", "reset-offsets"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: true });
  addGroupOptions(command, "share group")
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
    await withAdmin(options, async (admin) => {
      if (action === undefined) return showShareGroupsOverview(terminal, admin, options);
      if (action === "list") return listGroups(terminal, admin.shareGroups, options);
      const groups = await chooseGroups(terminal, admin, { noun: "share group", action, names }, options);
      if (action === "describe") return describeShareGroups(terminal, admin, groups, options);
      if (action === "delete") return remove(terminal, admin, groups, options);
      if (action === "delete-offsets") return deleteOffsets(terminal, admin, groups, options);
      return resetOffsets(terminal, { topics: admin.topics, groups: admin.shareGroups }, groups, options);
    });
  });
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
