/** Refuses options that a call would ignore, or warns of them. Invariant: no message has a value, which may be a secret. */
import type { Command, Option } from "commander";
import { StartError } from "./start-error.ts";
import { commandPath, isChange, usageOf } from "./usage.ts";

/** These never say what is to be changed. */
const alwaysTolerated = ["--yes", "--force", "--execute", "--verbose", "--if-exists", "--if-not-exists"];
/** A repetition of these names a further target. That of any other option overrides the earlier value. */
const targetFlag =
  /^--(topic|partition|broker|broker-logger|group|client|client-metrics|ip|hmac|version|mechanism|code|subject|set|start-offset|(.*-)?id|.*-json-file|execute|file|from-file|add-config-file)$/;

interface UnusedOption {
  readonly problem: string;
  readonly isRefused: boolean;
}

/** Call it when `command` has all its options and sub-commands. */
export function checkUnusedOptions(command: Command, warn: (line: string) => void): void {
  const given = new Map<Option, Set<unknown>>();
  for (const each of [command, ...command.commands])
    for (const option of each.options)
      each.on(`option:${option.name()}`, (value: unknown) => given.set(option, new Set(given.get(option)).add(value)));
  command.hook("preAction", (_, called) => {
    // Kafka's `--describe` has selected the action.
    const flags = [...given.keys()].map(({ long = "" }) => long).filter((flag) => flag !== `--${called.name()}`);
    const unused = [
      ...flags.flatMap((flag) => findUnused(command, called, flag, flags) ?? []),
      ...[...given].flatMap(([option, values]) => (values.size > 1 && findOverridden(called, option)) || []),
    ];
    const refusals = unused.filter(({ isRefused }) => isRefused).map(({ problem }) => problem);
    if (refusals.length > 0) throw new StartError([...refusals, "Nothing was changed."].join("\n"));
    for (const { problem } of unused) warn(`Warning: ${problem}`);
  });
}

function findUnused(
  command: Command,
  called: Command,
  flag: string,
  flags: readonly string[],
): UnusedOption | undefined {
  const { unusedWith = {}, unusedWithout = {}, tolerates = [], refuses = [], hints = {} } = usageOf(called) ?? {};
  const isRefused = refuses.includes(flag) || (isChange(called) && ![...alwaysTolerated, ...tolerates].includes(flag));
  if (!takesOption(called, flag)) {
    const owners = command.commands.filter((each) => takesOption(each, flag)).map((each) => each.name());
    const hint = hints[flag] ?? (owners.length > 0 ? `It is an option of: ${owners.join(", ")}.` : "");
    return { problem: `${flag} has no effect on ${commandPath(called)}. ${hint}`.trim(), isRefused };
  }
  const stronger = flags.find((other) => unusedWith[other]?.includes(flag));
  if (stronger !== undefined) return { problem: `${flag} has no effect with ${stronger}.`, isRefused };
  const needed = Object.keys(unusedWithout).find((other) => unusedWithout[other]?.includes(flag));
  if (needed === undefined || flags.includes(needed)) return undefined;
  return { problem: `${flag} has no effect without ${needed}.`, isRefused };
}

function findOverridden(called: Command, option: Option): UnusedOption | undefined {
  if (option.parseArg === joinRepeatedList || Array.isArray(called.optsWithGlobals()[option.attributeName()]))
    return undefined;
  const isRefused = isChange(called) && targetFlag.test(option.long ?? "");
  const outcome = isRefused ? "Run the command once for each." : "The last one is used.";
  return { problem: `${option.long} takes one value, but has several. ${outcome}`, isRefused };
}

export function takesOption(command: Command, flag: string): boolean {
  return command.options.some(({ long }) => long === flag) && usageOf(command)?.unused?.includes(flag) !== true;
}

/** Parses an option with a comma-separated list, which may be repeated. */
export function joinRepeatedList(value: string, previous?: string): string {
  return [previous, value].filter((list) => list?.trim()).join();
}
