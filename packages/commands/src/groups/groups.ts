/** `samsa groups`: kafka-consumer-groups.sh with its options and columns. */

import type { Admin, Kafka } from "@samsa/client";
import { messageOf } from "@samsa/env";
import { deletedOffset } from "@samsa/streams/admin";
import type { Command } from "commander";
import { RE2JS } from "re2js";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option, requireSingleGroup } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { resolvePartitionArguments } from "../cluster-command/partition-names.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  deleteAction,
  describeAction,
  type GroupCommandOptions,
  groupAction,
  listGroups,
  resetAction,
} from "./group-command.ts";
import { type DescribeGroupOptions, describeGroups } from "./groups-describe.ts";
import { showGroupsOverview } from "./groups-overview.ts";
import { waitAction } from "./groups-wait.ts";
import { doubleCountingOption, refuseDoubleCounting } from "./kept-stores.ts";

interface GroupsOptions extends GroupCommandOptions, DescribeGroupOptions {
  readonly type?: string | true;
  readonly member?: readonly string[];
  readonly validateRegex?: string;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<GroupsOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: {
      options: [
        option("--all-groups", "show all groups on a terminal, not only those with the largest lag"),
        option("--validate-regex <pattern>", "only check whether this regular expression is valid for subscriptions"),
      ],
      example: "samsa groups",
      refuses: ["--execute"],
      run: (_, options) =>
        options.validateRegex === undefined
          ? withAdmin(options, (admin) => showGroupsOverview(terminal, admin, options))
          : validateRegex(terminal, options.validateRegex),
    },
    actions: {
      list: {
        description: "print the names of all groups",
        options: [
          option("--state [states]", "include the state, or filter by states"),
          option("--type [types]", "include the type, or filter by types"),
        ],
        example: "samsa groups list --state Empty",
        run: (_, options) => withAdmin(options, (admin) => listGroups(terminal, admin.groups, options)),
      },
      describe: describeAction<GroupsOptions>(terminal, "group", describeGroups),
      wait: waitAction(terminal),
      "reset-offsets": resetAction(terminal, "group"),
      "delete-offsets": groupAction(terminal, "group", "delete-offsets", {
        description: "delete the offsets of one group in some topics",
        options: [
          option(
            "--topic <topic>",
            "a topic, or some of its partitions such as orders:0,1; may be repeated",
            collectRepeatedOption,
          ),
          doubleCountingOption(),
          dryRunOption(),
        ],
        example: "samsa groups delete-offsets billing --topic orders",
        changes: true,
        tolerates: ["--offsets"],
        run: (admin, groups, options, kafka) => deleteOffsets(terminal, { admin, kafka }, groups, options),
      }),
      "remove-member": groupAction(terminal, "group", "remove-member", {
        description: "remove members from one group, which then rebalances",
        options: [option("--member <id>", "the member id; may be repeated", collectRepeatedOption), dryRunOption()],
        example: "samsa groups remove-member shipping --member MEMBER_ID",
        changes: true,
        tolerates: ["--members", "--all-topics"],
        run: (admin, groups, options) => removeMembers(terminal, admin, groups, options),
      }),
      delete: deleteAction(terminal, "group"),
    },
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

async function deleteOffsets(
  terminal: Terminal,
  { admin, kafka }: { readonly admin: Admin; readonly kafka: Kafka },
  groups: readonly string[],
  options: GroupsOptions,
): Promise<void> {
  const group = requireSingleGroup(groups, "Offsets are deleted");
  if (options.topic === undefined) throw new StartError("Missing --topic.");
  const partitions = await resolvePartitionArguments(admin, options.topic);
  const [found] = await admin.groups.describe([group]);
  if (found?.error === undefined && found?.type === "streams")
    await refuseDoubleCounting(kafka, group, [deletedOffset], options);
  if (options.dryRun) {
    const [described] = successfulOutcomes(terminal, await admin.groups.describe([group]));
    const read = new Set(described?.members.flatMap((member) => member.partitions.map(({ topic }) => topic)));
    for (const topic of new Set(partitions.map((each) => each.topic)))
      if (read.has(topic)) terminal.writeError(`Group ${group} is reading ${topic}, so the cluster would refuse.`);
    const unread = partitions.filter(({ topic }) => !read.has(topic));
    const changes = unread.map(({ topic, partition }) => `delete the offset of ${group} in ${topic}-${partition}`);
    return printDryRun(terminal, options, unread, changes);
  }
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
  const members = options.member.map((memberId) => ({ memberId }));
  if (options.dryRun) {
    const [described] = successfulOutcomes(terminal, await admin.groups.describe([group]));
    const unknown = options.member.find((id) => !described?.members.some(({ memberId }) => memberId === id));
    if (unknown !== undefined) throw new StartError(`Group ${group} has no member ${unknown}.`);
    return printDryRun(
      terminal,
      options,
      members,
      options.member.map((id) => `remove member ${id}`),
    );
  }
  const outcomes = await admin.groups.removeMembers(group, members);
  const removed = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () =>
    removed.map(({ memberId }) => `Removed member ${memberId}.\n`).join(""),
  );
}
