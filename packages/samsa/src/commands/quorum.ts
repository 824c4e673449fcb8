/** `samsa quorum`, whose `add-controller` reads the data directory of the new voter. */
import { defineCommand as defineQuorum } from "@samsa/commands/quorum";
import type { Terminal } from "@samsa/commands/terminal";
import type { Command } from "commander";
import { voterFromConfigFile } from "../storage/voter-from-config-file.ts";

export function defineCommand(command: Command, terminal: Terminal): void {
  defineQuorum(command, terminal, voterFromConfigFile);
}
