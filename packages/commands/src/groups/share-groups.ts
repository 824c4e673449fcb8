/** `samsa share-groups`: kafka-share-groups.sh with its options and columns. */
import type { Admin } from "@samsa/client";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option, requireSingleGroup } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  deleteAction,
  describeAction,
  type GroupCommandOptions,
  groupAction,
  groupsWithoutMembers,
  listGroups,
  resetAction,
} from "./group-command.ts";
import {
  type DescribeShareGroupOptions,
  describeShareGroups,
  showShareGroupsOverview,
} from "./share-groups-describe.ts";

type ShareGroupsOptions = GroupCommandOptions & DescribeShareGroupOptions;

export function defineCommand(command: Command, terminal: Terminal): void {
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<ShareGroupsOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: {
      example: "samsa share-groups",
      refuses: ["--execute"],
      run: (_, options) => withAdmin(options, (admin) => showShareGroupsOverview(terminal, admin, options)),
    },
    actions: {
      list: {
        description: "print the names of all share groups",
        options: [option("--state [states]", "include the state, or filter by states")],
        example: "samsa share-groups list --state Stable",
        run: (_, options) => withAdmin(options, (admin) => listGroups(terminal, admin.shareGroups, options)),
      },
      describe: describeAction<ShareGroupsOptions>(terminal, "share group", describeShareGroups),
      "reset-offsets": resetAction(terminal, "share group"),
      "delete-offsets": groupAction(terminal, "share group", "delete-offsets", {
        description: "delete the offsets of one share group in some topics",
        options: [option("--topic <topic>", "a topic; may be repeated", collectRepeatedOption), dryRunOption()],
        example: "samsa share-groups delete-offsets workers --topic orders",
        changes: true,
        tolerates: ["--offsets"],
        run: (admin, groups, options) => deleteOffsets(terminal, admin, groups, options),
      }),
      delete: deleteAction(terminal, "share group"),
    },
  });
}

async function deleteOffsets(
  terminal: Terminal,
  admin: Admin,
  groups: readonly string[],
  options: ShareGroupsOptions,
): Promise<void> {
  const group = requireSingleGroup(groups, "Offsets are deleted");
  if (options.topic === undefined) throw new StartError("Missing --topic.");
  if (options.dryRun) {
    const isEmpty = (await groupsWithoutMembers(terminal, admin.shareGroups, [group])).length > 0;
    const found = isEmpty ? successfulOutcomes(terminal, await admin.topics.describe(options.topic)) : [];
    const topics = found.map(({ name: topic }) => ({ topic }));
    return printDryRun(
      terminal,
      options,
      topics,
      topics.map(({ topic }) => `delete the offsets of ${group} in ${topic}`),
    );
  }
  const outcomes = await admin.shareGroups.deleteOffsets(group, options.topic);
  const deleted = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () =>
    formatTable(deleted, { TOPIC: ({ topic }) => topic, STATUS: () => "deleted" }),
  );
}
