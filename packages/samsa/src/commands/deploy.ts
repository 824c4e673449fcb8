/** `samsa deploy`, with the parser of .env files that `samsa dev` uses. */
import { defineDeployCommand } from "@samsa/commands/deploy";
import type { Terminal } from "@samsa/commands/terminal";
import type { Command } from "commander";
import { parse } from "dotenv";

export function defineCommand(command: Command, terminal: Terminal): void {
  defineDeployCommand(command, terminal, parse);
}
