/** The examples in the help of all commands and actions. */
import assert from "node:assert/strict";
import { commandPath, usageOf } from "@samsa/commands/calling";
import type { Command } from "commander";
import { buildCommandLine } from "../command-line.ts";

export interface Example {
  readonly command: Command;
  /** Such as `topics create`. */
  readonly name: string;
  readonly args: readonly string[];
  /** The file after `<`. */
  readonly inputFile: string | undefined;
}

export async function allExamples(): Promise<Example[]> {
  const { commands } = await buildCommandLine(() => true);
  return commands
    .flatMap((command) =>
      ["storage", "security"].includes(command.name()) ? command.commands : [command, ...command.commands],
    )
    .map((command) => {
      const name = commandPath(command).replace("samsa ", "");
      const [line = "", inputFile] = usageOf(command)?.example.split(" < ") ?? assert.fail(`${name} has no example`);
      const args = Array.from(line.matchAll(/"(.*?)"|\S+/g), ([word, quoted]) => quoted ?? word).slice(1);
      return { command, name, args, inputFile };
    });
}
