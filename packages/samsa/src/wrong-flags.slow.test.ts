/**
 * Each command of `samsa` reports an unknown option, an invalid number and a missing value before it does anything. The
 * commands and options are read from commander.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { StartError } from "@samsa/commands/calling";
import type { Command } from "commander";
import { buildCommandLine } from "./command-line.ts";

/** Placeholders in flags, such as `<ms>`, of options that accept only numbers. */
const numbers = /<(number|ms|bytes|port)>/;

function leavesOf(command: Command): Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);
}

function pathOf(command: Command): string[] {
  return command.parent === null ? [] : [...pathOf(command.parent), command.name()];
}

/** Returns the error message for the arguments. */
async function stderrOf(program: Command, args: readonly string[]): Promise<string> {
  messages.length = 0;
  await program.parseAsync(args, { from: "user" }).catch((error: unknown) => {
    if (error instanceof StartError) messages.push(`error: ${error.message.toLowerCase()}`);
  });
  return messages.join("");
}

const messages: string[] = [];

function listenTo(command: Command): void {
  command.exitOverride().configureOutput({ writeErr: (text) => void messages.push(text) });
  if (command.commands.length === 0) command.action(() => void messages.push("it begins"));
  else command.commands.forEach(listenTo);
}

test("each command reports an unknown option, and a missing or invalid option value", async () => {
  const errors: string[] = [];
  const program = await buildCommandLine(() => true);
  listenTo(program);
  const all = leavesOf(program);
  assert(all.length > 25);
  for (const command of all) {
    const path = pathOf(command);
    const given = command.options.filter(({ mandatory }) => mandatory).flatMap(({ long }) => [`${long}`, "given"]);
    const check = async (args: readonly string[], named: string) => {
      const stderr = await stderrOf(program, [...path, ...args]);
      if (!stderr.startsWith("error: ") || !stderr.includes(named))
        errors.push(`${[...path, ...args].join(" ")}: ${stderr}`);
    };
    await check([...given, "--no-such-option"], "--no-such-option");
    const needed = command.registeredArguments.filter(({ required }) => required);
    if (needed.length > 0) await check([], needed[0]?.name() ?? "");
    for (const { long, flags, required, argChoices } of command.options) {
      if (long === undefined || !required) continue;
      await check([long], long);
      if (argChoices !== undefined || numbers.test(flags)) await check([long, "wrong"], long);
    }
  }
  assert.deepEqual(errors, []);
});
