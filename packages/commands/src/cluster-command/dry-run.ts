/** `--dry-run` of the commands that delete or overwrite something. */
import { Option } from "commander";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface DryRunOptions extends OutputOptions {
  readonly dryRun?: true;
}

export const dryRunNotice = "Dry run: nothing was changed.";

export function dryRunOption(): Option {
  return new Option("--dry-run", "show what would change, and change nothing");
}

/** `value` is printed with `--json`. Each of `changes` continues the word "Would". */
export function printDryRun(
  terminal: Terminal,
  options: OutputOptions,
  value: unknown,
  changes: readonly string[],
): void {
  printResult(terminal, options, value, () => changes.map((change) => `Would ${change}.\n`).join(""));
  terminal.writeMessage(dryRunNotice);
}
