/** The options and actions that `samsa groups` and `samsa share-groups` have in common. */
import type { Admin, Kafka } from "@samsa/client";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { type Action, option, requireArgument } from "../cluster-command/actions.ts";
import { type ClusterOptions, collectRepeatedOption, withAdmin } from "../cluster-command/connection.ts";
import { dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { type PartialResultError, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type MovedGroups, type ResetOffsetsOptions, resetOffsets, resetOptions } from "./groups-reset.ts";
import { doubleCountingOption, type KeptStoresOptions, refuseDoubleCounting } from "./kept-stores.ts";

type GroupNoun = "group" | "share group";

export interface GroupCommandOptions extends ClusterOptions, ResetOffsetsOptions, KeptStoresOptions {
  readonly group?: readonly string[];
  readonly allGroups?: true;
}

interface GroupAction<Options> extends Omit<Action<Options>, "run" | "arguments"> {
  readonly run: (admin: Admin, groups: readonly string[], options: Options, kafka: Kafka) => Promise<void>;
}

const exampleGroups = { group: "billing", "share group": "workers" };
const commandOf = (noun: GroupNoun): string => (noun === "group" ? "samsa groups" : "samsa share-groups");

/** An action on the groups that its arguments, `--group` or `--all-groups` select. */
export function groupAction<Options extends GroupCommandOptions>(
  terminal: Terminal,
  noun: GroupNoun,
  name: string,
  action: GroupAction<Options>,
): Action<Options> {
  return {
    ...action,
    arguments: { "[groups...]": `the ${noun}s` },
    options: [
      option("--group <name>", "same as the argument; may be repeated", collectRepeatedOption),
      option("--all-groups", `all ${noun}s`),
      ...(action.options ?? []),
    ],
    run(names, options) {
      const [named] = [...names, ...(options.group ?? [])];
      if (options.allGroups && named !== undefined) {
        const problem = `--all-groups selects all ${noun}s, not only ${named}.`;
        if (action.changes) throw new StartError(`${problem} Give only one of them.`);
        terminal.writeMessage(`Warning: ${problem}`);
      }
      return withAdmin(options, async (admin, kafka) =>
        action.run(admin, await chooseGroups(terminal, admin, { noun, action: name, names }, options), options, kafka),
      );
    },
  };
}

export function describeAction<Options extends GroupCommandOptions & { readonly state?: string | true }>(
  terminal: Terminal,
  noun: GroupNoun,
  describe: (terminal: Terminal, admin: Admin, groups: readonly string[], options: Options) => Promise<void>,
): Action<Options> {
  return groupAction(terminal, noun, "describe", {
    description: `show the lag, the members or the state of ${noun}s`,
    options: [
      option("--offsets", "the partitions with their lag (default)"),
      option("--members", "the members"),
      option("--state", "the state"),
      option("--verbose", "include epochs and assignments"),
    ],
    example: `${commandOf(noun)} describe ${exampleGroups[noun]}`,
    unusedWith: { "--members": ["--offsets", "--state"], "--state": ["--offsets"] },
    run(admin, groups, options) {
      if (typeof options.state === "string")
        terminal.writeMessage(`Warning: "${options.state}" after --state has no effect. Only list filters by states.`);
      return describe(terminal, admin, groups, options);
    },
  });
}

export function resetAction(terminal: Terminal, noun: GroupNoun): Action<GroupCommandOptions> {
  return groupAction(terminal, noun, "reset-offsets", {
    description: `show new offsets for ${noun}s without members, and set them with --execute`,
    options: [...resetOptions(), ...(noun === "group" ? [doubleCountingOption()] : [])],
    example: `${commandOf(noun)} reset-offsets ${exampleGroups[noun]} --topic orders --to-earliest --execute`,
    changes: true,
    tolerates: ["--offsets", "--members", "--topic", "--all-topics", "--export"],
    unusedWith: { "--from-file": ["--topic", "--all-topics"], "--all-topics": ["--topic"], "--json": ["--export"] },
    // The first commit in a cluster creates the `__consumer_offsets` topic, which may take longer than the timeout of
    // a single broker.
    run: ({ topics, shareGroups }, groups, options, kafka) =>
      resetOffsets(
        terminal,
        {
          topics,
          groups: noun === "group" ? kafka.admin().groups : shareGroups,
          checkStreamsGroup: (group, changes) => refuseDoubleCounting(kafka, group, changes, options),
        },
        groups,
        options,
      ),
  });
}

export function deleteAction(terminal: Terminal, noun: GroupNoun): Action<GroupCommandOptions> {
  return groupAction(terminal, noun, "delete", {
    description: `delete ${noun}s without members, with all their offsets`,
    options: [dryRunOption()],
    example: `${commandOf(noun)} delete ${exampleGroups[noun]}`,
    changes: true,
    tolerates: ["--all-topics", "--offsets"],
    hints: { "--topic": `${commandOf(noun)} delete-offsets deletes the offsets of one topic.` },
    async run(admin, groups, options) {
      const ofKind = noun === "group" ? admin.groups : admin.shareGroups;
      if (options.dryRun) {
        const empty = await groupsWithoutMembers(terminal, ofKind, groups);
        return printDryRun(
          terminal,
          options,
          empty,
          empty.map(({ groupId }) => `delete ${noun} ${groupId}`),
        );
      }
      const outcomes = await ofKind.delete(groups);
      const deleted = successfulOutcomes(terminal, outcomes);
      printResult(terminal, options, outcomes, () =>
        deleted.map(({ groupId }) => `Deleted ${noun} ${groupId}.\n`).join(""),
      );
    },
  });
}

/** Prints an error for each of the others, as their coordinators would. */
export async function groupsWithoutMembers(
  terminal: Terminal,
  admin: MovedGroups,
  groups: readonly string[],
): Promise<{ readonly groupId: string }[]> {
  return successfulOutcomes(terminal, await admin.describe(groups)).flatMap(({ groupId, members }) => {
    if (members.length === 0) return [{ groupId }];
    terminal.writeError(`Group ${groupId} has members, so the cluster would refuse.`);
    return [];
  });
}

/** A refusal comes at once, but a new cluster has no coordinator yet. */
const refusalMsMax = 2000;

/** Offsets may be reset for a group that does not exist yet, but a name similar to an existing one is treated as a typo. */
async function chooseGroups(
  terminal: Terminal,
  admin: Admin,
  { noun, action, names }: { readonly noun: GroupNoun; readonly action: string; readonly names: readonly string[] },
  { group = [], allGroups }: GroupCommandOptions,
): Promise<readonly string[]> {
  const isShare = noun === "share group";
  const requested = [...group, ...names];
  if (!allGroups) requireArgument(requested[0], `${commandOf(noun)} ${action} NAME`);
  const missing: PartialResultError[] = [];
  const listed = await admin.groups.list({ onMissing: (error) => void missing.push({ error }) });
  const all = listed.filter(({ type }) => (type === "share") === isShare).map(({ groupId }) => groupId);
  if (allGroups) {
    printErrors(terminal, missing);
    return all;
  }
  const otherKind = isShare ? "not a share group: use samsa groups" : "a share group: use samsa share-groups";
  const unlisted = requested.filter((each) => !all.includes(each));
  // A list omits the groups that the user may not see.
  const described =
    missing.length > 0 ? [] : await admin.groups.describe(unlisted, { timeoutMs: refusalMsMax }).catch(() => []);
  for (const [index, name] of unlisted.entries()) {
    if (listed.some(({ groupId }) => groupId === name)) throw new StartError(`${name} is ${otherKind}.`);
    // If a broker has not responded, the group may still exist; its coordinator will report that.
    if (missing.length > 0) continue;
    if (described[index]?.error?.code === "GROUP_AUTHORIZATION_FAILED")
      throw new StartError(`The user has no permission to DESCRIBE the group ${name}.`);
    const nearest = findMostSimilarName(name, all);
    const unknown = `${isShare ? "Share group" : "Group"} ${name} does not exist`;
    if (nearest !== undefined) throw new StartError(`${unknown}; did you mean ${nearest}?`);
    if (action !== "reset-offsets") throw new StartError(`${unknown}.`);
  }
  return requested;
}

export async function listGroups(
  terminal: Terminal,
  admin: Pick<Admin["groups"], "list">,
  options: GroupCommandOptions & { readonly state?: string | true; readonly type?: string | true },
): Promise<void> {
  const { state, type } = options;
  const [states, types] = [state, type].map((filter) =>
    typeof filter === "string" ? filter.split(",").map((each) => each.trim()) : undefined,
  );
  const missing: PartialResultError[] = [];
  const onMissing = (error: PartialResultError["error"]) => void missing.push({ error });
  const groups = await admin.list({ ...(states && { states }), ...(types && { types }), onMissing });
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
