/** The options and actions that `samsa groups` and `samsa share-groups` have in common. */
import type { Admin } from "@samsa/client";
import type { Command } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { requireArgument } from "../cluster-command/actions.ts";
import { type ClusterOptions, collectRepeatedOption } from "../cluster-command/connection.ts";
import { type PartialResultError, printErrors, printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { ResetOffsetsOptions } from "./groups-reset.ts";

type GroupNoun = "group" | "share group";

export interface GroupCommandOptions extends ClusterOptions, ResetOffsetsOptions {
  readonly group?: readonly string[];
  readonly allGroups?: true;
}

export const addGroupOptions = (command: Command, noun: GroupNoun): Command =>
  command
    .option("--group <name>", `the ${noun}; may be repeated`, collectRepeatedOption)
    .option("--all-groups", `all ${noun}s`)
    .option("--offsets", "describe: partitions with their lag (default)")
    .option("--members", "describe: the members")
    .option("--state [states]", "describe: the state; list: include the state, or filter by states");

/** Offsets may be reset for a group that does not exist yet, but a name similar to an existing one is treated as a typo. */
export async function chooseGroups(
  terminal: Terminal,
  admin: Admin,
  { noun, action, names }: { readonly noun: GroupNoun; readonly action: string; readonly names: readonly string[] },
  { group = [], allGroups }: GroupCommandOptions,
): Promise<readonly string[]> {
  const isShare = noun === "share group";
  const requested = [...group, ...names];
  if (!allGroups) requireArgument(requested[0], `samsa ${isShare ? "share-groups" : "groups"} ${action} NAME`);
  const missing: PartialResultError[] = [];
  const listed = await admin.groups.list({ onMissing: (error) => void missing.push({ error }) });
  const all = listed.filter(({ type }) => (type === "share") === isShare).map(({ groupId }) => groupId);
  if (allGroups) {
    printErrors(terminal, missing);
    return all;
  }
  const otherKind = isShare ? "not a share group: use samsa groups" : "a share group: use samsa share-groups";
  for (const name of requested.filter((each) => !all.includes(each))) {
    if (listed.some(({ groupId }) => groupId === name)) throw new StartError(`${name} is ${otherKind}.`);
    // If a broker has not responded, the group may still exist; its coordinator will report that.
    if (missing.length > 0) continue;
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
