/** What a command declares beyond commander's definition: its example, and what becomes of options that it does not use. */
import type { Command, OptionValues } from "commander";

/** Long names, such as `--topic`. */
type Flags = readonly string[];

export interface Usage<Options = OptionValues> {
  /** A whole command line. The help shows it, and a test runs it. */
  readonly example: string;
  /** A command that changes something refuses the options that it does not use. Any other warns of them. */
  readonly changes?: boolean | ((options: Options, names: readonly string[]) => boolean);
  /** These only get a warning in spite of `changes`, because the result is still the requested one. */
  readonly tolerates?: Flags;
  /** These are refused even without `changes`, because success would mislead. */
  readonly refuses?: Flags;
  /** The way forward for a refused option. */
  readonly hints?: Readonly<Record<string, string>>;
  /** Options that the command parses, but never uses. */
  readonly unused?: Flags;
  /** For an option, those that have no effect with it. */
  readonly unusedWith?: Readonly<Record<string, Flags>>;
  /** For an option, those that have no effect without it. */
  readonly unusedWithout?: Readonly<Record<string, Flags>>;
}

const usages = new WeakMap<Command, Usage>();

export function setUsage<Options = OptionValues>(command: Command, usage: Usage<Options>): Command {
  usages.set(command, usage as Usage);
  return command.addHelpText("after", `\nExample:\n  ${usage.example}`);
}

export function usageOf(command: Command): Usage | undefined {
  return usages.get(command);
}

/** Whether the parsed call is of the kind that changes something. A dry run counts, so that it fails like the real one. */
export function isChange(called: Command): boolean {
  const changes = usageOf(called)?.changes ?? false;
  return typeof changes === "boolean" ? changes : changes(called.optsWithGlobals(), called.args);
}

/** Such as `samsa topics create`. */
export function commandPath(command: Command): string {
  return command.parent === null ? command.name() : `${commandPath(command.parent)} ${command.name()}`;
}
